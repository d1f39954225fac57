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
 * A port that is temporarily not used because the port or its link flaps (goes up and down
 * repeatedly). The switch's master stores this record in the replicated state, where it is read by
 * the alarms, by the master at the other end of the link, and by the switch's next master.
 *
 * @param renewedMillis the wall-clock time at which the master last wrote the record
 */
public record DampedPort(ConnectPoint port, long sinceMillis, long renewedMillis) {
  private static final String COLLECTION = StateKey.ofMap("damped");
  private static final RecordCodec CODEC =
      new RecordCodec(1, List.of(new RecordCodec.Type(10, DampedPort.class)));

  /** A record expires after this time, because a switch that is gone has no master to remove it. */
  public static final long VALID_MILLIS = 60_000;

  /** Returns the ports that are damped now. */
  public static List<DampedPort> all(NetworkView view, long nowMillis) {
    return stored(view).filter(each -> each.isValid(nowMillis)).toList();
  }

  /** Returns all stored records, including the expired ones. */
  public static Stream<DampedPort> stored(NetworkView view) {
    return view.states(StateKey.CORE, COLLECTION).values().stream().map(DampedPort::of);
  }

  public static Optional<DampedPort> at(ConnectPoint port, NetworkView view) {
    return view.state(key(port)).map(DampedPort::of);
  }

  private static DampedPort of(StateEntry entry) {
    return CODEC.decode(Base64.getDecoder().decode(entry.value()), DampedPort.class);
  }

  private static StateKey key(ConnectPoint port) {
    return new StateKey(StateKey.CORE, COLLECTION, port.dpid() + "/" + port.port());
  }

  public boolean isValid(long nowMillis) {
    return Math.abs(nowMillis - renewedMillis) < VALID_MILLIS;
  }

  /** Returns the command that stores this record. */
  public NetworkCommand put(NetworkView view) {
    String value = Base64.getEncoder().encodeToString(CODEC.encode(this));
    return new PutState(view.partitionOf(key(port)), key(port), value, PutState.ANY_VERSION);
  }

  /** Returns the command that removes this record. */
  public NetworkCommand remove(NetworkView view) {
    return new RemoveState(view.partitionOf(key(port)), key(port), PutState.ANY_VERSION);
  }
}
