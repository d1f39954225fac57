package io.vantage.testbed.experiment;

import java.util.List;

/**
 * The measurements of one run.
 *
 * @param delaysMillis the time from arrival to response for each request of the experiment
 * @param leaderPeriods the leaders of the partitions in chronological order, beginning with the
 *     initial ones at time 0
 * @param failures the number of requests that failed and were retried
 * @param busyPercent the share of the time in which this machine's CPU was saturated, or 0 in
 *     simulation
 * @param httpMillis the mean duration of a request without a commit, or 0 in simulation
 * @param unavailableMillis the time without a ready leader, summed over the partitions, or NaN if
 *     it was not measured
 * @param savedPercent the share of the response time that SEER reports to have saved, or NaN if
 *     SEER is off
 */
record Run(
    double[] delaysMillis,
    List<LeaderPeriod> leaderPeriods,
    int failures,
    double busyPercent,
    double httpMillis,
    double unavailableMillis,
    double savedPercent) {
  Run {
    leaderPeriods = List.copyOf(leaderPeriods);
  }

  /**
   * The leader of a partition from the given time on. Partitions and replicas are counted from 0.
   */
  record LeaderPeriod(double timeSeconds, int partition, int replica) {}

  /** Returns the number of leader changes. */
  int moves() {
    return (int) leaderPeriods.stream().filter(lead -> lead.timeSeconds() > 0).count();
  }
}
