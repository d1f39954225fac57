package io.vantage.apps.segments;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.support.SettingLine;
import io.vantage.model.ConnectPoint;
import io.vantage.model.MacAddress;
import io.vantage.network.names.PortRef;
import io.vantage.network.topology.Topology;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says which ports and hosts belong to which {@link Segment} (virtual layer-2 network), by mapping
 * them to the VLAN of that segment. All other ports and hosts are in VLAN 0, which means untagged.
 * Ports are known as the settings give them, so a port that gets another number needs no {@link
 * Rollout}. An instance is not modified after it has been built.
 *
 * @param ports the VLAN of the untagged frames at each port
 * @param hosts the VLAN of the untagged frames of each host, at any port
 */
record DesiredMembership(
    SortedMap<PortRef, Integer> ports,
    SortedMap<MacAddress, Integer> hosts,
    SortedSet<Trunk> trunks) {
  static final DesiredMembership NONE = empty();
  private static final int MAX_SEGMENTS = 500;

  /** A port that carries a VLAN with its tag. */
  record Trunk(PortRef port, int vlan) {}

  /** Returns a new, empty membership that the caller can fill. */
  static DesiredMembership empty() {
    return new DesiredMembership(
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeSet<>(Comparator.comparing(Trunk::port).thenComparing(Trunk::vlan)));
  }

  /**
   * Parses all lines of the setting.
   *
   * @throws IllegalArgumentException if a line is invalid. The message quotes the line
   */
  static DesiredMembership parse(List<String> lines) {
    Map<Object, String> owners = new HashMap<>();
    DesiredMembership all = empty();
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
  int vlanOf(PortRef port) {
    return ports.getOrDefault(port, 0);
  }

  /** Returns all ports and trunks. */
  Stream<PortRef> refs() {
    return Stream.concat(ports.keySet().stream(), trunks.stream().map(Trunk::port));
  }

  /**
   * Returns the members with the numbers that their ports have now. If one line gives the name of a
   * port, and another one its number, the name counts.
   */
  Membership resolve(Topology topology) {
    SortedMap<ConnectPoint, Integer> numbered = new TreeMap<>();
    ports.forEach((ref, vlan) ->
        ref.resolve(topology)
            .ifPresent(
                port -> numbered.merge(port, vlan, (other, own) -> ref.isByName() ? own : other)));
    Set<Membership.Trunk> numberedTrunks = new LinkedHashSet<>();
    trunks.forEach(trunk ->
        trunk
            .port
            .resolve(topology)
            .ifPresent(port -> numberedTrunks.add(new Membership.Trunk(port, trunk.vlan))));
    return new Membership(numbered, hosts, numberedTrunks);
  }

  /**
   * Returns the same members, but refers to their ports as another membership does. A port whose
   * number is replaced by its name in the settings thus stays in its segment throughout.
   */
  DesiredMembership withRefsOf(DesiredMembership other, Topology topology) {
    Set<PortRef> own = refs().collect(Collectors.toSet());
    Set<PortRef> theirs = other.refs().collect(Collectors.toSet());
    UnaryOperator<PortRef> renamed =
        ref ->
            ref.resolve(topology).stream()
                .flatMap(port -> PortRef.allOf(port, topology).stream())
                .filter(
                    same -> !theirs.contains(ref) && theirs.contains(same) && !own.contains(same))
                .findFirst()
                .orElse(ref);
    DesiredMembership all = empty();
    all.hosts.putAll(hosts);
    ports.forEach((ref, vlan) -> all.ports.put(renamed.apply(ref), vlan));
    trunks.forEach(trunk -> all.trunks.add(new Trunk(renamed.apply(trunk.port), trunk.vlan)));
    return all;
  }

  /** Returns a copy of this membership with further trunks. */
  DesiredMembership withTrunks(Stream<Trunk> more) {
    SortedSet<Trunk> all = new TreeSet<>(trunks);
    more.forEach(all::add);
    return new DesiredMembership(ports, hosts, all);
  }

  /**
   * Returns the stored form: words such as {@code p10=1/3}, each with the kind of member (port,
   * host or trunk), the VLAN and the member.
   */
  String text() {
    List<String> words = new ArrayList<>();
    ports.forEach((port, vlan) -> words.add("p" + vlan + "=" + port.text()));
    hosts.forEach((host, vlan) -> words.add("h" + vlan + "=" + host));
    trunks.forEach(trunk -> words.add("t" + trunk.vlan + "=" + trunk.port.text()));
    return String.join(" ", words);
  }

  /** Reads the result of {@link #text}. */
  static DesiredMembership read(String text) {
    DesiredMembership all = empty();
    for (String word : text.isEmpty() ? List.<String>of() : List.of(text.split(" "))) {
      int vlan = Integer.parseInt(word.substring(1, word.indexOf('=')));
      String member = word.substring(word.indexOf('=') + 1);
      switch (word.charAt(0)) {
        case 'p' -> all.ports.put(SettingLine.parsePortRef(member), vlan);
        case 'h' -> all.hosts.put(MacAddress.parse(member), vlan);
        default -> all.trunks.add(new Trunk(SettingLine.parsePortRef(member), vlan));
      }
    }
    return all;
  }
}
