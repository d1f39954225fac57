package io.vantage.openflow;

import com.google.common.collect.Maps;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.SwitchDescription;
import io.vantage.model.SwitchInfo;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.PacketIn;
import io.vantage.network.Assignment;
import io.vantage.network.GatewayMode;
import io.vantage.network.Network;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.openflow.discovery.LinkDiscovery;
import io.vantage.openflow.discovery.ProbeRequests;
import io.vantage.openflow.discovery.SwitchDiscovery;
import io.vantage.openflow.gateway.GatewaySwitch;
import io.vantage.openflow.reachability.DuplicateDpids;
import io.vantage.openflow.reachability.IndirectEcho;
import io.vantage.openflow.reachability.Reachability;
import io.vantage.openflow.reachability.SwitchRelays;
import io.vantage.openflow.reachability.SwitchRtt;
import io.vantage.openflow.role.ConnectionKeeper;
import io.vantage.openflow.role.Mastership;
import io.vantage.openflow.session.MemoryLimit;
import io.vantage.openflow.session.Pacer;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.openflow.session.SwitchLoop;
import io.vantage.southbound.SouthboundListener;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchGoneException;
import io.vantage.southbound.SwitchListener;
import io.vantage.southbound.SwitchMessage.PacketOut;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages all switches that are connected to this replica. It keeps a {@link SwitchSession} for
 * each switch, and passes their packets on to a {@link SouthboundListener}.
 *
 * <p>The methods of {@link SwitchListener} are called on the event loop of the switch. All other
 * methods are thread-safe.
 */
public final class Southbound implements SwitchListener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Southbound.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Tracks switches that share a datapath ID. */
  public final DuplicateDpids duplicates;

  /** Tracks which ports are settled, which means known to be either edge ports or link ports. */
  public final LinkDiscovery discovery;

  private final Cluster cluster;
  private final Network network;
  private final Clock clock;
  private final NetworkView view;
  private final SouthboundListener listener;
  private final Consumer<DatapathId> packetInCounter;
  private final Mastership mastership;
  private final SwitchRtt rtt;
  private final SwitchSession.Services services;
  private final Reachability reachability;
  private final ConnectionKeeper connections;
  private final SwitchLoop timers;
  private final Pacer pacer;
  private final Map<DatapathId, SwitchSession> sessions = new ConcurrentHashMap<>();
  private final NetworkView.Subscription subscription;
  private volatile SwitchRelays relays = SwitchRelays.NONE;

  /**
   * The settings for switches.
   *
   * @param echoInterval time between two round-trip measurements of a switch. It is extended if
   *     there would be more than 100 measurements a second in total.
   * @param assignment how a new switch gets its partition
   */
  public record Settings(Duration echoInterval, Assignment assignment) {}

  /**
   * The sources of time and randomness, which tests replace.
   *
   * @param timers a single thread for periodic tasks that concern all switches
   */
  public record Environment(ScheduledExecutorService timers, Clock clock, RandomGenerator random) {}

  /**
   * Starts to watch leadership and the network state immediately. Connect switches afterwards.
   *
   * @param packetInCounter receives the datapath ID of every packet-in that the listener receives
   */
  public Southbound(
      Cluster cluster,
      Network network,
      LinkDiscovery discovery,
      SouthboundListener listener,
      Consumer<DatapathId> packetInCounter,
      Settings settings,
      Environment environment) {
    this.cluster = cluster;
    this.view = network.view();
    this.discovery = discovery;
    this.listener = listener;
    this.packetInCounter = packetInCounter;
    this.timers = new SwitchLoop(environment.timers(), "all switches");
    this.pacer = new Pacer(() -> view.assignments().size());
    this.reachability =
        new Reachability(cluster, timers, this::reconsiderMastership, this::connectedElsewhere);
    this.rtt =
        new SwitchRtt(
            settings.echoInterval(),
            environment.random(),
            reachability,
            new IndirectEcho(cluster, reachability, this::channel));
    this.mastership = new Mastership(cluster, view, settings.assignment(), reachability);
    ProbeRequests probes =
        new ProbeRequests(mastership.masters(), id -> session(id).map(it -> it.discovery));
    this.duplicates =
        new DuplicateDpids(
            cluster,
            reachability,
            timers,
            environment.clock(),
            this::describe,
            id -> relays.relayedAddress(id));
    this.connections =
        new ConnectionKeeper(network, mastership, this::channel, () -> relays, timers);
    this.services =
        new SwitchSession.Services(
            listener,
            mastership,
            duplicates,
            discovery,
            probes,
            this::hasMaster,
            MemoryLimit.quarterOfHeap(),
            cluster::isOperational);
    this.network = network;
    this.clock = environment.clock();
    this.subscription = view.subscribe(this::onEvent);
    cluster.onLeadership(leadership -> leadershipChanged(leadership.partition()));
    timers.every(Pacer.STEP, pacer::step);
    pacer.every(() -> ConnectionKeeper.INTERVAL, 0, timers, connections::sweep);
    pacer.every(() -> pacer.stretch(CHECK_INTERVAL), 0, timers, this::check);
    pacer.every(() -> ConnectionKeeper.INTERVAL, 0, timers, reachability::checkReplicas);
    pacer.every(() -> Reachability.INTERVAL, 0, timers, reachability::refresh);
  }

  private void check() {
    boolean allHaveMasters =
        cluster.partitions().values().stream()
                .allMatch(log -> log.leadership().leader().isPresent())
            && sessions.keySet().stream().allMatch(this::hasMaster);
    long rules =
        sessions.values().stream()
            .mapToLong(
                session -> session.lastListedRules().map(listed -> listed.items().size()).orElse(0))
            .sum();
    sessions.forEach((id, session) -> session.check(hasMaster(id), allHaveMasters, rules));
  }

  /** Returns whether a switch has a master, according to this replica's view. */
  private boolean hasMaster(DatapathId dpid) {
    return view.topology().connected().contains(dpid) && mastership.masters().of(dpid).isPresent();
  }

  /** Sets the provider of relayed connections. Call it before any switch connects. */
  public void setRelays(SwitchRelays newRelays) {
    relays = newRelays;
  }

  /** Returns the connection to a switch, whether or not this replica is its master. */
  public Optional<SwitchChannel> channel(DatapathId dpid) {
    return session(dpid).map(session -> session.channel);
  }

  /**
   * Returns a switch for an external controller, if it has connected to this replica in {@link
   * GatewayMode}.
   */
  public Optional<GatewaySwitch> gateway(DatapathId dpid) {
    return session(dpid).flatMap(session -> session.gateway);
  }

  @Override
  public OpenFlowVersion preferredVersion() {
    return GatewayMode.version(view).orElse(OpenFlowVersion.OF_1_3);
  }

  private Optional<SwitchSession> session(DatapathId dpid) {
    return Optional.ofNullable(sessions.get(dpid));
  }

  /** Returns which replicas are directly connected to which switches, with the round-trip times. */
  public Reachability reachability() {
    return reachability;
  }

  /**
   * Returns all rules that were last read from a switch, including those of other controllers. The
   * result is empty if this replica is not the master, or has not read the rules yet.
   */
  public Optional<Counters<FlowCounters>> rulesOn(DatapathId dpid) {
    return session(dpid).flatMap(session -> session.lastListedRules());
  }

  @Override
  public void connected(
      SwitchChannel channel, SwitchDescription description, int tables, List<Port> ports) {

    SwitchInfo sw = new SwitchInfo(channel.dpid(), channel.version(), description, tables, true);
    SwitchContext context =
        new SwitchContext(
            channel, network, () -> mastership.masters().fenceOf(channel.dpid()), clock, pacer);
    SwitchSession session = new SwitchSession(services, context, sw, ports);
    rtt.watch(context);
    SwitchSession previous = sessions.put(channel.dpid(), session);
    if (previous != null) {
      previous.end();
      previous.channel.close("the switch has connected again");
    }
    if (!channel.isRelayed()) {
      reachability.connected(channel.dpid());
    }
    if (channel.isRelayed()) {
      timers.run(() -> connections.watch(channel.dpid()));
    }
    session.start(cluster.isOperational());
  }

  /** Returns a future that completes when the switch has a master. */
  @Override
  public CompletableFuture<Void> whenSetUp(SwitchChannel channel) {
    return session(channel.dpid())
        .filter(session -> !hasMaster(channel.dpid()))
        .map(session -> session.setUp)
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  @Override
  public void packetIn(SwitchChannel channel, PacketIn packet) {
    if (SwitchDiscovery.isProbe(packet.data())) {
      withSession(channel, session -> session.discovery.packetIn(packet));
      return;
    }
    SwitchSession session = sessions.get(channel.dpid());
    if (shouldPassOn(channel.dpid(), session)) {
      packetInCounter.accept(channel.dpid());
      listener.packetIn(
          session != null && session.gateway.isPresent() ? session.appChannel : channel, packet);
    }
  }

  /**
   * Passes the packet to the listener, so that the packet can be sent to the new master. The
   * listener is called only when this replica knows that it has lost mastership. Before that, this
   * replica would send the packet to the switch itself, and the switch would refuse it again.
   */
  @Override
  public void packetOutRefused(SwitchChannel channel, PacketOut packet) {
    withSession(
        channel,
        session -> session.whenMastershipEnds(() -> listener.packetOutRefused(channel, packet)));
  }

  /**
   * Returns whether this replica should pass on a packet-in. If all replicas receive a copy, only
   * one of them passes it on.
   */
  private boolean shouldPassOn(DatapathId dpid, SwitchSession session) {
    if (session != null && session.role.isSoleReceiver()) {
      return true;
    }
    ReplicaId local = cluster.local();
    if (view.partitionOf(dpid).isEmpty()) {
      return reachability.of(dpid).stream().findFirst().equals(Optional.of(local));
    }
    return session != null
        && (!session.role.lacksSlaveRole()
            || mastership.masters().of(dpid).orElse(local).equals(local));
  }

  @Override
  public void portChanged(SwitchChannel channel, Port port) {
    withSession(channel, session -> session.portChanged(port));
  }

  @Override
  public void portRemoved(SwitchChannel channel, int number) {
    withSession(channel, session -> session.portRemoved(number));
  }

  @Override
  public void flowRemoved(SwitchChannel channel, FlowRemoved removed) {
    listener.flowRemoved(channel, removed);
    withSession(channel, session -> session.reconciler.ifPresent(own -> own.flowRemoved(removed)));
  }

  @Override
  public void duplicateRefused(SwitchChannel present, String address, CompletableFuture<?> gone) {
    var _ =
        duplicates
            .address(present)
            .thenAccept(own -> duplicates.raise(present.dpid(), own, address, gone));
  }

  private CompletableFuture<DuplicateDpids.ServedSwitch> describe(DatapathId dpid) {
    return session(dpid)
        .flatMap(SwitchSession::describe)
        .orElseGet(() -> CompletableFuture.failedFuture(new SwitchGoneException("not its master")));
  }

  @Override
  public void disconnected(SwitchChannel channel, String reason) {
    withSession(
        channel,
        session -> {
          LOG.info("Switch {} disconnected: {}", channel.dpid(), reason);
          sessions.remove(channel.dpid(), session);
          session.end();
          rtt.forget(channel);
          timers.run(() -> connections.connectionLost(channel.dpid()));
          reachability.gone(channel.dpid());
        });
  }

  /** Stops all timers and subscriptions, but leaves the connections open. */
  @Override
  public void close() {
    subscription.close();
    timers.end();
    sessions.values().forEach(SwitchSession::end);
    sessions.clear();
  }

  /** Runs an action on the channel's session, unless the switch has reconnected since. */
  private void withSession(SwitchChannel channel, Consumer<SwitchSession> action) {
    session(channel.dpid()).filter(current -> current.channel == channel).ifPresent(action);
  }

  private void leadershipChanged(PartitionId partition) {
    Maps.filterValues(view.assignments(), partition::equals)
        .keySet()
        .forEach(this::reconsiderMastership);
  }

  /** Checks whether this replica must start or stop being the master of a switch. */
  private void reconsiderMastership(DatapathId dpid) {
    session(dpid)
        .ifPresentOrElse(
            SwitchSession::reconsiderRole,
            () -> timers.run(() -> connections.ensureConnected(dpid)));
  }

  private void connectedElsewhere(DatapathId dpid) {
    session(dpid).ifPresent(SwitchSession::connectedElsewhere);
  }

  private void onEvent(PartitionId partition, long index, NetworkEvent event) {
    discovery.onEvent(event);
    if (mayBringNewLinks(event) && GatewayMode.isOn(view)) {
      sessions.values().forEach(session -> session.gateway.ifPresent(GatewaySwitch::discoverLinks));
    }
    switch (event) {
      case NetworkEvent.FlowChanged flow -> notifyProgrammer(flow.entry().rule().dpid(), event);
      case NetworkEvent.GroupChanged group -> notifyProgrammer(group.entry().group().dpid(), event);
      case NetworkEvent.MeterChanged meter -> notifyProgrammer(meter.entry().meter().dpid(), event);
      case NetworkEvent.SwitchAssigned assigned -> reconsiderMastership(assigned.dpid());
      case NetworkEvent.SwitchChanged changed ->
          session(changed.sw().id())
              .ifPresentOrElse(
                  session -> session.switchChanged(),
                  () -> timers.run(() -> connections.watch(changed.sw().id())));
      case NetworkEvent.ConfigurationChanged changed when changed.key().equals(GatewayMode.KEY) ->
          sessions.values().forEach(SwitchSession::reconnectIfOwnerChanged);
      case NetworkEvent.PartitionRestored _ -> {
        timers.run(connections::watchAll);
        for (SwitchSession session : sessions.values()) {
          session.reconsiderRole();
          notifyProgrammer(session.channel.dpid(), event);
        }
      }
      default -> {}
    }
  }

  private void notifyProgrammer(DatapathId dpid, NetworkEvent event) {
    session(dpid).flatMap(session -> session.reconciler).ifPresent(own -> own.onEvent(event));
  }

  private static boolean mayBringNewLinks(NetworkEvent event) {
    return (event instanceof NetworkEvent.SwitchChanged sw && sw.sw().connected())
        || (event instanceof NetworkEvent.PortChanged port
            && port.change() == NetworkEvent.Change.PUT
            && port.port().up());
  }
}
