package io.vantage.seer.elector;

import com.google.common.math.StatsAccumulator;
import io.vantage.seer.placement.Candidate;
import io.vantage.seer.placement.CommitReport;
import io.vantage.seer.placement.Explanation;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;

/**
 * Keeps the cluster's response times of the last ten minutes in memory, for charts.
 *
 * <p>The other replicas copy the elector's measurements, so they survive a change of the elector.
 * Only the elector has predictions. This class is thread-safe.
 */
public final class ResponseTimeHistory {
  /** The elector's measurement counts for this long, which covers the time until its next one. */
  private static final double COPY_MILLIS = 3_000;

  private static final double SPAN_MILLIS = 600_000;

  /**
   * The response times of one period. An unknown value is NaN.
   *
   * @param atMillis the end of the period, on the clock of {@link SeerStatus}
   * @param measuredMillis the mean of the reported commit delays
   * @param predictedMillis the mean score of the current leaders
   * @param baselineMillis the mean score of the replicas that would lead without SEER
   */
  public record Sample(
      double atMillis, double measuredMillis, double predictedMillis, double baselineMillis) {}

  private final Deque<Sample> samples = new ArrayDeque<>();
  private StatsAccumulator measured = new StatsAccumulator();
  private double copiedMillis;
  private double copiedAtMillis = Double.NEGATIVE_INFINITY;

  synchronized void add(List<CommitReport> reports) {
    reports.stream()
        .filter(CommitReport::isValid)
        .forEach(each -> measured.add(each.delayMillis()));
  }

  /** Takes the elector's measurement for the next sample, in place of the local reports. */
  synchronized void copy(double measuredMillis, double nowMillis) {
    copiedMillis = measuredMillis;
    copiedAtMillis = nowMillis;
  }

  /** Returns the measurement of the last sample, or NaN. */
  synchronized double latestMeasured() {
    return samples.isEmpty() ? Double.NaN : samples.getLast().measuredMillis;
  }

  /** Stores a sample with the reports since the previous one, and these partitions' scores. */
  synchronized void endPeriod(double nowMillis, Collection<Explanation> partitions) {
    StatsAccumulator predicted = new StatsAccumulator();
    StatsAccumulator baseline = new StatsAccumulator();
    for (Explanation partition : partitions) {
      double score = Candidate.scoreOf(partition.candidates(), partition.leader());
      if (Double.isFinite(score)) {
        predicted.add(score);
        baseline.add(Candidate.scoreOf(partition.candidates(), partition.baselineLeader()));
      }
    }
    double measuredMillis =
        nowMillis - copiedAtMillis < COPY_MILLIS ? copiedMillis : mean(measured);
    samples.addLast(new Sample(nowMillis, measuredMillis, mean(predicted), mean(baseline)));
    measured = new StatsAccumulator();
    while (nowMillis - samples.getFirst().atMillis >= SPAN_MILLIS) {
      samples.removeFirst();
    }
  }

  private static double mean(StatsAccumulator values) {
    return values.count() == 0 ? Double.NaN : values.mean();
  }

  synchronized List<Sample> samples() {
    return List.copyOf(samples);
  }
}
