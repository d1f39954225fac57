package io.vantage.server.admin;

import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.model.Spelling;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.seer.elector.RemoteStrategy;
import io.vantage.seer.elector.Seer;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.seer.elector.SeerStatus;
import io.vantage.seer.elector.Strategies;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.Json;
import io.vantage.server.api.cluster.SeerApi;
import io.vantage.server.api.cluster.SeerApi.ExplanationResponse;
import io.vantage.server.api.cluster.SeerApi.HistoryResponse;
import io.vantage.server.api.cluster.SeerApi.MovesRequest;
import io.vantage.server.api.cluster.SeerApi.RoundResponse;
import io.vantage.server.api.cluster.SeerApi.SeerResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Asks SEER's elector for its measurements and decisions, and chooses the strategy. */
public final class SeerControl {
  private static final Rpc<Rpc.Empty, SeerResponse> STATUS =
      Json.rpc("seer", Rpc.Empty.class, SeerResponse.class);
  private static final Rpc<Rpc.Empty, HistoryResponse> HISTORY =
      Json.rpc("seer-history", Rpc.Empty.class, HistoryResponse.class);
  private static final Rpc<Long, RoundResponse> ROUND_AFTER =
      Json.rpc("seer-round", Long.class, RoundResponse.class);
  private static final Rpc<MovesRequest, Rpc.Empty> SUBMIT =
      Json.rpc("seer-moves", MovesRequest.class, Rpc.Empty.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final ReplicatedState state;
  private final Seer seer;
  private final Supplier<List<String>> installedStrategies;

  /** Creates the service, and registers the handlers that answer queries of other replicas. */
  public SeerControl(ReplicatedState state, Seer seer, Supplier<List<String>> installedStrategies) {
    this.state = state;
    this.seer = seer;
    this.installedStrategies = installedStrategies;
    ClusterMessaging messaging = state.cluster().messaging();
    STATUS.serve(messaging, (from, empty) -> localStatus());
    HISTORY.serve(messaging, (from, empty) -> localHistory());
    ROUND_AFTER.serve(
        messaging,
        (from, after) ->
            seer.remote
                .roundAfter(after)
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(round -> SeerMapper.round(round, after)));
    SUBMIT.serve(
        messaging,
        (from, moves) -> {
          SeerMapper.submit(moves, seer.remote);
          return Rpc.acknowledge();
        });
  }

  /** Returns the elector's status. Without an elector, it returns this replica's measurements. */
  public SeerResponse status() {
    try {
      return askElector(STATUS, Rpc.EMPTY);
    } catch (ApiException unreachable) {
      return Await.result(localStatus(), TIMEOUT, "SEER does not answer on this replica");
    }
  }

  /** Returns the elector's recent response times, or this replica's if there is no elector. */
  public HistoryResponse history() {
    try {
      return askElector(HISTORY, Rpc.EMPTY);
    } catch (ApiException unreachable) {
      return Await.result(localHistory(), TIMEOUT, "SEER does not answer on this replica");
    }
  }

  private CompletableFuture<HistoryResponse> localHistory() {
    return seer.status()
        .thenApply(status -> SeerMapper.history(seer.history(), status.nowMillis()));
  }

  /** Returns the state of SEER on this replica, whether or not it is the elector. */
  public CompletableFuture<SeerStatus> ownStatus() {
    return seer.status();
  }

  /** Returns why a partition's leader is where it is. */
  public ExplanationResponse explain(PartitionId partition) {
    if (partition.isSystem()) {
      throw ApiException.notFound(
          "SEER does not place partition system: its leader decides about the others, and leaves it only"
              + " to a replica that reaches more of them");
    }
    return askElector(STATUS, Rpc.EMPTY).partitions().stream()
        .filter(each -> each.summary().id().equals(partition))
        .findFirst()
        .orElseThrow(() ->
            ApiException.notFound(
                "SEER has no decision about %s yet. The strategy is %s"
                    .formatted(partition, status().strategy())));
  }

  /** Waits for a newer round than the one with the given time. */
  public RoundResponse round(long afterMillis) {
    requireRemoteStrategy();
    return askElector(ROUND_AFTER, afterMillis);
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
    askElector(SUBMIT, moves);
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

  private <Q, R> R askElector(Rpc<Q, R> rpc, Q request) {
    ReplicaId elector =
        state
            .cluster()
            .partition(PartitionId.SYSTEM)
            .leadership()
            .leader()
            .orElseThrow(() -> ApiException.unavailable("partition system has no known leader"));
    try {
      return rpc.call(state.cluster().messaging(), elector, request, TIMEOUT).join();
    } catch (CompletionException e) {
      throw ApiException.unavailable("the elector " + elector + " does not answer");
    }
  }

  private CompletableFuture<SeerResponse> localStatus() {
    Optional<String> configured =
        Optional.ofNullable(state.view().configuration().get(SeerSettings.STRATEGY_KEY));
    return seer.status().thenApply(status -> SeerMapper.status(status, configured, strategies()));
  }
}
