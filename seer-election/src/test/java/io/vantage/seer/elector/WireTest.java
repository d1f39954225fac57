package io.vantage.seer.elector;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.seer.measurement.Agent;
import io.vantage.seer.measurement.Telemetry;
import io.vantage.seer.measurement.Telemetry.SwitchReading;
import io.vantage.seer.placement.CommitReport;
import io.vantage.seer.placement.Load;
import io.vantage.seer.placement.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class WireTest {
  private static final ReplicaId R2 = new ReplicaId("r2");

  @Test
  void shouldStaySmallWhenEverythingIsFull() {
    Map<PartitionId, Double> rates = new TreeMap<>();
    for (int number = 1; number <= 64; number++) {
      rates.put(PartitionId.data(number), 1.0);
    }
    List<SwitchReading> switches = new ArrayList<>();
    for (int number = 0; number < 256; number++) {
      switches.add(new SwitchReading(new DatapathId(number), 1, 1));
    }
    List<CommitReport> reports = new ArrayList<>();
    for (int number = 0; number < 128; number++) {
      reports.add(new CommitReport(PartitionId.data(64), R2, 1, 1));
    }

    byte[] message =
        Agent.TELEMETRY
            .requestFormat()
            .encode(
                new Telemetry(
                    new Load(1, 1, 1),
                    Waits.NONE,
                    Map.of(R2, 1.0),
                    rates,
                    rates,
                    switches,
                    reports));

    assertThat(message).hasSizeLessThan(12_000);
  }
}
