package io.vantage.network.maintenance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.FeatureLevel;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.Async;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes a rolling upgrade by raising the {@link FeatureLevel}. Until then, any replica can be
 * rolled back to the previous release. The leader of the system partition raises the level
 * automatically when all replicas have supported a higher level for {@link #GRACE}, unless the
 * upgrade is on hold.
 */
public final class Upgrade {
  private static final Logger LOG = LoggerFactory.getLogger(Upgrade.class);

  /**
   * The configuration key that puts the upgrade on hold. Its value is the feature level to stay at.
   */
  public static final String KEY = "upgrade-hold";

  /** Time between two calls of {@link #check}. */
  public static final Duration INTERVAL = Duration.ofSeconds(30);

  public static final Duration GRACE = Duration.ofHours(1);

  private final Cluster cluster;
  private final NetworkView view;

  /** The number of consecutive checks in which all replicas supported a higher level. */
  private final AtomicLong readyChecks = new AtomicLong();

  public Upgrade(Cluster cluster, NetworkView view) {
    this.cluster = cluster;
    this.view = view;
  }

  /** Finishes the upgrade if it is due. Call it periodically. It never blocks. */
  public void check() {
    if (!cluster.level().isBelow(FeatureLevel.SUPPORTED) || isHeld(cluster, view)) {
      readyChecks.set(0);
      return;
    }
    var _ =
        cluster
            .supportedLevels()
            .thenCompose(levels -> isDue(levels) ? finish(cluster, false) : completedFuture(null))
            .exceptionally(error -> {
              LOG.warn("the upgrade cannot be finished yet: {}", error.getMessage());
              return null;
            });
  }

  private boolean isDue(Map<ReplicaId, FeatureLevel> levels) {
    if (obstacle(cluster, levels, false).isPresent()) {
      readyChecks.set(0);
      return false;
    }
    return readyChecks.incrementAndGet() > GRACE.dividedBy(INTERVAL)
        && cluster.partition(PartitionId.SYSTEM).isUpToDateLeader();
  }

  /** Returns whether the upgrade is on hold, so that the level rises only on request. */
  public static boolean isHeld(Cluster cluster, NetworkView view) {
    return String.valueOf(cluster.level().number()).equals(view.configuration().get(KEY));
  }

  /** Keeps the current level until {@link #finish} is called. */
  public static CompletableFuture<Receipt> hold(Cluster cluster, Network network) {
    String level = String.valueOf(cluster.level().number());
    return network.change(() -> new NetworkCommand.SetConfiguration(KEY, level));
  }

  /**
   * Raises the level to that of this release, and completes when all partitions have it. It fails
   * with {@link CommandRejectedException} if a replica does not support the level, or if the states
   * of replicas differ.
   *
   * @param force whether to continue although some replicas do not answer
   */
  public static CompletableFuture<Void> finish(Cluster cluster, boolean force) {
    if (!cluster.level().isBelow(FeatureLevel.SUPPORTED)) {
      return completedFuture(null);
    }
    return cluster
        .supportedLevels()
        .thenAccept(levels -> obstacle(cluster, levels, force).ifPresent(Upgrade::refuse))
        .thenCompose(all ->
            Async.allOf(
                cluster.partitions().values().stream().map(Upgrade::requireEqualStates).toList()))
        .thenCompose(equal -> cluster.raiseLevel(FeatureLevel.SUPPORTED))
        .thenCompose(
            raised -> Async.until(() -> !cluster.level().isBelow(FeatureLevel.SUPPORTED), INTERVAL))
        .thenAccept(all -> LOG.info("the cluster is at {}", cluster.level()));
  }

  /**
   * Returns why the replicas cannot be raised to the level of this release, or empty if they can.
   */
  public static Optional<String> obstacle(
      Cluster cluster, Map<ReplicaId, FeatureLevel> levels, boolean force) {
    List<String> obstacles = new ArrayList<>();
    for (ReplicaId replica : cluster.ids()) {
      FeatureLevel level = levels.get(replica);
      if (level == null && !force) {
        obstacles.add(replica + " does not answer");
      } else if (level != null && level.isBelow(FeatureLevel.SUPPORTED)) {
        obstacles.add(replica + " still runs an older release");
      }
    }
    return obstacles.stream().reduce((a, b) -> a + ". " + b);
  }

  private static CompletableFuture<Void> requireEqualStates(PartitionLog log) {
    return log.compareStates()
        .thenAccept(hashes -> {
          if (!hashes.areEqual()) {
            refuse("the states of partition " + log.id() + " differ. See 'vantage alarm list'");
          }
        });
  }

  private static void refuse(String reason) {
    throw new CommandRejectedException("cannot raise the level: " + reason);
  }
}
