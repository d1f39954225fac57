package io.vantage.testbed.experiment;

import java.util.Locale;

/**
 * A disturbance of a replica. It lasts until the next injection of the same kind at that replica.
 *
 * @param replica the number of the replica, counted from 0
 * @param value a delay in milliseconds, or a share of the CPU from 0 to 1
 */
record Injection(double timeSeconds, Kind kind, int replica, double value) {
  /** The kinds of disturbances. */
  enum Kind {
    /** The delay in milliseconds of everything that is sent to the replica, normally 0. */
    DELAY_MS(0, 1, 0, 10_000),
    /** The share of the core that other processes use, normally 0. */
    CPU_PERCENT(0, 100, 0, 99),
    /** The share of a core that the replica may use, normally 1. */
    LIMIT_PERCENT(1, 100, 1, 100);

    /** The value without an injection. */
    final double normal;

    /**
     * The factor by which values are multiplied in trace files, where they range from {@link #min}
     * to {@link #max}.
     */
    final int scale;

    final int min;
    final int max;

    Kind(double normal, int scale, int min, int max) {
      this.normal = normal;
      this.scale = scale;
      this.min = min;
      this.max = max;
    }

    /** Returns the name in trace files, such as {@code delay_ms}. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns how far the value is from normal. An injection of strength 0 ends a disturbance. */
  double strength() {
    return Math.abs(value - kind.normal);
  }
}
