package io.vantage.cluster.raft.atomix;

/**
 * What a heartbeat says about one partition of its sender. It takes the place of Raft's empty
 * append and of its response, so that an idle partition sends nothing itself (ADR 66).
 *
 * @param log what the sender's disk holds
 * @param receiverCommitted the last committed index that the sender knows to have been on the
 *     receiver's disk, which reveals a disk that was rolled back
 * @param admitted whether the sender may vote, see {@link NonVotingRejoin}
 * @param hasHistory whether the sender's disk shows that some partition has had a leader
 * @param voters the version of the sender's {@link VoterList}
 */
public record PartitionStatus(
    Role role,
    long term,
    Log log,
    long receiverCommitted,
    boolean admitted,
    boolean hasHistory,
    VoterList.Version voters,
    Voters.Standing standing) {

  /** What the sender is to the receiver in this term. */
  enum Role {
    LEADER,
    FOLLOWER,

    /** The sender neither leads nor follows the receiver, or its thread or its disk hangs. */
    NONE
  }

  /**
   * The end of a log on the disk. After a crash, a disk may have a snapshot but no entries.
   *
   * @param lastIndex the last index in the log, or else in the snapshot
   * @param lastTerm the term of the last entry, or 0 if the log is empty
   * @param committed the last of these indexes that is known to be committed
   */
  record Log(long lastIndex, long lastTerm, long committed) {}
}
