package io.vantage.apps.segments;

import io.vantage.apps.segments.Membership.Trunk;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What all switches do with segments at one step of a {@link Rollout}.
 *
 * @param sending decides which VLAN frames get where they come in
 * @param other members receive the frames of their VLAN in this one, too
 * @param reserved VLANs that only members may use
 */
record Phase(Membership sending, Membership other, SortedSet<Integer> reserved) {
  /** Returns the phase in which nothing changes. */
  static Phase steady(Membership members) {
    return new Phase(members, members, members.vlans());
  }

  /** Returns the VLANs whose frames a host gets without their tag, at a port. */
  SortedSet<Integer> vlansOf(MacAddress host, ConnectPoint port) {
    return new TreeSet<>(List.of(sending.vlanOf(host, port), other.vlanOf(host, port)));
  }

  /** Returns the same for a host that is no member by its address. */
  SortedSet<Integer> vlansOf(ConnectPoint port) {
    return new TreeSet<>(List.of(sending.vlanOf(port), other.vlanOf(port)));
  }

  boolean isMember(MacAddress host) {
    return sending.hosts().containsKey(host) || other.hosts().containsKey(host);
  }

  boolean isTrunk(ConnectPoint port, int vlan) {
    Trunk trunk = new Trunk(port, vlan);
    return sending.trunks().contains(trunk) || other.trunks().contains(trunk);
  }

  /**
   * Returns whether segments decide on a host's VLAN: it is neither on a trunk nor in a foreign
   * VLAN.
   */
  boolean assigns(Host host) {
    return host.vlan() == 0
        || (reserved.contains(host.vlan()) && !isTrunk(host.location(), host.vlan()));
  }
}
