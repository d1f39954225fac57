package io.vantage.cluster;

/** The outcome of a {@link PartitionLog#transfer leadership transfer}. */
public sealed interface TransferOutcome {
  /**
   * The target is now the leader.
   *
   * @param term the new term
   * @param pauseNanos how long requests had to wait
   */
  record Moved(PartitionId partition, ReplicaId from, ReplicaId to, long term, long pauseNanos)
      implements TransferOutcome {}

  /** The target was already the leader, so nothing changed. */
  record AlreadyThere(PartitionId partition, ReplicaId leader, long term)
      implements TransferOutcome {}

  /** The leader did not change, or a replica other than the target won. No update was lost. */
  record Aborted(PartitionId partition, Reason reason, String detail) implements TransferOutcome {}

  /** The reason why a transfer was aborted. */
  enum Reason {
    UNKNOWN_TARGET,
    NO_LEADER,
    TARGET_UNREACHABLE,
    TARGET_LAGS,
    TRANSFER_IN_PROGRESS,
    TARGET_REFUSED,
    OTHER_LEADER,
    TIMEOUT,
    /**
     * The requester may not transfer this leadership, for example because it is no longer SEER's
     * elector, the replica that decides where leaders run.
     */
    REQUEST_REFUSED
  }
}
