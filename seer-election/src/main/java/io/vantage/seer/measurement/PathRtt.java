package io.vantage.seer.measurement;

import java.util.Arrays;
import java.util.OptionalDouble;

/**
 * Estimates the round-trip time from this replica to one other replica or switch. The estimate,
 * called the level, is a low percentile of the samples since the last step. A step is a lasting
 * change of the round-trip time, and is accepted after a few samples. Short spikes, which busy
 * machines cause, do not change the estimate.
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
   * as many samples are needed if they differ from each other. One sample fewer is enough for a
   * large increase on a path without spikes, and for any decrease, because queues cannot cause a
   * decrease.
   */
  private static final int STEP_SAMPLES = 3;

  private static final double TOLERANCE_MILLIS = 0.5;
  private static final double TOLERANCE_SHARE = 0.1;

  /** Deviations below this multiple of the median successive difference are noise. */
  private static final double NOISE_FACTOR = 3;

  /** A path with up to this many spikes in its samples is treated as a path without spikes. */
  private static final int TOLERATED_SPIKES = 1;

  /**
   * A response that is overdue for this long raises the estimate even before it arrives. A shorter
   * stall would be over before the leader had moved.
   */
  private static final double OVERDUE_MILLIS = 2_000;

  /**
   * A replica that is starved of CPU time waits for this many samples of a new path, because the
   * first ones mostly measure its own queues.
   */
  private static final int FIRST_SAMPLES = 5;

  /**
   * The number of samples after the end of CPU starvation until the normal estimate is used again.
   */
  private static final int CLEAN_SAMPLES = 2 * STEP_SAMPLES;

  private static final double UNLOADED_VALID_MILLIS = 60_000;

  private static final double EXPIRY_MILLIS = 60_000;

  /** The latest samples, newest first. */
  private final double[] samples = new double[SAMPLES];

  private int count;

  /** Number of samples since the last step. */
  private int samplesSinceStep;

  private double noise;
  private double level = Double.NaN;
  private double tolerance;

  /** The level when this replica last had CPU time to spare, or the shortest sample since then. */
  private double levelWithoutLoad = Double.NaN;

  /** When a sample last confirmed {@link #levelWithoutLoad}. */
  private double levelWithoutLoadAt;

  /** Number of samples since this replica last lacked CPU time. */
  private int samplesSinceStarved = CLEAN_SAMPLES;

  private double overdueMillis;
  private double assumedLevel = Double.NaN;
  private double updatedAt;
  private double sampledAt;

  PathRtt(double nowMillis) {
    this.updatedAt = nowMillis;
  }

  /** Records the round-trip time of a response. */
  void sample(double nowMillis, double rttMillis) {
    updatedAt = nowMillis;
    sampledAt = nowMillis;
    samplesSinceStarved++;
    System.arraycopy(samples, 0, samples, 1, SAMPLES - 1);
    samples[0] = rttMillis;
    count = Math.min(SAMPLES, count + 1);
    noise = NOISE_FACTOR * medianDifference();
    computeLevel(samplesAtCurrentLevel(Math.min(count, samplesSinceStep + 1)));
    overdueMillis = 0;
    assumedLevel = Double.NaN;
  }

  private double medianDifference() {
    double[] differences = new double[count - 1];
    Arrays.setAll(differences, i -> Math.abs(samples[i] - samples[i + 1]));
    Arrays.sort(differences);
    return differences.length == 0 ? 0 : differences[differences.length / 2];
  }

  /** Computes the level of the path from this many of the latest samples. */
  private void computeLevel(int latest) {
    samplesSinceStep = latest;
    double[] sorted = Arrays.copyOf(samples, latest);
    Arrays.sort(sorted);
    level = sorted[(int) (PERCENTILE * (latest - 1))];
    tolerance = Math.max(Math.max(TOLERANCE_MILLIS, TOLERANCE_SHARE * level), noise);
  }

  /** Returns how many of the given latest samples belong to the current level of the path. */
  private int samplesAtCurrentLevel(int latest) {
    if (overdueMillis > 0 && samples[0] > level + tolerance) {
      return 1;
    }
    if (isIncrease(STEP_SAMPLES - 1, latest, 2 * tolerance)
        && spikes(latest) < STEP_SAMPLES + TOLERATED_SPIKES) {
      return STEP_SAMPLES - 1;
    }
    if (isIncrease(STEP_SAMPLES, latest, tolerance)) {
      return STEP_SAMPLES;
    }
    if (2 * STEP_SAMPLES < latest && lowest(2 * STEP_SAMPLES) - level > tolerance) {
      return 2 * STEP_SAMPLES;
    }
    return STEP_SAMPLES - 1 < latest && level - highest(STEP_SAMPLES - 1) > tolerance
        ? STEP_SAMPLES - 1
        : latest;
  }

  /**
   * Returns whether the latest samples are a new, higher level. They must be similar to each other,
   * which a burst of spikes is not.
   */
  private boolean isIncrease(int step, int latest, double minIncrease) {
    return step < latest
        && lowest(step) - level > minIncrease
        && highest(step) - lowest(step) <= Math.max(TOLERANCE_MILLIS, noise);
  }

  private double lowest(int latest) {
    return Arrays.stream(samples, 0, latest).min().orElseThrow();
  }

  private double highest(int latest) {
    return Arrays.stream(samples, 0, latest).max().orElseThrow();
  }

  /**
   * Returns the number of samples far above the level. On a path with many such spikes, two of them
   * may be similar by chance, and so look like a step.
   */
  private long spikes(int latest) {
    return Arrays.stream(samples, 0, latest).filter(each -> each - level > 2 * tolerance).count();
  }

  /**
   * Returns how far the latest sample deviates from the level of the path, or 0 if the deviation
   * may be noise.
   */
  double shift() {
    double shift = count == 0 ? 0 : samples[0] - level;
    return Math.abs(shift) > tolerance ? shift : 0;
  }

  /** Accepts the latest sample as the new level of the path, because other paths confirm it. */
  void step() {
    computeLevel(1);
  }

  /**
   * Shifts the level by as much as other paths have shifted. The shift applies until the next
   * sample arrives.
   */
  void assumeShift(double shift) {
    assumedLevel = Math.max(0, level + shift);
  }

  double newestSample() {
    return samples[0];
  }

  double sampledAt() {
    return sampledAt;
  }

  /** Records how long a response has been outstanding. */
  void waiting(double nowMillis, double waitingMillis) {
    updatedAt = nowMillis;
    double expected = Double.isNaN(level) ? 0 : level + tolerance;
    if (waitingMillis > expected + OVERDUE_MILLIS) {
      overdueMillis = waitingMillis;
    }
  }

  /**
   * Returns the round-trip time, or empty until there are samples or a response is overdue.
   *
   * @param starved whether this replica lacks CPU time, so that responses wait in its own queues
   */
  OptionalDouble value(boolean starved) {
    if (overdueMillis > 0) {
      return OptionalDouble.of(overdueMillis);
    }
    samplesSinceStarved = starved ? 0 : samplesSinceStarved;
    if (samplesSinceStarved < CLEAN_SAMPLES) {
      return estimateWhileStarved();
    }
    levelWithoutLoad = level;
    levelWithoutLoadAt = sampledAt;
    double value = Double.isNaN(assumedLevel) ? level : assumedLevel;
    return count == 0 ? OptionalDouble.empty() : OptionalDouble.of(value);
  }

  /**
   * Returns the estimate while this replica lacks CPU time. An increase is accepted only after a
   * minute, because the replica's own queues may explain it.
   */
  private OptionalDouble estimateWhileStarved() {
    boolean isNew = Double.isNaN(levelWithoutLoad);
    if (isNew && count < FIRST_SAMPLES) {
      return OptionalDouble.empty();
    }
    double shortest = lowest(isNew ? count : samplesSinceStep);
    if (isNew || sampledAt - levelWithoutLoadAt > UNLOADED_VALID_MILLIS) {
      levelWithoutLoad = shortest;
      levelWithoutLoadAt = sampledAt;
    } else if (shortest <= levelWithoutLoad + TOLERANCE_MILLIS) {
      levelWithoutLoad = Math.min(levelWithoutLoad, shortest);
      levelWithoutLoadAt = sampledAt;
    }
    return OptionalDouble.of(levelWithoutLoad);
  }

  boolean isExpired(double nowMillis) {
    return nowMillis - updatedAt > EXPIRY_MILLIS;
  }
}
