package io.vantage.openflow.reachability;

import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Opens relayed connections, so that a leader can control a switch that is connected only to other
 * replicas. A relayed connection is announced to the switch listener like any other. Closing it
 * ends the relay. Thread-safe.
 */
public interface SwitchRelays {
  /**
   * The time that another replica gets to accept a relay. If it has just died, the next one must
   * still be in time for the five seconds of docs/concepts/guarantees.md.
   */
  Duration OPEN_TIMEOUT = Duration.ofSeconds(2);

  /** The implementation that cannot open any relay. */
  SwitchRelays NONE =
      (dpid, relay) ->
          CompletableFuture.failedFuture(
              new UnsupportedOperationException("relays are not available"));

  /**
   * Asks a replica to relay its connection to a switch. That replica agrees only if the caller is
   * the leader of the switch's partition. If {@code via} is this replica, it stops relaying the
   * connection and uses it directly.
   *
   * @return a future that completes when the relay ends, and fails if there is no such connection
   */
  CompletableFuture<Void> open(DatapathId dpid, ReplicaId via);

  /** Returns whether any switch is in its handshake with this replica. */
  default boolean hasHandshakes() {
    return false;
  }

  /**
   * Returns whether so many switches are connecting to this replica that some wait for their
   * handshake.
   */
  default boolean hasWaitingConnections() {
    return false;
  }

  /** Returns the switch's address if this replica relays its connection to another replica. */
  default Optional<String> relayedAddress(DatapathId dpid) {
    return Optional.empty();
  }
}
