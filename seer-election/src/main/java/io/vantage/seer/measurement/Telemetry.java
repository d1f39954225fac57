package io.vantage.seer.measurement;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.seer.placement.CommitReport;
import io.vantage.seer.placement.Load;
import io.vantage.seer.placement.Waits;
import java.util.List;
import java.util.Map;

/**
 * The message that a replica sends to the elector every period. It has the replica's load, waits,
 * round-trip times, request rates, and a sample of commit delays. It contains ages instead of
 * times, because clocks differ. Any message may be lost.
 *
 * @param switches the readings of some switches, as {@link SwitchReportSelector} selects them
 */
public record Telemetry(
    Load load,
    Waits waits,
    Map<ReplicaId, Double> replicaRtts,
    Map<PartitionId, Double> commandRates,
    Map<PartitionId, Double> commitRates,
    List<SwitchReading> switches,
    List<CommitReport> reports) {
  /**
   * The measurements of a connected switch.
   *
   * @param rttMillis NaN if not measured yet
   * @param packetInsPerSecond 0 unless the sender is its master
   */
  public record SwitchReading(DatapathId dpid, double rttMillis, double packetInsPerSecond) {}
}
