package io.vantage.openflow.session;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits the memory that a replica holds for all switches together. When the limit is exceeded, the
 * largest share is evicted, so that one switch cannot take the memory of the others. Thread-safe.
 */
public final class MemoryLimit {
  private final long limitBytes;
  private final Set<Share> holders = new LinkedHashSet<>();
  private long usedBytes;

  public MemoryLimit(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  public static MemoryLimit quarterOfHeap() {
    return new MemoryLimit(Runtime.getRuntime().maxMemory() / 4);
  }

  /**
   * Returns an empty share.
   *
   * @param evicted called on any thread when the share is evicted. It must free the memory soon.
   */
  public Share share(Runnable evicted) {
    return new Share(evicted);
  }

  private synchronized List<Share> resize(Share share, long bytes) {
    usedBytes += bytes - share.bytes;
    share.bytes = bytes;
    if (bytes == 0) {
      holders.remove(share);
    } else {
      holders.add(share);
    }
    List<Share> evictedShares = new ArrayList<>();
    while (usedBytes > limitBytes) {
      Share largest = Collections.max(holders, Comparator.comparingLong(each -> each.bytes));
      holders.remove(largest);
      usedBytes -= largest.bytes;
      largest.bytes = 0;
      evictedShares.add(largest);
    }
    return evictedShares;
  }

  /** The memory that one reply, queue or list holds. */
  public final class Share {
    private final Runnable evicted;
    private volatile long bytes;

    private Share(Runnable evicted) {
      this.evicted = evicted;
    }

    /**
     * Records the current size. The owner must set it to 0 when it is done. No lock is taken if the
     * size is unchanged.
     */
    public void set(long now) {
      if (now != bytes) {
        resize(this, now).forEach(each -> each.evicted.run());
      }
    }
  }
}
