package io.vantage.model.packet;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.vantage.model.Field;
import io.vantage.model.Field.Protocol;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import io.vantage.model.packet.HeaderReader.IpHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A packet as the flow tables of a switch see it. Its fields can be read and changed, with values
 * as in {@link MatchField}. It is meant for emulated switches and remote apps. Other apps use
 * {@link EthernetFrame}. Immutable.
 *
 * <p>As in Open vSwitch, the TCP and UDP ports of fragments are 0. An IPv6 fragment other than the
 * first has the IP protocol 44 (fragment header). A truncated header has no fields.
 */
public final class PacketFields {
  /** Set in the VLAN ID if the frame is tagged (OFPVID_PRESENT). */
  private static final int TAGGED = 0x1000;

  /** Length of a VLAN tag in bytes. */
  private static final int TAG_LENGTH = 4;

  /** Position of a field that the packet does not have. */
  private static final int ABSENT = -1;

  /**
   * The position of a field that exists but is not read from the frame, such as the ingress port.
   */
  private static final int NOT_IN_FRAME = -2;

  private static final Map<Protocol, List<Field>> HEADERS =
      Stream.of(Field.values())
          .collect(groupingBy(Field::protocol, () -> new EnumMap<>(Protocol.class), toList()));

  private static final List<Field> FIELDS = List.of(Field.values());

  private static final List<Protocol> TRANSPORT =
      List.of(Protocol.ICMP, Protocol.TCP, Protocol.UDP, Protocol.ICMPV6);

  private final long inPort;
  private final long metadata;
  private final byte[] frame;

  /** Bit offsets of the fields in the frame, by position in {@link Field}. */
  private final int[] offsets = new int[FIELDS.size()];

  /** The offset of the network header, or 0 if the frame is too short for an Ethernet header. */
  private int networkOffset;

  /** Offset of the TCP, UDP or ICMP checksum, if there is one. */
  private int checksumOffset = ABSENT;

  /** The offset of the first byte that the transport checksum covers. */
  private int checksumStart;

  /** Offset of the time to live (IPv6: hop limit). */
  private int ttlOffset = ABSENT;

  /**
   * Finds the fields of a frame.
   *
   * @param inPort the port on which the packet arrived
   * @param frame the frame, starting with its Ethernet header. It must not be modified afterwards.
   */
  public PacketFields(int inPort, long metadata, byte[] frame) {
    this.inPort = Integer.toUnsignedLong(inPort);
    this.metadata = metadata;
    this.frame = frame;
    Arrays.fill(offsets, ABSENT);
    put(Field.IN_PORT, NOT_IN_FRAME);
    put(Field.METADATA, NOT_IN_FRAME);
    if (EthernetHeader.isComplete(frame)) {
      findEthernet();
    }
  }

  private void put(Field field, int offset) {
    offsets[field.ordinal()] = offset;
  }

  private void put(Protocol header, int at) {
    HEADERS.get(header).forEach(field -> put(field, 8 * at + field.bit()));
  }

  private void findEthernet() {
    put(Protocol.ETHERNET, 0);
    put(Field.VLAN_VID, NOT_IN_FRAME);
    networkOffset = EthernetHeader.LENGTH;
    int type = EthernetHeader.type(frame);
    if (EthernetHeader.isTag(type) && frame.length >= networkOffset + TAG_LENGTH) {
      put(Protocol.VLAN, networkOffset);
      networkOffset += TAG_LENGTH;
      type = readShort(frame, networkOffset - 2);
    }
    put(Field.ETH_TYPE, 8 * (networkOffset - 2));
    if (type == EthernetFrame.ARP && frame.length >= networkOffset + HeaderReader.ARP_LENGTH) {
      put(Protocol.ARP, networkOffset);
    }
    IpHeader.of(frame, networkOffset, type).ifPresent(this::findIp);
  }

  private void findIp(IpHeader ip) {
    if (ip.isV4()) {
      put(Protocol.IP, networkOffset);
    } else {
      // The traffic class begins four bits earlier than in IPv4. The other fields are set below.
      HEADERS.get(Protocol.IP).forEach(field -> put(field, 8 * networkOffset + field.bit() - 4));
      put(Field.IP_SRC, 8 * networkOffset + 64);
      put(Field.IP_DST, 8 * networkOffset + 192);
      put(Field.IP_PROTO, 8 * ip.protocolAt());
    }
    ttlOffset = networkOffset + (ip.isV4() ? 8 : 7);
    TRANSPORT.stream()
        .filter(protocol -> protocol.number() == frame[ip.protocolAt()])
        .forEach(protocol -> findTransport(protocol, ip));
  }

  private void findTransport(Protocol protocol, IpHeader ip) {
    int at = ip.end();
    if (ip.offsetAndMore() != 0) {
      HEADERS.get(protocol).forEach(field -> put(field, NOT_IN_FRAME));
    } else if (frame.length >= at + 4) {
      put(protocol, at);
    }
    int sum = at + (protocol == Protocol.TCP ? 16 : protocol == Protocol.UDP ? 6 : 2);
    boolean hasChecksum = !ip.isLaterFragment() && frame.length >= sum + 2;
    // In UDP over IPv4 the checksum is optional.
    if (hasChecksum && !(protocol == Protocol.UDP && readShort(frame, sum) == 0)) {
      checksumOffset = sum;
      int addresses = networkOffset + (isIpv4() ? 12 : 8);
      checksumStart = protocol == Protocol.ICMP ? at : addresses;
    }
  }

  private boolean isIpv4() {
    return ttlOffset == networkOffset + 8;
  }

  private boolean isTagged() {
    return offset(Field.VLAN_VID) >= 0;
  }

  /** Returns the bit offset of a field, or {@link #ABSENT} or {@link #NOT_IN_FRAME}. */
  private int offset(Field field) {
    return offsets[field.ordinal()];
  }

  /**
   * Returns a field's width in the frame, which is 12 bits for a VLAN ID and 128 for an IPv6
   * address.
   */
  private int width(Field field) {
    boolean address = field == Field.IP_SRC || field == Field.IP_DST;
    return field == Field.VLAN_VID ? 12 : address && !isIpv4() ? 128 : field.width();
  }

  public byte[] frame() {
    return frame;
  }

  public boolean has(Field field) {
    return offset(field) != ABSENT;
  }

  /** Returns the low 64 bits of a field that the packet has. */
  public long low(Field field) {
    int at = offset(field);
    if (at < 0) {
      return field == Field.IN_PORT ? inPort : field == Field.METADATA ? metadata : 0;
    }
    int width = width(field);
    long value = width > 64 ? bits(at + 64, 64) : bits(at, width);
    return field == Field.VLAN_VID ? value | TAGGED : value;
  }

  /** Returns the high 64 bits of an IPv6 address field, or 0 for other fields. */
  public long high(Field field) {
    return width(field) > 64 && has(field) ? bits(offset(field), 64) : 0;
  }

  /** Returns whether the packet has the field and meets the condition on it. */
  public boolean meets(MatchField condition) {
    return has(condition.field())
        && (low(condition.field()) & condition.mask()) == condition.value()
        && (high(condition.field()) & condition.highMask()) == condition.high();
  }

  /** Returns whether the packet meets all conditions. */
  public boolean meets(Match match) {
    return match.fields().stream().allMatch(this::meets);
  }

  /** Returns an exact match on all fields of the packet, including its ingress port. */
  public Match exactMatch() {
    List<MatchField> all = new ArrayList<>();
    for (Field field : FIELDS) {
      if (has(field) && field != Field.METADATA) {
        MatchField exact =
            new MatchField(field, high(field), low(field), width(field) > 64 ? -1 : 0, -1);
        if (exact.missingPrerequisite(all).isEmpty()) {
          // Skip a header that belongs to the other IP version, such as ICMPv6 in IPv4.
          all.add(exact);
        }
      }
    }
    return new Match(all);
  }

  /** Reads up to 64 bits. */
  private long bits(int from, int width) {
    int end = from + width;
    long value = 0;
    for (int at = from / 8; 8 * at < end; at++) {
      value = value << 8 | frame[at] & 0xff;
    }
    return value >>> bitsToEndOfByte(end) & ones(width);
  }

  /** Returns the number of bits from a bit offset to the next byte boundary, from 0 to 7. */
  private static int bitsToEndOfByte(int bitOffset) {
    return -bitOffset & 7;
  }

  private static long ones(int width) {
    return -1L >>> (Long.SIZE - width);
  }

  private static int readShort(byte[] bytes, int at) {
    return HeaderReader.unsignedShort(bytes, at);
  }

  // ---- changes, each of which returns a new frame

  /**
   * Returns the frame with this value. A frame without the field's header is returned unchanged,
   * except that setting a VLAN ID or priority adds a missing tag.
   */
  public byte[] with(MatchField set) {
    Field field = set.field();
    int at = offset(field);
    if (at >= 0) {
      int width = width(field);
      return set.isIpv6() == width > 64 ? with(at, width, set.high(), set.value()) : frame;
    }
    boolean tag = field.protocol() == Protocol.VLAN;
    return tag && networkOffset > 0 ? new PacketFields(0, 0, withTag(0x8100)).with(set) : frame;
  }

  private byte[] with(int bit, int width, long high, long low) {
    byte[] changed = frame.clone();
    if (width > 64) {
      write(changed, bit, 64, high);
      write(changed, bit + 64, 64, low);
    } else {
      write(changed, bit, width, low);
    }
    int from = bit / 8 & ~1;
    int to = (bit + width + 7) / 8;
    if (isIpv4() && from >= networkOffset && from < networkOffset + HeaderReader.IPV4_LENGTH) {
      updateChecksum(changed, networkOffset + 10, from, to);
    }
    if (from >= checksumStart && checksumOffset >= 0) {
      updateChecksum(changed, checksumOffset, from, to);
    }
    return changed;
  }

  private static void write(byte[] bytes, int from, int width, long value) {
    int end = from + width;
    long left = value << bitsToEndOfByte(end);
    long mask = ones(width) << bitsToEndOfByte(end);
    for (int at = (end - 1) / 8; at >= from / 8; at--) {
      bytes[at] = (byte) (bytes[at] & ~mask | left & mask);
      left >>>= 8;
      mask >>>= 8;
    }
  }

  /** Updates a checksum incrementally (RFC 1624), so a checksum that was wrong stays wrong. */
  private void updateChecksum(byte[] changed, int sumAt, int from, int to) {
    int rest =
        (~readShort(frame, sumAt) & 0xffff)
            + (~Frames.onesComplementSum(frame, from, to, 0) & 0xffff);
    int sum = Frames.onesComplementSum(changed, from, to, rest);
    // Both 0 and 0xffff are valid here, but in UDP, 0 means that there is no checksum.
    write(changed, 8 * sumAt, 16, sum == 0xffff ? 0xffff : ~sum);
  }

  /** Returns the frame with one more VLAN tag, whose content is copied from the outer one. */
  public byte[] withTag(int etherType) {
    ByteBuffer tagged = ByteBuffer.allocate(frame.length + TAG_LENGTH).put(frame, 0, 12);
    tagged.putShort((short) etherType).putShort((short) (isTagged() ? readShort(frame, 14) : 0));
    return tagged.put(frame, 12, frame.length - 12).array();
  }

  /** Returns the frame without its outer VLAN tag. */
  public byte[] withoutTag() {
    if (!isTagged()) {
      return frame;
    }
    ByteBuffer plain = ByteBuffer.allocate(frame.length - TAG_LENGTH).put(frame, 0, 12);
    return plain.put(frame, 12 + TAG_LENGTH, plain.remaining()).array();
  }

  /**
   * Returns the frame with its time to live decremented. A frame without IP is returned unchanged.
   *
   * @return empty if the time to live has expired
   */
  public Optional<byte[]> withDecrementedTtl() {
    if (ttlOffset < 0) {
      return Optional.of(frame);
    }
    int left = (frame[ttlOffset] & 0xff) - 1;
    return left <= 0 ? Optional.empty() : Optional.of(with(8 * ttlOffset, 8, 0, left));
  }
}
