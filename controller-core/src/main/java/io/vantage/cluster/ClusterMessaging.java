package io.vantage.cluster;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** Requests between replicas, over the same channel that Raft uses. Thread-safe; never blocks. */
public interface ClusterMessaging {
  /** Answers requests from other replicas. */
  interface Handler extends BiFunction<ReplicaId, byte[], CompletableFuture<byte[]>> {}

  /**
   * Sends a request to any replica, also this one, and completes with the response. Fails with
   * {@link java.util.concurrent.TimeoutException} by the deadline, or sooner if the replica refuses
   * the connection or has no handler.
   */
  CompletableFuture<byte[]> request(
      ReplicaId to, String subject, byte[] payload, Duration deadline);

  /**
   * Registers the handler of a subject, replacing any earlier one. It runs on a messaging thread
   * and must not block.
   */
  void handle(String subject, Handler handler);
}
