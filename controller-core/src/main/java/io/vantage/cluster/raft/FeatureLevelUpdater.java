package io.vantage.cluster.raft;

import io.vantage.cluster.FeatureLevel;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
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
  private static final Rpc<Rpc.Empty, FeatureLevel> SUPPORTED_LEVEL =
      Rpc.of("level", Rpc.Empty.class, FeatureLevel.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final AtomixCluster cluster;
  private final Set<PartitionId> beingRaised = ConcurrentHashMap.newKeySet();

  FeatureLevelUpdater(AtomixCluster cluster) {
    this.cluster = cluster;
    SUPPORTED_LEVEL.serve(
        cluster.messaging.raft,
        (from, empty) -> CompletableFuture.completedFuture(FeatureLevel.SUPPORTED));
  }

  /** Checks the levels whenever a leader or the level of the system partition changes. */
  void start() {
    cluster.onLeadership(leadership -> check());
    cluster.engine(PartitionId.SYSTEM).onLevel(this::check);
  }

  /** Raises the level of the partitions that this replica leads, if their level is too low. */
  private void check() {
    AtomixPartition system = cluster.engine(PartitionId.SYSTEM);
    if (system.replica.rejoin.founded && system.level().isBelow(FeatureLevel.SUPPORTED)) {
      raise(system, () -> supported().thenApply(all -> Collections.min(all.values())));
    }
    for (AtomixPartition log : cluster.partitions.values()) {
      if (log.level().isBelow(system.level())) {
        raise(log, () -> CompletableFuture.completedFuture(system.level()));
      }
    }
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
      var _ =
          target
              .get()
              .thenCompose(log::raiseLevel)
              .whenComplete((done, error) -> {
                beingRaised.remove(log.id());
                // It may have failed, or the system partition may have gone on meanwhile.
                if (log.level().isBelow(FeatureLevel.SUPPORTED)) {
                  log.thread.schedule(INTERVAL, this::check);
                }
              });
    }
  }

  /**
   * Returns the highest supported level of this replica and of every other replica that responds.
   */
  CompletableFuture<Map<ReplicaId, FeatureLevel>> supported() {
    return Async.gather(cluster.ids(), this::supportedBy).thenApply(Map::copyOf);
  }

  private CompletableFuture<FeatureLevel> supportedBy(ReplicaId replica) {
    return replica.equals(cluster.local())
        ? CompletableFuture.completedFuture(FeatureLevel.SUPPORTED)
        : SUPPORTED_LEVEL.call(cluster.messaging.raft, replica, Rpc.EMPTY, INTERVAL);
  }
}
