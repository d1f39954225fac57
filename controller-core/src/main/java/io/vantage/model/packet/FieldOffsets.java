package io.vantage.model.packet;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.vantage.model.packet.HeaderReader.IpHeader;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Field.Protocol;
import io.vantage.model.rule.MatchField;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the positions of the fields and checksums in a frame, for {@link PacketFields}. */
final class FieldOffsets {

  /** The position of a field that the packet does not have. */
  static final int ABSENT = -1;

  /**
   * The position of a field that exists but is not read from the frame, such as a fragment's port.
   */
  private static final int NOT_IN_FRAME = -2;

  private static final int FIELD_COUNT = Field.values().length;

  private static final Map<Protocol, List<Field>> HEADERS =
      Stream.of(Field.values())
          .collect(groupingBy(Field::protocol, () -> new EnumMap<>(Protocol.class), toList()));

  /** The flags of {@link Field#IPV6_EXTHDR}, by the protocol number of the header. */
  private static final Map<Integer, Integer> EXTENSION_FLAGS =
      Map.of(59, 1, 50, 2, 51, 4, 60, 8, 44, 16, 43, 32, 0, 64);

  /** The number of VLAN tags that do not hide the payload. */
  final int maxTags;

  /** The byte offset of the header after the VLAN tags, or 0 if there is no Ethernet header. */
  int network;

  /** The byte offset of the TCP, UDP or ICMP checksum, if there is one. */
  int checksum = ABSENT;

  /** The offset of the first byte that this checksum covers. */
  int checksumStart;

  /** The value of {@link Field#IP_FRAG}. */
  int fragmentBits;

  private final byte[] frame;
  private final int[] bitOffsets = new int[FIELD_COUNT];

  FieldOffsets(byte[] frame, int maxTags) {
    this.frame = frame;
    this.maxTags = maxTags;
    Arrays.fill(bitOffsets, ABSENT);
    if (EthernetHeader.isComplete(frame)) {
      findEthernet();
    }
  }

  /** Returns the bit offset of a field, which is negative if the field is not in the frame. */
  int of(Field field) {
    return bitOffsets[field.ordinal()];
  }

  private void put(Field field, int bitOffset) {
    bitOffsets[field.ordinal()] = bitOffset;
  }

  /** Records the fields of a header, as far as the frame holds them. */
  private void put(Protocol header, int at) {
    for (Field field : HEADERS.get(header)) {
      int bit = 8 * at + field.bit();
      put(field, bit + field.width() <= 8 * frame.length ? bit : ABSENT);
    }
  }

  private int readShort(int at) {
    return HeaderReader.unsignedShort(frame, at);
  }

  private boolean holds(int at, int bytes) {
    return frame.length >= at + bytes;
  }

  private void findEthernet() {
    put(Protocol.ETHERNET, 0);
    network = EthernetHeader.LENGTH;
    for (int tag = 0;
        tag < maxTags && EthernetHeader.isTag(readShort(network - 2)) && holds(network, 4);
        tag++) {
      network += 4;
    }
    if (network > EthernetHeader.LENGTH) {
      put(Protocol.VLAN, EthernetHeader.LENGTH);
    } else {
      put(Field.VLAN_VID, NOT_IN_FRAME);
    }
    put(Field.ETH_TYPE, 8 * (network - 2));
    int type = readShort(network - 2);
    switch (type) {
      case EthernetFrame.ARP, 0x8035 -> putIfComplete(Protocol.ARP, HeaderReader.ARP_LENGTH);
      case 0x8847, 0x8848 -> putIfComplete(Protocol.MPLS, 4);
      case 0x88e7 -> putIfComplete(Protocol.PBB, 4);
      default -> IpHeader.of(frame, network, type).ifPresent(this::findIp);
    }
  }

  private void putIfComplete(Protocol header, int bytes) {
    if (holds(network, bytes)) {
      put(header, network);
    }
  }

  private void findIp(IpHeader ip) {
    if (ip.isV4()) {
      put(Protocol.IP, network);
      put(Protocol.IPV4, network);
    } else {
      put(Protocol.IPV6, network);
      put(Field.IPV6_EXTHDR, NOT_IN_FRAME);
      put(Field.IP_DSCP, 8 * network + 4);
      put(Field.IP_ECN, 8 * network + 10);
      put(Field.IP_TTL, 8 * network + 56);
      put(Field.IP_PROTO, 8 * ip.protocolAt());
    }
    put(Field.IP_FRAG, NOT_IN_FRAME);
    fragmentBits = (ip.offsetAndMore() == 0 ? 0 : 1) | (ip.isLaterFragment() ? 2 : 0);
    int protocol = frame[ip.protocolAt()] & 0xff;
    if (protocol == HeaderReader.TCP) {
      findTransport(Protocol.TCP, ip);
      findChecksum(ip, 16);
    } else if (protocol == HeaderReader.UDP) {
      findTransport(Protocol.UDP, ip);
      // In UDP over IPv4, the checksum is optional.
      if (holds(ip.end(), 8) && readShort(ip.end() + 6) != 0) {
        findChecksum(ip, 6);
      }
    } else if (protocol == MatchField.SCTP.number()) {
      findTransport(Protocol.SCTP, ip);
    } else if (protocol == HeaderReader.ICMP && ip.isV4()) {
      findTransport(Protocol.ICMP, ip);
      findChecksum(ip, 2);
      checksumStart = ip.end(); // It does not cover the addresses.
    } else if (protocol == HeaderReader.ICMPV6 && !ip.isV4()) {
      findTransport(Protocol.ICMPV6, ip);
      findChecksum(ip, 2);
      findNeighbourDiscovery(ip.end());
    }
  }

  private void findTransport(Protocol protocol, IpHeader ip) {
    if (ip.offsetAndMore() != 0) {
      HEADERS.get(protocol).forEach(field -> put(field, NOT_IN_FRAME));
    } else if (holds(ip.end(), 4)) {
      put(protocol, ip.end());
    }
  }

  private void findChecksum(IpHeader ip, int offset) {
    if (!ip.isLaterFragment() && holds(ip.end() + offset, 2)) {
      checksum = ip.end() + offset;
      checksumStart = network + (ip.isV4() ? 12 : 8);
    }
  }

  /** Finds the target, and the link-layer address among the options (RFC 4861, section 4.3). */
  private void findNeighbourDiscovery(int icmp) {
    int type = of(Field.ICMPV6_TYPE) < 0 ? 0 : frame[icmp] & 0xff;
    if (type != Frames.SOLICITATION && type != Frames.ADVERTISEMENT) {
      return;
    }
    boolean isSolicitation = type == Frames.SOLICITATION;
    Field address = isSolicitation ? Field.IPV6_ND_SLL : Field.IPV6_ND_TLL;
    put(Protocol.ND, icmp);
    put(address, NOT_IN_FRAME);
    for (int at = icmp + 24; holds(at, 8) && frame[at + 1] != 0; at += 8 * (frame[at + 1] & 0xff)) {
      if (frame[at] == (isSolicitation ? 1 : 2)) {
        put(address.protocol(), at);
      }
    }
  }

  /**
   * Returns the value of {@link Field#IPV6_EXTHDR}, without the flags for a wrong order of headers.
   */
  int extensionHeaders() {
    int flags = 0;
    int protocolAt = network + 6;
    for (int at = network + 40; 8 * protocolAt < of(Field.IP_PROTO); ) {
      flags |= EXTENSION_FLAGS.get(frame[protocolAt] & 0xff);
      int length = frame[protocolAt] == Fragment.HEADER ? 8 : 8 * ((frame[at + 1] & 0xff) + 1);
      protocolAt = at;
      at += length;
    }
    return flags | EXTENSION_FLAGS.getOrDefault(frame[protocolAt] & 0xff, 0);
  }
}
