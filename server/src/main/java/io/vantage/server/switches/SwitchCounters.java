package io.vantage.server.switches;

import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.rule.FlowKey;
import io.vantage.network.Masters;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchGoneException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads the port counters and flow counters of a switch, from this replica or from the switch's
 * master. This class is thread-safe and never blocks.
 */
public final class SwitchCounters {
  private static final Rpc<DatapathId, Ports> PORTS =
      Rpc.of("port-counters", DatapathId.class, Ports.class);
  private static final Rpc<Query, Rules> RULES = Rpc.of("listed-rules", Query.class, Rules.class);
  private static final long FRESH_TIMEOUT_MILLIS = 2000;
  private static final Counters<FlowCounters> NO_RULES = new Counters<>(Instant.EPOCH, List.of());
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private record Query(DatapathId dpid, List<FlowKey> only, boolean fresh) {}

  private record Ports(List<PortCounters> all) {}

  private record Rules(long timeMillis, List<FlowCounters> all) {
    /**
     * Returns as many rules as fit into one message. That is at least 10,000, unless the rules have
     * many actions.
     */
    static Rules limitedToOneMessage(Counters<FlowCounters> read) {
      int[] bytes = {0};
      Predicate<FlowCounters> fits =
          rule ->
              (bytes[0] += RULES.responseFormat().encode(new Rules(0, List.of(rule))).length)
                  < RecordCodec.MAX_BYTES;
      return new Rules(read.time().toEpochMilli(), read.items().stream().takeWhile(fits).toList());
    }

    Counters<FlowCounters> toCounters() {
      return new Counters<>(Instant.ofEpochMilli(timeMillis), all);
    }
  }

  private final Masters masters;
  private final Function<DatapathId, Optional<SwitchChannel>> channels;
  private final Function<DatapathId, Optional<Counters<FlowCounters>>> localRules;

  /** The readings in progress. Requests share them, so that clients cannot keep a switch busy. */
  private final Map<DatapathId, CompletableFuture<List<FlowCounters>>> readings =
      new ConcurrentHashMap<>();

  private final Executor codecExecutor = Async.workers("rule-counters", 1, 10_000);

  /** Creates the service, which immediately starts to handle requests from other replicas. */
  public SwitchCounters(
      Masters masters,
      Function<DatapathId, Optional<SwitchChannel>> channels,
      Function<DatapathId, Optional<Counters<FlowCounters>>> localRules) {
    this.masters = masters;
    this.channels = channels;
    this.localRules = localRules;
    ClusterMessaging messaging = masters.cluster().messaging();
    PORTS.serve(messaging, (from, dpid) -> readLocalPorts(dpid).thenApply(Ports::new));
    RULES.serve(messaging, (from, query) -> rulesResponse(query));
  }

  /**
   * Encodes the rules on a worker thread, because the network threads also carry Raft messages and
   * must not be delayed.
   */
  private CompletableFuture<Rules> rulesResponse(Query query) {
    return readLocalRules(query.dpid, query.fresh)
        .thenApplyAsync(all -> Rules.limitedToOneMessage(select(all, query.only)), codecExecutor);
  }

  private static Counters<FlowCounters> select(Counters<FlowCounters> all, List<FlowKey> only) {
    Set<FlowKey> keys = Set.copyOf(only);
    return keys.isEmpty()
        ? all
        : new Counters<>(
            all.time(),
            all.items().stream().filter(flow -> keys.contains(flow.rule().key())).toList());
  }

  private CompletableFuture<Counters<FlowCounters>> readLocalRules(DatapathId dpid, boolean fresh) {
    Counters<FlowCounters> last = localRules.apply(dpid).orElse(NO_RULES);
    Optional<SwitchChannel> channel = channels.apply(dpid);
    if (!fresh || channel.isEmpty()) {
      return CompletableFuture.completedFuture(last);
    }
    CompletableFuture<List<FlowCounters>> reading =
        readings.computeIfAbsent(dpid, id -> channel.get().flowStatistics());
    return reading
        .whenComplete((all, error) -> readings.remove(dpid, reading))
        .thenApply(all -> new Counters<>(Instant.ofEpochMilli(System.currentTimeMillis()), all))
        .exceptionally(error -> last)
        .completeOnTimeout(last, FRESH_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * Reads the port counters from a switch. It uses this replica's own connection if there is one,
   * even if this replica is not the master. Otherwise, it asks the leader.
   */
  public CompletableFuture<List<PortCounters>> ports(DatapathId dpid) {
    Optional<ReplicaId> leader = masters.of(dpid);
    return channels.apply(dpid).isPresent() || leader.isEmpty()
        ? readLocalPorts(dpid)
        : send(leader.get(), PORTS, dpid, dpid).thenApply(Ports::all);
  }

  private CompletableFuture<List<PortCounters>> readLocalPorts(DatapathId dpid) {
    return channels
        .apply(dpid)
        .map(SwitchChannel::portStatistics)
        .orElseGet(() -> CompletableFuture.failedFuture(unreachable(dpid, "not connected")));
  }

  /**
   * Returns the rules that the master last read from the switch, including the rules of other
   * controllers. If there are more than 10,000, some may be missing.
   *
   * @param only the keys of the wanted rules, or none for all rules
   * @param fresh whether the master first tries to read them again, for up to two seconds
   */
  public CompletableFuture<Counters<FlowCounters>> rules(
      DatapathId dpid, List<FlowKey> only, boolean fresh) {
    Optional<ReplicaId> leader = masters.of(dpid);
    return localRules.apply(dpid).isPresent() || leader.isEmpty()
        ? readLocalRules(dpid, fresh).thenApply(all -> select(all, only))
        : send(leader.get(), RULES, dpid, new Query(dpid, only, fresh))
            .thenApply(Rules::toCounters);
  }

  private <Q, R> CompletableFuture<R> send(
      ReplicaId leader, Rpc<Q, R> rpc, DatapathId dpid, Q request) {
    return rpc.call(masters.cluster().messaging(), leader, request, TIMEOUT, codecExecutor)
        .exceptionally(error -> {
          throw unreachable(dpid, Async.unwrap(error).getMessage());
        });
  }

  private static SwitchGoneException unreachable(DatapathId dpid, String reason) {
    return new SwitchGoneException("switch " + dpid + " cannot be reached: " + reason);
  }
}
