package io.vantage.runtime.apps;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Detects when live data nearly fills the heap. To distinguish live data from garbage, it runs a
 * garbage collection. That pauses the replica for a moment, so it happens at most every 10 s. Not
 * thread-safe.
 */
public final class MemoryGuard {
  private static final double NEARLY_FULL = 0.75;
  private static final double CRITICAL = 0.85;
  private static final int CHECKS_BEFORE_GC = 3;
  private static final long GC_INTERVAL_NANOS = 10_000_000_000L;
  private static final long GRACE_NANOS = 2_000_000_000L;

  private final DoubleSupplier usedFraction;
  private final Runnable collectGarbage;
  private final LongSupplier nanoTime;
  private int consecutiveFullChecks;
  private long nextGcAllowedNanos;

  /**
   * Creates a guard.
   *
   * @param usedFraction returns the used part of the heap including garbage, from 0 to 1
   * @param collectGarbage runs a garbage collection
   */
  MemoryGuard(DoubleSupplier usedFraction, Runnable collectGarbage, LongSupplier nanoTime) {
    this.usedFraction = usedFraction;
    this.collectGarbage = collectGarbage;
    this.nanoTime = nanoTime;
    this.nextGcAllowedNanos = nanoTime.getAsLong();
  }

  /** Returns a guard for the old generation of this JVM. */
  public static MemoryGuard ofHeap() {
    Optional<MemoryPoolMXBean> old =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .filter(pool -> pool.getName().matches(".*(Old|Tenured).*"))
            .findFirst();
    return new MemoryGuard(
        () -> old.map(pool -> usedFraction(pool.getUsage())).orElse(0.0),
        System::gc,
        System::nanoTime);
  }

  private static double usedFraction(MemoryUsage usage) {
    return usage.getMax() > 0 ? (double) usage.getUsed() / usage.getMax() : 0;
  }

  /**
   * Pauses the checks for a moment, because an app that has just stopped may still hold its memory.
   */
  public void pauseChecks() {
    nextGcAllowedNanos = Math.max(nextGcAllowedNanos, nanoTime.getAsLong() + GRACE_NANOS);
  }

  /** Returns whether the heap is nearly full even after a garbage collection. */
  public boolean isMemoryLow() {
    double used = usedFraction.getAsDouble();
    consecutiveFullChecks = used > NEARLY_FULL ? consecutiveFullChecks + 1 : 0;
    boolean mayBeFull = consecutiveFullChecks >= CHECKS_BEFORE_GC || used > CRITICAL;
    if (!mayBeFull || nanoTime.getAsLong() - nextGcAllowedNanos < 0) {
      return false;
    }
    consecutiveFullChecks = 0;
    collectGarbage.run();
    nextGcAllowedNanos = nanoTime.getAsLong() + GC_INTERVAL_NANOS;
    return usedFraction.getAsDouble() > NEARLY_FULL;
  }
}
