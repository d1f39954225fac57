package io.vantage.server.admin;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.Spelling;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.seer.elector.RemoteStrategy;
import io.vantage.seer.elector.Seer;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.seer.elector.Strategies;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.SeerApi;
import io.vantage.server.api.SeerApi.ExplanationResponse;
import io.vantage.server.api.SeerApi.MovesRequest;
import io.vantage.server.api.SeerApi.RoundResponse;
import io.vantage.server.api.SeerApi.SeerResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Asks SEER's elector for its measurements and decisions, and chooses the strategy. */
public final class SeerControl {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final ReplicatedState state;
  private final Seer seer;
  private final Supplier<List<String>> installedStrategies;
  private final ReplicaQuery<String, SeerResponse> statusQuery;
  private final ReplicaQuery<Long, RoundResponse> roundQuery;
  private final ReplicaQuery<MovesRequest, Boolean> movesQuery;

  /** Creates the service, and registers the handlers that answer queries of other replicas. */
  public SeerControl(ReplicatedState state, Seer seer, Supplier<List<String>> installedStrategies) {
    this.state = state;
    this.seer = seer;
    this.installedStrategies = installedStrategies;
    this.statusQuery =
        new ReplicaQuery<>(
            state.cluster(), "admin/seer", String.class, SeerResponse.class, none -> localStatus());
    this.roundQuery =
        new ReplicaQuery<>(
            state.cluster(),
            "admin/seer-round",
            Long.class,
            RoundResponse.class,
            after ->
                seer.remote
                    .roundAfter(after)
                    .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .thenApply(round -> SeerMapper.round(round, after)));
    this.movesQuery =
        new ReplicaQuery<>(
            state.cluster(),
            "admin/seer-moves",
            MovesRequest.class,
            Boolean.class,
            moves -> {
              SeerMapper.submit(moves, seer.remote);
              return CompletableFuture.completedFuture(true);
            });
  }

  /** Returns the elector's status. Without an elector, it returns this replica's measurements. */
  public SeerResponse status() {
    try {
      return askElector(statusQuery, "");
    } catch (ApiException unreachable) {
      return Await.result(localStatus(), TIMEOUT, "SEER does not answer on this replica");
    }
  }

  /** Returns why a partition's leader is where it is. */
  public ExplanationResponse explain(PartitionId partition) {
    if (partition.isSystem()) {
      throw ApiException.notFound(
          "SEER does not place partition system: its leader decides about the others, and leaves it only"
              + " to a replica that reaches more of them");
    }
    return askElector(statusQuery, "").partitions().stream()
        .filter(each -> each.summary().id().equals(partition))
        .findFirst()
        .orElseThrow(
            () ->
                ApiException.notFound(
                    "SEER has no decision about %s yet. The strategy is %s"
                        .formatted(partition, status().strategy())));
  }

  /** Waits for a newer round than the one with the given time. */
  public RoundResponse round(long afterMillis) {
    requireRemoteStrategy();
    return askElector(roundQuery, afterMillis);
  }

  /** Passes the moves of a strategy in another process to the elector. */
  public void submit(MovesRequest moves) {
    requireRemoteStrategy();
    NetworkView view = state.view();
    for (SeerApi.LeaderMove move : moves.leaders()) {
      requireKnown("partition", move.partition(), view.dataPartitions());
      requireKnown("replica", move.to(), state.cluster().ids());
    }
    for (SeerApi.SwitchReassignment move : moves.switches()) {
      requireKnown("switch", move.dpid(), view.assignments().keySet());
      requireKnown("partition", move.to(), view.dataPartitions());
    }
    askElector(movesQuery, moves);
  }

  private static <T> void requireKnown(String kind, T item, Collection<T> known) {
    if (!known.contains(item)) {
      throw ApiException.notFound("SEER knows no " + kind + " " + item);
    }
  }

  private void requireRemoteStrategy() {
    if (!RemoteStrategy.NAME.equals(state.view().configuration().get(SeerSettings.STRATEGY_KEY))) {
      throw ApiException.conflict("another strategy than 'remote' is selected");
    }
  }

  /** Fails with status 400 for this field unless the strategy exists. */
  public void requireStrategy(String field, String name) {
    if (!strategies().contains(name) && !Strategies.isReserved(name)) {
      throw ApiException.badRequest(field, "unknown strategy" + Spelling.hint(name, strategies()));
    }
  }

  public Commit chooseStrategy(String name) {
    requireStrategy("strategy", name);
    return state.commit(new NetworkCommand.SetConfiguration(SeerSettings.STRATEGY_KEY, name));
  }

  private List<String> strategies() {
    return Stream.concat(Strategies.choices().stream(), installedStrategies.get().stream())
        .toList();
  }

  private <Q, R> R askElector(ReplicaQuery<Q, R> query, Q request) {
    ReplicaId elector =
        state
            .cluster()
            .partition(PartitionId.SYSTEM)
            .leadership()
            .leader()
            .orElseThrow(() -> ApiException.unavailable("partition system has no known leader"));
    return Optional.ofNullable(
            Await.all(List.of(elector), id -> query.ask(id, request, TIMEOUT), TIMEOUT)
                .get(elector))
        .orElseThrow(() -> ApiException.unavailable("the elector " + elector + " does not answer"));
  }

  private CompletableFuture<SeerResponse> localStatus() {
    Optional<String> configured =
        Optional.ofNullable(state.view().configuration().get(SeerSettings.STRATEGY_KEY));
    return seer.status().thenApply(status -> SeerMapper.status(status, configured, strategies()));
  }
}
