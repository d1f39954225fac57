package io.vantage.network;

import io.vantage.cluster.codec.RecordCodec;
import io.vantage.model.ConnectPoint;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkCommand.RemoveState;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A problem at a port. The switch's master stores it in the replicated state, and renews it while
 * it lasts.
 *
 * @param message says what is wrong and what to do
 * @param renewedMillis the wall-clock time at which the master last wrote the record
 */
public record PortAlarm(
    Kind kind, ConnectPoint port, String message, long sinceMillis, long renewedMillis) {
  private static final String COLLECTION = StateKey.ofMap("port-alarms");
  private static final RecordCodec CODEC =
      new RecordCodec(1, List.of(new RecordCodec.Type(10, PortAlarm.class)));

  /** A record expires after this time, because a switch that is gone has no master to remove it. */
  private static final long VALID_MILLIS = 60_000;

  /** The kinds of problems. A port has at most one alarm of each kind. */
  public enum Kind {
    /** The port is not used, because it or its link goes up and down repeatedly. */
    DAMPED,
    /** Unmanaged switches form a loop. */
    LOOP,
    /** Another port claims one of this port's addresses. */
    ADDRESS_CONFLICT,
    /** An app drops frames from the port. */
    BLOCKED
  }

  /** Returns the alarms that are active now. */
  public static Stream<PortAlarm> active(NetworkView view, long nowMillis) {
    return stored(view).filter(each -> each.isActive(nowMillis));
  }

  /** Returns the alarms of the ports that are damped now. */
  public static List<PortAlarm> damped(NetworkView view, long nowMillis) {
    return active(view, nowMillis).filter(each -> each.kind == Kind.DAMPED).toList();
  }

  /** Returns all stored records, including the expired ones. */
  public static Stream<PortAlarm> stored(NetworkView view) {
    return view.states(StateKey.CORE, COLLECTION).values().stream().map(PortAlarm::of);
  }

  /** Returns the active alarm of one kind at a port. */
  public static Optional<PortAlarm> at(
      Kind kind, ConnectPoint port, NetworkView view, long nowMillis) {
    return view.state(key(kind, port)).map(PortAlarm::of).filter(each -> each.isActive(nowMillis));
  }

  /**
   * Returns the command that raises or renews an alarm, or empty if that has been done recently.
   */
  public static Optional<NetworkCommand> raise(
      Kind kind, ConnectPoint port, String message, NetworkView view, long nowMillis) {
    Optional<PortAlarm> known = at(kind, port, view, nowMillis);
    return known
            .filter(each -> Math.abs(nowMillis - each.renewedMillis) < VALID_MILLIS / 2)
            .isPresent()
        ? Optional.empty()
        : Optional.of(
            new PortAlarm(
                    kind,
                    port,
                    message,
                    known.map(PortAlarm::sinceMillis).orElse(nowMillis),
                    nowMillis)
                .put(view));
  }

  private static PortAlarm of(StateEntry entry) {
    return CODEC.decode(Base64.getDecoder().decode(entry.value()), PortAlarm.class);
  }

  private static StateKey key(Kind kind, ConnectPoint port) {
    return new StateKey(StateKey.CORE, COLLECTION, port + "/" + kind);
  }

  public boolean isActive(long nowMillis) {
    return Math.abs(nowMillis - renewedMillis) < VALID_MILLIS;
  }

  /** Returns the command that stores this record. */
  public NetworkCommand put(NetworkView view) {
    StateKey key = key(kind, port);
    return new PutState(
        view.partitionOf(key),
        key,
        Base64.getEncoder().encodeToString(CODEC.encode(this)),
        PutState.ANY_VERSION);
  }

  /** Returns the command that removes this record. */
  public NetworkCommand remove(NetworkView view) {
    StateKey key = key(kind, port);
    return new RemoveState(view.partitionOf(key), key, PutState.ANY_VERSION);
  }
}
