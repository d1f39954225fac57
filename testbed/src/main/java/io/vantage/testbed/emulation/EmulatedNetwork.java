package io.vantage.testbed.emulation;

import com.google.common.collect.Multimap;
import com.google.common.collect.Multimaps;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.testbed.emulation.datapath.Frame;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.LabNetwork;
import io.vantage.testbed.topology.TopologySpec;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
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
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A network of emulated switches, hosts and links in this process. Carries frames from port to port
 * over the event loops of the switches, and drops those that loop. Thread-safe.
 */
public final class EmulatedNetwork implements LabNetwork {
  private static final Logger LOG = LoggerFactory.getLogger(EmulatedNetwork.class);
  private static final int THREADS = 2;
  private static final long SPEED_KBPS = 10_000_000;
  private static final long CLOSE_SECONDS = 5;

  /** Limit on frames in flight; further ones are dropped and counted as a storm. */
  private static final int MOST_IN_FLIGHT = 50_000;

  /** As long as the ping of a real host waits: on a busy machine, an answer is late, not lost. */
  private static final Duration PATIENT_PING = Duration.ofSeconds(10);

  private static final Duration SWEEP_DEADLINE = Duration.ofSeconds(110);
  private static final int PARALLEL_PINGS = 64;

  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** Where a port leads: the event loop of the far end runs {@code deliver}. */
  private record Wire(EventLoop loop, Consumer<Frame> deliver) {}

  private final TopologySpec topology;
  private final EventLoopGroup loops =
      new NioEventLoopGroup(THREADS, new DefaultThreadFactory("emulation", true));
  private final Map<Long, EmulatedSwitch> switches = new HashMap<>();
  private final List<EmulatedHost> hosts = new ArrayList<>();
  private final Map<TopologySpec.End, Wire> wires = new ConcurrentHashMap<>();
  private final Semaphore room = new Semaphore(MOST_IN_FLIGHT);

  /** Frames dropped because they looped or were too many: above zero means a storm. */
  final LongAdder stormDrops = new LongAdder();

  /** Builds a network and connects every switch to every controller. */
  public EmulatedNetwork(TopologySpec topology, List<InetSocketAddress> controllers) {
    this(topology, node -> controllers);
  }

  /** Builds a network in which each switch has its own addresses for the controllers. */
  public EmulatedNetwork(
      TopologySpec topology,
      Function<TopologySpec.SwitchNode, List<InetSocketAddress>> controllers) {
    this(topology, PATIENCE, controllers);
  }

  /**
   * @param patience silence after which a switch sends an echo request; after the same time without
   *     an answer, it reconnects
   */
  EmulatedNetwork(
      TopologySpec topology,
      Duration patience,
      Function<TopologySpec.SwitchNode, List<InetSocketAddress>> controllers) {
    this.topology = topology;
    Multimap<Long, TopologySpec.End> ends =
        Multimaps.index(
            Stream.concat(
                    topology.links().stream().flatMap(link -> Stream.of(link.a(), link.b())),
                    topology.hosts().stream().map(TopologySpec.HostNode::attachedTo))
                .distinct()
                .iterator(),
            TopologySpec.End::datapathId);
    topology.switches().forEach(node -> addSwitch(node, ends.get(node.datapathId()), patience));
    topology.hosts().forEach(this::addHost);
    for (TopologySpec.SwitchLink link : topology.links()) {
      wires.put(link.a(), wireTo(link.b()));
      wires.put(link.b(), wireTo(link.a()));
    }
    topology
        .switches()
        .forEach(node -> switches.get(node.datapathId()).connect(controllers.apply(node)));
  }

  private void addSwitch(
      TopologySpec.SwitchNode node, Collection<TopologySpec.End> ends, Duration patience) {
    long id = node.datapathId();
    List<Port> ports = ends.stream().map(end -> port(node, end.port())).toList();
    switches.put(
        id,
        new EmulatedSwitch(
            new DatapathId(id),
            node.name(),
            patience,
            ports,
            loops.next(),
            (port, frame) ->
                Optional.ofNullable(wires.get(new TopologySpec.End(id, port)))
                    .ifPresent(wire -> carry(wire, frame))));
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
    Wire up = wireTo(node.attachedTo());
    EmulatedHost host = new EmulatedHost(node, up.loop, frame -> carry(up, frame));
    hosts.add(host);
    wires.merge( // hosts may share a port
        node.attachedTo(),
        new Wire(up.loop, host::receive),
        (others, own) -> new Wire(up.loop, others.deliver.andThen(own.deliver)));
  }

  private Wire wireTo(TopologySpec.End end) {
    EmulatedSwitch far = switches.get(end.datapathId());
    return new Wire(far.loop, frame -> far.datapath.receive(end.port(), frame));
  }

  private void carry(Wire wire, Frame frame) {
    if (frame.exhausted() || !room.tryAcquire()) {
      stormDrops.increment();
      return;
    }
    Frame crossed = frame.crossed();
    // Always use the queue: direct delivery would nest a call per hop.
    wire.loop.execute(
        () -> {
          room.release();
          wire.deliver.accept(crossed);
        });
  }

  /** Cuts or mends a link: both its ports go down or come up. */
  public void setUp(TopologySpec.SwitchLink link, boolean up) {
    Stream.of(link.a(), link.b()).forEach(end -> setUp(end, up));
  }

  /** Brings one port up or down, such as that of a host. */
  public void setUp(TopologySpec.End port, boolean up) {
    switches.get(port.datapathId()).setUp(port.port(), up);
  }

  public List<EmulatedHost> hosts() {
    return List.copyOf(hosts);
  }

  @Override
  public Size size() {
    return new Size(topology.switches().size(), topology.links().size(), topology.hosts().size());
  }

  /** Pings from every host to every other, with one echo request each. */
  @Override
  public PingReport pingAll() {
    List<Ping> pings = new ArrayList<>();
    for (EmulatedHost from : hosts) {
      hosts.stream().filter(to -> to != from).forEach(to -> pings.add(new Ping(from, to)));
    }
    List<Ping> retried = unansweredOf(pings);
    List<String> unanswered = unansweredOf(retried).stream().map(Ping::toString).toList();
    int sent = pings.size();
    return new PingReport(sent, sent - unanswered.size(), sent - retried.size(), unanswered);
  }

  private static List<Ping> unansweredOf(List<Ping> pings) {
    Queue<Ping> waiting = new ConcurrentLinkedQueue<>(pings);
    Queue<Ping> unanswered = new ConcurrentLinkedQueue<>();
    CompletableFuture<?>[] queues =
        Stream.generate(() -> pingNext(waiting, unanswered))
            .limit(PARALLEL_PINGS)
            .toArray(CompletableFuture[]::new);
    CompletableFuture<Void> all = CompletableFuture.allOf(queues);
    ClusterProcesses.await("the pings", SWEEP_DEADLINE, all::isDone);
    all.join();
    return List.copyOf(unanswered);
  }

  private record Ping(EmulatedHost from, EmulatedHost to) {
    @Override
    public String toString() {
      return from.address().getHostAddress() + " -> " + to.address().getHostAddress();
    }
  }

  /** Sends one ping after the other until none is left. */
  private static CompletableFuture<Void> pingNext(Queue<Ping> pings, Queue<Ping> unanswered) {
    Ping next = pings.poll();
    return next == null
        ? CompletableFuture.completedFuture(null)
        : next.from
            .ping(next.to.address(), PATIENT_PING)
            .handle((done, failure) -> failure == null || unanswered.add(next))
            .thenCompose(any -> pingNext(pings, unanswered));
  }

  @Override
  public List<Duration> timeArpRequests(
      List<InetAddress> askers, InetAddress wanted, Duration timeout) {
    long start = System.nanoTime();
    List<CompletableFuture<Optional<Duration>>> replies =
        hosts.stream()
            .filter(host -> askers.contains(host.address()))
            .map(host -> host.inquire(wanted, timeout))
            .map(reply -> reply.thenApply(done -> Duration.ofNanos(System.nanoTime() - start)))
            .map(reply -> reply.handle((took, late) -> Optional.ofNullable(took)))
            .toList();
    return replies.stream().flatMap(reply -> reply.join().stream()).toList();
  }

  @Override
  public void close() {
    wires.clear(); // ends a storm, which would go on until the event loops refuse its frames
    boolean terminated =
        loops
            .shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
            .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    if (!terminated) {
      LOG.warn("event loops of the emulation still run after {} s", CLOSE_SECONDS);
    }
  }
}
