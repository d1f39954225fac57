package io.vantage.devtools.e2e.lan;

import static io.vantage.Timeouts.TIMEOUT;

import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.apps.AppApi.AppResponse;
import io.vantage.server.api.apps.AppApi.AppStateRequest;
import io.vantage.server.api.apps.AppApi.RunState;
import io.vantage.server.api.apps.AppOnReplica;
import io.vantage.server.api.cluster.BackupApi;
import io.vantage.server.api.network.SwitchApi;
import io.vantage.server.api.network.SwitchApi.SwitchResponse;
import io.vantage.server.api.network.TopologyApi;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.lab.ClusterProcesses;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Three replicas as processes, which tests use one after the other: to start them takes more than
 * most of what the tests do. Each test gets them as if they were new: all alive, with its own apps,
 * and without a trace of another network. A test must not add, remove or drain a replica, because a
 * restore does not undo that. For one thread.
 */
public final class SharedReplicas {

  /** The app that runs whatever a configuration lists. */
  private static final String FRAGMENTS = "fragments";

  private static Optional<SharedReplicas> shared = Optional.empty();

  private final Scratch files;
  private final ClusterProcesses cluster;
  private final byte[] emptyBackup;

  private SharedReplicas() throws IOException {
    files = Scratch.onDisk("vantage-shared");
    cluster = new ClusterProcesses(files.path(), new LocalClusterPlan(3, 3, List.of(), "text"));
    emptyBackup = cluster.api(0, BackupApi.class).getBackup(/* stale= */ false).bytes();
  }

  /** Returns the replicas with these apps, started in this order, and no others. */
  public static ClusterProcesses with(List<String> apps) {
    try {
      shared.ifPresent(SharedReplicas::tidy);
    } catch (IllegalStateException e) {
      // What a test has left must not fail the next one.
      System.out.println("the shared replicas are replaced: " + e.getMessage());
      end();
    }
    if (shared.isEmpty()) {
      try {
        shared = Optional.of(new SharedReplicas());
      } catch (IOException e) {
        throw new IllegalStateException("no place for the files of replicas: " + e.getMessage(), e);
      }
    }
    apps.forEach(shared.get()::start);
    return shared.get().cluster;
  }

  /** Stops the replicas, if there are any. */
  static void end() {
    Optional<SharedReplicas> last = shared;
    shared = Optional.empty();
    last.ifPresent(
        replicas -> {
          replicas.cluster.close();
          replicas.files.close();
        });
  }

  private void tidy() {
    for (int replica = 0; replica < cluster.replicas().size(); replica++) {
      if (cluster.replicas().get(replica).process().isEmpty()) {
        cluster.restart(replica);
      }
    }
    forgetNetwork(cluster, TIMEOUT);
    ClusterProcesses.await("no app and no setting to be left", TIMEOUT, this::restoreEmptyState);
  }

  /** Returns whether all apps had stopped before, because a running app may write again. */
  private boolean restoreEmptyState() {
    boolean haveStopped =
        apps().listApps().stream()
            .filter(app -> !app.name().equals(FRAGMENTS))
            .allMatch(app -> isEverywhere(app, AppOnReplica.State.STOPPED));
    cluster
        .api(0, BackupApi.class)
        .restoreBackup(
            new BackupApi.ApplyOptions(/* dryRun= */ false, /* limit= */ 1), emptyBackup);
    return haveStopped;
  }

  private void start(String app) {
    ClusterProcesses.await(
        app + " to be started",
        TIMEOUT,
        () -> {
          apps().setStateOfApp(app, new AppStateRequest(RunState.RUNNING));
          return true;
        });
    ClusterProcesses.await(
        app + " to run at every replica",
        TIMEOUT,
        () -> isEverywhere(apps().getApp(app), AppOnReplica.State.RUNNING));
  }

  /** Returns whether the latest request has led to this state at all replicas. */
  private static boolean isEverywhere(AppResponse app, AppOnReplica.State state) {
    return app.replicas().values().stream()
        .allMatch(replica -> replica.state() == state && replica.attempt() == app.attempt());
  }

  private AppApi apps() {
    return cluster.api(0, AppApi.class);
  }

  /** Has the cluster forget a network that is gone; nothing of it may be left then. */
  static void forgetNetwork(ClusterProcesses cluster, Duration timeout) {
    SwitchApi switches = cluster.api(0, SwitchApi.class);
    TopologyApi topology = cluster.api(0, TopologyApi.class);
    ClusterProcesses.await(
        "all switches to go",
        timeout,
        () -> switches.listSwitches().stream().noneMatch(SwitchResponse::connected));
    ClusterProcesses.await(
        "nothing to be left of the network",
        timeout,
        () -> {
          switches.listSwitches().forEach(sw -> switches.forgetSwitch(sw.id()));
          return switches.listSwitches().isEmpty()
              && topology.listLinks(Optional.empty(), false).isEmpty()
              && topology.listHosts(Optional.empty()).isEmpty();
        });
  }
}
