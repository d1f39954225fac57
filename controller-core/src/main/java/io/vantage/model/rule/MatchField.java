package io.vantage.model.rule;

import com.google.common.primitives.Ints;
import io.vantage.annotation.PublicApi;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.rule.Field.Protocol;
import java.net.InetAddress;
import java.nio.ByteBuffer;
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
 * @param highMask the mask of {@code high}, or 0 if this is not an IPv6 address
 * @param mask the mask of {@code value}, which is -1 if all bits matter
 */
@PublicApi
public record MatchField(Field field, long high, long value, long highMask, long mask) {
  public static final MatchField IPV4 = Field.ETH_TYPE.is(0x0800);
  public static final MatchField UNICAST = Field.ETH_DST.is(0, 1L << 40);
  public static final MatchField ARP = Field.ETH_TYPE.is(0x0806);
  public static final MatchField IPV6 = Field.ETH_TYPE.is(0x86dd);
  public static final MatchField MPLS = Field.ETH_TYPE.is(0x8847);
  public static final MatchField LLDP = Field.ETH_TYPE.is(0x88cc);
  public static final MatchField ICMP = Field.IP_PROTO.is(1);
  public static final MatchField TCP = Field.IP_PROTO.is(6);
  public static final MatchField UDP = Field.IP_PROTO.is(17);
  public static final MatchField SCTP = Field.IP_PROTO.is(132);
  public static final MatchField ICMPV6 = Field.IP_PROTO.is(58);
  public static final MatchField UNTAGGED = Field.VLAN_VID.is(0);

  /** Matches frames of all VLANs. */
  public static final MatchField TAGGED = Field.VLAN_VID.is(Field.TAGGED, Field.TAGGED);

  /** Matches frames with a tag that has a priority, but VLAN ID 0. */
  public static final MatchField PRIORITY_TAGGED = Field.VLAN_VID.is(Field.TAGGED, -1);

  public MatchField {
    long bitsAboveWidth = bitsAboveWidth(field);
    if ((value & bitsAboveWidth) != 0) {
      throw new IllegalArgumentException(
          field + " has only " + field.width() + " bits, not enough for " + value);
    }
    mask |= bitsAboveWidth;
    value &= mask;
    high &= highMask;
    if (!isValid(field, value, highMask, mask)) {
      throw new IllegalArgumentException(
          "%s cannot have the value 0x%x with mask 0x%x".formatted(field, value, mask));
    }
  }

  /** Returns a mask of the bits above the field's width. */
  private static long bitsAboveWidth(Field field) {
    return field.width() >= Long.SIZE ? 0 : -1L << field.width();
  }

  private static boolean isValid(Field field, long value, long highMask, long mask) {
    boolean hasIdButNoTag =
        field == Field.VLAN_VID && mask == -1 && value > 0 && value < Field.TAGGED;
    return (field.isMaskable() || mask == -1)
        && (field.width() > Long.SIZE || highMask == 0)
        && !hasIdButNoTag;
  }

  /** Returns the low 64 bits of the mask, without the bits beyond the field's width. */
  public long maskWithinWidth() {
    return mask & ~bitsAboveWidth(field);
  }

  /** Returns whether this is a condition on an IPv6 address. */
  public boolean isIpv6() {
    return field.width() > Long.SIZE;
  }

  /** Returns whether all bits matter, so that a set-field action can have this value. */
  public boolean isExact() {
    return mask == -1 && (!isIpv6() || highMask == -1);
  }

  /** Returns whether a value can meet this condition and another one on the same field. */
  boolean overlaps(MatchField other) {
    return ((value ^ other.value) & mask & other.mask) == 0
        && ((high ^ other.high) & highMask & other.highMask) == 0;
  }

  /**
   * Returns whether every value that meets another condition on the same field also meets this one.
   */
  boolean covers(MatchField other) {
    return overlaps(other) && (mask & ~other.mask) == 0 && (highMask & ~other.highMask) == 0;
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

  /** Returns the value of an IP address field, such as {@link Field#IP_SRC}, without its mask. */
  public InetAddress address() {
    return address(high, value);
  }

  InetAddress addressMask() {
    return address(highMask, mask);
  }

  private InetAddress address(long first, long second) {
    return IpPrefix.address(
        isIpv6()
            ? ByteBuffer.allocate(16).putLong(first).putLong(second).array()
            : Ints.toByteArray((int) second));
  }

  /** Returns whether the mask consists of leading ones followed only by zeros. */
  public boolean isPrefix() {
    return isIpv6() && highMask != -1 ? mask == 0 && isPrefix(highMask) : isPrefix(mask);
  }

  private static boolean isPrefix(long mask) {
    return (~mask & ~mask + 1) == 0;
  }

  /**
   * Returns the value of an IP address field with its prefix length.
   *
   * @throws IllegalStateException if the mask {@linkplain #isPrefix is not a prefix}
   */
  public IpPrefix prefix() {
    if (!isPrefix()) {
      throw new IllegalStateException(this + " is not a prefix");
    }
    return new IpPrefix(address(), Long.bitCount(highMask) + Long.bitCount(maskWithinWidth()));
  }

  /**
   * Returns the prerequisite of this field (OpenFlow 1.3, table 12), if it is missing from {@code
   * present}.
   */
  public Optional<MatchField> missingPrerequisite(List<MatchField> present) {
    // 0.0.0.0/0 also stands for all IPv6 addresses.
    boolean isAnyAddress = field.protocol() == Protocol.IPV4 && matchesAnything();
    return (isAnyAddress ? Protocol.IP : field.protocol()).missingFrom(present);
  }

  /**
   * Returns the value as text, such as {@code 80}, in the format that {@link Field#parse} reads.
   */
  public String text() {
    return field.syntax().format(this);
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

  @Override
  public boolean equals(Object other) {
    return other instanceof MatchField that
        && field == that.field
        && value == that.value
        && mask == that.mask
        && high == that.high
        && highMask == that.highMask;
  }
}
