package io.vantage.runtime;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Tracks the switches that this replica is master of, and finds the leader of all others.
 * Thread-safe.
 */
final class MasteredSwitches {
  /**
   * The latest handle of each switch that this replica has been master of, even if it is retired.
   */
  final Map<DatapathId, SwitchHandle> handles = new ConcurrentHashMap<>();

  private final List<Consumer<DatapathId>> listeners = new CopyOnWriteArrayList<>();
  private final Cluster cluster;
  private final NetworkView view;

  MasteredSwitches(Cluster cluster, NetworkView view) {
    this.cluster = cluster;
    this.view = view;
  }

  /** Returns the log of a switch's partition, once the switch has been assigned to one. */
  Optional<PartitionLog> logOf(DatapathId dpid) {
    return view.partitionOf(dpid).map(cluster::partition);
  }

  /** Returns the switch if this replica leads it and is its master. */
  Optional<SwitchHandle> active(DatapathId dpid) {
    return Optional.ofNullable(handles.get(dpid)).filter(SwitchHandle::isActive);
  }

  /** Returns the replica that leads the switch, unless that is this replica. */
  Optional<ReplicaId> otherLeader(DatapathId dpid) {
    return logOf(dpid)
        .flatMap(log -> log.leadership().leader())
        .filter(leader -> !leader.equals(cluster.local()));
  }

  /** Returns whether no replica is known that could handle the switch's packets now. */
  boolean lacksLeader(DatapathId dpid) {
    return active(dpid).isEmpty() && otherLeader(dpid).isEmpty();
  }

  NetworkView.Subscription onMastered(Consumer<DatapathId> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  void notifyMastered(DatapathId dpid) {
    listeners.forEach(listener -> listener.accept(dpid));
  }
}
