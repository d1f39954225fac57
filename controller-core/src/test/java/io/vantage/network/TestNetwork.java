package io.vantage.network;

import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.cluster.fake.VirtualTime;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.SwitchDescription;
import io.vantage.model.SwitchInfo;
import io.vantage.network.store.LocalView;
import io.vantage.network.store.ReplicatedNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * The replicated network as one replica of a {@link FakeCluster} sees it, for tests of any module.
 */
public record TestNetwork(FakeCluster cluster, LocalView view, ReplicatedNetwork network)
    implements AutoCloseable {
  private static final long LIMIT_SECONDS = 10;

  /** With data partitions {@code p1 .. pN}, all led by replica {@code r1}. */
  public static TestNetwork withPartitions(int partitions) {
    return withPartitions(partitions, Optional.empty());
  }

  /** The same, in simulated time if there is one. */
  public static TestNetwork withPartitions(int partitions, Optional<VirtualTime> time) {
    LocalView view = new LocalView(FakeCluster.partitionIds(partitions));
    FakeCluster cluster =
        new FakeCluster(new ReplicaId("r1"), partitions, view::stateMachine, time);
    return new TestNetwork(cluster, view, new ReplicatedNetwork(cluster, view));
  }

  /** Returns the replicas r1, r2, ... of one cluster, each with its own view. */
  public static List<TestNetwork> replicas(int count, int partitions, VirtualTime time) {
    List<TestNetwork> replicas = new ArrayList<>();
    replicas.add(withPartitions(partitions, Optional.of(time)));
    for (int number = 2; number <= count; number++) {
      LocalView view = new LocalView(FakeCluster.partitionIds(partitions));
      FakeCluster member =
          replicas.get(0).cluster.addMember(new ReplicaId("r" + number), view::stateMachine);
      replicas.add(new TestNetwork(member, view, new ReplicatedNetwork(member, view)));
    }
    return replicas;
  }

  /** Commits commands one after the other and waits until the view shows them. */
  public void apply(NetworkCommand... commands) {
    for (NetworkCommand command : commands) {
      try {
        Receipt receipt =
            cluster.finish(network.submit(command)).get(LIMIT_SECONDS, TimeUnit.SECONDS);
        cluster
            .finish(network.await(receipt, Duration.ofSeconds(LIMIT_SECONDS)))
            .get(LIMIT_SECONDS, TimeUnit.SECONDS);
      } catch (ExecutionException e) {
        throw new AssertionError(command + " failed", e.getCause());
      } catch (InterruptedException | TimeoutException e) {
        throw new AssertionError(command + " did not commit", e);
      }
    }
  }

  /** Returns the present leadership of a switch's partition. */
  public Leadership leadership(DatapathId dpid) {
    return cluster().partition(view().partitionOf(dpid).orElseThrow()).leadership();
  }

  /** Assigns an OpenFlow 1.3 switch to a partition and connects it, with ports 1 to {@code n}. */
  public DatapathId connect(long id, PartitionId partition, int ports) {
    DatapathId dpid = new DatapathId(id);
    apply(new NetworkCommand.AssignSwitch(dpid, partition), connectCommand(dpid, ports));
    return dpid;
  }

  /** The command by which {@link #connect} connects a switch. */
  public static NetworkCommand.ConnectSwitch connectCommand(DatapathId dpid, int ports) {
    List<Port> all = IntStream.rangeClosed(1, ports).mapToObj(n -> port(dpid, n, true)).toList();
    return new NetworkCommand.ConnectSwitch(
        new SwitchInfo(dpid, OpenFlowVersion.OF_1_3, SwitchDescription.UNKNOWN, 254, true), all);
  }

  public static NetworkCommand updatePort(Port port) {
    return new NetworkCommand.UpdatePorts(port.dpid(), List.of(port), List.of());
  }

  public static NetworkCommand removePort(DatapathId dpid, int number) {
    return new NetworkCommand.UpdatePorts(dpid, List.of(), List.of(number));
  }

  /** Returns a command that drains a replica which leads nothing, even if it is the only one. */
  public static NetworkCommand drainCommand(String replica) {
    return new NetworkCommand.DrainReplica(
        new ReplicaId(replica), List.of(new ReplicaId("other")), List.of());
  }

  public static Port port(DatapathId dpid, int number, boolean up) {
    MacAddress mac = new MacAddress(0x0200_0000_0000L + dpid.value() * 256 + number);
    return new Port(dpid, number, "s" + dpid.value() + "-eth" + number, mac, up, 1_000_000);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
