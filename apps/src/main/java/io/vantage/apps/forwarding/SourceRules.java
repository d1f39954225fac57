package io.vantage.apps.forwarding;

import static io.vantage.apps.forwarding.ForwardingLayout.ADDRESS_REQUEST;
import static io.vantage.apps.forwarding.ForwardingLayout.FROM_BLOCKED_LAN;
import static io.vantage.apps.forwarding.ForwardingLayout.FROM_LINK;
import static io.vantage.apps.forwarding.ForwardingLayout.KNOWN_ADDRESS;
import static io.vantage.apps.forwarding.ForwardingLayout.KNOWN_SOURCE;
import static io.vantage.apps.forwarding.ForwardingLayout.PROBES;
import static io.vantage.apps.forwarding.ForwardingLayout.UNKNOWN_ADDRESS;
import static io.vantage.apps.forwarding.ForwardingLayout.UNKNOWN_SOURCE;

import io.vantage.apps.facts.VirtualAddress;
import io.vantage.apps.forwarding.plan.ForwardingPlan;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.PacketKind;
import io.vantage.path.SpanningTree;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Builds the table of sources of a switch. It sends the controller a copy of each frame that shows
 * something new about a host. The frame itself continues at once, so it never waits for the
 * controller.
 */
record SourceRules(SwitchInfo sw) {
  private static final int MUTE_SECONDS = 5;
  private static final List<String> ROUTABLE_IPV6 = List.of("2000::/3", "fc00::/7");
  private static final MatchField[] SOLICITATION = {
    MatchField.IPV6, MatchField.ICMPV6, Field.ICMPV6_TYPE.is(135)
  };
  private static final MatchField[] ADVERTISEMENT = {
    MatchField.IPV6, MatchField.ICMPV6, Field.ICMPV6_TYPE.is(136)
  };

  /** Returns the rules that do not depend on hosts. */
  List<FlowRule> common(ForwardingPlan plan, Set<VirtualAddress> ofApps) {
    SpanningTree tree = plan.graph.tree;
    List<FlowRule> rules = new ArrayList<>();
    // A probe for a host must not travel on if its port turns out to have a link. This rule also
    // makes all cached flows of Open vSwitch depend on the sender (see ADR 57).
    rules.add(
        rule(PROBES, Match.of(Field.ETH_SRC.is(Frames.CONTROLLER)), "stray probes for hosts")
            .build());
    boolean mayHaveSilentHost = false;
    for (Port port : plan.topology.portsOf(sw.id())) {
      ConnectPoint at = port.connectPoint();
      Match from = Match.of(Field.IN_PORT.is(port.number()));
      if (tree.isBlocked(at)) {
        rules.add(rule(FROM_BLOCKED_LAN, from, "blocked port to an unmanaged switch").build());
      } else if (port.up()
          && plan.topology.awaitedLink(at).isPresent()
          && !tree.ports.contains(at)) {
        mayHaveSilentHost = true;
      } else if (sw.hasAllTables() && plan.isLinkPort(at)) {
        rules.add(pass(tree.shared.contains(at) ? KNOWN_SOURCE : FROM_LINK, from));
      }
    }
    if (sw.hasAllTables() && mayHaveSilentHost) {
      // The port of a failed link gets no floods, so the controller repeats these questions there.
      Match flooded = Match.of(FloodRules.MULTICAST);
      rules.add(copy(ADDRESS_REQUEST, flooded.and(MatchField.ARP)));
      rules.add(copy(ADDRESS_REQUEST, flooded.and(SOLICITATION)));
    }
    if (sw.hasAllTables()) {
      ofApps.forEach(each -> rules.add(pass(FROM_LINK, Match.of(Field.ETH_SRC.is(each.mac())))));
      rules.add(copy(UNKNOWN_SOURCE, Match.ANY));
      rules.add(copy(UNKNOWN_ADDRESS, Match.of(MatchField.ARP)));
      rules.add(copy(UNKNOWN_ADDRESS, Match.of(SOLICITATION)));
      rules.add(copy(UNKNOWN_ADDRESS, Match.of(ADVERTISEMENT)));
    }
    return rules;
  }

  /**
   * Returns the rules that keep what is known about a host from being copied. The claims of an
   * address that several hosts have are still copied, because the router follows the latest one.
   */
  List<FlowRule> of(Host host, Topology topology) {
    if (!sw.hasAllTables() || !host.location().dpid().equals(sw.id())) {
      return List.of();
    }
    Match from = from(host);
    List<FlowRule> rules = new ArrayList<>(List.of(pass(KNOWN_SOURCE, from)));
    for (InetAddress address : host.addresses()) {
      if (topology.hostsWith(address).stream()
          .anyMatch(other -> other.vlan() == host.vlan() && !other.mac().equals(host.mac()))) {
        continue;
      }
      IpPrefix own = IpPrefix.of(address);
      if (own.isV4()) {
        rules.add(pass(KNOWN_ADDRESS, from.and(MatchField.ARP, Field.ARP_SPA.is(own))));
      } else {
        rules.add(pass(KNOWN_ADDRESS, from.and(SOLICITATION).and(Field.IPV6_SRC.is(own))));
        rules.add(pass(KNOWN_ADDRESS, from.and(ADVERTISEMENT).and(Field.IPV6_ND_TARGET.is(own))));
      }
    }
    unknownFamilies(host).forEach(family -> rules.add(copy(UNKNOWN_ADDRESS, family)));
    return rules;
  }

  /**
   * Selects a host's packets of the IP versions in which it has no known address. With static
   * neighbour entries, only these packets show the address. Further addresses are not looked for,
   * because a router sends from any.
   */
  static List<Match> unknownFamilies(Host host) {
    List<Match> packets = new ArrayList<>();
    if (host.addresses().stream().noneMatch(Inet4Address.class::isInstance)) {
      packets.add(from(host).and(MatchField.IPV4));
    }
    if (host.addresses().stream()
        .allMatch(each -> each instanceof Inet4Address || each.isLinkLocalAddress())) {
      ROUTABLE_IPV6.forEach(
          prefix -> packets.add(from(host).and(MatchField.IPV6, Field.IPV6_SRC.parse(prefix))));
    }
    return packets;
  }

  /**
   * Returns an ephemeral rule that stops the copies of some IP packets for a while. A traffic
   * generator, for example, never confirms an address.
   */
  FlowRule mute(Match packets) {
    return pass(KNOWN_ADDRESS, packets).toBuilder().hardTimeoutSeconds(MUTE_SECONDS).build();
  }

  private static Match from(Host host) {
    return Match.of(
        Field.IN_PORT.is(host.location().port()),
        Field.ETH_SRC.is(host.mac()),
        Field.VLAN_VID.is(host.vlan()));
  }

  private FlowRule pass(int priority, Match match) {
    return rule(priority, match, "known sender").gotoTable(sw.tableAfter(Stage.SOURCES)).build();
  }

  private FlowRule copy(int priority, Match match) {
    return pass(priority, match).toBuilder()
        .cookie(PacketKind.COPY_COOKIE)
        .purpose(Purpose.plumbing("learning of hosts"))
        .output(PortNumbers.CONTROLLER)
        .build();
  }

  private FlowRule.Builder rule(int priority, Match match, String purpose) {
    return DesiredRules.rule(sw, Stage.SOURCES, priority, match, Purpose.plumbing(purpose));
  }
}
