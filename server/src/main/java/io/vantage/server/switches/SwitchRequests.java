package io.vantage.server.switches;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.common.base.Throwables;
import io.vantage.cluster.Rpc;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.Backoff;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.TableCounters;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.Masters;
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
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Sends requests to a switch through its master. This class is thread-safe and never blocks.
 *
 * <p>A future fails with a {@link RefusedException} if the switch rejects the request, with a
 * {@link SwitchGoneException} if the request was not sent, or with a {@link TimeoutException}.
 */
public final class SwitchRequests {
  private static final Rpc<SwitchRequest, SwitchResponse> REQUEST =
      Rpc.of("switch-request", SwitchRequest.class, SwitchResponse.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration FIRST_BACKOFF = Duration.ofMillis(100);
  private static final int MAX_RETRIES = 3;

  private sealed interface SwitchRequest {
    DatapathId dpid();
  }

  private record SetPort(DatapathId dpid, PortMod change) implements SwitchRequest {}

  private record DeleteRules(DatapathId dpid, List<FlowKey> keys) implements SwitchRequest {}

  private record CountGroups(DatapathId dpid) implements SwitchRequest {}

  private record CountMeters(DatapathId dpid) implements SwitchRequest {}

  private record CountTables(DatapathId dpid) implements SwitchRequest {}

  private sealed interface SwitchResponse {}

  private record Tables(List<TableCounters> counters) implements SwitchResponse {}

  /** The response to a successful request. The list is empty unless counters were requested. */
  private record Served(List<EntryCounters> counters) implements SwitchResponse {}

  private record NotServed(boolean refused, String reason) implements SwitchResponse {}

  private final Masters masters;
  private final Function<DatapathId, Optional<SwitchChannel>> channels;

  /**
   * Creates the service, which immediately starts to handle requests from other replicas.
   *
   * @param channels returns this replica's connection to a switch
   */
  public SwitchRequests(Masters masters, Function<DatapathId, Optional<SwitchChannel>> channels) {
    this.masters = masters;
    this.channels = channels;
    REQUEST.serve(masters.cluster().messaging(), (from, request) -> serve(request));
  }

  /** Enables or disables a port. The future completes when the switch has confirmed the change. */
  public CompletableFuture<?> enable(Port port, boolean enabled) {
    PortMod change = new PortMod(port.number(), port.mac(), enabled);
    return sendWithRetries(new SetPort(port.dpid(), change), new Backoff(FIRST_BACKOFF, TIMEOUT));
  }

  /** Deletes rules that are not in the replicated state. */
  public CompletableFuture<?> delete(DatapathId dpid, List<FlowKey> keys) {
    return sendWithRetries(new DeleteRules(dpid, keys), new Backoff(FIRST_BACKOFF, TIMEOUT));
  }

  public CompletableFuture<List<EntryCounters>> groupCounters(DatapathId dpid) {
    return sendToMaster(new CountGroups(dpid)).thenApply(response -> ((Served) response).counters);
  }

  public CompletableFuture<List<EntryCounters>> meterCounters(DatapathId dpid) {
    return sendToMaster(new CountMeters(dpid)).thenApply(response -> ((Served) response).counters);
  }

  public CompletableFuture<List<TableCounters>> tableCounters(DatapathId dpid) {
    return sendToMaster(new CountTables(dpid)).thenApply(response -> ((Tables) response).counters);
  }

  /**
   * Sends a request, and retries with back-off if it could not be sent. The retries last about as
   * long as a change of master.
   */
  private CompletableFuture<SwitchResponse> sendWithRetries(
      SwitchRequest request, Backoff backoff) {
    return sendToMaster(request)
        .exceptionallyCompose(error ->
            Throwables.getRootCause(error) instanceof SwitchGoneException
                    && backoff.failures() < MAX_RETRIES
                ? Async.after(backoff.next())
                    .thenCompose(later -> sendWithRetries(request, backoff))
                : failedFuture(error));
  }

  private CompletableFuture<SwitchResponse> sendToMaster(SwitchRequest request) {
    String name = "switch " + request.dpid();
    return masters
        .call(request.dpid(), REQUEST, request, TIMEOUT)
        .thenApply(response -> {
          if (response instanceof NotServed failure) {
            String message = name + " " + failure.reason;
            throw failure.refused
                ? new RefusedException(message)
                : new SwitchGoneException(message);
          }
          return response;
        });
  }

  private CompletableFuture<SwitchResponse> serve(SwitchRequest request) {
    Optional<SwitchChannel> channel = channels.apply(request.dpid());
    if (channel.isEmpty()) {
      return completedFuture(new NotServed(false, "is not connected to its master"));
    } else if (request instanceof SetPort set) {
      return send(channel.get(), List.of(set.change));
    } else if (request instanceof CountTables) {
      return channel.get().tableStatistics().thenApply(Tables::new);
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

  private static CompletableFuture<SwitchResponse> send(
      SwitchChannel channel, List<SwitchMessage> messages) {
    return channel
        .sendAndConfirm(messages)
        .thenApply(errors ->
            errors.values().stream()
                .findFirst()
                .map(SwitchRequests::refusal)
                .orElse(new Served(List.of())));
  }

  private static SwitchResponse refusal(SwitchError error) {
    return error.kind() == SwitchError.Kind.IS_SLAVE
        ? new NotServed(false, "is changing its master. Try again")
        : new NotServed(true, "refuses: " + error.text());
  }
}
