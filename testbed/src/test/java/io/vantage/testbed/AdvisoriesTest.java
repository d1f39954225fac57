package io.vantage.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.collect.BoundType;
import com.google.common.collect.Range;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the libraries that Vantage runs with to {@code packaging/advisories.txt}, offline. */
class AdvisoriesTest {
  private static final Path PACKAGING = Path.of("../packaging");
  private static final Pattern ADVISORY =
      Pattern.compile("(\\S+) \\S+:(\\S+) \\[(\\S+),(\\S*)([)\\]])");
  private static final Pattern NUMBERS = Pattern.compile("\\d+(\\.\\d+)*");

  @Test
  void shouldRunWithNoVulnerableLibrary() throws IOException {
    // Unlike target/lib, this has no jars of earlier builds.
    List<String> jars =
        Splitter.on(':')
            .splitToStream(Files.readString(Path.of("target/classpath")).strip())
            .map(jar -> Path.of(jar).getFileName().toString())
            .toList();
    List<String> accepted = lines("advisories-accepted.txt");

    assertThat(jars).anyMatch(jar -> jar.startsWith("netty-handler-"));
    assertThat(accepted).as("each has a reason").allMatch(line -> line.split(" ").length > 3);
    assertThat(findings(jars, accepted))
        .as("update the library, or give a reason in packaging/advisories-accepted.txt")
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "commons-text-1.4.jar, GHSA-599f-7c49-w659, false",
    "commons-text-1.5.jar, GHSA-599f-7c49-w659, true",
    "commons-text-1.9.jar, GHSA-599f-7c49-w659, true",
    "commons-text-1.10.0.jar, GHSA-599f-7c49-w659, false",
    "guava-31.1-jre.jar, GHSA-7g45-4rm6-3mm3, true",
    "atomix-3.1.5.jar, GHSA-4jhc-wjr3-pwh2, true",
    "atomix-raft-3.1.5.jar, GHSA-4jhc-wjr3-pwh2, false",
  })
  void shouldFindAVulnerableVersion(String jar, String advisory, boolean affected)
      throws IOException {
    assertThat(findings(List.of(jar), List.of()).contains(jar + ": " + advisory))
        .isEqualTo(affected);
  }

  private static List<String> findings(List<String> jars, List<String> accepted)
      throws IOException {
    List<String> findings = new ArrayList<>();
    for (String line : lines("advisories.txt")) {
      Matcher advisory = ADVISORY.matcher(line);
      assertThat(advisory.matches()).as("the form of %s", line).isTrue();
      String id = advisory.group(1);
      String prefix = advisory.group(2) + "-";
      Range<Version> affected = range(advisory.group(3), advisory.group(4), advisory.group(5));
      jars.stream()
          .filter(jar -> jar.matches(Pattern.quote(prefix) + "\\d.*"))
          .filter(jar -> affected.contains(version(jar.substring(prefix.length()))))
          .filter(jar -> accepted.stream().noneMatch(reason -> reason.startsWith(id + " ")))
          .forEach(jar -> findings.add(jar + ": " + id));
    }
    return findings;
  }

  private static Range<Version> range(String first, String end, String bracket) {
    BoundType bound = bracket.equals("]") ? BoundType.CLOSED : BoundType.OPEN;
    return end.isEmpty()
        ? Range.atLeast(version(first))
        : Range.range(version(first), BoundType.CLOSED, version(end), bound);
  }

  /** Ignores qualifiers such as {@code Final} and {@code jre}: Vantage uses no pre-releases. */
  private static Version version(String text) {
    return Version.parse(NUMBERS.matcher(text).results().findFirst().orElseThrow().group());
  }

  private static List<String> lines(String file) throws IOException {
    return Files.readAllLines(PACKAGING.resolve(file)).stream()
        .filter(line -> !line.startsWith("#"))
        .toList();
  }
}
