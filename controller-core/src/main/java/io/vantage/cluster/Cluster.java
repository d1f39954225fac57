package io.vantage.cluster;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A replica's view of the cluster: its members, one {@link PartitionLog} per partition, and
 * messaging between replicas.
 */
public interface Cluster extends AutoCloseable {
  /**
   * The version of everything in a data directory, including the records of the state machines. A
   * replica refuses a directory of another version, and leaves it untouched.
   */
  int DATA_FORMAT = 4;

  ReplicaId local();

  /**
   * Returns the current members, in the order in which they were added. The list includes a replica
   * that is joining or leaving, and it always includes this replica.
   */
  List<Replica> members();

  /** Returns the stored membership, including any change in progress. */
  ClusterMembership membership();

  /** Returns why this replica is excluded from the cluster, for example because it was removed. */
  Optional<String> exclusionReason();

  /**
   * Sets an extra condition that this replica must meet, in addition to having current logs, before
   * it counts as joined. If this replica replaces another one, the old replica leaves only after
   * that. The condition is checked on any thread and must not block.
   */
  void joinOnlyIf(BooleanSupplier condition);

  /**
   * Starts a membership change, or cancels the one in progress. The future completes when a
   * majority and this replica know of the change. The cluster then finishes the change by itself,
   * and {@link #membership} shows the progress. Repeating a change has no further effect.
   *
   * <p>The future fails with {@link MemberChangeException} if the change is refused, and with
   * {@link java.util.concurrent.TimeoutException} if the outcome is unknown.
   */
  CompletableFuture<Void> changeMembers(MemberChange change);

  /** Returns the IDs of all members, in the order of {@link #members}. */
  default List<ReplicaId> ids() {
    return members().stream().map(Replica::id).toList();
  }

  /** Returns all members except this replica. */
  default List<ReplicaId> others() {
    return ids().stream().filter(id -> !id.equals(local())).toList();
  }

  /**
   * Returns every partition, {@link PartitionId#SYSTEM} first. The map is a live view, so it also
   * shows partitions that are added later.
   */
  SortedMap<PartitionId, PartitionLog> partitions();

  /**
   * Returns the log of a partition.
   *
   * @throws IllegalArgumentException if there is no such partition
   */
  PartitionLog partition(PartitionId id);

  /**
   * Adds the next data partition, with the current members as its voters. The future completes when
   * the partition is usable on this replica, and fails like {@link #changeMembers}. Once a majority
   * knows of the partition, the cluster finishes adding it by itself. Repeating the call has no
   * further effect.
   */
  CompletableFuture<Void> addPartition(PartitionId id);

  /**
   * Registers a listener for the number of data partitions. The listener must not block. It is
   * called as soon as the number is known, and after each change.
   *
   * <p>A replica with an empty disk first has to learn the number from the other replicas. Until
   * then, {@link #partitions} returns the configured partitions.
   */
  void onPartitionCount(Consumer<PartitionCount> listener);

  /**
   * Registers a {@linkplain PartitionLog#onLeadership leadership listener} with every partition,
   * including partitions that are added later.
   */
  void onLeadership(Consumer<Leadership> listener);

  ClusterMessaging messaging();

  /**
   * Returns which running replicas cannot reach each other. A cut shows after about three seconds.
   */
  Connectivity connectivity();

  /** Registers a listener for changes of {@link #connectivity}. It must not block. */
  void onConnectivity(Runnable listener);

  /** Returns whether another replica has echoed a heartbeat of the last second or two. */
  boolean reaches(ReplicaId other);

  /** Returns a sentence that says so if another replica runs, but has another protocol version. */
  Optional<String> incompatibility(ReplicaId other);

  /**
   * Returns how far another replica's clock is ahead, to about a second, or 0 if that is unknown.
   */
  Duration clockOffset(ReplicaId other);

  /**
   * Returns the round trips to the other replicas that heartbeats have measured since the last
   * call. Only those of the last few seconds are kept.
   */
  Map<ReplicaId, RoundTrips> takeRoundTrips();

  /**
   * Returns the delay that is nearest to the given one and ends shortly before a heartbeat. A
   * periodic task that waits this long can {@linkplain Rpc#piggyback attach} its results while they
   * are fresh.
   */
  Duration alignWithHeartbeat(Duration delay);

  /**
   * Returns how long this replica's disk has lately needed to flush a log. A short stall does not
   * count, and the time keeps growing while the disk hangs.
   */
  Duration flushTime();

  /** Returns the {@link FeatureLevel} that all partitions have reached on this replica. */
  default FeatureLevel level() {
    return Collections.min(partitions().values().stream().map(PartitionLog::level).toList());
  }

  /**
   * Asks all members for the highest feature level that they support. Members that do not respond
   * are missing from the result.
   */
  CompletableFuture<Map<ReplicaId, FeatureLevel>> supportedLevels();

  /**
   * Raises the feature level of the system partition. The other partitions follow automatically.
   * This cannot be undone, and members that do not support the level stop.
   */
  CompletableFuture<Void> raiseLevel(FeatureLevel level);

  /**
   * Joins the cluster. Completes when this replica knows a leader of every partition and has
   * applied everything committed before it joined. Must be called once.
   */
  CompletableFuture<Void> start();

  /**
   * Returns whether {@link #start} has completed, this replica is not excluded from the cluster,
   * and no partition has a {@link PartitionLog#fault()}. An operational replica can still
   * {@linkplain PartitionLog#lags lag} for a while. If this is false, the state of this replica may
   * be stale.
   */
  boolean isOperational();

  /** Leaves the cluster and closes all files. Blocks for a bounded time. */
  @Override
  void close();
}
