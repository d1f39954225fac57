package io.vantage.apps.segments;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.policy.PolicyLine;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The members of each segment. Derived from the settings, so it is the same on all replicas. */
final class Membership {
  static final Membership NONE = new Membership(Map.of(), Map.of());

  private static final int MAX_SEGMENTS = 500;

  private final Map<Integer, Segment> byVlan;

  /** Names of segments by what belongs to only one of them: ports, hosts and the like. */
  private final Map<Object, String> owners;

  /** How a frame leaves by a port without a link. */
  enum Exit {
    AS_IT_IS,
    UNTAGGED,
    /** The frame does not leave. */
    CLOSED
  }

  private Membership(Map<Integer, Segment> byVlan, Map<Object, String> owners) {
    this.byVlan = byVlan;
    this.owners = owners;
  }

  /**
   * Parses all lines of the setting.
   *
   * @throws IllegalArgumentException naming the line and the rule that it breaks
   */
  static Membership parse(List<String> lines) {
    Map<Object, String> owners = new HashMap<>();
    List<Segment> segments =
        PolicyLine.each(
            "segments", lines, MAX_SEGMENTS, line -> claim(Segment.parse(line), owners));
    Map<Integer, Segment> byVlan = new HashMap<>();
    for (Segment segment : segments) {
      int vlan = segment.vlan() == 0 ? freeVlan(segment.name(), owners) : segment.vlan();
      byVlan.put(vlan, segment.withVlan(vlan));
    }
    return new Membership(byVlan, owners);
  }

  private static Segment claim(Segment segment, Map<Object, String> owners) {
    claim("name", segment.name(), segment, owners);
    segment.ports().forEach(port -> claim("port", port, segment, owners));
    segment.hosts().forEach(host -> claim("host", host, segment, owners));
    if (segment.vlan() != 0) {
      claim("vlan", segment.vlan(), segment, owners);
    }
    return segment;
  }

  private static void claim(String what, Object claimed, Segment by, Map<Object, String> owners) {
    String other = owners.putIfAbsent(claimed, by.name());
    checkArgument(other == null, "%s %s already belongs to segment %s", what, claimed, other);
  }

  /**
   * Starts at an id derived from the name, so that few ids change when segments are added or
   * removed.
   */
  private static int freeVlan(String name, Map<Object, String> owners) {
    int vlan = Math.floorMod(name.hashCode(), Segment.MAX_VLAN) + 1;
    while (owners.putIfAbsent(vlan, name) != null) {
      vlan = vlan % Segment.MAX_VLAN + 1;
    }
    return vlan;
  }

  Collection<Segment> segments() {
    return byVlan.values();
  }

  boolean isOfSegment(int vlan) {
    return byVlan.containsKey(vlan);
  }

  /** Returns the VLAN that untagged frames of a host get at a port; 0 outside all segments. */
  int vlanOf(MacAddress host, ConnectPoint port) {
    String owner = owners.getOrDefault(host, owners.get(port));
    return byVlan.values().stream()
        .filter(segment -> segment.name().equals(owner))
        .mapToInt(Segment::vlan)
        .findFirst()
        .orElse(0);
  }

  /**
   * Returns how a frame leaves by a port without a link.
   *
   * @param vlan VLAN of the frame inside the network; 0 if it has none
   * @param to a host there, or a multicast address
   */
  Exit exit(ConnectPoint port, int vlan, MacAddress to) {
    Segment segment = byVlan.get(vlan);
    if (segment == null) {
      boolean toMember = vlan == 0 && owners.containsKey(to);
      return toMember || owners.containsKey(port) ? Exit.CLOSED : Exit.AS_IT_IS;
    }
    if (segment.trunks().contains(port)) {
      return Exit.AS_IT_IS;
    }
    String owner = owners.getOrDefault(to, owners.get(port));
    return segment.name().equals(owner) ? Exit.UNTAGGED : Exit.CLOSED;
  }

  /** Returns the same for a multicast frame: it leaves if any host known there may have it. */
  Exit exit(ConnectPoint port, int vlan, List<Host> known) {
    return known.stream()
        .map(host -> exit(port, vlan, host.mac()))
        .min(Exit::compareTo)
        .orElseGet(() -> exit(port, vlan, MacAddress.BROADCAST));
  }

  /**
   * Returns how frames of the host's VLAN leave to it; closed if the host has changed its segment
   * since.
   */
  Exit exit(Host host) {
    return exit(host.location(), host.vlan(), host.mac());
  }
}
