package io.vantage.openflow.connection;

import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Identifies one relay of a switch's connection, and sends messages to the other end. Thread-safe.
 *
 * @param direction {@link #TO_SWITCH} at the leader, and {@link #FROM_SWITCH} at the relaying
 *     replica
 * @param peer the replica at the other end
 */
record Relay(ClusterMessaging messaging, Rpc<Chunk, Rpc.Empty> direction, ReplicaId peer, Id id) {
  static final Rpc<Id, OpenFlowVersion> OPEN =
      Rpc.of("switch-relay-open", Id.class, OpenFlowVersion.class);
  static final Rpc<Chunk, Rpc.Empty> TO_SWITCH = Rpc.of("switch-to", Chunk.class);
  static final Rpc<Chunk, Rpc.Empty> FROM_SWITCH = Rpc.of("switch-from", Chunk.class);

  /**
   * The timeout for sending data. It is long, because data waits while the switch reads slowly. A
   * lost connection does not depend on this timeout, and is detected sooner.
   */
  private static final Duration SEND_TIMEOUT = Duration.ofMinutes(1);

  /** The switch, and a number that the leader chooses and never reuses. */
  record Id(DatapathId dpid, long number) {}

  /** A part of the stream of OpenFlow messages. An empty one ends the relay. */
  record Chunk(Id relay, byte[] bytes) {}

  DatapathId dpid() {
    return id.dpid;
  }

  /**
   * Sends bytes to the other end. Call it again only after the previous bytes have been accepted.
   * The future fails if the other end has ended the relay, or does not accept the bytes in time.
   */
  CompletableFuture<Rpc.Empty> send(byte[] bytes) {
    return direction.call(messaging, peer, new Chunk(id, bytes), SEND_TIMEOUT);
  }

  /** Notifies the other end that the relay has ended. */
  void end() {
    send(new byte[0]);
  }
}
