package io.vantage.runtime;

import com.google.common.annotations.VisibleForTesting;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.DelayHistogram;
import io.vantage.concurrent.TimeSource;
import io.vantage.model.Host;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowState;
import io.vantage.network.Composition;
import io.vantage.network.Confirmations;
import io.vantage.network.Egress;
import io.vantage.network.Masters;
import io.vantage.network.Network;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.SharedPorts;
import io.vantage.northbound.App;
import io.vantage.path.FloodTree;
import io.vantage.path.Paths;
import io.vantage.runtime.apps.AppFailedException;
import io.vantage.runtime.apps.AppSettingsReader;
import io.vantage.runtime.apps.Apps;
import io.vantage.runtime.apps.Composer;
import io.vantage.runtime.apps.RemovedRules;
import io.vantage.runtime.apps.RuntimeContext;
import io.vantage.runtime.delivery.ConflictDetection;
import io.vantage.runtime.delivery.LinkLoads;
import io.vantage.runtime.delivery.MasteredSwitches;
import io.vantage.runtime.delivery.PacketInterceptors;
import io.vantage.runtime.delivery.PacketRouter;
import io.vantage.runtime.delivery.SwitchHandle;
import io.vantage.runtime.flooding.DiscoveredPorts;
import io.vantage.runtime.flooding.Edges;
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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the parts that run the apps of this replica with each other, and with the southbound
 * side. {@link PacketDelivery} handles the packet-ins, and {@link Housekeeping} the timers.
 *
 * <p>It is thread-safe, but the packet-ins of a switch must arrive on that switch's event loop,
 * where the built-in apps handle them directly.
 */
public final class Dispatcher implements SouthboundListener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);
  @VisibleForTesting final MasteredSwitches switches;
  @VisibleForTesting final PacketInterceptors interceptors = new PacketInterceptors();
  @VisibleForTesting public final HostLearning hosts;

  public final LinkLoads loads;

  private final Cluster cluster;
  private final NetworkView view;
  private final LongSupplier nanoTime;
  private final Edges edges;
  private final PacketRouter router;
  private final Confirmations confirmations;
  private final HostProbes probes;
  private final ReplyProbes replyProbes;
  private final HostAging aging;
  private final RemovedRules removedRules;
  private final Apps apps;
  private final Convergence convergence;
  private final ScheduledExecutorService timer;
  private final Housekeeping housekeeping;
  private final PacketDelivery delivery;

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
    SharedPorts sharedPorts = new SharedPorts(network);
    this.edges =
        new Edges(
            view::topology,
            paths,
            discovery,
            new FloodTree(view::topology, sharedPorts::all, this::areAllPartitionsLed, nanoTime));
    this.housekeeping = new Housekeeping(cluster, network, edges, sharedPorts, timer, time);
    ReusedPorts reusedPorts = new ReusedPorts(network, edges, nanoTime);
    this.switches = new MasteredSwitches(new Masters(cluster, view));

    ConflictDetection conflicts = new ConflictDetection(nanoTime);
    this.router =
        new PacketRouter(cluster, switches, edges, conflicts, nanoTime, housekeeping::wake);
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
    this.delivery =
        new PacketDelivery(
            view,
            switches,
            edges,
            router,
            reusedPorts,
            probes,
            replyProbes,
            interceptors,
            apps,
            new DelayHistogram(),
            nanoTime);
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
    housekeeping.start(new Housekeeping.Parts(router, apps, aging, hosts));
  }

  private boolean areAllPartitionsLed() {
    return cluster.partitions().values().stream()
        .allMatch(log -> log.leadership().leader().isPresent());
  }

  private void onEvent(NetworkEvent event) {
    if (!(event instanceof NetworkEvent.FlowChanged || event instanceof NetworkEvent.HostChanged)) {
      housekeeping.wake(); // The spanning tree may have changed.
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
    Egress.changedBy(event).map(switches.handles::get).ifPresent(SwitchHandle::egressChanged);
  }

  @Override
  public void packetIn(SwitchChannel channel, PacketIn packet) {
    delivery.packetIn(channel, packet);
  }

  @Override
  public void packetOutRefused(SwitchChannel channel, PacketOut refused) {
    delivery.packetOutRefused(channel, refused);
  }

  @Override
  public void flowRemoved(SwitchChannel channel, FlowRemoved removed) {
    if (apps.wantRemovals() && switches.active(channel.dpid()).isPresent()) {
      apps.flowRemoved(removedRules.complete(removed));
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
        new SenderFilter(edges, nanoTime, delivery::offer)::filter,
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
    return delivery.packetInDelays();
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
}
