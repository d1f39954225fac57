package io.vantage.testbed.emulation;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.vantage.datapath.Datapath;
import io.vantage.datapath.Frame;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.LabNetwork;
import io.vantage.testbed.topology.TopologySpec;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Emulates a network of switches, hosts and links in this process. Frames travel from port to port
 * on the event loops of the switches, and those that loop are dropped. Thread-safe.
 */
public final class EmulatedNetwork implements LabNetwork {
  private static final Logger LOG = LoggerFactory.getLogger(EmulatedNetwork.class);
  private static final int THREADS = 2;
  private static final long SPEED_KBPS = 10_000_000;
  private static final long CLOSE_SECONDS = 5;

  /** The maximum number of frames in flight. Further frames are dropped and counted as a storm. */
  private static final int MAX_IN_FLIGHT = 50_000;

  private static final Duration PING_ALL_TIMEOUT = Duration.ofSeconds(110);
  private static final int PARALLEL_PINGS = 64;

  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(5);

  /** The far end of a link: its event loop, and the function that receives frames there. */
  private record Wire(EventLoop loop, Consumer<Frame> deliver) {}

  private final TopologySpec topology;
  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          THREADS, new DefaultThreadFactory("emulation", true), NioIoHandler.newFactory());
  private final Map<Long, EmulatedSwitch> switches = new HashMap<>();
  private final List<EmulatedHost> hosts = new ArrayList<>();
  private final Map<TopologySpec.End, Wire> wires = new ConcurrentHashMap<>();
  private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);

  /**
   * The number of frames that were dropped because they looped or were too many. Any value above
   * zero indicates a broadcast storm.
   */
  final LongAdder stormDrops = new LongAdder();

  /** Builds a network and connects every switch to every controller. */
  public EmulatedNetwork(TopologySpec topology, List<InetSocketAddress> controllers) {
    this(topology, node -> controllers);
  }

  /** Builds a network in which each switch has its own addresses for the controllers. */
  public EmulatedNetwork(
      TopologySpec topology,
      Function<TopologySpec.SwitchNode, List<InetSocketAddress>> controllers) {
    this(topology, IDLE_TIMEOUT, controllers);
  }

  /**
   * Builds a network with a custom idle timeout.
   *
   * @param idleTimeout the idle time after which a switch sends an echo request. After the same
   *     time without a reply, it reconnects.
   */
  EmulatedNetwork(
      TopologySpec topology,
      Duration idleTimeout,
      Function<TopologySpec.SwitchNode, List<InetSocketAddress>> controllers) {
    this.topology = topology;
    topology.switches().forEach(node -> addSwitch(node, idleTimeout));
    topology.hosts().forEach(this::addHost);
    for (TopologySpec.SwitchLink link : topology.links()) {
      wires.put(link.a(), wireTo(link.b()));
      wires.put(link.b(), wireTo(link.a()));
    }
    topology
        .switches()
        .forEach(node -> switches.get(node.datapathId()).connect(controllers.apply(node)));
  }

  private void addSwitch(TopologySpec.SwitchNode node, Duration idleTimeout) {
    long id = node.datapathId();
    List<Port> ports = portsOf(node, topology);
    switches.put(
        id,
        new EmulatedSwitch(
            new DatapathId(id),
            node.name(),
            idleTimeout,
            ports,
            loops.next(),
            (port, frame) ->
                Optional.ofNullable(wires.get(new TopologySpec.End(id, port)))
                    .ifPresent(wire -> sendOverWire(wire, frame))));
  }

  /** Returns the ports of a switch, which are those with a link or a host. */
  public static List<Port> portsOf(TopologySpec.SwitchNode node, TopologySpec topology) {
    return Stream.concat(
            topology.links().stream().flatMap(link -> Stream.of(link.a(), link.b())),
            topology.hosts().stream().map(TopologySpec.HostNode::attachedTo))
        .filter(end -> end.datapathId() == node.datapathId())
        .distinct()
        .map(end -> port(node, end.port()))
        .toList();
  }

  private static Port port(TopologySpec.SwitchNode at, int number) {
    long locallyAdministered = 0x0200_0000_0000L;
    return new Port(
        new DatapathId(at.datapathId()),
        number,
        at.name() + "-eth" + number,
        new MacAddress(locallyAdministered | at.datapathId() << 16 | number),
        true,
        SPEED_KBPS);
  }

  private void addHost(TopologySpec.HostNode node) {
    Wire uplink = wireTo(node.attachedTo());
    EmulatedHost host = new EmulatedHost(node, uplink.loop, frame -> sendOverWire(uplink, frame));
    hosts.add(host);
    wires.merge( // hosts may share a port
        node.attachedTo(),
        new Wire(uplink.loop, host::receive),
        (others, own) -> new Wire(uplink.loop, others.deliver.andThen(own.deliver)));
  }

  private Wire wireTo(TopologySpec.End end) {
    EmulatedSwitch peer = switches.get(end.datapathId());
    return new Wire(peer.loop, frame -> peer.datapath.receive(end.port(), frame));
  }

  private void sendOverWire(Wire wire, Frame frame) {
    if (frame.isLooping() || !inFlight.tryAcquire()) {
      stormDrops.increment();
      return;
    }
    Frame crossed = frame.afterHop();
    // Always go through the event loop's queue. Direct delivery would nest one call per hop, and
    // could overflow the stack.
    wire.loop.execute(() -> {
      inFlight.release();
      wire.deliver.accept(crossed);
    });
  }

  /** Brings both ports of a link up or down. */
  public void setLinkState(TopologySpec.SwitchLink link, boolean up) {
    Stream.of(link.a(), link.b()).forEach(end -> setPortState(end, up));
  }

  @Override
  public void setLinkState(Link link, boolean up) {
    Stream.of(link.from(), link.to())
        .forEach(end -> switches.get(end.dpid().value()).setPortState(end.port(), up));
  }

  /** Brings one port up or down, such as that of a host. */
  public void setPortState(TopologySpec.End port, boolean up) {
    switches.get(port.datapathId()).setPortState(port.port(), up);
  }

  /** Runs code with the datapath of a switch, on the event loop of that switch. */
  public void atSwitch(long datapathId, Consumer<Datapath> code) {
    EmulatedSwitch sw = switches.get(datapathId);
    sw.loop.execute(() -> code.accept(sw.datapath));
  }

  public List<EmulatedHost> hosts() {
    return List.copyOf(hosts);
  }

  @Override
  public Size size() {
    return new Size(topology.switches().size(), topology.links().size(), topology.hosts().size());
  }

  @Override
  public PingReport pingAll() {
    List<Ping> pings = new ArrayList<>();
    for (EmulatedHost from : hosts) {
      hosts.stream().filter(to -> to != from).forEach(to -> pings.add(new Ping(from, to)));
    }
    Queue<Ping> waiting = new ConcurrentLinkedQueue<>(pings);
    Queue<Ping> unanswered = new ConcurrentLinkedQueue<>();
    CompletableFuture<?>[] workers =
        Stream.generate(() -> pingNext(waiting, unanswered))
            .limit(PARALLEL_PINGS)
            .toArray(CompletableFuture[]::new);
    CompletableFuture<Void> all = CompletableFuture.allOf(workers);
    ClusterProcesses.await("the pings", PING_ALL_TIMEOUT, all::isDone);
    all.join();
    List<String> lost = unanswered.stream().map(Ping::toString).toList();
    return new PingReport(pings.size(), pings.size() - lost.size(), lost);
  }

  @Override
  public RunningPings startPings(Duration interval) {
    int half = hosts.size() / 2;
    return new PingStreams(
        IntStream.range(0, half)
            .mapToObj(i -> new Ping(hosts.get(i), hosts.get(i + half)))
            .toList(),
        interval);
  }

  record Ping(EmulatedHost from, EmulatedHost to) {
    CompletableFuture<Void> send() {
      return from.ping(to.address(), PING_TIMEOUT);
    }

    @Override
    public String toString() {
      return from.address().getHostAddress() + " -> " + to.address().getHostAddress();
    }
  }

  /** Sends the pings one after another, until the queue is empty. */
  private static CompletableFuture<Void> pingNext(Queue<Ping> pings, Queue<Ping> unanswered) {
    Ping next = pings.poll();
    return next == null
        ? CompletableFuture.completedFuture(null)
        : next.send()
            .handle((done, failure) -> failure == null || unanswered.add(next))
            .thenCompose(any -> pingNext(pings, unanswered));
  }

  @Override
  public List<Duration> timeArpRequests(
      List<InetAddress> senders, InetAddress target, Duration timeout) {
    long start = System.nanoTime();
    List<CompletableFuture<Optional<Duration>>> replies =
        hosts.stream()
            .filter(host -> senders.contains(host.address()))
            .map(host -> host.requestArp(target, timeout))
            .map(reply -> reply.thenApply(done -> Duration.ofNanos(System.nanoTime() - start)))
            .map(reply -> reply.handle((took, timedOut) -> Optional.ofNullable(took)))
            .toList();
    return replies.stream().flatMap(reply -> reply.join().stream()).toList();
  }

  @Override
  public void close() {
    wires.clear(); // ends a storm, which would otherwise keep the event loops busy
    boolean terminated =
        loops
            .shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
            .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    if (!terminated) {
      LOG.warn("event loops of the emulation still run after {} s", CLOSE_SECONDS);
    }
  }
}
