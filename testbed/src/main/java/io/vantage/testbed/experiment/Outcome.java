package io.vantage.testbed.experiment;

import org.apache.commons.math3.stat.StatUtils;

/**
 * The result of one strategy with one seed.
 *
 * @param delaysMillis the delays of the requests after the warm-up. For "native", they include all
 *     initial leaders.
 * @param intervalMeansMillis the mean delay in each interval between injections, or NaN if it has
 *     no requests
 * @param hours the simulated time, summed over the partitions
 * @param transfers the number of transfers and elections in that time
 * @param unavailableMillis the time without a leader
 * @param failures the number of requests that failed and were retried
 * @param savingError the percentage points by which SEER overestimates its savings, or NaN if it
 *     reports none
 */
record Outcome(
    double[] delaysMillis,
    double[] intervalMeansMillis,
    double hours,
    int transfers,
    double unavailableMillis,
    int failures,
    double savingError) {
  double mean() {
    return StatUtils.mean(delaysMillis);
  }
}
