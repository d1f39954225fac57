package io.vantage.server.rest;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Level;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.network.Receipt;
import io.vantage.network.Upgrade;
import io.vantage.server.openapi.Default;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Needs;
import io.vantage.server.openapi.Role;
import io.vantage.server.openapi.Route;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

@Description("Rolling upgrades, and the comparison of the replicas' states.")
record UpgradeResource(ApiContext backend) {
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  @Description("The level of behaviour, and what keeps it from rising.")
  private record UpgradeAnswer(
      @Description("Level of the cluster.") int level,
      @Description("Highest level of this replica's release.") int supported,
      @Description("Whether the level rises only on request.") boolean held,
      @Description("Why the level cannot rise yet.") Optional<String> obstacle,
      List<SupportAnswer> replicas) {}

  @Description("What the release of a replica supports.")
  private record SupportAnswer(
      ReplicaId id,
      @Description("Its highest level; null if it does not answer.") @JsonInclude
          Optional<Integer> supported) {}

  @Description("The hashes of a partition's state.")
  private record ComparisonAnswer(
      PartitionId partition,
      @Description("Log index at which the states were hashed.") long index,
      @Description("Whether all hashes that were given are equal.") boolean equal,
      List<HashAnswer> replicas) {}

  @Description("The hash of a replica's state.")
  private record HashAnswer(
      ReplicaId id,
      @Description("Null if the replica is down, far behind, or of an old release.") @JsonInclude
          Optional<String> hash) {}

  @Route("GET upgrade")
  @Description("Returns the level of the cluster and of each replica's release")
  UpgradeAnswer getUpgrade() {
    Cluster cluster = backend.cluster();
    Map<ReplicaId, Level> levels = cluster.supportedLevels().join();
    boolean open = cluster.level().isBelow(Level.SUPPORTED);
    return new UpgradeAnswer(
        cluster.level().number(),
        Level.SUPPORTED.number(),
        Upgrade.isHeld(cluster, backend.view()),
        Upgrade.obstacle(cluster, levels, false).filter(why -> open),
        cluster.ids().stream()
            .map(
                id -> new SupportAnswer(id, Optional.ofNullable(levels.get(id)).map(Level::number)))
            .toList());
  }

  @Needs(Role.ADMINISTRATOR)
  @Route("PUT upgrade/hold")
  @Description("Keeps the level from rising by itself")
  Receipt holdUpgrade() {
    return ApiContext.committed(Upgrade.hold(backend.cluster(), backend.network()));
  }

  @Needs(Role.ADMINISTRATOR)
  @Route(
      value = "POST upgrade/finish",
      notes = "After this, no replica can go back to an older release.")
  @Description("Raises the level to that of this replica's release")
  UpgradeAnswer finishUpgrade(
      @Description("Whether to go on although replicas do not answer.") @Default("false")
          boolean force) {
    ApiContext.await(
        Upgrade.finish(backend.cluster(), force), PATIENCE, "the level has not risen yet");
    return getUpgrade();
  }

  @Route(
      value = "POST comparisons",
      notes = "A replica that differs from the majority replaces its state, and raises an alarm.")
  @Description("Compares the states of all replicas by their hashes")
  List<ComparisonAnswer> compareStates() {
    var underWay = backend.cluster().partitions().values().stream().map(this::compare).toList();
    return underWay.stream()
        .map(
            each -> ApiContext.await(each, PATIENCE, "a partition has no leader, or is far behind"))
        .toList();
  }

  private CompletableFuture<ComparisonAnswer> compare(PartitionLog log) {
    return log.compareStates()
        .thenApply(
            found ->
                new ComparisonAnswer(
                    log.id(),
                    found.index(),
                    found.areEqual(),
                    backend.cluster().ids().stream()
                        .map(
                            id ->
                                new HashAnswer(id, Optional.ofNullable(found.byReplica().get(id))))
                        .toList()));
  }
}
