package io.vantage.cluster.raft;

import io.vantage.cluster.Level;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.Async;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The raises of the {@link Level} that need no decision: a new cluster begins at the highest level
 * that its members support, and data partitions follow the system partition. Thread-safe.
 */
final class Levels {
  private static final String SUBJECT = "level";
  private static final Duration SOON = Duration.ofMillis(20);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final AtomixCluster cluster;
  private final Set<PartitionId> raising = ConcurrentHashMap.newKeySet();

  Levels(AtomixCluster cluster) {
    this.cluster = cluster;
    byte[] supported = {(byte) Level.SUPPORTED.number()};
    cluster.messaging.handleInternal(
        SUBJECT, (from, question) -> CompletableFuture.completedFuture(supported));
  }

  /** Raises what this replica leads and may raise, now and from time to time. */
  void look() {
    AtomixPartition system = cluster.engine(PartitionId.SYSTEM);
    if (system.replica.rejoin.founded && system.level().isBelow(Level.SUPPORTED)) {
      raise(system, () -> supported().thenApply(all -> Collections.min(all.values())));
    }
    for (AtomixPartition log : cluster.partitions.values()) {
      if (log.level().isBelow(system.level())) {
        raise(log, () -> CompletableFuture.completedFuture(system.level()));
      }
    }
    system.thread.schedule(cluster.isUpToDate() ? PAUSE : SOON, this::look);
  }

  /** Completes when a new cluster has its level, after a moment at most; at once in any other. */
  CompletableFuture<Boolean> awaitFirst() {
    boolean isNew = cluster.engine(PartitionId.SYSTEM).replica.rejoin.founded;
    return Async.until(() -> !isNew || !cluster.level().isBelow(Level.SUPPORTED), PAUSE);
  }

  private void raise(AtomixPartition log, Supplier<CompletableFuture<Level>> target) {
    if (log.isSettledLeader() && raising.add(log.id())) {
      var unused =
          target.get().thenCompose(log::raise).whenComplete((done, e) -> raising.remove(log.id()));
    }
  }

  /** Returns the highest level of this replica, and of every other one that answers. */
  CompletableFuture<Map<ReplicaId, Level>> supported() {
    Map<ReplicaId, Level> levels = new ConcurrentHashMap<>();
    levels.put(cluster.local(), Level.SUPPORTED);
    return Async.allOf(cluster.others().stream().map(id -> ask(id, levels)).toList())
        .thenApply(all -> Map.copyOf(levels));
  }

  private CompletableFuture<?> ask(ReplicaId other, Map<ReplicaId, Level> levels) {
    return cluster
        .messaging
        .requestInternal(other, SUBJECT, new byte[0], PAUSE)
        .thenAccept(answer -> levels.put(other, new Level(answer[0])))
        .exceptionally(error -> null);
  }
}
