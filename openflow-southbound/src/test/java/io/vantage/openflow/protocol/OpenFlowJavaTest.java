package io.vantage.openflow.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.text.RuleText;
import io.vantage.model.text.TargetSwitch;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.opendaylight.openflowjava.protocol.impl.deserialization.DeserializationFactory;
import org.opendaylight.openflowjava.protocol.impl.deserialization.DeserializerRegistryImpl;
import org.opendaylight.openflowjava.protocol.impl.serialization.SerializationFactory;
import org.opendaylight.openflowjava.protocol.impl.serialization.SerializerRegistryImpl;
import org.opendaylight.yangtools.binding.DataObject;
import org.opendaylight.yangtools.yang.common.Uint8;

/** What OpenFlowJava reads in our bytes, so that a mistake cannot confirm itself. */
class OpenFlowJavaTest {
  /** What it writes wrongly: port states, and counters of ports, tables and meters. */
  private static final List<String> ITS_MISTAKES =
      List.of(
          "stateV10=PortStateV10{linkDown, stpListen}",
          "type=OFPMPPORTSTATS, version=1",
          "type=OFPMPTABLE, version=1",
          "type=OFPMPMETER, version=4");

  @ParameterizedTest
  @EnumSource(names = {"OF_1_0", "OF_1_3"}) // The library lacks OpenFlow 1.4.
  void shouldMeanTheSameToOpenFlowJava(OpenFlowVersion version) {
    DeserializerRegistryImpl readers = new DeserializerRegistryImpl();
    SerializerRegistryImpl writers = new SerializerRegistryImpl();
    readers.init();
    writers.init();
    List<String> all = new ArrayList<>();
    for (ByteBuf frame : SampleMessages.all(version)) {
      ByteBuf in = frame.slice();
      Uint8 number = Uint8.valueOf(in.readUnsignedByte());
      DataObject read = new DeserializationFactory(readers).deserialize(in, number);
      all.add(read.toString());
      ByteBuf again = Unpooled.buffer();
      new SerializationFactory(writers).messageToBuffer(number, again, read);
      if (ITS_MISTAKES.stream().noneMatch(read.toString()::contains)) {
        assertThat(ByteBufUtil.hexDump(again)).as("%s", read).isEqualTo(ByteBufUtil.hexDump(frame));
      }
    }

    assertThat(String.join("\n", all))
        .contains(
            "hardTimeout=20, idleTimeout=10, ",
            "PacketOutInput{action=[Action{actionChoice=OutputActionCase{",
            "datapathId=4660, ",
            "hwAddr=MacAddress{value=02:00:00:00:00:07}",
            "name=eth7, ",
            "reason=OFPPRMODIFY",
            "PacketInMessage{bufferId=258, ",
            "reason=OFPRACTION, ",
            "FlowRemovedMessage{byteCount=44, cookie=4660, ",
            "packetCount=33, priority=100, reason=OFPRRHARDTIMEOUT, ",
            "dpDesc=datapath, hwDesc=hardware, mfrDesc=maker, serialNum=serial, swDesc=software",
            "durationNsec=500000000, durationSec=3, ",
            "portNo=1, rxBytes=4, rxCrcErr=0, rxDropped=6, rxErrors=8, rxFrameErr=0, rxOverErr=0, "
                + "rxPackets=2, txBytes=5, txDropped=7, txErrors=9, txPackets=3");
    if (version == OpenFlowVersion.OF_1_3) {
      assertThat(String.join("\n", all))
          .contains(
              "cookie=4608, cookieMask=65280, ",
              "watchGroup=4294967295, watchPort=PortNumber{value=7}, weight=0",
              "command=OFPGCMODIFY, groupId=GroupId{value=9}, type=OFPGTFF, ",
              "burstSize=50, rate=1000, type=OFPMBTDROP",
              "RoleRequestInput{generationId=77, role=OFPCRROLESLAVE, ",
              "RoleRequestOutput{generationId=77, role=OFPCRROLESLAVE, ",
              "tableId=TableId{value=5}, totalLen=3, ",
              "groupId=GroupId{value=1}, packetCount=5, ",
              "meterId=MeterId{value=1}, packetInCount=5");
    }
  }

  /** Open vSwitch cannot confirm these, because it lacks them. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "eth_type=0x88e7,pbb_isid=0x123456 actions=drop | PbbIsid{isid=1193046}",
        "eth_type=0x88e7,pbb_isid=0x120000/0xff0000 actions=drop | PbbIsid{isid=1179648, mask=ff0000}",
        "ipv6,ipv6_exthdr=0x10/0x30 actions=drop | Ipv6Exthdr{mask=0030, pseudoField=Ipv6ExthdrFlags{frag}}",
        "in_port=1,in_phy_port=7 actions=drop | InPhyPort{portNumber=PortNumber{value=7}}",
        "actions=push_pbb:0x88e7 | PushPbbAction{ethertype=EtherType{value=35047}}",
        "actions=pop_pbb | PopPbbCase",
        "actions=copy_ttl_in | CopyTtlInCase",
        "actions=copy_ttl_out | CopyTtlOutCase"
      })
  void shouldWriteWhatOpenVSwitchLacks(String line, String expected) {
    FlowRule rule = RuleText.parse(SampleMessages.DPID, line, TargetSwitch.ANY).build();
    ByteBuf sent = FlowRoundTripTest.flowMod(OpenFlowVersion.OF_1_3, rule);

    assertThat(OpenFlowJavaReader.read(sent, DataObject.class).toString()).contains(expected);
  }
}
