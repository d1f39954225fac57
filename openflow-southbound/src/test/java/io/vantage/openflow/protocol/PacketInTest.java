package io.vantage.openflow.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.southbound.SwitchMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PacketInTest {
  private static final DatapathId DPID = new DatapathId(1);

  /**
   * Around the ingress port: a register, tunnel id, experimenter field, packet register, nothing.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "80000004 00000007",
        "00010004 00000009 80000004 00000007",
        "80000004 00000007 00010204 00000009",
        "80004c08 0000000000000001 80000004 00000007",
        "ffff000c 00002320 0000000000000001 80000004 00000007",
        "80010008 0000000000000001 80000004 00000007"
      })
  void shouldSurviveUnknownFields(String oxms) {
    String packed = oxms.replace(" ", "");
    int length = 4 + packed.length() / 2;
    ByteBuf frame =
        FlowRoundTripTest.frame(
            "04 0a 0000 00000001 00000102 0003 01 05 00000000000000aa 0001 %04x".formatted(length)
                + packed
                + "00".repeat(-length & 7)
                + "0000 0a0b0c");
    PacketIn packet = Events.packetIn(frame, DPID);

    assertThat(packet.inPort()).isEqualTo(7);
    assertThat(packet.bufferId()).isEqualTo(0x102);
    assertThat(packet.reason()).isEqualTo(PacketIn.ACTION);
    assertThat(packet.table()).isEqualTo(5);
    assertThat(packet.cookie()).isEqualTo(0xaa);
    assertThat(packet.data()).containsExactly(0x0a, 0x0b, 0x0c);
  }

  private static final String PAUSED_PACKET =
      "0000 0007 0a0b0c 00  0003 0005 00 000000  0005 0005 01 000000";
  private static final String PORT_AND_MARK = "80000004 00000007 00014204 00000009";
  private static final String CONTINUATION = "0008 0010 00000000 1122334455667788";

  /** Vantage does not know the field pkt_mark, but the packet must keep it. */
  @Test
  void shouldResumeAPausedPacketWithItsUnknownFieldsAndWithNewRegisters() {
    ByteBuf paused =
        FlowRoundTripTest.frame(
            "04 04 0058 00000000 00002320 0000001e"
                + PAUSED_PACKET
                + "0006 001c"
                + PORT_AND_MARK
                + "00011404 00000040 00000000"
                + CONTINUATION);

    PacketIn packet = Events.packetIn(paused, DPID);
    PacketIn marked =
        new PacketIn(
            DPID,
            7,
            PacketIn.NO_BUFFER,
            PacketIn.ACTION,
            0,
            0,
            Match.of(Field.REG9.is(1)),
            packet.data(),
            packet.continuation());
    ByteBuf resume =
        SampleMessages.write(out ->
            Commands.write(OpenFlowVersion.OF_1_3, new SwitchMessage.Resume(marked), 9, out));

    assertThat(packet.inPort()).isEqualTo(7);
    assertThat(packet.context()).isEqualTo(Match.of(Field.REG10.is(0x40)));
    assertThat(ByteBufUtil.hexDump(resume))
        .isEqualTo(
            ("04 04 0058 00000009 00002320 0000001c"
                    + PAUSED_PACKET
                    + "0006 001c"
                    + PORT_AND_MARK
                    + "00011204 00000001 00000000"
                    + CONTINUATION)
                .replace(" ", ""));
  }

  @Test
  void shouldReadVersion10WithReservedPorts() {
    ByteBuf frame = FlowRoundTripTest.frame("01 0a 0015 00000001 ffffffff 0003 fffe 00 00 0a0b0c");
    PacketIn packet = Events.packetIn(frame, DPID);

    assertThat(packet.inPort()).isEqualTo(PortNumbers.LOCAL);
    assertThat(packet.bufferId()).isEqualTo(PacketIn.NO_BUFFER);
    assertThat(packet.cookie()).isEqualTo(-1);
    assertThat(packet.data()).containsExactly(0x0a, 0x0b, 0x0c);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "04 0a 0010 00000001 0000000000000000",
        "04 04 0010 00000000 00002320 0000001e",
        "04 04 0018 00000000 00002320 0000001e 0000 0000 00000000",
        "04 04 0018 00000000 00002320 0000001e 0000 0040 00000000",
        "04 0a 0020 00000001 ffffffff 0003 00 00 0000000000000000 0001 0000 00000000",
        "04 0a 0020 00000001 ffffffff 0003 00 00 0000000000000000 0001 fff0 00000000"
      })
  void shouldRefuseTruncatedOnes(String hex) {
    ByteBuf frame = FlowRoundTripTest.frame(hex);
    assertThatThrownBy(() -> Events.packetIn(frame, DPID)).isInstanceOf(RuntimeException.class);
  }
}
