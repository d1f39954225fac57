package io.vantage.cluster.transport;

import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Carries requests between replicas. Real replicas use TCP, and simulations use an in-memory
 * network.
 */
public interface Transport {
  /**
   * The prefix of all subjects that do not belong to Raft. A transport must not let such requests
   * delay those of Raft.
   */
  String USER_PREFIX = "user/";

  /** Connects a replica to the network. Blocks until other replicas can reach it. */
  Endpoint open(ReplicaId local, List<Replica> members, Receiver receiver);

  /** A replica's connection to the network. Thread-safe. */
  interface Endpoint extends AutoCloseable {
    /**
     * Sends a request without blocking.
     *
     * @return the response. The future fails with {@link java.util.concurrent.TimeoutException} at
     *     the timeout, or sooner if the replica is unreachable or fails to handle the request
     */
    CompletableFuture<byte[]> request(
        ReplicaId to, String subject, byte[] payload, Duration timeout);

    /**
     * Sends a message of Raft that needs no response, without blocking. It keeps its place among
     * Raft's requests to that replica. It is dropped if the replica is unreachable or overloaded.
     */
    void send(ReplicaId to, String subject, byte[] payload);

    /**
     * Returns the thread that sends and receives Raft's messages. Its tasks must not block, and end
     * when this endpoint is closed.
     */
    ScheduledExecutorService thread();

    /** Sets the replicas that requests can be sent to. Never blocks. */
    default void update(List<Replica> members) {}

    /** Leaves the network, and fails all pending requests. */
    @Override
    void close();
  }

  /** Handles requests from other replicas. It runs on a network thread and must not block. */
  @FunctionalInterface
  interface Receiver {
    /**
     * Returns the response, or a failed future if there is no handler. The response to a message
     * that was {@linkplain Endpoint#send sent one way} is discarded.
     */
    CompletableFuture<byte[]> receive(ReplicaId from, String subject, byte[] payload);

    /**
     * Reports that a replica's process has most likely ended, because a connection to it broke and
     * a new one was refused. It is not called for a replica that merely stops responding.
     */
    default void processEnded(ReplicaId replica) {}

    /** Reports that a connection was refused for its version, which a sentence describes. */
    default void incompatible(ReplicaId replica, String problem) {}
  }
}
