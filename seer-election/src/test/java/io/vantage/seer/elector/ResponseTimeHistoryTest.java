package io.vantage.seer.elector;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.seer.elector.ResponseTimeHistory.Sample;
import io.vantage.seer.placement.CommitReport;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResponseTimeHistoryTest {
  private final ResponseTimeHistory history = new ResponseTimeHistory();

  private static CommitReport report(double delayMillis) {
    return new CommitReport(PartitionId.data(1), new ReplicaId("r1"), 0, delayMillis);
  }

  @Test
  void shouldAverageTheValidReportsOfEachPeriodWithoutBeingTheElector() {
    history.add(List.of(report(10), report(30), report(-1)));
    history.endPeriod(2_000, List.of());
    history.endPeriod(4_000, List.of());

    assertThat(history.samples()).map(Sample::measuredMillis).containsExactly(20.0, Double.NaN);
  }

  @Test
  void shouldPreferTheMeasurementOfTheElectorWhileItIsFresh() {
    history.copy(50, 1_000);
    for (int now = 2_000; now <= 4_000; now += 2_000) {
      history.add(List.of(report(10)));
      history.endPeriod(now, List.of());
    }

    assertThat(history.samples()).map(Sample::measuredMillis).containsExactly(50.0, 10.0);
  }

  @Test
  void shouldKeepOnlyTenMinutes() {
    for (int now = 0; now <= 3_600_000; now += 2_000) {
      history.endPeriod(now, List.of());
    }

    assertThat(history.samples()).hasSize(300).allMatch(sample -> sample.atMillis() > 3_000_000);
  }
}
