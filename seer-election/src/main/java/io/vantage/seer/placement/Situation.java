package io.vantage.seer.placement;

import io.vantage.annotation.PublicApi;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * The state of the cluster at the time of a decision.
 *
 * @param nowMillis the current time, on the clock of the measurements
 * @param replicas the replicas that may lead
 * @param sick the replicas for which a majority waits much longer than for each other
 * @param partitions the partitions whose leadership may be transferred
 */
@PublicApi
public record Situation(
    double nowMillis,
    List<ReplicaId> replicas,
    Set<ReplicaId> sick,
    SortedMap<PartitionId, Partition> partitions) {
  /** Returns the leaders that are known. */
  SortedMap<PartitionId, ReplicaId> leaders() {
    SortedMap<PartitionId, ReplicaId> leaders = new TreeMap<>();
    partitions.forEach((id, partitionState) ->
        partitionState.leader().ifPresent(leader -> leaders.put(id, leader)));
    return leaders;
  }

  /** Returns whether a move takes a known switch to another known partition. */
  public boolean isChangedBy(Reassignment move) {
    return partitions.containsKey(move.to())
        && partitions.entrySet().stream()
            .anyMatch(each ->
                !each.getKey().equals(move.to())
                    && each.getValue().switches().contains(move.dpid()));
  }

  /** Applies a function to each partition, and returns its decisions. */
  public List<Decision> decideEach(BiFunction<PartitionId, Partition, Decision> decider) {
    return partitions.entrySet().stream()
        .map(each -> decider.apply(each.getKey(), each.getValue()))
        .toList();
  }

  /**
   * The state of one partition.
   *
   * @param leader the leader, or empty while it is unknown
   * @param switches the switches whose master is the leader
   * @param targets the replicas to which leadership may be transferred. There are none while a
   *     user's choice of leader is in force. {@link Placement} leaves out replicas that are sick,
   *     have not reported lately or have just failed to take over.
   */
  public record Partition(
      Optional<ReplicaId> leader, Set<DatapathId> switches, List<ReplicaId> targets) {}
}
