package io.vantage.openflow.reachability;

import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Lends connections of switches between replicas, so that a leader can serve a switch that does not
 * know its address. A borrowed connection reaches the southbound side like any other; closing it
 * gives it back. Thread-safe.
 */
public interface SwitchRelays {
  /** No connection can be borrowed. */
  SwitchRelays NONE =
      (dpid, relay) ->
          CompletableFuture.failedFuture(
              new UnsupportedOperationException("relays are not available"));

  /**
   * Asks a replica for its connection to a switch, which it lends only to the leader of the
   * switch's partition. A replica that asks itself takes back what it has lent.
   *
   * @return completes when the relay has ended; fails if there is no such connection
   */
  CompletableFuture<Void> open(DatapathId dpid, ReplicaId via);

  /** Returns whether switches are in their handshake with this replica. */
  default boolean hasHandshakes() {
    return false;
  }

  /** Returns the address of the switch whose connection to this replica is lent, if one is. */
  default Optional<String> relayedAddress(DatapathId dpid) {
    return Optional.empty();
  }
}
