package io.vantage.runtime;

import io.vantage.cluster.OverloadedException;
import io.vantage.concurrent.Async;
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
 * Repeats the read-modify-write cycles of one app until they win. Updates of one key take turns, so
 * that only replicas compete. They run on a thread of their own: the app's thread may be waiting
 * for them, and its code must stay off the threads of the partitions. Thread-safe.
 */
final class MapUpdates implements AutoCloseable {
  static final int MAX_WAITING = 1024;
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final long LONGEST_PAUSE_MILLIS = 16;

  private final String app;
  private final LongSupplier nanoTime;
  private final ScheduledExecutorService thread;
  private final Executor onThread;
  private final Set<CompletableFuture<Void>> open = ConcurrentHashMap.newKeySet();

  /** The first update of each queue is under way; for the thread only. */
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
   * Makes attempts until one completes with true, one fails, or they have lost for too long.
   *
   * @param attempt reads the entry and commits its successor if it is still the same
   */
  CompletableFuture<Void> run(StateKey key, Supplier<CompletableFuture<Boolean>> attempt) {
    if (open.size() >= MAX_WAITING) {
      return CompletableFuture.failedFuture(
          new OverloadedException(MAX_WAITING + " updates of app " + app + " wait already"));
    }
    Update update = new Update(key, attempt, new CompletableFuture<>());
    open.add(update.done);
    onThread.execute(() -> enqueue(update));
    if (thread.isShutdown()) { // asked last, so that either this or close() ends it
      close();
    }
    return update.done;
  }

  private void enqueue(Update update) {
    Queue<Update> queue = queues.computeIfAbsent(update.key, key -> new ArrayDeque<>());
    queue.add(update);
    if (queue.size() == 1) {
      attempt(update, nanoTime.getAsLong(), 0);
    }
  }

  private void attempt(Update update, long sinceNanos, long pauseMillis) {
    CompletableFuture.completedFuture(update)
        .thenCompose(now -> now.attempt.get())
        .whenCompleteAsync(
            (won, error) -> {
              if (error != null || won) {
                finish(update, error);
              } else if (nanoTime.getAsLong() - sinceNanos > PATIENCE.toNanos()) {
                finish(update, contended(update.key));
              } else {
                long next = Math.min(2 * pauseMillis + 1, LONGEST_PAUSE_MILLIS);
                thread.schedule(
                    () -> attempt(update, sinceNanos, next), pauseMillis, TimeUnit.MILLISECONDS);
              }
            },
            onThread);
  }

  private static OverloadedException contended(StateKey key) {
    return new OverloadedException(
        "entry %s of %s was not updated: for %d s, others always changed it first"
            .formatted(key.key(), key.collection(), PATIENCE.toSeconds()));
  }

  private void finish(Update update, Throwable error) {
    Queue<Update> queue = queues.get(update.key);
    queue.remove();
    open.remove(update.done);
    if (error == null) {
      update.done.complete(null);
    } else {
      update.done.completeExceptionally(error);
    }
    if (queue.isEmpty()) {
      queues.remove(update.key);
    } else {
      attempt(queue.element(), nanoTime.getAsLong(), 0);
    }
  }

  /** Fails the updates that have not completed; those under way may still take effect. */
  @Override
  public void close() {
    thread.shutdownNow();
    for (CompletableFuture<Void> done : open) {
      open.remove(done);
      done.completeExceptionally(new IllegalStateException("the app has been stopped"));
    }
  }
}
