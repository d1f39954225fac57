package io.vantage.devtools.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.annotation.PublicApi;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.Switch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What we show users of Java stays within the API that we publish for them. */
class PublicApiTest {
  private static final Path ROOT = Path.of("..");
  private static final Pattern NAME =
      Pattern.compile(
          "\\bio\\.vantage\\.(?!kit\\.|annotation\\.|apps\\.traffic\\.)[a-z.]+(?:[A-Z]\\w*|\\*)");

  static Stream<Path> examples() throws IOException {
    List<Path> files = new ArrayList<>();
    for (String folder :
        List.of(
            "server/src/main/resources/io/vantage/server/apps/template",
            "devtools/src/test/java/org/example",
            "apps/src/main/java/io/vantage/apps/traffic",
            "docs/guides",
            "docs/start")) {
      try (Stream<Path> all = Files.list(ROOT.resolve(folder))) {
        all.forEach(files::add);
      }
    }
    // That class only registers the app traffic-engineering as a built-in one.
    return files.stream().filter(file -> !file.endsWith("TrafficEngineeringApp.java"));
  }

  @ParameterizedTest
  @MethodSource("examples")
  void shouldNameOnlyPublishedTypes(Path example) throws Exception {
    for (MatchResult name : NAME.matcher(Files.readString(example)).results().toList()) {
      assertThat(name.group())
          .as("an import of a whole package hides what is used")
          .doesNotEndWith("*");
      assertThat(Class.forName(name.group())).hasAnnotation(PublicApi.class);
    }
  }

  /** A user could otherwise reach an internal type without an import. */
  @Test
  void shouldOfferOnlyPublishedTypesThroughTheContext() {
    assertThat(
            Stream.of(AppContext.class, Switch.class, App.class)
                .flatMap(type -> Stream.of(type.getMethods()))
                .flatMap(method -> NAME.matcher(method.toGenericString()).results())
                .map(MatchResult::group))
        .allSatisfy(name -> assertThat(Class.forName(name)).hasAnnotation(PublicApi.class));
  }
}
