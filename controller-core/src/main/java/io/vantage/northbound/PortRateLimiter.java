package io.vantage.northbound;

import io.vantage.model.ConnectPoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits how often each port may cause something that costs all ports, such as a command: a token
 * bucket per port. A port that runs out is named in the log, once a minute. Thread-safe.
 */
public final class PortRateLimiter {
  private static final Logger LOG = LoggerFactory.getLogger(PortRateLimiter.class);
  private static final int PURGE_EVERY = 65_536;
  private static final int MAX_NAMED = 10;

  private final String what;
  private final int burst;
  private final long intervalNanos;
  private final LongSupplier nanoTime;
  private final ExpiringSet<ConnectPoint> named;

  /** When the bucket of a port will be full again. */
  private final Map<ConnectPoint, Long> fullAt = new HashMap<>();

  /**
   * @param what is limited, in the plural, for the log
   * @param burst how many a port may cause at once
   * @param interval after which it may cause one more
   */
  public PortRateLimiter(String what, int burst, Duration interval, LongSupplier nanoTime) {
    long perMinute = Duration.ofMinutes(1).dividedBy(interval);
    this.what = what + " (" + burst + " at once, " + perMinute + " a minute)";
    this.burst = burst;
    this.intervalNanos = interval.toNanos();
    this.nanoTime = nanoTime;
    this.named = new ExpiringSet<>(MAX_NAMED, Duration.ofMinutes(1), nanoTime);
  }

  /** Charges a port; returns false if it has nothing left. */
  public boolean tryAcquire(ConnectPoint port) {
    if (take(port)) {
      return true;
    }
    warn(port, what);
    return false;
  }

  /** Logs that a port is over this or a related budget, unless it has just been named. */
  public void warn(ConnectPoint port, String budget) {
    if (named.add(port)) {
      LOG.warn("Port {} is over its budget of {}", port, budget);
    }
  }

  private synchronized boolean take(ConnectPoint port) {
    long now = nanoTime.getAsLong();
    long debt = Math.max(0, fullAt.getOrDefault(port, now) - now) + intervalNanos;
    if (debt > burst * intervalNanos) {
      return false;
    }
    if (fullAt.put(port, now + debt) == null && fullAt.size() % PURGE_EVERY == 0) {
      fullAt.values().removeIf(time -> time - now <= 0);
    }
    return true;
  }
}
