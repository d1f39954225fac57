package io.vantage.testbed.experiment.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExperimentFileTest {
  @TempDir private Path directory;
  private final List<String> warnings = new ArrayList<>();

  private List<Experiment> read(String text, Map<String, ?> options) throws IOException {
    return ExperimentFile.read(
        Optional.of(Files.writeString(directory.resolve("my.conf"), text)), options, warnings::add);
  }

  @Test
  void shouldAcceptItsOwnExampleAndTheEventsInIt() throws IOException {
    String events =
        Pattern.compile("#   (\\{.*})")
            .matcher(ExperimentFile.example())
            .results()
            .map(match -> match.group(1))
            .collect(Collectors.joining("\n", "events = [\n", "\n]"));

    Experiment experiment = read(ExperimentFile.example() + events, Map.of()).get(0);

    assertThat(experiment.events())
        .extracting(Injection::kind)
        .containsAll(List.of(Injection.Kind.values()));
    assertThat(experiment.events().get(0)).isEqualTo(new Injection(5, Injection.Kind.DELAY, 0, 30));
    assertThat(experiment.title()).isEqualTo("internet2, 3 replicas, events");
  }

  @Test
  void shouldCombineListsAndPreferOptions() throws IOException {
    assertThat(
            read(
                "topology = [abilene, \"ring,6\"]\nreplicas = 7",
                Map.of("replicas", List.of("3", "5"))))
        .extracting(Experiment::title)
        .containsExactly(
            "abilene, 3 replicas, delay",
            "abilene, 5 replicas, delay",
            "ring,6, 3 replicas, delay",
            "ring,6, 5 replicas, delay");
  }

  @Test
  void shouldReadAFolderBesideTheFileAndSkipWhatIsUnusable() throws IOException {
    Path zoo = Files.createDirectory(directory.resolve("zoo"));
    Files.writeString(
        zoo.resolve("pair.json"),
        "{\"nodes\": [{\"id\": 1}, {\"id\": 2}], \"links\": [{\"source\": 1, \"target\": 2, \"delay\": 1}]}");
    Files.writeString(zoo.resolve("split.json"), "{\"nodes\": [{\"id\": 1}, {\"id\": 2}]}");

    assertThat(read("topology = zoo\nreplicas = 2", Map.of()))
        .extracting(Experiment::title)
        .containsExactly("pair.json, 2 replicas, delay");
    assertThat(warnings)
        .anyMatch(warning -> warning.contains("split.json") && warning.contains("no links"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          replica = 3 | replica is not a key here
          replicas = many | whole number from 2 to 25, not 'many'
          duration = 30 | a time with a unit
          scenario = storm | must be one of delay, cpu
          strategies = [vantage, best] | not 'best'
          topology = mars | topology 'mars'
          at = [Chicago, Paris] | 'Paris': no site of that name
          leaders = [r1] | one replica for each of the 3 partitions
          rate = 5000 | use the workload packet-ins
          rate = 400, scenario = hot-spot | at most 147 in this experiment
          events = [{ at = 1s, replica = r1, cpu = 0.8 }] | must be a percentage
          events = [{ at = 99s, fail = r1 }] | at must be from 0 s to 30 s
          events = [{ at = 1s, replica = r4, cpu = 50% }] | must be one of r1, r2, r3, not 'r4'
          events = [{ at = 1s, delay = 5ms }] | need 'replica'
          events = [{ at = 1s, restore = r1 }] | has not failed
          events = [{ at = 1s, fail = [Miami, Seattle] }] | no link between Miami and Seattle
          events = [{ at = 1s, fail = [Miami, Jacksonville] }] | not connected
          settings = { seer.min-gain = soon } | min-gain
          seeds = ] | wrong token
          """)
  void shouldNameTheLineOfAMistake(String line, String problem) {
    assertThatThrownBy(() -> read("# a comment\nseed = 2\n" + line, Map.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("my.conf, line 3: ", problem);
  }
}
