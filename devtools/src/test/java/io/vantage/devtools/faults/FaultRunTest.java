package io.vantage.devtools.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("slow")
class FaultRunTest {
  private static final List<Integer> SIZES = List.of(3, 5);

  /** Jackson reads the clock when it is loaded, which must not happen in a simulation. */
  private static final JsonMapper JSON = new JsonMapper();

  @TempDir private Path directory;

  private FaultRun.Outcome live(long seed) {
    return live(Plan.of(seed, Plan.Layer.CONTROLLER, SIZES));
  }

  private FaultRun.Outcome live(Plan plan) {
    try {
      return FaultRun.run(plan, directory, Optional.empty());
    } catch (Exception e) {
      throw new AssertionError(plan.toString(), e);
    }
  }

  /**
   * These seeds, with faults of every kind, gate every change; 'scripts/devtools fault-test' tries
   * new ones.
   */
  @Test
  void shouldFindNothingAndTheSameInEveryJvm() throws IOException, InterruptedException {
    Path answer = directory.resolve("answer");
    Process other = runInAnotherJvm(3, answer);

    // What a JVM has done before must not matter.
    List<FaultRun.Outcome> outcomes = List.of(live(everyKind()), live(2), live(3));

    assertThat(outcomes)
        .allSatisfy(outcome ->
            assertThat(outcome.violations()).as("seed %d", outcome.plan().seed()).isEmpty());
    assertThat(outcomes.stream().flatMap(outcome -> outcome.history().stream()))
        .as("events that say what they affect")
        .noneMatch(event -> event.endsWith(" "));
    assertThat(other.waitFor()).isZero();
    List<String> lines = Files.readAllLines(answer); // logs of the tests may stand before it
    JsonNode there = JSON.readTree(lines.get(lines.size() - 1));
    assertThat(there.path("trace").asString())
        .isEqualTo(String.format("%016x", outcomes.get(2).runHash()));
  }

  /**
   * Faults can hide a wrong check. For example, a new master deletes the ephemeral rules of its
   * switch, so the checks may never see one.
   */
  @Test
  void shouldFindNothingWithoutFaults() {
    assertThat(live(Plan.of(6, Plan.Layer.CONTROLLER, SIZES).with(List.of()).quiet()).violations())
        .isEmpty();
  }

  private static Plan everyKind() {
    Fault.Kind[] kinds = Fault.Kind.values();
    long pause = Plan.Layer.CONTROLLER.loadMillis / kinds.length;
    List<Fault> faults =
        IntStream.range(0, kinds.length)
            .mapToObj(i -> new Fault(i * pause, kinds[i], 7 * i, 11 * i, pause / 2))
            .toList();
    return Plan.of(1, Plan.Layer.CONTROLLER, SIZES).with(faults);
  }

  private Process runInAnotherJvm(long seed, Path answer) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(argument -> argument.matches("--add-opens.*|-XX.*|.*attach.*"))
        .forEach(command::add);
    command.addAll(
        List.of("-cp", System.getProperty("java.class.path"), "io.vantage.devtools.Devtools"));
    command.addAll(
        List.of("fault-test", "--json", "--layer=controller", "--seed", Long.toString(seed)));
    return new ProcessBuilder(command)
        .redirectOutput(answer.toFile())
        .redirectError(directory.resolve("errors").toFile())
        .start();
  }

  @Test
  void shouldFindNothingInTheRaftLayer() {
    for (long seed = 1; seed <= 60; seed++) {
      assertThat(live(Plan.of(seed, Plan.Layer.RAFT, SIZES)).violations())
          .as("seed %d", seed)
          .isEmpty();
    }
  }
}
