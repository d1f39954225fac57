package io.vantage.seer.placement;

import io.vantage.annotation.PublicApi;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;

/**
 * The commit delay of one request, measured at its source, which is the replica where the request
 * entered the cluster (paper, section III-A).
 *
 * @param leader the leader of the partition when the request was answered
 * @param atMillis when the source learned of the commit, on the reader's clock. In a telemetry
 *     message, it is the age instead.
 * @param delayMillis the time from the request's arrival at the source until the commit was known
 *     there
 */
@PublicApi
public record CommitReport(
    PartitionId partition, ReplicaId leader, double atMillis, double delayMillis) {
  /** Returns whether the delay and the time are possible. */
  public boolean isValid() {
    return delayMillis >= 0 && delayMillis <= Observation.MAX_MILLIS && Double.isFinite(atMillis);
  }

  /**
   * Converts {@code atMillis} from a time to an age for sending, or from an age to a time after
   * receiving.
   */
  public CommitReport swapTimeAndAge(double nowMillis) {
    return new CommitReport(partition, leader, nowMillis - atMillis, delayMillis);
  }
}
