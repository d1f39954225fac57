package io.vantage.runtime.apps;

import io.vantage.cluster.OverloadedException;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.Backoff;
import io.vantage.concurrent.TimeSource;
import io.vantage.network.StateKey;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs the atomic map updates of one app, and retries each compare-and-set until it succeeds.
 * Updates of one key run one after the other, so that conflicts arise only between replicas. They
 * have a thread of their own, because the app's thread may be waiting for them, and the app's code
 * must not run on the threads of the partitions. Thread-safe.
 */
final class MapUpdates implements AutoCloseable {
  static final int MAX_WAITING = 1024;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration FIRST_BACKOFF = Duration.ofNanos(500_000);
  private static final Duration MAX_BACKOFF = Duration.ofMillis(16);

  private final String app;
  private final LongSupplier nanoTime;
  private final ScheduledExecutorService thread;
  private final Executor onThread;
  private final Set<CompletableFuture<Void>> pending = ConcurrentHashMap.newKeySet();

  /** The updates by key. The first of each queue is running. Used only on the update thread. */
  private final Map<StateKey, Queue<Update>> queues = new HashMap<>();

  private record Update(
      StateKey key, Supplier<CompletableFuture<Boolean>> attempt, CompletableFuture<Void> done) {}

  MapUpdates(String app, TimeSource time) {
    this.app = app;
    this.nanoTime = time.nanoTime();
    this.thread = time.threads().apply(task -> Async.daemon("updates-" + app, task));
    this.onThread = task -> Async.tryExecute(thread, task);
  }

  /**
   * Repeats an attempt until it completes with true, fails, or the timeout has passed.
   *
   * @param attempt reads the entry and commits the new value if the entry is still unchanged
   */
  CompletableFuture<Void> run(StateKey key, Supplier<CompletableFuture<Boolean>> attempt) {
    if (pending.size() >= MAX_WAITING) {
      return CompletableFuture.failedFuture(
          new OverloadedException(MAX_WAITING + " updates of app " + app + " wait already"));
    }
    Update update = new Update(key, attempt, new CompletableFuture<>());
    pending.add(update.done);
    onThread.execute(() -> enqueue(update));
    // Checked last, so that either this method or close() fails the update.
    if (thread.isShutdown()) {
      close();
    }
    return update.done;
  }

  private void enqueue(Update update) {
    Queue<Update> queue = queues.computeIfAbsent(update.key, key -> new ArrayDeque<>());
    queue.add(update);
    if (queue.size() == 1) {
      attempt(update, nanoTime.getAsLong(), new Backoff(FIRST_BACKOFF, MAX_BACKOFF));
    }
  }

  private void attempt(Update update, long sinceNanos, Backoff backoff) {
    CompletableFuture.completedFuture(update)
        .thenCompose(current -> current.attempt.get())
        .whenCompleteAsync(
            (committed, error) -> {
              if (error != null || committed) {
                finish(update, error);
              } else if (nanoTime.getAsLong() - sinceNanos > TIMEOUT.toNanos()) {
                finish(update, tooManyConflicts(update.key));
              } else {
                thread.schedule(
                    () -> attempt(update, sinceNanos, backoff),
                    backoff.next().toMillis(),
                    TimeUnit.MILLISECONDS);
              }
            },
            onThread);
  }

  private static OverloadedException tooManyConflicts(StateKey key) {
    return new OverloadedException(
        "entry %s of %s was not updated: for %d s, other replicas always changed it first"
            .formatted(key.key(), key.collection(), TIMEOUT.toSeconds()));
  }

  private void finish(Update update, Throwable error) {
    Queue<Update> queue = queues.get(update.key);
    queue.remove();
    pending.remove(update.done);
    if (error == null) {
      update.done.complete(null);
    } else {
      update.done.completeExceptionally(error);
    }
    if (queue.isEmpty()) {
      queues.remove(update.key);
    } else {
      attempt(queue.element(), nanoTime.getAsLong(), new Backoff(FIRST_BACKOFF, MAX_BACKOFF));
    }
  }

  /** Fails the updates that have not completed. Those in flight may still take effect. */
  @Override
  public void close() {
    thread.shutdownNow();
    for (CompletableFuture<Void> done : pending) {
      pending.remove(done);
      done.completeExceptionally(new IllegalStateException("the app has been stopped"));
    }
  }
}
