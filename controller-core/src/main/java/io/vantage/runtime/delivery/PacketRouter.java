package io.vantage.runtime.delivery;

import com.google.common.base.Throwables;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.northbound.ExpiringSet;
import io.vantage.runtime.delivery.Backlog.OtherLeaderAction;
import io.vantage.runtime.delivery.Backlog.Waiting;
import io.vantage.runtime.delivery.ForwardedPacket.Arrival;
import io.vantage.runtime.delivery.ForwardedPacket.Broadcast;
import io.vantage.runtime.delivery.ForwardedPacket.Departure;
import io.vantage.runtime.flooding.Edges;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Delivers packets to the replica that leads their switch's partition. If that is this replica, a
 * packet is delivered directly. If it is another replica, the packet is forwarded in one message.
 * If there is no leader, the packet waits for up to {@link #MAX_WAIT}. Thread-safe and
 * non-blocking.
 */
public final class PacketRouter {
  public static final Duration MAX_WAIT = Duration.ofSeconds(3);

  /** How long a frame may wait until it is known whether its port has a link. */
  private static final Duration MAX_WAIT_FOR_DISCOVERY = Duration.ofSeconds(2);

  private static final int MAX_IN_FLIGHT = 4096;

  /** Maximum number of unanswered broadcasts to one replica. One port can use half of them. */
  private static final int MAX_BROADCASTS = 512;

  /** How long hosts may answer a search. The search itself may wait for a leader. */
  private static final Duration SEARCH_LIFETIME = MAX_WAIT.plusSeconds(1);

  private static final int MAX_SEARCHES = 4096;

  private static final TimeoutException OVERLOADED = new TimeoutException("too many messages");

  private final Cluster cluster;
  private final MasteredSwitches switches;
  private final Edges edges;

  private final ConflictDetection conflicts;
  private final LongSupplier nanoTime;

  /** Packets that wait for a leader. */
  private final Backlog packets;

  /**
   * Broadcasts that wait for a leader. They have their own queue, because one broadcast may wait
   * for many switches and would leave no room for other packets.
   */
  private final Backlog broadcasts;

  /**
   * Multicast frames from a port where discovery does not know yet whether there is a link.
   * Flooding them could cause a loop, and dropping them could lose a host's traffic. So they wait
   * until discovery has decided, about a second after the port came up.
   */
  private final Backlog undecidedArrivals;

  /** Broadcasts for a port where discovery does not know yet whether there is a link. */
  private final Backlog undecidedBroadcasts;

  /** Flooded frames for a port where discovery does not know yet whether there is a link. */
  private final Backlog undecidedFloods;

  /** Limits the number of concurrent requests to other replicas. */
  private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);

  private final Map<ReplicaId, PortConcurrencyLimiter> broadcastsTo = new ConcurrentHashMap<>();

  private final ExpiringSet<InetAddress> searches;

  /**
   * Creates the router.
   *
   * @param onWaiting called on any thread when a packet has to wait for {@link #retry}
   */
  public PacketRouter(
      Cluster cluster,
      MasteredSwitches switches,
      Edges edges,
      ConflictDetection conflicts,
      LongSupplier nanoTime,
      Runnable onWaiting) {
    this.cluster = cluster;
    this.switches = switches;
    this.edges = edges;

    this.conflicts = conflicts;
    this.nanoTime = nanoTime;
    this.searches = new ExpiringSet<>(MAX_SEARCHES, SEARCH_LIFETIME, nanoTime);
    this.packets = new Backlog(nanoTime, onWaiting);
    this.broadcasts = new Backlog(nanoTime, onWaiting);
    this.undecidedArrivals = new Backlog(nanoTime, onWaiting);
    this.undecidedBroadcasts = new Backlog(nanoTime, onWaiting);
    this.undecidedFloods = new Backlog(nanoTime, onWaiting);
  }

  public void start() {
    ForwardedPacket.DELIVER.serve(
        cluster.messaging(),
        (from, packet) -> CompletableFuture.completedFuture(onMessage(packet)));
    cluster.onLeadership(leadership -> retry());
  }

  /** Delivers a packet-in again, because this replica has just stopped leading its switch. */
  public void redeliver(PacketIn packet) {
    route(new Arrival(packet), OtherLeaderAction.FORWARD);
  }

  /** Delivers a packet to the replica that leads its switch, as soon as there is one. */
  public void route(ForwardedPacket forwarded, OtherLeaderAction otherLeaderAction) {
    deliverOrQueue(waiting(forwarded, MAX_WAIT, otherLeaderAction));
  }

  private Waiting waiting(ForwardedPacket forwarded, Duration limit, OtherLeaderAction action) {
    long now = nanoTime.getAsLong();
    return new Waiting(forwarded, now, now + limit.toNanos(), action);
  }

  private void enqueue(Waiting waiting) {
    (waiting.forwarded() instanceof Broadcast ? broadcasts : packets).add(waiting);
  }

  /** Queues a multicast frame that arrived on a port which may turn out to have a link. */
  public void routeWhenDecided(PacketIn packet) {
    // No other replica has this frame, so forward it if the master changes meanwhile.
    undecidedArrivals.add(
        waiting(new Arrival(packet), MAX_WAIT_FOR_DISCOVERY, OtherLeaderAction.FORWARD));
  }

  /** Queues the copy of a flooded frame for a port on which discovery has not decided yet. */
  void floodWhenDecided(ConnectPoint port, byte[] frame) {
    undecidedFloods.add(
        waiting(new Departure(port, frame), MAX_WAIT_FOR_DISCOVERY, OtherLeaderAction.DROP));
  }

  private void sendDelayedFlood(Waiting waiting) {
    ConnectPoint port = waiting.forwarded().port();
    if (edges.carriesFloods(port) && !edges.floodTree().isStale(port, waiting.sinceNanos())) {
      route(waiting.forwarded(), OtherLeaderAction.DROP);
    }
  }

  /** Skips the multicast packet-ins that would be flooded along another tree than they came by. */
  private Consumer<Waiting> unlessStale(Consumer<Waiting> next) {
    return waiting -> {
      if (!(waiting.forwarded() instanceof Arrival arrival
          && EthernetHeader.isMulticast(EthernetHeader.dst(arrival.packet().data()))
          && edges.floodTree().isStale(arrival.port(), waiting.sinceNanos()))) {
        next.accept(waiting);
      }
    };
  }

  /** Returns whether any packet waits for {@link #retry}. */
  public boolean hasWaiting() {
    return !Stream.of(packets, broadcasts, undecidedArrivals, undecidedBroadcasts, undecidedFloods)
        .allMatch(Backlog::isEmpty);
  }

  /** Tries again to deliver the waiting packets, and drops those that have waited too long. */
  public void retry() {
    undecidedArrivals.retry(
        this::isUndecided,
        unlessStale(waiting -> route(waiting.forwarded(), OtherLeaderAction.FORWARD)));
    undecidedBroadcasts.retry(this::isUndecided, this::sendDelayedBroadcast);
    undecidedFloods.retry(this::isUndecided, this::sendDelayedFlood);
    packets.retry(each -> switches.lacksLeader(each.dpid()), unlessStale(this::deliverOrQueue));
    broadcasts.retry(each -> switches.lacksLeader(each.dpid()), this::deliverOrQueue);
  }

  private void deliverOrQueue(Waiting waiting) {
    if (waiting.isExpired(nanoTime.getAsLong())) {
      return;
    }
    ForwardedPacket forwarded = waiting.forwarded();
    Optional<SwitchHandle> local = switches.active(forwarded.dpid());
    if (local.isPresent()) {
      deliverLocally(forwarded, local.get());
      return;
    }
    Optional<ReplicaId> leader = switches.masters.remote(forwarded.dpid());
    if (leader.isEmpty()) {
      enqueue(waiting);
    } else if (waiting.otherLeaderAction() == OtherLeaderAction.FORWARD) {
      forward(waiting, leader.get());
    }
  }

  private void deliverLocally(ForwardedPacket forwarded, SwitchHandle handle) {
    switch (forwarded) {
      case Arrival arrival -> handle.onEventLoop(() -> handle.deliver(arrival.packet()));
      case Departure departure ->
          handle.packetOut(departure.frame(), List.of(new Action.Output(departure.port().port())));
      case Broadcast broadcast -> sendOutOfEdgePorts(handle, broadcast);
    }
  }

  private void forward(Waiting waiting, ReplicaId leader) {
    Duration remaining =
        Duration.ofNanos(Math.max(1, waiting.deadlineNanos() - nanoTime.getAsLong()));
    request(leader, waiting.forwarded().withoutBuffer(), remaining)
        .whenComplete((accepted, error) -> {
          if (error == null ? !accepted : !mayHaveArrived(error)) {
            enqueue(waiting);
          }
        });
  }

  private static boolean mayHaveArrived(Throwable error) {
    return Throwables.getRootCause(error) instanceof TimeoutException;
  }

  /**
   * Sends a frame out of edge ports, as {@link io.vantage.northbound.InternalContext#broadcast}
   * describes.
   */
  public void broadcast(byte[] frame, ConnectPoint except) {
    Broadcast broadcast = new Broadcast(except, frame);
    sendOutOfEdgePorts(broadcast);
    cluster.others().forEach(other -> broadcast(other, broadcast));
  }

  /**
   * Sends a broadcast to another replica, unless too many are unanswered. Without this limit, a
   * broadcast storm would delay all other messages between the replicas.
   */
  private void broadcast(ReplicaId to, Broadcast message) {
    ConnectPoint from = message.port();
    PortConcurrencyLimiter limiter =
        broadcastsTo.computeIfAbsent(to, id -> new PortConcurrencyLimiter(MAX_BROADCASTS));
    if (limiter.tryAcquire(from)) {
      request(to, message, MAX_WAIT).whenComplete((answer, error) -> limiter.release(from));
    }
  }

  private CompletableFuture<Boolean> request(
      ReplicaId to, ForwardedPacket message, Duration timeout) {
    return inFlight.tryAcquire()
        ? ForwardedPacket.DELIVER
            .call(cluster.messaging(), to, message, timeout)
            .whenComplete((answer, error) -> inFlight.release())
        : CompletableFuture.failedFuture(OVERLOADED);
  }

  /**
   * Handles a packet from another replica. Returns false if this replica does not lead its switch.
   */
  private boolean onMessage(ForwardedPacket forwarded) {
    if (forwarded instanceof Broadcast broadcast) {
      conflicts.inspect(broadcast.frame(), broadcast.port());
      sendOutOfEdgePorts(broadcast);
      return true;
    }
    Optional<PartitionLog> log = switches.masters.logOf(forwarded.dpid());
    boolean isLedLocally = log.isPresent() && log.get().leadership().isLedBy(cluster.local());
    if (isLedLocally) {
      route(forwarded, OtherLeaderAction.DROP);
    }
    return isLedLocally;
  }

  /** Returns whether any replica has just broadcast a {@link Frames#whoHas} for this address. */
  public boolean isSearchingFor(InetAddress address) {
    return searches.contains(address);
  }

  private void sendOutOfEdgePorts(Broadcast broadcast) {
    Frames.addressInWhoHas(broadcast.frame()).ifPresent(searches::renew);
    for (SwitchHandle handle : switches.handles.values()) {
      if (handle.isActive() && isInBroadcastDomain(broadcast, handle.id())) {
        sendOutOfEdgePorts(handle, broadcast);
      }
    }
    for (DatapathId dpid : edges.topology().get().connected()) {
      if (!dpid.equals(broadcast.dpid())
          && switches.lacksLeader(dpid)
          && isInBroadcastDomain(broadcast, dpid)) {
        ConnectPoint anyPort = new ConnectPoint(dpid, PortNumbers.ANY);
        // No need to forward it, because every replica has received the broadcast.
        route(new Broadcast(anyPort, broadcast.frame()), OtherLeaderAction.DROP);
      }
    }
  }

  private boolean isInBroadcastDomain(Broadcast broadcast, DatapathId dpid) {
    return broadcast.port().equals(ConnectPoint.NOWHERE)
        || edges.topology().get().areJoined(broadcast.dpid(), dpid);
  }

  private void sendOutOfEdgePorts(SwitchHandle handle, Broadcast broadcast) {
    handle.packetOut(broadcast.frame(), handle.ports.edgeActions(broadcast.port()));
    for (ConnectPoint port : handle.ports.undecidedPorts(broadcast.port())) {
      Departure later = new Departure(port, broadcast.frame());
      undecidedBroadcasts.add(waiting(later, MAX_WAIT_FOR_DISCOVERY, OtherLeaderAction.DROP));
    }
  }

  private boolean isUndecided(ForwardedPacket forwarded) {
    return switches.active(forwarded.dpid()).isPresent() && edges.isUndecided(forwarded.port());
  }

  /**
   * Sends a queued broadcast, unless its port has turned out to have a link. The switch behind the
   * link gets the broadcast from its own leader.
   */
  private void sendDelayedBroadcast(Waiting waiting) {
    ForwardedPacket forwarded = waiting.forwarded();
    if (switches.active(forwarded.dpid()).isEmpty() || edges.isEdge(forwarded.port())) {
      route(forwarded, OtherLeaderAction.DROP);
    }
  }
}
