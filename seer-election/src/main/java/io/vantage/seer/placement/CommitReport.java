package io.vantage.seer.placement;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;

/**
 * The commit delay of one request, measured on the clock of its source, the replica where it
 * entered (paper, section III).
 *
 * @param leader leader of the partition when the request was answered
 * @param atMillis when the source learned of the commit, on the reader's clock; in a message, how
 *     long ago that was
 * @param delayMillis time from the request's arrival at the source until then
 */
public record CommitReport(
    PartitionId partition, ReplicaId leader, double atMillis, double delayMillis) {
  /** Returns whether the delay and the time are possible. */
  public boolean isValid() {
    return delayMillis >= 0 && delayMillis <= Observation.MAX_MILLIS && Double.isFinite(atMillis);
  }

  /** Replaces the time by the age, or the other way round. */
  public CommitReport converted(double nowMillis) {
    return new CommitReport(partition, leader, nowMillis - atMillis, delayMillis);
  }
}
