package io.vantage.openflow.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.rule.FlowRule;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What Open vSwitch reads in our bytes: an opinion of which nothing comes from this project. */
@Tag("openvswitch")
class ForeignReaderTest {
  private static final DatapathId DPID = new DatapathId(1);

  @TempDir Path directory;

  private String readRules(OpenFlowVersion version, List<FlowRule> rules) throws Exception {
    return read(
        rules.stream()
            .filter(rule -> !SampleRules.hasLargePort(rule))
            .map(rule -> FlowRoundTripTest.flowMod(version, rule))
            .toList());
  }

  private String read(List<ByteBuf> frames) throws Exception {
    Path messages = Files.createFile(directory.resolve("messages"));
    try (var out = Files.newOutputStream(messages)) {
      for (ByteBuf frame : frames) {
        out.write(ByteBufUtil.getBytes(frame));
      }
    }
    Process process =
        new ProcessBuilder("ovs-ofctl", "ofp-parse", messages.toString())
            .redirectErrorStream(true)
            .start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).isZero();
    assertThat(text).doesNotContain("error");
    return text.replaceAll(" cookie:0x\\w+", "");
  }

  @Test
  void shouldSayWhatItMeansInVersion10() throws Exception {
    assertThat(readRules(OpenFlowVersion.OF_1_0, SampleRules.ofVersion10(DPID)))
        .contains(
            "in_port=LOCAL actions=output:2",
            "dl_src=02:00:00:00:00:01,dl_dst=02:00:00:00:00:01 ",
            "dl_vlan=7,dl_vlan_pcp=3 ",
            "vlan_tci=0x0000 ",
            "ip,nw_src=10.1.2.3,nw_dst=10.0.0.0/8 ",
            "tcp,nw_tos=184,tp_src=80,tp_dst=8080 ",
            "icmp,icmp_type=8,icmp_code=0 ",
            "arp,arp_spa=10.0.0.1,arp_tpa=10.0.0.0/24,arp_op=2 ",
            "actions=CONTROLLER:128\n",
            "mod_dl_src:02:00:00:00:00:01,mod_dl_dst:02:00:00:00:00:01,output:2",
            "mod_nw_src:1.2.3.4,mod_nw_dst:4.3.2.1,output:2",
            "mod_nw_tos:48,mod_tp_src:1,mod_tp_dst:65535,output:2",
            "idle:300 hard:65535 actions=drop");
  }

  @Test
  void shouldSayWhatItMeansInVersion13() throws Exception {
    assertThat(readRules(OpenFlowVersion.OF_1_3, SampleRules.ofVersion13(DPID)))
        .contains(
            "metadata=0x123456789abcdef0 ",
            "metadata=0xff00/0xff00 ",
            "dl_dst=02:00:00:00:00:00/ff:ff:ff:00:00:00 ",
            "vlan_tci=0x0000/0x1fff ",
            "ipv6,ipv6_src=2001:db8::1,ipv6_dst=2001:db8::/33 ",
            "udp6,nw_tos=184,tp_dst=547 ",
            "icmp6,icmp_type=135,icmp_code=0 ",
            "arp,arp_sha=02:00:00:00:00:01,arp_tha=02:00:00:00:00:01 ",
            "push_vlan:0x8100,set_field:4195->vlan_vid,set_field:5->vlan_pcp,output:2",
            "actions=dec_ttl,output:2",
            "actions=set_queue:7,output:2",
            "actions=group:1\n",
            "set_field:2001:db8::1->ipv6_src,output:2",
            "set_field:10.0.0.9->arp_tpa,output:2",
            "table:1 priority=1017 actions=output:2,goto_table:3",
            "actions=meter:1,output:1");
  }

  @ParameterizedTest
  @EnumSource(OpenFlowVersion.class)
  void shouldSayWhatItMeansInEveryMessage(OpenFlowVersion version) throws Exception {
    String text = read(SampleMessages.all(version)).replaceAll(" \\(OF1.[34]\\)", "");

    assertThat(text)
        .contains(
            "ADD priority=100,tcp,in_port=7,tp_dst=80 idle:10 hard:20 send_flow_rem actions=",
            "DEL_STRICT priority=100,tcp,in_port=7,tp_dst=80 ",
            "OFPT_PACKET_OUT (xid=0x1): in_port=CONTROLLER actions=output:2 buffer=0x00000102",
            "OFPT_SET_CONFIG (xid=0x1): frags=normal miss_send_len=65535",
            "OFPT_FEATURES_REPLY (xid=0x1): dpid:0000000000001234\nn_tables:8, ",
            "OFPT_PORT_STATUS (xid=0x0): MOD: 7(eth7): addr:02:00:00:00:00:07\n",
            "state:      LINK_DOWN",
            "speed: 10000 Mbps now",
            "total_len=3 in_port=7 (via action) data_len=3 buffer=0x00000102",
            "OFPT_FLOW_REMOVED (xid=0x0): priority=100,tcp,in_port=7,tp_dst=80 reason=hard ",
            "Manufacturer: maker\nHardware: hardware\nSoftware: software\nSerial Num: serial\n"
                + "DP Description: datapath\n",
            "duration=3.500s, table=0, n_packets=11, n_bytes=22, idle_timeout=10, hard_timeout=20, ",
            "port  1: rx pkts=2, bytes=4, drop=6, errs=8, ",
            "tx pkts=3, bytes=5, drop=7, errs=9, ");
    if (version != OpenFlowVersion.OF_1_0) {
      assertThat(text)
          .contains(
              "MOD group_id=9,type=ff,bucket=watch_port:7,actions=output:7",
              "MOD meter=3 pktps burst stats bands=\ntype=drop rate=1000 burst_size=50",
              "OFPT_ROLE_REQUEST (xid=0x1): role=secondary generation_id=77",
              "OFPT_ROLE_REPLY (xid=0x1): role=secondary generation_id=77",
              "group_id=ALL",
              "group_id=1,duration=0s,ref_count=0,packet_count=5,byte_count=500,bucket0:packet_count=2,byte_count=200,",
              "meter:1 flow_count:0 packet_in_count:5 byte_in_count:500 ",
              "OFPST_PORT_DESC reply (xid=0x1):\n 7(eth7): addr:02:00:00:00:00:07");
    }
  }
}
