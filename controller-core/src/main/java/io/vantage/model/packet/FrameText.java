package io.vantage.model.packet;

import static com.google.common.net.InetAddresses.toAddrString;

import io.vantage.model.MacAddress;
import io.vantage.model.packet.TransportHeader.NeighbourAdvertisement;
import io.vantage.model.packet.TransportHeader.NeighbourSolicitation;
import java.net.Inet4Address;
import java.util.Map;

/** Describes an Ethernet frame in one line, much as {@code tcpdump} does. */
public final class FrameText {
  private static final int TCP = 6;
  private static final Map<Integer, String> ICMP_TYPES =
      Map.of(0, "echo reply", 3, "destination unreachable", 8, "echo request", 11, "time exceeded");
  private static final Map<Integer, String> ICMP6_TYPES =
      Map.of(
          128,
          "echo request",
          129,
          "echo reply",
          133,
          "router solicitation",
          134,
          "router advertisement",
          143,
          "multicast listener report");

  private FrameText() {}

  /**
   * Returns a text such as {@code 00:00:00:00:00:01 > broadcast, ARP who has 10.0.0.2? Tell
   * 10.0.0.1}. It accepts any bytes.
   */
  public static String text(byte[] bytes) {
    return EthernetFrame.parse(bytes)
        .map(frame ->
            "%s > %s, %s%s"
                .formatted(
                    frame.src(),
                    frame.dst().equals(MacAddress.BROADCAST) ? "broadcast" : frame.dst(),
                    frame.vlan() == 0 ? "" : "VLAN " + frame.vlan() + ", ",
                    EthernetHeader.isDiscovery(bytes) ? "link discovery" : payload(frame)))
        .orElse(bytes.length + " bytes");
  }

  private static String payload(EthernetFrame frame) {
    if (frame.payload() instanceof Payload.Arp arp) {
      String sender = toAddrString(arp.senderAddress());
      return arp.operation() == Payload.Arp.REQUEST
          ? "ARP who has " + toAddrString(arp.targetAddress()) + "? Tell " + sender
          : "ARP " + sender + " is at " + arp.senderMac();
    } else if (frame.payload() instanceof Payload.Ip ip) {
      return toAddrString(ip.src()) + " > " + toAddrString(ip.dst()) + " " + transport(ip);
    }
    return "EtherType 0x%04x".formatted(frame.ethType());
  }

  private static String transport(Payload.Ip ip) {
    return switch (ip.transport()) {
      case TransportHeader.Ports ports ->
          (ip.protocol() == TCP ? "TCP " : "UDP ") + ports.src() + " > " + ports.dst();
      case TransportHeader.Icmp icmp ->
          "ICMP "
              + (ip.src() instanceof Inet4Address ? ICMP_TYPES : ICMP6_TYPES)
                  .getOrDefault(icmp.type(), "type " + icmp.type());
      case NeighbourSolicitation request ->
          "neighbour solicitation for " + toAddrString(request.target());
      case NeighbourAdvertisement reply ->
          "neighbour advertisement of " + toAddrString(reply.target());
      default -> "protocol " + ip.protocol();
    };
  }
}
