package io.vantage.openflow.session;

import com.google.common.base.Throwables;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks, timers and callbacks on one thread, until {@link #end} is called. The thread is
 * either the event loop of a switch, or the timer thread for all switches. Thread-safe, and never
 * blocks.
 */
public class SwitchLoop {
  private static final Logger LOG = LoggerFactory.getLogger(SwitchLoop.class);

  private final ScheduledExecutorService thread;
  private final String owner;
  private volatile boolean ended;

  /**
   * Creates a loop.
   *
   * @param thread an executor with a single thread
   * @param owner the name to log if a task fails
   */
  public SwitchLoop(ScheduledExecutorService thread, String owner) {
    this.thread = thread;
    this.owner = owner;
  }

  public void run(Runnable task) {
    guarded(() -> thread.execute(() -> guarded(task)));
  }

  /**
   * Runs a task, and then {@code done}. That also runs if the loop has ended, or the task has
   * failed.
   */
  void run(Runnable task, Runnable done) {
    try {
      thread.execute(() -> {
        guarded(task);
        done.run();
      });
    } catch (RejectedExecutionException stopped) {
      done.run();
    }
  }

  public void after(Duration delay, Runnable task) {
    guarded(() -> thread.schedule(() -> guarded(task), delay.toNanos(), TimeUnit.NANOSECONDS));
  }

  /** Runs a task periodically, with this pause after each run, until {@link #end}. */
  public void every(Duration interval, Runnable task) {
    after(interval, () -> repeat(interval, task));
  }

  private void repeat(Duration interval, Runnable task) {
    guarded(task);
    every(interval, task);
  }

  /**
   * Passes the result of a future to a callback on the thread. A failure is passed as its root
   * cause.
   */
  public <T> void whenDone(
      CompletionStage<T> stage, Consumer<T> succeeded, Consumer<Throwable> failed) {
    var _ =
        stage.whenComplete((value, error) ->
            run(() -> {
              if (error == null) {
                succeeded.accept(value);
              } else {
                failed.accept(Throwables.getRootCause(error));
              }
            }));
  }

  /** Drops everything that has not run yet. */
  public void end() {
    ended = true;
  }

  /** Runs a task now, unless the loop has ended. Exceptions are logged and not rethrown. */
  private void guarded(Runnable task) {
    if (!ended) {
      try {
        task.run();
      } catch (RejectedExecutionException e) {
        LOG.debug("The thread of {} has stopped", owner);
      } catch (RuntimeException | Error e) {
        LOG.error("A task for {} failed", owner, e);
      }
    }
  }
}
