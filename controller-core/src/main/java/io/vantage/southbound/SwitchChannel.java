package io.vantage.southbound;

import io.vantage.model.DatapathId;
import io.vantage.model.EntryCounters;
import io.vantage.model.FlowCounters;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortCounters;
import io.vantage.southbound.SwitchMessage.FlowMod;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;

/**
 * A switch whose handshake with this replica is complete. Thread-safe; never blocks; messages of
 * one thread leave in the order of its calls. Every future completes: with {@link
 * SwitchRefusedException} if the switch answers with an error, with {@link
 * java.util.concurrent.TimeoutException} at the channel's request deadline, or with {@link
 * SwitchGoneException} when the connection ends.
 */
public interface SwitchChannel {
  /** Further ports of a switch are ignored. */
  int MAX_PORTS = 16_384;

  DatapathId dpid();

  OpenFlowVersion version();

  /** Returns where the switch connects from, such as {@code 10.0.0.7:41234}, for people. */
  default String address() {
    return "an unknown address";
  }

  /** Returns where the connection comes from, unless it is borrowed or simulated. */
  default Optional<InetAddress> origin() {
    return Optional.empty();
  }

  /** Returns whether the switch is connected to another replica, which relays the messages. */
  default boolean isRelayed() {
    return false;
  }

  /**
   * Returns the switch's event loop: one thread, which makes all calls to {@link SwitchListener}.
   */
  ScheduledExecutorService eventLoop();

  /**
   * Returns whether the bounded outbound queue has little room left; pause until it has drained.
   */
  boolean isCongested();

  /**
   * Queues a message.
   *
   * @return false if it was not accepted because the queue is full or the connection has ended
   */
  boolean send(SwitchMessage message);

  /**
   * Queues messages, followed by a barrier. Completes when the switch has processed all of them,
   * with the errors by position in {@code messages}; fails with {@link
   * io.vantage.cluster.OverloadedException} if the queue has no room for all of them (none is sent
   * then).
   */
  CompletableFuture<Map<Integer, SwitchError>> sendAndConfirm(List<SwitchMessage> messages);

  /**
   * Does what {@link SwitchMessage.ClearCookies} does, for OpenFlow 1.0 as well: reads the rules
   * and deletes them one by one. An equal rule installed meanwhile is deleted, too.
   *
   * @param still whether to go on once the rules have been read
   */
  default CompletableFuture<Void> clearOneByOne(
      SwitchMessage.ClearCookies which, BooleanSupplier still) {
    return flowStatistics()
        .thenAccept(
            flows -> {
              for (FlowCounters flow : flows) {
                long cookie = flow.rule().cookie() & which.mask();
                if (cookie == which.cookie() && flow.isComplete() && still.getAsBoolean()) {
                  send(new FlowMod(FlowMod.Command.DELETE, flow.rule(), false));
                }
              }
            });
  }

  /**
   * Sends OFPT_ROLE_REQUEST (OpenFlow 1.3, section 6.3.4); fails with {@link
   * UnsupportedOperationException} with OpenFlow 1.0.
   *
   * @param generation ignored for {@link Role#NO_CHANGE}
   */
  CompletableFuture<RoleReply> requestRole(Role role, long generation);

  CompletableFuture<List<FlowCounters>> flowStatistics();

  CompletableFuture<List<PortCounters>> portStatistics();

  /** Requests the counters of all groups; empty with OpenFlow 1.0. */
  default CompletableFuture<List<EntryCounters>> groupStatistics() {
    return CompletableFuture.completedFuture(List.of());
  }

  /** Requests the counters of all meters; empty with OpenFlow 1.0. */
  default CompletableFuture<List<EntryCounters>> meterStatistics() {
    return CompletableFuture.completedFuture(List.of());
  }

  /** Measures the round-trip time of an OFPT_ECHO_REQUEST. */
  CompletableFuture<Duration> echo();

  /**
   * Asks a switch that may be gone for an answer, whatever it has sent before, and closes the
   * connection if none comes in time. Call it on the event loop.
   */
  default void expectAnswer() {}

  /**
   * Takes the reply to another request as confirmation of what {@link #sendAndConfirm} has sent and
   * will send, until the switch answers a barrier. Call it on the event loop.
   */
  default void distrustBarriers() {}

  /** Closes the connection; {@code reason} goes to the log and to the listener. */
  void close(String reason);

  /**
   * Does the same for the listener, but keeps the switch waiting, so that it does not connect again
   * at once. Call it on the event loop.
   *
   * @return completes when the connection has ended
   */
  default CompletableFuture<?> refuse(String reason, Duration hold) {
    close(reason);
    return CompletableFuture.completedFuture(null);
  }

  /** The controller roles of OpenFlow 1.3, in the order of their numbers. */
  enum Role {
    NO_CHANGE,
    EQUAL,
    MASTER,
    SLAVE
  }

  /**
   * @param generation the switch's newest generation ID, unsigned; all ones if it has none yet
   */
  record RoleReply(Role role, long generation) {}
}
