package io.vantage.model;

import com.google.common.collect.ImmutableMap;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The packet fields that rules can match and set (OpenFlow 1.3, tables 11 and 12). For example,
 * {@code Field.TCP_DST.is(80)} is a condition in a match, or the value of a set-field action.
 *
 * <p>The codecs, the text form and the emulated switches are all derived from this table. Add new
 * fields at the end, because stored data refers to them by position. The columns are:
 *
 * <ol>
 *   <li>the name, followed by its aliases
 *   <li>the code in the OXM basic class
 *   <li>the width in bits
 *   <li>the notation
 *   <li>the protocol whose header holds the field
 *   <li>the field's first bit in that header
 *   <li>the field's layout in OpenFlow 1.0
 * </ol>
 */
public enum Field {
  IN_PORT("in_port", 0, 32, Notation.PORT, Protocol.ANY, 0, of10(0, 4, 2, 0)),
  METADATA("metadata", 2, 64, Notation.BITS, Protocol.ANY, 0, OpenFlow10Layout.NONE),
  ETH_DST("eth_dst dl_dst", 3, 48, Notation.MAC, Protocol.ETHERNET, 0, of10(3, 12, 6, 5)),
  ETH_SRC("eth_src dl_src", 4, 48, Notation.MAC, Protocol.ETHERNET, 48, of10(2, 6, 6, 4)),
  /** Ethernet type of the payload, after VLAN tags. */
  ETH_TYPE("eth_type dl_type", 5, 16, Notation.HEX, Protocol.ANY, 0, of10(4, 22, 2, 0)),
  /** The VLAN ID. {@code is(0)} means untagged, as in {@link Host#vlan}. */
  VLAN_VID("vlan_vid dl_vlan", 6, 13, Notation.VLAN, Protocol.VLAN, 4, of10(1, 18, 2, 1)),
  VLAN_PCP("vlan_pcp dl_vlan_pcp", 7, 3, Notation.NUMBER, Protocol.VLAN, 0, of10(20, 20, 1, 2)),
  IP_DSCP("ip_dscp", 8, 6, Notation.NUMBER, Protocol.IP, 8, of10(21, 24, 1, 8)),
  IP_PROTO("ip_proto nw_proto", 10, 8, Notation.NUMBER, Protocol.IP, 72, of10(5, 25, 1, 0)),
  /** The IPv4 or IPv6 source address, depending on the family of the prefix. */
  IP_SRC(
      "ip_src nw_src ipv4_src ipv6_src", 11, 32, Notation.IP, Protocol.IP, 96, of10(8, 28, 4, 6)),
  /** The IPv4 or IPv6 destination address, depending on the family of the prefix. */
  IP_DST(
      "ip_dst nw_dst ipv4_dst ipv6_dst", 12, 32, Notation.IP, Protocol.IP, 128, of10(14, 32, 4, 7)),
  TCP_SRC("tcp_src", 13, 16, Notation.NUMBER, Protocol.TCP, 0, of10(6, 36, 2, 9)),
  TCP_DST("tcp_dst", 14, 16, Notation.NUMBER, Protocol.TCP, 16, of10(7, 38, 2, 10)),
  UDP_SRC("udp_src", 15, 16, Notation.NUMBER, Protocol.UDP, 0, of10(6, 36, 2, 9)),
  UDP_DST("udp_dst", 16, 16, Notation.NUMBER, Protocol.UDP, 16, of10(7, 38, 2, 10)),
  ICMPV4_TYPE("icmpv4_type icmp_type", 19, 8, Notation.NUMBER, Protocol.ICMP, 0, of10(6, 36, 2, 0)),
  ICMPV4_CODE("icmpv4_code icmp_code", 20, 8, Notation.NUMBER, Protocol.ICMP, 8, of10(7, 38, 2, 0)),
  ARP_OP("arp_op", 21, 16, Notation.NUMBER, Protocol.ARP, 48, of10(5, 25, 1, 0)),
  ARP_SPA("arp_spa", 22, 32, Notation.IP, Protocol.ARP, 112, of10(8, 28, 4, 0)),
  ARP_TPA("arp_tpa", 23, 32, Notation.IP, Protocol.ARP, 192, of10(14, 32, 4, 0)),
  ARP_SHA("arp_sha", 24, 48, Notation.MAC, Protocol.ARP, 64, OpenFlow10Layout.NONE),
  ARP_THA("arp_tha", 25, 48, Notation.MAC, Protocol.ARP, 144, OpenFlow10Layout.NONE),
  ICMPV6_TYPE("icmpv6_type", 29, 8, Notation.NUMBER, Protocol.ICMPV6, 0, OpenFlow10Layout.NONE),
  ICMPV6_CODE("icmpv6_code", 30, 8, Notation.NUMBER, Protocol.ICMPV6, 8, OpenFlow10Layout.NONE);

  /**
   * How values are written as text. Only {@code BITS}, {@code MAC} and {@code IP} can have a mask.
   */
  enum Notation {
    PORT,
    NUMBER,
    HEX,
    BITS,
    VLAN,
    MAC,
    IP
  }

  /**
   * The protocols whose headers hold fields. A match on a field must also select the field's
   * protocol: by the Ethernet type for ARP and IP, and by the IP protocol for ICMP, TCP, UDP and
   * ICMPv6.
   */
  public enum Protocol {
    ANY(0),
    ETHERNET(0),
    VLAN(0),
    ARP(0x0806),
    /** IPv4, or IPv6 with the Ethernet type 0x86dd. */
    IP(0x0800),
    ICMP(1),
    TCP(6),
    UDP(17),
    ICMPV6(58);

    private final int number;

    Protocol(int number) {
      this.number = number;
    }

    /**
     * Returns the protocol's Ethernet type or IP protocol number, or 0 if a match needs neither.
     */
    public int number() {
      return number;
    }

    /**
     * Returns the field that selects this protocol in a match, which is {@code ETH_TYPE} or {@code
     * IP_PROTO}.
     */
    public Field indicator() {
      return compareTo(IP) > 0 ? IP_PROTO : ETH_TYPE;
    }
  }

  /**
   * The layout of a field in an OpenFlow 1.0 match (section 5.2.3). Fields that never occur
   * together share a position.
   *
   * @param wildcard the position of the field's first bit in the wildcards
   * @param offset the position of the field's value in the match, in bytes
   * @param bytes the length of its value, or 0 if OpenFlow 1.0 lacks the field
   * @param setActionType the type code (OFPAT_SET_*) of the action that sets the field, or 0 if
   *     there is no such action
   */
  public record OpenFlow10Layout(int wildcard, int offset, int bytes, int setActionType) {
    static final OpenFlow10Layout NONE = new OpenFlow10Layout(0, 0, 0, 0);
  }

  private static final Pattern LEADING_ZERO = Pattern.compile("[+-]?0[0-9]+");

  /** Set in {@link #VLAN_VID} if the frame is tagged (OFPVID_PRESENT). */
  static final int TAGGED = 0x1000;

  /** Distance from the OXM code of an IPv4 address to that of the IPv6 address. */
  private static final int IPV6_OXM_OFFSET = 15;

  private static final Map<String, Field> BY_NAME =
      Stream.of(values())
          .flatMap(field -> Stream.of(field.names).map(name -> Map.entry(name, field)))
          .collect(ImmutableMap.toImmutableMap(Map.Entry::getKey, Map.Entry::getValue));

  private static final Field[] BY_OXM = new Field[128];

  static {
    for (Field field : values()) {
      BY_OXM[field.oxm] = field;
    }
    BY_OXM[IP_SRC.oxm + IPV6_OXM_OFFSET] = IP_SRC;
    BY_OXM[IP_DST.oxm + IPV6_OXM_OFFSET] = IP_DST;
  }

  private final String[] names;
  private final int oxm;
  private final int width;
  private final Notation notation;
  private final Protocol protocol;
  private final int bit;
  private final OpenFlow10Layout openFlow10Layout;

  Field(
      String names,
      int oxm,
      int width,
      Notation notation,
      Protocol protocol,
      int bit,
      OpenFlow10Layout openFlow10Layout) {
    this.names = names.split(" ");
    this.oxm = oxm;
    this.width = width;
    this.notation = notation;
    this.protocol = protocol;
    this.bit = bit;
    this.openFlow10Layout = openFlow10Layout;
  }

  private static OpenFlow10Layout of10(int wildcard, int offset, int bytes, int setActionType) {
    return new OpenFlow10Layout(wildcard, offset, bytes, setActionType);
  }

  /** Returns the field with this name. The names of Open vSwitch are accepted too. */
  public static Optional<Field> named(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }

  /** Returns the field with this code in the OXM basic class. The code must be below 128. */
  public static Optional<Field> fromOxmCode(int oxm) {
    return Optional.ofNullable(BY_OXM[oxm]);
  }

  /** Returns the code in the OXM basic class. IPv6 addresses have their own codes. */
  public int oxm(boolean ipv6) {
    return ipv6 ? oxm + IPV6_OXM_OFFSET : oxm;
  }

  /** Returns the width in bits. For IP addresses, it is the width in IPv4. */
  public int width() {
    return width;
  }

  /** Returns the other names of the field, which Open vSwitch and Ryu use. */
  public List<String> aliases() {
    return List.of(names).subList(1, names.length);
  }

  /** Returns whether a match can select some bits of the field, with a mask or a prefix. */
  public boolean isMaskable() {
    return notation == Notation.BITS || notation == Notation.MAC || notation == Notation.IP;
  }

  Notation notation() {
    return notation;
  }

  public Protocol protocol() {
    return protocol;
  }

  /**
   * Returns the position of the first bit in the header of {@link #protocol}. For IP, this is the
   * position in the IPv4 header.
   */
  public int bit() {
    return bit;
  }

  public OpenFlow10Layout openFlow10Layout() {
    return openFlow10Layout;
  }

  /**
   * Returns the name in OpenFlow 1.3, except that {@code ip_src} and {@code ip_dst} cover both IP
   * versions.
   */
  @Override
  public String toString() {
    return names[0];
  }

  // ---- conditions

  /**
   * Returns the condition that the field has this value.
   *
   * @throws IllegalArgumentException if the value does not fit the field. The overloads do the
   *     same.
   */
  public MatchField is(long value) {
    return is(
        switch (notation) {
          case PORT -> value & 0xffff_ffffL;
          case VLAN -> value == 0 ? 0 : value + TAGGED;
          default -> value;
        },
        -1);
  }

  /** Returns the condition that the field has this value in the bits set in the mask. */
  public MatchField is(long value, long mask) {
    return new MatchField(this, 0, value, 0, mask);
  }

  public MatchField is(MacAddress address) {
    return is(address.value(), -1);
  }

  public MatchField is(MacAddress address, MacAddress mask) {
    return is(address.value(), mask.value());
  }

  public MatchField is(IpPrefix prefix) {
    ByteBuffer address = ByteBuffer.wrap(prefix.address().getAddress());
    int length = prefix.length();
    if (prefix.isV4()) {
      return is(Integer.toUnsignedLong(address.getInt()), -1L << 32 - length);
    } else if (protocol != Protocol.IP) {
      throw new IllegalArgumentException("'" + prefix + "' is not an IPv4 address");
    }
    long highMask = maskOfLeadingOnes(Math.min(64, length));
    long mask = maskOfLeadingOnes(Math.max(0, length - 64));
    return new MatchField(this, address.getLong(), address.getLong(), highMask, mask);
  }

  /** Returns a mask with this many leading ones. */
  private static long maskOfLeadingOnes(int ones) {
    return ones == 0 ? 0 : -1L << 64 - ones;
  }

  /**
   * Parses a value in the format of {@link MatchField#text}, and returns the condition.
   *
   * @throws IllegalArgumentException if the value is not valid for this field
   */
  public MatchField parse(String text) {
    return switch (notation) {
      case PORT -> is(PortNumbers.parse(text));
      case NUMBER, HEX -> is(number(text, (1L << width) - 1));
      case BITS -> masked(text, Field::unsigned);
      case VLAN -> vlan(text);
      case MAC -> masked(text, address -> MacAddress.parse(address).value());
      case IP -> is(IpPrefix.parse(text));
    };
  }

  private MatchField masked(String text, ToLongFunction<String> parser) {
    String[] parts = text.split("/", 2);
    long mask = parts.length < 2 ? -1 : parser.applyAsLong(parts[1]);
    return is(parser.applyAsLong(parts[0]), mask);
  }

  /**
   * Parses an unsigned 64-bit number, either decimal or hexadecimal such as {@code 0x1f}.
   *
   * @throws IllegalArgumentException if the text is not such a number
   */
  public static long unsigned(String text) {
    try {
      return text.startsWith("0x")
          ? Long.parseUnsignedLong(text.substring(2), 16)
          : Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("'" + text + "' is not a 64-bit number", e);
    }
  }

  private MatchField vlan(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "none" -> MatchField.UNTAGGED;
      case "any" -> MatchField.TAGGED;
      case "priority" -> MatchField.PRIORITY_TAGGED;
      case "0" ->
          throw new IllegalArgumentException(
              "0 is no VLAN id. Write none for untagged frames, or priority for priority-tagged frames");
      default -> is(number(text, 4095));
    };
  }

  /**
   * Parses a number from 0 to {@code max}, either decimal or hexadecimal such as {@code 0x1f}.
   *
   * @throws IllegalArgumentException if the text is not such a number
   */
  public static long number(String text, long max) {
    // A leading zero is ambiguous. Java reads it as octal, but users mean 10 by VLAN 010, and
    // 0x0800 by Ethernet type 0800.
    if (LEADING_ZERO.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' has a leading zero. Write a decimal number, or 0x before a hexadecimal one");
    }
    try {
      long value = Long.decode(text);
      if (value >= 0 && value <= max) {
        return value;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw new IllegalArgumentException("'" + text + "' is not a number from 0 to " + max);
  }
}
