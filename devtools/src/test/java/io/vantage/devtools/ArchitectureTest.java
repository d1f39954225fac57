package io.vantage.devtools;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.vantage.apps.facts.FactTypes;
import io.vantage.apps.policy.Findings;
import io.vantage.apps.policy.RuleConflicts;
import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.Rpc;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.cluster.codec.WireFormat;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.ClosedSwitch;
import io.vantage.network.NetworkView;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.InternalContext;
import io.vantage.openflow.capture.CapturedMessage;
import io.vantage.openflow.capture.Captures;
import io.vantage.openflow.gateway.GatewaySwitch;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Checks the rules that span modules, and those of the apps and the server. */
@ArchTag("architecture")
@AnalyzeClasses(
    packages = "io.vantage",
    importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.NoTestJars.class})
class ArchitectureTest {
  private static final String SIMULATOR = "io.vantage.simulator..";
  private static final String TESTBED = "io.vantage.testbed..";
  private static final String DEVTOOLS = "io.vantage.devtools..";
  private static final String SIMULATED_SWITCHES = "io.vantage.datapath.simulated..";

  /** After {@code mvn package}, the tests of other modules are in jars. */
  static final class NoTestJars implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return !location.contains("-tests.jar");
    }
  }

  @ArchTest
  static final ArchRule SHOULD_HAVE_NO_CYCLES_OF_PACKAGES =
      slices().matching("io.vantage.(**)").should().beFreeOfCycles();

  /** The rule above misses a cycle that leaves one subpackage and returns to another. */
  @ArchTest
  static final ArchRule SHOULD_HAVE_NO_CYCLES_OF_TOP_LEVEL_PACKAGES =
      slices().matching("io.vantage.(*)..").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule SHOULD_DECIDE_FORWARDING_BY_PURE_FUNCTIONS =
      noClasses()
          .that()
          .resideInAPackage("io.vantage.apps.forwarding.plan")
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(AppContext.class, InternalContext.class, NetworkView.class);

  /** The exceptions copy purposes, show them in a message, or recognise data from before them. */
  @ArchTest
  static final ArchRule SHOULD_DECIDE_NOTHING_ABOUT_PACKETS_BY_PURPOSES =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "io.vantage.server..",
              "io.vantage.apps.verification",
              "io.vantage.network.names",
              DEVTOOLS)
          .and()
          .haveNameNotMatching(
              ".*\\.(FlowRule|DesiredStore|FragmentRules|SecondPass|RuleConflicts|Steering|UpgradeGracePeriod)")
          .should()
          .callMethod(FlowRule.class, "purpose");

  @ArchTest
  static final ArchRule SHOULD_KEEP_THE_PRODUCT_FREE_OF_TOOLS =
      noClasses()
          .that()
          .resideOutsideOfPackages(SIMULATOR, TESTBED, DEVTOOLS)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(SIMULATOR, TESTBED, DEVTOOLS);

  @ArchTest
  static final ArchRule SHOULD_KEEP_WHAT_IS_SHIPPED_FREE_OF_THE_TOOLS_FOR_DEVELOPERS =
      noClasses()
          .that()
          .resideOutsideOfPackages(DEVTOOLS, SIMULATED_SWITCHES)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(DEVTOOLS, SIMULATED_SWITCHES, "org.commonmark..");

  @ArchTest
  static final ArchRule SHOULD_KEEP_THE_SIMULATOR_INDEPENDENT_OF_VANTAGE =
      classes()
          .that()
          .resideInAPackage(SIMULATOR)
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              SIMULATOR, "org.objectweb.asm..", "net.bytebuddy.agent..", "sun.misc", "java..");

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
              "io.vantage.annotation",
              "io.vantage.concurrent",
              "io.vantage.model..",
              "io.vantage.network..",
              "io.vantage.path..",
              "com.google.auto.service",
              "com.google.common..",
              "com.fasterxml.jackson..",
              "tools.jackson..",
              "org.slf4j..",
              "java..");

  /** The tracer and the shared packages must not know an app either. */
  @ArchTest
  static final ArchRule SHOULD_LET_APPS_KNOW_EACH_OTHER_ONLY_BY_FACTS =
      slices()
          .matching("io.vantage.apps.(*)..")
          .should()
          .notDependOnEachOther()
          .ignoreDependency(
              DescribedPredicate.alwaysTrue(),
              resideInAnyPackage("..apps.facts", "..apps.support", "..apps.policy"));

  /**
   * An app reads rules through {@code AppContext.rules()}. The exceptions treat all owners alike.
   */
  @ArchTest
  static final ArchRule SHOULD_LET_APPS_READ_ONLY_THEIR_OWN_RULES =
      noClasses()
          .that()
          .resideInAPackage("io.vantage.apps..")
          .and()
          .resideOutsideOfPackages("..verification", "..fragments")
          .and()
          .doNotBelongToAnyOf(Findings.class, RuleConflicts.class)
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "it shows the rules of other apps",
                  access ->
                      access
                          .getTarget()
                          .getFullName()
                          .matches(
                              ".*\\b(NetworkView\\.flows?|DesiredRules\\.(rulesOn|requestedBy|entries)|FlowChanged\\.entry|(FlowRule|Stage)\\.owner)\\(.*")));

  @ArchTest
  static final ArchRule SHOULD_WIRE_THE_ENGINE_IN_THE_COMPOSITION_ROOT_ONLY =
      noClasses()
          .that()
          .resideInAPackage("io.vantage.server..")
          .and()
          .haveNameNotMatching(
              "io\\.vantage\\.server\\.(ReplicaServer|Controller|SouthboundConnections)(\\$.*)?")
          .should()
          .dependOnClassesThat(
              JavaClass.Predicates.resideInAnyPackage(
                      "io.vantage.cluster.raft..",
                      "io.vantage.cluster.transport..",
                      "io.vantage.openflow..",
                      "io.atomix..")
                  // The server attaches external controllers and reads captures here, but parses no
                  // message.
                  .and(
                      DescribedPredicate.not(
                          JavaClass.Predicates.belongToAnyOf(
                              GatewaySwitch.class, Captures.class, CapturedMessage.class))));

  @ArchTest
  static final ArchRule SHOULD_KEEP_THE_CONTRACT_FREE_OF_SERVER_AND_CLIENT =
      noClasses()
          .that()
          .resideInAnyPackage("..server.api..", "..server.text..")
          .should()
          .dependOnClassesThat(
              resideInAPackage("io.vantage.server..")
                  .and(not(resideInAnyPackage("..server.api..", "..server.text.."))));

  @ArchTest
  static final ArchRule SHOULD_REACH_A_CLUSTER_FROM_THE_COMMAND_LINE_ONLY_THROUGH_THE_CLIENT =
      noClasses()
          .that()
          .resideInAnyPackage("..server.cli..", "..server.client..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "..server.rest..",
              "..server.admin..",
              "..server.http..",
              "..server.events..",
              "io.vantage.runtime..");

  @ArchTest
  static final ArchRule SHOULD_KEEP_COMMANDS_AWAY_FROM_UNTYPED_RESPONSES =
      noClasses()
          .that()
          .resideInAPackage("..server.cli..")
          .should()
          .callMethodWhere(target(name("path")).and(target(owner(assignableTo(JsonNode.class)))));

  @ArchTest
  static final ArchRule SHOULD_KEEP_CLUSTER_LOGIC_FREE_OF_HTTP =
      noClasses()
          .that()
          .resideInAnyPackage(
              "..server.admin..", "..server.backup..", "..server.apps..", "..server.switches..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "..server.rest..", "..server.http..", "io.netty.handler.codec.http..");

  @ArchTest
  static final ArchRule SHOULD_KEEP_MESSAGES_BETWEEN_REPLICAS_OUT_OF_RESOURCES =
      noClasses()
          .that()
          .resideInAPackage("..server.rest..")
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(ClusterMessaging.class);

  @ArchTest
  static final ArchRule SHOULD_DESCRIBE_OPERATIONS_WITHOUT_KNOWING_THE_SERVER =
      noClasses()
          .that()
          .resideInAPackage("..server.api.schema..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("..server.rest..", "io.netty..", "io.vantage.network..");

  @ArchTest
  static final ArchRule SHOULD_TYPE_EVERY_CALL_BETWEEN_REPLICAS =
      noClasses()
          .that()
          .doNotBelongToAnyOf(Rpc.class, ClusterMessaging.class)
          .should()
          .callMethodWhere(
              target(name("request").or(name("handle")))
                  .and(target(owner(assignableTo(ClusterMessaging.class)))));

  @ArchTest
  static void shouldNotNameTwoClassesAlike(JavaClasses classes) {
    Collection<Set<String>> byName =
        classes.stream()
            .filter(each -> each.isTopLevelClass() && !each.getSimpleName().equals("package-info"))
            .collect(groupingBy(JavaClass::getSimpleName, mapping(JavaClass::getName, toSet())))
            .values();

    assertThat(byName).filteredOn(alike -> alike.size() > 1).isEmpty();
  }

  /** Replicas would misread each other's messages if these changed within one version. */
  @ArchTest
  static void shouldRaiseTheVersionOfThePeerProtocolWhenAMessageChanges(JavaClasses classes)
      throws Exception {
    int version =
        (byte) read(Class.forName("io.vantage.cluster.transport.PeerFrame"), "VERSION", null);
    Set<String> layouts = new TreeSet<>();
    List<String> subjects = new ArrayList<>();
    for (JavaClass each : classes) {
      for (JavaField field : each.getFields()) {
        if (field.getRawType().isEquivalentTo(Rpc.class)
            && field.getModifiers().contains(JavaModifier.STATIC)) {
          Rpc<?, ?> rpc = (Rpc<?, ?>) read(each.reflect(), field.getName(), null);
          subjects.add(rpc.subject());
          if (!rpc.subject().startsWith("admin/")) { // These use JSON, which tolerates new fields.
            layouts.add(
                "call %s: %s -> %s"
                    .formatted(
                        rpc.subject(),
                        describe(rpc.requestFormat().type(), layouts),
                        describe(rpc.responseFormat().type(), layouts)));
          }
        } else if (field.getRawType().isEquivalentTo(WireFormat.class)
            && field.getModifiers().contains(JavaModifier.STATIC)) {
          describe(((WireFormat<?>) read(each.reflect(), field.getName(), null)).type(), layouts);
        }
      }
    }
    assertThat(subjects).doesNotHaveDuplicates();
    Path actual = Files.write(Path.of("target/peer-protocol.txt"), layouts);
    Path pinned = Path.of("src/test/resources/peer-protocol-" + version + ".txt");

    assertThat(actual)
        .as(
            "If you have only added a call or changed names, copy %s to %s. Any other change also needs a higher PeerFrame.VERSION, which rules out a rolling upgrade, so prefer a new call",
            actual, pinned)
        .hasSameTextualContentAs(pinned);
  }

  /** Another version would misread stored data if one of these changed without a new format. */
  @ArchTest
  static void shouldKeepTheLayoutsOfAllStoredRecords(JavaClasses classes) throws Exception {
    assertThat(
            FactTypes.ALL.stream()
                .filter(type -> type != ClosedSwitch.Denials.class)
                .map(Class::getName))
        .containsExactlyInAnyOrderElementsOf(
            classes.stream()
                .filter(each -> each.getPackageName().equals(FactTypes.class.getPackageName()))
                .filter(each -> each.isTopLevelClass() && each.isRecord())
                .map(JavaClass::getName)
                .toList());
    Set<String> layouts = new TreeSet<>();
    FactTypes.ALL.forEach(type -> layouts.add("fact " + describe(type, layouts)));
    for (JavaClass each : classes) {
      for (JavaField field : each.getFields()) {
        if (field.getRawType().isEquivalentTo(RecordCodec.class)
            && field.getModifiers().contains(JavaModifier.STATIC)) {
          Object codec = read(each.reflect(), field.getName(), null);
          for (Object listed : (List<?>) read(RecordCodec.class, "types", codec)) {
            RecordCodec.Type type = (RecordCodec.Type) listed;
            layouts.add(
                "%s %d: %s"
                    .formatted(each.getSimpleName(), type.id(), describe(type.type(), layouts)));
          }
        }
      }
    }
    Path actual = Files.write(Path.of("target/stored-records.txt"), layouts);
    Path pinned = Path.of("src/test/resources/stored-records.txt");

    assertThat(actual)
        .as(
            "If you have only added a type or renamed a component, copy %s to %s. Any other change needs a new type or a new format version",
            actual, pinned)
        .hasSameTextualContentAs(pinned);
  }

  private static Object read(Class<?> type, String name, Object owner) throws Exception {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  /** Returns the name of a type, and adds the layout of every record and enum in it. */
  private static String describe(Type declared, Set<String> layouts) {
    if (declared instanceof ParameterizedType generic) {
      return describe(generic.getRawType(), layouts)
          + Stream.of(generic.getActualTypeArguments())
              .map(each -> describe(each, layouts))
              .toList();
    }
    if (!(declared instanceof Class<?> type)) {
      return declared.getTypeName(); // This is a type variable, whose user names the real type.
    }
    if (type.isEnum()
        && type != io.vantage.model.rule.Field.class) { // a new one changes no message
      layouts.add(
          type.getSimpleName()
              + Stream.of(type.getEnumConstants()).map(each -> ((Enum<?>) each).name()).toList());
    } else if (type.isSealed() && type.isInterface()) {
      List<Class<?>> kinds = List.of(type.getPermittedSubclasses());
      if (layouts.add(
          type.getSimpleName()
              + " is one of "
              + kinds.stream().map(Class::getSimpleName).sorted().toList())) {
        kinds.forEach(kind -> describe(kind, layouts));
      }
    } else if (type.isRecord()) {
      layouts.add(
          type.getSimpleName()
              + Stream.of(type.getRecordComponents())
                  .map(part -> describe(part.getGenericType(), layouts) + " " + part.getName())
                  .toList());
    }
    return type.getSimpleName();
  }
}
