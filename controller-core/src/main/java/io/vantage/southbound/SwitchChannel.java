package io.vantage.southbound;

import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.counters.TableCounters;
import io.vantage.southbound.SwitchMessage.FlowMod;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The connection to a switch whose handshake is complete. It is thread-safe and never blocks.
 * Messages from one thread are sent in the order of the calls.
 *
 * <p>Every returned future completes. It fails with {@link SwitchRefusedException} if the switch
 * answers with an error, with {@link java.util.concurrent.TimeoutException} if the switch does not
 * answer in time, and with {@link SwitchGoneException} if the connection ends.
 */
public interface SwitchChannel {
  /** The maximum number of ports of a switch. Further ports are ignored. */
  int MAX_PORTS = 16_384;

  DatapathId dpid();

  OpenFlowVersion version();

  /** Returns the switch's address for messages, such as {@code 10.0.0.7:41234}. */
  default String address() {
    return "an unknown address";
  }

  /** Returns the switch's IP address, unless the connection is relayed or simulated. */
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
   * Returns whether the outbound queue is filling up. Callers should then pause until it drains.
   */
  boolean isCongested();

  /**
   * Queues a message.
   *
   * @return false if it was not accepted because the queue is full or the connection has ended
   */
  boolean send(SwitchMessage message);

  /**
   * Queues a message like {@link #send(SwitchMessage)}.
   *
   * @param onError called, on any thread, if the switch refuses the message or its OpenFlow version
   *     cannot express it
   */
  default boolean send(SwitchMessage message, Consumer<SwitchError> onError) {
    var _ = sendAndConfirm(List.of(message)).thenAccept(errors -> errors.values().forEach(onError));
    return true;
  }

  /**
   * Queues messages, followed by a barrier. The future completes when the switch has processed all
   * of them, with the errors by position in {@code messages}. If the queue has no room for all
   * messages, none is sent, and the future fails with {@link
   * io.vantage.cluster.OverloadedException}.
   */
  CompletableFuture<Map<Integer, SwitchError>> sendAndConfirm(List<SwitchMessage> messages);

  /**
   * Sends OpenFlow messages as they are, followed by a barrier. This is for the requests of
   * external controllers.
   *
   * @param messages whole messages in the switch's version
   * @return the switch's replies and errors, with the transaction IDs of the messages that they
   *     answer
   */
  default CompletableFuture<List<Answer>> exchange(List<byte[]> messages) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("this switch is only simulated"));
  }

  /**
   * A reply or an error in an {@link #exchange}, with the position of the message that it answers.
   */
  record Answer(int position, byte[] message) {}

  /**
   * Passes a copy of each message that the switch sends by itself to the receiver, such as a
   * packet-in. Call it on the event loop.
   */
  default void copyEventsTo(Consumer<byte[]> receiver) {}

  /**
   * Asks the switch to send the continuations of the packets that it pauses. Open vSwitch then uses
   * a format of its own for all packet-ins, which few tools can read. So call this only for a
   * switch that pauses packets. May be called on any thread.
   */
  default void requestContinuations() {}

  /**
   * Returns whether the switch is known to accept {@link #sendBundle}. The first call asks the
   * switch, and returns false. Call it on the event loop.
   */
  default boolean hasBundles() {
    return false;
  }

  /**
   * Like {@link #sendAndConfirm}, but sends the messages as one bundle (ONF extension 230 of
   * OpenFlow 1.3), which a switch can install faster. If there is any error, it is unknown which of
   * the messages have taken effect.
   */
  default CompletableFuture<Map<Integer, SwitchError>> sendBundle(List<SwitchMessage> messages) {
    return sendAndConfirm(messages);
  }

  /**
   * Deletes rules by cookie like {@link SwitchMessage.DeleteByCookie}, but also works with OpenFlow
   * 1.0. It reads the rules and deletes them one by one. A rule with the same key that is installed
   * meanwhile is deleted too.
   *
   * @param shouldContinue returns whether to continue after the rules have been read
   */
  default CompletableFuture<Void> clearOneByOne(
      SwitchMessage.DeleteByCookie filter, BooleanSupplier shouldContinue) {
    return flowStatistics()
        .thenAccept(flows -> {
          for (FlowCounters flow : flows) {
            long cookie = flow.rule().cookie() & filter.mask();
            if (cookie == filter.cookie()
                && flow.isFullyDecoded()
                && shouldContinue.getAsBoolean()) {
              send(new FlowMod(FlowMod.Command.DELETE, flow.rule(), false));
            }
          }
        });
  }

  /**
   * Sends an OFPT_ROLE_REQUEST (OpenFlow 1.3, section 6.3.4). With OpenFlow 1.0, it fails with
   * {@link UnsupportedOperationException}.
   *
   * @param generation the generation ID, which is ignored for {@link Role#NO_CHANGE}
   */
  CompletableFuture<RoleReply> requestRole(Role role, long generation);

  CompletableFuture<List<FlowCounters>> flowStatistics();

  /** Requests the rules of one table. */
  default CompletableFuture<List<FlowCounters>> flowStatistics(int table) {
    return flowStatistics()
        .thenApply(all -> all.stream().filter(each -> each.rule().table() == table).toList());
  }

  CompletableFuture<List<PortCounters>> portStatistics();

  /** Requests the counters of all flow tables. */
  default CompletableFuture<List<TableCounters>> tableStatistics() {
    return CompletableFuture.completedFuture(List.of());
  }

  /** Requests the counters of all groups. The list is empty with OpenFlow 1.0. */
  default CompletableFuture<List<EntryCounters>> groupStatistics() {
    return CompletableFuture.completedFuture(List.of());
  }

  /** Requests the counters of all meters. The list is empty with OpenFlow 1.0. */
  default CompletableFuture<List<EntryCounters>> meterStatistics() {
    return CompletableFuture.completedFuture(List.of());
  }

  /** Measures the round-trip time of an OFPT_ECHO_REQUEST. */
  CompletableFuture<Duration> echo();

  /**
   * Checks now whether the switch is alive, and closes the connection if it does not answer in
   * time. Call it on the event loop.
   */
  default void expectAnswer() {}

  /**
   * Works around a switch that does not answer barrier requests. {@link #sendAndConfirm} then
   * accepts the reply to another request in place of a barrier reply, until the switch answers a
   * barrier again. Call it on the event loop.
   */
  default void distrustBarriers() {}

  /** Closes the connection. The reason is logged and passed to the listener. */
  void close(String reason);

  /**
   * Reports the switch to the listener as disconnected, but keeps the socket open for a while, so
   * that the switch does not reconnect at once. Call it on the event loop.
   *
   * @return a future that completes when the socket is closed
   */
  default CompletableFuture<?> refuse(String reason, Duration keepOpenFor) {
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
   * A controller role with a generation ID, as in a role request or reply.
   *
   * @param generation the switch's newest generation ID, unsigned, or -1 if it has none yet
   */
  record RoleReply(Role role, long generation) {}
}
