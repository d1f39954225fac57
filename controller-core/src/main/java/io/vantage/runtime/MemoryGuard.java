package io.vantage.runtime;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Detects when live data nearly fills the heap. To be sure, it runs a garbage collection, which
 * pauses the replica for a moment, so it does that rarely. Confined to one thread.
 */
final class MemoryGuard {
  private static final double NEARLY_FULL = 0.75;
  private static final double ALL_BUT_FULL = 0.85;
  private static final int CHECKS = 3;
  private static final long PAUSE_NANOS = 10_000_000_000L;
  private static final long FREED_NANOS = 2_000_000_000L;

  private final DoubleSupplier share;
  private final Runnable collect;
  private final LongSupplier nanoTime;
  private int full;
  private long nextNanos;

  /**
   * Creates a guard that watches nothing yet.
   *
   * @param share occupied part of the heap, garbage included, 0..1
   * @param collect runs a garbage collection
   */
  MemoryGuard(DoubleSupplier share, Runnable collect, LongSupplier nanoTime) {
    this.share = share;
    this.collect = collect;
    this.nanoTime = nanoTime;
    this.nextNanos = nanoTime.getAsLong();
  }

  /** Returns a guard for the old generation of this JVM. */
  static MemoryGuard ofHeap() {
    Optional<MemoryPoolMXBean> old =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .filter(pool -> pool.getName().matches(".*(Old|Tenured).*"))
            .findFirst();
    return new MemoryGuard(
        () -> old.map(pool -> share(pool.getUsage())).orElse(0.0), System::gc, System::nanoTime);
  }

  private static double share(MemoryUsage usage) {
    return usage.getMax() > 0 ? (double) usage.getUsed() / usage.getMax() : 0;
  }

  /** Does not count for a moment what an app that has just ended may still hold. */
  void awaitFreed() {
    nextNanos = Math.max(nextNanos, nanoTime.getAsLong() + FREED_NANOS);
  }

  /** Returns whether the heap is nearly full, and not of garbage. */
  boolean isShort() {
    double now = share.getAsDouble();
    full = now > NEARLY_FULL ? full + 1 : 0;
    boolean isSuspicious = full >= CHECKS || now > ALL_BUT_FULL;
    if (!isSuspicious || nanoTime.getAsLong() - nextNanos < 0) {
      return false;
    }
    full = 0;
    collect.run();
    nextNanos = nanoTime.getAsLong() + PAUSE_NANOS;
    return share.getAsDouble() > NEARLY_FULL;
  }
}
