package io.vantage.concurrent;

import java.time.Clock;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Provides the clocks and threads for a dispatcher and its apps. Tests replace them to run in
 * simulated time.
 *
 * @param clock the time of day
 * @param nanoTime returns nanoseconds since an arbitrary origin, and never jumps
 * @param threads creates a single-threaded executor
 * @param beforeWait is called before a thread blocks on a future. A simulation lets time pass until
 *     the future is done
 */
public record TimeSource(
    Clock clock,
    LongSupplier nanoTime,
    Function<ThreadFactory, ScheduledExecutorService> threads,
    Consumer<Future<?>> beforeWait) {
  public TimeSource(
      Clock clock,
      LongSupplier nanoTime,
      Function<ThreadFactory, ScheduledExecutorService> threads) {
    this(clock, nanoTime, threads, future -> {});
  }

  /** Returns the time of this machine. */
  public static TimeSource real(Clock clock) {
    return new TimeSource(clock, System::nanoTime, Executors::newSingleThreadScheduledExecutor);
  }
}
