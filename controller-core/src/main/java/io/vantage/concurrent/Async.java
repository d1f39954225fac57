package io.vantage.concurrent;

import com.google.common.collect.Maps;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Helper methods to create threads, submit tasks and wait for futures. */
public final class Async {
  private Async() {}

  /** Returns a new thread that does not keep the process alive. */
  public static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns an executor with one daemon thread. */
  public static ScheduledExecutorService thread(String name) {
    return Executors.newSingleThreadScheduledExecutor(task -> daemon(name, task));
  }

  /**
   * Returns a thread pool. It rejects new tasks while {@code maxWaiting} tasks are queued. Prefer
   * it to the default executor of futures, which starts a thread for each task on a machine with
   * two cores.
   */
  public static Executor workers(String name, int threads, int maxWaiting) {
    // The simulator replaces the pools of Executors, which have no bound of their own.
    Executor pool = Executors.newFixedThreadPool(threads, task -> daemon(name, task));
    Semaphore room = new Semaphore(threads + maxWaiting);
    return task -> {
      if (!room.tryAcquire()) {
        throw new RejectedExecutionException(maxWaiting + " tasks already wait for " + name);
      }
      pool.execute(() -> {
        try {
          task.run();
        } finally {
          room.release();
        }
      });
    };
  }

  /** Runs a task, unless the executor has stopped. */
  public static void tryExecute(Executor executor, Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException stopped) {
      // The executor's owner has shut down, so the task is no longer needed.
    }
  }

  /**
   * Polls a condition. The future completes with true once the condition holds, or with false at
   * the time limit.
   */
  public static CompletableFuture<Boolean> until(BooleanSupplier condition, Duration limit) {
    boolean holds = condition.getAsBoolean();
    if (holds || limit.isNegative()) {
      return CompletableFuture.completedFuture(holds);
    }
    Duration pause = Duration.ofMillis(20);
    return after(pause).thenCompose(later -> until(condition, limit.minus(pause)));
  }

  /**
   * Returns a future that completes when all given futures have completed, and fails if any of them
   * failed.
   */
  public static CompletableFuture<Void> allOf(Collection<? extends CompletableFuture<?>> all) {
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
  }

  /** Starts a request for each key, and completes with the results of those that have succeeded. */
  public static <K extends Comparable<K>, V> CompletableFuture<SortedMap<K, V>> gather(
      Collection<K> keys, Function<K, CompletableFuture<V>> request) {
    Map<K, CompletableFuture<V>> pending = Maps.toMap(keys, request::apply);
    return allOf(pending.values())
        .handle((all, anyError) ->
            new TreeMap<>(
                Maps.transformValues(
                    Maps.filterValues(pending, each -> !each.isCompletedExceptionally()),
                    CompletableFuture::join)));
  }

  /** Returns a future that completes after a delay. What depends on it must not block. */
  public static CompletableFuture<Void> after(Duration delay) {
    return new CompletableFuture<Void>()
        .completeOnTimeout(null, delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns the cause of a failure that a future has wrapped. */
  public static Throwable unwrap(Throwable error) {
    return error instanceof CompletionException && error.getCause() != null
        ? error.getCause()
        : error;
  }
}
