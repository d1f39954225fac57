package io.vantage.openflow.protocol;

import io.vantage.model.DatapathId;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.MatchField;
import java.util.ArrayList;
import java.util.List;

/**
 * Rules that between them use every match field, action and instruction, each valid on a switch.
 */
public final class SampleRules {
  private static final MacAddress MAC = MacAddress.parse("02:00:00:00:00:01");
  private static final MacAddress MASK = MacAddress.parse("ff:ff:ff:00:00:00");
  private static final MatchField IPV4 = MatchField.IPV4;
  private static final MatchField IPV6 = MatchField.IPV6;
  private static final MatchField TCP = Field.IP_PROTO.is(6);
  private static final MatchField UDP = Field.IP_PROTO.is(17);

  /** Allowed by OpenFlow 1.3; Open vSwitch has only 16 bits for ordinary ports. */
  private static final int LARGE_PORT = 0x12345;

  private SampleRules() {}

  public static boolean hasLargePort(FlowRule rule) {
    return rule.match().fields().contains(Field.IN_PORT.is(LARGE_PORT))
        || rule.actions().contains(out(LARGE_PORT));
  }

  /** All of OpenFlow 1.3, with distinct keys; groups 1 and meters 1 must exist on the switch. */
  public static List<FlowRule> ofVersion13(DatapathId dpid) {
    List<FlowRule> rules = new ArrayList<>(ofVersion10(dpid));
    int number = 1000;
    for (MatchField[] match : matchesOfVersion13()) {
      rules.add(rule(dpid, number++).match(match).output(2).build());
    }
    for (List<Action> actions : actionsOfVersion13()) {
      rules.add(rule(dpid, number++).match(IPV4, TCP).actions(actions).build());
    }
    Action setV6 = new Action.SetField(Field.IP_SRC.is(IpPrefix.parse("2001:db8::1")));
    rules.add(rule(dpid, number++).match(IPV6).actions(setV6, out(2)).build());
    Action setArp = new Action.SetField(Field.ARP_TPA.is(IpPrefix.parse("10.0.0.9")));
    rules.add(rule(dpid, number++).match(MatchField.ARP).actions(setArp, out(2)).build());
    rules.add(rule(dpid, number++).table(1).gotoTable(3).output(2).build());
    rules.add(rule(dpid, number++).gotoTable(200).build());
    rules.add(rule(dpid, number++).meter(1).output(1).build());
    rules.add(rule(dpid, number).table(0).priority(0).output(PortNumbers.CONTROLLER).build());
    return rules;
  }

  /** What OpenFlow 1.0 has too. */
  public static List<FlowRule> ofVersion10(DatapathId dpid) {
    List<FlowRule> rules = new ArrayList<>();
    int number = 100;
    for (MatchField[] match : matchesOfVersion10()) {
      rules.add(rule(dpid, number++).match(match).output(2).build());
    }
    for (List<Action> actions : actionsOfVersion10()) {
      rules.add(rule(dpid, number++).match(IPV4, TCP).actions(actions).build());
    }
    rules.add(rule(dpid, number++).build());
    rules.add(rule(dpid, number++).idleTimeoutSeconds(300).hardTimeoutSeconds(65535).build());
    rules.add(rule(dpid, number++).cookie(0xfedc_ba98_7654_3210L).output(1).build());
    rules.add(rule(dpid, number).priority(65535).output(1).build());
    return rules;
  }

  private static FlowRule.Builder rule(DatapathId dpid, int number) {
    return FlowRule.on(dpid)
        .table(0)
        .priority(number)
        .cookie(0x5641_0000_0000_0000L | number)
        .owner("");
  }

  private static Action.Output out(int port) {
    return new Action.Output(port);
  }

  private static List<MatchField[]> matchesOfVersion10() {
    return List.of(
        fields(Field.IN_PORT.is(1)),
        fields(Field.IN_PORT.is(PortNumbers.LOCAL)),
        fields(Field.ETH_DST.is(MAC), Field.ETH_SRC.is(MAC)),
        fields(MatchField.LLDP),
        fields(Field.VLAN_VID.is(7), Field.VLAN_PCP.is(3)),
        fields(MatchField.UNTAGGED),
        fields(
            IPV4,
            Field.IP_SRC.is(IpPrefix.parse("10.1.2.3")),
            Field.IP_DST.is(IpPrefix.parse("10.0.0.0/8"))),
        fields(
            IPV4,
            Field.IP_DST.is(IpPrefix.parse("192.168.77.77/17")),
            Field.IP_SRC.is(IpPrefix.parse("1.2.3.4/0"))),
        fields(IPV4, Field.IP_DSCP.is(46), TCP, Field.TCP_SRC.is(80), Field.TCP_DST.is(8080)),
        fields(IPV4, UDP, Field.UDP_SRC.is(53), Field.UDP_DST.is(5353)),
        fields(IPV4, Field.IP_PROTO.is(1), Field.ICMPV4_TYPE.is(8), Field.ICMPV4_CODE.is(0)),
        fields(IPV4, Field.IP_PROTO.is(89)),
        fields(
            MatchField.ARP,
            Field.ARP_OP.is(2),
            Field.ARP_SPA.is(IpPrefix.parse("10.0.0.1")),
            Field.ARP_TPA.is(IpPrefix.parse("10.0.0.0/24"))));
  }

  private static List<List<Action>> actionsOfVersion10() {
    return List.of(
        List.of(out(1), out(3)),
        List.of(new Action.Output(PortNumbers.CONTROLLER, 128)),
        List.of(out(PortNumbers.FLOOD)),
        List.of(out(PortNumbers.IN_PORT)),
        List.of(set(Field.ETH_SRC.is(MAC)), set(Field.ETH_DST.is(MAC)), out(2)),
        List.of(
            set(Field.IP_SRC.is(IpPrefix.parse("1.2.3.4"))),
            set(Field.IP_DST.is(IpPrefix.parse("4.3.2.1"))),
            out(2)),
        List.of(
            set(Field.IP_DSCP.is(12)),
            set(Field.TCP_SRC.is(1)),
            set(Field.TCP_DST.is(65535)),
            out(2)));
  }

  private static List<MatchField[]> matchesOfVersion13() {
    return List.of(
        fields(Field.IN_PORT.is(LARGE_PORT)),
        fields(Field.METADATA.is(0x1234_5678_9abc_def0L, -1)),
        fields(Field.METADATA.is(-1, 0xff00)),
        fields(Field.ETH_DST.is(MAC, MASK)),
        fields(Field.ETH_SRC.is(MAC, MASK), Field.ETH_DST.is(MAC, MacAddress.ZERO)),
        fields(MatchField.TAGGED, Field.VLAN_PCP.is(3)),
        fields(
            IPV6,
            Field.IP_SRC.is(IpPrefix.parse("2001:db8::1")),
            Field.IP_DST.is(IpPrefix.parse("2001:db8::77/33"))),
        fields(IPV6, Field.IP_DSCP.is(46), UDP, Field.UDP_DST.is(547)),
        fields(IPV6, Field.IP_PROTO.is(58), Field.ICMPV6_TYPE.is(135), Field.ICMPV6_CODE.is(0)),
        fields(MatchField.ARP, Field.ARP_SHA.is(MAC), Field.ARP_THA.is(MAC)));
  }

  private static List<List<Action>> actionsOfVersion13() {
    return List.of(
        List.of(
            new Action.PushVlan(0x8100),
            set(Field.VLAN_VID.is(99)),
            set(Field.VLAN_PCP.is(5)),
            out(2)),
        List.of(new Action.DecrementTtl(), out(2)),
        List.of(new Action.SetQueue(7), out(2)),
        List.of(new Action.ToGroup(1)),
        List.of(out(LARGE_PORT)));
  }

  private static Action set(MatchField field) {
    return new Action.SetField(field);
  }

  private static MatchField[] fields(MatchField... fields) {
    return fields;
  }
}
