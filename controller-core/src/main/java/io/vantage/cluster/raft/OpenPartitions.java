package io.vantage.cluster.raft;

import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.raft.engine.NonVotingRejoin;
import io.vantage.cluster.raft.engine.Peers;
import io.vantage.cluster.raft.engine.ReplicaResources;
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
 * partitions on its disk, or the configured ones if the disk is empty. Later it follows the number
 * that the system partition stores. Thread-safe.
 */
final class OpenPartitions {
  private static final Logger LOG = LoggerFactory.getLogger(OpenPartitions.class);
  private static final long CLOSE_SECONDS = 5;

  final SortedMap<PartitionId, AtomixPartition> all = new ConcurrentSkipListMap<>();

  private final ReplicaResources shared;
  private final Peers peers;
  private final int configured;
  private final Function<PartitionId, AtomixPartition> opener;
  private final List<Consumer<PartitionCount>> countListeners = new ArrayList<>();
  private final List<Consumer<Leadership>> leadershipListeners = new ArrayList<>();

  /** Completes once this replica has opened every partition that existed when it joined. */
  private final CompletableFuture<Void> complete = new CompletableFuture<>();

  private Optional<PartitionCount> stored;
  private volatile Optional<String> conflict = Optional.empty();
  private boolean followed;
  private boolean closed;

  /**
   * Creates the set without opening any partition yet.
   *
   * @param configured the number of data partitions in the settings
   * @param stored the number of data partitions on the disk
   */
  OpenPartitions(
      ReplicaResources shared,
      int configured,
      Optional<PartitionCount> stored,
      Function<PartitionId, AtomixPartition> opener) {
    this.shared = shared;
    this.peers = shared.messaging().peers;
    this.configured = configured;
    this.stored = stored;
    this.opener = opener;
    stored.ifPresent(this::initializeCount);
  }

  /** Opens the files of the partitions that this replica starts with. */
  synchronized void open() {
    if (stored.isPresent()) {
      shared.requireAllPartitions();
    }
    shared.settings().partitions().forEach(id -> all.put(id, opener.apply(id)));
  }

  private void initializeCount(PartitionCount count) {
    peers.initialPartitions = PartitionCount.of(count.initial()).ids();
    if (configured != count.current()) {
      LOG.warn(
          "the setting \"partitions\" is {}, but the cluster has {} data partitions, so the"
              + " setting is ignored. Use \"vantage partition add\" to add one. Partitions cannot be removed",
          configured,
          count.current());
    }
  }

  /** Registers a listener, as described at {@link io.vantage.cluster.Cluster#onPartitionCount}. */
  synchronized void onCount(Consumer<PartitionCount> listener) {
    countListeners.add(listener);
    stored.ifPresent(listener);
  }

  synchronized void onLeadership(Consumer<Leadership> listener) {
    leadershipListeners.add(listener);
    all.values().forEach(partition -> partition.onLeadership(listener));
  }

  /**
   * Returns why this replica's partitions do not match the cluster's. With a mismatch, it would
   * look for app state in the wrong partitions.
   */
  Optional<String> conflict() {
    return conflict;
  }

  /**
   * Opens new partitions from now on as the cluster adds them. The given thread may be blocked.
   *
   * @return a future that completes when every partition that existed when this replica joined is
   *     ready
   */
  CompletableFuture<Void> follow(Executor thread) {
    all.values().forEach(AtomixPartition::ready); // opens their sessions early
    AtomixPartition system = all.get(PartitionId.SYSTEM);
    CompletableFuture<Void> joined = system.ready();
    Runnable reconcile = () -> Async.tryExecute(thread, () -> reconcile(joined));
    peers.onChange(reconcile);
    var unused = system.replica.rejoin.done.thenRun(reconcile);
    return joined
        .thenRun(reconcile)
        .thenCompose(ready -> complete)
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
    int first = stored.orElse(agreed.get()).initial();
    if (first != agreed.get().initial()) {
      conflict =
          Optional.of(
              "its data was created with %d data partitions, but the cluster with %d. Start with an empty data directory, and the other replicas will fill it"
                  .formatted(first, agreed.get().initial()));
      return;
    }
    conflict = Optional.empty();
    try {
      if (stored.isEmpty() || stored.get().current() < agreed.get().current()) {
        boolean neverHad = stored.isPresent() && (followed || !system.wasLost());
        shared.disk().watch(() -> applyCount(agreed.get(), neverHad));
      }
      followed = true;
      if (caughtUp) {
        complete.complete(null);
      }
    } catch (RuntimeException e) {
      conflict = Optional.of("it cannot open a partition: " + e.getMessage());
      LOG.error("cannot open a partition", e);
    }
  }

  /**
   * Stores a new partition count, and opens or closes partitions to match it.
   *
   * @param neverHad whether this replica is sure that it never had the missing partitions. If so,
   *     it votes in them at once. Otherwise it treats them as lost, as it does with an empty disk
   */
  private void applyCount(PartitionCount count, boolean neverHad) {
    List<PartitionId> missing = count.ids().stream().filter(id -> !all.containsKey(id)).toList();
    if (neverHad) {
      missing.forEach(shared::markUnused);
    }
    ReplicaDirectory.store(count, shared.settings().directory());
    missing.forEach(id -> shared.messaging().withhold(id, () -> add(id)));
    if (stored.isEmpty()) {
      initializeCount(count);
    }
    stored = Optional.of(count);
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
    all.put(id, partition);
    partition.start();
    var unused = partition.ready();
    LOG.info("partition {} was added", id);
  }

  /** Stops opening partitions. The caller closes those in {@link #all}. */
  synchronized void stop() {
    closed = true;
    complete.completeExceptionally(new IllegalStateException("the cluster is closed"));
  }
}
