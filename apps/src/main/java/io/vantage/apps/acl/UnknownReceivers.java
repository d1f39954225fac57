package io.vantage.apps.acl;

import io.vantage.apps.policy.Endpoint;
import io.vantage.model.ConnectPoint;
import io.vantage.model.IpPrefix;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.PolicyRegister;
import io.vantage.network.PolicyRegister.Flag;
import io.vantage.network.topology.Topology;
import java.net.Inet4Address;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says where a denied host may be that has not shown its address yet: at any edge port without a
 * known address of the same IP version. Such a host would accept a broadcast, so the list treats
 * these ports as if it were there. They share flags, so that a line needs no rule for each port.
 *
 * @param denied the denied receivers that may include an unknown host
 */
record UnknownReceivers(Topology topology, Set<Endpoint> denied) {
  private static final Set<Flag> FLAGS = EnumSet.of(Flag.NO_IPV4, Flag.NO_IPV6);

  static UnknownReceivers among(List<Endpoint> denied, Topology topology) {
    return new UnknownReceivers(
        topology,
        denied.stream().filter(to -> mayBeUnknown(to, topology)).collect(Collectors.toSet()));
  }

  static boolean mayBeUnknown(Endpoint to, Topology topology) {
    Optional<IpPrefix> single = to.prefix().filter(IpPrefix::isHost);
    return !to.isGroup()
        && to.hosts(topology).isEmpty()
        && single.map(one -> topology.hostsWith(one.address()).isEmpty()).orElse(true);
  }

  boolean mayBeAt(ConnectPoint edge) {
    Set<Flag> flags = flagsOf(edge);
    return denied.stream().anyMatch(to -> flags.containsAll(flagsFor(to)));
  }

  /** Selects the frames that are to leave by a port, and need its {@link #marks}. */
  static Match unmarked(int port) {
    return Match.of(
        PolicyRegister.leavesBy(port)
            .and(Flag.NO_IPV4, false)
            .and(Flag.NO_IPV6, false)
            .and(Flag.CONFIGURES, false)
            .field());
  }

  List<Action> marks(ConnectPoint port) {
    return flagsOf(port).stream().map(flag -> flag.set(true)).toList();
  }

  /** Selects the marked frames that may be on their way to a receiver. */
  Optional<MatchField> markedFor(Endpoint to) {
    PolicyRegister.Condition marked = new PolicyRegister.Condition(0, 0);
    for (Flag flag : flagsFor(to)) {
      marked = marked.and(flag, true);
    }
    return denied.contains(to) ? Optional.of(marked.field()) : Optional.empty();
  }

  /** Selects DHCP and router advertisements, without which some hosts would never be known. */
  static Stream<Match> configuration() {
    Match v4 = Match.of(MatchField.IPV4, MatchField.UDP);
    Match v6 = Match.of(MatchField.IPV6);
    return Stream.of(
            v4.and(Field.UDP_SRC.is(68), Field.UDP_DST.is(67)),
            v4.and(Field.UDP_SRC.is(67), Field.UDP_DST.is(68)),
            v6.and(MatchField.UDP, Field.UDP_SRC.is(546), Field.UDP_DST.is(547)),
            v6.and(MatchField.ICMPV6, Field.ICMPV6_TYPE.is(134)))
        .map(match -> match.and(PolicyRegister.has(Flag.CONFIGURES, false).field()));
  }

  private static Set<Flag> flagsFor(Endpoint to) {
    return to.prefix().map(some -> Set.of(some.isV4() ? Flag.NO_IPV4 : Flag.NO_IPV6)).orElse(FLAGS);
  }

  private Set<Flag> flagsOf(ConnectPoint port) {
    Set<Flag> flags = EnumSet.copyOf(FLAGS);
    topology.hostsAt(port).stream()
        .flatMap(host -> host.addresses().stream())
        .filter(address -> address instanceof Inet4Address || !address.isLinkLocalAddress())
        .forEach(
            address -> flags.remove(address instanceof Inet4Address ? Flag.NO_IPV4 : Flag.NO_IPV6));
    return flags;
  }
}
