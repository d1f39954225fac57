package io.vantage.apps.acl;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import com.google.common.primitives.Ints;
import io.vantage.apps.policy.Endpoint;
import io.vantage.apps.policy.NormalPort;
import io.vantage.apps.policy.Policy;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.policy.TrafficSelector;
import io.vantage.apps.support.Neighbours;
import io.vantage.apps.support.Tracking;
import io.vantage.apps.support.Tracking.Zone;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.network.PolicyRegister;
import io.vantage.network.PolicyRegister.Flag;
import io.vantage.network.ReceiverChecks;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.DesiredRules;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes the rules that each packet passes before it leaves by an edge port, whoever has sent it
 * there. {@link ReceiverChecks} leads the outputs to them.
 *
 * <ol>
 *   <li>{@link Stage#RECHECK} applies the list again if the first table has not seen the packet in
 *       this form, for example because a rule has changed its destination.
 *   <li>{@link Stage#RECEIVERS} applies the list as if the packet were addressed to the hosts at
 *       the port, unless it is. That covers floods, multicasts, and outputs to the wrong port.
 * </ol>
 */
record ReceiverRules(
    Topology topology,
    SwitchInfo sw,
    List<AccessRule> rules,
    Policy policy,
    NormalPort normalPort) {
  private static final int SHORTEST_SUBNET = 8;
  private static final int ABOVE_LIST = AclRules.EXEMPT + 1;
  private static final List<MatchField> FAMILIES = List.of(MatchField.IPV4, MatchField.IPV6);
  private static final MatchField MULTICAST =
      Field.ETH_DST.parse("01:00:00:00:00:00/01:00:00:00:00:00");

  /**
   * A second visit to the connection tracker would lose a fragment, so it never counts as a reply.
   */
  private static final MatchField WHOLE = Field.IP_FRAG.parse("no");

  private static final Purpose PASSES = Purpose.plumbing("packets that may reach their receiver");

  /**
   * Returns the receivers for which it matters where a packet really goes. A denial for all
   * receivers counts only if an earlier line allows some hosts, because it has otherwise been
   * applied where the packet entered the network.
   */
  static List<Endpoint> deniedReceivers(List<AccessRule> rules) {
    return rules.stream()
        .flatMap(rule -> rule.receivers().filter(to -> isGuardedBy(rule, to, rules)))
        .distinct()
        .toList();
  }

  private static boolean isGuardedBy(AccessRule rule, Endpoint to, List<AccessRule> rules) {
    return !rule.allow()
        && (!to.equals(Endpoint.ANY)
            || rules.stream()
                .takeWhile(earlier -> earlier != rule)
                .filter(AccessRule::allow)
                .flatMap(AccessRule::receivers)
                .anyMatch(allowed -> !allowed.equals(Endpoint.ANY) && !allowed.isGroup()));
  }

  List<FlowRule> all() {
    List<FlowRule> all = new ArrayList<>(recheck());
    rememberRechecked().forEach(rule -> all.add(rule.build()));
    List<Endpoint> denied = deniedReceivers(rules);
    UnknownReceivers unknown = UnknownReceivers.among(denied, topology);
    List<ConnectPoint> guarded = new ArrayList<>();
    List<ConnectPoint> suspected = new ArrayList<>();
    for (ConnectPoint port : Iterables.transform(topology.portsOf(sw.id()), Port::connectPoint)) {
      boolean isEdge = isEdge(port);
      all.add(ReceiverChecks.delivery(sw.id(), port.port(), isEdge));
      if (isEdge
          && hostsAt(port).anyMatch(host -> denied.stream().anyMatch(to -> to.includes(host)))) {
        guarded.add(port);
      }
      if (isEdge && unknown.mayBeAt(port)) {
        suspected.add(port);
      }
    }
    all.add(ReceiverChecks.delivery(sw.id(), PortNumbers.FLOOD, /* isEdge= */ false));
    if (sw.description().namesOpenVSwitch()) { // Emulated switches lack this port.
      all.add(ReceiverChecks.delivery(sw.id(), PortNumbers.NORMAL, /* isEdge= */ true));
    }
    all.add(pass(Stage.RECEIVERS, ReceiverChecks.PASS_PRIORITY, Match.ANY).build());
    if (!guarded.isEmpty() || !suspected.isEmpty()) {
      all.addAll(listAt(guarded, unknown));
      Streams.concat(
              guarded.isEmpty() ? Stream.empty() : exceptions(guarded, denied),
              marks(suspected, unknown),
              guarded.isEmpty() ? insteadOfNormalFloods(unknown) : insteadOfNormal(),
              Neighbours.DISCOVERY.stream()
                  .map(match -> pass(Stage.RECEIVERS, ABOVE_LIST + 4, match)))
          .forEach(rule -> all.add(rule.build()));
      all.addAll(guarded.isEmpty() ? List.of() : normalPort.rulesFor(sw));
    }
    return all;
  }

  /** A failed link is still a link, so that no rule must be written again just when it fails. */
  private boolean isEdge(ConnectPoint port) {
    return !topology.hasLinkFrom(port)
        && (hostsAt(port).findAny().isPresent()
            || topology.failedLinksFrom(sw.id()).stream()
                .noneMatch(link -> link.from().equals(port)));
  }

  private List<FlowRule> recheck() {
    RuleList list = new RuleList(sw, Stage.RECHECK, policy);
    rules.forEach(rule -> add(list, Stage.RECHECK, rule, rule.matches(policy.hosts)));
    List<FlowRule.Builder> others = new ArrayList<>();
    others.add(pass(Stage.RECHECK, ReceiverChecks.PASS_PRIORITY, Match.ANY));
    // The router and the balancer have had their packets checked with the final addresses.
    Stream.concat(
            Stream.of(
                Match.of(PolicyRegister.has(Flag.UNCHECKED, false).field()),
                Match.of(Frames.isOwn(Field.ETH_SRC))),
            Neighbours.DISCOVERY.stream())
        .forEach(match -> others.add(pass(Stage.RECHECK, ABOVE_LIST + 1, match)));
    for (MatchField family : trackedFamilies()) {
      others.add(
          rule(
                  Stage.RECHECK,
                  ABOVE_LIST,
                  Match.of(family, WHOLE, PolicyRegister.has(Flag.LOOKED_UP, false).field()))
              .actions(
                  Flag.LOOKED_UP.set(true),
                  new Tracking(sw.id()).lookUp(Zone.ALLOWED, sw.table(Stage.RECHECK))));
    }
    return Stream.concat(list.rules().stream(), others.stream().map(FlowRule.Builder::build))
        .toList();
  }

  private List<MatchField> trackedFamilies() {
    return rules.stream().anyMatch(AccessRule::onlyReplies) ? FAMILIES : List.of();
  }

  /** The first table has not seen such a connection, for example because it came in a tunnel. */
  private Stream<FlowRule.Builder> rememberRechecked() {
    MatchField isRechecked = PolicyRegister.has(Flag.LOOKED_UP, true).field();
    return trackedFamilies().stream()
        .map(family ->
            rule(Stage.RECEIVERS, ABOVE_LIST + 5, Match.of(family, WHOLE, isRechecked))
                .actions(
                    Flag.LOOKED_UP.set(false),
                    Tracking.REMEMBER,
                    new Action.Resubmit(sw.table(Stage.RECEIVERS))));
  }

  private List<FlowRule> listAt(List<ConnectPoint> ports, UnknownReceivers unknown) {
    RuleList list = new RuleList(sw, Stage.RECEIVERS, policy);
    for (AccessRule rule : rules) {
      add(
          list,
          Stage.RECEIVERS,
          rule,
          rule.traffic().directions().stream()
              .filter(direction ->
                  rule.allow() ? !rule.onlyReplies() : isGuardedBy(rule, direction.dst(), rules))
              .flatMap(direction -> matchesAt(ports, unknown, direction, rule.allow()))
              .distinct()
              .toList());
    }
    return list.rules();
  }

  private void add(RuleList list, Stage stage, AccessRule rule, List<Match> matches) {
    list.add(
        rule.cookie(),
        rule.allow()
            ? PASSES
            : Purpose.internal(policy.purposeOf(rule.cookie()).text() + ", at the receiver's port"),
        matches,
        flow -> {
          if (rule.allow()) {
            flow.gotoTable(tableAfter(stage));
          }
        });
  }

  /** Returns the packets that a line selects at some ports, whatever their destination is. */
  private Stream<Match> matchesAt(
      List<ConnectPoint> ports,
      UnknownReceivers unknown,
      TrafficSelector direction,
      boolean allows) {
    Endpoint to = direction.dst();
    // An address that no host has may be the broadcast address of a subnet.
    boolean namesNoHost =
        to.prefix()
            .filter(one -> one.isHost() && topology.hostsWith(one.address()).isEmpty())
            .isPresent();
    if (allows && (to.equals(Endpoint.ANY) || to.isGroup() || namesNoHost)) {
      return direction.matches(policy.hosts, /* strict= */ true).stream();
    }
    List<Match> toAnybody =
        direction
            .between(direction.src(), to.anyAddressOfSameVersion())
            .matches(policy.hosts, /* strict= */ allows);
    Stream<MatchField> known =
        ports.stream()
            .filter(port ->
                allows
                    ? hostsAt(port).allMatch(to::includes)
                    : hostsAt(port).anyMatch(to::includes))
            .map(port -> PolicyRegister.leavesBy(port.port()).field());
    return Stream.concat(known, unknown.markedFor(to).filter(any -> !allows).stream())
        .flatMap(exit -> toAnybody.stream().map(match -> match.and(exit)));
  }

  private Stream<FlowRule.Builder> marks(List<ConnectPoint> suspected, UnknownReceivers unknown) {
    Action again = new Action.Resubmit(sw.table(Stage.RECEIVERS));
    return Stream.concat(
        suspected.stream()
            .map(port ->
                rule(
                        Stage.RECEIVERS,
                        ABOVE_LIST + 3,
                        UnknownReceivers.unmarked(port.port()).and(MULTICAST))
                    .actions(
                        Stream.concat(unknown.marks(port).stream(), Stream.of(again)).toList())),
        UnknownReceivers.configuration()
            .filter(any -> !suspected.isEmpty())
            .map(match ->
                rule(Stage.RECEIVERS, ABOVE_LIST + 4, match.and(MULTICAST))
                    .actions(Flag.CONFIGURES.set(true), again)));
  }

  /** If no denied host is known here, only the multicasts of denied senders must avoid "normal". */
  private Stream<FlowRule.Builder> insteadOfNormalFloods(UnknownReceivers unknown) {
    MatchField[] flooded =
        UnknownReceivers.unmarked(PortNumbers.NORMAL)
            .and(MULTICAST)
            .fields()
            .toArray(MatchField[]::new);
    return rules.stream()
        .filter(rule -> !rule.allow())
        .flatMap(rule -> rule.traffic().directions().stream())
        .filter(direction -> unknown.denied().contains(direction.dst()))
        .map(direction ->
            direction
                .between(direction.src(), direction.dst().anyAddressOfSameVersion())
                .withAnyProtocol())
        .distinct()
        .flatMap(senders -> senders.matches(policy.hosts, /* strict= */ false).stream())
        .distinct()
        .map(match ->
            rule(Stage.RECEIVERS, ABOVE_LIST, match.and(flooded)).output(PortNumbers.FLOOD));
  }

  /** The switch's own flooding cannot leave out a port. It may keep the frames that are not IP. */
  private Stream<FlowRule.Builder> insteadOfNormal() {
    Match normal = Match.of(PolicyRegister.leavesBy(PortNumbers.NORMAL).field());
    // The controller learns from ARP, so that it need not flood the first packet.
    return (normalPort.isInSwitches() ? FAMILIES.stream().map(normal::and) : Stream.of(normal))
        .map(match ->
            rule(Stage.RECEIVERS, ABOVE_LIST, match)
                .actions(new Action.Resubmit(sw.table(Stage.SOURCES))));
  }

  private Stream<FlowRule.Builder> exceptions(List<ConnectPoint> guarded, List<Endpoint> denied) {
    Stream<FlowRule.Builder> toTheirReceiver =
        guarded.stream()
            .flatMap(this::hostsAt)
            .map(host ->
                pass(
                    Stage.RECEIVERS,
                    ABOVE_LIST + 1,
                    Match.of(
                        Field.ETH_DST.is(host.mac()),
                        PolicyRegister.leavesBy(host.location().port())
                            .and(Flag.BROADCAST, false)
                            .field())));
    // A host also accepts these in a frame to its own address, which would evade a denied prefix.
    Stream<FlowRule.Builder> broadcasts =
        denied.stream()
            .filter(to -> !to.isHost())
            .flatMap(to -> to.prefix().stream())
            .flatMap(prefix -> Stream.concat(Endpoint.GROUPS.stream(), broadcastsAround(prefix)))
            .distinct()
            .map(to ->
                rule(
                        Stage.RECEIVERS,
                        ABOVE_LIST + 2,
                        Match.of(
                            to.isV4() ? MatchField.IPV4 : MatchField.IPV6,
                            Field.IP_DST.is(to),
                            PolicyRegister.has(Flag.BROADCAST, false).field()))
                    .actions(
                        Flag.BROADCAST.set(true), new Action.Resubmit(sw.table(Stage.RECEIVERS))));
    return Stream.concat(toTheirReceiver, broadcasts);
  }

  /** Returns the broadcast addresses of the IPv4 subnets that may contain a prefix. */
  private static Stream<IpPrefix> broadcastsAround(IpPrefix prefix) {
    return IntStream.range(SHORTEST_SUBNET, prefix.isV4() ? prefix.length() : 0)
        .map(length -> Ints.fromByteArray(prefix.address().getAddress()) | -1 >>> length)
        .mapToObj(address -> IpPrefix.of(IpPrefix.address(Ints.toByteArray(address))));
  }

  private int tableAfter(Stage stage) {
    return stage == Stage.RECHECK ? sw.table(Stage.RECEIVERS) : TableLayout.EGRESS_TABLE;
  }

  private FlowRule.Builder pass(Stage stage, int priority, Match match) {
    return rule(stage, priority, match).gotoTable(tableAfter(stage));
  }

  private FlowRule.Builder rule(Stage stage, int priority, Match match) {
    return DesiredRules.rule(sw, stage, priority, match, PASSES);
  }

  private Stream<Host> hostsAt(ConnectPoint port) {
    return topology.hostsAt(port).stream();
  }
}
