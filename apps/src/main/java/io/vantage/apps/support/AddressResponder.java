package io.vantage.apps.support;

import io.vantage.apps.facts.VirtualAddress;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.Payload;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FieldSlice;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.northbound.DesiredRules;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the rules with which a switch answers for an address that no host has, such as a
 * gateway's. They need a switch that {@linkplain SwitchInfo#hasOvsExtensions has the actions of
 * Open vSwitch}.
 *
 * @param vlan the VLAN of the askers, or 0 for untagged frames
 */
public record AddressResponder(MacAddress mac, InetAddress address, int vlan) {
  private static final int PRIORITY = TableLayout.ROUTER_PRIORITY + 2;
  private static final int SOLICITATION = 135;

  /** Returns the fact that the owner of the rules must publish. */
  public VirtualAddress fact() {
    return new VirtualAddress(mac, address, vlan);
  }

  private Purpose purpose() {
    return Purpose.internal("answer for " + IpPrefix.of(address));
  }

  public List<FlowRule> rules(SwitchInfo sw) {
    IpPrefix own = IpPrefix.of(address);
    if (own.isV4()) {
      return List.of(
          answer(
              sw,
              Match.of(MatchField.ARP, Field.ARP_OP.is(Payload.Arp.REQUEST), Field.ARP_TPA.is(own)),
              new Action.SetField(Field.ARP_OP.is(Payload.Arp.REPLY)),
              move(Field.ARP_SHA, Field.ARP_THA),
              move(Field.ARP_SPA, Field.ARP_TPA),
              new Action.SetField(Field.ARP_SHA.is(mac)),
              new Action.SetField(Field.ARP_SPA.is(own))));
    }
    // The kernel's datapath cannot turn a solicitation into an advertisement. So the switch
    // solicits the asker in return, which also teaches it the MAC address (RFC 4861, section
    // 7.2.3). A running controller adds the advertisement.
    Match asking =
        Match.of(
            MatchField.IPV6,
            MatchField.ICMPV6,
            Field.ICMPV6_TYPE.is(SOLICITATION),
            Field.IPV6_ND_TARGET.is(own));
    Match checkingForDuplicate = asking.and(Field.IPV6_SRC.parse("::"), Field.VLAN_VID.is(vlan));
    return List.of(
        answer(
            sw,
            asking,
            new Action.Output(PortNumbers.CONTROLLER),
            move(Field.IPV6_SRC, Field.IPV6_DST),
            move(Field.IPV6_SRC, Field.IPV6_ND_TARGET),
            new Action.SetField(Field.IPV6_SRC.is(own)),
            new Action.SetField(Field.IPV6_ND_SLL.is(mac))),
        DesiredRules.rule(sw, Stage.DESTINATIONS, PRIORITY + 1, checkingForDuplicate, purpose())
            .build());
  }

  private FlowRule answer(SwitchInfo sw, Match question, Action... rewrite) {
    List<Action> actions = new ArrayList<>(List.of(rewrite));
    actions.add(move(Field.ETH_SRC, Field.ETH_DST));
    actions.add(new Action.SetField(Field.ETH_SRC.is(mac)));
    if (vlan == 0) {
      actions.add(new Action.Output(PortNumbers.IN_PORT));
    } else {
      // The tag may be that of a segment, which only an ordinary output removes.
      actions.add(new Action.SetField(Field.IN_PORT.is(PortNumbers.CONTROLLER)));
      actions.add(new Action.Resubmit(sw.table(Stage.DESTINATIONS)));
    }
    return DesiredRules.rule(
            sw, Stage.DESTINATIONS, PRIORITY, question.and(Field.VLAN_VID.is(vlan)), purpose())
        .actions(actions)
        .build();
  }

  private static Action move(Field from, Field to) {
    return new Action.Move(FieldSlice.of(from), FieldSlice.of(to));
  }
}
