package io.vantage.model.packet;

import com.google.common.net.InetAddresses;
import io.vantage.annotation.PublicApi;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Builds the frames that the controller itself sends. Frames shorter than 60 bytes are padded, as
 * Ethernet requires.
 */
@PublicApi
public final class Frames {
  /** The controller's own MAC address, from which it probes hosts. */
  public static final MacAddress CONTROLLER = MacAddress.parse("02:56:4e:54:47:48");

  /** Matches the replies of hosts to these probes. Every switch sends them to the controller. */
  public static final Match TO_CONTROLLER = Match.of(Field.ETH_DST.is(CONTROLLER));

  static final int SOLICITATION = 135;
  static final int ADVERTISEMENT = 136;
  static final byte TARGET_ADDRESS = 2;

  /** The length of a TCP header without options. */
  static final int TCP_LENGTH = 20;

  static final int UDP_LENGTH = 8;

  private static final int MIN_LENGTH = 60;
  private static final int DISCOVERY_LENGTH = 32;

  /**
   * The override and router flags. The router flag is always set, because otherwise hosts would
   * delete their default route through the address's owner (RFC 4861, section 7.2.5).
   */
  private static final int OVERRIDE = 0xa000_0000;

  private static final int SOLICITED_OVERRIDE = OVERRIDE | 0x4000_0000;
  private static final byte SOURCE_ADDRESS = 1;
  private static final InetAddress UNSPECIFIED = InetAddresses.forString("0.0.0.0");
  private static final InetAddress ALL_NODES = InetAddresses.forString("ff02::1");

  private Frames() {}

  /**
   * Returns whether an address belongs to the controller or a built-in app, such as the router.
   * They share their first three bytes.
   */
  public static boolean isOwn(MacAddress address) {
    return address.value() >>> 24 == CONTROLLER.value() >>> 24;
  }

  /** Returns the same test as a condition on a field. */
  public static MatchField isOwn(Field field) {
    return field.is(CONTROLLER.value() >>> 24 << 24, 0xffff_ff00_0000L);
  }

  /**
   * Returns a frame with any payload.
   *
   * @param vlan ID of the tag, or 0 for an untagged frame
   */
  public static byte[] ethernet(
      MacAddress dst, MacAddress src, int vlan, int ethType, byte[] payload) {
    int header = EthernetHeader.LENGTH + (vlan == 0 ? 0 : 4);
    ByteBuffer frame = ByteBuffer.allocate(Math.max(MIN_LENGTH, header + payload.length));
    frame.put(dst.toBytes()).put(src.toBytes());
    if (vlan != 0) {
      frame.putShort((short) 0x8100).putShort((short) vlan);
    }
    frame.putShort((short) ethType).put(payload);
    return frame.array();
  }

  /** Returns a broadcast ARP request that asks which host has the address {@code target}. */
  public static byte[] arpRequest(
      MacAddress sender, InetAddress senderAddress, InetAddress target, int vlan) {
    return arp(MacAddress.BROADCAST, vlan, Payload.Arp.REQUEST, sender, senderAddress, target);
  }

  /**
   * Returns an ARP request or an IPv6 neighbour solicitation. Both addresses must be of the same
   * family.
   */
  public static byte[] request(
      MacAddress sender, InetAddress senderAddress, InetAddress target, int vlan) {
    if (target instanceof Inet4Address) {
      return arpRequest(sender, senderAddress, target, vlan);
    }
    InetAddress group = solicitedNode(target);
    return neighbourDiscovery(
        multicast(group), sender, vlan, senderAddress, group, SOLICITATION, 0, target);
  }

  /** Returns an ARP reply that tells {@code requester} that {@code owner} has {@code address}. */
  public static byte[] arpReply(
      MacAddress owner,
      InetAddress address,
      MacAddress requester,
      InetAddress requesterAddress,
      int vlan) {
    return arp(requester, vlan, Payload.Arp.REPLY, owner, address, requesterAddress);
  }

  /**
   * Returns a frame that asks one host, or all hosts, whether it has an IPv4 or IPv6 address. The
   * frame uses a sender address that hosts do not cache (RFC 5227, section 2.1.1, and RFC 4861,
   * section 4.3).
   *
   * @param host the host to ask, or {@link MacAddress#BROADCAST}
   */
  public static byte[] whoHas(MacAddress host, InetAddress address, int vlan) {
    if (address instanceof Inet4Address) {
      return arp(host, vlan, Payload.Arp.REQUEST, CONTROLLER, UNSPECIFIED, address);
    }
    InetAddress requester = linkLocal(CONTROLLER);
    return host.isBroadcast()
        ? request(CONTROLLER, requester, address, vlan)
        : neighbourDiscovery(host, CONTROLLER, vlan, requester, address, SOLICITATION, 0, address);
  }

  /** Returns the address that a frame of {@link #whoHas} asks for, or empty for any other frame. */
  public static Optional<InetAddress> addressInWhoHas(byte[] frame) {
    return EthernetFrame.parse(frame)
        .filter(parsed -> parsed.src().equals(CONTROLLER))
        .flatMap(parsed ->
            parsed.payload() instanceof Payload.Ip ip
                    && ip.transport() instanceof TransportHeader.NeighbourSolicitation solicitation
                ? Optional.of(solicitation.target())
                : parsed.probedAddress());
  }

  /** Returns an unsolicited announcement to all hosts that {@code owner} now has this address. */
  public static byte[] announcement(MacAddress owner, InetAddress address, int vlan) {
    MacAddress all = multicast(ALL_NODES);
    return address instanceof Inet4Address
        ? arpRequest(owner, address, address, vlan)
        : neighbourDiscovery(
            all, owner, vlan, address, ALL_NODES, ADVERTISEMENT, OVERRIDE, address);
  }

  /**
   * Returns a neighbour advertisement that tells {@code requester} that {@code owner} has the IPv6
   * address (RFC 4861, section 4.4).
   */
  public static byte[] neighbourAdvertisement(
      MacAddress owner,
      InetAddress address,
      MacAddress requester,
      InetAddress requesterAddress,
      int vlan) {
    int flags = SOLICITED_OVERRIDE;
    return neighbourDiscovery(
        requester, owner, vlan, address, requesterAddress, ADVERTISEMENT, flags, address);
  }

  /** Returns a UDP datagram over IPv4 without a UDP checksum, which IPv4 does not require. */
  public static byte[] udp(
      MacAddress dst, MacAddress src, int vlan, Endpoint from, Endpoint to, byte[] payload) {
    ByteBuffer packet =
        ipv4(HeaderReader.UDP, from.address(), to.address(), UDP_LENGTH + payload.length);
    packet.putShort((short) from.port()).putShort((short) to.port());
    packet.putShort((short) (UDP_LENGTH + payload.length)).putShort((short) 0).put(payload);
    return ethernet(dst, src, vlan, EthernetFrame.IPV4, packet.array());
  }

  /** Returns a TCP segment over IPv4 without options or data. */
  public static byte[] tcp(
      MacAddress dst,
      MacAddress src,
      int vlan,
      InetAddress from,
      InetAddress to,
      TcpSegment segment) {
    ByteBuffer packet = ipv4(HeaderReader.TCP, from, to, TCP_LENGTH);
    packet.putShort((short) segment.srcPort()).putShort((short) segment.dstPort());
    packet.putInt(segment.sequence()).putInt(segment.acknowledged());
    packet.put((byte) 0x50).put((byte) segment.flags()).putShort((short) 0xffff).putInt(0);
    // The pseudo-header: both addresses, the protocol and the length (RFC 9293, section 3.1).
    int checksum =
        ~onesComplementSum(packet.array(), 12, packet.capacity(), HeaderReader.TCP + TCP_LENGTH);
    packet.putShort(HeaderReader.IPV4_LENGTH + 16, (short) checksum);
    return ethernet(dst, src, vlan, EthernetFrame.IPV4, packet.array());
  }

  /**
   * Returns an ICMP or ICMPv6 message, depending on the addresses.
   *
   * @param body everything after the checksum
   */
  public static byte[] icmp(
      MacAddress dst,
      MacAddress src,
      int vlan,
      InetAddress from,
      InetAddress to,
      TransportHeader.Icmp header,
      byte[] body) {
    boolean isV4 = to instanceof Inet4Address;
    int length = 4 + body.length;
    ByteBuffer packet = ip(isV4 ? MatchField.ICMP.number() : HeaderReader.ICMPV6, from, to, length);
    int start = packet.position();
    packet.put((byte) header.type()).put((byte) header.code()).putShort((short) 0).put(body);
    byte[] padded = Arrays.copyOf(packet.array(), packet.capacity() + length % 2);
    if (isV4) {
      packet.putShort(start + 2, (short) ~onesComplementSum(padded, start, padded.length, 0));
    } else { // The checksum includes the pseudo-header, and the hop limit is the usual one.
      packet
          .putShort(
              start + 2,
              (short) ~onesComplementSum(padded, 8, padded.length, length + HeaderReader.ICMPV6))
          .put(7, (byte) 64);
    }
    return ethernet(dst, src, vlan, isV4 ? EthernetFrame.IPV4 : EthernetFrame.IPV6, packet.array());
  }

  /**
   * Returns a buffer with a complete IPv4 header. It is positioned at the payload, which the caller
   * fills in.
   *
   * @param length the length of the payload in bytes
   */
  public static ByteBuffer ipv4(int protocol, InetAddress from, InetAddress to, int length) {
    ByteBuffer packet = ByteBuffer.allocate(HeaderReader.IPV4_LENGTH + length);
    packet.put((byte) 0x45).put((byte) 0).putShort((short) packet.capacity());
    packet.putInt(0).put((byte) 64).put((byte) protocol).putShort((short) 0);
    packet.put(from.getAddress()).put(to.getAddress());
    return packet.putShort(
        10, (short) ~onesComplementSum(packet.array(), 0, HeaderReader.IPV4_LENGTH, 0));
  }

  /** Returns a buffer like {@link #ipv4}, for IPv4 or IPv6 depending on the addresses. */
  public static ByteBuffer ip(int protocol, InetAddress from, InetAddress to, int length) {
    if (to instanceof Inet4Address) {
      return ipv4(protocol, from, to, length);
    }
    ByteBuffer packet = ByteBuffer.allocate(40 + length).putInt(0x6000_0000);
    packet.putShort((short) length).put((byte) protocol).put((byte) 255);
    return packet.put(from.getAddress()).put(to.getAddress());
  }

  /** The IP address and UDP port of a datagram's sender or receiver. */
  public record Endpoint(InetAddress address, int port) {}

  /** Returns an ARP frame. A request has no target MAC address. */
  private static byte[] arp(
      MacAddress dst,
      int vlan,
      int operation,
      MacAddress sender,
      InetAddress senderAddress,
      InetAddress targetAddress) {
    MacAddress target = operation == Payload.Arp.REQUEST ? MacAddress.ZERO : dst;
    ByteBuffer arp = ByteBuffer.allocate(HeaderReader.ARP_LENGTH);
    arp.putShort((short) 1).putShort((short) EthernetFrame.IPV4).put((byte) 6).put((byte) 4);
    arp.putShort((short) operation);
    arp.put(sender.toBytes()).put(senderAddress.getAddress());
    arp.put(target.toBytes()).put(targetAddress.getAddress());
    return ethernet(dst, sender, vlan, EthernetFrame.ARP, arp.array());
  }

  /** Returns a neighbour discovery frame with one option, the sender's link-layer address. */
  private static byte[] neighbourDiscovery(
      MacAddress dst,
      MacAddress src,
      int vlan,
      InetAddress from,
      InetAddress to,
      int type,
      int flags,
      InetAddress target) {
    ByteBuffer packet = ip(HeaderReader.ICMPV6, from, to, DISCOVERY_LENGTH);
    packet.put((byte) type).put((byte) 0).putShort((short) 0);
    packet.putInt(flags).put(target.getAddress());
    packet.put(type == SOLICITATION ? SOURCE_ADDRESS : TARGET_ADDRESS).put((byte) 1);
    packet.put(src.toBytes());
    // Includes the pseudo-header (RFC 8200, section 8.1).
    int checksum =
        ~onesComplementSum(
            packet.array(), 8, packet.capacity(), DISCOVERY_LENGTH + HeaderReader.ICMPV6);
    packet.putShort(42, (short) checksum);
    return ethernet(dst, src, vlan, EthernetFrame.IPV6, packet.array());
  }

  /** Returns the link-local address of an interface (RFC 4291, appendix A). */
  public static InetAddress linkLocal(MacAddress mac) {
    byte[] macBytes = mac.toBytes();
    ByteBuffer address = ByteBuffer.allocate(16).putLong(0xfe80L << 48);
    address.put((byte) (macBytes[0] ^ 2)).put(macBytes, 1, 2).put((byte) 0xff).put((byte) 0xfe);
    return IpPrefix.address(address.put(macBytes, 3, 3).array());
  }

  /** Returns the solicited-node multicast address of a host (RFC 4291, section 2.7.1). */
  private static InetAddress solicitedNode(InetAddress address) {
    ByteBuffer group = ByteBuffer.allocate(16).putShort((short) 0xff02);
    group.put(11, (byte) 1).put(12, (byte) 0xff).put(13, address.getAddress(), 13, 3);
    return IpPrefix.address(group.array());
  }

  private static MacAddress multicast(InetAddress group) {
    return new MacAddress(
        0x3333_0000_0000L | (ByteBuffer.wrap(group.getAddress()).getInt(12) & 0xffff_ffffL));
  }

  /** Returns the ones' complement sum (RFC 1071) of an even number of bytes. */
  static int onesComplementSum(byte[] bytes, int from, int to, long initial) {
    long sum = initial;
    for (int at = from; at < to; at += 2) {
      sum += HeaderReader.unsignedShort(bytes, at);
    }
    while (sum >>> 16 != 0) {
      sum = (sum & 0xffff) + (sum >>> 16);
    }
    return (int) sum;
  }
}
