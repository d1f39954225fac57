package io.vantage.openflow.reachability;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Maps;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.model.DatapathId;
import io.vantage.openflow.session.SwitchLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Tracks which replicas are directly connected to which switches, with the round-trip times.
 * Thread-safe, and never blocks.
 *
 * <p>Every replica reports the changes of its connections to the others, but at most once per
 * {@link #MIN_REPORT_INTERVAL}. Reports are numbered. A replica that has missed one, for example
 * because it has just started, answers with a request for all connections. The last report of a
 * dead replica is kept. New round-trip times travel with the heartbeats, which also show who is
 * alive.
 */
public final class Reachability {
  /** The time between two calls of {@link #refresh}. */
  public static final Duration INTERVAL = Duration.ofSeconds(3);

  /** The minimum time between two reports. */
  private static final Duration MIN_REPORT_INTERVAL = Duration.ofMillis(50);

  /** The response is false if the receiver has missed a report, and needs all connections. */
  private static final Rpc<Report, Boolean> REPORT =
      Rpc.of("reachability", Report.class, Boolean.class);

  private static final Rpc<SwitchRtts, Rpc.Empty> SWITCH_RTTS =
      Rpc.of("switch-rtts", SwitchRtts.class);

  /** Each refresh sends the round-trip times of this many connections. */
  private static final int REFRESHED_PER_REPORT = 250;

  /** The maximum number of connections in one report. */
  private static final int MAX_SWITCHES = 5_000;

  private static final long UNMEASURED = -1;

  /** Stands for the round-trip time while the switch does not answer on a connection. */
  private static final long OVERDUE = -2;

  /**
   * A direct connection between a replica and a switch.
   *
   * @param nanos the round-trip time
   * @param relayed whether the connection is relayed to another replica
   */
  private record ConnectionInfo(long nanos, boolean relayed) {
    boolean isMeasured() {
      return nanos >= 0;
    }

    /**
     * Returns this connection without the value of its round-trip time. It is used to detect the
     * changes that must be reported at once. The round-trip time changes too often for that.
     */
    ConnectionInfo withoutRtt() {
      return new ConnectionInfo(Math.min(nanos, 0), relayed);
    }
  }

  /**
   * Changes of a replica's connections.
   *
   * @param number one more than that of the previous report to the same replica
   * @param isFirst whether the receiver must forget what earlier reports have said
   * @param needsAll whether the sender has no report of the receiver yet
   */
  private record Report(
      long number,
      boolean isFirst,
      boolean needsAll,
      Map<DatapathId, ConnectionInfo> changed,
      List<DatapathId> gone) {}

  /** The latest round-trip times of some connections, in nanoseconds. */
  private record SwitchRtts(Map<DatapathId, Long> nanos) {}

  /** What this replica still has to report to another one. */
  private static final class Recipient {
    final Set<DatapathId> unreported = new LinkedHashSet<>();
    boolean needsAll = true;
    boolean inFlight;
    long lastNumber;
  }

  private record Listener(BiConsumer<DatapathId, Duration> measured, Consumer<DatapathId> gone) {}

  private final Cluster cluster;
  private final SwitchLoop timers;
  private final Consumer<DatapathId> onChange;
  private final Consumer<DatapathId> connectedElsewhere;
  private final Map<ReplicaId, Map<DatapathId, ConnectionInfo>> connectionsByReplica =
      new ConcurrentHashMap<>();
  private final Map<DatapathId, ConnectionInfo> localConnections = new ConcurrentHashMap<>();
  private final Set<ReplicaId> unresponsive = ConcurrentHashMap.newKeySet();
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  // Confined to the thread of the timers.
  private final Map<ReplicaId, Recipient> recipients = new HashMap<>();
  private final Map<ReplicaId, Long> lastNumberFrom = new HashMap<>();
  private Iterator<DatapathId> nextToRefresh = Collections.emptyIterator();

  /**
   * Starts to receive reports from other replicas immediately.
   *
   * @param onChange called when a switch's connections change, or a first round-trip time is known
   * @param connectedElsewhere called when a switch has connected to another replica
   */
  public Reachability(
      Cluster cluster,
      SwitchLoop timers,
      Consumer<DatapathId> onChange,
      Consumer<DatapathId> connectedElsewhere) {
    this.cluster = cluster;
    this.timers = timers;
    this.onChange = onChange;
    this.connectedElsewhere = connectedElsewhere;
    connectionsByReplica.put(cluster.local(), localConnections);
    REPORT.serve(
        cluster.messaging(),
        (from, report) -> {
          CompletableFuture<Boolean> response = new CompletableFuture<>();
          timers.run(() -> response.complete(received(from, report)));
          return response;
        });
    SWITCH_RTTS.serve(cluster.messaging(), this::receivedRtts);
  }

  /**
   * Adds listeners for the round-trip times from this replica. They must not block.
   *
   * @param measured receives each measurement, on the event loop of its switch
   * @param gone called when a switch is no longer connected
   */
  public void listen(BiConsumer<DatapathId, Duration> measured, Consumer<DatapathId> gone) {
    listeners.add(new Listener(measured, gone));
  }

  /** Records that a switch has connected to this replica. */
  public void connected(DatapathId dpid) {
    if (localConnections.putIfAbsent(dpid, new ConnectionInfo(UNMEASURED, false)) == null) {
      onLocalChange(dpid);
    }
  }

  /** Records a round-trip time from this replica, which may be over a relayed connection. */
  public void measured(DatapathId dpid, Duration rtt) {
    listeners.forEach(listener -> listener.measured().accept(dpid, rtt));
    ConnectionInfo before = localConnections.get(dpid);
    if (before != null
        && localConnections.replace(
            dpid, before, new ConnectionInfo(rtt.toNanos(), before.relayed()))
        && !before.isMeasured()) {
      onLocalChange(dpid);
    }
  }

  /** Records that a switch has stopped answering this replica, until the next measurement. */
  void overdue(DatapathId dpid) {
    ConnectionInfo before = localConnections.get(dpid);
    if (before != null
        && before.nanos() != OVERDUE
        && localConnections.replace(dpid, before, new ConnectionInfo(OVERDUE, before.relayed()))) {
      onLocalChange(dpid);
    }
  }

  /** Returns whether a switch still has connections, but answers on none of them. */
  public boolean isUnresponsive(DatapathId dpid) {
    Collection<ConnectionInfo> live =
        Maps.filterKeys(connections(dpid), id -> !isSilent(id)).values();
    return !live.isEmpty() && live.stream().allMatch(connection -> connection.nanos() == OVERDUE);
  }

  /** Records whether this replica relays a switch's connection to another replica. */
  public void relayed(DatapathId dpid, boolean relayed) {
    localConnections.computeIfPresent(
        dpid, (id, connection) -> new ConnectionInfo(connection.nanos(), relayed));
    onLocalChange(dpid);
  }

  /**
   * Records that this replica no longer has a session with a switch. If this replica now relays the
   * connection, the connection stays listed.
   */
  public void gone(DatapathId dpid) {
    listeners.forEach(listener -> listener.gone().accept(dpid));
    ConnectionInfo connection = localConnections.get(dpid);
    if (connection != null && !connection.relayed() && localConnections.remove(dpid, connection)) {
      onLocalChange(dpid);
    }
  }

  private SortedMap<ReplicaId, ConnectionInfo> connections(DatapathId dpid) {
    SortedMap<ReplicaId, ConnectionInfo> connections = new TreeMap<>();
    connectionsByReplica.forEach((replica, switches) ->
        Optional.ofNullable(switches.get(dpid))
            .ifPresent(connection -> connections.put(replica, connection)));
    return connections;
  }

  /**
   * Returns the replicas that a switch is connected to, in order. This includes dead replicas whose
   * last report had the switch.
   */
  public Set<ReplicaId> of(DatapathId dpid) {
    return connections(dpid).keySet();
  }

  /** Returns the live replicas that a switch is connected to, in order. */
  public List<ReplicaId> live(DatapathId dpid) {
    return of(dpid).stream().filter(id -> !isSilent(id)).toList();
  }

  /** Returns the dead replicas that a switch was connected to, in order. */
  public List<ReplicaId> lost(DatapathId dpid) {
    return of(dpid).stream().filter(this::isSilent).toList();
  }

  /** Returns the replica that relays the switch's connection to its master, if there is one. */
  public Optional<ReplicaId> relay(DatapathId dpid) {
    Set<ReplicaId> relays = Maps.filterValues(connections(dpid), ConnectionInfo::relayed).keySet();
    return relays.stream().filter(id -> !isSilent(id)).findFirst();
  }

  /** Returns the known round-trip times from the replicas that a switch is connected to. */
  public Map<ReplicaId, Duration> roundTrips(DatapathId dpid) {
    return Maps.transformValues(
        Maps.filterValues(connections(dpid), ConnectionInfo::isMeasured),
        connection -> Duration.ofNanos(connection.nanos()));
  }

  /** Returns whether a replica has stopped echoing heartbeats, or has not answered a report. */
  public boolean isSilent(ReplicaId replica) {
    return unresponsive.contains(replica);
  }

  /**
   * Sends some round-trip times to the other replicas. Call it every {@link #INTERVAL}, on the
   * thread of the timers.
   */
  public void refresh() {
    for (ReplicaId id : List.copyOf(connectionsByReplica.keySet())) {
      if (!cluster.ids().contains(id)) {
        // The replica was removed from the cluster.
        recipients.remove(id);
        lastNumberFrom.remove(id);
        connectionsByReplica.remove(id).keySet().forEach(onChange);
      }
    }
    if (!nextToRefresh.hasNext()) {
      nextToRefresh = List.copyOf(localConnections.keySet()).iterator();
    }
    Map<DatapathId, Long> rtts = new HashMap<>();
    for (DatapathId dpid :
        ImmutableList.copyOf(Iterators.limit(nextToRefresh, REFRESHED_PER_REPORT))) {
      Optional.ofNullable(localConnections.get(dpid))
          .filter(ConnectionInfo::isMeasured)
          .ifPresent(connection -> rtts.put(dpid, connection.nanos));
    }
    if (!rtts.isEmpty()) {
      SWITCH_RTTS.piggyback(cluster.messaging(), cluster.others(), new SwitchRtts(rtts));
    }
  }

  /** Only reports add connections or change their state, because this message has no number. */
  private CompletableFuture<Rpc.Empty> receivedRtts(ReplicaId from, SwitchRtts rtts) {
    Map<DatapathId, ConnectionInfo> known = connectionsByReplica.get(from);
    if (known != null) {
      rtts.nanos.forEach((dpid, nanos) ->
          known.computeIfPresent(
              dpid, (id, old) -> old.isMeasured() ? new ConnectionInfo(nanos, old.relayed) : old));
    }
    return Rpc.acknowledge();
  }

  /**
   * Notices replicas that have fallen silent, and sends all connections to those that lack them.
   * Call it about twice a second, on the thread of the timers.
   */
  public void checkReplicas() {
    for (ReplicaId id : cluster.others()) {
      Recipient recipient = recipients.computeIfAbsent(id, added -> new Recipient());
      if (!cluster.reaches(id)) {
        setAlive(id, false);
        recipient.needsAll = true;
      } else if (recipient.needsAll) {
        send(id, recipient);
      }
    }
  }

  private void report(Iterable<ReplicaId> to, List<DatapathId> changed) {
    for (ReplicaId id : to) {
      Recipient recipient = recipients.computeIfAbsent(id, added -> new Recipient());
      recipient.unreported.addAll(changed);
      send(id, recipient);
    }
  }

  private void send(ReplicaId to, Recipient recipient) {
    if (recipient.inFlight) {
      return;
    }
    recipient.inFlight = true;
    Report report = nextReport(recipient, !lastNumberFrom.containsKey(to));
    timers.whenDone(
        REPORT.call(cluster.messaging(), to, report, INTERVAL),
        accepted -> {
          setAlive(to, true);
          recipient.needsAll |= !accepted;
          timers.after(MIN_REPORT_INTERVAL, () -> sendRemaining(to, recipient));
        },
        error -> {
          setAlive(to, false);
          recipient.needsAll = true;
          recipient.unreported.clear();
          timers.after(MIN_REPORT_INTERVAL, () -> recipient.inFlight = false);
        });
  }

  private void sendRemaining(ReplicaId to, Recipient recipient) {
    recipient.inFlight = false;
    if (recipient.needsAll || !recipient.unreported.isEmpty()) {
      send(to, recipient);
    }
  }

  private Report nextReport(Recipient recipient, boolean needsAll) {
    boolean isFirst = recipient.needsAll;
    recipient.needsAll = false;
    if (isFirst) {
      recipient.unreported.addAll(localConnections.keySet());
    }
    Map<DatapathId, ConnectionInfo> changed = new HashMap<>();
    List<DatapathId> gone = new ArrayList<>();
    for (DatapathId dpid :
        Iterables.limit(Iterables.consumingIterable(recipient.unreported), MAX_SWITCHES)) {
      Optional.ofNullable(localConnections.get(dpid))
          .ifPresentOrElse(connection -> changed.put(dpid, connection), () -> gone.add(dpid));
    }
    return new Report(++recipient.lastNumber, isFirst, needsAll, changed, gone);
  }

  private void setAlive(ReplicaId replica, boolean alive) {
    if (alive ? unresponsive.remove(replica) : unresponsive.add(replica)) {
      connectionsByReplica.getOrDefault(replica, Map.of()).keySet().forEach(onChange);
    }
  }

  private void onLocalChange(DatapathId dpid) {
    // A silent replica gets all connections once it answers again.
    timers.run(
        () -> report(Iterables.filter(cluster.others(), id -> !isSilent(id)), List.of(dpid)));
    onChange.accept(dpid);
  }

  /** Applies a report. Returns false if earlier reports are missing. */
  private boolean received(ReplicaId from, Report report) {
    setAlive(from, true);
    Recipient recipient = recipients.computeIfAbsent(from, added -> new Recipient());
    recipient.needsAll |= report.needsAll;
    if (recipient.needsAll) {
      send(from, recipient);
    }
    if (!report.isFirst && !Objects.equals(lastNumberFrom.get(from), report.number - 1)) {
      return false;
    }
    lastNumberFrom.put(from, report.number);
    Map<DatapathId, ConnectionInfo> known =
        connectionsByReplica.computeIfAbsent(from, first -> new ConcurrentHashMap<>());
    for (DatapathId dpid : report.isFirst ? List.copyOf(known.keySet()) : report.gone) {
      if (!report.changed.containsKey(dpid) && known.remove(dpid) != null) {
        onChange.accept(dpid);
      }
    }
    report.changed.forEach((dpid, connection) -> {
      ConnectionInfo before = known.put(dpid, connection);
      if (before == null || !before.withoutRtt().equals(connection.withoutRtt())) {
        onChange.accept(dpid);
      }
      if (before == null) {
        connectedElsewhere.accept(dpid);
      }
    });
    return true;
  }
}
