package io.vantage.runtime;

import com.google.common.annotations.VisibleForTesting;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.DelayHistogram;
import io.vantage.concurrent.Repeater;
import io.vantage.concurrent.TimeSource;
import io.vantage.concurrent.WarningLimiter;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.layout.AppStage;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowState;
import io.vantage.network.Composition;
import io.vantage.network.Confirmations;
import io.vantage.network.Egress;
import io.vantage.network.Fence;
import io.vantage.network.FencedNetwork;
import io.vantage.network.KnownLinks;
import io.vantage.network.Masters;
import io.vantage.network.Network;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.SharedPorts;
import io.vantage.northbound.App;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.PacketKind;
import io.vantage.path.FloodTree;
import io.vantage.path.Paths;
import io.vantage.runtime.apps.AppFailedException;
import io.vantage.runtime.apps.AppSettingsReader;
import io.vantage.runtime.apps.Apps;
import io.vantage.runtime.apps.Composer;
import io.vantage.runtime.apps.FailClosed;
import io.vantage.runtime.apps.MemoryGuard;
import io.vantage.runtime.apps.PausedPackets;
import io.vantage.runtime.apps.RemovedRules;
import io.vantage.runtime.apps.RuntimeContext;
import io.vantage.runtime.apps.Watchers;
import io.vantage.runtime.delivery.Backlog.OtherLeaderAction;
import io.vantage.runtime.delivery.ConflictDetection;
import io.vantage.runtime.delivery.ForwardedPacket;
import io.vantage.runtime.delivery.LinkLoads;
import io.vantage.runtime.delivery.MasteredSwitches;
import io.vantage.runtime.delivery.PacketInterceptors;
import io.vantage.runtime.delivery.PacketRouter;
import io.vantage.runtime.delivery.SwitchHandle;
import io.vantage.runtime.flooding.DiscoveredPorts;
import io.vantage.runtime.flooding.Edges;
import io.vantage.runtime.flooding.LoopAlarms;
import io.vantage.runtime.flooding.PortLists;
import io.vantage.runtime.hosts.HostAging;
import io.vantage.runtime.hosts.HostLearning;
import io.vantage.runtime.hosts.HostProbes;
import io.vantage.runtime.hosts.ProbeReplyFilter;
import io.vantage.runtime.hosts.ReplyProbes;
import io.vantage.runtime.hosts.ReusedPorts;
import io.vantage.runtime.hosts.SenderFilter;
import io.vantage.southbound.SouthboundListener;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchMessage.PacketOut;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the apps of this replica, and delivers to them the packet-ins of the switches whose master
 * is this replica. The southbound side reports mastership and packet-ins. This class also creates
 * and connects the parts in the subpackages.
 *
 * <p>It is thread-safe, but the packet-ins of a switch must arrive on that switch's event loop,
 * where the built-in apps handle them directly.
 */
public final class Dispatcher implements SouthboundListener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);
  private static final Duration TICK = Duration.ofMillis(100);

  /**
   * A larger network gets its spanning tree updated less often, because each update visits all
   * links.
   */
  private static final int SWITCHES_PER_TICK = 500;

  /** A change must be noticed well before the forward delay of the {@link FloodTree} has passed. */
  private static final int MAX_TICKS_PER_TREE = 3;

  @VisibleForTesting final MasteredSwitches switches;
  @VisibleForTesting final PacketInterceptors interceptors = new PacketInterceptors();
  @VisibleForTesting public final HostLearning hosts;

  public final LinkLoads loads;

  private final Cluster cluster;
  private final NetworkView view;
  private final LongSupplier nanoTime;
  private final Edges edges;
  private final SharedPorts sharedPorts;
  private final KnownLinks knownLinks;
  private final ReusedPorts reusedPorts;
  private final LoopAlarms loops;
  private final PacketRouter router;
  private final Confirmations confirmations;
  private final HostProbes probes;
  private final ReplyProbes replyProbes;
  private final HostAging aging;
  private final RemovedRules removedRules;
  private final Apps apps;
  private final Convergence convergence;
  private final ScheduledExecutorService timer;
  private final Repeater ticker;
  private final DelayHistogram packetInDelays = new DelayHistogram();
  private long ticks;
  private boolean areLinksChanging;
  private final MemoryGuard memory = MemoryGuard.ofHeap();
  private final WarningLimiter log = new WarningLimiter(LOG, 1, Duration.ofMinutes(1));

  /**
   * Creates a dispatcher, which does nothing until {@link #start} is called.
   *
   * @param discovery knows the ports of the switches that this replica leads
   * @param settings parses the settings of apps
   */
  public Dispatcher(
      Cluster cluster,
      Network network,
      Paths paths,
      DiscoveredPorts discovery,
      AppSettingsReader settings,
      TimeSource time) {
    this.cluster = cluster;
    this.view = network.view();
    this.nanoTime = time.nanoTime();
    this.timer = time.threads().apply(task -> Async.daemon("dispatch", task));
    this.ticker = new Repeater(timer, TICK, this::tick);
    this.sharedPorts = new SharedPorts(network);
    this.edges =
        new Edges(
            view::topology,
            paths,
            discovery,
            new FloodTree(view::topology, sharedPorts::all, this::areAllPartitionsLed, nanoTime));
    this.knownLinks =
        new KnownLinks(
            new FencedNetwork(
                network, () -> List.of(Fence.ofLeader(cluster.partition(PartitionId.SYSTEM)))),
            time.clock());
    this.reusedPorts = new ReusedPorts(network, edges, nanoTime);
    this.loops = new LoopAlarms(network, edges, time.clock());
    this.switches = new MasteredSwitches(new Masters(cluster, view));

    ConflictDetection conflicts = new ConflictDetection(nanoTime);
    this.router = new PacketRouter(cluster, switches, edges, conflicts, nanoTime, ticker::wake);
    this.confirmations = new Confirmations(view);
    this.probes =
        new HostProbes(
            cluster.messaging(),
            switches,
            router,
            edges,
            conflicts,
            new ProbeReplyFilter(view, router),
            timer,
            nanoTime,
            this::onProbeResult);
    this.replyProbes = new ReplyProbes(switches);
    this.hosts = new HostLearning(network, router, probes, timer, time);
    this.removedRules = new RemovedRules(view);
    this.aging = new HostAging(network, switches, edges, probes, nanoTime);
    this.loads = new LinkLoads(cluster, view, switches, timer, nanoTime);
    this.apps =
        new Apps(
            network,
            switches,
            router,
            time,
            app ->
                new RuntimeContext(
                    app,
                    cluster,
                    network,
                    edges,
                    switches,
                    router,
                    interceptors,
                    hosts,
                    probes,
                    settings,
                    confirmations,
                    loads,
                    timer));
    this.convergence = new Convergence(cluster, view, switches, edges, apps);
  }

  private void onProbeResult(Host host, boolean answered) {
    if (answered) {
      hosts.learnFromProbe(host);
    }
    aging.markAlive(host);
  }

  /**
   * Starts the apps, which get each packet in the given order. An app that fails to start is left
   * out. Call this once, before switches connect.
   */
  public void start(List<? extends App> inOrder) {
    apps.start();
    for (App app : inOrder) {
      try {
        apps.startBuiltIn(app);
      } catch (AppFailedException e) {
        LOG.error("{}", e.getMessage(), e);
      }
    }
    view.subscribe((partition, index, event) -> onEvent(event));
    cluster.partition(PartitionId.SYSTEM).onLeadership(leader -> switches.notifyClusterLeader());
    router.start();
    loads.start();
    probes.start();
    replyProbes.start();
    convergence.start();
    timer.scheduleWithFixedDelay(this::everySecond, 1, 1, TimeUnit.SECONDS);
  }

  /** Does the work that cannot wait for a second, and returns whether any is left. */
  private boolean tick() {
    long ticksPerTree =
        Math.min(MAX_TICKS_PER_TREE, 1 + view.assignments().size() / SWITCHES_PER_TICK);
    if (++ticks % ticksPerTree == 0) {
      attempt("follow the links", this::followLinks);
    }
    attempt("deliver waiting packets", router::retry);
    attempt("check the memory", this::checkMemory);
    attempt("release the packets of late apps", apps::releaseLatePackets);
    return ticks % ticksPerTree != 0
        || areLinksChanging
        || router.hasWaiting()
        || apps.hasIsolated();
  }

  private void followLinks() {
    boolean isRecording =
        cluster.isOperational()
            && cluster.partition(PartitionId.SYSTEM).isUpToDateLeader()
            && knownLinks.update();
    areLinksChanging = edges.floodTree().isChanging() || isRecording;
  }

  /** These tasks share one timer, because waking the thread costs more than they do. */
  private void everySecond() {
    attempt("record unmanaged switches", () -> sharedPorts.check(edges.discovery()::medium));
    attempt("report loops", loops::check);
    attempt("age out hosts", aging::tick);
    attempt("store the filters that fail closed", () -> FailClosed.storeFiltersOf(apps));
    attempt("limit the number of hosts per port", hosts::enforceHostLimit);
    if (tick()) {
      ticker.wake();
    }
  }

  private boolean areAllPartitionsLed() {
    return cluster.partitions().values().stream()
        .allMatch(log -> log.leadership().leader().isPresent());
  }

  private void onEvent(NetworkEvent event) {
    if (!(event instanceof NetworkEvent.FlowChanged || event instanceof NetworkEvent.HostChanged)) {
      ticker.wake(); // The spanning tree may have changed.
    }
    if (event instanceof NetworkEvent.PortChanged port && cluster.isOperational()) {
      Async.tryExecute(timer, () -> aging.portChanged(port));
    }
    if (event instanceof NetworkEvent.FlowChanged flow
        && flow.entry().state() == FlowState.PENDING_REMOVE
        && apps.wantRemovals()) {
      removedRules.remember(flow.entry().rule());
    }
    if (event instanceof NetworkEvent.FlowChanged flow
        && Composition.mayPause(flow.entry().rule())) {
      Optional.ofNullable(switches.handles.get(flow.entry().rule().dpid()))
          .ifPresent(handle -> handle.channel.requestContinuations());
    }
    if (event instanceof NetworkEvent.PartitionRestored) {
      switches.handles.values().forEach(SwitchHandle::egressChanged);
    }
    Egress.changedBy(event).map(switches.handles::get).ifPresent(SwitchHandle::egressChanged);
  }

  private void attempt(String taskName, Runnable code) {
    try {
      code.run();
    } catch (RuntimeException | Error e) {
      // An exception would cancel the timer.
      log.warn("cannot {}", taskName, e);
    }
  }

  /** Handles a packet-in. Must be called on the event loop of the switch. */
  @Override
  public void packetIn(SwitchChannel channel, PacketIn packet) {
    SwitchHandle handle = switches.handles.get(channel.dpid());
    if (handle != null && handle.channel == channel && handle.isActive()) {
      long start = nanoTime.getAsLong();
      handle.deliver(packet);
      packetInDelays.record(nanoTime.getAsLong() - start);
    } else {
      router.route(new ForwardedPacket.Arrival(packet), otherLeaderAction(channel, handle));
    }
  }

  @Override
  public void flowRemoved(SwitchChannel channel, FlowRemoved removed) {
    if (apps.wantRemovals() && switches.active(channel.dpid()).isPresent()) {
      apps.flowRemoved(removedRules.complete(removed));
    }
  }

  /**
   * Passes on a frame that a switch has refused to send, because the switch has a new master. A
   * frame that the controller created is sent out through the new master. A frame that came from a
   * packet-in is handled by the new master as a packet-in again. Must be called on the event loop
   * of the switch.
   */
  @Override
  public void packetOutRefused(SwitchChannel channel, PacketOut refused) {
    byte[] frame = refused.data();
    List<Action> actions = refused.actions();
    if (!EthernetHeader.isComplete(frame)
        || EthernetHeader.isDiscovery(frame)
        || actions.contains(new Action.Output(PortNumbers.TABLE))) {
      return;
    }
    int inPort = refused.inPort();
    if (PortNumbers.mayHaveHost(inPort)
        && !actions.contains(new Action.Output(PortNumbers.IN_PORT))) {
      packetIn(
          channel,
          new PacketIn(
              channel.dpid(), inPort, PacketIn.NO_BUFFER, PacketIn.NO_MATCH, 0, -1, frame));
    } else {
      Egress.onlyPortOf(actions)
          .map(port -> port == PortNumbers.IN_PORT ? inPort : port)
          .filter(PortNumbers::mayHaveHost)
          .ifPresent(port ->
              router.route(
                  new ForwardedPacket.Departure(new ConnectPoint(channel.dpid(), port), frame),
                  OtherLeaderAction.FORWARD));
    }
  }

  /**
   * Records that this replica leads the switch's partition and is its master on this connection.
   *
   * @param confirmed the leadership for which the switch has confirmed this replica as its master.
   *     Apps act on the switch only while that leadership lasts
   */
  @Override
  public void mastered(SwitchChannel channel, Leadership confirmed) {
    SwitchHandle handle = newHandle(channel, confirmed);
    SwitchHandle before = switches.handles.put(channel.dpid(), handle);
    if (before != null) {
      before.retire();
    }
    if (view.rules(channel.dpid()).ownedBy(Composer.OWNER).stream()
        .anyMatch(entry -> Composition.mayPause(entry.rule()))) {
      channel.requestContinuations();
    }
    handle.egressChanged();
    router.retry();
    switches.notifyMastered(channel.dpid());
  }

  private SwitchHandle newHandle(SwitchChannel channel, Leadership confirmed) {
    PartitionLog partition = cluster.partition(confirmed.partition());
    return new SwitchHandle(
        channel,
        () -> partition.leadsIn(confirmed.term()),
        view,
        new PortLists(channel.dpid(), edges),
        new SenderFilter(edges, nanoTime, this::offer)::filter,
        router,
        interceptors,
        nanoTime);
  }

  /** Records that this replica is no longer the switch's master, or has lost its connection. */
  @Override
  public void unmastered(SwitchChannel channel) {
    SwitchHandle handle = switches.handles.get(channel.dpid());
    if (handle != null && handle.channel == channel) {
      // Otherwise the switch has already reconnected.
      handle.retire();
    }
  }

  /**
   * Returns how long packet-ins have occupied the event loop of their switch, which includes the
   * built-in apps.
   */
  public DelayHistogram packetInDelays() {
    return packetInDelays;
  }

  /** Returns the part that knows whether the network has converged. */
  public Convergence convergence() {
    return convergence;
  }

  public HostProbes probes() {
    return probes;
  }

  public ReplyProbes replyProbes() {
    return replyProbes;
  }

  public Paths paths() {
    return edges.paths();
  }

  /** Returns the apps of this replica. */
  public Apps apps() {
    return apps;
  }

  /** Stops the apps, the last one first. */
  @Override
  public void close() {
    timer.shutdownNow();
    apps.close();
    confirmations.close();
    switches.handles.values().forEach(SwitchHandle::retire);
  }

  /**
   * Decides whether a packet must be forwarded if another replica leads its switch. Usually the
   * leader has the packet already, because a switch sends its packets to every replica until the
   * OpenFlow roles are set. An OpenFlow 1.0 switch always does so. A packet is forwarded only in
   * two cases: this replica was the master until recently, or the leader has no connection to the
   * switch.
   */
  private OtherLeaderAction otherLeaderAction(SwitchChannel channel, SwitchHandle latest) {
    boolean wasMaster =
        channel.version() != OpenFlowVersion.OF_1_0
            && latest != null
            && latest.channel == channel
            && latest.isOrWasJustMaster();
    boolean leaderHasPacket = !wasMaster && view.topology().connected().contains(channel.dpid());
    return leaderHasPacket ? OtherLeaderAction.DROP : OtherLeaderAction.FORWARD;
  }

  /**
   * Passes a packet that the {@link SenderFilter} has admitted to the interceptors and the apps.
   */
  private void offer(PacketIn received, SwitchHandle from) {
    if (received.table() == AppStage.VERDICT.number()) {
      apps.approve(received);
      return;
    } else if (Watchers.isCopy(received)) {
      apps.composer.watchers.copy(received);
      return;
    }
    PacketIn packet =
        from.version() == OpenFlowVersion.OF_1_0
            ? withCookie(received)
            : PausedPackets.withOrigin(received);
    reusedPorts.inspect(packet, from);
    PacketKind kind = PacketKind.of(packet);
    if (kind != PacketKind.ORDINARY && kind != PacketKind.COPY) {
      apps.offer(packet, from);
      return;
    }
    if (replyProbes.consume(packet) || probes.consume(packet)) {
      return;
    }
    if (kind == PacketKind.ORDINARY
        && EthernetHeader.isMulticast(EthernetHeader.dst(packet.data()))
        && edges.isUndecided(packet.receivedAt())) {
      router.routeWhenDecided(packet);
      return;
    }
    if (!interceptors.onPacketIn(packet, from) && packet.cookie() != PacketInterceptor.COOKIE) {
      apps.offer(packet, from);
    }
  }

  /**
   * OpenFlow 1.0 does not say which rule has sent a packet, so this method finds the rule itself.
   */
  private PacketIn withCookie(PacketIn packet) {
    if (packet.reason() != PacketIn.ACTION) {
      return packet;
    }
    PacketFields fields = new PacketFields(packet);
    return view
        .flows(
            packet.dpid(),
            entry ->
                entry.rule().actions().contains(new Action.Output(PortNumbers.CONTROLLER))
                    && fields.meets(entry.rule().match()))
        .stream()
        .findFirst()
        .map(entry -> entry.rule().cookie())
        .filter(cookie -> cookie == PacketKind.COPY_COOKIE || cookie == PacketKind.REQUEST_COOKIE)
        .map(packet::withCookie)
        .orElse(packet);
  }

  private void checkMemory() {
    if (!apps.sampleAllocation()) {
      memory.pauseChecks();
    }
    if (apps.hasIsolated() && memory.isMemoryLow()) {
      apps.suspendTopAllocator(
          "this replica is running out of memory, and this app allocates most");
    }
  }
}
