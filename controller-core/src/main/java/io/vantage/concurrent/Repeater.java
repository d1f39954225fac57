package io.vantage.concurrent;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A timer that runs only while there is work. An event {@linkplain #wake wakes} it, and it repeats
 * its task until that has nothing left to do. Thread-safe.
 */
public final class Repeater {
  private static final Logger LOG = LoggerFactory.getLogger(Repeater.class);

  private final Executor afterPause;
  private final BooleanSupplier task;
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  /**
   * Creates a timer that sleeps.
   *
   * @param afterPause runs its argument after a pause, always on the same thread
   * @param task returns whether it must run again
   */
  public Repeater(Executor afterPause, BooleanSupplier task) {
    this.afterPause = afterPause;
    this.task = task;
  }

  /** Creates a timer that sleeps, for an executor with one thread. */
  public Repeater(ScheduledExecutorService thread, Duration pause, BooleanSupplier task) {
    this(run -> thread.schedule(run, pause.toNanos(), TimeUnit.NANOSECONDS), task);
  }

  /** Runs the task after the pause, unless it is about to run anyway. */
  public void wake() {
    if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
      Async.tryExecute(afterPause, this::run);
    }
  }

  private void run() {
    isScheduled.set(false);
    try {
      if (task.getAsBoolean()) {
        wake();
      }
    } catch (RuntimeException e) {
      LOG.error("A periodic task has failed, and will be repeated", e);
      wake();
    }
  }
}
