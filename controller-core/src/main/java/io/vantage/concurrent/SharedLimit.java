package io.vantage.concurrent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Limits a resource that many clients share, such as memory or connections. When the limit is
 * exceeded, the client that has been stalled longest is evicted. If no client is stalled, the
 * client that uses the most is evicted. So a slow or greedy client cannot lock out the others.
 * Thread-safe.
 */
public final class SharedLimit {
  private final long limit;
  private final long stallTimeoutNanos;
  private final LongSupplier nanoTime;
  private final Set<Usage> holders = new LinkedHashSet<>();
  private long total;

  /**
   * Creates a limit.
   *
   * @param limit the maximum total. A client may exceed the limit only while no other client uses
   *     the resource
   * @param stallTimeout the time without progress after which a client counts as stalled
   */
  public SharedLimit(long limit, Duration stallTimeout, LongSupplier nanoTime) {
    this.limit = limit;
    this.stallTimeoutNanos = stallTimeout.toNanos();
    this.nanoTime = nanoTime;
  }

  /** Returns a memory limit. A client counts as stalled after one second without progress. */
  public static SharedLimit ofBytes(long bytes) {
    return new SharedLimit(bytes, Duration.ofSeconds(1), System::nanoTime);
  }

  /**
   * Returns a connection limit. When it is reached, a new connection evicts the least recently
   * active one.
   */
  public static SharedLimit ofConnections(int maxConnections) {
    return new SharedLimit(maxConnections, Duration.ZERO, System::nanoTime);
  }

  /**
   * Registers a client, and returns the object that tracks how much the client uses.
   *
   * @param evict called at most once, on another client's thread. It must not block
   */
  public Usage open(Runnable evict) {
    return new Usage(evict);
  }

  private synchronized List<Usage> resize(Usage usage, long amount) {
    if (usage.ended) {
      return List.of();
    }
    set(usage, amount);
    List<Usage> evicted = new ArrayList<>();
    while (total > limit && holders.size() > 1) {
      Usage victim = victim(usage);
      end(victim);
      evicted.add(victim);
    }
    return evicted;
  }

  private Usage victim(Usage growing) {
    long now = nanoTime.getAsLong();
    Usage slowest =
        Collections.max(holders, Comparator.comparingLong(it -> now - it.progressNanos));
    Usage largest = Collections.max(holders, Comparator.comparingLong(it -> it.amount));
    if (now - slowest.progressNanos >= stallTimeoutNanos) {
      return slowest;
    }
    return largest.amount > growing.amount ? largest : growing;
  }

  private void set(Usage usage, long amount) {
    if (amount == 0) {
      holders.remove(usage);
    } else if (holders.add(usage)) {
      usage.recordProgress();
    }
    total += amount - usage.amount;
    usage.amount = amount;
  }

  private synchronized void end(Usage usage) {
    set(usage, 0);
    usage.ended = true;
  }

  /** The amount that one client holds. */
  public final class Usage implements AutoCloseable {
    private final Runnable evict;
    private volatile long amount;
    private volatile long progressNanos;
    private volatile boolean ended;

    private Usage(Runnable evict) {
      this.evict = evict;
    }

    /**
     * Sets the amount that this client holds, and evicts clients if the limit is exceeded.
     *
     * @return false if this client was evicted. The caller must then free what it holds
     */
    public boolean trySetAmount(long newAmount) {
      if (newAmount != amount) {
        resize(this, newAmount).stream().filter(each -> each != this).forEach(it -> it.evict.run());
      }
      return !ended;
    }

    /** Records that the client has made progress. */
    public void recordProgress() {
      progressNanos = nanoTime.getAsLong();
    }

    @Override
    public void close() {
      end(this);
    }
  }
}
