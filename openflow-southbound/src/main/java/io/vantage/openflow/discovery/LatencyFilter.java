package io.vantage.openflow.discovery;

import com.google.common.math.Quantiles;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Distinguishes a change of a latency from noise. A sample is the difference of two arrival times,
 * and either can be late. So noise has both signs, and the median is the best estimate. All values
 * are in microseconds. Not thread-safe.
 */
final class LatencyFilter {
  private static final int MIN_SAMPLES = 3;
  private static final int WINDOW = 40;

  /** A step shows after this many samples, if it is much larger than the jitter. */
  private static final int STEP_SAMPLES = 4;

  private static final int STEP_JITTERS = 4;

  /** The stored latency stays while it is within about this many standard errors of the median. */
  private static final int STANDARD_ERRORS = 2;

  /**
   * While the window fills, the stored latency rests on fewer samples than the median. So noise
   * does not protect it, and it is replaced after every so many samples.
   */
  private static final int SAMPLES_PER_REFINEMENT = 4;

  private static final long MIN_CHANGE = 300;
  private static final double MIN_CHANGE_FRACTION = 0.02;

  /** The samples since the last step, the oldest first. */
  private final List<Long> samples = new ArrayList<>();

  void add(long sample) {
    samples.add(sample);
    keepLatest(endsWithStep() ? STEP_SAMPLES : WINDOW);
  }

  /** Returns whether there are enough samples to call {@link #correct}. */
  boolean isReady() {
    return samples.size() >= MIN_SAMPLES;
  }

  /**
   * Returns the stored latency, or a new one if the samples clearly contradict it.
   *
   * @param stored the latency so far, or {@code Long.MAX_VALUE} if there is none
   */
  long correct(long stored) {
    long median = Math.max(0, median(samples));
    boolean refines = samples.size() < WINDOW && samples.size() % SAMPLES_PER_REFINEMENT == 0;
    double uncertainty = refines ? 0 : STANDARD_ERRORS * jitter() / Math.sqrt(samples.size());
    double tolerance = minChange(median) + uncertainty;
    return Math.abs(stored - median) > tolerance ? median : stored;
  }

  /** Returns whether the latest samples differ much more from the others than from each other. */
  private boolean endsWithStep() {
    int start = samples.size() - STEP_SAMPLES;
    if (start <= 0) {
      return false;
    }
    long before = median(samples.subList(0, start));
    List<Long> latest = samples.subList(start, samples.size());
    long noise = Math.max(jitter(), Collections.max(latest) - Collections.min(latest));
    return Math.abs(median(latest) - before) > minChange(before) + STEP_JITTERS * noise;
  }

  private static double minChange(long latency) {
    return Math.max(MIN_CHANGE, MIN_CHANGE_FRACTION * latency);
  }

  /**
   * Returns the median difference between successive samples, which a single step does not change.
   */
  private long jitter() {
    return median(
        IntStream.range(1, samples.size())
            .mapToObj(i -> Math.abs(samples.get(i) - samples.get(i - 1)))
            .toList());
  }

  private static long median(List<Long> values) {
    return Math.round(Quantiles.median().compute(values));
  }

  private void keepLatest(int count) {
    samples.subList(0, Math.max(0, samples.size() - count)).clear();
  }
}
