package io.vantage.apps.acl;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.vantage.apps.policy.NormalPort;
import io.vantage.apps.policy.Policy;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.support.Neighbours;
import io.vantage.apps.support.Tracking;
import io.vantage.apps.support.Tracking.Zone;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.FragmentLabel;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.network.PolicyRegister;
import io.vantage.network.PolicyRegister.Flag;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.DesiredRules;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Computes the flow rules of an access list on one switch. Runs on the app's thread. */
record AclRules(
    Topology topology,
    SwitchInfo sw,
    List<AccessRule> rules,
    Policy policy,
    NormalPort normalPort) {
  private static final int TRACK = TableLayout.TRACKING_PRIORITY;

  /** The priority of the rules for packets to which the list does not apply. */
  static final int EXEMPT = TRACK + 2;

  private static final Purpose TRACKING = Purpose.plumbing("connection tracking for 'allow reply'");
  private static final Purpose DISCOVERY =
      Purpose.plumbing("neighbour discovery, which the firewall always allows");

  DesiredRules all() {
    if (!sw.hasOvsExtensions()) {
      return denies() ? Policy.block(sw, Stage.ACCESS, Acl.NAME) : DesiredRules.NOTHING;
    }
    Optional<MatchField> routed = policy.hosts.gatewayMac().map(Field.ETH_SRC::is);
    Set<FlowRule> all = new LinkedHashSet<>(lines().rules());
    if (isStateful()) {
      Stream.of(MatchField.IPV4, MatchField.IPV6)
          .flatMap(family -> trackingRules(Match.of(family)))
          .forEach(rule -> all.add(rule.build()));
    } else if (denies() && routed.isPresent()) {
      // The first switch has checked these. Now they have the MAC address of their next hop, which
      // is not their receiver.
      fromLinks()
          .forEach(link ->
              all.add(
                  pass(EXEMPT, Match.of(link, routed.get()))
                      .purpose(
                          Purpose.plumbing("routed packets that their first switch has checked"))
                      .build()));
    }
    if (isStateful() || dropsNeighbourDiscovery(all)) {
      Neighbours.DISCOVERY.forEach(
          match -> all.add(pass(EXEMPT, match).purpose(DISCOVERY).build()));
    }
    if (denies() && sw.hasAppTables()) {
      all.addAll(new ReceiverRules(topology, sw, rules, policy, normalPort).all());
    }
    return DesiredRules.of(List.copyOf(all));
  }

  private static boolean dropsNeighbourDiscovery(Set<FlowRule> flows) {
    return flows.stream()
        .filter(FlowRule::drops)
        .filter(flow -> flow.match().get(Field.METADATA).isEmpty()) // not a fragment rule
        .anyMatch(flow -> Neighbours.DISCOVERY.stream().anyMatch(flow.match()::overlaps));
  }

  private boolean isStateful() {
    return rules.stream().anyMatch(AccessRule::onlyReplies);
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
        // A rule may have changed the destination since the first switch. Fragments have no label
        // here.
        fromLinks()
            .map(link ->
                pass(EXEMPT + 1, ip.and(link, Field.IP_FRAG.parse("no")))
                    .actions(Flag.UNCHECKED.set(true), Tracking.REMEMBER)),
        Stream.of(lookUp(TRACK, ip, Zone.ALLOWED), pass(1, ip).actions(Tracking.REMEMBER)),
        remember(EXEMPT, ip, List.of(Zone.ALLOWED)),
        rememberFragments(ip),
        policy.hosts.gatewayMac().stream().flatMap(gateway -> routedTrackingRules(ip, gateway)));
  }

  /**
   * A packet to the router is a reply only if the router has passed its request. Otherwise, a host
   * could open the firewall by sending itself a request in the name of another subnet.
   */
  private Stream<FlowRule.Builder> routedTrackingRules(Match ip, MacAddress gateway) {
    MatchField routed = Field.ETH_SRC.is(gateway);
    return Streams.concat(
        Stream.of(lookUp(TRACK + 1, ip.and(Field.ETH_DST.is(gateway)), Zone.ROUTED)),
        remember(EXEMPT + 3, ip.and(routed), List.of(Zone.ALLOWED, Zone.ROUTED)),
        topology.portsOf(sw.id()).stream()
            .filter(port ->
                !topology.hasLinkTo(port.connectPoint())
                    && !topology.isLinkDownAt(port.connectPoint()))
            .map(port ->
                rule(
                        Stage.ACCESS,
                        TableLayout.EVASION_PRIORITY,
                        Match.of(Field.IN_PORT.is(port.number()), routed))
                    .purpose(Purpose.internal("hosts that spoof a gateway's MAC address"))));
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

  /**
   * The userspace datapath collects fragments in the connection tracker, and then gives all of them
   * the remaining actions of the last one. So labelled fragments of UDP start anew afterwards,
   * because a rule may rewrite the port that only the first one has.
   */
  private Stream<FlowRule.Builder> rememberFragments(Match ip) {
    Tracking tracking = new Tracking(sw.id());
    Match tracked =
        ip.and(FragmentLabel.matching(ip.and(MatchField.UDP)), tracking.lookedUpIn(Zone.ALLOWED));
    return Stream.of(
        rule(Stage.CONNECTIONS, EXEMPT + 6, tracked)
            .actions(
                Flag.LOOKED_UP.set(true),
                tracking.remember(Zone.ALLOWED, sw.table(Stage.CONNECTIONS)),
                new Action.Exit()),
        rule(
                Stage.CONNECTIONS,
                EXEMPT + 7,
                tracked.and(PolicyRegister.has(Flag.LOOKED_UP, true).field()))
            .actions(
                Flag.LOOKED_UP.set(false),
                new Action.ClearConntrack(),
                new Action.Resubmit(sw.tableAfter(Stage.ACCESS))));
  }

  /** Selects the ports whose packets have passed another switch of ours. */
  private Stream<MatchField> fromLinks() {

    return Stream.concat(
            topology.linksTo(sw.id()).stream().map(Link::to),
            topology.failedLinksFrom(sw.id()).stream()
                .map(Link::from)
                .filter(topology::isLinkDownAt))
        .filter(end ->
            topology.portAndNeighbours(end).stream()
                .allMatch(port -> topology.hostsAt(port).isEmpty()))
        .map(end -> Field.IN_PORT.is(end.port()));
  }

  private FlowRule.Builder pass(int priority, Match match) {
    return rule(Stage.ACCESS, priority, match).gotoTable(sw.tableAfter(Stage.ACCESS));
  }

  private FlowRule.Builder rule(Stage stage, int priority, Match match) {
    return DesiredRules.rule(sw, stage, priority, match, TRACKING);
  }

  private RuleList lines() {
    List<Action> onAllow = isStateful() ? List.of(Tracking.REMEMBER) : List.of();
    RuleList list = new RuleList(sw, Stage.ACCESS, policy);
    for (AccessRule rule : rules) {
      list.add(
          rule.cookie(),
          policy.purposeOf(rule.cookie()),
          rule.matches(policy.hosts),
          flow -> {
            if (rule.allow()) {
              flow.actions(onAllow).gotoTable(sw.tableAfter(Stage.ACCESS));
            }
          });
    }
    if (denies()) {
      list.dropDoubleTags();
    }
    return list;
  }
}
