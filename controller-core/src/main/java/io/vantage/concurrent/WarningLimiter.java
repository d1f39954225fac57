package io.vantage.concurrent;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Logs warnings about misbehaving peers and apps at a limited rate, so that they cannot fill the
 * disk. It logs a few lines per period, and then the number of suppressed lines. Thread-safe.
 */
public final class WarningLimiter {
  private final Logger log;
  private final int linesPerPeriod;
  private final long periodNanos;
  private final AtomicLong periodStart = new AtomicLong(System.nanoTime());
  private final AtomicInteger lines = new AtomicInteger();

  public WarningLimiter(Logger log, int linesPerPeriod, Duration period) {
    this.log = log;
    this.linesPerPeriod = linesPerPeriod;
    this.periodNanos = period.toNanos();
  }

  /** Logs a warning unless the limit is reached. The arguments are as in {@link Logger#warn}. */
  public void warn(String format, Object... arguments) {
    long now = System.nanoTime();
    long start = periodStart.get();
    if (now - start >= periodNanos && periodStart.compareAndSet(start, now)) {
      int suppressed = lines.getAndSet(0) - linesPerPeriod;
      if (suppressed > 0) {
        log.warn("{} similar warnings were suppressed", suppressed);
      }
    }
    if (lines.getAndIncrement() < linesPerPeriod) {
      log.warn(format, arguments);
    }
  }
}
