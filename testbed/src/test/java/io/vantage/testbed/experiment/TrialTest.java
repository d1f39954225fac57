package io.vantage.testbed.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableMap;
import io.vantage.testbed.experiment.Experiment.Request;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.Topologies;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TrialTest {
  private static final InjectionTrace TWO_INTERVALS =
      new InjectionTrace(
          List.of(
              new Injection(1, Injection.Kind.DELAY_MS, 0, 5),
              new Injection(2, Injection.Kind.DELAY_MS, 1, 5)),
          3);

  private static Run run(double... delays) {
    return new Run(delays, List.of(), 0, 0, 0, 0, Double.NaN);
  }

  /**
   * Returns the outcomes of two runs with fixed leaders and one of {@code vantage}, with a request
   * every half second.
   *
   * @param ofRequest partition of each request
   */
  private static Map<String, Outcome> outcomes(int partitions, int[] ofRequest, Run one, Run two) {
    List<Request> requests =
        IntStream.range(0, ofRequest.length)
            .mapToObj(i -> new Request((i + 1) * 500_000_000L, i / 3, ofRequest[i]))
            .toList();
    Experiment experiment =
        new Experiment(
            new Sites(Topologies.of("ring,4")).delaysTo(new int[] {0, 1}),
            partitions,
            requests,
            TWO_INTERVALS,
            1);
    Map<String, Run> runs = ImmutableMap.of("r1", one, "r2", two, "vantage", run(1, 2, 3, 4, 5));
    return new Trial(CellResultTest.cell("vantage"), experiment, runs).outcomes();
  }

  @Test
  void shouldSayWhichRunFailedAndWhy() {
    Runner failing =
        (experiment, rotation, strategy) -> {
          if (strategy.equals("vantage")) {
            throw new IllegalStateException("it failed", new IOException("No space left"));
          }
          return run(new double[experiment.requests().size()]);
        };

    assertThatThrownBy(() -> Trial.run(CellResultTest.cell("vantage"), 7, failing))
        .hasMessage(
            "ring,3, delay, 3 replicas, single, from replicas, seed 7, vantage:"
                + " it failed: No space left");
  }

  @Test
  void shouldLeaveTheWarmUpOut() {
    Map<String, Outcome> outcomes = outcomes(1, new int[5], run(1, 2, 3, 4, 5), run(1, 4, 5, 6, 7));

    assertThat(outcomes.get("vantage").delaysMillis()).containsExactly(2, 3, 4, 5);
    assertThat(outcomes.get("vantage").intervalMeansMillis()).containsExactly(2.5, 4.5);
    assertThat(outcomes.get("native").delaysMillis()).containsExactly(2, 3, 4, 5, 4, 5, 6, 7);
    assertThat(outcomes.get("native").intervalMeansMillis()).containsExactly(3.5, 5.5);
    assertThat(outcomes.get("best-fixed").delaysMillis()).containsExactly(2, 3, 4, 5);
  }

  @Test
  void shouldValueTheLeaderOfAnIntervalByRequestsThatDidNotChooseIt() {
    // In the first interval each request alone would choose the leader that is bad for the other.
    Map<String, Outcome> outcomes =
        outcomes(1, new int[5], run(1, 10, 20, 7, 7), run(1, 20, 10, 8, 8));

    assertThat(outcomes.get("oracle").delaysMillis()).containsExactly(20, 20, 7, 7);
  }

  @Test
  void shouldChooseForEachPartitionFromTheRunInWhichAReplicaLedIt() {
    // In the first run partition 0 is led by r1 and partition 1 by r2, in the second the reverse.
    Map<String, Outcome> outcomes =
        outcomes(2, new int[] {0, 0, 1, 1, 1}, run(1, 10, 30, 7, 9), run(1, 15, 20, 8, 11));

    assertThat(outcomes.get("oracle").delaysMillis()).containsExactly(10, 20, 7, 9);
  }
}
