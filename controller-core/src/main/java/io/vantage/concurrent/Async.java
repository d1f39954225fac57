package io.vantage.concurrent;

import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** How the parts of a replica create threads, pass tasks to them, and wait for results. */
public final class Async {
  private Async() {}

  /** Returns a new thread that does not keep the process alive. */
  public static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns an executor with one such thread. */
  public static ScheduledExecutorService thread(String name) {
    return Executors.newSingleThreadScheduledExecutor(task -> daemon(name, task));
  }

  /**
   * Returns an executor whose threads end when they are idle. It rejects tasks while so many wait.
   * Without an executor, futures would start a thread for each task on a machine with two cores.
   */
  public static Executor workers(String name, int threads, int maxWaiting) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(maxWaiting),
            task -> daemon(name, task));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** Runs a task, unless the executor has stopped. */
  public static void tryExecute(Executor executor, Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException stopped) {
      // Its owner has ended, and the task with it.
    }
  }

  /** Completes with true soon after a condition holds, or with false when the time is up. */
  public static CompletableFuture<Boolean> until(BooleanSupplier condition, Duration limit) {
    boolean holds = condition.getAsBoolean();
    if (holds || limit.isNegative()) {
      return CompletableFuture.completedFuture(holds);
    }
    Duration pause = Duration.ofMillis(20);
    return new CompletableFuture<Void>()
        .completeOnTimeout(null, pause.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(later -> until(condition, limit.minus(pause)));
  }

  /** Completes when all have; fails if one of them has. */
  public static CompletableFuture<Void> allOf(Collection<? extends CompletableFuture<?>> all) {
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
  }
}
