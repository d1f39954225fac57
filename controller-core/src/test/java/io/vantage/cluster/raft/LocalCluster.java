package io.vantage.cluster.raft;

import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.StateMachine;
import io.vantage.cluster.TestSettings;
import io.vantage.cluster.contract.TestCluster;
import io.vantage.cluster.raft.atomix.LeadershipTransfer;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.cluster.transport.Transport;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A {@link TestCluster} of Atomix replicas, which also gives access to their insides. */
final class LocalCluster extends TestCluster {
  private AtomixCluster.ServiceFactory services;

  LocalCluster(int size, Path directory, Transport transport, UnaryOperator<TestSettings> adjust) {
    super(size, directory, transport, adjust);
  }

  @Override
  protected AtomixCluster create(
      ClusterSettings settings,
      Transport connections,
      Function<PartitionId, StateMachine> newMachine,
      Consumer<Throwable> onDiskFailure) {
    return services == null
        ? new AtomixCluster(settings, connections, newMachine, onDiskFailure)
        : new AtomixCluster(settings, connections, onDiskFailure, services);
  }

  @Override
  public LocalCluster start() {
    super.start();
    return this;
  }

  @Override
  public AtomixCluster at(ReplicaId replica) {
    return (AtomixCluster) super.at(replica);
  }

  @Override
  public AtomixCluster at(int number) {
    return at(id(number));
  }

  /** Runs a task on the thread of a replica's engine and waits for what it returns. */
  static <T> T onRaftThread(RaftReplica replica, Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, replica.getThreadContext())
        .orTimeout(10, TimeUnit.SECONDS)
        .join();
  }

  static LocalCluster inMemory(int size, Path directory, InMemoryNetwork network, int partitions) {

    return new LocalCluster(
        size,
        directory,
        network,
        settings ->
            settings.withDataPartitions(partitions).withTiming(ClusterSettings.Timing.of(500, 80)));
  }

  /** Runs other services than recording machines. */
  void services(AtomixCluster.ServiceFactory newServices) {
    services = newServices;
  }

  /** Has a replica stand for election, as if its leader had asked it to in a transfer. */
  void stand(PartitionId partition, ReplicaId candidate, ReplicaId leader) {
    long term = log(leader, partition).leadership().term();
    at(candidate)
        .messaging
        .receive(
            leader,
            "elect/" + partition,
            LeadershipTransfer.ELECT
                .requestFormat()
                .encode(new LeadershipTransfer.ElectionRequest(term, 0)))
        .orTimeout(5, TimeUnit.SECONDS)
        .join();
  }
}
