package io.vantage.apps.router;

import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TransportHeader.Icmp;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;

/** The messages with which the router answers a packet, in ICMP (RFC 792) and ICMPv6 (RFC 4443). */
enum IcmpAnswer {
  ECHO_REPLY(0, 0, 129, 0),
  NETWORK_UNREACHABLE(3, 0, 1, 0),
  HOST_UNREACHABLE(3, 1, 1, 3),
  PORT_UNREACHABLE(3, 3, 1, 4),
  TIME_EXCEEDED(11, 0, 3, 0);

  /**
   * An error quotes as much of the packet as fits into the smallest MTU: 576 bytes for IPv4, and
   * 1,280 for IPv6.
   */
  private static final int MAX_QUOTE_V4 = 548;

  private static final int MAX_QUOTE_V6 = 1232;
  private static final int IPV6_HEADER = 40;
  private static final Set<Integer> ERROR_TYPES_V4 = Set.of(3, 4, 5, 11, 12);
  private static final int ECHO_REQUEST_V4 = 8;
  private static final int ECHO_REQUEST_V6 = 128;

  private final int typeV4;
  private final int codeV4;
  private final int typeV6;
  private final int codeV6;

  IcmpAnswer(int typeV4, int codeV4, int typeV6, int codeV6) {
    this.typeV4 = typeV4;
    this.codeV4 = codeV4;
    this.typeV6 = typeV6;
    this.codeV6 = codeV6;
  }

  static boolean isEchoRequest(Ip ip) {
    return ip.transport() instanceof Icmp icmp
        && icmp.type() == (ip.src() instanceof Inet4Address ? ECHO_REQUEST_V4 : ECHO_REQUEST_V6);
  }

  /**
   * Returns the frame that answers a packet. It is empty for errors, later fragments and packets to
   * groups, which must not be answered (RFC 1812, section 4.3.2.7), and for a ping that is not
   * whole.
   */
  Optional<byte[]> to(EthernetFrame frame, byte[] data, InetAddress from) {
    Ip ip = (Ip) frame.payload();
    boolean isV4 = ip.src() instanceof Inet4Address;
    ByteBuffer packet = ByteBuffer.wrap(data).position(frame.payloadOffset()).slice();
    int length = isV4 ? packet.getChar(2) : IPV6_HEADER + packet.getChar(4);
    int headerLength = isV4 ? 4 * (packet.get(0) & 0xf) : IPV6_HEADER;
    boolean isError =
        ip.transport() instanceof Icmp icmp
            && (isV4 ? ERROR_TYPES_V4.contains(icmp.type()) : icmp.type() < ECHO_REQUEST_V6);
    boolean isLaterFragment = isV4 && (packet.getChar(6) & 0x1fff) != 0;
    boolean isPlain = isV4 ? (packet.getChar(6) & 0x3fff) == 0 : packet.get(6) == ip.protocol();
    if (isError
        || isLaterFragment
        || ip.dst().isMulticastAddress()
        || length > packet.remaining()
        || (this == ECHO_REPLY && (!isPlain || length < headerLength + 8))) {
      return Optional.empty();
    }
    ByteBuffer rest =
        this == ECHO_REPLY
            ? packet.limit(length).position(headerLength + 4)
            : packet.limit(Math.min(length, isV4 ? MAX_QUOTE_V4 : MAX_QUOTE_V6));
    int padding = this == ECHO_REPLY ? 0 : 4;
    byte[] body =
        ByteBuffer.allocate(padding + rest.remaining()).position(padding).put(rest).array();
    return Optional.of(
        Frames.icmp(
            frame.src(),
            RouterApp.MAC,
            frame.vlan(),
            from,
            ip.src(),
            isV4 ? new Icmp(typeV4, codeV4) : new Icmp(typeV6, codeV6),
            body));
  }
}
