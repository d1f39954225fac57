package io.vantage.server.remote;

import com.google.common.collect.Sets;
import io.vantage.network.Fence;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.Receipt;
import io.vantage.network.StateKey;
import io.vantage.network.StateMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the remote apps that have crashed. The cluster stores the name of each one that has
 * started, until it stops on purpose. Thread-safe.
 */
public final class Crashes {
  private final RemoteApps apps;
  private final StateMap started;

  Crashes(RemoteApps apps, Network network) {
    this.apps = apps;
    this.started = new StateMap(network, StateKey.CORE, "remote-apps");
  }

  /** Returns the apps that have neither stopped on purpose, nor run. */
  public Set<String> names() {
    return Sets.difference(
        Sets.union(started.all().keySet(), apps.apps.composer.failClosed.byApp().keySet()),
        apps.names());
  }

  void recordStart(String app) {
    if (started.get(app).isEmpty()) {
      var _ = started.compareAndSet(app, NetworkCommand.PutState.ANY_VERSION, Optional.of(""));
    }
  }

  void recordStop(String app, List<Fence> current) {
    var _ = started.network().submit(removal(app).fencedBy(current));
  }

  /** Removes the ephemeral rules of a crashed app, and ends its alarm. */
  public CompletableFuture<Receipt> forget(String app) {
    started
        .network()
        .view()
        .topology()
        .connected()
        .forEach(dpid -> apps.commands.send(app, new SwitchCommand.ClearRules(dpid)));
    return started.network().change(() -> removal(app));
  }

  private NetworkCommand removal(String app) {
    return new NetworkCommand.RemoveState(
        started.network().view().partitionOf(started.key(app)),
        started.key(app),
        NetworkCommand.PutState.ANY_VERSION);
  }
}
