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
  void shouldCompareFixedLeadersAndAStrategyLiveAndInVirtualTime() throws IOException {
    Path out = directory.resolve("out");
    long before = replicaFiles();

    String words = "run --topology ring,4 --at s1,s3 --injections 1 --out " + out;
    assertThat(experiment(words)).as(said.toString()).isZero();

    JsonNode runs = new ObjectMapper().readTree(out.resolve("results.json").toFile());
    assertThat(runs)
        .extracting(run -> run.path("leader").asText())
        .containsExactly("r1", "r2", "vantage");
    assertThat(runs)
        .allMatch(run -> run.path("liveMs").asDouble() > 0 && run.path("httpMs").asDouble() > 0)
        .allMatch(run -> run.path("simulatedMs").asDouble() > 0);
    assertThat(said.toString())
        .containsPattern("r1 +[0-9.]+ +[0-9.]+ ")
        .containsPattern("The simulation differs by [0-9.]+ % on average");
    assertThat(out.resolve("results.csv"))
        .content()
        .startsWith("leader,liveMs,httpMs,simulatedMs,");
    assertThat(out.resolve("command.txt"))
        .content()
        .isEqualTo("vantage experiment " + words + "\n");
    assertThat(replicaFiles()).as("folders of replicas left behind").isEqualTo(before);
  }

  @Test
  void shouldNameAnOptionThatIsWrong() {
    assertThat(experiment("run --topology ring,4 --at s1,s9")).isEqualTo(2);
    assertThat(said.toString()).contains("--at 's9': no site of that name");
    assertThat(experiment("run --replicas 1")).isEqualTo(2);
    assertThat(experiment("run --out /dev/null")).isEqualTo(2);
  }

  private static long replicaFiles() throws IOException {
    try (Stream<Path> all = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
      return all.filter(path -> path.getFileName().toString().startsWith("vantage-experiment"))
          .count();
    }
  }
}
