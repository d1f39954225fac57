package io.vantage.openflow.fake;

import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.cluster.fake.VirtualTime;
import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.Assignment;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.network.TestNetwork;
import io.vantage.network.store.NetworkCommands;
import io.vantage.network.store.SwitchMoveCoordinator;
import io.vantage.openflow.Southbound;
import io.vantage.openflow.discovery.LinkDiscovery;
import io.vantage.southbound.SouthboundListener;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchMessage.PacketOut;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** A cluster whose replicas each have a southbound, and switches that connect to all of them. */
public final class Scenario {
  public static final Duration SOON = Duration.ofSeconds(5);
  public static final Duration ECHO_INTERVAL = Duration.ofMillis(500);
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(2);

  /** Rules that every OpenFlow 1.3 switch has: probes, and the miss of each table. */
  public static final int BASE_RULES = 5 + Stage.DESTINATIONS.ordinal();

  private static final long SEED = 42;

  private final VirtualTime time = new VirtualTime();
  private final List<TestNetwork> networks;
  private final FakeCluster cluster;
  private final FakeRelays relays;
  private final List<Southbound> replicas = new ArrayList<>();
  private final List<WrongClock> clocks = new ArrayList<>();
  private final List<List<PacketIn>> packets = new ArrayList<>();
  private final List<Set<DatapathId>> mastered = new ArrayList<>();

  public Scenario(int replicas, int partitions) {
    this(replicas, partitions, Assignment.REGIONAL);
  }

  public Scenario(int replicas, int partitions, Assignment assignment) {
    networks = TestNetwork.replicas(replicas, partitions, time);
    cluster = networks.get(0).cluster();
    cluster.delay(Duration.ofMillis(1));
    relays = new FakeRelays(this);
    for (int n = 1; n <= replicas; n++) {
      new SwitchMoveCoordinator(
          cluster.member(n), networks.get(n - 1).view(), time, time::nanoTime);
      Set<DatapathId> switches = new HashSet<>();
      mastered.add(switches);
      List<PacketIn> received = new ArrayList<>();
      packets.add(received);
      WrongClock clock = new WrongClock(time.clock());
      clocks.add(clock);
      Random random = new Random(SEED + n);
      Network network = network(n);
      this.replicas.add(
          new Southbound(
              cluster.member(n),
              network,
              new LinkDiscovery(network, clock, random, PROBE_INTERVAL),
              new Recorder(received, switches),
              dpid -> {},
              new Southbound.Settings(ECHO_INTERVAL, assignment),
              new Southbound.Environment(time, clock, random)));
      replica(n).setRelays(relays.of(replica(n), cluster.member(n).local()));
    }
  }

  public VirtualTime time() {
    return time;
  }

  public FakeCluster cluster() {
    return cluster;
  }

  public Southbound replica(int number) {
    return replicas.get(number - 1);
  }

  /** Has the clock of a replica be ahead of the others. */
  public void setClock(int number, Duration ahead) {
    clocks.get(number - 1).ahead = ahead;
  }

  private static final class WrongClock extends Clock {
    private final Clock right;
    private Duration ahead = Duration.ZERO;

    private WrongClock(Clock right) {
      this.right = right;
    }

    @Override
    public Instant instant() {
      return right.instant().plus(ahead);
    }

    @Override
    public ZoneId getZone() {
      return right.getZone();
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }
  }

  /** Packets that were passed on at a replica. */
  public List<PacketIn> packets(int replica) {
    return packets.get(replica - 1);
  }

  public Network network(int replica) {
    return networks.get(replica - 1).network();
  }

  public NetworkView view(int replica) {
    return network(replica).view();
  }

  /** A switch that is not connected yet. */
  public SimulatedSwitch newSwitch(long id, OpenFlowVersion version, int ports) {
    SimulatedSwitch sw = new SimulatedSwitch(time, id, version, ports);
    relays.add(sw);
    return sw;
  }

  /** An OpenFlow 1.3 switch, connected to all replicas, with a master and its base rules. */
  public SimulatedSwitch settledSwitch(long id, int ports) {
    SimulatedSwitch sw = newSwitch(id, OpenFlowVersion.OF_1_3, ports);
    connectToAll(sw);
    until(() -> masters(sw).size() == 1 && allFlowsAdded(sw, BASE_RULES));
    return sw;
  }

  public void connectToAll(SimulatedSwitch sw) {
    replicas.forEach(sw::connect);
  }

  /** Numbers of the replicas that believe to be master. */
  public List<Integer> masters(SimulatedSwitch sw) {
    List<Integer> masters = new ArrayList<>();
    for (int n = 1; n <= replicas.size(); n++) {
      if (mastered.get(n - 1).contains(sw.id())) {
        masters.add(n);
      }
    }
    return masters;
  }

  public PartitionId partitionOf(SimulatedSwitch sw) {
    return view(1).partitionOf(sw.id()).orElseThrow();
  }

  public void submit(NetworkCommand command) {
    CompletableFuture<Receipt> answer = network(1).submit(command);
    until(answer::isDone);
    answer.join();
  }

  /** Desires rules and waits for their commit only. */
  public void desire(SimulatedSwitch sw, FlowRule... rules) {
    NetworkCommands.addFlows(List.of(rules)).forEach(this::submit);
  }

  public void undesire(SimulatedSwitch sw, FlowRule rule) {
    submit(new NetworkCommand.RemoveFlows(sw.id(), List.of(rule.key())));
  }

  public Optional<FlowState> state(FlowKey key) {
    return view(1).flow(key).map(FlowEntry::state);
  }

  public boolean allFlowsAdded(SimulatedSwitch sw, int count) {
    if (sw.ruleCount() < count) {
      return false;
    }
    List<FlowEntry> entries = view(1).flows(sw.id());
    return entries.size() == count
        && entries.stream().allMatch(entry -> entry.state() == FlowState.ADDED);
  }

  public Duration until(BooleanSupplier condition) {
    return time.until(condition, SOON);
  }

  public void pass(Duration duration) {
    time.advance(duration);
  }

  private record Recorder(List<PacketIn> packets, Set<DatapathId> switches)
      implements SouthboundListener {
    @Override
    public void packetIn(SwitchChannel channel, PacketIn packet) {
      packets.add(packet);
    }

    @Override
    public void packetOutRefused(SwitchChannel channel, PacketOut packet) {}

    @Override
    public void mastered(SwitchChannel channel, Leadership confirmed) {
      switches.add(channel.dpid());
    }

    @Override
    public void unmastered(SwitchChannel channel) {
      switches.remove(channel.dpid());
    }
  }
}
