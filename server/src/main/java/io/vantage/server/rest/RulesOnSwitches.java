package io.vantage.server.rest;

import static java.util.stream.Collectors.toMap;

import io.vantage.model.DatapathId;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The rules that masters have last found on their switches, for one request. All masters are asked
 * at once, and have one second together; what is missing then is left out. Of switches that other
 * replicas lead, only so many are asked about: Raft's messages wait behind the answers.
 */
final class RulesOnSwitches {
  private static final Duration PATIENCE = Duration.ofSeconds(1);
  private static final int MOST_FROM_OTHERS = 10_000;

  private final Map<DatapathId, CompletableFuture<Listing>> found = new HashMap<>();

  private record Listing(List<FlowCounters> all, Map<FlowKey, FlowCounters> complete) {
    static final Listing EMPTY = of(List.of());

    static Listing of(List<FlowCounters> all) {
      return new Listing(
          all,
          all.stream()
              .filter(FlowCounters::isComplete)
              .collect(toMap(flow -> flow.rule().key(), Function.identity(), (one, same) -> one)));
    }
  }

  RulesOnSwitches(ApiContext backend, Set<DatapathId> switches) {
    int fromOthers = 0;
    for (DatapathId dpid : new TreeSet<>(switches)) {
      boolean isOurs = backend.leads(dpid);
      fromOthers += isOurs ? 0 : backend.view().flowCount(dpid);
      if (isOurs || fromOthers <= MOST_FROM_OTHERS) {
        found.put(
            dpid,
            backend
                .switchRules()
                .apply(dpid)
                .thenApply(Listing::of)
                .completeOnTimeout(Listing.EMPTY, PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(unreachable -> Listing.EMPTY));
      }
    }
  }

  /** Returns a rule as it is on its switch; empty if it is not there, or if that is unknown. */
  Optional<FlowCounters> of(FlowKey key) {
    return Optional.ofNullable(of(key.dpid()).complete.get(key));
  }

  /** Returns all rules on a switch; none if its master is unknown or does not answer. */
  Stream<FlowCounters> on(DatapathId dpid) {
    return of(dpid).all.stream();
  }

  private Listing of(DatapathId dpid) {
    return found.getOrDefault(dpid, CompletableFuture.completedFuture(Listing.EMPTY)).join();
  }
}
