package io.vantage.testbed.experiment;

import java.util.List;

/**
 * The result of one strategy in one {@link Cell} (combination of parameters), over all seeds.
 *
 * @param meanMs the mean over the seeds of the mean delay
 * @param ci95Ms half the width of the 95 % confidence interval of the paired difference from
 *     "native", or of the mean for "native" itself. The samples are the seeds. With only one seed,
 *     they are the intervals between its injections.
 * @param gainPercent the reduction of the mean delay compared with "native"
 * @param oracleSharePercent the gain as a share of the oracle's gain, or NaN if that is less than 1
 *     %
 * @param transfersPerHour the leader changes per hour and partition, including elections
 * @param unavailableMsPerHour the time without a leader, per hour and partition
 * @param failedRequests the number of requests that failed and were retried
 * @param seedMeansMs the mean delay for each seed, as used in the paired comparison
 * @param seedSavingErrors for each seed, the percentage points by which SEER overestimates its
 *     savings
 */
record ResultRow(
    String topology,
    String scenario,
    int replicas,
    String partitions,
    String requests,
    String strategy,
    double meanMs,
    double p50Ms,
    double p95Ms,
    double p99Ms,
    double ci95Ms,
    double gainPercent,
    double oracleSharePercent,
    double transfersPerHour,
    double unavailableMsPerHour,
    int failedRequests,
    List<Double> seedMeansMs,
    List<Double> seedSavingErrors) {}
