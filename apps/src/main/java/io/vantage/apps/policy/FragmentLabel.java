package io.vantage.apps.policy;

import io.vantage.model.Field;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import io.vantage.model.TableLayout;
import java.util.Optional;
import java.util.Set;

/**
 * Encodes the label that the controller gives to an IP fragment. The label holds the protocol and
 * the TCP or UDP ports of the whole datagram, so that a switch can match them although the fragment
 * does not contain them. It is stored in the OpenFlow metadata field.
 */
public final class FragmentLabel {

  /** Matches packets without a label. */
  static final MatchField NONE = Field.METADATA.is(0, TableLayout.FRAGMENT_BIT);

  /** TCP, UDP, and the IPv6 extension headers that can come before a TCP or UDP header. */
  private static final Set<Integer> PROTOCOLS_WITH_PORTS = Set.of(6, 17, 0, 43, 44, 60);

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
  static MatchField matching(Match match) {
    Optional<Integer> protocol = match.get(Field.IP_PROTO).map(MatchField::number);
    Optional<Integer> src =
        match.get(Field.TCP_SRC).or(() -> match.get(Field.UDP_SRC)).map(MatchField::number);
    Optional<Integer> dst =
        match.get(Field.TCP_DST).or(() -> match.get(Field.UDP_DST)).map(MatchField::number);
    return Field.METADATA.is(
        TableLayout.FRAGMENT_BIT | bits(protocol.orElse(0), src.orElse(0), dst.orElse(0)),
        TableLayout.FRAGMENT_BIT
            | bits(mask(protocol, 0xff), mask(src, 0xffff), mask(dst, 0xffff)));
  }

  private static int mask(Optional<Integer> value, int all) {
    return value.isPresent() ? all : 0;
  }

  /**
   * Packs the protocol into bits 32 to 39, the source port into bits 16 to 31, and the destination
   * port into bits 0 to 15.
   */
  private static long bits(int protocol, int srcPort, int dstPort) {
    return (long) protocol << 32 | (long) srcPort << 16 | dstPort;
  }
}
