package io.vantage.openflow.connection;

import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * One loan of a connection, as both ends identify it in every message about it, and the way to the
 * other end. Thread-safe.
 *
 * @param subject of the messages to the other end
 * @param peer the replica at the other end
 * @param number chosen by the borrower, and never reused
 */
record Relay(
    ClusterMessaging messaging, String subject, ReplicaId peer, DatapathId dpid, long number) {
  static final int HEADER_BYTES = 2 * Long.BYTES;

  /** For data: it waits while the switch is slow to read. Lost connections are noticed sooner. */
  private static final Duration SEND_TIMEOUT = Duration.ofMinutes(1);

  /**
   * Sends bytes; call it again only when the previous ones have been accepted. Fails if the loan is
   * over at the other end, or the bytes are not accepted there in time.
   */
  CompletableFuture<byte[]> send(byte[] bytes) {
    return request(subject, bytes, SEND_TIMEOUT);
  }

  /** Tells the other end that the relay has ended. */
  void end() {
    send(new byte[0]);
  }

  CompletableFuture<byte[]> request(String requestSubject, byte[] bytes, Duration deadline) {
    byte[] message =
        ByteBuffer.allocate(HEADER_BYTES + bytes.length)
            .putLong(dpid.value())
            .putLong(number)
            .put(bytes)
            .array();
    return messaging.request(peer, requestSubject, message, deadline);
  }
}
