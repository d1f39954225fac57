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
 * A limit on what all senders may hold together, such as bytes or connections. When it is exceeded,
 * whoever has made no progress for the longest time is evicted; if nobody has stalled, whoever
 * holds most. So slow senders and greedy ones lose their own place, not others theirs. Thread-safe.
 */
public final class SharedLimit {
  private final long limit;
  private final long patienceNanos;
  private final LongSupplier nanoTime;
  private final Set<Share> holders = new LinkedHashSet<>();
  private long total;

  /**
   * @param limit only a single holder may exceed it
   * @param patience time without progress after which a holder has stalled
   */
  public SharedLimit(long limit, Duration patience, LongSupplier nanoTime) {
    this.limit = limit;
    this.patienceNanos = patience.toNanos();
    this.nanoTime = nanoTime;
  }

  /** Returns a budget of bytes, in which a holder has stalled after one second. */
  public static SharedLimit ofBytes(long bytes) {
    return new SharedLimit(bytes, Duration.ofSeconds(1), System::nanoTime);
  }

  /** Returns a budget of places, in which a newcomer takes that of the least active holder. */
  public static SharedLimit ofConnections(int places) {
    return new SharedLimit(places, Duration.ZERO, System::nanoTime);
  }

  /**
   * Returns an empty share.
   *
   * @param evict called at most once, on the thread of another holder; must not block
   */
  public Share open(Runnable evict) {
    return new Share(evict);
  }

  private synchronized List<Share> resize(Share share, long amount) {
    if (share.ended) {
      return List.of();
    }
    set(share, amount);
    List<Share> evicted = new ArrayList<>();
    while (total > limit && holders.size() > 1) {
      Share victim = victim(share);
      end(victim);
      evicted.add(victim);
    }
    return evicted;
  }

  private Share victim(Share growing) {
    long now = nanoTime.getAsLong();
    Share slowest =
        Collections.max(holders, Comparator.comparingLong(it -> now - it.progressNanos));
    Share largest = Collections.max(holders, Comparator.comparingLong(it -> it.amount));
    if (now - slowest.progressNanos >= patienceNanos) {
      return slowest;
    }
    return largest.amount > growing.amount ? largest : growing;
  }

  private void set(Share share, long amount) {
    if (amount == 0) {
      holders.remove(share);
    } else if (holders.add(share)) {
      share.progress();
    }
    total += amount - share.amount;
    share.amount = amount;
  }

  private synchronized void end(Share share) {
    set(share, 0);
    share.ended = true;
  }

  /** What one sender holds. */
  public final class Share implements AutoCloseable {
    private final Runnable evict;
    private volatile long amount;
    private volatile long progressNanos;
    private volatile boolean ended;

    private Share(Runnable evict) {
      this.evict = evict;
    }

    /**
     * Holds this much from now on, and evicts others if need be.
     *
     * @return false if this share has lost its place; the caller must then free what it holds
     */
    public boolean hold(long wanted) {
      if (wanted != amount) {
        resize(this, wanted).stream().filter(each -> each != this).forEach(it -> it.evict.run());
      }
      return !ended;
    }

    /** Notes that the sender has not stalled. */
    public void progress() {
      progressNanos = nanoTime.getAsLong();
    }

    @Override
    public void close() {
      end(this);
    }
  }
}
