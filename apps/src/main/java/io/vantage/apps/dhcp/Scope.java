package io.vantage.apps.dhcp;

import io.vantage.model.ConnectPoint;
import io.vantage.network.names.PortRef;
import io.vantage.network.topology.Topology;
import java.util.Optional;
import java.util.Set;

/**
 * A pool with the clients that it serves.
 *
 * @param vlan their VLAN, or empty for any
 * @param ports their ports, or none for any
 */
record Scope(Optional<Integer> vlan, Set<PortRef> ports, Pool pool) {
  boolean serves(ConnectPoint port, int clientVlan, Topology topology) {
    return vlan.orElse(clientVlan) == clientVlan
        && (ports.isEmpty() || PortRef.allOf(port, topology).stream().anyMatch(ports::contains));
  }
}
