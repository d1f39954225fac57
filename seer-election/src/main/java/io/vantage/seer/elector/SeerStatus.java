package io.vantage.seer.elector;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.seer.placement.Explanation;
import io.vantage.seer.placement.Observation;
import io.vantage.seer.placement.TrackRecord;
import io.vantage.seer.placement.VantageSettings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * The state of SEER as one replica sees it. Only the elector, which is the replica that chooses the
 * leaders, reports decisions.
 *
 * @param strategy the strategy in use, or "off"
 * @param deciding whether this replica is the elector
 * @param electorTerm the elector's term, if {@code deciding}
 * @param nowMillis the current time, on the clock of all times in this record
 * @param observations the latest observation of every replica that has reported
 * @param silent the replicas without a recent observation
 * @param sick the replicas that keep a majority waiting
 * @param partitions the latest decisions and their reasons
 * @param trackRecord the response time that SEER's transfers have saved. It is empty if SEER is off
 *     and has made no transfers.
 * @param vantageStrategy the settings of the strategy "vantage"
 */
public record SeerStatus(
    ReplicaId replica,
    String strategy,
    boolean deciding,
    long electorTerm,
    double nowMillis,
    List<Observation> observations,
    List<ReplicaId> silent,
    Set<ReplicaId> sick,
    SortedMap<PartitionId, Explanation> partitions,
    Optional<TrackRecord> trackRecord,
    VantageSettings vantageStrategy,
    Counters counters) {

  /**
   * Counts problems since the replica started.
   *
   * @param refusedRequests transfer requests that this replica refused
   * @param lostTelemetry messages that were dropped because they arrived faster than they were read
   * @param failures failures caught inside SEER, including unreadable telemetry
   * @param newestFailure the latest failure, or an empty string
   */
  public record Counters(
      long refusedRequests, long lostTelemetry, long failures, String newestFailure) {}
}
