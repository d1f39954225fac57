package io.vantage.kit;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.fake.VirtualTime;
import io.vantage.concurrent.TimeSource;
import io.vantage.datapath.Datapath;
import io.vantage.datapath.Frame;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.network.Egress;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.TestNetwork;
import io.vantage.network.store.ReplicatedNetwork;
import io.vantage.northbound.App;
import io.vantage.northbound.AppRequest;
import io.vantage.northbound.AppResponse;
import io.vantage.path.Paths;
import io.vantage.runtime.Dispatcher;
import io.vantage.runtime.apps.Apps;
import io.vantage.runtime.apps.FailClosed;
import io.vantage.runtime.flooding.DiscoveredPorts;
import io.vantage.southbound.Cookies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Simulated switches, links and hosts under the real dispatcher and replicated network of one
 * replica, or of a {@link #cluster}, in simulated time. Whatever is to happen (packets, commits,
 * tasks of apps, timeouts of rules) waits until the test lets time pass, by {@link #advance},
 * {@link #until} or {@link #rest}, and then happens on the test's thread, each time in the same
 * order. A test must not wait for a future in any other way. An app outside the package {@code
 * io.vantage} runs like an installed one, so it may wait for the futures of its context.
 *
 * <p>Packets take no time, unless a test {@linkplain #delayLinks delays} them. More than {@link
 * #MAX_HOPS} hops of all together at one moment are a storm, which ends the test. So does what the
 * switches cannot simulate.
 */
public final class Fabric implements AutoCloseable {
  /** Where {@link #linear} and {@link #ring} have hosts. */
  public static final int HOST_PORT = 9;

  private static final int MAX_HOPS = 200_000;
  private static final int PARTITIONS = 2;
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final Duration ELECTION = Duration.ofMillis(200);
  private static final Duration CALM = Duration.ofMillis(100);

  private final VirtualTime time = new VirtualTime();
  private final TestNetwork network = TestNetwork.withPartitions(PARTITIONS, Optional.of(time));
  private final Paths paths = new Paths(() -> network.view().topology());
  private final GivenSettings settings = new GivenSettings();
  private final Set<ConnectPoint> unsettled = new HashSet<>();
  private final Set<ConnectPoint> shared = new HashSet<>();
  private final List<Consumer<ConnectPoint>> settleListeners = new ArrayList<>();
  private final DiscoveredPorts discovery =
      new DiscoveredPorts() {
        @Override
        public boolean isSettled(ConnectPoint port) {
          return !unsettled.contains(port);
        }

        @Override
        public NetworkView.Subscription onSettled(Consumer<ConnectPoint> listener) {
          settleListeners.add(listener);
          return () -> settleListeners.remove(listener);
        }

        @Override
        public boolean isShared(ConnectPoint port) {
          return shared.contains(port);
        }

        @Override
        public long version() {
          return Objects.hash(unsettled, shared);
        }
      };
  private final Replicas replicas;
  private final VirtualTime loop = time.another(this::failed);
  private final Map<DatapathId, FakeSwitch> switches = new HashMap<>();
  private final Map<DatapathId, UnmanagedSwitch> unmanagedSwitches = new HashMap<>();
  private final Map<ConnectPoint, ConnectPoint> wires = new HashMap<>();
  private final Map<ConnectPoint, FakeHost> hosts = new HashMap<>();

  /** The MAC addresses of the ports that have changed theirs. */
  private final Map<ConnectPoint, MacAddress> addresses = new HashMap<>();

  private Optional<Throwable> failure = Optional.empty();
  private Duration linkDelay = Duration.ZERO;
  private long hops;
  private long hopsBefore;
  private long movingSinceNanos;
  private long misses;
  private boolean electing;
  private long packetIns;
  private final Programming programming = new Programming(network.network(), switches::get);

  /** A network without switches, in which apps run; packets are offered to them in this order. */
  public Fabric(App... apps) {
    this(1, () -> List.of(apps));
  }

  /**
   * Returns a network without switches under replicas r1, r2, ..., of which r1 leads. All see a
   * commit at the same moment.
   *
   * @param apps called once for each replica
   */
  public static Fabric cluster(int replicas, Supplier<List<App>> apps) {
    return new Fabric(replicas, apps);
  }

  private Fabric(int count, Supplier<List<App>> apps) {
    replicas = new Replicas(count, network.cluster(), this::dispatcher);
    network
        .view()
        .subscribe((partition, index, event) -> {
          Egress.changedBy(event).ifPresent(id -> execute(() -> programming.followEgress(id)));
          if (event instanceof NetworkEvent.FlowChanged flow) {
            execute(() -> programming.follow(flow));
          } else if (event instanceof NetworkEvent.GroupChanged group) {
            execute(() -> programming.follow(group));
          } else if (event instanceof NetworkEvent.MeterChanged meter) {
            execute(() -> programming.follow(meter));
          }
        });
    replicas.start(apps);
  }

  private Dispatcher dispatcher(Cluster replica) {
    return new Dispatcher(
        replica,
        new ReplicatedNetwork(replica, network.view()),
        paths,
        discovery,
        settings,
        new TimeSource(
            time.clock(),
            time::nanoTime,
            factory -> time.another(),
            future -> time.block(future, LIMIT)));
  }

  /** Returns the replica that leads every partition and is master of every switch. */
  public ReplicaId leader() {
    return replicas.leader();
  }

  /**
   * Crashes the leader, and lets 200 ms pass until the next replica has taken over. What its apps
   * held in memory is gone, and so are packet-ins of that time and ephemeral rules; committed rules
   * and shared state stay.
   *
   * @throws IllegalStateException if no majority of the replicas would be left
   */
  public void killLeader() {
    electing = true;
    try {
      replicas.killLeader();
      advance(ELECTION);
      replicas.elect();
    } finally {
      electing = false;
    }
    for (FakeSwitch sw : switches.values()) {
      sw.send(Cookies.clearEphemeral(0, 0));
      master(sw.dpid().value());
    }
    advance(Duration.ZERO);
  }

  /** Changes the settings of the app, as {@code vantage app settings} does. */
  public void configure(App app, Record changed) {
    settings.give(changed);
    network.apply(
        new NetworkCommand.SetConfiguration(Apps.settingsKey(app.name()), changed.toString()));
  }

  /**
   * Makes all switches answer echo requests only when this future completes, as over a slow
   * connection.
   */
  public void delayEchoes(CompletableFuture<Duration> until) {
    switches.values().forEach(sw -> sw.echoReply = until);
  }

  /**
   * Sends a REST request to the instance of an app on the leader, and lets time pass until it has
   * answered.
   */
  public AppResponse request(App app, String method, String path, String body) {
    CompletableFuture<AppResponse> response =
        replicas
            .master()
            .apps()
            .serve(app.name(), new AppRequest(method, path, Map.of(), body), Function.identity())
            .orElseThrow();
    until("the response", response::isDone);
    return response.join();
  }

  /** Starts or replaces the app of a user, as {@code vantage app install} does. */
  public void install(App app) {
    replicas.install(app);
  }

  /**
   * Stops an app, as {@code vantage app stop} does. Only a built-in app leaves its rules behind.
   */
  public void stop(App app) {
    if (replicas.stop(app.name())) {
      Apps.removalOfRules(network.view(), app.name()).forEach(network::apply);
      FailClosed.change(network.view(), app.name(), List.of()).ifPresent(network::apply);
    }
  }

  /**
   * Has switches confirm the rules, groups and meters that they get, as they do at first, or not.
   */
  public void confirm(boolean answering) {
    programming.confirm(answering);
  }

  /** Puts the table-miss rules, which these switches have by themselves, into the desired state. */
  public void desireTableMissRules() {
    for (FakeSwitch sw : switches.values()) {
      network.apply(new NetworkCommand.AddFlows(sw.dpid(), sw.tableMissRules()));
    }
  }

  /** Has a switch refuse rules, or take them again. */
  public void refuse(long dpid, boolean refuses) {
    programming.refuse(new DatapathId(dpid), refuses);
  }

  public static ConnectPoint at(long dpid, int port) {
    return new ConnectPoint(new DatapathId(dpid), port);
  }

  /** Mends a cut link: both ports come up. */
  public void mend(ConnectPoint a, ConnectPoint b) {
    plugIn(a);
    plugIn(b);
    connect(a, b);
  }

  /** Brings a port up again after {@link #unplug}. */
  public void plugIn(ConnectPoint port) {
    setCarrier(port, true);
    report(port, /* up= */ true);
  }

  /** Adds a switch of OpenFlow 1.3 of which the leader is master. */
  public void addSwitch(long number, int ports) {
    addSwitch(number, ports, OpenFlowVersion.OF_1_3);
  }

  /** Adds a switch of which the leader is master. */
  public void addSwitch(long number, int ports, OpenFlowVersion version) {
    DatapathId id = new DatapathId(number);
    FakeSwitch sw = new FakeSwitch(id, version, ports, this);
    switches.put(id, sw);
    network.apply(
        new NetworkCommand.AssignSwitch(id, PartitionId.data(1 + (int) (number % PARTITIONS))),
        new NetworkCommand.ConnectSwitch(sw.description(), sw.datapath.ports()));
    master(number);
  }

  /** Announces mastership, even if it has not changed. */
  public void master(long number) {
    DatapathId id = new DatapathId(number);
    replicas.master().mastered(switches.get(id), network.leadership(id));
  }

  /**
   * Adds switches 1 to n in a row: port 2 leads to port 1 of the next, {@link #HOST_PORT} to a
   * host.
   */
  public List<FakeHost> linear(int n) {
    List<FakeHost> added = new ArrayList<>();
    for (int i = 1; i <= n; i++) {
      addSwitch(i, HOST_PORT);
      added.add(addHost(i, at(i, HOST_PORT)));
    }
    for (int i = 1; i < n; i++) {
      connect(at(i, 2), at(i + 1, 1));
    }
    return added;
  }

  /** The same, with a link from the last to the first. */
  public List<FakeHost> ring(int n) {
    List<FakeHost> added = linear(n);
    connect(at(n, 2), at(1, 1));
    awaitSpanningTree();
    return added;
  }

  public void connect(ConnectPoint a, ConnectPoint b) {
    wire(a, b);
    network.apply(
        new NetworkCommand.UpdateLink(new Link(a, b)),
        new NetworkCommand.UpdateLink(new Link(b, a)));
  }

  /**
   * Adds a switch that no controller knows, joins ports of ours by it, and has their links found.
   *
   * @param ports of the new switch; the first ones lead to those that it joins
   */
  public void join(long number, int ports, ConnectPoint... joined) {
    DatapathId id = new DatapathId(number);
    unmanagedSwitches.put(id, new UnmanagedSwitch(id, ports, this));
    for (int i = 0; i < joined.length; i++) {
      wire(joined[i], new ConnectPoint(id, i + 1));
      shared.add(joined[i]);
      for (ConnectPoint other : joined) {
        if (!other.equals(joined[i])) {
          network.apply(new NetworkCommand.UpdateLink(new Link(joined[i], other)));
        }
      }
    }
  }

  /** Makes every frame take this long on each wire between switches. */
  public void delayLinks(Duration delay) {
    linkDelay = delay;
  }

  /** Connects two ports without a word to the controller. */
  public void wire(ConnectPoint a, ConnectPoint b) {
    wires.put(a, b);
    wires.put(b, a);
    setCarrier(a, true);
    setCarrier(b, true);
  }

  /** Takes a port and the other end of its wire down, without a word to the controller. */
  public void unwire(ConnectPoint port) {
    Optional<ConnectPoint> peer = Optional.ofNullable(wires.remove(port));
    peer.ifPresent(wires::remove);
    peer.ifPresent(end -> setCarrier(end, false));
    setCarrier(port, false);
  }

  /** Brings a port up or down on its switch. The controller is not told. */
  private void setCarrier(ConnectPoint port, boolean up) {
    Optional.ofNullable(switches.get(port.dpid()))
        .ifPresent(sw -> sw.datapath.setPortState(port.port(), up));
  }

  /** Cuts a link: both ports go down. */
  public void cut(ConnectPoint a, ConnectPoint b) {
    unplug(a);
    unplug(b);
  }

  /** Has one port go down, and nothing pass there any more. */
  public void unplug(ConnectPoint port) {
    unwire(port);
    report(port, /* up= */ false);
  }

  private void report(ConnectPoint port, boolean up) {
    Port first = TestNetwork.port(port.dpid(), port.port(), up);
    MacAddress mac = addresses.getOrDefault(port, first.mac());
    network.apply(
        TestNetwork.updatePort(
            new Port(port.dpid(), port.port(), first.name(), mac, up, first.speedKbps())));
  }

  /** Has discovery lose the links at a port until {@link #connect}. They still pass frames. */
  public void loseLinksAt(ConnectPoint port) {
    network.view().topology().links().stream()
        .filter(link -> link.from().equals(port) || link.to().equals(port))
        .forEach(link -> network.apply(new NetworkCommand.RemoveLink(link)));
  }

  /**
   * Gives a port another MAC address. As on a real switch, it then counts as a new port, which has
   * {@linkplain #loseLinksAt lost its links} and is undecided until {@link #settle}.
   */
  public void changeAddress(ConnectPoint port) {
    unsettle(port);
    loseLinksAt(port);
    Port old = network.view().topology().ports().get(port);
    addresses.put(port, new MacAddress(old.mac().value() + (1L << 24)));
    report(port, old.up());
  }

  public FakeHost addHost(int number, ConnectPoint place) {
    FakeHost host = new FakeHost(this, number, place);
    hosts.put(place, host);
    setCarrier(place, true);
    return host;
  }

  /** Lets the time pass in which ports follow a change of links, and may lose broadcasts. */
  public void awaitSpanningTree() {
    advance(Duration.ofMillis(400));
  }

  /** Has a host ask for another's address and then send it a packet, until all is at rest. */
  public void introduce(FakeHost asker, FakeHost other) {
    awaitSpanningTree();
    asker.askFor(other);
    until("an answer", () -> asker.heardArp(Arp.REPLY) == 1);
    rest();
    asker.sendText(other, "introduction");
    rest();
  }

  public void move(FakeHost host, ConnectPoint to) {
    hosts.remove(host.location());
    hosts.put(to, host);
    setCarrier(to, true);
    host.moveTo(to);
  }

  public void unsettle(ConnectPoint port) {
    unsettled.add(port);
  }

  public void settle(ConnectPoint port) {
    unsettled.remove(port);
    settleListeners.forEach(listener -> listener.accept(port));
  }

  public Collection<FlowRule> rules(long dpid) {
    return switches.get(new DatapathId(dpid)).rules();
  }

  public Collection<Group> groups(long dpid) {
    return switches.get(new DatapathId(dpid)).datapath.groups().values();
  }

  /** Returns the switch itself, with all its rules, including the table-miss rules. */
  public Datapath datapath(long dpid) {
    return switches.get(new DatapathId(dpid)).datapath;
  }

  /** Sets what a switch reports for a port when it is asked for its counters. */
  public void count(long dpid, PortCounters counters) {
    switches.get(new DatapathId(dpid)).count(counters);
  }

  /** What the ports of a switch have counted. */
  public Collection<PortCounters> counters(long dpid) {
    return switches.get(new DatapathId(dpid)).counters();
  }

  public TestNetwork network() {
    return network;
  }

  public Optional<Host> known(FakeHost host) {
    return network.view().topology().host(host.mac(), 0);
  }

  /** Packets of hosts for others that no rule has forwarded or dropped so far. */
  public long misses() {
    return misses;
  }

  /** Returns the number of all packet-ins so far, except the replies to probes. */
  public long packetIns() {
    return packetIns;
  }

  /** Cuts all switches off from the controller after this many further changes of rules. */
  public void loseControllerAfter(int changes) {
    programming.stopAfter(changes);
  }

  /** Keeps all further changes of rules from reaching a switch. */
  public void stall(long dpid) {
    programming.stall(new DatapathId(dpid));
  }

  /** Gives a stalled switch the changes that it has missed. */
  public void resume(long dpid) {
    execute(() -> programming.resume(new DatapathId(dpid)));
  }

  /** Makes a switch refuse the rules that exceed this number. */
  public void limitRules(long dpid, int rules) {
    programming.limit(new DatapathId(dpid), rules);
  }

  /** Returns the number of frames that a port has sent. */
  public long sent(ConnectPoint port) {
    return counters(port.dpid().value()).stream()
        .filter(each -> each.port() == port.port())
        .mapToLong(PortCounters::sentPackets)
        .sum();
  }

  /** Runs a check after each rule that a switch gets or loses. */
  public void afterEachRule(Runnable check) {
    programming.afterEachRule = check;
  }

  /** Lets time pass; no test waits for it. */
  public void advance(Duration duration) {
    time.advance(duration);
    requireNoFailure();
  }

  /** Lets time pass until the condition holds, at most {@link #LIMIT}. */
  public void until(String what, BooleanSupplier condition) {
    try {
      time.until(() -> failure.isPresent() || condition.getAsBoolean(), LIMIT);
    } catch (AssertionError e) {
      requireNoFailure();
      throw new AssertionError(what + ": " + e.getMessage(), e);
    }
    requireNoFailure();
  }

  private void requireNoFailure() {
    replicas.requireNoFailure();
    failure.ifPresent(cause -> {
      throw new AssertionError("the network failed: " + cause.getMessage(), cause);
    });
  }

  /** Lets time pass until nothing has moved for a moment, on the switches nor in the logs. */
  public void rest() {
    long end = time.nanoTime() + LIMIT.toNanos();
    long before = -1;
    for (long now = moves(); now != before; now = moves()) {
      if (time.nanoTime() > end) {
        throw new AssertionError("no rest within " + LIMIT.toSeconds() + " s");
      }
      before = now;
      advance(CALM);
    }
  }

  /** Returns what keeps the network from having converged. No time passes. */
  public List<String> pendingWork() {
    CompletableFuture<List<String>> work = replicas.master().convergence().pendingWork();
    until("the pending work", work::isDone);
    return work.join();
  }

  private long moves() {
    return hops + applied();
  }

  /** Log entries applied so far, of all partitions. */
  public long applied() {
    return network.cluster().partitions().values().stream()
        .mapToLong(log -> log.appliedIndex())
        .sum();
  }

  /** A frame comes in by a port, from wherever. */
  public void inject(ConnectPoint place, byte[] frame) {
    execute(() -> receive(place, frame));
  }

  void execute(Runnable task) {
    loop.execute(task);
  }

  private void failed(Throwable error) {
    failure = failure.or(() -> Optional.of(error));
  }

  /** Runs what belongs to the event loops of the switches. */
  VirtualTime loop() {
    return loop;
  }

  VirtualTime time() {
    return time;
  }

  void expired(FlowRule rule) {
    programming.expired(rule);
  }

  void receive(ConnectPoint place, byte[] frame) {
    UnmanagedSwitch unmanaged = unmanagedSwitches.get(place.dpid());
    if (unmanaged != null) {
      unmanaged.receive(place.port(), frame);
    } else {
      switches.get(place.dpid()).datapath.receive(place.port(), Frame.of(frame));
    }
  }

  void packetIn(FakeSwitch at, PacketIn packet) {
    hop();
    boolean probe = EthernetHeader.dst(packet.data()) == Frames.CONTROLLER.value();
    if (packet.reason() == PacketIn.NO_MATCH && !probe) {
      misses++;
    }
    packetIns += probe ? 0 : 1;
    if (!electing && programming.isConnected()) {
      replicas.master().packetIn(at, packet);
    }
  }

  private void hop() {
    if (time.nanoTime() > movingSinceNanos) {
      movingSinceNanos = time.nanoTime();
      hopsBefore = hops;
    }
    if (++hops - hopsBefore > MAX_HOPS) {
      throw new AssertionError("a storm of packets");
    }
  }

  void emit(DatapathId dpid, int port, byte[] frame) {
    hop();
    ConnectPoint out = new ConnectPoint(dpid, port);
    ConnectPoint peer = wires.get(out);
    FakeHost host = hosts.get(out);
    if (peer != null) {
      var _ = loop.schedule(() -> receive(peer, frame), linkDelay.toNanos(), TimeUnit.NANOSECONDS);
    } else if (host != null) {
      host.receive(frame);
    }
  }

  @Override
  public void close() {
    replicas.close();
    network.close();
  }
}
