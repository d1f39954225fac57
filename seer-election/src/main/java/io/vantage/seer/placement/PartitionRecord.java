package io.vantage.seer.placement;

import com.google.common.collect.EvictingQueue;
import io.vantage.cluster.ReplicaId;
import io.vantage.seer.placement.Explanation.MoveReview;
import java.util.List;
import java.util.Optional;

/** Records the latest decision for a partition, and the delays measured under its leader. */
final class PartitionRecord {
  private static final int ERRORS = 512;
  private static final double SMOOTHING = 0.05;

  /** The latest relative errors of the predictions. */
  private final EvictingQueue<Double> errors = EvictingQueue.create(ERRORS);

  private Decision decision;
  private Optional<ReplicaId> leader = Optional.empty();
  private double decidedAt;
  private double measured = Double.NaN;
  private double predicted = Double.NaN;

  void decided(Decision newest, Optional<ReplicaId> ledBy, double nowMillis) {
    decision = newest;
    decidedAt = nowMillis;
    if (!ledBy.equals(leader)) {
      leader = ledBy;
      measured = Double.NaN;
      predicted = Double.NaN;
    }
  }

  /**
   * Records a measured delay.
   *
   * @param expected the strategy's prediction in milliseconds, or NaN if it has none
   */
  void measured(CommitReport report, double expected) {
    if (leader.isEmpty() || !leader.get().equals(report.leader())) {
      return;
    }
    double delay = report.delayMillis();
    measured = smooth(measured, delay);
    if (!Double.isNaN(expected)) {
      predicted = smooth(predicted, expected);
      errors.add(Math.abs(expected - delay) / Math.max(delay, 1e-3));
    }
  }

  private static double smooth(double average, double value) {
    return Double.isNaN(average) ? value : average + SMOOTHING * (value - average);
  }

  Explanation explain(
      List<Candidate> candidates, Optional<ReplicaId> baselineLeader, List<MoveReview> moves) {
    return new Explanation(
        decidedAt,
        leader,
        baselineLeader,
        candidates,
        decision,
        moves,
        measured,
        predicted,
        medianErrorPercent());
  }

  private double medianErrorPercent() {
    double[] sorted = errors.stream().mapToDouble(Double::doubleValue).sorted().toArray();
    return sorted.length == 0 ? Double.NaN : 100 * sorted[sorted.length / 2];
  }
}
