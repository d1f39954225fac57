package io.vantage.server.rest;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.FeatureLevel;
import io.vantage.cluster.ReplicaId;
import io.vantage.network.Network;
import io.vantage.network.maintenance.Upgrade;
import io.vantage.server.admin.Await;
import io.vantage.server.api.Commit;
import io.vantage.server.api.cluster.UpgradeApi;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Serves the operations of a rolling upgrade. */
record UpgradeResource(Cluster cluster, Network network) implements UpgradeApi {
  private static final Duration FINISH_TIMEOUT = Duration.ofSeconds(90);

  @Override
  public UpgradeResponse getUpgrade() {
    Map<ReplicaId, FeatureLevel> levels = cluster.supportedLevels().join();
    boolean canRise = cluster.level().isBelow(FeatureLevel.SUPPORTED);
    return new UpgradeResponse(
        cluster.level().number(),
        FeatureLevel.SUPPORTED.number(),
        Upgrade.isHeld(cluster, network.view()),
        Upgrade.obstacle(cluster, levels, false).filter(why -> canRise),
        cluster.ids().stream()
            .map(id ->
                new SupportedLevel(
                    id, Optional.ofNullable(levels.get(id)).map(FeatureLevel::number)))
            .toList());
  }

  @Override
  public Commit holdUpgrade() {
    return Commit.of(Await.commit(Upgrade.hold(cluster, network)));
  }

  @Override
  public UpgradeResponse finishUpgrade(boolean force) {
    Await.result(Upgrade.finish(cluster, force), FINISH_TIMEOUT, "the level has not risen yet");
    return getUpgrade();
  }
}
