package io.vantage.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A base for fake clusters whose members, partitions and level never change. */
public interface FixedCluster extends Cluster {
  @Override
  default ClusterMembership membership() {
    return ClusterMembership.of(members());
  }

  @Override
  default Optional<String> exclusionReason() {
    return Optional.empty();
  }

  @Override
  default void joinOnlyIf(BooleanSupplier condition) {}

  @Override
  default CompletableFuture<Void> changeMembers(MemberChange change) {
    return change.equals(MemberChange.NONE)
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.failedFuture(new MemberChangeException("these members are fixed"));
  }

  @Override
  default CompletableFuture<Void> addPartition(PartitionId id) {
    return CompletableFuture.failedFuture(new MemberChangeException("these partitions are fixed"));
  }

  @Override
  default void onPartitionCount(Consumer<PartitionCount> listener) {
    listener.accept(PartitionCount.of(partitions().size() - 1));
  }

  @Override
  default void onLeadership(Consumer<Leadership> listener) {
    partitions().values().forEach(log -> log.onLeadership(listener));
  }

  @Override
  default CompletableFuture<Map<ReplicaId, FeatureLevel>> supportedLevels() {
    return CompletableFuture.completedFuture(Map.of(local(), FeatureLevel.SUPPORTED));
  }

  @Override
  default CompletableFuture<Void> raiseLevel(FeatureLevel level) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  default Connectivity connectivity() {
    return Connectivity.COMPLETE;
  }

  @Override
  default void onConnectivity(Runnable listener) {}

  @Override
  default boolean reaches(ReplicaId other) {
    return true;
  }

  @Override
  default Map<ReplicaId, RoundTrips> takeRoundTrips() {
    return Map.of();
  }

  @Override
  default Duration alignWithHeartbeat(Duration delay) {
    return delay;
  }

  @Override
  default Duration flushTime() {
    return Duration.ZERO;
  }
}
