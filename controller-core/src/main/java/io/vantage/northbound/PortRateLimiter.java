package io.vantage.northbound;

import io.vantage.model.ConnectPoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits how often each port may cause work that affects all ports, such as a commit. Each port has
 * a token bucket. A port that exceeds its limit is logged once a minute. Thread-safe.
 */
public final class PortRateLimiter {
  private static final Logger LOG = LoggerFactory.getLogger(PortRateLimiter.class);
  private static final int PURGE_EVERY_N_PORTS = 65_536;
  private static final int MAX_LOGGED_PORTS = 10;

  private final String description;
  private final int burst;
  private final long intervalNanos;
  private final LongSupplier nanoTime;
  private final ExpiringSet<ConnectPoint> recentlyLogged;

  /** The time at which the bucket of each port will be full again. */
  private final Map<ConnectPoint, Long> bucketFullAtNanos = new HashMap<>();

  /**
   * Creates a rate limiter.
   *
   * @param description what is limited, in the plural, for the log
   * @param burst the size of each bucket
   * @param interval the time after which a bucket gains one token
   */
  public PortRateLimiter(String description, int burst, Duration interval, LongSupplier nanoTime) {
    long perMinute = Duration.ofMinutes(1).dividedBy(interval);
    this.description = description + " (" + burst + " at once, " + perMinute + " a minute)";
    this.burst = burst;
    this.intervalNanos = interval.toNanos();
    this.nanoTime = nanoTime;
    this.recentlyLogged = new ExpiringSet<>(MAX_LOGGED_PORTS, Duration.ofMinutes(1), nanoTime);
  }

  /** Takes a token from the bucket of a port. Returns false if the bucket is empty. */
  public boolean tryAcquire(ConnectPoint port) {
    if (takeToken(port)) {
      return true;
    }
    warn(port, description);
    return false;
  }

  /**
   * Logs that a port exceeds this or a related limit, unless the port was logged within the last
   * minute.
   */
  public void warn(ConnectPoint port, String limit) {
    if (recentlyLogged.add(port)) {
      LOG.warn("Port {} exceeds its limit for {}", port, limit);
    }
  }

  private synchronized boolean takeToken(ConnectPoint port) {
    long now = nanoTime.getAsLong();
    long nanosUntilFull =
        Math.max(0, bucketFullAtNanos.getOrDefault(port, now) - now) + intervalNanos;
    if (nanosUntilFull > burst * intervalNanos) {
      return false;
    }
    if (bucketFullAtNanos.put(port, now + nanosUntilFull) == null
        && bucketFullAtNanos.size() % PURGE_EVERY_N_PORTS == 0) {
      bucketFullAtNanos.values().removeIf(time -> time - now <= 0);
    }
    return true;
  }
}
