package io.vantage.testbed.experiment.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.ExperimentFile;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.experiment.run.Trial.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TrialTest {
  private final Experiment experiment =
      ExperimentFile.read(
              Optional.empty(),
              Map.of("workload", "clients", "replicas", 2, "duration", "10s"),
              warning -> {})
          .get(0);
  private final Schedule schedule = Schedule.of(experiment, 1);

  private Run run(ToDoubleFunction<Schedule.Request> millis) {
    return new Run(
        schedule.requests().stream().mapToDouble(millis).toArray(),
        Set.of(),
        List.of(),
        Map.of(),
        0,
        Map.of());
  }

  @Test
  void shouldLetOnlyTheOracleChangeTheLeaderBetweenInjections() {
    Run early = run(request -> request.seconds() < 0 ? 999 : request.seconds() < 5 ? 10 : 50);
    Run late = run(request -> request.seconds() < 5 ? 30 : 10);

    Map<String, Outcome> outcomes = new Trial(schedule, List.of(early, late), Map.of()).outcomes();

    assertThat(outcomes.get("native").mean()).isCloseTo(25, within(1.0));
    assertThat(outcomes.get("best-fixed").mean()).isCloseTo(20, within(1.0));
    assertThat(outcomes.get("oracle").mean()).isEqualTo(10);
  }

  @Test
  void shouldPairTheSeedsInTheConfidenceInterval() {
    List<Trial> trials =
        Stream.of(10.0, 20.0, 30.0)
            .map(base ->
                new Trial(
                    schedule,
                    List.of(run(any -> base), run(any -> base)),
                    Map.of("mine", run(any -> 0.9 * base))))
            .toList();

    ExperimentResult.Row row = new ExperimentResult(experiment, trials).row("mine");

    // The differences are 1, 2 and 3 ms, and Student's t for two degrees of freedom is 4.303.
    assertThat(row.ci95Ms()).isCloseTo(4.303 / Math.sqrt(3), within(0.001));
    assertThat(row.gainPercent()).isCloseTo(10, within(0.001));
    assertThat(row.oracleSharePercent()).isNaN();
  }
}
