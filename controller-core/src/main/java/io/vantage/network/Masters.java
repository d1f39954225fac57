package io.vantage.network;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.model.DatapathId;
import io.vantage.southbound.SwitchGoneException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds and calls the master of a switch, which is the leader of the switch's partition. The
 * answers come from this replica's view, so the master may have just changed, or may not have its
 * role at the switch yet. Thread-safe and non-blocking.
 */
public record Masters(Cluster cluster, NetworkView view) {
  /** Returns the log of a switch's partition, once the switch has been assigned to one. */
  public Optional<PartitionLog> logOf(DatapathId dpid) {
    return view.partitionOf(dpid).map(cluster::partition);
  }

  /** Returns the master, or empty during an election and for a switch without a partition. */
  public Optional<ReplicaId> of(DatapathId dpid) {
    return logOf(dpid).flatMap(log -> log.leadership().leader());
  }

  /** Returns the fence of a decision that this replica makes now, as the master of a switch. */
  public Fence fenceOf(DatapathId dpid) {
    return logOf(dpid).map(Fence::ofLeader).orElseGet(() -> Fence.ofNonLeader(PartitionId.SYSTEM));
  }

  /** Returns the master, unless that is this replica. */
  public Optional<ReplicaId> remote(DatapathId dpid) {
    return of(dpid).filter(master -> !master.equals(cluster.local()));
  }

  /**
   * Calls the master, which may be this replica. The future fails with a {@link
   * SwitchGoneException} if there is none, and otherwise like {@link Rpc#call}.
   */
  public <Q, R> CompletableFuture<R> call(
      DatapathId dpid, Rpc<Q, R> rpc, Q request, Duration timeout) {
    return of(dpid)
        .map(master -> rpc.call(cluster.messaging(), master, request, timeout))
        .orElseGet(() ->
            CompletableFuture.failedFuture(
                new SwitchGoneException("switch " + dpid + " has no master")));
  }
}
