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
 * The partitions that a replica has open: at first those on its disk, or the configured ones if
 * that is empty; then those that the system partition counts (ADR 41). Thread-safe.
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

  /** Completes when all partitions are open that the cluster had when this replica joined. */
  private final CompletableFuture<Void> complete = new CompletableFuture<>();

  private Optional<PartitionCount> stored;
  private volatile Optional<String> conflict = Optional.empty();
  private boolean followed;
  private boolean closed;

  /**
   * @param configured the number in the settings
   * @param stored the number on the disk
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
    stored.ifPresent(this::learn);
  }

  /** Opens the files of the partitions that this replica starts with. */
  synchronized void open() {
    if (stored.isPresent()) {
      shared.requireNothingLost();
    }
    shared.settings().partitions().forEach(id -> all.put(id, opener.apply(id)));
  }

  private void learn(PartitionCount count) {
    peers.firstPartitions = PartitionCount.of(count.first()).ids();
    if (configured != count.now()) {
      LOG.warn(
          "the setting \"partitions\" means {}, but the cluster has {} data partitions, and that"
              + " counts. \"vantage partition add\" adds one; none can be removed",
          configured,
          count.now());
    }
  }

  /** See {@link io.vantage.cluster.Cluster#onPartitionCount}. */
  synchronized void onCount(Consumer<PartitionCount> listener) {
    countListeners.add(listener);
    stored.ifPresent(listener);
  }

  synchronized void onLeadership(Consumer<Leadership> listener) {
    leadershipListeners.add(listener);
    all.values().forEach(partition -> partition.onLeadership(listener));
  }

  /** Returns why this replica would look for the state of apps in the wrong partitions. */
  Optional<String> conflict() {
    return conflict;
  }

  /**
   * Follows the cluster's partitions from now on, on a thread that may block.
   *
   * @return completes when all are ready that the cluster had when this replica joined
   */
  CompletableFuture<Void> follow(Executor thread) {
    all.values().forEach(AtomixPartition::ready); // they prepare their sessions meanwhile
    AtomixPartition system = all.get(PartitionId.SYSTEM);
    CompletableFuture<Void> joined = system.ready();
    Runnable look = () -> Async.tryExecute(thread, () -> look(joined));
    peers.onChange(look);
    var unused = system.replica.rejoin.done.thenRun(look);
    return joined
        .thenRun(look)
        .thenCompose(ready -> complete)
        .thenCompose(
            open -> Async.allOf(all.values().stream().map(AtomixPartition::ready).toList()));
  }

  private synchronized void look(CompletableFuture<Void> joined) {
    NonVotingRejoin system = all.get(PartitionId.SYSTEM).replica.rejoin;
    // In this order: with an empty disk, what a replica has heard before it may vote can be stale.
    boolean caughtUp = joined.isDone();
    Optional<PartitionCount> told =
        closed || !system.done.isDone() ? Optional.empty() : peers.agreedPartitions();
    if (told.isEmpty()) {
      return;
    }
    int first = stored.orElse(told.get()).first();
    if (first != told.get().first()) {
      conflict =
          Optional.of(
              "its data began with %d data partitions, but the cluster with %d; with an empty data directory, the others fill it again"
                  .formatted(first, told.get().first()));
      return;
    }
    conflict = Optional.empty();
    try {
      if (stored.isEmpty() || stored.get().now() < told.get().now()) {
        boolean neverHad = stored.isPresent() && (followed || !system.wasLost());
        shared.disk().watch(() -> change(told.get(), neverHad));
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
   * @param neverHad whether this replica is sure that it has not had the missing partitions before.
   *     If so, it votes in them at once; else they count as lost, like those of an empty disk
   */
  private void change(PartitionCount count, boolean neverHad) {
    List<PartitionId> missing = count.ids().stream().filter(id -> !all.containsKey(id)).toList();
    if (neverHad) {
      missing.forEach(shared::markUnused);
    }
    ReplicaDirectory.store(count, shared.settings().directory());
    missing.forEach(id -> shared.messaging().withhold(id, () -> add(id)));
    if (stored.isEmpty()) {
      learn(count);
    }
    stored = Optional.of(count);
    countListeners.forEach(listener -> listener.accept(count));
    for (PartitionId id : missing) {
      leadershipListeners.forEach(all.get(id)::onLeadership);
    }
    // Only the settings had these, so that their logs are empty.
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

  /** Opens no more; the caller closes {@link #all}. */
  synchronized void stop() {
    closed = true;
    complete.completeExceptionally(new IllegalStateException("the cluster is closed"));
  }
}
