package io.vantage.testbed;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Collection;
import java.util.Set;

/** What holds in all modules together, and in those of the apps and the server. */
@AnalyzeClasses(packages = "io.vantage", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
  @ArchTest
  static final ArchRule SHOULD_HAVE_NO_CYCLES_OF_PACKAGES =
      slices().matching("io.vantage.(**)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule SHOULD_SHOW_APPS_ONLY_THEIR_SIDE_OF_THE_CONTROLLER =
      classes()
          .that()
          .resideInAPackage("io.vantage.apps..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "io.vantage.apps..",
              "io.vantage.northbound..",
              "io.vantage.model..",
              "io.vantage.network..",
              "io.vantage.path..",
              "org.slf4j..",
              "java..");

  @ArchTest
  static final ArchRule SHOULD_WIRE_THE_ENGINE_IN_THE_COMPOSITION_ROOT_ONLY =
      noClasses()
          .that()
          .resideInAPackage("io.vantage.server..")
          .and()
          .haveNameNotMatching("io\\.vantage\\.server\\.(Node|Controller|SwitchCounters)(\\$.*)?")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.vantage.cluster.atomix..",
              "io.vantage.cluster.transport..",
              "io.vantage.openflow..",
              "io.atomix..");

  @ArchTest
  static final ArchRule SHOULD_KEEP_THE_TEXT_FORM_FREE_OF_ITS_USERS =
      noClasses()
          .that()
          .resideInAPackage("..server.text..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("..server.rest..", "..server.cli..", "..server.config..");

  @ArchTest
  static final ArchRule SHOULD_REACH_THE_NETWORK_FROM_THE_COMMAND_LINE_THROUGH_THE_API_ONLY =
      noClasses()
          .that()
          .resideInAPackage("..server.cli..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("..server.rest..", "io.vantage.network..", "io.vantage.dispatch..");

  @ArchTest
  static final ArchRule SHOULD_DESCRIBE_OPERATIONS_WITHOUT_KNOWING_THE_SERVER =
      noClasses()
          .that()
          .resideInAPackage("..server.openapi..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("..server.rest..", "io.javalin..", "io.vantage.network..");

  @ArchTest
  static void shouldNotNameTwoClassesAlike(JavaClasses classes) {
    Collection<Set<String>> byName =
        classes.stream()
            .filter(each -> each.isTopLevelClass() && !each.getSimpleName().equals("package-info"))
            .collect(groupingBy(JavaClass::getSimpleName, mapping(JavaClass::getName, toSet())))
            .values();

    assertThat(byName).filteredOn(alike -> alike.size() > 1).isEmpty();
  }
}
