package io.vantage.runtime.delivery;

import io.vantage.model.DatapathId;
import io.vantage.network.Masters;
import io.vantage.network.NetworkView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Tracks the switches that this replica is master of. Thread-safe. */
public final class MasteredSwitches {
  /**
   * The latest handle of each switch that this replica has been master of, even if it is retired.
   */
  public final Map<DatapathId, SwitchHandle> handles = new ConcurrentHashMap<>();

  private final List<Consumer<DatapathId>> listeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> clusterListeners = new CopyOnWriteArrayList<>();
  public final Masters masters;

  public MasteredSwitches(Masters masters) {
    this.masters = masters;
  }

  /** Returns the switch if this replica leads it and is its master. */
  public Optional<SwitchHandle> active(DatapathId dpid) {
    return Optional.ofNullable(handles.get(dpid)).filter(SwitchHandle::isActive);
  }

  /** Returns whether no replica is known that could handle the switch's packets now. */
  public boolean lacksLeader(DatapathId dpid) {
    return active(dpid).isEmpty() && masters.remote(dpid).isEmpty();
  }

  public NetworkView.Subscription onMastered(Consumer<DatapathId> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /** Registers a listener for new leaders of the system partition. */
  public NetworkView.Subscription onClusterLeader(Runnable listener) {
    clusterListeners.add(listener);
    return () -> clusterListeners.remove(listener);
  }

  public void notifyClusterLeader() {
    clusterListeners.forEach(Runnable::run);
  }

  public void notifyMastered(DatapathId dpid) {
    listeners.forEach(listener -> listener.accept(dpid));
  }
}
