package io.vantage.seer.placement;

import io.vantage.cluster.ReplicaId;
import java.util.List;
import java.util.Optional;

/**
 * Explains why a partition has its current leader.
 *
 * @param atMillis the time of the latest decision
 * @param leader the leader at that time
 * @param baselineLeader the replica that would lead if SEER had not transferred any leader, or
 *     empty if it is not known yet
 * @param candidates the possible leaders, best first
 * @param decision the latest decision
 * @param moves the latest changes of leader, whatever their cause, newest first
 * @param measuredMillis the moving average of the commit delays under the current leader, or NaN if
 *     there are none yet
 * @param predictedMillis the strategy's prediction for the same requests, or NaN
 * @param medianErrorPercent the median of |predicted - measured| / measured over the latest
 *     requests, or NaN
 */
public record Explanation(
    double atMillis,
    Optional<ReplicaId> leader,
    Optional<ReplicaId> baselineLeader,
    List<Candidate> candidates,
    Decision decision,
    List<MoveReview> moves,
    double measuredMillis,
    double predictedMillis,
    double medianErrorPercent) {

  /**
   * A past change of leader.
   *
   * @param pauseMillis how long new commands had to wait during the transfer. It is NaN while the
   *     transfer is in progress, or if SEER did not request it.
   */
  public record MoveReview(double atMillis, Decision decision, double pauseMillis) {}
}
