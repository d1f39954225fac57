package io.vantage.server.rest;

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

  @Override
  public ConvergenceResponse getConvergence() {
    List<String> work = startingOrStoppingApps();
    if (work.isEmpty()) {
      work = Await.result(switches.pendingWork(), TIMEOUT, "the leaders do not answer");
    }
    return new ConvergenceResponse(work.isEmpty(), work);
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
