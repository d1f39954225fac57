package io.vantage.apps.segments;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.support.SettingLine;
import io.vantage.model.ConnectPoint;
import io.vantage.model.MacAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Says which ports and hosts belong to which {@link Segment} (virtual layer-2 network), by mapping
 * them to the VLAN of that segment. All other ports and hosts are in VLAN 0, which means untagged.
 * An instance is not modified after it has been built.
 *
 * @param ports the VLAN of the untagged frames at each port
 * @param hosts the VLAN of the untagged frames of each host, at any port
 */
record Membership(
    SortedMap<ConnectPoint, Integer> ports,
    SortedMap<MacAddress, Integer> hosts,
    SortedSet<Trunk> trunks) {
  static final Membership NONE = empty();
  private static final int MAX_SEGMENTS = 500;

  /** A port that carries a VLAN with its tag. */
  record Trunk(ConnectPoint port, int vlan) {}

  /** Returns a new, empty membership that the caller can fill. */
  static Membership empty() {
    return new Membership(
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeSet<>(Comparator.comparing(Trunk::port).thenComparing(Trunk::vlan)));
  }

  /**
   * Parses all lines of the setting.
   *
   * @throws IllegalArgumentException if a line is invalid. The message quotes the line
   */
  static Membership parse(List<String> lines) {
    Map<Object, String> owners = new HashMap<>();
    Membership all = empty();
    for (Segment segment :
        SettingLine.parseAll(
            "segments", lines, MAX_SEGMENTS, line -> claim(Segment.parse(line), owners))) {
      int vlan = segment.vlan() == 0 ? freeVlan(segment.name(), owners) : segment.vlan();
      segment.ports().forEach(port -> all.ports.put(port, vlan));
      segment.hosts().forEach(host -> all.hosts.put(host, vlan));
      segment.trunks().forEach(port -> all.trunks.add(new Trunk(port, vlan)));
    }
    return all;
  }

  /**
   * Checks that no other segment uses the name, ports, hosts or VLAN of this segment, and records
   * them in {@code owners}.
   */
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
   * Finds a free VLAN ID. The search starts at a hash of the name, so that few IDs change when
   * segments are added or removed.
   */
  private static int freeVlan(String name, Map<Object, String> owners) {
    int vlan = Math.floorMod(name.hashCode(), Segment.MAX_VLAN) + 1;
    while (owners.putIfAbsent(vlan, name) != null) {
      vlan = vlan % Segment.MAX_VLAN + 1;
    }
    return vlan;
  }

  /** Returns the VLANs of all segments. */
  SortedSet<Integer> vlans() {
    SortedSet<Integer> vlans = new TreeSet<>(ports.values());
    vlans.addAll(hosts.values());
    trunks.forEach(trunk -> vlans.add(trunk.vlan));
    return vlans;
  }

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

  /** Returns a copy of this membership with further trunks. */
  Membership withTrunks(Stream<Trunk> more) {
    SortedSet<Trunk> all = new TreeSet<>(trunks);
    more.forEach(all::add);
    return new Membership(ports, hosts, all);
  }

  /**
   * Returns the stored form: words such as {@code p10=1/3}, each with the kind of member (port,
   * host or trunk), the VLAN and the member.
   */
  String text() {
    List<String> words = new ArrayList<>();
    ports.forEach((port, vlan) -> words.add("p" + vlan + "=" + text(port)));
    hosts.forEach((host, vlan) -> words.add("h" + vlan + "=" + host));
    trunks.forEach(trunk -> words.add("t" + trunk.vlan + "=" + text(trunk.port)));
    return String.join(" ", words);
  }

  private static String text(ConnectPoint port) {
    return "0x" + Long.toHexString(port.dpid().value()) + "/" + port.port();
  }

  /** Reads the result of {@link #text}. */
  static Membership read(String text) {
    Membership all = empty();
    for (String word : text.isEmpty() ? List.<String>of() : List.of(text.split(" "))) {
      int vlan = Integer.parseInt(word.substring(1, word.indexOf('=')));
      String member = word.substring(word.indexOf('=') + 1);
      switch (word.charAt(0)) {
        case 'p' -> all.ports.put(SettingLine.parsePort(member), vlan);
        case 'h' -> all.hosts.put(MacAddress.parse(member), vlan);
        default -> all.trunks.add(new Trunk(SettingLine.parsePort(member), vlan));
      }
    }
    return all;
  }
}
