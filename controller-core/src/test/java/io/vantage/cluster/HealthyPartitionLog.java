package io.vantage.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A base for fake logs that never lag, fail or raise an alarm. */
public interface HealthyPartitionLog extends PartitionLog {
  @Override
  default FeatureLevel level() {
    return FeatureLevel.SUPPORTED;
  }

  @Override
  default CompletableFuture<StateHashes> compareStates() {
    return CompletableFuture.completedFuture(new StateHashes(appliedIndex(), Map.of()));
  }

  @Override
  default List<PartitionAlarm> alarms() {
    return List.of();
  }

  @Override
  default boolean lags() {
    return false;
  }

  @Override
  default Optional<String> fault() {
    return Optional.empty();
  }

  @Override
  default void preferSuccessors(List<ReplicaId> replicas) {}

  @Override
  default List<ReplicaId> preferredSuccessors() {
    return List.of();
  }

  @Override
  default void takeOver(Leadership from) {
    throw new UnsupportedOperationException();
  }
}
