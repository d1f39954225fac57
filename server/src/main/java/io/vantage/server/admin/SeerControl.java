package io.vantage.server.admin;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.Spelling;
import io.vantage.network.NetworkCommand;
import io.vantage.seer.elector.Seer;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.seer.elector.Strategies;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.SeerApi.ExplanationResponse;
import io.vantage.server.api.SeerApi.SeerResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Asks SEER's elector for its measurements and decisions, and chooses the strategy. */
public final class SeerControl {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private record OptionalExplanation(Optional<ExplanationResponse> explanation) {}

  private final ReplicatedState state;
  private final Seer seer;
  private final Supplier<List<String>> installedStrategies;
  private final ReplicaQuery<String, SeerResponse> statusQuery;
  private final ReplicaQuery<PartitionId, OptionalExplanation> explanationQuery;

  /** Creates the service, and registers the handlers that answer queries of other replicas. */
  public SeerControl(ReplicatedState state, Seer seer, Supplier<List<String>> installedStrategies) {
    this.state = state;
    this.seer = seer;
    this.installedStrategies = installedStrategies;
    this.statusQuery =
        new ReplicaQuery<>(
            state.cluster(), "admin/seer", String.class, SeerResponse.class, none -> localStatus());
    this.explanationQuery =
        new ReplicaQuery<>(
            state.cluster(),
            "admin/seer-partition",
            PartitionId.class,
            OptionalExplanation.class,
            this::explainLocally);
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
    return askElector(explanationQuery, partition)
        .explanation
        .orElseThrow(
            () ->
                ApiException.notFound(
                    "SEER has no decision about %s yet. The strategy is %s"
                        .formatted(partition, status().strategy())));
  }

  /** Fails with status 400 for this field unless the strategy exists. */
  public void requireStrategy(String field, String name) {
    if (!strategies().contains(name) && !Strategies.isKnown(name)) {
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

  private CompletableFuture<OptionalExplanation> explainLocally(PartitionId partition) {
    return seer.status()
        .thenApply(
            status ->
                new OptionalExplanation(
                    Optional.ofNullable(status.partitions().get(partition))
                        .map(
                            explanation ->
                                SeerMapper.explanation(explanation, status.nowMillis()))));
  }
}
