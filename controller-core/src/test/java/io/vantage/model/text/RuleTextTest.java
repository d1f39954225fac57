package io.vantage.model.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.Spelling;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.SampleMatch;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class RuleTextTest {

  private static final DatapathId DPID = new DatapathId(1);
  private static final TargetSwitch S1 =
      new TargetSwitch(
          OpenFlowVersion.OF_1_3,
          List.of(new Port(DPID, 2, "s1-eth2", new MacAddress(2), true, 0)));

  private static FlowRule parse(String line) {
    return RuleText.parse(DPID, line, S1).build();
  }

  @ParameterizedTest
  @EnumSource
  void shouldReadAMatchOnEachField(Field field) {
    Match match = SampleMatch.on(field);

    assertThat(MatchText.parse(MatchText.text(match))).isEqualTo(match);
    assertThat(MatchText.of(MatchText.values(match), S1)).isEqualTo(match);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | ''",
        "dl_type=0x800,nw_dst=10.0.0.1 | ip,ip_dst=10.0.0.1",
        "eth_type=2048,ipv4_dst=10.0.0.1 | ip,ip_dst=10.0.0.1",
        "tcp,tp_dst=80 | tcp,tcp_dst=80",
        "tp_src=53,dl_type=0x800,nw_proto=17 | udp,udp_src=53",
        "arp,nw_dst=10.0.0.1,nw_proto=1 | arp,arp_op=1,arp_tpa=10.0.0.1",
        "icmp6,icmp_type=135 | icmp6,icmpv6_type=135",
        "ip,nw_tos=184 | ip,ip_dscp=46",
        "ipv6,ip_dst=2001:db8::1 | ipv6,ipv6_dst=2001:db8::1",
        "ip,ip_src=10.0.0.1/24 | ip,ip_src=10.0.0.0/24",
        "ip,nw_src=10.0.0.1/255.255.255.0 | ip,ip_src=10.0.0.0/24",
        "ip,nw_src=10.0.0.1/0.0.0.0 | ip",
        "ip,nw_src=10.1.2.3/255.0.255.0 | ip,ip_src=10.0.2.0/255.0.255.0",
        "vlan_vid=7 | dl_vlan=7",
        "vlan_vid=0x1007 | dl_vlan=7",
        "dl_vlan=0xffff | vlan_tci=0x0000/0x1fff",
        "vlan_vid=any | vlan_tci=0x1000/0x1000",
        "ip,nw_frag=yes | ip,ip_frag=yes",
        "tcp,tcp_flags=0x2/0x12 | tcp,tcp_flags=+syn-ack",
        "ct_state=+trk+est | ct_state=+est+trk",
        "metadata=0x101/0xff | metadata=0x1/0xff",
        "ip , ip_dst = 10.0.0.1 | ip,ip_dst=10.0.0.1",
      })
  void shouldAcceptTheSpellingsOfOpenVSwitchAndRyu(String text, String canonical) {
    assertThat(MatchText.text(MatchText.parse(text))).isEqualTo(canonical);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "2 | output:2",
        "output=2 | output:2",
        "s1-eth2 | output:2",
        "output:\"s1-eth2\" | output:2",
        "FLOOD | output:flood",
        "CONTROLLER:128 | controller:128",
        "'' | drop",
        "push_vlan | push_vlan:0x8100",
        "strip_vlan | pop_vlan",
        "mod_nw_dst:10.0.0.1 | set_field:10.0.0.1->ip_dst",
        "set_field:ip_dst=10.0.0.1 | set_field:10.0.0.1->ip_dst",
        "mod_tp_dst:80 | set_field:80->tcp_dst",
        "mod_vlan_vid:5 | push_vlan:0x8100,set_field:4101->vlan_vid",
        "enqueue:2:1 | set_queue:1,output:2,pop_queue",
        "set_field:0x10/0xf0->reg1 | load:0x1->reg1[4..7]",
        "move:NXM_OF_ETH_SRC[]->NXM_OF_ETH_DST[] | move:eth_src[]->eth_dst[]",
        "ct(nat(src=10.0.0.1),commit) | ct(commit,nat(src=10.0.0.1))"
      })
  void shouldAcceptTheSpellingsOfActions(String text, String canonical) {
    assertThat(ActionText.text(parse("tcp,actions=" + text))).isEqualTo(canonical);
  }

  @Test
  void shouldReadALineOfADump() {
    FlowRule rule =
        parse(
            " cookie=0x7, duration=3.2s, table=4, n_packets=1, n_bytes=98, idle_timeout=60, idle_age=2, priority=9,icmp,in_port=\"s1-eth2\" actions=meter:1,NORMAL,goto_table:5");

    assertThat(RuleText.text(rule))
        .isEqualTo(
            "cookie=0x7,table=4,idle_timeout=60,priority=9,icmp,in_port=2 actions=meter:1,output:normal,goto_table:5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "  # a comment", "OFPST_FLOW reply (OF1.3) (xid=0x2):"})
  void shouldSkipALineWithoutARule(String line) {
    assertThat(RuleText.ruleIn(line)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "in_prot=1 | unknown field in_prot. Did you mean in_port?",
        "tcp,tp_dst=1,tp_dst=2 | two conditions on one field: tcp_dst=1 and tcp_dst=2",
        "in_port=x | in_port: 'x' is not a port",
        "in_port | 'in_port' is not a condition",
        "vlan_vid=0100 | vlan_vid: '0100' has a leading zero",
        "ip,ip_dst=10.0.0.1/ff00:: | ip_dst: the address and its mask must both be IPv4 or both IPv6",
        "eth_type=0x10000 | eth_type: '0x10000' is not a number from 0 to 65535",
        "tcp_dst=80 | tcp_dst=80 needs ip_proto=6",
        "tp_dst=80 | tp_dst needs tcp, udp or sctp",
        "ip,ip_dst=2001:db8::1 | ipv6_dst=2001:db8::1 needs eth_type=0x86dd",
        "ip_dst=0.0.0.0/0 | ip_dst=0.0.0.0/0 needs eth_type=0x0800",
        "ip,ip_dst=10.0.0.1/33 | ip_dst: prefix length 33",
        "ip,ip_proto=6/1 | cannot have a mask",
        "ip,pkt_mark=1 | does not support the field pkt_mark",
        "tcp,tcp_flags=+sin | unknown flag 'sin'"
      })
  void shouldSayWhatIsWrongWithAMatch(String text, String message) {
    assertThatThrownBy(() -> MatchText.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "outptu:2 | unknown. Did you mean output?",
        "output | must be output:PORT",
        "output:any | not a port that packets can leave through",
        "output:1,drop | must stand alone",
        "pop_vlan:1 | takes no argument",
        "push_vlan:0x1234 | must be 0x8100 or 0x88a8",
        "set_field:in_port=1 | in_port cannot be set",
        "set_field:ip_dst | must be set_field:VALUE->FIELD",
        "group:-1 | not a number from 0",
        "goto_table:3,output:1 | must come last",
        "learn(table=1) | does not support this action",
        "ct(alg=ftp) | does not support the option alg",
        "output:reg0[] | only output to a fixed port"
      })
  void shouldSayWhatIsWrongWithAnAction(String text, String message) {
    assertThatThrownBy(() -> parse("actions=" + text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void shouldSuggestTheNearestNameOnlyIfItIsNear() {
    assertThat(Spelling.closest("prot", Set.of("port", "bind"))).contains("port");
    assertThat(Spelling.closest("nothing", Set.of("port", "bind"))).isEmpty();
  }
}
