package io.vantage.openflow.session;

import com.google.common.math.Quantiles;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Tells a change of a latency from noise (ADR 55). Noise only adds delay, so the lowest sample is
 * the best estimate. All values are in microseconds. Not thread-safe.
 */
public final class LatencyFilter {
  private static final int SAMPLES_TO_FALL = 2;
  private static final int SAMPLES_TO_RISE = 4;

  /** A rise that does not stand out from the jitter must last for this many samples. */
  private static final int WINDOW = 20;

  private static final long MIN_RISE = 1_500;
  private static final double MIN_RISE_FRACTION = 0.08;
  private static final int JITTER_FACTOR = 4;

  /** The samples since the last rise, the oldest first. */
  private final List<Long> samples = new ArrayList<>();

  public void add(long sample) {
    samples.add(sample);
    keepLatest(WINDOW);
  }

  /** Returns whether there are enough samples to call {@link #correct}. */
  public boolean isReady() {
    return samples.size() >= SAMPLES_TO_FALL;
  }

  /**
   * Returns the stored latency, or a new one if the samples clearly contradict it.
   *
   * @param stored the latency so far, or {@code Long.MAX_VALUE} if there is none
   */
  public long correct(long stored) {
    long lowest = Collections.min(samples);
    double tolerance = Math.max(MIN_RISE, MIN_RISE_FRACTION * lowest);
    if (standsOutAbove(stored + tolerance)) {
      keepLatest(SAMPLES_TO_RISE);
      return Collections.min(samples);
    }
    boolean hasRisen = samples.size() == WINDOW && lowest > stored + tolerance + jitter() / 2;
    boolean hasFallen =
        samples.stream().filter(each -> each < stored - tolerance / 3).count() >= SAMPLES_TO_FALL;
    return hasRisen || hasFallen ? lowest : stored;
  }

  /**
   * Returns whether the latest samples exceed a limit by much more than they differ from each
   * other.
   */
  private boolean standsOutAbove(double limit) {
    if (samples.size() < SAMPLES_TO_RISE) {
      return false;
    }
    List<Long> latest = samples.subList(samples.size() - SAMPLES_TO_RISE, samples.size());
    long lowest = Collections.min(latest);
    return lowest > limit + JITTER_FACTOR * Math.max(jitter(), Collections.max(latest) - lowest);
  }

  /**
   * Returns the median difference between successive samples, which a single step does not change.
   */
  private double jitter() {
    return Quantiles.median()
        .compute(
            IntStream.range(1, samples.size())
                .mapToLong(i -> Math.abs(samples.get(i) - samples.get(i - 1)))
                .toArray());
  }

  private void keepLatest(int count) {
    samples.subList(0, Math.max(0, samples.size() - count)).clear();
  }
}
