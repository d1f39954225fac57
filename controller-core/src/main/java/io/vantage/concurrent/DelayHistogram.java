package io.vantage.concurrent;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Counts delays in fixed buckets, for monitoring. Thread-safe, and cheap enough for every packet.
 */
public final class DelayHistogram {
  /** The upper bounds of the buckets in seconds. The last one is infinite. */
  public static final List<Double> BOUNDS =
      List.of(
          1e-5,
          3e-5,
          1e-4,
          3e-4,
          0.001,
          0.0025,
          0.005,
          0.01,
          0.025,
          0.05,
          0.1,
          0.25,
          0.5,
          1.0,
          2.5,
          10.0,
          Double.POSITIVE_INFINITY);

  private final List<LongAdder> counts =
      Stream.generate(LongAdder::new).limit(BOUNDS.size()).toList();
  private final LongAdder totalNanos = new LongAdder();

  public void record(long nanos) {
    int bucket = 0;
    while (nanos / 1e9 > BOUNDS.get(bucket)) {
      bucket++;
    }
    counts.get(bucket).increment();
    totalNanos.add(nanos);
  }

  /** Returns the number of delays in each bucket, without those of the earlier buckets. */
  public List<Long> counts() {
    return counts.stream().map(LongAdder::sum).toList();
  }

  public double totalSeconds() {
    return totalNanos.sum() / 1e9;
  }
}
