package io.vantage.seer.placement;

import io.vantage.cluster.ReplicaId;
import java.util.Map;

/**
 * The replicas to which the leadership of a partition could be transferred, with the expected
 * benefit of each.
 *
 * @param leaderResponseMillis the expected response time under the current leader
 * @param demand the requests that would benefit, and the switches that would get another master
 * @param others the replicas that may lead and have a prediction, and the sick ones
 */
record TransferCandidates(
    ReplicaId leader, double leaderResponseMillis, Demand demand, Map<ReplicaId, Benefit> others) {

  /**
   * The benefit of a transfer to one replica, in milliseconds per request. A negative value is a
   * disadvantage.
   *
   * @param meanGainMillis the expected reduction of the mean response time
   * @param doubtMillis how much of that gain may be an error of the measurements
   * @param siteBonusMillis a bonus for spreading the leaders more evenly over the sites
   * @param tailBonusMillis a bonus for a lower tail latency (99th percentile)
   */
  record Benefit(
      double meanGainMillis, double doubtMillis, double siteBonusMillis, double tailBonusMillis) {
    /** A sick replica is worse than any other. */
    static final Benefit SICK = new Benefit(Double.NEGATIVE_INFINITY, 0, 0, 0);

    /**
     * Returns the part of the benefit that comes from the user's settings for sites and tail
     * latency, and not from a lower mean response time.
     */
    double settingsBonus() {
      return siteBonusMillis + tailBonusMillis;
    }

    double totalMillis() {
      return meanGainMillis + settingsBonus();
    }
  }
}
