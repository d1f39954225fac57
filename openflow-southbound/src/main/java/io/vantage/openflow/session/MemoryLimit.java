package io.vantage.openflow.session;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits the memory that a replica holds for all switches together. Each user of memory, such as a
 * queue, records its size in an {@link Allocation}. When the limit is exceeded, the largest
 * allocation is evicted, so that one switch cannot take the memory of the others. Thread-safe.
 */
public final class MemoryLimit {
  private final long limitBytes;
  private final Set<Allocation> allocations = new LinkedHashSet<>();
  private long usedBytes;

  public MemoryLimit(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  public static MemoryLimit quarterOfHeap() {
    return new MemoryLimit(Runtime.getRuntime().maxMemory() / 4);
  }

  /**
   * Returns an empty allocation.
   *
   * @param onEvicted called on any thread when the allocation is evicted. It must free the memory
   *     soon.
   */
  public Allocation newAllocation(Runnable onEvicted) {
    return new Allocation(onEvicted);
  }

  private synchronized List<Allocation> resize(Allocation allocation, long bytes) {
    usedBytes += bytes - allocation.bytes;
    allocation.bytes = bytes;
    if (bytes == 0) {
      allocations.remove(allocation);
    } else {
      allocations.add(allocation);
    }
    List<Allocation> evictedAllocations = new ArrayList<>();
    while (usedBytes > limitBytes) {
      Allocation largest =
          Collections.max(allocations, Comparator.comparingLong(each -> each.bytes));
      allocations.remove(largest);
      usedBytes -= largest.bytes;
      largest.bytes = 0;
      evictedAllocations.add(largest);
    }
    return evictedAllocations;
  }

  /** The memory that one reply, queue or list holds. */
  public final class Allocation {
    private final Runnable onEvicted;
    private volatile long bytes;

    private Allocation(Runnable onEvicted) {
      this.onEvicted = onEvicted;
    }

    /**
     * Records the current size. The owner must set it to 0 when it is done. No lock is taken if the
     * size is unchanged.
     */
    public void setBytes(long newBytes) {
      if (newBytes != bytes) {
        resize(this, newBytes).forEach(each -> each.onEvicted.run());
      }
    }
  }
}
