package io.vantage.apps.portsecurity;

import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.DhcpMessage;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.PacketKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds the rules that check the addresses of senders. They lie above the other rules of the first
 * table. A frame that passes is marked, and is then looked up in that table again.
 */
record SenderRules(SwitchInfo sw) {
  static final Duration MUTE_TIME = Duration.ofSeconds(10);

  /** The router uses this register too, but only in later tables. */
  private static final Field IS_CHECKED = Field.REG15;

  private static final Purpose FORGED =
      Purpose.rejection("port-security does not allow its source addresses at this port");

  /**
   * The types of frames that have further addresses: IPv4, IPv6, ARP, and what a second VLAN tag
   * would hide.
   */
  private static final List<Integer> TYPES_WITH_ADDRESSES =
      List.of(EthernetFrame.IPV4, EthernetFrame.IPV6, EthernetFrame.ARP, 0x8100, 0x88a8);

  /** LLDP and BDDP, which only the controller gets. */
  private static final List<Integer> PROBE_TYPES = List.of(0x88cc, 0x8942);

  // The types of neighbour discovery (RFC 4861, section 4).
  private static final int ROUTER_ADVERTISEMENT = 134;
  private static final int SOLICITATION = 135;
  private static final int ADVERTISEMENT = 136;
  private static final int REDIRECT = 137;

  /** The priorities, from lowest to highest. Each makes exceptions to those before it. */
  private enum Level {
    DROP_ALL,
    PASS_MAC,
    DROP_IP,
    PASS_IP,
    DROP_DISCOVERY,
    LEARN,
    PASS_DISCOVERY,
    TRUST
  }

  /**
   * Returns the rules that do not depend on ports. They also close the ports that are added later.
   */
  List<FlowRule> common() {
    List<FlowRule> rules = new ArrayList<>();
    rules.add(stop(Level.DROP_ALL, Match.ANY, FORGED));
    TYPES_WITH_ADDRESSES.forEach(
        type -> rules.add(stop(Level.DROP_IP, Match.of(Field.ETH_TYPE.is(type)), FORGED)));
    Stream.of(ROUTER_ADVERTISEMENT, SOLICITATION, ADVERTISEMENT, REDIRECT)
        .forEach(type ->
            rules.add(
                stop(Level.DROP_DISCOVERY, discovery(Match.of(MatchField.IPV6), type), FORGED)));
    PROBE_TYPES.forEach(type ->
        rules.add(
            pass(Level.PASS_DISCOVERY, Match.of(Field.ETH_TYPE.is(type), MatchField.UNTAGGED))));
    rules.add(trust(PortNumbers.CONTROLLER));
    return rules;
  }

  FlowRule trust(int port) {
    return pass(Level.TRUST, Match.of(Field.IN_PORT.is(port)));
  }

  /** Returns the rules of a port that is not trusted. */
  List<FlowRule> of(int port, List<Sender> senders) {
    Match atPort = Match.of(Field.IN_PORT.is(port));
    List<FlowRule> rules = new ArrayList<>();
    senders.forEach(
        sender -> rules.addAll(forSender(atPort.and(Field.ETH_SRC.is(sender.mac())), sender)));
    if (senders.isEmpty()) {
      rules.add(learn(atPort));
    } else if (senders.stream().anyMatch(Sender::isSurelyAHost)) {
      PROBE_TYPES.forEach(type ->
          rules.add(
              rule(
                      Level.TRUST,
                      atPort.and(Field.ETH_TYPE.is(type)),
                      Purpose.plumbing("probes with which a host could fake a link"))
                  .build()));
    }
    return rules;
  }

  private List<FlowRule> forSender(Match from, Sender sender) {
    List<FlowRule> rules = new ArrayList<>();
    rules.add(
        pass(Level.PASS_MAC, from).toBuilder()
            .purpose("may send from " + sender.addressesText())
            .build());
    rules.addAll(beforeFirstAddress(from, sender.mac()));
    for (IpPrefix address : sender.addresses()) {
      packetsFrom(from, sender.mac(), address)
          .forEach(match -> rules.add(pass(Level.PASS_IP, match)));
      if (!address.isV4()) {
        discoveryOf(from.and(MatchField.IPV6), sender, address)
            .forEach(match -> rules.add(pass(Level.PASS_DISCOVERY, match)));
      }
    }
    sender
        .openRanges()
        .flatMap(range -> packetsFrom(from, sender.mac(), range))
        .forEach(match -> rules.add(learn(match)));
    return rules;
  }

  /** Lets a host ask a DHCP server, join groups, and check that an IPv4 address is free. */
  private List<FlowRule> beforeFirstAddress(Match from, MacAddress mac) {
    Match ipv6 =
        from.and(MatchField.IPV6, Field.IPV6_SRC.parse("::"), Field.IPV6_DST.parse("ff02::/16"));
    return List.of(
        pass(
            Level.PASS_DISCOVERY,
            from.and(
                MatchField.IPV4,
                MatchField.UDP,
                Field.IP_SRC.parse("0.0.0.0"),
                Field.IP_DST.parse("255.255.255.255"),
                Field.UDP_DST.is(DhcpMessage.SERVER_PORT))),
        pass(
            Level.PASS_DISCOVERY,
            from.and(MatchField.ARP, Field.ARP_SHA.is(mac), Field.ARP_SPA.parse("0.0.0.0"))),
        rule(
                Level.PASS_DISCOVERY,
                discovery(ipv6, SOLICITATION),
                Purpose.plumbing(
                    "checks for duplicates, which could disable another host's address"))
            .build(),
        pass(Level.PASS_IP, ipv6.and(MatchField.ICMPV6)));
  }

  private static Stream<Match> packetsFrom(Match from, MacAddress mac, IpPrefix address) {
    return address.isV4()
        ? Stream.of(
            from.and(MatchField.IPV4, Field.IP_SRC.is(address)),
            from.and(MatchField.ARP, Field.ARP_SHA.is(mac), Field.ARP_SPA.is(address)))
        : Stream.of(from.and(MatchField.IPV6, Field.IP_SRC.is(address)));
  }

  /**
   * The option with the MAC address may be missing, and an advertisement may come from a link-local
   * address.
   */
  private static List<Match> discoveryOf(Match from, Sender sender, IpPrefix address) {
    List<Match> matches = new ArrayList<>();
    for (MacAddress option : List.of(sender.mac(), MacAddress.ZERO)) {
      matches.add(
          discovery(from, SOLICITATION)
              .and(Field.IP_SRC.is(address), Field.IPV6_ND_SLL.is(option)));
      sender.addresses().stream()
          .filter(source ->
              source.equals(address) || (!source.isV4() && source.address().isLinkLocalAddress()))
          .forEach(source ->
              matches.add(
                  discovery(from, ADVERTISEMENT)
                      .and(
                          Field.IP_SRC.is(source),
                          Field.IPV6_ND_TARGET.is(address),
                          Field.IPV6_ND_TLL.is(option))));
    }
    return matches;
  }

  private static Match discovery(Match ipv6, int type) {
    return ipv6.and(MatchField.ICMPV6, Field.ICMPV6_TYPE.is(type));
  }

  private FlowRule pass(Level level, Match match) {
    return rule(level, match, Purpose.plumbing("addresses that a port may use"))
        .actions(new Action.SetField(IS_CHECKED.is(1)), new Action.Resubmit(sw.table(Stage.ACCESS)))
        .build();
  }

  private FlowRule learn(Match match) {
    return stop(
        Level.LEARN,
        match,
        new Purpose(
            Purpose.Kind.WAIT, "port-security has not bound its source address to this port"));
  }

  private FlowRule stop(Level level, Match match, Purpose purpose) {
    return rule(level, match, purpose)
        .cookie(PacketKind.UNCHECKED_COOKIE)
        .output(PortNumbers.CONTROLLER)
        .build();
  }

  /**
   * Returns an ephemeral rule that drops what a rejecting rule would show the controller of one
   * port.
   */
  static FlowRule mute(FlowRule rejection, int port) {
    return rejection.toBuilder()
        .priority(rejection.priority() + 1)
        .match(rejection.match().and(Field.IN_PORT.is(port)))
        .actions()
        .hardTimeoutSeconds((int) MUTE_TIME.toSeconds())
        .build();
  }

  /** Returns whether a rule shows the controller a sender that the port may still learn. */
  static boolean learns(FlowRule rule) {
    return rule.priority() == priorityOf(Level.LEARN);
  }

  private static int priorityOf(Level level) {
    return TableLayout.PORT_SECURITY_PRIORITY + 2 * level.ordinal();
  }

  /**
   * Starts a rule for frames without metadata. A frame with metadata has been checked before, and
   * has returned from another table or from the controller.
   */
  private FlowRule.Builder rule(Level level, Match match, Purpose purpose) {
    return DesiredRules.rule(
        sw,
        Stage.ACCESS,
        priorityOf(level),
        match.and(IS_CHECKED.is(0), Field.METADATA.is(0)),
        purpose);
  }
}
