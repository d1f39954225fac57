package io.vantage.devtools.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.acl.Acl;
import io.vantage.server.apps.JsonSettings;
import io.vantage.simulator.Simulation;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every packet's fate is that of the old or the new settings, never neither. Runs the seeds of the
 * property {@code seeds}, such as {@code -Dseeds=1..1000}; by default a few.
 */
@Tag("slow")
class RandomPoliciesTest {
  /** Jackson reads the calendar when it is first used, which a simulation refuses. */
  @BeforeAll
  static void loadJackson() {
    new JsonSettings().read("{}", Acl.Settings.DEFAULT);
  }

  static LongStream seeds() {
    String[] range = System.getProperty("seeds", "1..6").split("\\.\\.", 2);
    return LongStream.rangeClosed(
        Long.parseLong(range[0]), Long.parseLong(range[range.length - 1]));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void shouldTreatEveryPacketAsTheOldOrTheNewSettingsSay(long seed, @TempDir Path directory)
      throws Exception {
    try (Simulation simulation = new Simulation(seed)) {
      PolicyWorld.Outcome outcome = simulation.run(() -> new PolicyWorld(directory).live());
      System.out.printf(
          "seed %d: %d packets, %d during a change, %d arrived, %d violations%n",
          seed,
          outcome.packets(),
          outcome.duringChange(),
          outcome.arrived(),
          outcome.violations().size());

      assertThat(outcome.violations().stream().limit(10))
          .as("seed %d, after%n%s", seed, String.join("\n", outcome.story()))
          .isEmpty();
      assertThat(outcome.arrived()).as("packets that arrived").isPositive();
    }
  }
}
