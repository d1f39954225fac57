package io.vantage.seer.placement;

import io.vantage.annotation.PublicApi;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;

/** A decision about the leadership of a partition, with its reason. */
@PublicApi
public sealed interface Decision {
  PartitionId partition();

  /** Returns the reason, as one sentence for users. */
  String reason();

  /** Keeps the leader. */
  record Stay(PartitionId partition, String reason) implements Decision {}

  /**
   * Transfers leadership to a replica that is expected to serve better.
   *
   * @param expectedGainMillis expected reduction of the mean response time per request
   */
  record Move(
      PartitionId partition, ReplicaId from, ReplicaId to, double expectedGainMillis, String reason)
      implements Decision {

    /** Returns the reason of a takeover from a sick leader, for which no gain is predicted. */
    public static String takeoverReason(ReplicaId sick) {
      return sick + " was sick, so another replica took over";
    }
  }

  /** Transfers leadership for a short time, to measure how well a replica performs as leader. */
  record Explore(PartitionId partition, ReplicaId from, ReplicaId to, String reason)
      implements Decision {}
}
