package io.vantage.model.packet;

import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/** Parses the headers after the Ethernet header. It never reads beyond the end of the frame. */
final class HeaderReader {
  private static final Payload NO_PAYLOAD = new Payload.Other();
  private static final TransportHeader NO_TRANSPORT = new TransportHeader.Other();

  static final int ARP_LENGTH = 28;

  /** The length of an IPv4 header without options. */
  static final int IPV4_LENGTH = 20;

  private static final int IPV6_LENGTH = 40;
  private static final int NEIGHBOUR_LENGTH = 24;

  static final int ICMP = 1;
  static final int TCP = 6;
  static final int UDP = 17;
  static final int ICMPV6 = 58;

  private HeaderReader() {}

  static int unsignedShort(byte[] bytes, int offset) {
    return ((bytes[offset] & 0xff) << 8) | (bytes[offset + 1] & 0xff);
  }

  static Payload payload(byte[] bytes, int offset, int type) {
    return type == EthernetFrame.ARP
        ? arp(bytes, offset)
        : IpHeader.of(bytes, offset, type).map(ip -> ip(bytes, offset, ip)).orElse(NO_PAYLOAD);
  }

  private static Payload arp(byte[] bytes, int at) {
    boolean ipOverEthernet =
        bytes.length >= at + ARP_LENGTH
            && unsignedShort(bytes, at) == 1
            && unsignedShort(bytes, at + 2) == EthernetFrame.IPV4
            && bytes[at + 4] == 6
            && bytes[at + 5] == 4;
    if (!ipOverEthernet) {
      return NO_PAYLOAD;
    }
    return new Payload.Arp(
        unsignedShort(bytes, at + 6),
        MacAddress.of(bytes, at + 8),
        address(bytes, at + 14, 4),
        MacAddress.of(bytes, at + 18),
        address(bytes, at + 24, 4));
  }

  private static Payload ip(byte[] bytes, int at, IpHeader header) {
    int addresses = at + (header.isV4() ? 12 : 8);
    int length = header.isV4() ? 4 : 16;
    boolean fromFragment = header.isLaterFragment() && !header.isV4();
    int protocol = bytes[fromFragment ? header.end() : header.protocolAt()] & 0xff;
    return new Payload.Ip(
        address(bytes, addresses, length),
        address(bytes, addresses + length, length),
        protocol,
        header.isLaterFragment() ? NO_TRANSPORT : transport(bytes, header.end(), protocol));
  }

  /**
   * The header of an IP packet, with its options or extension headers (RFC 8200, section 4).
   *
   * @param protocolAt the position of the byte that says which protocol follows at {@code end}
   * @param end the position of the transport header. In an IPv6 fragment other than the first, it
   *     is the position of the fragment header.
   * @param offsetAndMore the fragment offset in bytes, with the "more fragments" flag in the lowest
   *     bit
   * @param fragment empty if the datagram is not fragmented
   */
  record IpHeader(
      boolean isV4, int protocolAt, int end, int offsetAndMore, Optional<Fragment> fragment) {
    /** Returns the IP header at an offset, or empty if there is none or it is truncated. */
    static Optional<IpHeader> of(byte[] bytes, int at, int type) {
      int remaining = bytes.length - at;
      if (type == EthernetFrame.IPV4 && remaining >= IPV4_LENGTH) {
        boolean isValidHeader =
            bytes[at] >= 0x45 && bytes[at] <= 0x4f; // version 4, 5 words or more
        return isValidHeader ? Optional.of(v4(bytes, at)) : Optional.empty();
      }
      return type == EthernetFrame.IPV6 && remaining >= IPV6_LENGTH && bytes[at] >>> 4 == 6
          ? Optional.of(v6(bytes, at))
          : Optional.empty();
    }

    private static IpHeader v4(byte[] bytes, int at) {
      int moreAndOffset = unsignedShort(bytes, at + 6);
      int offsetAndMore = (moreAndOffset & 0x1fff) << 3 | moreAndOffset >> 13 & 1;
      int id = (bytes[at + 9] & 0xff) << 16 | unsignedShort(bytes, at + 4);
      int end = at + (bytes[at] & 15) * 4;
      return new IpHeader(true, at + 9, end, offsetAndMore, Fragment.of(id, offsetAndMore));
    }

    private static IpHeader v6(byte[] bytes, int start) {
      int protocolAt = start + 6;
      int at = start + IPV6_LENGTH;
      int offsetAndMore = 0;
      Optional<Fragment> outer = Optional.empty();
      while (isExtension(bytes[protocolAt]) && offsetAndMore < 8 && bytes.length >= at + 8) {
        boolean fragment = bytes[protocolAt] == Fragment.HEADER;
        if (fragment) {
          offsetAndMore = unsignedShort(bytes, at + 2) & 0xfff9;
          int id = ByteBuffer.wrap(bytes).getInt(at + 4);
          outer = outer.isPresent() ? outer : Fragment.of(id, offsetAndMore);
        }
        if (offsetAndMore < 8) {
          protocolAt = at;
          at += fragment ? 8 : ((bytes[at + 1] & 0xff) + 1) * 8;
        }
      }
      return new IpHeader(false, protocolAt, at, offsetAndMore, outer);
    }

    private static boolean isExtension(int protocol) {
      return protocol == 0 || protocol == 43 || protocol == Fragment.HEADER || protocol == 60;
    }

    /** Returns whether this is a fragment other than the first, without a transport header. */
    boolean isLaterFragment() {
      return offsetAndMore >= 8;
    }
  }

  /**
   * Returns the TCP or UDP segment of an IPv4 packet, or empty if there is none of at least the
   * given length.
   *
   * @param header the result of {@link EthernetFrame#parse} for {@code bytes}
   */
  static Optional<ByteBuffer> segment(
      EthernetFrame header, byte[] bytes, int protocol, int minLength) {
    return IpHeader.of(bytes, header.payloadOffset(), header.ethType())
        .filter(ip -> ip.isV4() && !ip.isLaterFragment() && bytes[ip.protocolAt()] == protocol)
        .filter(ip -> bytes.length >= ip.end() + minLength)
        .map(ip -> ByteBuffer.wrap(bytes, ip.end(), bytes.length - ip.end()).slice());
  }

  private static TransportHeader transport(byte[] bytes, int at, int protocol) {
    if (bytes.length < at + 4) {
      return NO_TRANSPORT;
    }
    return switch (protocol) {
      case TCP, UDP ->
          new TransportHeader.Ports(unsignedShort(bytes, at), unsignedShort(bytes, at + 2));
      case ICMP -> new TransportHeader.Icmp(bytes[at] & 0xff, bytes[at + 1] & 0xff);
      case ICMPV6 -> icmpv6(bytes, at);
      default -> NO_TRANSPORT;
    };
  }

  private static TransportHeader icmpv6(byte[] bytes, int at) {
    int type = bytes[at] & 0xff;
    if (type != Frames.SOLICITATION && type != Frames.ADVERTISEMENT) {
      return new TransportHeader.Icmp(type, bytes[at + 1] & 0xff);
    }
    if (bytes.length < at + NEIGHBOUR_LENGTH) {
      return NO_TRANSPORT;
    }
    InetAddress target = address(bytes, at + 8, 16);
    return type == Frames.SOLICITATION
        ? new TransportHeader.NeighbourSolicitation(target)
        : new TransportHeader.NeighbourAdvertisement(
            target, targetAddress(bytes, at + NEIGHBOUR_LENGTH));
  }

  /** Returns the target's link-layer address from the options that start at an offset. */
  private static Optional<MacAddress> targetAddress(byte[] bytes, int from) {
    int at = from;
    while (bytes.length >= at + 8 && bytes[at + 1] != 0) { // no option has length 0
      int length = (bytes[at + 1] & 0xff) * 8;
      if (bytes[at] == Frames.TARGET_ADDRESS && length == 8) {
        return Optional.of(MacAddress.of(bytes, at + 2));
      }
      at += length;
    }
    return Optional.empty();
  }

  static InetAddress address(byte[] bytes, int offset, int length) {
    return IpPrefix.address(Arrays.copyOfRange(bytes, offset, offset + length));
  }
}
