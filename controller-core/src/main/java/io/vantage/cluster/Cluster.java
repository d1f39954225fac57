package io.vantage.cluster;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A replica's cluster: members, one {@link PartitionLog} per partition, and messaging. */
public interface Cluster extends AutoCloseable {
  ReplicaId local();

  /**
   * Returns the members at this moment, in the order in which they were added. They include one
   * that joins or leaves, and always this replica.
   */
  List<Replica> members();

  /** Returns the members as the cluster stores them, and their change in progress. */
  Roster roster();

  /** Returns why this replica takes no part in the cluster, such as that it was removed. */
  Optional<String> exclusion();

  /**
   * Sets what this replica needs besides the logs before it has joined, and another one may leave
   * in its place. The condition is checked on any thread, and must not block.
   */
  void joinOnlyIf(BooleanSupplier condition);

  /**
   * Begins a change of members, or cancels the one in progress. Completes when a majority knows of
   * it; the cluster then finishes it by itself, which {@link #roster} shows. Repeating a change has
   * no further effect. Fails with {@link MemberChangeException} if it is refused, and with {@link
   * java.util.concurrent.TimeoutException} if the outcome is unknown.
   */
  CompletableFuture<Void> changeMembers(MemberChange change);

  /** Returns the IDs of all members, in the same order. */
  default List<ReplicaId> ids() {
    return members().stream().map(Replica::id).toList();
  }

  /** Returns all members except this replica. */
  default List<ReplicaId> others() {
    return ids().stream().filter(id -> !id.equals(local())).toList();
  }

  /** Returns every partition, {@link PartitionId#SYSTEM} first; the map shows later ones too. */
  SortedMap<PartitionId, PartitionLog> partitions();

  /**
   * Returns the log of a partition.
   *
   * @throws IllegalArgumentException if there is no such partition; the message lists those that
   *     exist
   */
  PartitionLog partition(PartitionId id);

  /**
   * Adds the next data partition, whose voters are the members. Completes when it serves here; the
   * cluster finishes it by itself once a majority knows of it. Repeating it has no further effect.
   * Fails like {@link #changeMembers}.
   */
  CompletableFuture<Void> addPartition(PartitionId id);

  /**
   * Registers a listener for the number of data partitions; it must not block. It is called once
   * the number is known, which an empty disk must learn from the others, and after each change.
   * Until then, {@link #partitions} has the configured ones.
   */
  void onPartitionCount(Consumer<PartitionCount> listener);

  /** Calls {@link PartitionLog#onLeadership} of every partition, including later ones. */
  void onLeadership(Consumer<Leadership> listener);

  ClusterMessaging messaging();

  /** Returns the level that all partitions have reached on this replica. */
  default Level level() {
    return Collections.min(partitions().values().stream().map(PartitionLog::level).toList());
  }

  /** Asks all members for the highest level that they support; leaves out those that are silent. */
  CompletableFuture<Map<ReplicaId, Level>> supportedLevels();

  /**
   * Raises the level of the system partition; the other partitions follow. This cannot be undone,
   * and members that do not support the level stop.
   */
  CompletableFuture<Void> raiseLevel(Level level);

  /**
   * Sends a request to all other members. Completes when a majority of the cluster, including this
   * replica, has responded, or when no response is outstanding.
   *
   * @return whether a member has responded, for those where this is known by then
   */
  default CompletableFuture<Map<ReplicaId, Boolean>> askMajority(
      String subject, byte[] payload, Duration deadline) {
    CompletableFuture<Map<ReplicaId, Boolean>> done = new CompletableFuture<>();
    Map<ReplicaId, Boolean> known = new ConcurrentHashMap<>();
    List<ReplicaId> others = others();
    for (ReplicaId id : others) {
      messaging()
          .request(id, subject, payload, deadline)
          .whenComplete(
              (response, error) -> {
                known.put(id, error == null);
                int responded = 1 + Collections.frequency(known.values(), true);
                if (2 * responded > members().size() || known.size() == others.size()) {
                  done.complete(Map.copyOf(known));
                }
              });
    }
    return others.isEmpty() ? CompletableFuture.completedFuture(Map.of()) : done;
  }

  /**
   * Joins the cluster. Completes when this replica knows a leader of every partition and has
   * applied everything committed before it joined. Must be called once.
   */
  CompletableFuture<Void> start();

  /**
   * Returns whether {@link #start} has completed and no partition has a {@link
   * PartitionLog#fault()}. Otherwise the state of this replica may be stale.
   */
  boolean isUpToDate();

  /** Leaves the cluster and closes all files. Blocks for a bounded time. */
  @Override
  void close();
}
