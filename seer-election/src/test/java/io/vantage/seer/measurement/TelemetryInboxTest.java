package io.vantage.seer.measurement;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.seer.measurement.Telemetry.SwitchReading;
import io.vantage.seer.measurement.TelemetryInbox.TelemetryMessage;
import io.vantage.seer.placement.CommitReport;
import io.vantage.seer.placement.Load;
import io.vantage.seer.placement.Waits;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TelemetryInboxTest {
  private static final ReplicaId R1 = new ReplicaId("r1");
  private static final ReplicaId STRANGER = new ReplicaId("nobody");
  private static final PartitionId P1 = PartitionId.data(1);
  private static final PartitionId NOWHERE = PartitionId.data(9);
  private static final DatapathId ONE = new DatapathId(1);
  private static final DatapathId TWO = new DatapathId(2);

  private final TelemetryInbox inbox = new TelemetryInbox(Set.of(R1), Set.of(P1));

  @Test
  void shouldPutTheSwitchesOfSeveralTelemetryTogether() {
    inbox.arrived(R1, telemetryWith(new SwitchReading(ONE, 5, 0)), 0);

    var observation = inbox.arrived(R1, telemetryWith(new SwitchReading(TWO, Double.NaN, 7)), 100);

    assertThat(observation.atMillis()).isEqualTo(100);
    assertThat(observation.switchRtts()).isEqualTo(Map.of(ONE, 5.0));
    assertThat(observation.packetInRates()).isEqualTo(Map.of(TWO, 7.0));
  }

  @Test
  void shouldForgetSwitchesThatAreNoLongerReported() {
    inbox.arrived(R1, telemetryWith(new SwitchReading(ONE, 5, 0)), 0);

    var observation = inbox.arrived(R1, telemetryWith(new SwitchReading(TWO, 6, 0)), 7_001);

    assertThat(observation.switchRtts()).isEqualTo(Map.of(TWO, 6.0));
  }

  @Test
  void shouldLeaveOutReplicasAndPartitionsThatThereAreNot() {
    Telemetry telemetry =
        new Telemetry(
            new Load(0, 0, 0),
            Waits.NONE,
            Map.of(STRANGER, 1.0),
            Map.of(NOWHERE, 1.0, P1, 2.0),
            Map.of(),
            List.of(),
            List.of(
                new CommitReport(P1, STRANGER, 1, 5),
                new CommitReport(NOWHERE, R1, 1, 5),
                new CommitReport(P1, R1, 40, 5)));

    var observation = inbox.arrived(R1, telemetry, 100);

    assertThat(observation.replicaRtts()).isEmpty();
    assertThat(observation.commandRates()).isEqualTo(Map.of(P1, 2.0));
    assertThat(inbox.reports(telemetry, 100)).containsExactly(new CommitReport(P1, R1, 60, 5));
  }

  @Test
  void shouldKeepTheLatestMessageOfEachReplicaWhereNobodyDecides() {
    add("r1", 1, false);
    add("r2", 2, false);
    add("r1", 3, false);

    assertThat(inbox.take()).extracting(TelemetryMessage::atMillis).containsExactly(2.0, 3.0);
    assertThat(inbox.take()).isEmpty();
    assertThat(inbox.lost()).isZero();
  }

  @Test
  void shouldKeepAllForTheElectorWithinABound() {
    for (int i = 0; i < 150; i++) {
      add("r1", i, true);
    }

    assertThat(inbox.take()).hasSize(100);
    assertThat(inbox.lost()).isEqualTo(50);
  }

  private void add(String from, double atMillis, boolean all) {
    inbox.add(
        new TelemetryMessage(
            new ReplicaId(from),
            new Telemetry(
                new Load(0, 0, 0), Waits.NONE, Map.of(), Map.of(), Map.of(), List.of(), List.of()),
            atMillis),
        all);
  }

  private static Telemetry telemetryWith(SwitchReading... switches) {
    return new Telemetry(
        new Load(0, 0, 0), Waits.NONE, Map.of(), Map.of(), Map.of(), List.of(switches), List.of());
  }
}
