package io.vantage.seer.measurement;

import com.google.common.collect.Iterables;
import io.vantage.seer.placement.Waits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.stream.DoubleStream;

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

  /**
   * A replica is late if most of this many responses are, so one pause of its JVM does not count.
   */
  private static final int LATE_SAMPLES = 5;

  /** A replica is also late if its stalls recur within this time, as when it loses packets. */
  private static final double RECURRENCE_MILLIS = 2_000;

  private static final int JITTER_SAMPLES = 30;

  /** A change of the estimate is noise if it is below this time, or below this share. */
  private static final double NOISE_MILLIS = 3;

  private static final double NOISE = 0.1;

  private static final double EXPIRY_MILLIS = 60_000;

  /** A sample, with the level after it. */
  private record Sample(double atMillis, double rttMillis, double level, double spike) {}

  /** The samples of the window, newest first. */
  private final Deque<Sample> samples = new ArrayDeque<>();

  private int samplesAtLevel;
  private double meanSpike;
  private double level = Double.NaN;
  private List<Double> unansweredMillis = List.of();
  private double overdueMillis;
  private double updatedAt;
  private double reportedMillis;

  PathRtt(double nowMillis) {
    this.updatedAt = nowMillis;
  }

  /**
   * Records the round-trip time of a response.
   *
   * @param isStarved whether this replica lacks CPU time, so that spikes come from its own queues
   */
  void sample(double nowMillis, double rttMillis, boolean isStarved) {
    updatedAt = nowMillis;
    if (overdueMillis > 0) {
      samplesAtLevel = 0;
      overdueMillis = 0;
    }
    samplesAtLevel = isStep(rttMillis) ? 2 : Math.min(LEVEL_SAMPLES, samplesAtLevel + 1);
    level = rttMillis;
    for (Sample earlier : Iterables.limit(samples, samplesAtLevel - 1)) {
      level = Math.min(level, earlier.rttMillis);
    }
    Sample latest = new Sample(nowMillis, rttMillis, level, isStarved ? 0 : rttMillis - level);
    samples.addFirst(latest);
    while (samples.size() > LEVEL_SAMPLES
        && nowMillis - samples.getLast().atMillis > WINDOW_MILLIS) {
      samples.removeLast();
    }
    if (meanSpike > 0 || latest.spike > MIN_SPIKE_MILLIS) {
      meanSpike = recurringSpikes(WINDOW_MILLIS).sum() / samples.size();
    }
  }

  /**
   * Returns the spikes of some time before the latest sample. Leaves out the two worst stalls,
   * because so few are not likely to come again.
   */
  private DoubleStream recurringSpikes(double windowMillis) {
    List<Sample> spikes = new ArrayList<>();
    for (Sample sample : samples) {
      if (sample.spike > MIN_SPIKE_MILLIS
          && samples.getFirst().atMillis - sample.atMillis <= windowMillis) {
        spikes.add(sample);
      }
    }
    for (int i = 0; i < IGNORED_STALLS && !spikes.isEmpty(); i++) {
      Sample worst = Collections.max(spikes, Comparator.comparingDouble(Sample::spike));
      spikes.removeIf(sample -> Math.abs(sample.atMillis - worst.atMillis) <= worst.spike);
    }
    return spikes.stream().mapToDouble(Sample::spike);
  }

  private boolean isStep(double rttMillis) {
    return !samples.isEmpty()
        && Math.abs(rttMillis - samples.getFirst().rttMillis)
            < AGREEMENT * (rttMillis - level - MIN_STEP_MILLIS);
  }

  /** Records how long each unanswered request has been waiting, oldest first. */
  void waiting(double nowMillis, List<Double> waitingMillis) {
    updatedAt = nowMillis;
    unansweredMillis = waitingMillis;
    if (!waitingMillis.isEmpty()
        && waitingMillis.get(0) > OVERDUE_MILLIS + (samples.isEmpty() ? 0 : level)) {
      overdueMillis = waitingMillis.get(0);
    }
  }

  /**
   * Returns the median time by which the latest responses have exceeded the level. If stalls recur,
   * one late response among them is enough, because most packets survive even a heavy loss.
   */
  double lateMillis() {
    double[] excesses = latestExcesses();
    Arrays.sort(excesses);
    double recurring = recurringSpikes(RECURRENCE_MILLIS).max().orElse(0);
    return Math.max(excesses[LATE_SAMPLES / 2], Math.min(excesses[LATE_SAMPLES - 1], recurring));
  }

  /** Returns whether this replica should be judged: it is late, but does not seem dead yet. */
  boolean isLate() {
    return overdueMillis == 0 && lateMillis() > Waits.NORMAL_MILLIS;
  }

  /** Those of missing responses come first. A rise of the level excuses earlier samples. */
  private double[] latestExcesses() {
    double[] excesses = new double[LATE_SAMPLES];
    int count = 0;
    for (double millis : Iterables.limit(unansweredMillis, LATE_SAMPLES)) {
      if (millis > level) {
        excesses[count++] = millis - level;
      }
    }
    for (Sample sample : Iterables.limit(samples, LATE_SAMPLES - count)) {
      excesses[count++] = sample.rttMillis - Math.max(level, sample.level);
    }
    return excesses;
  }

  /** Returns the mean time by which the responses of some seconds have exceeded the level. */
  double jitterMillis() {
    double sum = 0;
    for (Sample sample : Iterables.limit(samples, JITTER_SAMPLES)) {
      sum += sample.rttMillis - sample.level;
    }
    return sum / Math.min(samples.size(), JITTER_SAMPLES);
  }

  /** Returns the estimate, or NaN until there is a sample or a response is overdue. */
  private double millis() {
    return overdueMillis > 0 ? overdueMillis : level + meanSpike;
  }

  /** Returns the estimate, and remembers it for {@link #hasChanged}. */
  double report() {
    reportedMillis = millis();
    return reportedMillis;
  }

  /** Returns whether the estimate clearly differs from the one that was last reported. */
  boolean hasChanged() {
    return overdueMillis == 0
        && Math.abs(millis() - reportedMillis) > Math.max(NOISE_MILLIS, NOISE * reportedMillis);
  }

  boolean isExpired(double nowMillis) {
    return nowMillis - updatedAt > EXPIRY_MILLIS;
  }
}
