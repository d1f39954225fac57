package io.vantage.devtools.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vantage.devtools.mutations.Mutation;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FaultRunTest {
  private static final List<Integer> SIZES = List.of(3, 5);

  /** Jackson reads the clock when it is loaded, which must not happen in a simulation. */
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir private Path directory;

  private FaultRun.Outcome live(long seed) {
    return live(Plan.of(seed, SIZES));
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
        .allSatisfy(
            outcome ->
                assertThat(outcome.violations()).as("seed %d", outcome.plan().seed()).isEmpty());
    assertThat(outcomes.stream().flatMap(outcome -> outcome.history().stream()))
        .as("events that say what they affect")
        .noneMatch(event -> event.endsWith(" "));
    assertThat(other.waitFor()).isZero();
    List<String> lines = Files.readAllLines(answer); // logs of the tests may stand before it
    JsonNode there = JSON.readTree(lines.get(lines.size() - 1));
    assertThat(there.path("trace").asText())
        .isEqualTo(String.format("%016x", outcomes.get(2).runHash()));
  }

  /**
   * Faults can hide a wrong check. For example, a new master deletes the ephemeral rules of its
   * switch, so the checks may never see one.
   */
  @Test
  void shouldFindNothingWithoutFaults() {
    assertThat(live(Plan.of(6, SIZES).with(List.of()).quiet()).violations()).isEmpty();
  }

  private static Plan everyKind() {
    Fault.Kind[] kinds = Fault.Kind.values();
    long pause = Plan.LOAD_MILLIS / kinds.length;
    List<Fault> faults =
        IntStream.range(0, kinds.length)
            .mapToObj(i -> new Fault(i * pause, kinds[i], 7 * i, 11 * i, pause / 2))
            .toList();
    return Plan.of(1, SIZES).with(faults);
  }

  private Process runInAnotherJvm(long seed, Path answer) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(argument -> argument.matches("--add-opens.*|-XX.*|.*attach.*"))
        .forEach(command::add);
    command.addAll(
        List.of("-cp", System.getProperty("java.class.path"), "io.vantage.devtools.Devtools"));
    command.addAll(List.of("fault-test", "--json", "--seed", Long.toString(seed)));
    return new ProcessBuilder(command)
        .redirectOutput(answer.toFile())
        .redirectError(directory.resolve("errors").toFile())
        .start();
  }

  /**
   * With this mutation, a replica whose disk was rolled back helps to elect a leader that lacks
   * updates.
   */
  @Test
  void shouldFindAKnownDefect(@TempDir Path classes) throws IOException, InterruptedException {
    Path checkout = Path.of(System.getProperty("vantage.home"));
    Mutation.read(checkout, "empty-disk").compile(checkout, classes);
    Path output = directory.resolve("output");

    Mutation.java(classes, RollBack.class.getName(), List.of(directory.toString()))
        .redirectErrorStream(true)
        .redirectOutput(output.toFile())
        .start()
        .waitFor();

    assertThat(output).content().contains(RollBack.FOUND);
  }

  /** Runs faults that expose the mutation with about every third seed. */
  static final class RollBack {
    static final String FOUND = "a lost update was found";
    private static final Pattern LOST_UPDATE =
        Pattern.compile("has applied|acknowledged but not applied|is ready, but without");

    public static void main(String[] args) throws Exception {
      List<Fault> faults =
          List.of(
              new Fault(200, Fault.Kind.LOW_BANDWIDTH, 730, 378, 3731),
              new Fault(720, Fault.Kind.LOSE_POWER, 880, 741, 3203),
              new Fault(1630, Fault.Kind.FREEZE, 272, 468, 8958),
              new Fault(2443, Fault.Kind.DRIFT, 722, 167, 282),
              new Fault(3711, Fault.Kind.FREEZE, 485, 57, 3189),
              new Fault(4246, Fault.Kind.PULL_CABLE, 68, 540, 144),
              new Fault(4659, Fault.Kind.CPU_CONTENTION, 596, 508, 2440),
              new Fault(6566, Fault.Kind.KILL_LEADER, 701, 761, 2160),
              new Fault(8968, Fault.Kind.LOW_BANDWIDTH, 416, 672, 614),
              new Fault(9662, Fault.Kind.ROLL_BACK, 576, 449, 2146),
              new Fault(9739, Fault.Kind.FULL_DISK, 586, 190, 3158),
              new Fault(10220, Fault.Kind.FULL_DISK, 458, 34, 1872),
              new Fault(11841, Fault.Kind.FREEZE, 189, 71, 1780));
      for (long seed = 4; seed <= 15; seed++) {
        Plan plan = new Plan(seed, 3, 2, true, "vantage", faults);
        List<String> violations =
            FaultRun.run(plan, Path.of(args[0]), Optional.empty()).violations();
        violations.forEach(System.out::println);
        if (violations.stream().anyMatch(LOST_UPDATE.asPredicate())) {
          System.out.println(FOUND);
          break;
        }
      }
      System.exit(0);
    }
  }
}
