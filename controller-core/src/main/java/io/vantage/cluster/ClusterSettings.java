package io.vantage.cluster;

import static com.google.common.base.Preconditions.checkArgument;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The settings that a replica needs to join the cluster. Every replica of a cluster needs the same
 * {@link Limits}.
 *
 * @param local this replica, one of {@code members}
 * @param members the initial members of a new cluster. An existing cluster stores its members, and
 *     uses this list only to find their addresses
 * @param joins whether this replica waits to be added to an existing cluster, instead of forming a
 *     new one
 * @param dataPartitions the number of data partitions of a new cluster. An existing cluster uses
 *     its stored number
 * @param directory the directory of this replica's logs, which only one process may use at a time
 */
public record ClusterSettings(
    ReplicaId local,
    List<Replica> members,
    boolean joins,
    int dataPartitions,
    Path directory,
    Timing timing,
    Limits limits) {

  public ClusterSettings {
    members = List.copyOf(members);
    Set<ReplicaId> ids = new HashSet<>();
    for (Replica member : members) {
      checkArgument(ids.add(member.id()), "replica %s is listed twice", member.id());
    }
    checkArgument(ids.contains(local), "replica %s is not among the replicas %s", local, ids);
    checkArgument(
        dataPartitions >= 0 && dataPartitions <= PartitionCount.MAX,
        "data partitions must be 0..%s, not %s",
        PartitionCount.MAX,
        dataPartitions);
  }

  public ClusterSettings withDataPartitions(int number) {
    return new ClusterSettings(local, members, joins, number, directory, timing, limits);
  }

  /** Returns the IDs of the members. */
  public List<ReplicaId> ids() {
    return members.stream().map(Replica::id).toList();
  }

  /** Returns every partition, {@link PartitionId#SYSTEM} first. */
  public List<PartitionId> partitions() {
    return Stream.concat(
            Stream.of(PartitionId.SYSTEM),
            IntStream.rangeClosed(1, dataPartitions).mapToObj(PartitionId::data))
        .toList();
  }

  /**
   * The timeouts and intervals of the Raft layer.
   *
   * @param election the election timeout. A follower starts an election if it has not heard from
   *     its leader for between one and two election timeouts
   * @param heartbeat the interval between a replica's heartbeats to each other replica
   * @param peer the timeout of a Raft request between replicas. It must be longer than a round
   *     trip. It is shorter than {@code election}, so that a lost request is soon repeated
   * @param command the time after which an unanswered batch of updates is resent. It doubles with
   *     each attempt, up to {@link #maxResponseWait}
   * @param proposal the timeout of {@link PartitionLog#propose}
   */
  public record Timing(
      Duration election, Duration heartbeat, Duration peer, Duration command, Duration proposal) {

    public Timing {
      checkArgument(
          heartbeat.toMillis() >= 10 && election.compareTo(heartbeat.multipliedBy(3)) >= 0,
          "heartbeat (%s) must be at least 10 ms and at most a third of the election timeout (%s)",
          heartbeat,
          election);
    }

    /** Returns timing that suits the given election timeout and heartbeat. */
    public static Timing of(int electionMillis, int heartbeatMillis) {
      return new Timing(
          Duration.ofMillis(electionMillis),
          Duration.ofMillis(heartbeatMillis),
          Duration.ofMillis(Math.max(electionMillis / 2, 50)),
          Duration.ofMillis(Math.max(electionMillis, 300)),
          Duration.ofMillis(Math.max(10_000L, 8L * electionMillis)));
    }

    /** Returns the longest wait for the response to a batch. */
    public Duration maxResponseWait() {
      return command.multipliedBy(4);
    }

    /**
     * Returns a copy with another proposal timeout. The command timeout is capped at that timeout.
     */
    public Timing withProposal(Duration timeout) {
      Duration resend = command.compareTo(timeout) < 0 ? command : timeout;
      return new Timing(election, heartbeat, peer, resend, timeout);
    }
  }

  /**
   * The size limits of queues and files.
   *
   * @param queuedUpdates the maximum number of waiting and in-flight updates, per partition and
   *     replica
   * @param entryBytes the maximum size of a log entry. An update must be at least {@link
   *     #UPDATE_OVERHEAD} bytes smaller
   * @param segmentBytes the size of a log file. With small files, a new leader starts sooner
   * @param compactBytes the log size per partition that forces a snapshot. Normally a snapshot is
   *     taken much earlier, at one sixteenth of this size
   */
  public record Limits(int queuedUpdates, int entryBytes, int segmentBytes, long compactBytes) {
    /** Bytes of an entry that are not available to an update. */
    public static final int UPDATE_OVERHEAD = 1024;

    public Limits {
      checkArgument(queuedUpdates >= 1, "queued updates must be positive, not %s", queuedUpdates);
      checkArgument(
          entryBytes >= 4096 && entryBytes <= segmentBytes / 2,
          "entry size must be 4096 to half the segment size (%s), not %s",
          segmentBytes,
          entryBytes);
      checkArgument(
          compactBytes >= segmentBytes,
          "compaction size must be at least the segment size (%s)",
          segmentBytes);
    }

    public static Limits defaults() {
      return new Limits(20_000, 64 << 10, 256 << 10, 4L << 20);
    }

    /** Returns the bytes of an entry that are available to its updates. */
    public int updateBytes() {
      return entryBytes - UPDATE_OVERHEAD;
    }
  }
}
