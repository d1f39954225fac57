package io.vantage.seer.placement;

import io.vantage.cluster.ReplicaId;
import java.util.Map;

/**
 * The expected effects of moving the leadership of a partition to other replicas.
 *
 * @param leaderResponseMillis the expected response time under the current leader
 * @param demand the requests that would benefit, and the switches that would get another master
 * @param others the replicas that may lead and have a prediction
 */
record MoveOptions(
    ReplicaId leader, double leaderResponseMillis, Demand demand, Map<ReplicaId, Benefit> others) {

  /**
   * The benefits of moving to one replica, in milliseconds per request. A negative value is a
   * disadvantage.
   *
   * @param gain the expected reduction of the response time
   * @param spread the value of spreading the leaders better over the sites
   * @param tail the value of a lower tail latency
   */
  record Benefit(double gain, double spread, double tail) {
    /**
     * Returns the part of the benefit that comes from the user's settings for sites and tail
     * latency, and not from a lower mean response time.
     */
    double settingsBonus() {
      return spread + tail;
    }

    double value() {
      return gain + settingsBonus();
    }
  }
}
