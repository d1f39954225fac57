package io.vantage.seer.elector;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.TransferOutcome;
import io.vantage.model.DatapathId;
import io.vantage.seer.measurement.Telemetry;
import io.vantage.seer.measurement.Telemetry.SwitchReading;
import io.vantage.seer.placement.CommitReport;
import io.vantage.seer.placement.Load;
import io.vantage.seer.placement.TrackRecord;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class WireTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final ReplicaId R2 = new ReplicaId("r2");
  private static final Telemetry TELEMETRY =
      new Telemetry(
          new Load(0.5, 0.125, 0.25),
          Map.of(R2, 12.5),
          Map.of(P1, 20.0),
          Map.of(P1, 60.0),
          List.of(new SwitchReading(new DatapathId(-1), Float.NaN, 3)),
          List.of(new CommitReport(P1, R2, 40, 12)));
  private static final TransferRequest REQUEST = new TransferRequest(9, P1, R2, 1_000);
  private static final TransferOutcome RESULT =
      new TransferOutcome.Moved(P1, new ReplicaId("r1"), R2, 4, 3);
  private static final ElectorStateSync.ElectorState STATE =
      new ElectorStateSync.ElectorState(
          3,
          new TrackRecord(
              1_000, 5, 1, 800, -20, new TrackRecord.Minutes(2, 8, 5, -6), Map.of(P1, R2)),
          Map.of(P1, List.of(R2, new ReplicaId("r1"))));

  /** Other bytes need another version of the peer protocol. */
  @ParameterizedTest
  @MethodSource
  void shouldKeepTheFormatOfItsVersion(Record message, String bytes) {
    assertThat(HexFormat.of().formatHex(Seer.CODEC.encode(message))).isEqualTo(bytes);
    assertThat(Seer.CODEC.decode(HexFormat.of().parseHex(bytes), Record.class)).isEqualTo(message);
  }

  static Stream<Arguments> shouldKeepTheFormatOfItsVersion() {
    return Stream.of(
        Arguments.of(
            TELEMETRY,
            "010c"
                + "3fe00000000000003fc00000000000003fd0000000000000"
                + "3ff000000000000000"
                + "010272324029000000000000"
                + "010270314034000000000000"
                + "01027031404e000000000000"
                + "01017ff80000000000004008000000000000"
                + "0102703102723240440000000000004028000000000000"),
        Arguments.of(REQUEST, "010d12027031027232d00f"),
        Arguments.of(RESULT, "01100270310272310272320806"),
        Arguments.of(
            STATE,
            "011106408f4000000000000a024089000000000000c034000000000000"
                + "0440200000000000004014000000000000c018000000000000"
                + "010270310272320102703102027232027231"));
  }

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
        Seer.CODEC.encode(
            new Telemetry(new Load(1, 1, 1), Map.of(R2, 1.0), rates, rates, switches, reports));

    assertThat(message).hasSizeLessThan(12_000);
  }
}
