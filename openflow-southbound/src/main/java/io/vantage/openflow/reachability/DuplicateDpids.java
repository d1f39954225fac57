package io.vantage.openflow.reachability;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.concurrent.Backoff;
import io.vantage.concurrent.WarningLimiter;
import io.vantage.model.DatapathId;
import io.vantage.openflow.session.SwitchLoop;
import io.vantage.southbound.SwitchChannel;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges information between replicas about switches with a duplicate datapath ID. A replica can
 * ask the master to describe its switch, and can raise an alarm on all replicas.
 *
 * <p>Nothing is committed to the log. An alarm is repeated while the second switch stays connected,
 * and expires otherwise. Thread-safe, and never blocks.
 */
public final class DuplicateDpids {
  private static final Logger LOG = LoggerFactory.getLogger(DuplicateDpids.class);
  private static final Rpc<DatapathId, ServedSwitch> DESCRIBE =
      Rpc.of("duplicate-dpid-describe", DatapathId.class, ServedSwitch.class);
  private static final Rpc<DatapathId, String> ADDRESS =
      Rpc.of("duplicate-dpid-address", DatapathId.class, String.class);
  private static final Rpc<AlarmNotice, Rpc.Empty> ALARM =
      Rpc.of("duplicate-dpid-alarm", AlarmNotice.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(3);

  /** An alarm lasts this long, so that a refused switch has time to reconnect and renew it. */
  private static final Duration ALARM_LIFETIME = Duration.ofSeconds(15);

  /**
   * Describes the switch that the master controls under a datapath ID.
   *
   * @param hasRules whether the switch has rules from the cluster's replicated state, or empty if
   *     that is unknown
   */
  public record ServedSwitch(
      String address, SwitchFingerprint fingerprint, Optional<Boolean> hasRules) {}

  private record AlarmNotice(DatapathId dpid, String text) {}

  private static final class Alarm {
    final Backoff backoff = backoff();
    volatile String text = "";
    volatile long untilMillis;

    /** The number of refused connections that this replica keeps open. */
    final AtomicInteger openConnections = new AtomicInteger();
  }

  private final Cluster cluster;
  private final Reachability reachability;
  private final Clock clock;
  private final Function<DatapathId, Optional<String>> relayedAddresses;
  private final Map<DatapathId, Alarm> alarms = new ConcurrentHashMap<>();
  private final WarningLimiter warnings = new WarningLimiter(LOG, 20, Duration.ofSeconds(10));

  /**
   * Starts to answer requests from other replicas immediately.
   *
   * @param servedSwitch describes a switch, and fails unless this replica is its master
   * @param relayedAddresses see {@link SwitchRelays#relayedAddress}
   */
  public DuplicateDpids(
      Cluster cluster,
      Reachability reachability,
      SwitchLoop timers,
      Clock clock,
      Function<DatapathId, CompletableFuture<ServedSwitch>> servedSwitch,
      Function<DatapathId, Optional<String>> relayedAddresses) {
    this.cluster = cluster;
    this.reachability = reachability;
    this.clock = clock;
    this.relayedAddresses = relayedAddresses;
    DESCRIBE.serve(cluster.messaging(), (from, dpid) -> servedSwitch.apply(dpid));
    ADDRESS.serve(
        cluster.messaging(), (from, dpid) -> completedFuture(relayedAddress(dpid).orElse("")));
    ALARM.serve(
        cluster.messaging(),
        (from, alarm) -> {
          store(alarm);
          return Rpc.acknowledge();
        });
    timers.every(REPEAT_INTERVAL, this::repeat);
  }

  /** Returns the back-off for how long a refused switch is kept waiting. */
  public static Backoff backoff() {
    return new Backoff(Duration.ofSeconds(10), Duration.ofMinutes(1));
  }

  /** Asks the master of a switch to describe it. */
  public CompletableFuture<ServedSwitch> describe(DatapathId dpid, ReplicaId master) {
    return DESCRIBE.call(cluster.messaging(), master, dpid, TIMEOUT);
  }

  /** Returns the switch's address if this replica relays its connection to another replica. */
  public Optional<String> relayedAddress(DatapathId dpid) {
    return relayedAddresses.apply(dpid);
  }

  /** Returns the address of a switch. For a relayed connection, it asks the relaying replica. */
  public CompletableFuture<String> address(SwitchChannel channel) {
    Optional<ReplicaId> relay = reachability.relay(channel.dpid());
    return !channel.isRelayed() || relay.isEmpty()
        ? completedFuture(channel.address())
        : ADDRESS
            .call(cluster.messaging(), relay.get(), channel.dpid(), TIMEOUT)
            .handle((address, error) ->
                error != null || address.isEmpty() ? channel.address() : address);
  }

  /** Returns how long to keep the next refused switch with this datapath ID waiting. */
  public Duration nextHold(DatapathId dpid) {
    Backoff backoff = renew(dpid).backoff;
    synchronized (backoff) {
      return backoff.next();
    }
  }

  /** Raises the alarm on all replicas. It lasts until a while after the second switch is gone. */
  public void raise(
      DatapathId dpid, String servedSwitch, String otherAddress, CompletableFuture<?> gone) {
    String text =
        "two switches have this datapath ID: the one at %s is controlled, the one at %s is not"
            .formatted(servedSwitch, otherAddress);
    warnings.warn("Switch {}: {}", dpid, text);
    Alarm alarm = store(new AlarmNotice(dpid, text));
    if (alarm.openConnections.getAndIncrement() == 0) {
      broadcast(dpid, alarm);
    }
    var _ = gone.whenComplete((done, error) -> alarm.openConnections.decrementAndGet());
  }

  private Alarm store(AlarmNotice request) {
    Alarm alarm = renew(request.dpid());
    alarm.text = request.text();
    return alarm;
  }

  private Alarm renew(DatapathId dpid) {
    return alarms.compute(
        dpid,
        (id, known) -> {
          Alarm alarm = known == null ? new Alarm() : known;
          alarm.untilMillis = clock.millis() + ALARM_LIFETIME.toMillis();
          return alarm;
        });
  }

  private void repeat() {
    alarms.forEach((dpid, alarm) -> {
      if (alarm.openConnections.get() > 0) {
        broadcast(dpid, renew(dpid));
      }
    });
    alarms.values().removeIf(alarm -> alarm.untilMillis < clock.millis());
  }

  private void broadcast(DatapathId dpid, Alarm alarm) {
    for (ReplicaId id : cluster.others()) {
      var _ = ALARM.call(cluster.messaging(), id, new AlarmNotice(dpid, alarm.text), TIMEOUT);
    }
  }

  /** Returns the alarm about a switch, with both addresses, if there is one. */
  public Optional<String> alarm(DatapathId dpid) {
    return Optional.ofNullable(alarms.get(dpid)).map(it -> it.text).filter(it -> !it.isEmpty());
  }
}
