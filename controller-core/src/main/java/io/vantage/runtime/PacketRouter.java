package io.vantage.runtime;

import com.google.common.base.Throwables;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.PacketIn;
import io.vantage.model.PortNumbers;
import io.vantage.runtime.Backlog.OtherLeaderAction;
import io.vantage.runtime.Backlog.Waiting;
import io.vantage.runtime.ForwardedPacket.Arrival;
import io.vantage.runtime.ForwardedPacket.Broadcast;
import io.vantage.runtime.ForwardedPacket.Departure;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;

/**
 * Delivers packets to the replica that leads their switch: directly if it is this one, with one
 * message if it is another, or after waiting up to {@link #HOLD} for a leader. Thread-safe; never
 * blocks.
 */
final class PacketRouter {
  static final Duration HOLD = Duration.ofSeconds(3);

  private static final String SUBJECT = "dispatch";

  /** How long a frame may wait until it is known whether its port has a link. */
  private static final Duration HOLD_UNDECIDED = Duration.ofSeconds(2);

  private static final int MAX_IN_FLIGHT = 4096;

  /** To one replica, which answers when it has sent them on; half of them from one port. */
  private static final int MAX_BROADCASTS = 512;

  private static final TimeoutException NO_ROOM = new TimeoutException("too many messages");
  private static final byte[] TAKEN = {1};
  private static final byte[] REFUSED = {0};

  /** Those that this replica has been master of. */
  final Map<DatapathId, SwitchHandle> switches = new ConcurrentHashMap<>();

  private final Dispatcher dispatcher;

  /** Packets that wait for a leader. */
  private final Backlog packets;

  /** Apart, since one broadcast waits for many switches, and would leave no room for packets. */
  private final Backlog broadcasts;

  /**
   * Multicast frames that arrived on a port where discovery cannot tell yet whether there is a
   * link. They must not enter a loop, and a host must not miss them, so they wait until it is
   * known, about a second after the port came up.
   */
  private final Backlog arrived;

  /** Broadcasts that are to leave by such a port. */
  private final Backlog leaving;

  /** Flooded frames that are to leave by such a port. */
  private final Backlog flooding;

  /** Requests to other replicas. */
  private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);

  private final Map<ReplicaId, PortShares> broadcastsTo = new ConcurrentHashMap<>();

  PacketRouter(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
    this.packets = new Backlog(dispatcher);
    this.broadcasts = new Backlog(dispatcher);
    this.arrived = new Backlog(dispatcher);
    this.leaving = new Backlog(dispatcher);
    this.flooding = new Backlog(dispatcher);
  }

  void start() {
    dispatcher.cluster.messaging().handle(SUBJECT, this::received);
    dispatcher.cluster.onLeadership(leadership -> retry());
  }

  /** Returns the log of a switch's partition, once the switch has been assigned. */
  Optional<PartitionLog> logOf(DatapathId dpid) {
    return dispatcher.view.partitionOf(dpid).map(dispatcher.cluster::partition);
  }

  /** Returns the switch if this replica leads it and is its master. */
  Optional<SwitchHandle> acting(DatapathId dpid) {
    return Optional.ofNullable(switches.get(dpid)).filter(SwitchHandle::acts);
  }

  /** Returns the replica that leads the switch, if it is not this one. */
  Optional<ReplicaId> otherLeader(DatapathId dpid) {
    return logOf(dpid)
        .flatMap(log -> log.leadership().leader())
        .filter(leader -> !leader.equals(dispatcher.cluster.local()));
  }

  void take(ForwardedPacket forwarded, OtherLeaderAction otherLeaderAction) {
    placeOrKeep(waiting(forwarded, HOLD, otherLeaderAction));
  }

  private Waiting waiting(ForwardedPacket forwarded, Duration limit, OtherLeaderAction action) {
    return new Waiting(forwarded, dispatcher.nanoTime.getAsLong() + limit.toNanos(), action);
  }

  private void keep(Waiting waiting) {
    (waiting.forwarded() instanceof Broadcast ? broadcasts : packets).add(waiting);
  }

  /** Takes a multicast frame that arrived on a port which may turn out to have a link. */
  void takeWhenDecided(PacketIn packet) {
    // Only this replica got it, and carries it to the next master if there is another meanwhile.
    arrived.add(waiting(new Arrival(packet), HOLD_UNDECIDED, OtherLeaderAction.CARRY));
  }

  /** Takes the copy of a flooded frame for a port on which discovery has not settled. */
  void floodWhenDecided(ConnectPoint port, byte[] frame) {
    flooding.add(waiting(new Departure(port, frame), HOLD_UNDECIDED, OtherLeaderAction.DROP));
  }

  /** If the tree has changed meanwhile, the other end of a link may have had the frame already. */
  private void floodLate(Waiting waiting) {
    ConnectPoint port = waiting.forwarded().place();
    long floodedAt = waiting.deadlineNanos() - HOLD_UNDECIDED.toNanos();
    if (dispatcher.edges.floods(port, dispatcher.floodTree.open())
        && (dispatcher.edges.paths().isEdge(port)
            || !dispatcher.floodTree.hasChangedSince(floodedAt))) {
      take(waiting.forwarded(), OtherLeaderAction.DROP);
    }
  }

  /** Tries again to deliver waiting packets; drops those that have waited too long. */
  void retry() {
    arrived.retry(this::isUndecided, waiting -> take(waiting.forwarded(), OtherLeaderAction.CARRY));
    leaving.retry(this::isUndecided, this::leave);
    flooding.retry(this::isUndecided, this::floodLate);
    packets.retry(each -> lacksLeader(each.dpid()), this::placeOrKeep);
    broadcasts.retry(each -> lacksLeader(each.dpid()), this::placeOrKeep);
  }

  private void placeOrKeep(Waiting waiting) {
    if (waiting.isOver(dispatcher.nanoTime.getAsLong())) {
      return;
    }
    ForwardedPacket forwarded = waiting.forwarded();
    Optional<SwitchHandle> acting = acting(forwarded.dpid());
    if (acting.isPresent()) {
      handOver(forwarded, acting.get());
      return;
    }
    Optional<ReplicaId> leader = otherLeader(forwarded.dpid());
    if (leader.isEmpty()) {
      keep(waiting);
    } else if (waiting.otherLeaderAction() == OtherLeaderAction.CARRY) {
      carry(waiting, leader.get());
    }
  }

  private boolean lacksLeader(DatapathId dpid) {
    return acting(dpid).isEmpty() && otherLeader(dpid).isEmpty();
  }

  private void handOver(ForwardedPacket forwarded, SwitchHandle handle) {
    if (forwarded instanceof Arrival arrival) {
      handle.onEventLoop(() -> dispatcher.deliver(arrival.packet(), handle));
    } else if (forwarded instanceof Departure departure) {
      handle.packetOut(departure.frame(), List.of(new Action.Output(departure.place().port())));
    } else if (forwarded instanceof Broadcast broadcast) {
      emitAtEdges(handle, broadcast);
    }
  }

  private void carry(Waiting waiting, ReplicaId leader) {
    Duration left =
        Duration.ofNanos(Math.max(1, waiting.deadlineNanos() - dispatcher.nanoTime.getAsLong()));
    request(leader, waiting.forwarded().encode(), left)
        .whenComplete(
            (answer, error) -> {
              if (error == null ? !Arrays.equals(answer, TAKEN) : !mayHaveArrived(error)) {
                keep(waiting);
              }
            });
  }

  private static boolean mayHaveArrived(Throwable error) {
    return Throwables.getRootCause(error) instanceof TimeoutException;
  }

  /** See {@link io.vantage.northbound.AppContext#broadcast}. */
  void broadcast(byte[] frame, ConnectPoint except) {
    Broadcast broadcast = new Broadcast(except, frame);
    emitAtEdges(broadcast);
    byte[] message = broadcast.encode();
    dispatcher.cluster.others().forEach(other -> broadcast(other, message, except));
  }

  /** In a storm, Raft's messages would wait behind thousands of broadcasts. */
  private void broadcast(ReplicaId to, byte[] message, ConnectPoint from) {
    PortShares theirs = broadcastsTo.computeIfAbsent(to, id -> new PortShares(MAX_BROADCASTS));
    if (theirs.tryAcquire(from)) {
      request(to, message, HOLD).whenComplete((answer, error) -> theirs.release(from));
    }
  }

  private CompletableFuture<byte[]> request(ReplicaId to, byte[] message, Duration deadline) {
    return inFlight.tryAcquire()
        ? dispatcher
            .cluster
            .messaging()
            .request(to, SUBJECT, message, deadline)
            .whenComplete((answer, error) -> inFlight.release())
        : CompletableFuture.failedFuture(NO_ROOM);
  }

  private CompletableFuture<byte[]> received(ReplicaId from, byte[] message) {
    boolean taken = ForwardedPacket.decode(message).filter(this::received).isPresent();
    return CompletableFuture.completedFuture(taken ? TAKEN : REFUSED);
  }

  /** Returns false if another replica leads the switch. */
  private boolean received(ForwardedPacket forwarded) {
    if (forwarded instanceof Broadcast broadcast) {
      dispatcher.probes.note(broadcast.frame(), broadcast.place());
      emitAtEdges(broadcast);
      return true;
    }
    Optional<PartitionLog> log = logOf(forwarded.dpid());
    boolean ours = log.isPresent() && log.get().leadership().isLedBy(dispatcher.cluster.local());
    if (ours) {
      take(forwarded, OtherLeaderAction.DROP);
    }
    return ours;
  }

  private void emitAtEdges(Broadcast broadcast) {
    for (SwitchHandle handle : switches.values()) {
      if (handle.acts() && reaches(broadcast, handle.id())) {
        emitAtEdges(handle, broadcast);
      }
    }
    for (DatapathId dpid : dispatcher.view.topology().connected()) {
      if (!dpid.equals(broadcast.dpid()) && lacksLeader(dpid) && reaches(broadcast, dpid)) {
        ConnectPoint anyPort = new ConnectPoint(dpid, PortNumbers.ANY);
        // Every replica has the broadcast.
        take(new Broadcast(anyPort, broadcast.frame()), OtherLeaderAction.DROP);
      }
    }
  }

  private boolean reaches(Broadcast broadcast, DatapathId dpid) {
    return broadcast.place().equals(ConnectPoint.NOWHERE)
        || dispatcher.edges.paths().areJoined(broadcast.dpid(), dpid);
  }

  private void emitAtEdges(SwitchHandle handle, Broadcast broadcast) {
    handle.packetOut(broadcast.frame(), handle.ports.edge(broadcast.place()));
    for (ConnectPoint port : handle.ports.undecided(broadcast.place())) {
      Departure later = new Departure(port, broadcast.frame());
      leaving.add(waiting(later, HOLD_UNDECIDED, OtherLeaderAction.DROP));
    }
  }

  private boolean isUndecided(ForwardedPacket forwarded) {
    return acting(forwarded.dpid()).isPresent() && dispatcher.edges.isUndecided(forwarded.place());
  }

  /** Sends no broadcast over a link, since its other end has it anyway. */
  private void leave(Waiting waiting) {
    ForwardedPacket forwarded = waiting.forwarded();
    if (acting(forwarded.dpid()).isEmpty() || dispatcher.edges.isEdge(forwarded.place())) {
      take(forwarded, OtherLeaderAction.DROP);
    }
  }
}
