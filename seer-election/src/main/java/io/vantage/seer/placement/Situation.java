package io.vantage.seer.placement;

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
 * The leaders at the time of a decision.
 *
 * @param nowMillis current time, on the clock that stamps the measurements
 * @param replicas members that may lead
 * @param partitions partitions whose leadership may be moved
 */
public record Situation(
    double nowMillis, List<ReplicaId> replicas, SortedMap<PartitionId, Partition> partitions) {
  /** Returns the leaders that are known. */
  SortedMap<PartitionId, ReplicaId> leaders() {
    SortedMap<PartitionId, ReplicaId> leaders = new TreeMap<>();
    partitions.forEach((id, led) -> led.leader().ifPresent(leader -> leaders.put(id, leader)));
    return leaders;
  }

  /** Returns what a rule decides for each partition. */
  public List<Decision> decideEach(BiFunction<PartitionId, Partition, Decision> rule) {
    return partitions.entrySet().stream()
        .map(each -> rule.apply(each.getKey(), each.getValue()))
        .toList();
  }

  /**
   * The leadership of a partition.
   *
   * @param leader empty while unknown
   * @param switches switches whose master is the leader
   * @param targets members to which leadership may move, none while the leader is one that a person
   *     chose; {@link Placement} leaves out those that are silent or have just failed to take over
   */
  public record Partition(
      Optional<ReplicaId> leader, Set<DatapathId> switches, List<ReplicaId> targets) {}
}
