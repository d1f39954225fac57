package io.vantage.southbound;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Rate-limited warnings about misbehaving peers and apps: a few lines per period, then the number
 * of suppressed ones, so that nobody can fill the disk. Thread-safe.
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

  /** Logs a stack trace only if the last argument is a {@link Throwable} beyond the format. */
  public void warn(String format, Object... arguments) {
    long now = System.nanoTime();
    long start = periodStart.get();
    if (now - start >= periodNanos && periodStart.compareAndSet(start, now)) {
      int left = lines.getAndSet(0) - linesPerPeriod;
      if (left > 0) {
        log.warn("{} similar warnings were suppressed", left);
      }
    }
    if (lines.getAndIncrement() < linesPerPeriod) {
      log.warn(format, arguments);
    }
  }
}
