package io.vantage.testbed.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.seer.elector.SeerSettings;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ComparisonTest {
  /** Returns runs with three fixed leaders and with one strategy. */
  private static Trial trial(double staysMillis, double strategyMillis, double httpMillis)
      throws Exception {
    return Trial.run(
        CellResultTest.cell("vantage"),
        1,
        (experiment, rotation, strategy) -> {
          double[] delays = new double[experiment.requests().size()];
          Arrays.fill(delays, strategy.equals(SeerSettings.OFF) ? staysMillis : strategyMillis);
          return new Run(delays, List.of(), 0, 0, httpMillis, Double.NaN, Double.NaN);
        });
  }

  private static String report(int failures, double busyPercent) {
    Comparison run = new Comparison("r1", 40, 2, 44, 10, 0, 0, failures, busyPercent);
    return report(List.of(run, run), 2);
  }

  private static String report(List<Comparison> runs, int fixed) {
    StringWriter text = new StringWriter();
    Comparison.report(runs, fixed, new PrintWriter(text));
    return text.toString();
  }

  @Test
  void shouldSayHowFarVirtualTimeIsFromLiveDelaysWithoutHttp() throws Exception {
    List<Comparison> runs = Comparison.of(trial(42, 32, 2), trial(44, 24, 0));

    assertThat(report(runs, 3))
        .containsPattern("LEADER +LIVE MS +SIMULATED MS +DIFFERENCE % +MOVES")
        .containsPattern("r3 +40.0 +44.0 +10.0 +0, 0")
        .containsPattern("vantage +30.0 +24.0 +-20.0 +0, 0")
        .contains("without HTTP, which is not simulated (2.0 ms)")
        .contains("The simulation differs by 12.5 % on average, and by 20.0 % at most (vantage).")
        .contains("vantage saves 25.0 % live and 45.5 % in simulation");
  }

  @Test
  void shouldSayWhatMadeLiveDelaysTooLong() {
    assertThat(report(0, 5)).doesNotContain("busy");
    assertThat(report(0, 60)).contains("busy in 2 of 2 runs, and 0 requests were retried");
    assertThat(report(3, 0)).contains("busy in 0 of 2 runs, and 6 requests were retried");
  }
}
