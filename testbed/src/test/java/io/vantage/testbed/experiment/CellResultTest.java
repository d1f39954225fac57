package io.vantage.testbed.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.data.Offset.offset;

import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.Topologies;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CellResultTest {
  /** Returns a cell with three replicas, whose runs last two seconds. */
  static Cell cell(String... strategies) {
    return new Cell(
        new Sites(Topologies.of("ring,3")),
        new int[] {0, 1, 2},
        "delay",
        Cell.Partitioning.SINGLE,
        Cell.Balance.BALANCED,
        50,
        seed -> new InjectionTrace(List.of(), 2),
        List.of(strategies),
        List.of(1L));
  }

  /** There is one request in each interval between injections. */
  private static Outcome outcome(int transfers, double... delays) {
    return new Outcome(delays, delays, 0.5, transfers, 100 * transfers, 0, Double.NaN);
  }

  private static ResultRow row(CellResult result, String strategy) {
    return result.rows().stream()
        .filter(row -> row.strategy().equals(strategy))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void shouldCompareMeansPairedOverTheSeeds() {
    Map<String, Outcome> first =
        Map.of(
            "native", outcome(0, 30, 50),
            "some", outcome(2, 30, 34),
            "oracle", outcome(0, 24, 24));
    Map<String, Outcome> second =
        Map.of(
            "native", outcome(0, 60, 60),
            "some", outcome(4, 50, 54),
            "oracle", outcome(0, 46, 46));

    CellResult result = CellResult.of(cell(), List.of(first, second), Optional.empty());

    ResultRow some = row(result, "some");
    assertThat(some.meanMs()).isEqualTo(42);
    assertThat(some.p99Ms()).isEqualTo(54);
    assertThat(some.gainPercent()).isEqualTo(16, offset(1e-9));
    assertThat(some.oracleSharePercent()).isEqualTo(100 * 8 / 15.0, offset(1e-9));
    assertThat(some.ci95Ms()).isEqualTo(0, offset(1e-9));
    assertThat(some.transfersPerHour()).isEqualTo(6);
    assertThat(some.unavailableMsPerHour()).isEqualTo(600);
    // Two means, 20 apart: t(1) * (20 / sqrt 2) / sqrt 2.
    assertThat(row(result, "native").ci95Ms()).isEqualTo(12.706 * 10, offset(0.01));
  }

  @Test
  void shouldLeaveOutSharesOfAGainThatIsNoise() {
    Map<String, Outcome> only =
        Map.of(
            "native", outcome(0, 40, 40),
            "some", outcome(2, 38, 38),
            "oracle", outcome(0, 39.7, 39.7));

    CellResult result = CellResult.of(cell(), List.of(only), Optional.empty());

    assertThat(row(result, "some").oracleSharePercent()).isNaN();
    assertThat(EvaluationTable.of(result)).contains("  5.0 ").doesNotContain("%\n", "NaN", "667");
  }

  @Test
  void shouldCompareTheIntervalsOfTheOnlySeed() {
    Map<String, Outcome> only =
        Map.of(
            "native", outcome(0, 30, 40, 50),
            "some", outcome(2, 29, 38, 47),
            "oracle", outcome(0, 24, 24, 24));

    CellResult result = CellResult.of(cell(), List.of(only), Optional.empty());

    // Differences of 1, 2 and 3 ms: t(2) is 4.303, their deviation 1.
    assertThat(row(result, "some").ci95Ms()).isEqualTo(4.303 / Math.sqrt(3), offset(1e-3));
  }

  /** A leader that stays takes 20 ms, the strategy 15, and it says to have saved 30 %. */
  @Test
  void shouldCompareWhatSeerReportsWithWhatItSaved() throws Exception {
    Trial trial =
        Trial.run(
            cell("some"),
            1,
            (experiment, rotation, strategy) -> {
              double[] delays = new double[experiment.requests().size()];
              Arrays.fill(delays, strategy.equals("some") ? 15 : 20);
              return new Run(delays, List.of(), 0, 0, 0, 0, 30);
            });

    assertThat(row(CellResult.of(List.of(trial)), "some").seedSavingErrors())
        .singleElement()
        .satisfies(error -> assertThat(error).isEqualTo(5, offset(1e-4)));
  }

  @Test
  void shouldKnowHowCertainAMeanIs() {
    // Five values: t(4) is 2.776, their deviation sqrt 2.5.
    assertThat(CellResult.halfWidth(new double[] {1, 2, 3, 4, 5}))
        .isEqualTo(2.776 * Math.sqrt(2.5 / 5), offset(1e-3));
    assertThat(CellResult.halfWidth(new double[] {1})).isNaN();
  }
}
