package io.vantage.model.packet;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.rule.Field;
import io.vantage.model.rule.MatchField;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PacketFieldsTest {
  private static final String L2 = "000000000002" + "000000000001";
  private static final String V4 = "0a0000010a000002";
  private static final String V6 =
      "20010db8000000000000000000000001" + "20010db8000000000000000000000002";

  /** Their checksums are right, but that the fragment has none. */
  private static final Map<String, String> FRAMES =
      Map.of(
          "UDP", L2 + "08004500001e00010000401166cc" + V4 + "11110035000a2ec4abcd",
          "TCP",
              L2 + "08004500002800010000400666cd" + V4 + "111100500000000000000000500200008a7f0000",
          "PING", L2 + "08004500001c00010000400166de" + V4 + "0800f7ff00000000",
          "FRAGMENT", L2 + "08004500001e00012000401146cc" + V4 + "11110035000a0000abcd",
          "ARP", L2 + "08060001080006040001" + "0000000000010a000001" + "0000000000000a000002",
          "TAGGED", L2 + "8100600708004500",
          "IPV6", L2 + "86dd6a800007000a1140" + V6 + "11110035000ae751abcd",
          "PING6", L2 + "86dd6000000000083a40" + V6 + "8000244800000000");

  private static PacketFields packet(String name) {
    return new PacketFields(3, 5, HexFormat.of().parseHex(FRAMES.get(name)));
  }

  @ParameterizedTest
  @CsvSource({
    "in_port, 3, 4, UDP",
    "metadata, 5, 4, UDP",
    "eth_dst, 00:00:00:00:00:02, 00:00:00:00:00:03, UDP",
    "eth_src, 00:00:00:00:00:01, 00:00:00:00:00:02, UDP",
    "eth_type, 0x800, 0x806, UDP",
    "vlan_vid, none, any, UDP",
    "ip_proto, 17, 6, UDP",
    "ip_dscp, 0, 1, UDP",
    "ip_src, 10.0.0.0/8, 11.0.0.0/8, UDP",
    "ip_dst, 10.0.0.2, 10.0.0.3, UDP",
    "udp_src, 0x1111, 0, UDP",
    "udp_dst, 53, 54, UDP",
    "tcp_src, 0x1111, 0, TCP",
    "tcp_dst, 80, 81, TCP",
    "icmpv4_type, 8, 0, PING",
    "icmpv4_code, 0, 1, PING",
    "ip_proto, 17, 6, FRAGMENT",
    "udp_dst, 0, 53, FRAGMENT",
    "arp_op, 1, 2, ARP",
    "arp_spa, 10.0.0.1, 10.0.0.2, ARP",
    "arp_tpa, 10.0.0.2, 10.0.0.1, ARP",
    "arp_sha, 00:00:00:00:00:01, 00:00:00:00:00:00, ARP",
    "arp_tha, 00:00:00:00:00:00, 00:00:00:00:00:01, ARP",
    "vlan_vid, 7, 8, TAGGED",
    "vlan_vid, any, none, TAGGED",
    "vlan_pcp, 3, 4, TAGGED",
    "eth_type, 0x800, 0x8100, TAGGED",
    "ip_src, 2001:db8::/32, 2001:db9::/32, IPV6",
    "ip_dst, 2001:db8::2, 2001:db8::3, IPV6",
    "ip_dscp, 42, 0, IPV6",
    "ip_proto, 17, 6, IPV6",
    "udp_dst, 53, 54, IPV6",
    "icmpv6_type, 128, 129, PING6",
    "icmpv6_code, 0, 1, PING6"
  })
  void shouldMeetOneConditionAndNotTheOther(String name, String met, String missed, String frame) {
    Field field = Field.named(name).orElseThrow();

    assertThat(packet(frame).meets(field.parse(met))).isTrue();
    assertThat(packet(frame).meets(field.parse(missed))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "eth_dst, 00:00:00:00:00:99, UDP",
    "ip_src, 192.168.255.254, UDP",
    "ip_dst, 1.2.3.4, TCP",
    "ip_dst, 1.2.3.4, PING",
    "ip_dscp, 63, TCP",
    "udp_src, 65535, UDP",
    "tcp_dst, 0, TCP",
    "icmpv4_type, 0, PING",
    "ip_src, fe80::ffff:1, IPV6",
    "ip_dst, fe80::ffff:1, PING6",
    "ip_dscp, 1, IPV6",
    "udp_dst, 1, IPV6",
    "icmpv6_type, 129, PING6",
    "arp_tpa, 1.1.1.1, ARP",
    "vlan_vid, 4094, TAGGED",
    "vlan_vid, 9, UDP",
    "vlan_pcp, 7, TAGGED"
  })
  void shouldChangeAFieldAndKeepTheChecksumsRight(String name, String value, String frame) {
    MatchField field = Field.named(name).orElseThrow().parse(value);

    PacketFields changed = packet(frame).with(field);

    assertThat(changed.meets(field)).isTrue();
    assertThat(changed.frame()).isNotEqualTo(packet(frame).frame());
    assertThat(wrongSums(changed)).as(HexFormat.of().formatHex(changed.frame())).isZero();
    assertThat(wrongSums(packet(frame))).isZero();
  }

  /** Sums, in ones' complement, that are not all ones (RFC 1071). */
  private static int wrongSums(PacketFields packet) {
    byte[] frame = packet.frame();
    EthernetFrame header = EthernetFrame.parse(frame).orElseThrow();
    if (!(header.payload() instanceof Payload.Ip ip)) {
      return 0;
    }
    int at = header.payloadOffset();
    boolean v4 = header.ethType() == EthernetFrame.IPV4;
    int transport = at + (v4 ? 20 : 40);
    int summed = ip.protocol() == 1 ? transport : at + (v4 ? 12 : 8);
    int pseudo = ip.protocol() == 1 ? 0 : ip.protocol() + frame.length - transport;
    int wrong = v4 && sum(frame, at, transport, 0) != 0xffff ? 1 : 0;
    return wrong + (sum(frame, summed, frame.length, pseudo) == 0xffff ? 0 : 1);
  }

  private static int sum(byte[] bytes, int from, int to, int initial) {
    int sum = initial;
    for (int at = from; at < to; at += 2) {
      sum += HeaderReader.unsignedShort(bytes, at);
    }
    return (sum & 0xffff) + (sum >>> 16);
  }

  /** Behind another extension header (RFC 8200, section 4); only the first has ports. */
  @Test
  void shouldDistinguishFragmentsOfIpv6() {
    String start = L2 + "86dd60000000001800" + "40" + V6 + "2c00010400000000" + "1100";
    byte[] first = HexFormat.of().parseHex(start + "0001" + "00000abc" + "1111003500080000");
    byte[] later = HexFormat.of().parseHex(start + "0009" + "00000abc" + "1111003500080000");
    EthernetFrame firstHeader = EthernetFrame.parse(first).orElseThrow();
    EthernetFrame laterHeader = EthernetFrame.parse(later).orElseThrow();

    assertThat(Fragment.of(firstHeader, first)).contains(new Fragment(0xabc, true));
    assertThat(Fragment.of(laterHeader, later)).contains(new Fragment(0xabc, false));
    assertThat(((Payload.Ip) firstHeader.payload()).protocol()).isEqualTo(17);
    assertThat(((Payload.Ip) laterHeader.payload()).protocol()).isEqualTo(17);
    assertThat(((Payload.Ip) firstHeader.payload()).transport())
        .isEqualTo(new TransportHeader.Ports(0x1111, 53));
    assertThat(((Payload.Ip) laterHeader.payload()).transport())
        .isEqualTo(new TransportHeader.Other());
    assertThat(new PacketFields(1, 0, first).low(Field.IP_PROTO)).isEqualTo(17);
    assertThat(new PacketFields(1, 0, first).low(Field.UDP_DST)).isZero();
    assertThat(new PacketFields(1, 0, later).low(Field.IP_PROTO)).isEqualTo(Fragment.HEADER);
    assertThat(new PacketFields(1, 0, later).has(Field.UDP_DST)).isFalse();
  }

  @Test
  void shouldIgnoreTruncatedHeaders() {
    byte[] whole = packet("UDP").frame();
    for (int length = 0; length <= whole.length; length++) {
      PacketFields cut = new PacketFields(1, 0, java.util.Arrays.copyOf(whole, length));

      assertThat(cut.has(Field.IP_PROTO)).isEqualTo(length >= 34);
    }
  }

  @Test
  void shouldPushAndPopATag() {
    PacketFields plain = packet("UDP");
    PacketFields tagged = plain.pushVlan(0x88a8);

    assertThat(HexFormat.of().formatHex(tagged.frame(), 12, 18)).isEqualTo("88a800000800");
    assertThat(tagged.popVlan().frame()).isEqualTo(plain.frame());
  }

  /** Open vSwitch, with which the other actions are compared, lacks these. */
  @Test
  void shouldWrapAFrameForProviderBackboneBridging() {
    PacketFields plain = packet("UDP");
    PacketFields wrapped = plain.pushPbb(0x88e7).with(Field.PBB_ISID.is(0xabcdef));

    assertThat(HexFormat.of().formatHex(wrapped.frame(), 12, 18)).isEqualTo("88e700abcdef");
    assertThat(wrapped.popPbb().frame()).isEqualTo(plain.frame());
  }

  @Test
  void shouldCopyTheTimeToLiveBetweenALabelAndItsPayload() {
    PacketFields labelled =
        packet("UDP").with(Field.IP_TTL.is(9)).pushMpls(0x8847).with(Field.MPLS_TTL.is(5));

    assertThat(labelled.copyTtl(/* outwards= */ true).low(Field.MPLS_TTL)).isEqualTo(9);
    PacketFields inner = labelled.copyTtl(/* outwards= */ false).popMpls(0x0800);
    assertThat(inner.low(Field.IP_TTL)).isEqualTo(5);
    assertThat(wrongSums(inner)).isZero();
  }
}
