package io.vantage.server.switches;

import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.concurrent.Async;
import io.vantage.model.Action;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowCounters;
import io.vantage.model.PortCounters;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchGoneException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;

/** Reads what switches count, at whichever replica knows it. Thread-safe; never blocks. */
public final class SwitchCounters {
  private static final String PORTS = "port-counters";
  private static final String RULES = "listed-rules";

  private static final Duration DEADLINE = Duration.ofSeconds(5);
  private static final RecordCodec CODEC =
      RecordCodec.forMessages(DatapathId.class, Ports.class, Action.class, Rules.class);

  private record Ports(List<PortCounters> all) {}

  private record Rules(List<FlowCounters> all) {
    /** Returns as many as fit into a message: 10,000 and more, unless they have many actions. */
    static Rules fitting(List<FlowCounters> all) {
      int[] bytes = {0};
      Predicate<FlowCounters> fits =
          rule ->
              (bytes[0] += CODEC.encode(new Rules(List.of(rule))).length) < RecordCodec.MAX_BYTES;
      return new Rules(all.stream().takeWhile(fits).toList());
    }
  }

  private final ClusterMessaging messaging;
  private final Function<DatapathId, Optional<ReplicaId>> leaders;
  private final Function<DatapathId, Optional<SwitchChannel>> channels;
  private final Function<DatapathId, Optional<List<FlowCounters>>> localRules;
  private final Executor coder = Async.workers("rule-counters", 1, 10_000);

  /** Immediately starts to serve requests of other replicas. */
  public SwitchCounters(
      ClusterMessaging messaging,
      Function<DatapathId, Optional<ReplicaId>> leaders,
      Function<DatapathId, Optional<SwitchChannel>> channels,
      Function<DatapathId, Optional<List<FlowCounters>>> localRules) {
    this.messaging = messaging;
    this.leaders = leaders;
    this.channels = channels;
    this.localRules = localRules;
    serve(PORTS, dpid -> portsHere(dpid).thenApply(Ports::new).thenApply(CODEC::encode));
    serve(RULES, this::rulesHere);
  }

  /** Works away from the threads of the network, which carry Raft's messages too. */
  private CompletableFuture<byte[]> rulesHere(DatapathId dpid) {
    return CompletableFuture.supplyAsync(
        () -> CODEC.encode(Rules.fitting(localRules.apply(dpid).orElse(List.of()))), coder);
  }

  private void serve(String subject, Function<DatapathId, CompletableFuture<byte[]>> answer) {
    messaging.handle(
        subject, (from, message) -> answer.apply(CODEC.decode(message, DatapathId.class)));
  }

  /**
   * Reads port counters from a switch: over this replica's own connection, even if it is not the
   * master, or else through the leader.
   */
  public CompletableFuture<List<PortCounters>> ports(DatapathId dpid) {
    Optional<ReplicaId> leader = leaders.apply(dpid);
    return channels.apply(dpid).isPresent() || leader.isEmpty()
        ? portsHere(dpid)
        : ask(leader.get(), PORTS, dpid).thenApply(answer -> CODEC.decode(answer, Ports.class).all);
  }

  private CompletableFuture<List<PortCounters>> portsHere(DatapathId dpid) {
    return channels
        .apply(dpid)
        .map(SwitchChannel::portStatistics)
        .orElseGet(() -> CompletableFuture.failedFuture(gone(dpid, "not connected")));
  }

  /**
   * Returns the rules that the switch's master has last found on it, those of other controllers
   * included; some may be missing if there are more than 10,000.
   */
  public CompletableFuture<List<FlowCounters>> rules(DatapathId dpid) {
    Optional<List<FlowCounters>> here = localRules.apply(dpid);
    Optional<ReplicaId> leader = leaders.apply(dpid);
    return here.isPresent() || leader.isEmpty()
        ? CompletableFuture.completedFuture(here.orElse(List.of()))
        : ask(leader.get(), RULES, dpid)
            .thenApplyAsync(answer -> CODEC.decode(answer, Rules.class).all, coder);
  }

  private CompletableFuture<byte[]> ask(ReplicaId leader, String subject, DatapathId dpid) {

    return messaging
        .request(leader, subject, CODEC.encode(dpid), DEADLINE)
        .exceptionally(
            error -> {
              throw gone(dpid, error.getMessage());
            });
  }

  private static SwitchGoneException gone(DatapathId dpid, String reason) {
    return new SwitchGoneException("switch " + dpid + " cannot be reached: " + reason);
  }
}
