package io.vantage.model;

import com.google.common.primitives.Ints;
import io.vantage.model.Field.Notation;
import io.vantage.model.Field.Protocol;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * One condition on a packet, such as {@code ip_dst=10.0.0.0/8}. Create it with {@link Field#is}.
 *
 * <p>Only the bits that are set in the mask matter. The other bits of the value are cleared, and
 * the mask bits beyond the field's width are set, so that equivalent conditions are equal.
 *
 * @param high the upper half of an IPv6 address, and otherwise 0
 * @param value the value as in an OXM TLV (OpenFlow 1.3, section A.2.3.7)
 * @param highMask the mask of {@code high}, which is 0 unless this is an IPv6 address
 * @param mask the mask of {@code value}, which is -1 if all bits matter
 */
public record MatchField(Field field, long high, long value, long highMask, long mask) {
  public static final MatchField IPV4 = Field.ETH_TYPE.is(0x0800);
  public static final MatchField ARP = Field.ETH_TYPE.is(0x0806);
  public static final MatchField IPV6 = Field.ETH_TYPE.is(0x86dd);
  public static final MatchField LLDP = Field.ETH_TYPE.is(0x88cc);
  public static final MatchField ICMP = Field.IP_PROTO.is(1);
  public static final MatchField TCP = Field.IP_PROTO.is(6);
  public static final MatchField UDP = Field.IP_PROTO.is(17);
  public static final MatchField ICMPV6 = Field.IP_PROTO.is(58);
  public static final MatchField UNTAGGED = Field.VLAN_VID.is(0);

  /** Matches frames of all VLANs. */
  public static final MatchField TAGGED = Field.VLAN_VID.is(Field.TAGGED, Field.TAGGED);

  /** Matches frames with a tag that has a priority, but VLAN ID 0. */
  public static final MatchField PRIORITY_TAGGED = Field.VLAN_VID.is(Field.TAGGED, -1);

  public MatchField {
    long bitsAboveWidth = highMask == 0 ? bitsAboveWidth(field) : 0;
    if ((value & bitsAboveWidth) != 0) {
      throw new IllegalArgumentException(
          field + " has only " + field.width() + " bits, not enough for " + value);
    }
    mask |= bitsAboveWidth;
    value &= mask;
    high &= highMask;
    if (field == Field.VLAN_VID && value == 0 && (mask & Field.TAGGED) != 0) {
      mask = -1; // untagged frames have no VLAN ID
    }
    if (!isValid(field, value, highMask, mask)) {
      throw new IllegalArgumentException(
          "%s cannot have the value 0x%x with mask 0x%x".formatted(field, value, mask));
    }
  }

  /** Returns a mask of the bits above the field's width. */
  private static long bitsAboveWidth(Field field) {
    return field.width() == Long.SIZE ? 0 : -1L << field.width();
  }

  private static boolean isValid(Field field, long value, long highMask, long mask) {
    return switch (field.notation()) {
      case PORT, NUMBER, HEX -> mask == -1 && highMask == 0;
      case VLAN ->
          highMask == 0
              && (mask == -1
                  ? value == 0 || value >= Field.TAGGED
                  : value == Field.TAGGED && mask == -Field.TAGGED);
      case BITS, MAC -> highMask == 0;
      case IP ->
          isPrefix(highMask)
              && isPrefix(mask)
              && (highMask == 0 || field.protocol() == Protocol.IP)
              && (highMask == 0 || highMask == -1 || mask == 0);
    };
  }

  /** Returns whether a mask consists of leading ones followed only by zeros. */
  private static boolean isPrefix(long mask) {
    return (~mask & ~mask + 1) == 0;
  }

  public boolean isIpv6() {
    return highMask != 0;
  }

  /** Returns whether all bits matter, so that a set-field action can have this value. */
  public boolean isExact() {
    return mask == -1 && (highMask == 0 || highMask == -1);
  }

  /** Returns whether a value can meet this condition and another one on the same field. */
  boolean overlaps(MatchField other) {
    return ((value ^ other.value) & mask & other.mask) == 0
        && ((high ^ other.high) & highMask & other.highMask) == 0;
  }

  /** Returns whether no bit matters. A {@link Match} omits such a field. */
  boolean matchesAnything() {
    return highMask == 0 && mask == bitsAboveWidth(field);
  }

  /** Returns the value as a number, a port or a VLAN ID. The VLAN ID of untagged frames is 0. */
  public int number() {
    return (int) (field == Field.VLAN_VID ? value & 0xfff : value);
  }

  /** Returns the value of a MAC address field, such as {@link Field#ETH_SRC}. */
  public MacAddress mac() {
    return new MacAddress(value);
  }

  /** Returns the value of an IP address field, such as {@link Field#IP_SRC}. */
  public IpPrefix prefix() {
    byte[] address =
        isIpv6()
            ? ByteBuffer.allocate(16).putLong(high).putLong(value).array()
            : Ints.toByteArray(number());
    int length = Long.bitCount(highMask) + Long.bitCount(mask) - (isIpv6() ? 0 : Integer.SIZE);
    return new IpPrefix(IpPrefix.address(address), length);
  }

  /**
   * Returns the prerequisite of this field (OpenFlow 1.3, table 12), if it is missing from {@code
   * present}.
   */
  public Optional<MatchField> missingPrerequisite(List<MatchField> present) {
    Protocol protocol = field.protocol();
    if (protocol.number() == 0) {
      return Optional.empty();
    }
    for (MatchField each : present) {
      if (each.field == protocol.indicator() && existsInProtocol(each.value)) {
        return Optional.empty();
      }
    }
    return Optional.of(isIpv6() ? IPV6 : protocol.indicator().is(protocol.number()));
  }

  /** Returns whether packets with this Ethernet type or IP protocol have the field. */
  private boolean existsInProtocol(long number) {
    boolean ipv6 = field.protocol() == Protocol.IP && number == IPV6.value;
    return ipv6
        ? isIpv6() || field.notation() != Notation.IP || matchesAnything() // such as ::/0
        : number == field.protocol().number() && !isIpv6();
  }

  /**
   * Returns the value as text, such as {@code 80}, in the format that {@link Field#parse} reads.
   */
  public String text() {
    return switch (field.notation()) {
      case PORT -> PortNumbers.text(number());
      case NUMBER -> Long.toString(value);
      case HEX -> "0x" + HexFormat.of().toHexDigits((short) value);
      case BITS -> masked("0x" + Long.toHexString(value), "0x" + Long.toHexString(mask));
      case VLAN ->
          value == 0
              ? "none"
              : mask != -1 ? "any" : number() == 0 ? "priority" : Integer.toString(number());
      case MAC ->
          masked(mac().toString(), new MacAddress(mask & ~bitsAboveWidth(field)).toString());
      case IP -> prefix().toString();
    };
  }

  private String masked(String exact, String bits) {
    return mask == -1 ? exact : exact + "/" + bits;
  }

  /** Returns the condition as text, such as {@code tcp_dst=80}. */
  @Override
  public String toString() {
    return field + "=" + text();
  }

  /**
   * Returns a hash code that is the same in every run, so that simulations are repeatable. An
   * enum's own hash code is not.
   */
  @Override
  public int hashCode() {
    return 31 * Long.hashCode(31 * (31 * high + value) + (mask ^ highMask)) + field.ordinal();
  }
}
