package io.vantage.server.rest;

import io.vantage.cluster.PartitionId;
import io.vantage.server.admin.SeerControl;
import io.vantage.server.api.cluster.SeerApi;
import io.vantage.server.api.cluster.SeerApi.MovesRequest;
import io.vantage.server.api.cluster.SeerApi.RoundResponse;
import java.util.Optional;

/** Serves the operations on leader placement. */
record SeerResource(SeerControl seer) implements SeerApi {
  @Override
  public SeerResponse getSeer() {
    return seer.status();
  }

  @Override
  public ExplanationResponse explainPartition(PartitionId partition) {
    return seer.explain(partition);
  }

  @Override
  public HistoryResponse getSeerHistory() {
    return seer.history();
  }

  @Override
  public StrategyResponse chooseStrategy(StrategyRequest request) {
    return new StrategyResponse(seer.chooseStrategy(request.strategy()), request.strategy());
  }

  @Override
  public RoundResponse getRound(Optional<Long> after) {
    return seer.round(after.orElse(0L));
  }

  @Override
  public MovesResponse submitMoves(MovesRequest moves) {
    seer.submit(moves);
    return new MovesResponse(moves.count());
  }
}
