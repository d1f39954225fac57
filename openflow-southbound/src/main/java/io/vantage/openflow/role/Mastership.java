package io.vantage.openflow.role;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.network.Assignment;
import io.vantage.network.NetworkView;
import io.vantage.openflow.reachability.Reachability;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which replica has to be the master of a switch, and which partition a new switch gets, by what is
 * currently known here. Thread-safe.
 */
public record Mastership(
    Cluster cluster, NetworkView view, Assignment assignment, Reachability reachability) {
  /** Returns the leadership of the switch's partition; empty if the switch has none. */
  public Optional<Leadership> leadership(DatapathId dpid) {
    return view.partitionOf(dpid).map(partition -> cluster.partition(partition).leadership());
  }

  /**
   * Returns that leadership if this replica is the settled leader, and so has to be the master. A
   * switch that the partition has released is served by the leader of the next one.
   */
  Optional<Leadership> own(DatapathId dpid) {
    return leadership(dpid)
        .filter(now -> now.isLedBy(cluster.local()) && !view.isReleased(dpid))
        .filter(now -> cluster.partition(now.partition()).leadsIn(now.term()));
  }

  /** Returns the partition for a new switch; its leader reaches the switch, if not all do. */
  PartitionId choose(DatapathId dpid) {

    Optional<PartitionId> near =
        reachability.of(dpid).containsAll(cluster.ids()) ? Optional.empty() : near(dpid);
    return near.orElseGet(() -> choose(dpid, cluster.ids(), view.dataPartitions()));
  }

  /** Returns the best partition whose leader reaches the switch; empty if statically assigned. */
  Optional<PartitionId> near(DatapathId dpid) {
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
