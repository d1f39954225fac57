package io.vantage.server.rest;

import io.vantage.runtime.Convergence;
import io.vantage.server.admin.Await;
import io.vantage.server.api.ConvergenceApi;
import java.time.Duration;
import java.util.List;

/** Serves the state of convergence. */
record ConvergenceResource(Convergence convergence) implements ConvergenceApi {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @Override
  public ConvergenceResponse getConvergence() {
    List<String> work =
        Await.result(convergence.pendingWork(), TIMEOUT, "the leaders do not answer");
    return new ConvergenceResponse(work.isEmpty(), work);
  }
}
