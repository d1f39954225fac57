package io.vantage.apps.router;

import static io.vantage.apps.router.RouterApp.MAC;

import io.vantage.apps.support.Tracking;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Computes the rules for source NAT and port forwarding (ADR 56). */
record NatRules(List<Subnet> subnets, List<PortForward> forwards) {
  /**
   * Marks a reply that has passed NAT. While a packet is routed, the register holds its next hop.
   */
  private static final Field IS_TRANSLATED = Field.REG12;

  private static final int NAT_PRIORITY = TableLayout.ROUTER_PRIORITY + 3;
  private static final Purpose PURPOSE = Purpose.internal("NAT");
  private static final int FIRST_TABLE = Stage.ACCESS.ordinal();
  private static final int CHECK_TABLE = Stage.NAT.ordinal();
  private static final Action MARK_TRANSLATED = new Action.SetField(IS_TRANSLATED.is(1));

  /** Returns the subnet with NAT that a host is in. */
  Optional<Subnet> outsideOf(Host host) {
    return subnets.stream()
        .filter(subnet -> subnet.isOutside() && subnet.contains(host))
        .findFirst();
  }

  /**
   * Returns the rules that restore the destination of replies. They come first, so that the
   * policies see the inside host's address in both directions.
   */
  List<FlowRule> common(DatapathId dpid) {
    return subnets.stream()
        .filter(Subnet::isOutside)
        .map(outside ->
            RouterRules.rule(
                    PURPOSE,
                    new FlowKey(
                        dpid,
                        FIRST_TABLE,
                        TableLayout.NAT_PRIORITY,
                        toGateway(Match.of(MatchField.IPV4), outside)))
                .actions(MARK_TRANSLATED, new Tracking(dpid).translateBack(FIRST_TABLE))
                .build())
        .toList();
  }

  /** Returns the rules for a neighbour on the outside. Only its own switch translates. */
  List<FlowRule> forNeighbour(DatapathId dpid, Host host, Subnet outside) {
    Tracking tracking = new Tracking(dpid);
    List<FlowRule> rules = new ArrayList<>();
    rules.add(
        RouterRules.rule(PURPOSE, openedOutside(dpid, host))
            .actions(tracking.remember(Tracking.Zone.OPENED_OUTSIDE))
            .gotoTable(ReversePaths.TABLE)
            .build());
    if (host.location().dpid().equals(dpid)) {
      rules.addAll(towards(host, outside, tracking));
      for (PortForward forward : forwards) {
        Match requests = toGateway(forward.service(), outside).and(Field.ETH_SRC.is(host.mac()));
        rules.add(
            RouterRules.rule(
                    PURPOSE, new FlowKey(dpid, FIRST_TABLE, TableLayout.NAT_PRIORITY + 1, requests))
                .actions(
                    MARK_TRANSLATED,
                    tracking.translateDestination(
                        forward.server(), forward.serverPort(), FIRST_TABLE))
                .build());
      }
    }
    return rules;
  }

  /** Returns the rules that translate the packets to a neighbour, and send them out. */
  private static List<FlowRule> towards(Host host, Subnet outside, Tracking tracking) {
    MatchField lookedUp = tracking.lookedUpIn(Tracking.Zone.OPENED_OUTSIDE);
    return List.of(
        RouterRules.rule(PURPOSE, translation(host))
            .actions(
                new Action.SetField(IS_TRANSLATED.is(0)),
                tracking.lookUp(Tracking.Zone.OPENED_OUTSIDE, CHECK_TABLE))
            .build(),
        // A reply gets no new translation. It keeps an existing one, or the outside could turn NAT
        // off for a running flow, by sending to its inside address.
        RouterRules.rule(PURPOSE, check(host, 2, lookedUp, Tracking.REPLY))
            .actions(MARK_TRANSLATED, tracking.translateBack(CHECK_TABLE))
            .build(),
        RouterRules.rule(PURPOSE, check(host, 0, lookedUp))
            .actions(tracking.translateSource(outside.gateway(), CHECK_TABLE))
            .build(),
        // The tracker passes on what it cannot translate. That matches none of these rules.
        output(host, Field.IP_SRC.is(IpPrefix.of(outside.gateway()))),
        output(host, IS_TRANSLATED.is(1)),
        output(host, Tracking.REPLY));
  }

  private static FlowRule output(Host host, MatchField condition) {
    return RouterRules.rule(PURPOSE, check(host, 1, condition))
        .output(host.location().port())
        .build();
  }

  private static FlowKey check(Host host, int precedence, MatchField... conditions) {
    FlowKey translation = translation(host);
    return new FlowKey(
        translation.dpid(),
        CHECK_TABLE,
        translation.priority() + precedence,
        translation.match().and(conditions));
  }

  private static Match toGateway(Match packets, Subnet outside) {
    return packets.and(
        Field.ETH_DST.is(MAC), Field.IP_DST.is(IpPrefix.of(outside.gateway())), Tracking.UNTRACKED);
  }

  /**
   * Returns the key of the rule that translates the packets to a neighbour on the outside. It is on
   * that neighbour's switch, because the replies arrive there whatever links have failed.
   */
  static FlowKey translation(Host host) {
    return natKey(
        host.location().dpid(), host, Field.ETH_SRC.is(MAC), Field.ETH_DST.is(host.mac()));
  }

  /** Returns the key of the rule for the connections that a neighbour on the outside opens. */
  static FlowKey openedOutside(DatapathId dpid, Host host) {
    return natKey(
        dpid, host, Field.ETH_SRC.is(host.mac()), Field.ETH_DST.is(MAC), IS_TRANSLATED.is(0));
  }

  private static FlowKey natKey(DatapathId dpid, Host host, MatchField... match) {
    return new FlowKey(
        dpid,
        Stage.DESTINATIONS.ordinal(),
        NAT_PRIORITY,
        Match.of(Field.VLAN_VID.is(host.vlan()), MatchField.IPV4).and(match));
  }
}
