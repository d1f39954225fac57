package io.vantage.apps.dhcp;

import io.vantage.model.ConnectPoint;
import java.util.Optional;
import java.util.Set;

/**
 * A pool with the clients that it serves.
 *
 * @param vlan their VLAN, or empty for any
 * @param ports their ports, or none for any
 */
record Scope(Optional<Integer> vlan, Set<ConnectPoint> ports, Pool pool) {
  boolean serves(ConnectPoint port, int clientVlan) {
    return vlan.orElse(clientVlan) == clientVlan && (ports.isEmpty() || ports.contains(port));
  }
}
