package io.vantage.server.switches;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.common.base.Throwables;
import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.model.DatapathId;
import io.vantage.model.EntryCounters;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.Port;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchGoneException;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.FlowMod;
import io.vantage.southbound.SwitchMessage.PortMod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Requests that the master of a switch passes on to it. Futures fail with {@link RefusedException},
 * with {@link SwitchGoneException} if nothing was sent, or with {@link TimeoutException}.
 * Thread-safe; never blocks.
 */
public final class SwitchRequests {
  private static final String SUBJECT = "switch-request";
  private static final Duration DEADLINE = Duration.ofSeconds(5);
  private static final long FIRST_PAUSE_MILLIS = 100;
  private static final long LAST_PAUSE_MILLIS = 400;
  private static final RecordCodec CODEC =
      RecordCodec.forMessages(SwitchRequest.class, SwitchAnswer.class);

  private sealed interface SwitchRequest {
    DatapathId dpid();
  }

  private record SetPort(DatapathId dpid, PortMod change) implements SwitchRequest {}

  private record DeleteRules(DatapathId dpid, List<FlowKey> keys) implements SwitchRequest {}

  private record CountGroups(DatapathId dpid) implements SwitchRequest {}

  private record CountMeters(DatapathId dpid) implements SwitchRequest {}

  private sealed interface SwitchAnswer {}

  /** Has no counters unless they were asked for. */
  private record Served(List<EntryCounters> counters) implements SwitchAnswer {}

  private record NotServed(boolean refused, String reason) implements SwitchAnswer {}

  private final ClusterMessaging messaging;
  private final Function<DatapathId, Optional<ReplicaId>> leaders;
  private final Function<DatapathId, Optional<SwitchChannel>> channels;

  /**
   * Immediately starts to serve requests of other replicas.
   *
   * @param channels returns this replica's connection to a switch
   */
  public SwitchRequests(
      ClusterMessaging messaging,
      Function<DatapathId, Optional<ReplicaId>> leaders,
      Function<DatapathId, Optional<SwitchChannel>> channels) {
    this.messaging = messaging;
    this.leaders = leaders;
    this.channels = channels;
    messaging.handle(
        SUBJECT,
        (from, bytes) -> serve(CODEC.decode(bytes, SwitchRequest.class)).thenApply(CODEC::encode));
  }

  /** Switches a port on or off; completes when the switch has confirmed. */
  public CompletableFuture<?> enable(Port port, boolean enabled) {
    PortMod change = new PortMod(port.number(), port.mac(), enabled);
    return insist(new SetPort(port.dpid(), change), FIRST_PAUSE_MILLIS);
  }

  /** Deletes rules that are not in the replicated state. */
  public CompletableFuture<?> delete(DatapathId dpid, List<FlowKey> keys) {
    return insist(new DeleteRules(dpid, keys), FIRST_PAUSE_MILLIS);
  }

  public CompletableFuture<List<EntryCounters>> groupCounters(DatapathId dpid) {
    return ask(new CountGroups(dpid));
  }

  public CompletableFuture<List<EntryCounters>> meterCounters(DatapathId dpid) {
    return ask(new CountMeters(dpid));
  }

  /** Repeats a request that was not sent, for as long as a change of master takes. */
  private CompletableFuture<List<EntryCounters>> insist(SwitchRequest request, long pauseMillis) {
    return ask(request)
        .exceptionallyComposeAsync(
            error ->
                Throwables.getRootCause(error) instanceof SwitchGoneException
                        && pauseMillis <= LAST_PAUSE_MILLIS
                    ? insist(request, 2 * pauseMillis)
                    : failedFuture(error),
            CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS));
  }

  private CompletableFuture<List<EntryCounters>> ask(SwitchRequest request) {
    String name = "switch " + request.dpid();
    return leaders
        .apply(request.dpid())
        .map(leader -> messaging.request(leader, SUBJECT, CODEC.encode(request), DEADLINE))
        .orElseGet(() -> failedFuture(new SwitchGoneException(name + " has no master")))
        .thenApply(
            bytes -> {
              SwitchAnswer answer = CODEC.decode(bytes, SwitchAnswer.class);
              if (answer instanceof NotServed not) {
                String why = name + " " + not.reason;
                throw not.refused ? new RefusedException(why) : new SwitchGoneException(why);
              }
              return ((Served) answer).counters;
            });
  }

  private CompletableFuture<SwitchAnswer> serve(SwitchRequest request) {
    Optional<SwitchChannel> channel = channels.apply(request.dpid());
    if (channel.isEmpty()) {
      return completedFuture(new NotServed(false, "is not connected to its master"));
    } else if (request instanceof SetPort set) {
      return send(channel.get(), List.of(set.change));
    } else if (request instanceof DeleteRules delete) {
      return send(channel.get(), delete.keys.stream().map(SwitchRequests::deletion).toList());
    }
    return (request instanceof CountGroups
            ? channel.get().groupStatistics()
            : channel.get().meterStatistics())
        .thenApply(Served::new);
  }

  private static SwitchMessage deletion(FlowKey key) {
    FlowRule.Builder rule = FlowRule.on(key.dpid()).table(key.table()).priority(key.priority());
    return new FlowMod(FlowMod.Command.DELETE, rule.match(key.match()).build(), false);
  }

  private static CompletableFuture<SwitchAnswer> send(
      SwitchChannel channel, List<SwitchMessage> messages) {
    return channel
        .sendAndConfirm(messages)
        .thenApply(
            errors ->
                errors.values().stream()
                    .findFirst()
                    .map(SwitchRequests::refusal)
                    .orElse(new Served(List.of())));
  }

  private static SwitchAnswer refusal(SwitchError error) {
    return error.kind() == SwitchError.Kind.IS_SLAVE
        ? new NotServed(false, "is changing its master; try again")
        : new NotServed(true, "refuses: " + error.text());
  }
}
