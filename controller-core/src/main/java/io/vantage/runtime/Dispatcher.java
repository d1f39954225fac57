package io.vantage.runtime;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.concurrent.Async;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PacketIn;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.network.Egress;
import io.vantage.network.Network;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.northbound.App;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.path.Paths;
import io.vantage.runtime.Backlog.OtherLeaderAction;
import io.vantage.southbound.SouthboundListener;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchMessage.PacketOut;
import io.vantage.southbound.WarningLimiter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the apps of this replica and delivers the packet-ins of the switches that it is master of.
 * The southbound side reports mastership and packet-ins. Thread-safe, but the packet-ins of one
 * switch must arrive on its event loop, where the apps handle them directly.
 */
public final class Dispatcher implements SouthboundListener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);
  private static final long RETRY_MILLIS = 100;
  private static final long WATCH_MILLIS = 1_000;

  /** How much longer than its budget an app may keep a packet waiting. */
  private static final long LET_GO_MILLIS = 50;

  final Cluster cluster;
  final Network network;
  final NetworkView view;
  final Edges edges;
  final TimeSource time;
  final LongSupplier nanoTime;
  final AppSettingsReader settings;
  final WarningLimiter log = new WarningLimiter(LOG, 1, Duration.ofMinutes(1));
  final PacketInterceptors interceptors = new PacketInterceptors();
  final PacketRouter router;
  final FloodTree floodTree;
  final FloodRules floodRules;
  final UnicastFloods unicastFloods;
  final HostProbes probes;
  final Apps apps = new Apps(this);
  final HostLearning hosts;
  final HostWatch watch;
  private final ScheduledExecutorService timer;
  private final MemoryGuard memory = MemoryGuard.ofHeap();

  /**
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
    this.network = network;
    this.view = network.view();
    this.edges = new Edges(view::topology, paths, discovery);
    this.time = time;
    this.nanoTime = time.nanoTime();
    this.settings = settings;
    this.timer = time.threads().apply(task -> Async.daemon("dispatch", task));
    this.router = new PacketRouter(this);
    this.floodTree = new FloodTree(paths::spanningTree, this::areAllPartitionsLed, nanoTime);
    this.floodRules = new FloodRules(this);
    this.unicastFloods = new UnicastFloods(this);
    this.hosts = new HostLearning(this);
    this.probes = new HostProbes(this);
    this.watch = new HostWatch(this);
  }

  /**
   * Starts the apps, which get each packet in this order; one that fails is left out. Call once,
   * before switches connect.
   */
  public void start(List<App> inOrder) {
    for (App app : inOrder) {
      try {
        apps.start(app, Apps.Isolation.NONE);
      } catch (AppFailedException e) {
        LOG.error("{}", e.getMessage(), e);
      }
    }
    view.subscribe((partition, index, event) -> followEgress(event));
    router.start();
    probes.start();
    unicastFloods.start();
    every(RETRY_MILLIS, "follow the spanning tree", this::followSpanningTree);
    every(RETRY_MILLIS, "place packets that wait", router::retry);
    every(RETRY_MILLIS, "watch the memory", this::watchMemory);
    every(LET_GO_MILLIS, "let go of packets", apps::letGo);
    every(WATCH_MILLIS, "look after hosts", watch::tick);
    every(WATCH_MILLIS, "limit the hosts of ports", hosts::trim);
  }

  private boolean areAllPartitionsLed() {
    return cluster.partitions().values().stream()
        .allMatch(log -> log.leadership().leader().isPresent());
  }

  private void followSpanningTree() {
    var unused = floodTree.open();
    floodRules.removeOutdated();
  }

  private void followEgress(NetworkEvent event) {
    if (event instanceof NetworkEvent.PartitionRestored) {
      router.switches.values().forEach(SwitchHandle::egressChanged);
    }
    Egress.changedBy(event).map(router.switches::get).ifPresent(SwitchHandle::egressChanged);
  }

  private void every(long millis, String what, Runnable code) {
    Runnable attempt =
        () -> {
          try {
            code.run();
          } catch (RuntimeException | Error e) { // it would end the timer
            log.warn("cannot {}", what, e);
          }
        };
    timer.scheduleWithFixedDelay(attempt, millis, millis, TimeUnit.MILLISECONDS);
  }

  /** Runs code on the thread of the timer after a delay; it must neither block nor throw. */
  void after(Duration delay, Runnable code) {
    timer.schedule(code, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Takes a packet-in; must be called on the event loop of the switch. */
  @Override
  public void packetIn(SwitchChannel channel, PacketIn packet) {
    SwitchHandle handle = router.switches.get(channel.dpid());
    if (handle != null && handle.channel == channel && handle.acts()) {
      deliver(packet, handle);
    } else {
      router.take(new ForwardedPacket.Arrival(packet), otherLeaderAction(channel, handle));
    }
  }

  /**
   * Passes on a frame that a switch has refused to send, because it has a new master. A frame that
   * the controller created is sent through that master, and one that it forwarded is handled there
   * as a packet-in again. Must be called on the event loop of the switch.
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
    } else if (actions.size() == 1 && actions.get(0) instanceof Action.Output output) {
      int port = output.port() == PortNumbers.IN_PORT ? inPort : output.port();
      if (PortNumbers.mayHaveHost(port)) {
        router.take(
            new ForwardedPacket.Departure(new ConnectPoint(channel.dpid(), port), frame),
            OtherLeaderAction.CARRY);
      }
    }
  }

  /**
   * Records that this replica leads the switch's partition and is its master on this connection.
   *
   * @param confirmed the leadership for which the switch has confirmed this replica as its master;
   *     apps act on the switch only while it lasts
   */
  @Override
  public void mastered(SwitchChannel channel, Leadership confirmed) {
    SwitchHandle now = new SwitchHandle(this, channel, confirmed);
    SwitchHandle before = router.switches.put(channel.dpid(), now);
    if (before != null) {
      before.retire();
    }
    now.egressChanged();
    router.retry();
  }

  /** Records that this replica is no longer the switch's master, or has lost its connection. */
  @Override
  public void unmastered(SwitchChannel channel) {
    SwitchHandle handle = router.switches.get(channel.dpid());
    if (handle != null && handle.channel == channel) { // else the switch has connected anew
      handle.retire();
    }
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
    router.switches.values().forEach(SwitchHandle::retire);
  }

  /**
   * A switch that has no roles yet sends its packets to every replica, and an OpenFlow 1.0 switch
   * always does, so the leader has them anyway. Only a recent master, or a replica whose leader has
   * no connection to the switch, holds a packet that no other replica has.
   */
  private OtherLeaderAction otherLeaderAction(SwitchChannel channel, SwitchHandle latest) {
    boolean wasMaster =
        channel.version() != OpenFlowVersion.OF_1_0
            && latest != null
            && latest.channel == channel
            && latest.isOrWasJustMaster();
    boolean leaderHasIt = !wasMaster && view.topology().connected().contains(channel.dpid());
    return leaderHasIt ? OtherLeaderAction.DROP : OtherLeaderAction.CARRY;
  }

  /** Must be called on the event loop of the switch. */
  void deliver(PacketIn packet, SwitchHandle from) {
    byte[] frame = packet.data();
    if (EthernetHeader.isComplete(frame) && !EthernetHeader.isDiscovery(frame)) {
      from.senders.filter(packet);
    }
  }

  /** Goes on with a packet whose sender is within the budget of its port. */
  void offer(PacketIn packet, SwitchHandle from) {
    if (probes.take(packet)) {
      return;
    }
    if (EthernetHeader.isMulticast(EthernetHeader.dst(packet.data()))
        && edges.isUndecided(packet.receivedAt())) {
      router.takeWhenDecided(packet);
      return;
    }
    if (!interceptors.onPacketIn(packet, from) && packet.cookie() != PacketInterceptor.COOKIE) {
      apps.offer(packet, from);
    }
  }

  /** Takes a packet whose switch this replica led until recently. */
  void redeliver(PacketIn packet) {
    router.take(new ForwardedPacket.Arrival(packet), OtherLeaderAction.CARRY);
  }

  private void watchMemory() {
    if (!apps.watchAllocation()) {
      memory.awaitFreed();
    }
    if (apps.hasIsolated() && memory.isShort()) {
      apps.suspendGreediest("this replica runs out of memory, and it allocates most");
    }
  }
}
