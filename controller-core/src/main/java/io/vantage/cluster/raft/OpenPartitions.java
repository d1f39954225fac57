package io.vantage.cluster.raft;

import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.raft.atomix.NonVotingRejoin;
import io.vantage.cluster.raft.atomix.Peers;
import io.vantage.cluster.raft.atomix.ReplicaResources;
import io.vantage.concurrent.Async;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the right set of partitions open on this replica (ADR 41). At start, these are the
 * partitions on its disk, or the configured ones if the disk is empty. Later, this class opens
 * further partitions whenever the partition count in the system partition grows. Thread-safe.
 */
final class OpenPartitions {
  private static final Logger LOG = LoggerFactory.getLogger(OpenPartitions.class);
  private static final long CLOSE_SECONDS = 5;

  final SortedMap<PartitionId, AtomixPartition> all = new ConcurrentSkipListMap<>();

  private final ReplicaResources shared;
  private final Peers peers;
  private final int configuredCount;
  private final Function<PartitionId, AtomixPartition> opener;
  private final List<Consumer<PartitionCount>> countListeners = new ArrayList<>();
  private final List<Consumer<Leadership>> leadershipListeners = new ArrayList<>();

  /** Completes once this replica has opened every partition that existed when it joined. */
  private final CompletableFuture<Void> allOpened = new CompletableFuture<>();

  private Optional<PartitionCount> storedCount;
  private volatile Optional<String> conflict = Optional.empty();

  /** Whether this process has already compared its partitions with the cluster's. */
  private boolean hasReconciled;

  private boolean closed;

  /**
   * Creates the set without opening any partition yet.
   *
   * @param configuredCount the number of data partitions in the settings
   * @param storedCount the number of data partitions on the disk
   */
  OpenPartitions(
      ReplicaResources shared,
      int configuredCount,
      Optional<PartitionCount> storedCount,
      Function<PartitionId, AtomixPartition> opener) {
    this.shared = shared;
    this.peers = shared.messaging().peers;
    this.configuredCount = configuredCount;
    this.storedCount = storedCount;
    this.opener = opener;
    storedCount.ifPresent(this::warnIfSettingDiffers);
  }

  /** Opens the files of the partitions that this replica starts with. */
  synchronized void open() {
    shared.checkHistory(storedCount);
    shared.settings().partitions().forEach(id -> all.put(id, opener.apply(id)));
  }

  private void warnIfSettingDiffers(PartitionCount count) {
    if (configuredCount != count.current()) {
      LOG.warn(
          "the setting \"partitions\" is {}, but the cluster has {} data partitions, so the"
              + " setting is ignored. Use \"vantage partition add\" to add one. Partitions cannot be removed",
          configuredCount,
          count.current());
    }
  }

  /** Registers a listener, as described at {@link io.vantage.cluster.Cluster#onPartitionCount}. */
  synchronized void onCount(Consumer<PartitionCount> listener) {
    countListeners.add(listener);
    storedCount.ifPresent(listener);
  }

  synchronized void onLeadership(Consumer<Leadership> listener) {
    leadershipListeners.add(listener);
    all.values().forEach(partition -> partition.onLeadership(listener));
  }

  /**
   * Returns why this replica's partitions do not match the cluster's. With a mismatch, the replica
   * would look for app state in the wrong partitions.
   */
  Optional<String> conflict() {
    return conflict;
  }

  /**
   * Starts to open new partitions whenever the cluster adds them.
   *
   * @param thread the thread that opens them, which may block on the disk
   * @return a future that completes when every partition that existed when this replica joined is
   *     ready
   */
  CompletableFuture<Void> follow(Executor thread) {
    AtomixPartition system = all.get(PartitionId.SYSTEM);
    CompletableFuture<Void> joined = system.ready();
    Runnable reconcile = () -> Async.tryExecute(thread, () -> reconcile(joined));
    peers.onChange(reconcile);
    var _ = system.replica.rejoin.done.thenRun(reconcile);
    return joined
        .thenRun(reconcile)
        .thenCompose(ready -> allOpened)
        .thenCompose(
            open -> Async.allOf(all.values().stream().map(AtomixPartition::ready).toList()));
  }

  private synchronized void reconcile(CompletableFuture<Void> joined) {
    NonVotingRejoin system = all.get(PartitionId.SYSTEM).replica.rejoin;
    // Read the partition count only after this replica may vote. Before that, a replica with an
    // empty disk may have received a stale count.
    boolean caughtUp = joined.isDone();
    Optional<PartitionCount> agreed =
        closed || !system.done.isDone() ? Optional.empty() : peers.agreedPartitions();
    if (agreed.isEmpty()) {
      return;
    }
    int initialCount = storedCount.orElse(agreed.get()).initial();
    if (initialCount != agreed.get().initial()) {
      conflict =
          Optional.of(
              "its data was created with %d data partitions, but the cluster with %d. Start with an empty data directory, and the other replicas will fill it"
                  .formatted(initialCount, agreed.get().initial()));
      return;
    }
    conflict = Optional.empty();
    try {
      if (storedCount.isEmpty() || storedCount.get().current() < agreed.get().current()) {
        boolean areNewToThisReplica =
            storedCount.isPresent() && (hasReconciled || !system.wasDiskLost());
        shared.disk().watch(() -> applyCount(agreed.get(), areNewToThisReplica));
      }
      hasReconciled = true;
      if (caughtUp) {
        allOpened.complete(null);
      }
    } catch (RuntimeException e) {
      conflict = Optional.of("it cannot open a partition: " + e.getMessage());
      LOG.error("cannot open a partition", e);
    }
  }

  /**
   * Stores a new partition count, and opens or closes partitions to match it.
   *
   * @param areNewToThisReplica true if the missing partitions certainly never existed on this
   *     replica, which may then vote in them at once. If false, their data counts as lost, as with
   *     an empty disk
   */
  private void applyCount(PartitionCount count, boolean areNewToThisReplica) {
    List<PartitionId> missing = count.ids().stream().filter(id -> !all.containsKey(id)).toList();
    if (areNewToThisReplica) {
      missing.forEach(shared::markUnused);
    }
    ReplicaDirectory.store(count, shared.settings().directory());
    missing.forEach(id -> shared.messaging().openPartition(id, () -> add(id)));
    if (storedCount.isEmpty()) {
      warnIfSettingDiffers(count);
    }
    storedCount = Optional.of(count);
    countListeners.forEach(listener -> listener.accept(count));
    for (PartitionId id : missing) {
      leadershipListeners.forEach(all.get(id)::onLeadership);
    }
    // These partitions existed only in the settings, so their logs are empty.
    for (PartitionId id : List.copyOf(all.tailMap(count.next()).keySet())) {
      all.remove(id).close().orTimeout(CLOSE_SECONDS, TimeUnit.SECONDS).join();
    }
  }

  private void add(PartitionId id) {
    AtomixPartition partition = opener.apply(id);
    partition.start();
    all.put(id, partition); // Heartbeats reach it from now on.
    var _ = partition.ready();
    LOG.info("partition {} was added", id);
  }

  /** Stops opening partitions. The caller closes those in {@link #all}. */
  synchronized void stop() {
    closed = true;
    allOpened.completeExceptionally(new IllegalStateException("the cluster is closed"));
  }
}
