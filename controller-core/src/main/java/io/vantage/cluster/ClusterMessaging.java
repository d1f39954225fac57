package io.vantage.cluster;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Carries the bytes of an {@link Rpc} between replicas. Use that class instead of these methods. It
 * is thread-safe and never blocks.
 */
public interface ClusterMessaging {
  /** Answers requests from other replicas. */
  interface Handler extends BiFunction<ReplicaId, byte[], CompletableFuture<byte[]>> {}

  /**
   * Sends a request to any replica, including this one, and returns the response. The future fails
   * with {@link java.util.concurrent.TimeoutException} at the timeout. It fails sooner if the
   * replica refuses the connection or has no handler for the subject.
   */
  CompletableFuture<byte[]> request(ReplicaId to, String subject, byte[] payload, Duration timeout);

  /**
   * Sends a small message with the next heartbeat, as {@link Rpc#piggyback} says. An implementation
   * without heartbeats sends it at once.
   */
  default void piggyback(ReplicaId to, String subject, byte[] payload) {
    var _ = request(to, subject, payload, Duration.ofSeconds(1));
  }

  /**
   * Registers the handler of a subject, replacing any earlier one. It runs on a messaging thread
   * and must not block.
   */
  void handle(String subject, Handler handler);
}
