package io.vantage.devtools.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vantage.server.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A small experiment on processes behind the emulated network. */
@Timeout(900)
@Tag("slow")
class ExperimentTest {
  @TempDir Path directory;

  private final StringWriter said = new StringWriter();

  private int experiment(String words) {
    CommandLine command = Main.commandLine();
    command.setOut(new PrintWriter(said));
    command.setErr(new PrintWriter(said));
    return command.execute(("experiment " + words).split(" "));
  }

  @Test
  void shouldGetSimilarResultsFromTheSameFileLiveAndInSimulation() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("my.conf"),
            """
      topology = abilene, at = [Chicago, Atlanta, Washington], cost = 0, rate = 10, duration = 12s
            seeds = 1, strategies = [vantage], baselines = nearest
      events = [{ at = 0s, replica = r1, delay = 150ms }, { at = 1s, fail = [Denver, Seattle] }]
      """);
    long before = replicaFiles();

    assertThat(experiment(file + " --live --out " + directory.resolve("live")))
        .as(said.toString())
        .isZero();
    assertThat(experiment(file + " --out " + directory.resolve("simulated")))
        .as(said.toString())
        .isZero();

    JsonNode live = new ObjectMapper().readTree(directory.resolve("live/results.json").toFile());
    JsonNode simulated =
        new ObjectMapper().readTree(directory.resolve("simulated/results.json").toFile());
    assertThat(live).allMatch(row -> row.get("unanswered").asDouble() == 0);
    // The emulated delays make up nearly all of this time, so it hardly depends on the machine.
    double nearest = simulated.at("/0/meanMs").asDouble();
    assertThat(live.at("/0/meanMs").asDouble()).isBetween(0.9 * nearest, 1.3 * nearest);
    assertThat(List.of(live, simulated))
        .allSatisfy(
            rows ->
                assertThat(rows.at("/1/p50Ms").asDouble()).as("vantage").isLessThan(nearest / 2));
    assertThat(replicaFiles()).as("folders of replicas left behind").isEqualTo(before);
  }

  private static long replicaFiles() throws IOException {
    try (Stream<Path> all = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
      return all.filter(path -> path.getFileName().toString().startsWith("vantage-experiment"))
          .count();
    }
  }
}
