package io.vantage.concurrent;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;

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

  /** Runs a task, unless the executor has stopped. */
  public static void tryExecute(Executor executor, Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException stopped) {
      // Its owner has ended, and the task with it.
    }
  }

  /** Completes when all have; fails if one of them has. */
  public static CompletableFuture<Void> allOf(Collection<? extends CompletableFuture<?>> all) {
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
  }
}
