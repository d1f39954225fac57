package io.vantage.seer.measurement;

import java.util.Arrays;
import java.util.OptionalDouble;

/**
 * Estimates the round-trip time of one path, as a low percentile of the samples since the last
 * step. A step is a lasting change of the level, and is accepted after a few samples. Short spikes,
 * which busy machines cause, do not change the estimate.
 *
 * <p>The noise is estimated from the median difference between successive samples, which neither
 * steps nor spikes increase.
 */
final class PathRtt {
  private static final int SAMPLES = 30;

  /** The percentile that represents the path. It is low, because queues can only add delay. */
  private static final double PERCENTILE = 0.2;

  /**
   * The number of consecutive, similar samples above the tolerance that count as an increase. Twice
   * as many are needed if they differ from each other. One fewer is enough for a large increase on
   * a path without spikes, and for any decrease, because queues cannot cause a decrease.
   */
  private static final int STEP = 3;

  private static final double TOLERANCE_MILLIS = 0.5;
  private static final double TOLERANCE_SHARE = 0.1;

  /** Deviations below this multiple of the median successive difference are noise. */
  private static final double NOISE = 3;

  /** A path with this many spikes in its window still counts as free of them. */
  private static final int SPIKES = 1;

  /** A response that is overdue for this long raises the estimate even before it arrives. */
  private static final double OVERDUE_MILLIS = 700;

  /**
   * A starved replica waits for this many samples of a new path, because the first ones mostly
   * measure its own queues.
   */
  private static final int FIRST_SAMPLES = 5;

  /** After this many samples, those from a time of CPU starvation no longer count. */
  private static final int CLEAN_SAMPLES = 2 * STEP;

  private static final double UNLOADED_VALID_MILLIS = 60_000;

  private static final double KEPT_MILLIS = 60_000;

  /** The latest samples, newest first. */
  private final double[] samples = new double[SAMPLES];

  private int count;

  /** Number of samples since the last step. */
  private int fresh;

  private double noise;
  private double low = Double.NaN;
  private double tolerance;

  /** The level when this replica last had CPU time to spare, or the shortest sample since then. */
  private double unloaded = Double.NaN;

  /** When a sample last confirmed {@link #unloaded}. */
  private double unloadedAt;

  /** Number of samples since this replica last lacked CPU time. */
  private int clean = CLEAN_SAMPLES;

  private double overdue;
  private double presumed = Double.NaN;
  private double heardAt;
  private double sampledAt;

  PathRtt(double nowMillis) {
    this.heardAt = nowMillis;
  }

  /** Records the round-trip time of a response. */
  void sample(double nowMillis, double rttMillis) {
    heardAt = nowMillis;
    sampledAt = nowMillis;
    clean++;
    System.arraycopy(samples, 0, samples, 1, SAMPLES - 1);
    samples[0] = rttMillis;
    count = Math.min(SAMPLES, count + 1);
    noise = NOISE * medianDifference();
    settle(stepped(Math.min(count, fresh + 1)));
    overdue = 0;
    presumed = Double.NaN;
  }

  private double medianDifference() {
    double[] differences = new double[count - 1];
    Arrays.setAll(differences, i -> Math.abs(samples[i] - samples[i + 1]));
    Arrays.sort(differences);
    return differences.length == 0 ? 0 : differences[differences.length / 2];
  }

  /** Computes the level of the path from this many of the latest samples. */
  private void settle(int latest) {
    fresh = latest;
    double[] sorted = Arrays.copyOf(samples, latest);
    Arrays.sort(sorted);
    low = sorted[(int) (PERCENTILE * (latest - 1))];
    tolerance = Math.max(Math.max(TOLERANCE_MILLIS, TOLERANCE_SHARE * low), noise);
  }

  /** Returns how many of the given latest samples belong to the current level of the path. */
  private int stepped(int latest) {
    if (overdue > 0 && samples[0] > low + tolerance) {
      return 1;
    }
    if (isIncrease(STEP - 1, latest, 2 * tolerance) && spikes(latest) < STEP + SPIKES) {
      return STEP - 1;
    }
    if (isIncrease(STEP, latest, tolerance)) {
      return STEP;
    }
    if (2 * STEP < latest && lowest(2 * STEP) - low > tolerance) {
      return 2 * STEP;
    }
    return STEP - 1 < latest && low - highest(STEP - 1) > tolerance ? STEP - 1 : latest;
  }

  /**
   * Returns whether the latest samples are a new, higher level. They must be similar to each other,
   * which a burst of spikes is not.
   */
  private boolean isIncrease(int step, int latest, double minIncrease) {
    return step < latest
        && lowest(step) - low > minIncrease
        && highest(step) - lowest(step) <= Math.max(TOLERANCE_MILLIS, noise);
  }

  private double lowest(int latest) {
    return Arrays.stream(samples, 0, latest).min().orElseThrow();
  }

  private double highest(int latest) {
    return Arrays.stream(samples, 0, latest).max().orElseThrow();
  }

  /**
   * Returns the number of samples far above the level. If there are many, two of them may be
   * similar by chance.
   */
  private long spikes(int latest) {
    return Arrays.stream(samples, 0, latest).filter(each -> each - low > 2 * tolerance).count();
  }

  /**
   * Returns how far the latest sample deviates from the level of the path, or 0 if the deviation
   * may be noise.
   */
  double shift() {
    double shift = count == 0 ? 0 : samples[0] - low;
    return Math.abs(shift) > tolerance ? shift : 0;
  }

  /** Accepts the latest sample as the new level of the path, because other paths confirm it. */
  void step() {
    settle(1);
  }

  /** Assumes until the next sample that the level has shifted as much as on other paths. */
  void presume(double shift) {
    presumed = Math.max(0, low + shift);
  }

  double newestSample() {
    return samples[0];
  }

  double sampledAt() {
    return sampledAt;
  }

  /** Records how long a response has been outstanding. */
  void waiting(double nowMillis, double waitingMillis) {
    heardAt = nowMillis;
    double expected = Double.isNaN(low) ? 0 : low + tolerance;
    if (waitingMillis > expected + OVERDUE_MILLIS) {
      overdue = waitingMillis;
    }
  }

  /**
   * Returns the round-trip time, or empty until there are samples or a response is overdue.
   *
   * @param starved whether this replica lacks CPU time, so that responses wait in its own queues
   */
  OptionalDouble value(boolean starved) {
    if (overdue > 0) {
      return OptionalDouble.of(overdue);
    }
    clean = starved ? 0 : clean;
    if (clean < CLEAN_SAMPLES) {
      return withoutQueues();
    }
    unloaded = low;
    unloadedAt = sampledAt;
    double value = Double.isNaN(presumed) ? low : presumed;
    return count == 0 ? OptionalDouble.empty() : OptionalDouble.of(value);
  }

  /**
   * Returns the estimate for a starved replica. An increase is accepted only after a minute,
   * because the replica's own queues may explain it.
   */
  private OptionalDouble withoutQueues() {
    boolean isNew = Double.isNaN(unloaded);
    if (isNew && count < FIRST_SAMPLES) {
      return OptionalDouble.empty();
    }
    double shortest = lowest(isNew ? count : fresh);
    if (isNew || sampledAt - unloadedAt > UNLOADED_VALID_MILLIS) {
      unloaded = shortest;
      unloadedAt = sampledAt;
    } else if (shortest <= unloaded + TOLERANCE_MILLIS) {
      unloaded = Math.min(unloaded, shortest);
      unloadedAt = sampledAt;
    }
    return OptionalDouble.of(unloaded);
  }

  boolean isForgotten(double nowMillis) {
    return nowMillis - heardAt > KEPT_MILLIS;
  }
}
