package io.vantage.apps.acl;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.vantage.apps.policy.NamedHosts;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.support.Neighbours;
import io.vantage.apps.support.RouterLayout;
import io.vantage.apps.support.Tracking;
import io.vantage.apps.support.Tracking.Zone;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.DesiredRules;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Computes the flow rules of an access list on one switch. Runs on the app's thread. */
record AclRules(NetworkView view, SwitchInfo sw, List<AccessRule> rules, NamedHosts hosts) {
  private static final int TRACK = TableLayout.TRACKING_PRIORITY;

  /** The priority of the rules for packets to which the list does not apply. */
  static final int EXEMPT = TRACK + 2;

  private static final MatchField TO_ROUTER = Field.ETH_DST.is(RouterLayout.MAC);
  private static final MatchField FROM_ROUTER = Field.ETH_SRC.is(RouterLayout.MAC);

  DesiredRules all() {
    Set<FlowRule> all = new LinkedHashSet<>(lines().rules(view));
    if (isStateful()) {
      Stream.of(MatchField.IPV4, MatchField.IPV6)
          .flatMap(family -> trackingRules(Match.of(family)))
          .forEach(rule -> all.add(rule.build()));
    } else if (denies() && sw.supportsPolicyTables() && hosts.hasRouter()) {
      // The first switch has checked these. Now they have the MAC address of their next hop, which
      // is not their receiver.
      fromLinks().forEach(link -> all.add(pass(EXEMPT, Match.of(link, FROM_ROUTER)).build()));
    }
    if (sw.supportsPolicyTables() && (isStateful() || dropsNeighbourDiscovery(all))) {
      Neighbours.DISCOVERY.forEach(match -> all.add(pass(EXEMPT, match).build()));
    }
    if (sw.canResubmit()) {
      all.addAll(new ReceiverRules(view, sw, rules, hosts).all());
    }
    return DesiredRules.of(List.copyOf(all));
  }

  private static boolean dropsNeighbourDiscovery(Set<FlowRule> flows) {
    return flows.stream()
        .filter(flow -> flow.actions().isEmpty() && flow.gotoTable().isEmpty())
        .filter(flow -> flow.match().get(Field.METADATA).isEmpty()) // not a fragment rule
        .anyMatch(flow -> Neighbours.DISCOVERY.stream().anyMatch(flow.match()::overlaps));
  }

  private boolean isStateful() {
    return sw.tracksConnections() && rules.stream().anyMatch(AccessRule::onlyReplies);
  }

  private boolean denies() {
    return !rules.stream().allMatch(AccessRule::allow);
  }

  /**
   * Returns the rules that look up the connections of packets from hosts, and remember those of
   * allowed packets.
   */
  private Stream<FlowRule.Builder> trackingRules(Match ip) {
    return Streams.concat(
        fromLinks().map(link -> pass(EXEMPT, ip.and(link)).actions(Tracking.REMEMBER)),
        Stream.of(lookUp(TRACK, ip, Zone.ALLOWED), pass(1, ip).actions(Tracking.REMEMBER)),
        remember(EXEMPT, ip, List.of(Zone.ALLOWED)),
        hosts.hasRouter() ? routedTrackingRules(ip) : Stream.empty());
  }

  /**
   * A packet to the router is a reply only if the router has passed its request. Otherwise, a host
   * could open the firewall by sending itself a request in the name of another subnet.
   */
  private Stream<FlowRule.Builder> routedTrackingRules(Match ip) {
    return Streams.concat(
        Stream.of(lookUp(TRACK + 1, ip.and(TO_ROUTER), Zone.ROUTED)),
        remember(EXEMPT + 3, ip.and(FROM_ROUTER), List.of(Zone.ALLOWED, Zone.ROUTED)),
        view.topology().portsOf(sw.id()).stream()
            .filter(port -> !view.topology().hasLinkTo(port.connectPoint()))
            .map(
                port ->
                    rule(
                        Stage.ACCESS,
                        TableLayout.EVASION_PRIORITY,
                        Match.of(Field.IN_PORT.is(port.number()), FROM_ROUTER))));
  }

  private FlowRule.Builder lookUp(int priority, Match packets, Zone zone) {
    return rule(Stage.ACCESS, priority, packets.and(Tracking.UNTRACKED))
        .actions(new Tracking(sw.id()).lookUp(zone, sw.table(Stage.ACCESS)));
  }

  /**
   * Returns rules at three priorities. Only a SYN opens a TCP connection, because a later packet
   * does not show which side has opened it.
   */
  private Stream<FlowRule.Builder> remember(int priority, Match packets, List<Zone> zones) {
    Tracking tracking = new Tracking(sw.id());
    List<Action> open = Lists.transform(zones, tracking::remember);
    Match tcp = packets.and(MatchField.TCP);
    return Stream.of(
        rule(Stage.CONNECTIONS, priority + 2, tcp.and(Field.TCP_FLAGS.parse("+syn-ack")))
            .actions(open),
        rule(Stage.CONNECTIONS, priority + 1, tcp)
            .actions(Lists.transform(zones, tracking::refresh)),
        rule(Stage.CONNECTIONS, priority, packets).actions(open));
  }

  /** Selects the ports whose packets have passed another switch of ours. */
  private Stream<MatchField> fromLinks() {
    Topology topology = view.topology();
    return topology.linksTo(sw.id()).stream()
        .filter(
            link ->
                topology.portAndNeighbours(link.to()).stream()
                    .allMatch(port -> topology.hostsAt(port).isEmpty()))
        .map(link -> Field.IN_PORT.is(link.to().port()));
  }

  private FlowRule.Builder pass(int priority, Match match) {
    return rule(Stage.ACCESS, priority, match).gotoTable(sw.tableAfter(Stage.ACCESS));
  }

  private FlowRule.Builder rule(Stage stage, int priority, Match match) {
    return DesiredRules.rule(sw, stage, priority, match, Acl.NAME);
  }

  private RuleList lines() {
    List<Action> onAllow = isStateful() ? List.of(Tracking.REMEMBER) : List.of();
    RuleList list = new RuleList(sw, Stage.ACCESS, Acl.NAME);
    List<List<Match>> matches = rules.stream().map(rule -> rule.matches(sw, hosts)).toList();
    for (int index = 0; index < rules.size(); index++) {
      AccessRule rule = rules.get(index);
      if (!rule.allow()) {
        list.add(rule.cookie(), matches.get(index), drop -> {});
      } else if (sw.supportsPolicyTables()) {
        list.add(
            rule.cookie(),
            matches.get(index),
            pass -> pass.actions(onAllow).gotoTable(sw.tableAfter(Stage.ACCESS)));
      } else {
        List<Match> denied =
            IntStream.range(index, rules.size())
                .filter(later -> !rules.get(later).allow())
                .boxed()
                .flatMap(later -> matches.get(later).stream())
                .toList();
        List<Match> exceptions =
            matches.get(index).stream()
                .filter(match -> denied.stream().anyMatch(match::overlaps))
                .toList();
        list.add(rule.cookie(), exceptions, pass -> pass.output(PortNumbers.CONTROLLER));
      }
    }
    if (denies()) {
      list.dropDoubleTags();
    }
    return list;
  }
}
