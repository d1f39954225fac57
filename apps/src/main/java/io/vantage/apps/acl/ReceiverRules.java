package io.vantage.apps.acl;

import io.vantage.apps.facts.FilteredPort;
import io.vantage.apps.policy.Endpoint;
import io.vantage.apps.policy.Policy;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.support.Neighbours;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.DesiredRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stops flooded frames from reaching the hosts that the access list protects. Such a frame does not
 * name its receivers, so the list is applied once more at their ports, as if the frame were
 * addressed to the hosts there. Each {@link FilteredPort} leads the floods of the switches through
 * these rules, and {@link ReceiverGuard} applies them to packet-outs.
 */
record ReceiverRules(Topology topology, SwitchInfo sw, List<AccessRule> rules, Policy policy) {
  /** All multicast addresses, and the two broadcast addresses of IPv4. */
  private static final List<IpPrefix> MULTICAST_AND_BROADCAST =
      List.of(IpPrefix.parse("224.0.0.0/3"), IpPrefix.parse("0.0.0.0"), IpPrefix.parse("ff00::/8"));

  static Stream<FilteredPort> facts(List<AccessRule> rules, Topology topology) {
    return filtered(topology.ports().values(), denied(rules), topology).map(FilteredPort::new);
  }

  private static List<Endpoint> denied(List<AccessRule> rules) {
    return rules.stream().flatMap(AccessRule::deniedReceivers).distinct().toList();
  }

  private static Stream<ConnectPoint> filtered(
      Collection<Port> ports, List<Endpoint> denied, Topology topology) {
    return ports.stream()
        .map(Port::connectPoint)
        .filter(port -> !topology.hasLinkFrom(port))
        .filter(port ->
            topology.hostsAt(port).stream()
                .anyMatch(host -> denied.stream().anyMatch(to -> to.includes(host))));
  }

  /** Returns whether a rule of this app filters the floods to a port. */
  static boolean isFilter(FlowRule rule) {
    return rule.table() == Stage.RECEIVERS.ordinal() && rule.match().get(Field.IN_PORT).isPresent();
  }

  List<FlowRule> all() {
    List<Endpoint> denied = denied(rules);
    List<ConnectPoint> portsWithDeniedReceivers =
        filtered(topology.portsOf(sw.id()), denied, topology).toList();
    RuleList list = new RuleList(sw, Stage.RECEIVERS, policy);
    for (AccessRule rule : rules) {
      list.add(
          rule.cookie(),
          Purpose.internal("floods for " + policy.purposeOf(rule.cookie()).text()),
          portsWithDeniedReceivers.stream().flatMap(port -> matches(rule, port)).toList(),
          flow -> {
            if (rule.allow()) {
              flow.output(flow.build().match().get(Field.IN_PORT).orElseThrow().number());
            }
          });
    }
    List<FlowRule> all = new ArrayList<>(list.rules());
    for (ConnectPoint port : portsWithDeniedReceivers) {
      hostsAt(port)
          .map(Host::mac)
          .distinct()
          .forEach(mac ->
              all.add(
                  ruleAboveTheList(
                          Stage.RECEIVERS,
                          Match.of(Field.IN_PORT.is(port.port()), Field.ETH_DST.is(mac)))
                      .purpose(Purpose.plumbing("flooded frames that name their receiver"))
                      .output(port.port())
                      .build()));
      Neighbours.DISCOVERY.forEach(match ->
          all.add(
              ruleAboveTheList(Stage.RECEIVERS, match.and(Field.IN_PORT.is(port.port())))
                  .output(port.port())
                  .build()));
    }
    portsWithDeniedReceivers.stream()
        .flatMap(this::hostsAt)
        .filter(host -> denied.stream().anyMatch(to -> !to.isHost() && to.includes(host)))
        .forEach(host ->
            MULTICAST_AND_BROADCAST.forEach(groups -> all.add(dropInFramesTo(host, groups))));
    return all;
  }

  private Stream<Match> matches(AccessRule rule, ConnectPoint port) {
    return rule.traffic().directions().stream()
        .flatMap(direction ->
            destinationAt(port, direction.dst(), rule)
                .map(to -> direction.between(direction.src(), to))
                .stream())
        .flatMap(direction -> direction.matches(policy.hosts, /* strict= */ rule.allow()).stream())
        .distinct()
        .map(match -> match.and(Field.IN_PORT.is(port.port())));
  }

  /**
   * Returns the destinations to which a rule applies at a port. A denial that names no receiver, or
   * a group, has already been applied where the frame entered the network.
   */
  private Optional<Endpoint> destinationAt(ConnectPoint port, Endpoint to, AccessRule rule) {
    if (rule.onlyReplies() || (!rule.allow() && to.equals(Endpoint.ANY))) {
      return Optional.empty();
    }
    if (rule.allow()
        ? hostsAt(port).allMatch(to::includes)
        : hostsAt(port).anyMatch(to::includes)) {
      return Optional.of(to.anyAddressOfSameVersion());
    }
    return to.prefix()
        .filter(prefix ->
            rule.allow()
                && MULTICAST_AND_BROADCAST.stream()
                    .anyMatch(groups -> groups.contains(prefix.address())))
        .map(Endpoint::of);
  }

  /**
   * Drops IP multicasts that are sent to a host's own MAC address. They are not flooded, so they
   * would evade a rule that denies the host's prefix.
   */
  private FlowRule dropInFramesTo(Host host, IpPrefix groups) {
    return ruleAboveTheList(
            Stage.ACCESS,
            Match.of(
                Field.ETH_DST.is(host.mac()),
                groups.isV4() ? MatchField.IPV4 : MatchField.IPV6,
                Field.IP_DST.is(groups)))
        .purpose(Purpose.internal("IP multicasts in frames to " + host.mac()))
        .build();
  }

  private FlowRule.Builder ruleAboveTheList(Stage stage, Match match) {
    return DesiredRules.rule(sw, stage, AclRules.EXEMPT + 1, match, AclRules.DISCOVERY);
  }

  private Stream<Host> hostsAt(ConnectPoint port) {
    return topology.hostsAt(port).stream();
  }
}
