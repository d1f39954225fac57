package io.vantage.cluster.contract;

import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.TestSettings;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.cluster.transport.Transport;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/**
 * The base of the contract suite, which holds what Vantage guarantees about a Raft engine. Its
 * tests use only {@link io.vantage.cluster.Cluster} and {@link io.vantage.cluster.PartitionLog}. To
 * judge an engine, extend {@link TestCluster} for it, and pass that constructor to each subclass of
 * this class.
 */
public abstract class Contract {
  /** Creates a cluster of the engine under test, without starting it. */
  public interface Engine {
    TestCluster newCluster(
        int size, Path directory, Transport transport, UnaryOperator<TestSettings> adjust);
  }

  protected final Engine engine;

  protected Contract(Engine engine) {
    this.engine = engine;
  }

  /** Creates a cluster with short timeouts on a simulated network. */
  protected TestCluster inMemory(
      int size, Path directory, InMemoryNetwork network, int partitions) {
    return engine.newCluster(
        size,
        directory,
        network,
        settings ->
            settings.withDataPartitions(partitions).withTiming(ClusterSettings.Timing.of(500, 80)));
  }
}
