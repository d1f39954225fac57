package io.vantage.cluster.transport;

import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A transport for requests between replicas: TCP between processes, memory in simulations. */
public interface Transport {
  /** Connects a replica to the network. Blocks until it can be reached. */
  Endpoint open(ReplicaId local, List<Replica> members, Receiver receiver);

  /** A replica's connection to the network. Thread-safe. */
  interface Endpoint extends AutoCloseable {
    /**
     * Sends a request; never blocks.
     *
     * @return the response; fails with {@link java.util.concurrent.TimeoutException} by the
     *     deadline, or sooner if the replica cannot be reached or cannot answer
     */
    CompletableFuture<byte[]> request(
        ReplicaId to, String subject, byte[] payload, Duration deadline);

    /** Replaces the replicas that requests can be sent to; never blocks. */
    default void update(List<Replica> members) {}

    /** Leaves the network; pending requests fail. */
    @Override
    void close();
  }

  /** A handler of requests from other replicas. Runs on a network thread; must not block. */
  @FunctionalInterface
  interface Receiver {
    /** Returns the response, or a failed future if there is no handler. */
    CompletableFuture<byte[]> receive(ReplicaId from, String subject, byte[] payload);

    /**
     * Called when the process of a replica has most likely ended: a connection to it broke, and its
     * address refuses a new one. Not called for a replica that only falls silent.
     */
    default void ended(ReplicaId replica) {}
  }
}
