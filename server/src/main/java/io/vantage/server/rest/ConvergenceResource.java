package io.vantage.server.rest;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.server.admin.Await;
import io.vantage.server.admin.SwitchConnections;
import io.vantage.server.api.apps.AppOnReplica;
import io.vantage.server.api.network.ConvergenceApi;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.supervisor.DesiredApp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Serves the state of convergence. */
record ConvergenceResource(SwitchConnections switches, AppControl apps) implements ConvergenceApi {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration MAX_SETTLING = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  @Override
  public ConvergenceResponse getConvergence() {
    List<String> work = startingOrStoppingApps();
    if (work.isEmpty()) {
      work = Await.result(switches.pendingWork(), TIMEOUT, "the leaders do not answer");
    }
    return new ConvergenceResponse(work.isEmpty(), work);
  }

  /** Waits until the network has converged. A network that is never idle ends the wait too. */
  void settle() {
    long end = System.nanoTime() + MAX_SETTLING.toNanos();
    while (!getConvergence().converged() && System.nanoTime() - end < 0) {
      Uninterruptibles.sleepUninterruptibly(POLL_INTERVAL);
    }
  }

  /** An app reports its work only when it runs. */
  private List<String> startingOrStoppingApps() {
    Map<String, DesiredApp> desired = apps.list();
    List<String> work = new ArrayList<>();
    Await.result(apps.status(), TIMEOUT, "the other replicas do not answer")
        .forEach((replica, status) ->
            desired.forEach((name, app) -> {
              AppOnReplica there = status.of(name);
              if (there.state() == AppOnReplica.State.FETCHING
                  || (there.state() != AppOnReplica.State.UNKNOWN
                      && there.attempt() < app.attempt())) {
                work.add(replica + ": app " + name + (app.run() ? " is starting" : " is stopping"));
              }
            }));
    return work;
  }
}
