package io.vantage.server.rest;

import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.server.admin.Await;
import io.vantage.server.admin.ManualMoves;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.api.cluster.PartitionApi;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Serves the operations on partitions and their leaders. */
record PartitionResource(ReplicatedState state, ManualMoves moves) implements PartitionApi {
  private static final Duration COMPARISON_TIMEOUT = Duration.ofSeconds(90);

  @Override
  public List<PartitionResponse> listPartitions() {
    return state.cluster().partitions().keySet().stream().map(this::getPartition).toList();
  }

  @Override
  public PartitionResponse getPartition(PartitionId id) {
    PartitionLog log = state.cluster().partition(id);
    Leadership leadership = log.leadership();
    long switches =
        state.topology().switches().keySet().stream()
            .filter(dpid -> id.equals(state.view().assignments().get(dpid)))
            .count();
    return new PartitionResponse(
        id, leadership.leader(), leadership.term(), log.appliedIndex(), switches, log.fault());
  }

  @Override
  public PartitionResponse addPartition(PartitionRequest partition) {
    Await.commit(state.cluster().addPartition(partition.id()));
    return getPartition(partition.id());
  }

  @Override
  public TransferResponse transferLeadership(PartitionId partition, TransferRequest transfer) {
    return moves.transfer(
        partition, transfer.replica(), transfer.timeoutMs().map(Duration::ofMillis));
  }

  @Override
  public List<ComparisonResponse> compareStates() {
    List<CompletableFuture<ComparisonResponse>> pending =
        state.cluster().partitions().values().stream().map(this::compare).toList();
    return pending.stream()
        .map(each ->
            Await.result(each, COMPARISON_TIMEOUT, "a partition has no leader, or is far behind"))
        .toList();
  }

  private CompletableFuture<ComparisonResponse> compare(PartitionLog log) {
    return log.compareStates()
        .thenApply(found -> {
          List<StateHash> hashes =
              state.cluster().ids().stream()
                  .map(id -> new StateHash(id, Optional.ofNullable(found.byReplica().get(id))))
                  .toList();
          return new ComparisonResponse(log.id(), found.index(), found.areEqual(), hashes);
        });
  }
}
