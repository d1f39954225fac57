package io.vantage.seer.measurement;

import com.google.common.collect.Collections2;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/**
 * Estimates the mean round-trip time from this replica to one other replica or switch. A plain mean
 * would follow a lasting change too slowly, so the estimate has two parts:
 *
 * <ul>
 *   <li>The <em>level</em> is the shortest of the last few samples, because queues only add delay.
 *       It rises at once if two samples agree on a new value.
 *   <li>The mean of the <em>spikes</em> above that level adds what bursts and retransmissions have
 *       cost in the last ten seconds.
 * </ul>
 */
final class PathRtt {
  private static final int LEVEL_SAMPLES = 6;

  /** Two samples agree if they differ by less than this share of their distance from the level. */
  private static final double AGREEMENT = 0.1;

  /** Samples that are closer to the level may agree by chance. */
  private static final double MIN_STEP_MILLIS = 4;

  private static final int IGNORED_STALLS = 2;
  private static final double WINDOW_MILLIS = 10_000;

  /** Smaller spikes come from waits for the CPU, which are predicted from the load instead. */
  private static final double MIN_SPIKE_MILLIS = 20;

  /**
   * A response that is overdue for this long raises the estimate even before it arrives. A shorter
   * stall would be over before the leader had moved.
   */
  private static final double OVERDUE_MILLIS = 2_000;

  /** How long a replica that lacks CPU time blames its own queues for a higher level. */
  private static final double UNLOADED_VALID_MILLIS = 60_000;

  private static final double EXPIRY_MILLIS = 60_000;

  /** A sample, with the level after it. */
  private record Sample(double atMillis, double rttMillis, double level, double spike) {}

  /** The samples of the window, newest first. */
  private final Deque<Sample> samples = new ArrayDeque<>();

  private int samplesAtLevel;
  private double meanSpike;
  private double level = Double.NaN;
  private double levelConfirmedAt;
  private double overdueMillis;
  private double updatedAt;

  PathRtt(double nowMillis) {
    this.updatedAt = nowMillis;
  }

  /**
   * Records the round-trip time of a response.
   *
   * @param isStarved whether this replica lacks CPU time, so that responses wait in its own queues
   */
  void sample(double nowMillis, double rttMillis, boolean isStarved) {
    updatedAt = nowMillis;
    if (overdueMillis > 0) {
      samplesAtLevel = 0;
      overdueMillis = 0;
    }
    samplesAtLevel = isStep(rttMillis) ? 2 : Math.min(LEVEL_SAMPLES, samplesAtLevel + 1);
    double shortest =
        samples.stream()
            .limit(samplesAtLevel - 1L)
            .mapToDouble(Sample::rttMillis)
            .reduce(rttMillis, Math::min);
    boolean mayBeOwnQueues = isStarved && shortest > (1 + AGREEMENT) * level;
    if (!mayBeOwnQueues || nowMillis - levelConfirmedAt > UNLOADED_VALID_MILLIS) {
      level = shortest;
      levelConfirmedAt = nowMillis;
    }
    samples.addFirst(new Sample(nowMillis, rttMillis, level, isStarved ? 0 : rttMillis - level));
    while (samples.size() > LEVEL_SAMPLES
        && nowMillis - samples.getLast().atMillis > WINDOW_MILLIS) {
      samples.removeLast();
    }
    meanSpike = sumOfRecurringSpikes() / samples.size();
  }

  /** Leaves out the two worst stalls, because so few are not likely to come again. */
  private double sumOfRecurringSpikes() {
    List<Sample> spikes =
        new ArrayList<>(Collections2.filter(samples, sample -> sample.spike > MIN_SPIKE_MILLIS));
    for (int i = 0; i < IGNORED_STALLS && !spikes.isEmpty(); i++) {
      Sample worst = Collections.max(spikes, Comparator.comparingDouble(Sample::spike));
      spikes.removeIf(sample -> Math.abs(sample.atMillis - worst.atMillis) <= worst.spike);
    }
    return spikes.stream().mapToDouble(Sample::spike).sum();
  }

  private boolean isStep(double rttMillis) {
    return !samples.isEmpty()
        && Math.abs(rttMillis - samples.getFirst().rttMillis)
            < AGREEMENT * (rttMillis - level - MIN_STEP_MILLIS);
  }

  /** Returns by how much the level has risen since the given time, or 0 if it has not. */
  double riseSince(double atMillis) {
    return samples.stream()
        .filter(sample -> sample.atMillis <= atMillis)
        .findFirst()
        .map(then -> Math.max(0, level - then.level))
        .orElse(0.0);
  }

  /** Returns the time of the latest sample that was at most this far above the level. */
  double lastAtLevel(double toleranceMillis) {
    return samples.stream()
        .filter(sample -> sample.rttMillis - sample.level <= toleranceMillis)
        .mapToDouble(Sample::atMillis)
        .findFirst()
        .orElse(Double.NEGATIVE_INFINITY);
  }

  /** Records how long a response has been outstanding. */
  void waiting(double nowMillis, double waitingMillis) {
    updatedAt = nowMillis;
    if (waitingMillis > OVERDUE_MILLIS + (samples.isEmpty() ? 0 : level)) {
      overdueMillis = waitingMillis;
    }
  }

  /** Returns the estimate, or NaN until there is a sample or a response is overdue. */
  double millis() {
    return overdueMillis > 0 ? overdueMillis : level + meanSpike;
  }

  boolean isExpired(double nowMillis) {
    return nowMillis - updatedAt > EXPIRY_MILLIS;
  }
}
