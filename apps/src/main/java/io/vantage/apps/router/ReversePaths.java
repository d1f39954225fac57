package io.vantage.apps.router;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.vantage.apps.support.Neighbours;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.layout.Stage;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Computes the rules against spoofed source addresses. As with Linux's {@code rp_filter}, a packet
 * must come from the subnet to which its reply would be routed (RFC 3704, section 2.2). The VLAN
 * shows where a packet comes from. If several subnets share a VLAN, the known addresses of the
 * sending host do. Immutable.
 */
final class ReversePaths {
  static final int TABLE = Stage.REVERSE_PATHS.ordinal();

  /**
   * With more routes, a subnet with a next hop may send from any address outside the other subnets.
   * That saves rules, and routes from BGP are often asymmetric anyway.
   */
  private static final int MAX_CHECKED_ROUTES = 256;

  /** Packets from or to these addresses never leave their link (RFC 1812, section 5.3.7). */
  private static final List<IpPrefix> MARTIANS =
      Stream.of(
              "0.0.0.0/8",
              "127.0.0.0/8",
              "169.254.0.0/16",
              "224.0.0.0/4",
              "255.255.255.255",
              "::/127",
              "fe80::/10",
              "ff00::/8")
          .map(IpPrefix::parse)
          .toList();

  /** A priority above those of all prefixes. */
  private static final int MARTIAN = 300;

  private static final Purpose SPOOFED =
      Purpose.rejection(
          "the router drops it as spoofed, because its source address is not routed to the sender's subnet");
  private static final Purpose LINK_LOCAL = Purpose.internal("packets that must not be routed");

  private final List<Subnet> subnets;

  /**
   * The source addresses that each subnet may use, unless a longer prefix belongs to another one.
   */
  private final SetMultimap<Subnet, IpPrefix> sources = LinkedHashMultimap.create();

  ReversePaths(RoutingTable table) {
    subnets = table.subnets();
    subnets.forEach(subnet -> sources.put(subnet, subnet.prefix()));
    if (table.routes().size() <= MAX_CHECKED_ROUTES) {
      table
          .routes()
          .forEach(route ->
              route
                  .nextHops()
                  .forEach(via ->
                      table
                          .subnetOfNeighbour(via)
                          .ifPresent(subnet -> sources.put(subnet, route.prefix()))));
    } else {
      table
          .nextHops()
          .forEach(via ->
              table
                  .subnetOfNeighbour(via)
                  .ifPresent(subnet -> sources.put(subnet, new IpPrefix(via, 0))));
    }
  }

  /**
   * Returns the rules that do not depend on hosts. A packet that fails the check goes to the
   * controller, because its sender may just not be known yet.
   */
  List<FlowRule> common(DatapathId dpid) {
    List<FlowRule> rules = new ArrayList<>();
    rules.add(RouterRules.toController(SPOOFED, new FlowKey(dpid, TABLE, 0, Match.ANY)));
    Stream.concat(
            MARTIANS.stream().flatMap(prefix -> Stream.of(from(prefix), RouterRules.to(prefix))),
            subnets.stream().map(subnet -> from(IpPrefix.of(subnet.gateway()))))
        .forEach(match ->
            rules.add(
                RouterRules.rule(LINK_LOCAL, new FlowKey(dpid, TABLE, MARTIAN, match)).build()));
    // The access list lets neighbour discovery pass, so it must stay on its link too.
    Neighbours.DISCOVERY.forEach(match ->
        rules.add(RouterRules.rule(LINK_LOCAL, new FlowKey(dpid, TABLE, MARTIAN, match)).build()));
    for (Subnet subnet : subnets) {
      // Neighbour advertisements and pings to the router itself may have link-local addresses.
      subnet.ownAddresses().stream()
          .filter(Inet6Address.class::isInstance)
          .map(own -> RouterRules.to(IpPrefix.of(own)))
          .forEach(toRouter -> rules.add(pass(new FlowKey(dpid, TABLE, MARTIAN + 1, toRouter))));
    }
    sources.forEach((subnet, prefix) -> {
      rules.add(
          RouterRules.toController(
              SPOOFED, new FlowKey(dpid, TABLE, 2 * prefix.length() + 1, from(prefix))));
      if (!sharesVlan(subnet)) {
        rules.add(pass(key(dpid, prefix, Field.VLAN_VID.is(subnet.vlan()))));
      }
    });
    return rules;
  }

  /** Returns the rules that admit a host's packets at its switch. */
  List<FlowRule> forSender(Host host) {
    return subnets.stream()
        .filter(subnet -> subnet.contains(host) && sharesVlan(subnet))
        .flatMap(subnet -> sources.get(subnet).stream())
        .distinct()
        .map(prefix -> pass(key(host, prefix)))
        .toList();
  }

  /** Returns the key of the rule that would let a host use a source address, if any host may. */
  Optional<FlowKey> keyFor(Host sender, InetAddress source) {
    return sources.values().stream()
        .filter(prefix -> prefix.contains(source))
        .max(Comparator.comparingInt(IpPrefix::length))
        .map(prefix -> key(sender, prefix));
  }

  private boolean sharesVlan(Subnet subnet) {
    return subnets.stream()
        .anyMatch(other ->
            !other.equals(subnet)
                && other.vlan() == subnet.vlan()
                && other.prefix().isV4() == subnet.prefix().isV4());
  }

  private static FlowKey key(Host host, IpPrefix prefix) {
    return key(
        host.location().dpid(),
        prefix,
        Field.VLAN_VID.is(host.vlan()),
        Field.ETH_SRC.is(host.mac()));
  }

  private static FlowKey key(DatapathId dpid, IpPrefix prefix, MatchField... sender) {
    return new FlowKey(dpid, TABLE, 2 * prefix.length() + 2, from(prefix).and(sender));
  }

  private static FlowRule pass(FlowKey key) {
    return RouterRules.rule(Purpose.internal("plausible source address"), key)
        .gotoTable(RouterRules.ROUTE_TABLE)
        .build();
  }

  private static Match from(IpPrefix prefix) {
    return Match.of(RouterRules.family(prefix.address()), Field.IP_SRC.is(prefix));
  }
}
