package io.vantage.openflow.reachability;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.model.DatapathId;
import io.vantage.openflow.session.SwitchLoop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
 * <p>Every replica reports all its connections to the others when they change, but at most once per
 * {@link #MIN_REPORT_INTERVAL}. It also reports every {@link #INTERVAL}, in case a report was lost.
 * The response contains the receiver's own connections, so a replica that has just started learns
 * them at once. The last report of a dead replica is kept.
 */
public final class Reachability {
  /** The time between two calls of {@link #broadcast}. */
  public static final Duration INTERVAL = Duration.ofSeconds(3);

  /**
   * The minimum time between two reports. The time grows by this amount for every 250 switches,
   * because each report lists all of them.
   */
  private static final Duration MIN_REPORT_INTERVAL = Duration.ofMillis(50);

  private static final String SUBJECT = "reachability";
  private static final RecordCodec CODEC = RecordCodec.forMessages(Report.class);

  /** Maximum number of switches that are reported, or accepted from another replica. */
  private static final int MAX_SWITCHES = 10_000;

  private static final long UNMEASURED = -1;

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
      return new ConnectionInfo(isMeasured() ? 0 : UNMEASURED, relayed);
    }
  }

  /** All connections of a replica. */
  private record Report(Map<DatapathId, ConnectionInfo> switches) {
    Report {
      switches = ImmutableMap.copyOf(Iterables.limit(switches.entrySet(), MAX_SWITCHES));
    }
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
  private boolean inReportPause;
  private boolean changedDuringPause;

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
    cluster
        .messaging()
        .handle(
            SUBJECT,
            (from, message) -> {
              received(from, message);
              return CompletableFuture.completedFuture(CODEC.encode(new Report(localConnections)));
            });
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
    connectionsByReplica.forEach(
        (replica, switches) ->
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

  /** Returns whether a replica did not answer the last report. */
  public boolean isSilent(ReplicaId replica) {
    return unresponsive.contains(replica);
  }

  /** Reports all connections to the other replicas. Call it every {@link #INTERVAL}. */
  public void broadcast() {
    for (ReplicaId id : List.copyOf(connectionsByReplica.keySet())) {
      if (!cluster.ids().contains(id)) {
        // The replica was removed from the cluster.
        connectionsByReplica.remove(id).keySet().forEach(onChange);
      }
    }
    byte[] message = CODEC.encode(new Report(localConnections));
    for (ReplicaId id : cluster.others()) {
      cluster
          .messaging()
          .request(id, SUBJECT, message, INTERVAL)
          .whenComplete(
              (response, error) -> {
                if (error == null && !connectionsByReplica.containsKey(id)) {
                  // This replica has just started.
                  received(id, response);
                }
                setAlive(id, error == null);
              });
    }
  }

  private void setAlive(ReplicaId replica, boolean alive) {
    if (alive ? unresponsive.remove(replica) : unresponsive.add(replica)) {
      connectionsByReplica.getOrDefault(replica, Map.of()).keySet().forEach(onChange);
    }
  }

  private void onLocalChange(DatapathId dpid) {
    timers.run(this::broadcastSoon);
    onChange.accept(dpid);
  }

  private void broadcastSoon() {
    changedDuringPause = inReportPause;
    if (!inReportPause) {
      inReportPause = true;
      timers.after(
          MIN_REPORT_INTERVAL.multipliedBy(1 + localConnections.size() / 250),
          () -> {
            inReportPause = false;
            if (changedDuringPause) {
              broadcastSoon();
            }
          });
      broadcast();
    }
  }

  private void received(ReplicaId from, byte[] message) {
    Map<DatapathId, ConnectionInfo> reported = CODEC.decode(message, Report.class).switches();
    Map<DatapathId, ConnectionInfo> before =
        Optional.ofNullable(connectionsByReplica.put(from, reported)).orElse(Map.of());
    setAlive(from, true);
    Sets.union(reported.keySet(), before.keySet()).stream()
        .filter(
            dpid ->
                !connectionWithoutRtt(before, dpid).equals(connectionWithoutRtt(reported, dpid)))
        .forEach(onChange);
    Sets.difference(reported.keySet(), before.keySet()).forEach(connectedElsewhere);
  }

  private static Optional<ConnectionInfo> connectionWithoutRtt(
      Map<DatapathId, ConnectionInfo> switches, DatapathId dpid) {
    return Optional.ofNullable(switches.get(dpid)).map(ConnectionInfo::withoutRtt);
  }
}
