package io.vantage.model.packet;

import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/**
 * Encodes the label that the controller gives to an IP fragment. The label holds the protocol and
 * the TCP or UDP ports of the whole datagram, so that a switch can match them although the fragment
 * does not contain them. An ICMP type counts as a source port. The label is stored in the OpenFlow
 * metadata field.
 */
public final class FragmentLabel {

  /** Matches packets without a label. */
  public static final MatchField NONE = Field.METADATA.is(0, TableLayout.FRAGMENT_BIT);

  /** TCP, UDP, ICMP, ICMPv6, and the IPv6 extension headers that can come before them. */
  private static final Set<Integer> PROTOCOLS_WITH_PORTS = Set.of(6, 17, 1, 58, 0, 43, 44, 60);

  private FragmentLabel() {}

  /** Returns whether the label of a fragment must contain ports as well as the protocol. */
  public static boolean needsPorts(int protocol) {
    return PROTOCOLS_WITH_PORTS.contains(protocol);
  }

  /** Returns the label for the fragments of a packet with this protocol and these ports. */
  public static MatchField of(int protocol, int srcPort, int dstPort) {
    return Field.METADATA.is(
        TableLayout.FRAGMENT_BIT | bits(protocol, srcPort, dstPort), /* mask= */ -1);
  }

  /** Returns a match for fragments of packets with the protocol and ports of the given match. */
  public static MatchField matching(Match match) {
    return Field.METADATA.is(
        label(match, MatchField::value), label(match, MatchField::maskWithinWidth));
  }

  /** Returns the protocol and the ports in the label of a TCP or UDP fragment, or else nothing. */
  static Map<Field, Long> read(Match context) {
    long label =
        context.fields().isEmpty()
            ? 0
            : context.get(Field.METADATA).map(MatchField::value).orElse(0L);
    long protocol = label >> 32 & 0xff;
    boolean isTcp = protocol == MatchField.TCP.value();
    if ((label & TableLayout.FRAGMENT_BIT) == 0 || !(isTcp || protocol == MatchField.UDP.value())) {
      return Map.of();
    }
    return Map.of(
        Field.IP_PROTO,
        protocol,
        isTcp ? Field.TCP_SRC : Field.UDP_SRC,
        label >> 16 & 0xffff,
        isTcp ? Field.TCP_DST : Field.UDP_DST,
        label & 0xffff);
  }

  /** Packs either the values or the masks of a match. */
  private static long label(Match match, ToLongFunction<MatchField> part) {
    ToIntFunction<List<Field>> anyOf =
        fields ->
            (int)
                fields.stream()
                    .flatMap(field -> match.get(field).stream())
                    .mapToLong(part)
                    .findAny()
                    .orElse(0);
    return TableLayout.FRAGMENT_BIT
        | bits(
            anyOf.applyAsInt(List.of(Field.IP_PROTO)),
            anyOf.applyAsInt(
                List.of(Field.TCP_SRC, Field.UDP_SRC, Field.ICMPV4_TYPE, Field.ICMPV6_TYPE)),
            anyOf.applyAsInt(List.of(Field.TCP_DST, Field.UDP_DST)));
  }

  /**
   * Packs the protocol into bits 32 to 39, the source port into bits 16 to 31, and the destination
   * port into bits 0 to 15.
   */
  private static long bits(int protocol, int srcPort, int dstPort) {
    return (long) protocol << 32 | (long) srcPort << 16 | dstPort;
  }
}
