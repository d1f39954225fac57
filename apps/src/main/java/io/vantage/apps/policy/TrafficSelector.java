package io.vantage.apps.policy;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.model.Field;
import io.vantage.model.IpPrefix;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * IP traffic selected by addresses, protocol and ports; empty fields match anything. A selector
 * without an address covers IPv4 and IPv6, as far as the protocol allows.
 *
 * @param protocol condition on the IP protocol
 */
public record TrafficSelector(
    Optional<IpPrefix> src,
    Optional<IpPrefix> dst,
    Optional<MatchField> protocol,
    Optional<Integer> srcPort,
    Optional<Integer> dstPort) {
  /** Keys of a {@link PolicyLine} that select traffic, in the order of the alphabet. */
  public static final Set<String> KEYS = keysAnd();

  private static final Optional<MatchField> TCP = Optional.of(MatchField.TCP);

  public TrafficSelector {
    if (src.isPresent() && dst.isPresent() && src.get().isV4() != dst.get().isV4()) {
      throw new IllegalArgumentException("src and dst must both be IPv4 or both IPv6");
    }
    boolean ports = srcPort.isPresent() || dstPort.isPresent();
    if (ports && !protocol.equals(TCP) && !protocol.equals(Optional.of(MatchField.UDP))) {
      throw new IllegalArgumentException("sport and dport need proto=tcp or proto=udp");
    }
    checkArgument(
        !families(src, dst, protocol).isEmpty(),
        "proto=icmp is for IPv4 only, icmpv6 for IPv6 only");
  }

  /** Returns the keys that select traffic, and others. */
  public static SortedSet<String> keysAnd(String... others) {
    SortedSet<String> keys = new TreeSet<>(List.of("src", "dst", "proto", "sport", "dport"));
    keys.addAll(List.of(others));
    return Collections.unmodifiableSortedSet(keys);
  }

  /** Selects all traffic between some addresses. */
  public static TrafficSelector between(Optional<IpPrefix> src, Optional<IpPrefix> dst) {
    return new TrafficSelector(src, dst, Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** Returns whether a line selects traffic. */
  public static boolean isIn(PolicyLine line) {
    return line.values().keySet().stream().anyMatch(KEYS::contains);
  }

  /**
   * Returns the selector in a line.
   *
   * @throws IllegalArgumentException naming the key and the rule that it breaks
   */
  public static TrafficSelector of(PolicyLine line) {
    return new TrafficSelector(
        line.value("src", IpPrefix::parse),
        line.value("dst", IpPrefix::parse),
        line.value("proto").map(TrafficSelector::protocol),
        line.number("sport", 0, 0xffff),
        line.number("dport", 0, 0xffff));
  }

  private static MatchField protocol(String value) {
    String rule = "proto must be tcp, udp, icmp, icmpv6 or a number from 0 to 255, not " + value;
    return switch (value) {
      case "icmp" -> MatchField.ICMP;
      case "tcp" -> MatchField.TCP;
      case "udp" -> MatchField.UDP;
      case "icmpv6" -> MatchField.ICMPV6;
      default -> Field.IP_PROTO.is(PolicyLine.number(value, 0, 255, rule));
    };
  }

  /** Returns the address families of packets that can have all of this. */
  private static List<MatchField> families(
      Optional<IpPrefix> src, Optional<IpPrefix> dst, Optional<MatchField> protocol) {
    Optional<Boolean> isV4 = src.or(() -> dst).map(IpPrefix::isV4);
    List<MatchField> families = new ArrayList<>();
    if (isV4.orElse(true) && !protocol.equals(Optional.of(MatchField.ICMPV6))) {
      families.add(MatchField.IPV4);
    }
    if (!isV4.orElse(false) && !protocol.equals(Optional.of(MatchField.ICMP))) {
      families.add(MatchField.IPV6);
    }
    return families;
  }

  /**
   * Returns the matches for this traffic, one per address family.
   *
   * @param more further conditions
   */
  public List<Match> matches(MatchField... more) {
    return families(src, dst, protocol).stream().map(family -> match(family, more)).toList();
  }

  private Match match(MatchField family, MatchField... more) {
    List<MatchField> fields = new ArrayList<>(List.of(more));
    fields.add(family);
    src.map(Field.IP_SRC::is).ifPresent(fields::add);
    dst.map(Field.IP_DST::is).ifPresent(fields::add);
    protocol.ifPresent(fields::add);
    boolean tcp = protocol.equals(TCP);
    srcPort.ifPresent(port -> fields.add(tcp ? Field.TCP_SRC.is(port) : Field.UDP_SRC.is(port)));
    dstPort.ifPresent(port -> fields.add(tcp ? Field.TCP_DST.is(port) : Field.UDP_DST.is(port)));
    return new Match(fields);
  }
}
