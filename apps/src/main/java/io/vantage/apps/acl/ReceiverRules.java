package io.vantage.apps.acl;

import io.vantage.apps.policy.Endpoint;
import io.vantage.apps.policy.NamedHosts;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.support.ForwardingLayout;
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
import io.vantage.network.NetworkView;
import io.vantage.northbound.DesiredRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stops broadcasts and multicasts from reaching the hosts that the access list protects. Such a
 * frame does not name its receivers, so the list is applied once more at their ports, as if the
 * frame were addressed to the hosts there. The app "forwarding" sends its floods through these
 * rules, and {@link ReceiverGuard} applies them to packet-outs.
 */
record ReceiverRules(NetworkView view, SwitchInfo sw, List<AccessRule> rules, NamedHosts hosts) {
  /** All multicast addresses, and the two broadcast addresses of IPv4. */
  private static final List<IpPrefix> MULTICAST_AND_BROADCAST =
      List.of(IpPrefix.parse("224.0.0.0/3"), IpPrefix.parse("0.0.0.0"), IpPrefix.parse("ff00::/8"));

  List<FlowRule> all() {
    List<Endpoint> denied = rules.stream().flatMap(AccessRule::deniedReceivers).distinct().toList();
    List<ConnectPoint> portsWithDeniedReceivers =
        view.topology().portsOf(sw.id()).stream()
            .map(Port::connectPoint)
            .filter(port -> !view.topology().hasLinkFrom(port))
            .filter(port -> denied.stream().anyMatch(to -> hostsAt(port).anyMatch(to::includes)))
            .toList();
    RuleList list = new RuleList(sw, Stage.RECEIVERS, Acl.NAME);
    for (AccessRule rule : rules) {
      list.add(
          rule.cookie(),
          portsWithDeniedReceivers.stream().flatMap(port -> matches(rule, port)).toList(),
          flow -> {
            if (rule.allow()) {
              flow.output(ForwardingLayout.guardedPort(flow.build()).orElseThrow());
            }
          });
    }
    List<FlowRule> all = new ArrayList<>(list.rules(view));
    for (ConnectPoint port : portsWithDeniedReceivers) {
      Neighbours.DISCOVERY.forEach(
          match ->
              all.add(
                  ruleAboveTheList(Stage.RECEIVERS, match.and(Field.IN_PORT.is(port.port())))
                      .output(port.port())
                      .build()));
    }
    portsWithDeniedReceivers.stream()
        .flatMap(this::hostsAt)
        .filter(host -> denied.stream().anyMatch(to -> !to.isHost() && to.includes(host)))
        .forEach(
            host ->
                MULTICAST_AND_BROADCAST.forEach(groups -> all.add(dropInFramesTo(host, groups))));
    return all;
  }

  private Stream<Match> matches(AccessRule rule, ConnectPoint port) {
    return rule.traffic().directions().stream()
        .flatMap(
            direction ->
                destinationAt(port, direction.dst(), rule)
                    .map(to -> direction.between(direction.src(), to))
                    .stream())
        .flatMap(direction -> direction.matches(hosts, /* strict= */ rule.allow()).stream())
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
        .filter(
            prefix ->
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
        .build();
  }

  private FlowRule.Builder ruleAboveTheList(Stage stage, Match match) {
    return DesiredRules.rule(sw, stage, AclRules.EXEMPT + 1, match, Acl.NAME);
  }

  private Stream<Host> hostsAt(ConnectPoint port) {
    return view.topology().hostsAt(port).stream();
  }
}
