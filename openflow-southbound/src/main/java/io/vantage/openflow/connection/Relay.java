package io.vantage.openflow.connection;

import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Identifies one relay of a switch's connection, and sends messages to the other end. Thread-safe.
 *
 * @param subject the subject of the messages to the other end
 * @param peer the replica at the other end
 * @param number the relay's ID, which the leader chooses and never reuses
 */
record Relay(
    ClusterMessaging messaging, String subject, ReplicaId peer, DatapathId dpid, long number) {
  static final int HEADER_BYTES = 2 * Long.BYTES;

  /**
   * The timeout for sending data. It is long, because data waits while the switch reads slowly. A
   * lost connection does not depend on this timeout, and is detected sooner.
   */
  private static final Duration SEND_TIMEOUT = Duration.ofMinutes(1);

  /**
   * Sends bytes to the other end. Call it again only after the previous bytes have been accepted.
   * The future fails if the other end has ended the relay, or does not accept the bytes in time.
   */
  CompletableFuture<byte[]> send(byte[] bytes) {
    return request(subject, bytes, SEND_TIMEOUT);
  }

  /** Notifies the other end that the relay has ended. */
  void end() {
    send(new byte[0]);
  }

  CompletableFuture<byte[]> request(String requestSubject, byte[] bytes, Duration timeout) {
    byte[] message =
        ByteBuffer.allocate(HEADER_BYTES + bytes.length)
            .putLong(dpid.value())
            .putLong(number)
            .put(bytes)
            .array();
    return messaging.request(peer, requestSubject, message, timeout);
  }
}
