package io.vantage.apps.policy;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.IpPrefix;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Selects IP traffic by its source, destination, protocol, TCP or UDP ports and ICMP type. Empty
 * fields match anything. It covers both IPv4 and IPv6, unless a prefix or the protocol restricts it
 * to one family.
 *
 * @param bothWays whether source and destination may be swapped. The ports are never swapped
 * @param protocol the condition on the IP protocol
 */
public record TrafficSelector(
    Endpoint src,
    Endpoint dst,
    boolean bothWays,
    Optional<MatchField> protocol,
    Optional<PortRange> srcPort,
    Optional<PortRange> dstPort,
    Optional<Integer> icmpType) {

  /** The keys of a {@link SettingLine} that select traffic, in alphabetical order. */
  public static final Set<String> KEYS = selectorKeysAnd();

  private static final Optional<MatchField> TCP = Optional.of(MatchField.TCP);
  private static final Map<String, MatchField> PROTOCOLS =
      Map.of(
          "icmp",
          MatchField.ICMP,
          "tcp",
          MatchField.TCP,
          "udp",
          MatchField.UDP,
          "icmpv6",
          MatchField.ICMPV6);

  /** The numbers of ICMP types in IPv4 and IPv6, by their names in nftables. */
  private static final Map<String, List<Integer>> ICMP_TYPES =
      Map.of(
          "echo-request",
          List.of(8, 128),
          "echo-reply",
          List.of(0, 129),
          "destination-unreachable",
          List.of(3, 1),
          "time-exceeded",
          List.of(11, 3));

  public TrafficSelector {
    checkArgument(
        icmpType.isEmpty()
            || protocol.filter(Set.of(MatchField.ICMP, MatchField.ICMPV6)::contains).isPresent(),
        "type needs proto=icmp or proto=icmpv6");
    checkArgument(
        Stream.of(true, false).anyMatch(v4 -> src.allowsFamily(v4) && dst.allowsFamily(v4)),
        "src and dst must both be IPv4 or both IPv6");
    boolean ports = srcPort.isPresent() || dstPort.isPresent();
    if (ports && !protocol.equals(TCP) && !protocol.equals(Optional.of(MatchField.UDP))) {
      throw new IllegalArgumentException("sport and dport need proto=tcp or proto=udp");
    }
    checkArgument(
        !families(src, dst, protocol).isEmpty(),
        "proto=icmp is for IPv4 only, icmpv6 for IPv6 only");
  }

  /** Returns the keys that select traffic together with the given keys. */
  public static SortedSet<String> selectorKeysAnd(String... others) {
    SortedSet<String> keys =
        new TreeSet<>(List.of("host", "ip", "src", "dst", "proto", "sport", "dport", "type"));
    keys.addAll(List.of(others));
    return Collections.unmodifiableSortedSet(keys);
  }

  /** Returns whether a line of the settings has at least one of the {@link #KEYS}. */
  public static boolean hasSelectorKey(SettingLine line) {
    return line.values().keySet().stream().anyMatch(KEYS::contains);
  }

  /**
   * Parses the selector from a line of the settings.
   *
   * @throws IllegalArgumentException if a value is invalid. The message names its key
   */
  public static TrafficSelector of(SettingLine line) {
    Optional<Endpoint> host = line.value("host", Endpoint::parse);
    checkArgument(
        host.map(Endpoint::isHost).orElse(true),
        "host must be the IP or MAC address of a host. For a prefix, write ip=");
    Optional<Endpoint> ip = line.value("ip", text -> Endpoint.of(IpPrefix.parse(text)));
    Optional<Endpoint> src = line.value("src", Endpoint::parse);
    Optional<Endpoint> dst = line.value("dst", Endpoint::parse);
    checkArgument(
        Stream.of(host, ip, src.or(() -> dst)).filter(Optional::isPresent).count() <= 1,
        "host and ip stand for either end, so they cannot be combined with each other, src or dst");
    Optional<MatchField> protocol = line.value("proto").map(TrafficSelector::protocol);
    return new TrafficSelector(
        host.or(() -> ip).or(() -> src).orElse(Endpoint.ANY),
        dst.orElse(Endpoint.ANY),
        host.isPresent() || ip.isPresent(),
        protocol,
        line.value("sport").map(text -> PortRange.parse("sport", text)),
        line.value("dport").map(text -> PortRange.parse("dport", text)),
        line.value("type")
            .map(text -> parseIcmpType(text, protocol.equals(Optional.of(MatchField.ICMP)))));
  }

  private static int parseIcmpType(String text, boolean v4) {
    return ICMP_TYPES.containsKey(text)
        ? ICMP_TYPES.get(text).get(v4 ? 0 : 1)
        : SettingLine.number(
            text,
            0,
            255,
            "type must be a number from 0 to 255 or a name such as echo-request, not "
                + text
                + SettingLine.hint(text, ICMP_TYPES.keySet()));
  }

  /**
   * Parses the name or number of an IP protocol.
   *
   * @throws IllegalArgumentException if the value is neither
   */
  public static MatchField protocol(String value) {
    String errorMessage =
        "proto must be tcp, udp, icmp, icmpv6 or a number from 0 to 255, not "
            + value
            + SettingLine.hint(value, PROTOCOLS.keySet());
    return PROTOCOLS.containsKey(value)
        ? PROTOCOLS.get(value)
        : Field.IP_PROTO.is(SettingLine.number(value, 0, 255, errorMessage));
  }

  /**
   * Returns the address families that the arguments allow: true stands for IPv4, and false for
   * IPv6.
   */
  private static List<Boolean> families(Endpoint src, Endpoint dst, Optional<MatchField> protocol) {
    return Stream.of(true, false)
        .filter(v4 -> src.allowsFamily(v4) && dst.allowsFamily(v4))
        .filter(v4 -> !protocol.equals(Optional.of(v4 ? MatchField.ICMPV6 : MatchField.ICMP)))
        .toList();
  }

  /** Returns the host that the key {@code host} names. */
  public Optional<Endpoint> host() {
    return Optional.of(src).filter(end -> bothWays && end.isHost());
  }

  /** Returns a text that identifies this selector, and is the same on every replica. */
  public String identity() {
    return List.of(
            src, src.isHost(), dst, dst.isHost(), bothWays, protocol, srcPort, dstPort, icmpType)
        .toString();
  }

  /**
   * Returns the matches for this traffic, based on the hosts as they are known now.
   *
   * @param strict whether to match only the confirmed addresses of a host, as an allow rule must.
   *     If false, everything with the host's MAC address matches too
   */
  public List<Match> matches(NamedHosts hosts, boolean strict) {
    Set<Match> matches = new LinkedHashSet<>();
    for (TrafficSelector direction : directions()) {
      for (boolean v4 : families(src, dst, protocol)) {
        for (var from : direction.src.conditions(v4, Field.ETH_SRC, Field.IP_SRC, hosts, strict)) {
          for (var to : direction.dst.conditions(v4, Field.ETH_DST, Field.IP_DST, hosts, strict)) {
            matches.addAll(matches(v4, Stream.concat(from.stream(), to.stream()).toList()));
          }
        }
      }
    }
    return List.copyOf(matches);
  }

  /**
   * Returns the matches for the protocol, ports and type of this selector, with the given
   * conditions on the addresses. There is exactly one, unless the selector has a range of ports.
   */
  public List<Match> matches(boolean v4, List<MatchField> endpoints) {
    List<MatchField> fields = new ArrayList<>(endpoints);
    fields.add(v4 ? MatchField.IPV4 : MatchField.IPV6);
    protocol.ifPresent(fields::add);
    // A switch sees type 0 in all fragments, so they are left to the fragment rules.
    icmpType.ifPresent(type ->
        Collections.addAll(
            fields,
            (v4 ? Field.ICMPV4_TYPE : Field.ICMPV6_TYPE).is(type),
            Field.IP_FRAG.parse("no")));
    boolean tcp = protocol.equals(TCP);
    List<List<MatchField>> ports = new ArrayList<>();
    srcPort.ifPresent(range -> ports.add(range.conditions(tcp ? Field.TCP_SRC : Field.UDP_SRC)));
    dstPort.ifPresent(range -> ports.add(range.conditions(tcp ? Field.TCP_DST : Field.UDP_DST)));
    return Lists.cartesianProduct(ports).stream()
        .map(each -> new Match(fields).and(each.toArray(MatchField[]::new)))
        .toList();
  }

  /** Returns one selector for each direction that this one covers. */
  public List<TrafficSelector> directions() {
    return bothWays ? List.of(between(src, dst), between(dst, src)) : List.of(this);
  }

  /** Returns a selector for the same kind of traffic in one direction between two endpoints. */
  public TrafficSelector between(Endpoint from, Endpoint to) {
    return new TrafficSelector(
        from, to, /* bothWays= */ false, protocol, srcPort, dstPort, icmpType);
  }

  /**
   * Returns whether this selects all that the other does. Further addresses of hosts do not count.
   */
  public boolean covers(TrafficSelector other) {
    return covers(protocol, other.protocol, Object::equals)
        && covers(srcPort, other.srcPort, PortRange::covers)
        && covers(dstPort, other.dstPort, PortRange::covers)
        && covers(icmpType, other.icmpType, Object::equals)
        && other.directions().stream()
            .allMatch(theirs ->
                directions().stream()
                    .anyMatch(mine -> mine.src.covers(theirs.src) && mine.dst.covers(theirs.dst)));
  }

  private static <T> boolean covers(
      Optional<T> wide, Optional<T> narrow, BiPredicate<T, T> covers) {
    return wide.isEmpty() || (narrow.isPresent() && covers.test(wide.get(), narrow.get()));
  }

  /** Returns the selector for all packets between the same ends, which includes their fragments. */
  public TrafficSelector withAnyProtocol() {
    return new TrafficSelector(
        src, dst, bothWays, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
  }
}
