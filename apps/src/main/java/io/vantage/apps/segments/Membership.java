package io.vantage.apps.segments;

import io.vantage.model.ConnectPoint;
import io.vantage.model.MacAddress;
import java.util.Set;
import java.util.SortedMap;

/**
 * A {@link DesiredMembership} with the numbers that its ports have now. All other ports and hosts
 * are in VLAN 0, which means untagged.
 *
 * @param ports the VLAN of the untagged frames at each port
 * @param hosts the VLAN of the untagged frames of each host, at any port
 */
record Membership(
    SortedMap<ConnectPoint, Integer> ports,
    SortedMap<MacAddress, Integer> hosts,
    Set<Trunk> trunks) {
  /** A port that carries a VLAN with its tag. */
  record Trunk(ConnectPoint port, int vlan) {}

  /**
   * Returns the VLAN that untagged frames get at a port, unless their sender is a member of a
   * segment by its MAC address.
   */
  int vlanOf(ConnectPoint port) {
    return ports.getOrDefault(port, 0);
  }

  /** Returns the VLAN that untagged frames of a host get at a port. */
  int vlanOf(MacAddress host, ConnectPoint port) {
    return hosts.getOrDefault(host, vlanOf(port));
  }
}
