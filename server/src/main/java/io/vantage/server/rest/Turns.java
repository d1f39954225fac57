package io.vantage.server.rest;

import io.vantage.concurrent.Async;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs requests that need much memory, a few at a time. The others wait without a thread; if there
 * are too many, or for too long, they fail with 503. Thread-safe.
 */
final class Turns {
  /** One at a time for every 512 MB of heap. */
  private static final int AT_ONCE =
      (int) Math.min(8, Math.max(2, Runtime.getRuntime().maxMemory() >> 29));

  private static final int MAX_WAITING = 16;
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  private final String kind;
  private final Executor threads;

  /**
   * @param kind of the requests, in the plural
   */
  Turns(String kind) {
    this.kind = kind;
    this.threads = Async.workers("http-large", AT_ONCE, MAX_WAITING);
  }

  CompletableFuture<Void> run(Runnable request) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    try {
      return CompletableFuture.runAsync(
          () -> {
            if (System.nanoTime() - deadline > 0) {
              throw busy();
            }
            request.run();
          },
          threads);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(busy());
    }
  }

  private Problem busy() {
    return Problem.unavailable("too many " + kind + " are waiting at this replica");
  }
}
