package io.vantage.apps.verification;

import io.vantage.apps.segments.Segments;
import io.vantage.apps.support.RouterLayout;
import io.vantage.apps.verification.Trace.Step;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.IpPrefix;
import io.vantage.model.PortNumbers;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.MatchField;
import io.vantage.model.text.MatchText;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.northbound.PacketKind;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds the flow tables of one switch for a {@link PacketTracer}. The rules are either the desired
 * ones or those read from the switch.
 */
final class RuleTables {
  /** Owner of the rules that every switch has. */
  private static final String CORE = "core";

  private static final int MAX_SHADOWED = 3;

  final Egress egress;
  private final NetworkView view;
  private final Map<Integer, List<FlowRule>> tables;
  private final List<FlowEntry> refused;

  /**
   * Sorts the rules of a switch into tables.
   *
   * @param rules returns the rules in the form that the switch has them
   */
  RuleTables(NetworkView view, DatapathId dpid, Function<Egress, Stream<FlowRule>> rules) {
    this.view = view;
    this.egress = Egress.of(view, dpid);
    this.tables =
        rules
            .apply(egress)
            .sorted(Comparator.comparingInt(FlowRule::priority).reversed())
            .collect(Collectors.groupingBy(FlowRule::table));
    this.refused = view.flows(dpid, entry -> entry.state() == FlowState.FAILED);
  }

  boolean isEmpty() {
    return tables.isEmpty();
  }

  /** Returns the rules of a table that match a packet, the highest priority first. */
  Stream<FlowRule> matching(int table, PacketFields packet) {
    return tables.getOrDefault(table, List.of()).stream()
        .filter(rule -> packet.meets(rule.match()));
  }

  /**
   * Returns a rule as its app requested it, before the controller adapted it to the switch. If no
   * app has requested the rule, it is returned without an owner.
   */
  FlowRule originalRule(FlowRule rule) {
    return view.flow(rule.key())
        .map(FlowEntry::rule)
        .filter(desired -> hasSameInstructions(egress.apply(desired), rule))
        .orElseGet(rule::withoutOwner);
  }

  private static boolean hasSameInstructions(FlowRule one, FlowRule other) {
    return one.actions().equals(other.actions())
        && one.gotoTable().equals(other.gotoTable())
        && one.meter().equals(other.meter());
  }

  /**
   * Returns the step to show for a rule that a packet matches. Returns empty for an internal rule
   * that only passes the packet to the next table.
   */
  Optional<Step> step(ConnectPoint at, FlowRule matched, PacketFields packet) {
    FlowRule rule = originalRule(matched);
    List<FlowEntry> rejectedEarlier =
        refused.stream()
            .filter(
                entry ->
                    entry.rule().table() == matched.table()
                        && entry.rule().priority() >= matched.priority()
                        && packet.meets(entry.rule().match()))
            .toList();
    boolean passesOn = rule.gotoTable().isPresent() && rule.actions().isEmpty();
    boolean isLeaving = packet.meets(Egress.LEAVING);
    boolean isPlumbing =
        rule.gotoTable().isPresent()
            ? isLeaving
                || rule.table() == Stage.SOURCES.ordinal()
                || (passesOn && isInfrastructure(rule))
            : rule.table() == Stage.CONNECTIONS.ordinal()
                && rule.owner().equals(Stage.CONNECTIONS.owner());
    if (rejectedEarlier.isEmpty() && isPlumbing) {
      return Optional.empty();
    }
    List<FlowRule> shadowed =
        matching(matched.table(), packet)
            .filter(other -> !isLeaving && !hasSameInstructions(other, matched))
            .map(this::originalRule)
            .filter(
                other -> !isInfrastructure(other) && other.cookie() != PacketKind.REQUEST_COOKIE)
            .filter(
                other ->
                    !(other.owner().equals(RouterLayout.OWNER)
                        && rule.owner().equals(RouterLayout.OWNER)))
            .limit(MAX_SHADOWED)
            .toList();
    return Optional.of(new Step(at, rule, shadowed, rejectedEarlier));
  }

  private static boolean isInfrastructure(FlowRule rule) {
    return rule.owner().equals(CORE) || rule.owner().equals(Segments.NAME);
  }

  /**
   * Returns whether a packet is for a virtual address of the load balancer, whatever its TCP or UDP
   * port.
   */
  boolean isForService(PacketFields packet) {
    return tables.getOrDefault(Stage.SERVICES.ordinal(), List.of()).stream()
        .flatMap(rule -> rule.match().get(Field.IP_DST).stream())
        .anyMatch(packet::meets);
  }

  /**
   * Returns the router's subnet that contains an address. The rule of a subnet is the one that
   * makes the destination its own next hop.
   */
  Optional<IpPrefix> subnetOf(InetAddress address) {
    return routesWith(Action.Move.class).filter(subnet -> subnet.contains(address)).findFirst();
  }

  /** Returns whether an address is one of the router's own. */
  boolean isGateway(InetAddress address) {
    return routesWith(Action.Output.class).anyMatch(gateway -> gateway.contains(address));
  }

  /** Returns the router's own address in the subnet of a host. */
  Optional<InetAddress> gatewayOf(InetAddress host) {
    return subnetOf(host)
        .flatMap(
            subnet ->
                routesWith(Action.Output.class)
                    .map(IpPrefix::address)
                    .filter(subnet::contains)
                    .findFirst());
  }

  private Stream<IpPrefix> routesWith(Class<? extends Action> action) {
    return tables.getOrDefault(RouterLayout.ROUTE_TABLE, List.of()).stream()
        .filter(rule -> rule.actions().stream().anyMatch(action::isInstance))
        .flatMap(
            rule ->
                rule.match().get(Field.IP_DST).or(() -> rule.match().get(Field.IPV6_DST)).stream())
        .filter(MatchField::isPrefix)
        .map(MatchField::prefix);
  }

  /** Explains why a packet goes no further than this rule. */
  String dropReason(FlowRule matched) {
    FlowRule rule = originalRule(matched);
    if (rule.table() == Stage.SERVICES.ordinal()
        && rule.actions().stream().anyMatch(Action.ToGroup.class::isInstance)) {
      return "no backend of the service answers its checks";
    } else if (rule.table() == egress.table() && rule.table() > 0) {
      return "the receiver is in another segment";
    }
    boolean hasOutput =
        rule.actions().stream()
            .anyMatch(
                action ->
                    action instanceof Action.Output output
                        && PortNumbers.isOrdinary(output.port()));
    return name(rule)
        + (hasOutput
            ? " sends it back to the port that it came from, so the switch drops it"
            : " drops it");
  }

  /** Describes a rule, for use in a sentence. */
  static String name(FlowRule rule) {
    String match = MatchText.text(rule.match());
    return "a rule of %s on switch %s (table %d, priority %d, %s)"
        .formatted(
            rule.owner().isEmpty() ? "an unknown owner" : rule.owner(),
            rule.dpid(),
            rule.table(),
            rule.priority(),
            match.isEmpty() ? "any packet" : match);
  }
}
