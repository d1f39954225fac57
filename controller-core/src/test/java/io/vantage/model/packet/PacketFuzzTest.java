package io.vantage.model.packet;

import static com.google.common.base.Verify.verify;

import io.vantage.fuzz.FuzzTarget;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import java.util.Optional;

/** What a host can send: Ethernet, ARP, IP, NDP, TCP and DHCP. The parsers never throw. */
class PacketFuzzTest extends FuzzTarget {
  @Override
  protected boolean accepts(byte[] input) {
    PacketFields fields = new PacketFields(1, 0, input);
    Match exact = fields.exactMatch();
    verify(fields.meets(exact), "a packet does not meet its own match %s", exact);
    exact.fields().forEach(fields::with);
    fields.pushVlan(0x8100).popVlan().popVlan().exactMatch();
    fields.pushMpls(0x8847).copyTtl(/* outwards= */ false).popMpls(0x0800).exactMatch();
    fields.copyTtl(/* outwards= */ true).popMpls(0x86dd).exactMatch();
    fields.pushPbb(0x88e7).popPbb().popPbb().low(Field.IPV6_EXTHDR);
    EthernetHeader.isDiscovery(input);

    Optional<EthernetFrame> parsed = EthernetFrame.parse(input);
    parsed.ifPresent(frame -> {
      frame.probedAddress();
      frame.claimedAddress();
      Fragment.of(frame, input);
      TcpSegment.parse(input, frame);
      DhcpMessage.parse(input, frame).ifPresent(PacketFuzzTest::use);
    });
    return parsed.isPresent();
  }

  private static void use(DhcpMessage message) {
    message.kind();
    message.clientId();
    message.options().keySet().forEach(message::address);
    message.toBytes();
  }
}
