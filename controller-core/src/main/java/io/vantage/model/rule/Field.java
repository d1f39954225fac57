package io.vantage.model.rule;

import static com.google.common.base.Preconditions.checkArgument;
import static io.vantage.model.rule.FieldSyntax.BITS;
import static io.vantage.model.rule.FieldSyntax.FLAGS;
import static io.vantage.model.rule.FieldSyntax.HEX;
import static io.vantage.model.rule.FieldSyntax.IP;
import static io.vantage.model.rule.FieldSyntax.MAC;
import static io.vantage.model.rule.FieldSyntax.MASKED_NUMBER;
import static io.vantage.model.rule.FieldSyntax.NUMBER;
import static io.vantage.model.rule.FieldSyntax.PORT;
import static io.vantage.model.rule.FieldSyntax.VLAN;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import io.vantage.annotation.PublicApi;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The fields that rules can match and set: all of OpenFlow 1.3 (tables 11 and 12), and some
 * extensions of Open vSwitch (ovs-fields(7)). For example, {@code Field.TCP_DST.is(80)} is a
 * condition in a match, or the value of a set-field action.
 *
 * <p>The codecs, the text form, the traces and the emulated switches are all derived from this
 * table. A field comes after its prerequisites. Stored data refers to fields by position, so add
 * new ones at the end. The columns are:
 *
 * <ol>
 *   <li>the name, followed by its aliases. If Open vSwitch does not know the name, a star marks the
 *       alias that it knows.
 *   <li>the code in OpenFlow (OXM)
 *   <li>the code in the extensions of Open vSwitch (NXM)
 *   <li>the width in bits
 *   <li>the syntax of its values
 *   <li>the protocol whose header holds the field
 *   <li>the field's first bit in that header
 *   <li>the field's layout in OpenFlow 1.0, if it has one
 * </ol>
 */
@PublicApi
public enum Field {
  IN_PORT("in_port in_port_oxm", 0, -1, 32, PORT, Protocol.NONE, 0, of10(0, 4, 2, 0)),
  IN_PHY_PORT("in_phy_port", 1, -1, 32, PORT, Protocol.NONE, 0),
  METADATA("metadata", 2, -1, 64, BITS, Protocol.NONE, 0),
  ETH_DST("eth_dst dl_dst", 3, 1, 48, MAC, Protocol.ETHERNET, 0, of10(3, 12, 6, 5)),
  ETH_SRC("eth_src dl_src", 4, 2, 48, MAC, Protocol.ETHERNET, 48, of10(2, 6, 6, 4)),
  /** The Ethernet type of the payload, after a VLAN tag. */
  ETH_TYPE("eth_type dl_type", 5, 3, 16, HEX, Protocol.ETHERNET, 96, of10(4, 22, 2, 0)),
  /** The VLAN ID. {@code is(0)} means untagged, as in {@link io.vantage.model.Host#vlan}. */
  VLAN_VID("vlan_vid dl_vlan", 6, -1, 13, VLAN, Protocol.ETHERNET, 116, of10(1, 18, 2, 1)),
  VLAN_PCP("vlan_pcp dl_vlan_pcp", 7, -1, 3, NUMBER, Protocol.VLAN, 0, of10(20, 20, 1, 2)),
  IP_DSCP("ip_dscp", 8, -1, 6, NUMBER, Protocol.IP, 8, of10(21, 24, 1, 8)),
  IP_ECN("ip_ecn nw_ecn", 9, nx(28), 2, NUMBER, Protocol.IP, 14),
  IP_PROTO("ip_proto nw_proto", 10, 6, 8, NUMBER, Protocol.IP, 72, of10(5, 25, 1, 0)),
  /** The IPv4 source address. Given an IPv6 address, it stands for {@link #IPV6_SRC}. */
  IP_SRC("ip_src nw_src ipv4_src", 11, 7, 32, IP, Protocol.IPV4, 96, of10(8, 28, 4, 6)),
  /** The IPv4 destination address. Given an IPv6 address, it stands for {@link #IPV6_DST}. */
  IP_DST("ip_dst nw_dst ipv4_dst", 12, 8, 32, IP, Protocol.IPV4, 128, of10(14, 32, 4, 7)),
  IPV6_SRC("ipv6_src", 26, nx(19), 128, IP, Protocol.IPV6, 64),
  IPV6_DST("ipv6_dst", 27, nx(20), 128, IP, Protocol.IPV6, 192),
  IPV6_FLABEL("ipv6_flabel ipv6_label*", 28, nx(27), 20, MASKED_NUMBER, Protocol.IPV6, 12),
  /** A flag for each kind of extension header in the packet (section A.2.3.7). */
  IPV6_EXTHDR("ipv6_exthdr", 39, -1, 9, BITS, Protocol.IPV6, 0),
  TCP_SRC("tcp_src", 13, 9, 16, MASKED_NUMBER, Protocol.TCP, 0, of10(6, 36, 2, 9)),
  TCP_DST("tcp_dst", 14, 10, 16, MASKED_NUMBER, Protocol.TCP, 16, of10(7, 38, 2, 10)),
  UDP_SRC("udp_src", 15, 11, 16, MASKED_NUMBER, Protocol.UDP, 0, of10(6, 36, 2, 9)),
  UDP_DST("udp_dst", 16, 12, 16, MASKED_NUMBER, Protocol.UDP, 16, of10(7, 38, 2, 10)),
  SCTP_SRC("sctp_src", 17, -1, 16, MASKED_NUMBER, Protocol.SCTP, 0),
  SCTP_DST("sctp_dst", 18, -1, 16, MASKED_NUMBER, Protocol.SCTP, 16),
  ICMPV4_TYPE("icmpv4_type icmp_type*", 19, 13, 8, NUMBER, Protocol.ICMP, 0, of10(6, 36, 2, 0)),
  ICMPV4_CODE("icmpv4_code icmp_code*", 20, 14, 8, NUMBER, Protocol.ICMP, 8, of10(7, 38, 2, 0)),
  ARP_OP("arp_op", 21, 15, 16, NUMBER, Protocol.ARP, 48, of10(5, 25, 1, 0)),
  ARP_SPA("arp_spa", 22, 16, 32, IP, Protocol.ARP, 112, of10(8, 28, 4, 0)),
  ARP_TPA("arp_tpa", 23, 17, 32, IP, Protocol.ARP, 192, of10(14, 32, 4, 0)),
  ARP_SHA("arp_sha", 24, nx(17), 48, MAC, Protocol.ARP, 64),
  ARP_THA("arp_tha", 25, nx(18), 48, MAC, Protocol.ARP, 144),
  ICMPV6_TYPE("icmpv6_type", 29, nx(21), 8, NUMBER, Protocol.ICMPV6, 0),
  ICMPV6_CODE("icmpv6_code", 30, nx(22), 8, NUMBER, Protocol.ICMPV6, 8),
  IPV6_ND_TARGET("ipv6_nd_target nd_target*", 31, nx(23), 128, IP, Protocol.ND, 64),
  IPV6_ND_SLL("ipv6_nd_sll nd_sll*", 32, nx(24), 48, MAC, Protocol.ND_SOLICITATION, 16),
  IPV6_ND_TLL("ipv6_nd_tll nd_tll*", 33, nx(25), 48, MAC, Protocol.ND_ADVERTISEMENT, 16),
  MPLS_LABEL("mpls_label", 34, -1, 20, NUMBER, Protocol.MPLS, 0),
  MPLS_TC("mpls_tc", 35, -1, 3, NUMBER, Protocol.MPLS, 20),
  MPLS_BOS("mpls_bos", 36, -1, 1, NUMBER, Protocol.MPLS, 23),
  PBB_ISID("pbb_isid", 37, -1, 24, MASKED_NUMBER, Protocol.PBB, 8),
  /** The key of the tunnel from which a packet came or to which it goes, such as a VXLAN's VNI. */
  TUNNEL_ID("tunnel_id tun_id", 38, nx(16), 64, MASKED_NUMBER, Protocol.NONE, 0),

  // The extensions of Open vSwitch.
  TCP_FLAGS("tcp_flags", 42, nx(34), 12, FLAGS, Protocol.TCP, 100),
  IP_TTL("nw_ttl ip_ttl", -1, nx(29), 8, NUMBER, Protocol.IP, 64),
  MPLS_TTL("mpls_ttl", -1, nx(30), 8, NUMBER, Protocol.MPLS, 24),
  TUNNEL_SRC("tun_src tun_ipv4_src", -1, nx(31), 32, IP, Protocol.NONE, 0),
  TUNNEL_DST("tun_dst tun_ipv4_dst", -1, nx(32), 32, IP, Protocol.NONE, 0),
  /** What {@link Action.Conntrack} has found out about the packet's connection. */
  CT_STATE("ct_state", -1, nx(105), 8, FLAGS, Protocol.NONE, 0),
  CT_ZONE("ct_zone", -1, nx(106), 16, NUMBER, Protocol.NONE, 0),
  CT_MARK("ct_mark", -1, nx(107), 32, MASKED_NUMBER, Protocol.NONE, 0),
  REG0(0),
  REG1(1),
  REG2(2),
  REG3(3),
  REG4(4),
  REG5(5),
  REG6(6),
  REG7(7),
  REG8(8),
  REG9(9),
  REG10(10),
  REG11(11),
  REG12(12),
  REG13(13),
  REG14(14),
  REG15(15),
  /** Bit 0 is set in every fragment of an IP datagram, and bit 1 in all but the first. */
  IP_FRAG("ip_frag nw_frag", -1, nx(26), 2, FieldSyntax.FRAGMENT, Protocol.IP, 0);

  /** The protocols whose headers hold fields. A match on a field must also select its protocol. */
  public enum Protocol {
    /** The field is not in the packet. The switch keeps it while the packet passes the tables. */
    NONE,
    ETHERNET,
    VLAN,
    ARP,
    MPLS,
    PBB,
    /** IPv4 or IPv6. */
    IP,
    IPV4,
    IPV6,
    ICMP,
    TCP,
    UDP,
    SCTP,
    ICMPV6,
    /** Neighbour discovery, which is either of the next two. */
    ND,
    ND_SOLICITATION,
    ND_ADVERTISEMENT;

    /** Returns whether the Ethernet type decides if a packet has this header. */
    public boolean isAboveEthernet() {
      return compareTo(VLAN) > 0;
    }

    /**
     * Returns a condition that a match lacks in order to select this protocol (OpenFlow 1.3, table
     * 12), or empty if the match selects it.
     */
    public Optional<MatchField> missingFrom(List<MatchField> match) {
      return switch (this) {
        case NONE, ETHERNET -> Optional.empty();
        case VLAN -> selectsTagged(match) ? Optional.empty() : Optional.of(MatchField.TAGGED);
        case ARP -> requireEither(match, ETH_TYPE, 0x0806, 0x8035);
        case MPLS -> requireEither(match, ETH_TYPE, 0x8847, 0x8848);
        case PBB -> require(match, ETH_TYPE, 0x88e7);
        case IP -> requireEither(match, ETH_TYPE, 0x0800, 0x86dd);
        case IPV4 -> require(match, ETH_TYPE, 0x0800);
        case IPV6 -> require(match, ETH_TYPE, 0x86dd);
        case ICMP -> IPV4.missingFrom(match).or(() -> require(match, IP_PROTO, 1));
        case TCP -> require(match, IP_PROTO, 6);
        case UDP -> require(match, IP_PROTO, 17);
        case SCTP -> require(match, IP_PROTO, 132);
        case ICMPV6 -> IPV6.missingFrom(match).or(() -> require(match, IP_PROTO, 58));
        case ND -> requireEither(match, ICMPV6_TYPE, 135, 136);
        case ND_SOLICITATION -> require(match, ICMPV6_TYPE, 135);
        case ND_ADVERTISEMENT -> require(match, ICMPV6_TYPE, 136);
      };
    }

    private static boolean selectsTagged(List<MatchField> match) {
      return match.stream().anyMatch(it -> it.field() == VLAN_VID && (it.value() & TAGGED) != 0);
    }

    private static Optional<MatchField> require(List<MatchField> match, Field field, int value) {
      return requireEither(match, field, value, value);
    }

    private static Optional<MatchField> requireEither(
        List<MatchField> match, Field field, int usual, int other) {
      for (MatchField each : match) {
        if (each.field() == field && (each.value() == usual || each.value() == other)) {
          return Optional.empty();
        }
      }
      return Optional.of(field.is(usual));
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
  public record OpenFlow10Layout(int wildcard, int offset, int bytes, int setActionType) {}

  /** Set in {@link #VLAN_VID} if the frame is tagged (OFPVID_PRESENT). */
  public static final int TAGGED = 0x1000;

  private static final Pattern LEADING_ZERO = Pattern.compile("[+-]?0[0-9]+");

  private static final Map<String, Field> BY_NAME =
      Stream.of(values())
          .flatMap(field -> field.names.stream().map(name -> Map.entry(name, field)))
          .collect(ImmutableMap.toImmutableMap(Map.Entry::getKey, Map.Entry::getValue));

  private final ImmutableList<String> names;
  private final String ovsName;
  private final int oxm;
  private final int nxm;
  private final int width;
  private final FieldSyntax syntax;
  private final Protocol protocol;
  private final int bit;
  private final OpenFlow10Layout openFlow10Layout;

  Field(int register) {
    this("reg" + register, -1, nx(register), 32, MASKED_NUMBER, Protocol.NONE, 0);
  }

  Field(String names, int oxm, int nxm, int width, FieldSyntax syntax, Protocol protocol, int bit) {
    this(names, oxm, nxm, width, syntax, protocol, bit, of10(0, 0, 0, 0));
  }

  Field(
      String names,
      int oxm,
      int nxm,
      int width,
      FieldSyntax syntax,
      Protocol protocol,
      int bit,
      OpenFlow10Layout openFlow10Layout) {
    this.names = ImmutableList.copyOf(names.replace("*", "").split(" "));
    this.ovsName = this.names.get(names.endsWith("*") ? this.names.size() - 1 : 0);
    this.oxm = oxm;
    this.nxm = nxm;
    this.width = width;
    this.syntax = syntax;
    this.protocol = protocol;
    this.bit = bit;
    this.openFlow10Layout = openFlow10Layout;
  }

  /** Returns the code of a field in the second class of NXM, whose names begin with NXM_NX. */
  private static int nx(int number) {
    return 1 << 7 | number;
  }

  private static OpenFlow10Layout of10(int wildcard, int offset, int bytes, int setActionType) {
    return new OpenFlow10Layout(wildcard, offset, bytes, setActionType);
  }

  /** Returns the field with this name. The names of Open vSwitch and Ryu are accepted too. */
  public static Optional<Field> named(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }

  /** Returns the code in OpenFlow, or -1 if there is none. Version 1.3 ends at 39. */
  public int oxm() {
    return oxm;
  }

  /**
   * Returns the code in the extensions of Open vSwitch, or -1 if there is none. It consists of the
   * class and seven bits for the field.
   */
  public int nxm() {
    return nxm;
  }

  /** Returns the width in bits. */
  public int width() {
    return width;
  }

  /** Returns the other names of the field, which Open vSwitch and Ryu use. */
  public List<String> aliases() {
    return names.subList(1, names.size());
  }

  /** Returns a name of the field that {@code ovs-ofctl} accepts, if Open vSwitch has the field. */
  public String ovsName() {
    return ovsName;
  }

  /** Returns whether a match can select some bits of the field, with a mask or a prefix. */
  public boolean isMaskable() {
    return syntax != PORT && syntax != NUMBER && syntax != HEX;
  }

  FieldSyntax syntax() {
    return syntax;
  }

  public Protocol protocol() {
    return protocol;
  }

  /**
   * Returns the position of the first bit in the header of {@link #protocol}. For a field of both
   * IP versions, this is the position in the IPv4 header.
   */
  public int bit() {
    return bit;
  }

  public boolean isMacAddress() {
    return syntax == MAC;
  }

  public boolean isIpAddress() {
    return syntax == IP;
  }

  public OpenFlow10Layout openFlow10Layout() {
    return openFlow10Layout;
  }

  /** Returns the name in OpenFlow 1.3, but {@code ip_src} and {@code ip_dst} for IPv4 addresses. */
  @Override
  public String toString() {
    return names.get(0);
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
        switch (syntax) {
          case PORT -> value & 0xffff_ffffL;
          case VLAN -> value == 0 ? 0 : value + TAGGED;
          default -> value;
        },
        -1);
  }

  /** Returns the condition that the field has this value in the bits set in the mask. */
  public MatchField is(long value, long mask) {
    return new MatchField(this, 0, value, width > Long.SIZE ? -1 : 0, mask);
  }

  public MatchField is(MacAddress address) {
    return is(address.value(), -1);
  }

  public MatchField is(MacAddress address, MacAddress mask) {
    return is(address.value(), mask.value());
  }

  public MatchField is(IpPrefix prefix) {
    int length = prefix.length();
    return is(
        prefix.address(), leadingOnes(Math.min(64, length)), leadingOnes(Math.max(0, length - 64)));
  }

  /** Returns the condition on an IP address with any mask, which need not be a prefix. */
  public MatchField is(InetAddress address, InetAddress mask) {
    checkArgument(
        address.getAddress().length == mask.getAddress().length,
        "the address and its mask must both be IPv4 or both IPv6");
    ByteBuffer bits = ByteBuffer.wrap(Arrays.copyOf(mask.getAddress(), 16));
    return is(address, bits.getLong(), bits.getLong());
  }

  /** Returns the condition on an IP address. The mask begins at the top of {@code firstMask}. */
  private MatchField is(InetAddress address, long firstMask, long secondMask) {
    ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
    boolean isV4 = bytes.remaining() == Integer.BYTES;
    Field field = isV4 ? this : this == IP_SRC ? IPV6_SRC : this == IP_DST ? IPV6_DST : this;
    if (field.width != 8 * bytes.remaining()) {
      throw new IllegalArgumentException(
          "'%s' is not an %s address".formatted(IpPrefix.of(address), isV4 ? "IPv6" : "IPv4"));
    }
    return isV4
        ? is(Integer.toUnsignedLong(bytes.getInt()), firstMask >>> Integer.SIZE)
        : new MatchField(field, bytes.getLong(), bytes.getLong(), firstMask, secondMask);
  }

  private static long leadingOnes(int ones) {
    return ones == 0 ? 0 : -1L << 64 - ones;
  }

  /**
   * Parses a value in the format of {@link MatchField#text}, and returns the condition.
   *
   * @throws IllegalArgumentException if the value is not valid for this field
   */
  public MatchField parse(String text) {
    return syntax.parse(this, text);
  }

  /**
   * Parses an unsigned 64-bit number, either decimal or hexadecimal such as {@code 0x1f}.
   *
   * @throws IllegalArgumentException if the text is not such a number
   */
  public static long unsigned(String text) {
    rejectLeadingZero(text);
    try {
      return text.regionMatches(true, 0, "0x", 0, 2)
          ? Long.parseUnsignedLong(text.substring(2), 16)
          : Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("'" + text + "' is not a 64-bit number", e);
    }
  }

  /**
   * Parses a number from 0 to {@code max}, either decimal or hexadecimal such as {@code 0x1f}.
   *
   * @throws IllegalArgumentException if the text is not such a number
   */
  public static long number(String text, long max) {
    rejectLeadingZero(text);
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

  /**
   * A leading zero is ambiguous. Open vSwitch reads it as octal, but users mean 10 by VLAN 010, and
   * 0x0800 by Ethernet type 0800.
   */
  private static void rejectLeadingZero(String text) {
    checkArgument(
        !LEADING_ZERO.matcher(text).matches(),
        "'%s' has a leading zero. Write a decimal number, or 0x before a hexadecimal one",
        text);
  }
}
