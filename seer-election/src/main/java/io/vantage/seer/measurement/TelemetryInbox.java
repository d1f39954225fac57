package io.vantage.seer.measurement;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.seer.measurement.Telemetry.SwitchReading;
import io.vantage.seer.placement.CommitReport;
import io.vantage.seer.placement.Observation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Stores the telemetry from all replicas until it is read. It also assembles each replica's
 * complete observation, because one message covers only some switches. Unknown replicas and
 * partitions are ignored. Any thread may add messages, but only one thread may read.
 */
public final class TelemetryInbox {
  /**
   * A switch that a replica has not reported for this long counts as disconnected from it. Even an
   * idle replica reports every switch within 5 seconds, if all fit into the messages of one cycle.
   * The time grows with the number of cycles that they need.
   */
  private static final double SWITCH_EXPIRY_MILLIS = 7_000;

  /** The maximum number of unread messages per replica, which is ten seconds at the usual rate. */
  private static final int MAX_UNREAD = 100;

  private Set<ReplicaId> replicas;
  private final Set<PartitionId> partitions;
  private final Map<ReplicaId, Map<DatapathId, TimedReading>> switches = new HashMap<>();
  private final ListMultimap<ReplicaId, TelemetryMessage> bySender = LinkedListMultimap.create();
  private long lost;

  public TelemetryInbox(Set<ReplicaId> replicas, Set<PartitionId> partitions) {
    this.replicas = replicas;
    this.partitions = partitions;
  }

  /** Sets the replicas of the cluster. Call it on the reading thread. */
  public void setReplicas(Set<ReplicaId> members) {
    replicas = members;
    switches.keySet().retainAll(members);
  }

  private record TimedReading(SwitchReading reading, double atMillis) {}

  /**
   * A telemetry message.
   *
   * @param atMillis arrival time
   */
  public record TelemetryMessage(ReplicaId from, Telemetry telemetry, double atMillis) {}

  /**
   * Adds a message.
   *
   * @param keepEarlier whether to keep the earlier messages of the same replica
   * @return the number of unread messages of that replica
   */
  public synchronized int add(TelemetryMessage message, boolean keepEarlier) {
    List<TelemetryMessage> kept = bySender.get(message.from);
    kept.add(message);
    while (kept.size() > (keepEarlier ? MAX_UNREAD : 1)) {
      kept.remove(0);
      lost += keepEarlier ? 1 : 0;
    }
    return kept.size();
  }

  /** Removes and returns all messages, oldest first. */
  public synchronized List<TelemetryMessage> take() {
    List<TelemetryMessage> all = List.copyOf(bySender.values());
    bySender.clear();
    return all;
  }

  /** Returns the number of messages dropped because they arrived too fast. */
  public synchronized long lost() {
    return lost;
  }

  /** Reads a telemetry message and returns the complete observation of its sender. */
  public Observation arrived(ReplicaId from, Telemetry telemetry, double nowMillis) {
    Map<DatapathId, TimedReading> known = switches.computeIfAbsent(from, id -> new HashMap<>());
    for (SwitchReading reading : telemetry.switches()) {
      known.put(reading.dpid(), new TimedReading(reading, nowMillis));
    }
    int cycles =
        1
            + known.size()
                / (SwitchReportSelector.MAX_SWITCHES * SwitchReportSelector.MESSAGES_PER_CYCLE);
    known.values().removeIf(timed -> nowMillis - timed.atMillis > cycles * SWITCH_EXPIRY_MILLIS);
    return new Observation(
        from,
        nowMillis,
        telemetry.load(),
        telemetry.waits(),
        Maps.filterKeys(telemetry.replicaRtts(), replicas::contains),
        Maps.transformValues(known, timed -> timed.reading.rttMillis()),
        Maps.filterKeys(telemetry.commandRates(), partitions::contains),
        Maps.filterKeys(telemetry.commitRates(), partitions::contains),
        Maps.filterValues(
            Maps.transformValues(known, timed -> timed.reading.packetInsPerSecond()),
            rate -> rate != 0));
  }

  /** Returns the commit delays in a telemetry message. */
  public List<CommitReport> reports(Telemetry telemetry, double nowMillis) {
    return telemetry.reports().stream()
        .filter(report -> replicas.contains(report.leader()))
        .filter(report -> partitions.contains(report.partition()))
        .map(report -> report.swapTimeAndAge(nowMillis))
        .toList();
  }
}
