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
      topology = abilene, at = [Chicago, Atlanta], cost = 0, duration = 8s, seeds = 1, strategies = []
      events = [{ at = 0s, replica = r1, delay = 100ms }, { at = 1s, fail = [Denver, Seattle] }]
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
    // A busy machine makes the live times longer, so only their lower bound is certain.
    assertThat(live.at("/0/meanMs").asDouble())
        .isGreaterThan(0.9 * simulated.at("/0/meanMs").asDouble())
        .isGreaterThan(100);
    assertThat(replicaFiles()).as("folders of replicas left behind").isEqualTo(before);
  }

  private static long replicaFiles() throws IOException {
    try (Stream<Path> all = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
      return all.filter(path -> path.getFileName().toString().startsWith("vantage-experiment"))
          .count();
    }
  }
}
