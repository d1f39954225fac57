package io.vantage.testbed.simulated;

import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.transport.Transport;
import io.vantage.concurrent.Async;
import io.vantage.simulator.network.SimulatedNetwork;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/** Connects simulated replicas through a {@link SimulatedNetwork}. Thread-safe. */
public final class SimulatedTransport extends SimulatedNetwork<ReplicaId> implements Transport {
  public SimulatedTransport(long seed) {
    super(seed);
  }

  @Override
  public Endpoint open(ReplicaId local, List<Replica> members, Receiver receiver) {
    Node node = attach(local, receiver::receive);
    ScheduledExecutorService thread = Async.thread("replica-net");
    return new Endpoint() {
      @Override
      public CompletableFuture<byte[]> request(
          ReplicaId to, String subject, byte[] payload, Duration timeout) {
        return node.request(to, subject, payload, timeout);
      }

      @Override
      public void send(ReplicaId to, String subject, byte[] payload) {
        node.send(to, subject, payload);
      }

      @Override
      public ScheduledExecutorService thread() {
        return thread;
      }

      @Override
      public void close() {
        thread.shutdownNow();
        node.close();
      }
    };
  }
}
