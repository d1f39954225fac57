package io.vantage.server.cli.strategy;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.cluster.SeerApi;
import io.vantage.server.api.cluster.SeerApi.MovesRequest;
import io.vantage.server.api.cluster.SeerApi.RoundResponse;
import io.vantage.server.client.ApiClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Passes the rounds of a running cluster to a strategy, and the strategy's moves back, through the
 * REST API. Not thread-safe.
 */
public final class StrategyClient {
  /**
   * The pause between two calls of {@link #poll}, so that failing requests are not repeated at
   * once.
   */
  public static final Duration INTERVAL = Duration.ofMillis(50);

  private final Function<RoundResponse, MovesRequest> strategy;
  private final PeekingIterator<SeerApi> replicas;
  private long latestMillis;

  public StrategyClient(List<ApiClient> replicas, Function<RoundResponse, MovesRequest> strategy) {
    this.replicas =
        Iterators.peekingIterator(
            Iterators.cycle(replicas.stream().map(each -> each.of(SeerApi.class)).toList()));
    this.strategy = strategy;
  }

  /**
   * Waits for a new round, and calls the strategy.
   *
   * @throws ApiException if a request has failed. The next call then asks another replica.
   */
  public void poll() {
    try {
      RoundResponse round = replicas.peek().getRound(Optional.of(latestMillis));

      latestMillis = round.timeMs();
      MovesRequest moves = strategy.apply(round);
      if (moves.count() > 0) {
        replicas.peek().submitMoves(moves);
      }
    } catch (ApiException e) {
      replicas.next();
      throw e;
    }
  }
}
