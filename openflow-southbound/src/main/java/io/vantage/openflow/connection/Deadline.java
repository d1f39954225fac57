package io.vantage.openflow.connection;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A time limit for a switch, which does not expire because this replica is late. If the timer fires
 * late, the event loop was busy or the process was paused, and the switch's answer may be waiting
 * unread. The switch then gets the lost time back. Thread-safe.
 */
final class Deadline {
  private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Limits the wait on a replica that is always late. */
  private static final int MAX_EXTENSIONS = 10;

  private final ScheduledExecutorService loop;
  private final long timeoutNanos;
  private final Runnable onExpiry;
  private volatile Future<?> timer;
  private volatile boolean cancelled;

  /**
   * Starts the time limit.
   *
   * @param onExpiry runs on the loop
   * @throws RejectedExecutionException if the loop has stopped
   */
  Deadline(ScheduledExecutorService loop, Duration timeout, Runnable onExpiry) {
    this.loop = loop;
    this.timeoutNanos = timeout.toNanos();
    this.onExpiry = onExpiry;
    start(timeoutNanos, MAX_EXTENSIONS);
  }

  private void start(long nanos, int extensionsLeft) {
    long dueNanos = System.nanoTime() + nanos;
    timer = loop.schedule(() -> check(dueNanos, extensionsLeft), nanos, TimeUnit.NANOSECONDS);
  }

  private void check(long dueNanos, int extensionsLeft) {
    if (cancelled) {
      return;
    }
    long lateNanos = System.nanoTime() - dueNanos;
    if (lateNanos > TOLERANCE_NANOS && extensionsLeft > 0) {
      start(Math.min(lateNanos, timeoutNanos), extensionsLeft - 1);
    } else {
      onExpiry.run();
    }
  }

  void cancel() {
    cancelled = true;
    timer.cancel(false);
  }
}
