package io.vantage.seer.elector;

import com.google.common.collect.Maps;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.seer.elector.Telemetry.SwitchReading;
import io.vantage.seer.placement.CommitReport;
import io.vantage.seer.placement.Observation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Assembles the observations of replicas from their telemetry messages, each of which covers only
 * some switches. Ignores replicas and partitions that the cluster does not have. Not thread-safe.
 */
final class TelemetryAssembler {
  /**
   * A switch that a replica has not reported for this long is no longer connected to it: even an
   * idle replica reports every switch within 5 s.
   */
  private static final double KEPT_MILLIS = 7_000;

  private final Set<ReplicaId> members;
  private final Set<PartitionId> partitions;
  private final Map<ReplicaId, Map<DatapathId, Posted>> switches = new HashMap<>();

  TelemetryAssembler(Set<ReplicaId> members, Set<PartitionId> partitions) {
    this.members = members;
    this.partitions = partitions;
  }

  private record Posted(SwitchReading reading, double atMillis) {}

  /** Adds a telemetry message and returns the complete observation of its sender. */
  Observation arrived(ReplicaId from, Telemetry telemetry, double nowMillis) {
    Map<DatapathId, Posted> known = switches.computeIfAbsent(from, id -> new HashMap<>());
    for (SwitchReading reading : telemetry.switches()) {
      known.put(reading.device(), new Posted(reading, nowMillis));
    }
    known.values().removeIf(posted -> nowMillis - posted.atMillis > KEPT_MILLIS);
    return new Observation(
        from,
        nowMillis,
        telemetry.load(),
        Maps.filterKeys(telemetry.replicaRtts(), members::contains),
        Maps.transformValues(known, posted -> posted.reading.rttMillis()),
        Maps.filterKeys(telemetry.commandRates(), partitions::contains),
        Maps.filterKeys(telemetry.commitRates(), partitions::contains),
        Maps.filterValues(
            Maps.transformValues(known, posted -> posted.reading.packetInsPerSecond()),
            rate -> rate != 0));
  }

  /** Returns the commit delays in a telemetry message. */
  List<CommitReport> reports(Telemetry telemetry, double nowMillis) {
    return telemetry.reports().stream()
        .filter(report -> members.contains(report.leader()))
        .filter(report -> partitions.contains(report.partition()))
        .map(report -> report.converted(nowMillis))
        .toList();
  }
}
