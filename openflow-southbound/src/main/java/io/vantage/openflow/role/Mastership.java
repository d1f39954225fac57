package io.vantage.openflow.role;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.network.Assignment;
import io.vantage.network.Masters;
import io.vantage.network.NetworkView;
import io.vantage.openflow.reachability.Reachability;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which replica must be the master of a switch, and which partition a new switch gets,
 * according to this replica's view. Thread-safe.
 */
public record Mastership(
    Cluster cluster, NetworkView view, Assignment assignment, Reachability reachability) {
  /** Returns the leadership of the switch's partition, or empty if the switch has no partition. */
  public Optional<Leadership> leadership(DatapathId dpid) {
    return masters().logOf(dpid).map(PartitionLog::leadership);
  }

  public Masters masters() {
    return new Masters(cluster, view);
  }

  /**
   * Returns the leadership of the switch's partition if this replica leads that partition and is
   * ready to act as its leader. This replica must then be the master. The result is empty if the
   * switch is being moved, and the old partition has already released the switch.
   */
  Optional<Leadership> ownLeadership(DatapathId dpid) {
    return leadership(dpid)
        .filter(current -> current.isLedBy(cluster.local()) && !view.isReleased(dpid))
        .filter(current -> cluster.partition(current.partition()).leadsIn(current.term()));
  }

  /**
   * Returns the partition for a new switch. If only some replicas are connected to the switch, it
   * prefers a partition that one of them leads.
   */
  PartitionId choose(DatapathId dpid) {

    Optional<PartitionId> near =
        reachability.of(dpid).containsAll(cluster.ids())
            ? Optional.empty()
            : partitionWithConnectedLeader(dpid);
    return near.orElseGet(() -> choose(dpid, cluster.ids(), view.dataPartitions()));
  }

  /**
   * Returns the best partition whose leader is directly connected to the switch. It is empty if the
   * switch is assigned statically.
   */
  Optional<PartitionId> partitionWithConnectedLeader(DatapathId dpid) {
    Map<PartitionId, ReplicaId> near = new LinkedHashMap<>();
    for (PartitionId id : view.dataPartitions()) {
      Optional<ReplicaId> leader = cluster.partition(id).leadership().leader();
      leader.filter(reachability.of(dpid)::contains).ifPresent(nearby -> near.put(id, nearby));
    }
    return near.isEmpty() || !assignment.isRegional(dpid)
        ? Optional.empty()
        : Optional.of(choose(dpid, List.copyOf(near.values()), List.copyOf(near.keySet())));
  }

  private PartitionId choose(
      DatapathId dpid, List<ReplicaId> replicas, List<PartitionId> partitions) {
    return assignment.choose(dpid, replicas, partitions, reachability.roundTrips(dpid));
  }
}
