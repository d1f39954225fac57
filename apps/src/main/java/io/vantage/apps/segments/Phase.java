package io.vantage.apps.segments;

import io.vantage.apps.segments.Membership.Trunk;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The VLAN configuration of all switches during one step of a {@link Rollout}, which changes the
 * members of the {@linkplain Segment segments}.
 *
 * @param sending decides which VLAN a frame gets when it enters the network
 * @param alsoReceiving the membership of the previous or next step. Ports and hosts also receive
 *     the frames of their VLAN in this membership
 * @param reserved the VLANs that belong to segments, so that other hosts may not use them
 * @param withNamedPorts the switches on which any new port may be a member
 */
record Phase(
    Membership sending,
    Membership alsoReceiving,
    SortedSet<Integer> reserved,
    Set<DatapathId> withNamedPorts) {

  /** Returns the VLANs that a host receives at a port. Their frames are delivered without a tag. */
  SortedSet<Integer> vlansOf(MacAddress host, ConnectPoint port) {
    return new TreeSet<>(List.of(sending.vlanOf(host, port), alsoReceiving.vlanOf(host, port)));
  }

  /**
   * Returns the VLANs whose frames leave a port untagged, for hosts that are not members by their
   * MAC address.
   */
  SortedSet<Integer> vlansOf(ConnectPoint port) {
    return new TreeSet<>(List.of(sending.vlanOf(port), alsoReceiving.vlanOf(port)));
  }

  boolean isMember(MacAddress host) {
    return sending.hosts().containsKey(host) || alsoReceiving.hosts().containsKey(host);
  }

  boolean isTrunk(ConnectPoint port, int vlan) {
    Trunk trunk = new Trunk(port, vlan);
    return sending.trunks().contains(trunk) || alsoReceiving.trunks().contains(trunk);
  }

  /**
   * Returns whether the segments determine a host's VLAN. They do not if the host is on a trunk, or
   * in a VLAN that no segment uses.
   */
  boolean determinesVlanOf(Host host) {
    return host.vlan() == 0
        || (reserved.contains(host.vlan()) && !isTrunk(host.location(), host.vlan()));
  }
}
