package io.vantage.apps.policy;

import io.vantage.model.Field;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import io.vantage.model.TableLayout;
import java.util.Optional;
import java.util.Set;

/**
 * Encodes the label of an IP fragment: the protocol and ports of the whole packet, in the metadata
 * field of the switch.
 */
public final class FragmentLabel {

  /** Matches packets without a label. */
  static final MatchField NONE = Field.METADATA.is(0, TableLayout.FRAGMENT_BIT);

  /** TCP, UDP, and the IPv6 extension headers that one of them may follow. */
  private static final Set<Integer> PROTOCOLS_WITH_PORTS = Set.of(6, 17, 0, 43, 44, 60);

  private FragmentLabel() {}

  /** Returns whether the label of a fragment needs more than its protocol. */
  public static boolean needsPorts(int protocol) {
    return PROTOCOLS_WITH_PORTS.contains(protocol);
  }

  /** Returns the label for the fragments of a packet with this protocol and these ports. */
  public static MatchField of(int protocol, int srcPort, int dstPort) {
    return Field.METADATA.is(TableLayout.FRAGMENT_BIT | bits(protocol, srcPort, dstPort), -1);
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

  private static long bits(int protocol, int srcPort, int dstPort) {
    return (long) protocol << 32 | (long) srcPort << 16 | dstPort;
  }
}
