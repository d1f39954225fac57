package io.vantage.server.http;

import io.vantage.concurrent.Async;
import io.vantage.server.api.ApiException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs costly requests, a few at a time. The others wait without a thread. They fail with status
 * 503 if there are too many, or if they wait too long. Thread-safe.
 */
final class RequestQueue {
  /** One request runs for every 512 MB of heap. */
  private static final int THREADS =
      (int) Math.min(8, Math.max(2, Runtime.getRuntime().maxMemory() >> 29));

  private static final Duration MAX_WAIT = Duration.ofSeconds(15);

  private final Executor threads;
  private final String busy;

  /** Creates a queue whose error message names the kind of its requests, in the plural. */
  RequestQueue(String kind, int maxWaiting) {
    this.threads = Async.workers("http-queue", THREADS, maxWaiting);
    this.busy = "too many " + kind + " are waiting at this replica";
  }

  CompletableFuture<Void> run(Runnable request) {
    long deadline = System.nanoTime() + MAX_WAIT.toNanos();
    try {
      return CompletableFuture.runAsync(
          () -> {
            if (System.nanoTime() - deadline > 0) {
              throw ApiException.unavailable(busy);
            }
            request.run();
          },
          threads);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(ApiException.unavailable(busy));
    }
  }
}
