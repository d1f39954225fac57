package io.vantage.cluster.raft;

import io.vantage.cluster.FeatureLevel;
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
 * Raises the {@link FeatureLevel} automatically, in the two cases that need no decision by an
 * operator. A new cluster starts at the highest level that its members support, and data partitions
 * follow the system partition. Thread-safe.
 */
final class FeatureLevelUpdater {
  private static final String SUBJECT = "level";
  private static final Duration STARTUP_INTERVAL = Duration.ofMillis(20);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final AtomixCluster cluster;
  private final Set<PartitionId> beingRaised = ConcurrentHashMap.newKeySet();

  FeatureLevelUpdater(AtomixCluster cluster) {
    this.cluster = cluster;
    byte[] supported = {(byte) FeatureLevel.SUPPORTED.number()};
    cluster.messaging.handleInternal(
        SUBJECT, (from, request) -> CompletableFuture.completedFuture(supported));
  }

  /**
   * Raises the level of the partitions that this replica leads, if their level is too low. Then
   * schedules the next check.
   */
  void check() {
    AtomixPartition system = cluster.engine(PartitionId.SYSTEM);
    if (system.replica.rejoin.founded && system.level().isBelow(FeatureLevel.SUPPORTED)) {
      raise(system, () -> supported().thenApply(all -> Collections.min(all.values())));
    }
    for (AtomixPartition log : cluster.partitions.values()) {
      if (log.level().isBelow(system.level())) {
        raise(log, () -> CompletableFuture.completedFuture(system.level()));
      }
    }
    system.thread.schedule(cluster.isOperational() ? INTERVAL : STARTUP_INTERVAL, this::check);
  }

  /**
   * Waits up to a second for a new cluster to get its ID and its initial level. For an existing
   * cluster, it completes at once.
   */
  CompletableFuture<Boolean> awaitInitialization() {
    boolean isNew = cluster.engine(PartitionId.SYSTEM).replica.rejoin.founded;
    return Async.until(
        () ->
            !isNew
                || cluster.partitions.values().stream()
                    .allMatch(FeatureLevelUpdater::isInitialized),
        INTERVAL);
  }

  private static boolean isInitialized(AtomixPartition partition) {
    return partition.replica.voters.hasClusterId()
        && !partition.level().isBelow(FeatureLevel.SUPPORTED);
  }

  private void raise(AtomixPartition log, Supplier<CompletableFuture<FeatureLevel>> target) {
    if (log.isUpToDateLeader() && beingRaised.add(log.id())) {
      var unused =
          target
              .get()
              .thenCompose(log::raiseLevel)
              .whenComplete((done, e) -> beingRaised.remove(log.id()));
    }
  }

  /**
   * Returns the highest supported level of this replica and of every other replica that responds.
   */
  CompletableFuture<Map<ReplicaId, FeatureLevel>> supported() {
    Map<ReplicaId, FeatureLevel> levels = new ConcurrentHashMap<>();
    levels.put(cluster.local(), FeatureLevel.SUPPORTED);
    return Async.allOf(cluster.others().stream().map(id -> requestLevel(id, levels)).toList())
        .thenApply(all -> Map.copyOf(levels));
  }

  private CompletableFuture<?> requestLevel(ReplicaId other, Map<ReplicaId, FeatureLevel> levels) {
    return cluster
        .messaging
        .requestInternal(other, SUBJECT, new byte[0], INTERVAL)
        .thenAccept(response -> levels.put(other, new FeatureLevel(response[0])))
        .exceptionally(error -> null);
  }
}
