package io.vantage.apps.verification;

import io.vantage.apps.verification.Trace.Step;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Purpose;
import io.vantage.model.text.MatchText;
import io.vantage.network.AppTables;
import io.vantage.network.Composition;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.network.UserTables;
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

  private static final int MAX_SHADOWED = 3;

  final Egress egress;
  private final NetworkView view;
  private final UserTables placement;
  private final Map<Integer, List<FlowRule>> tables;
  private final List<FlowEntry> refused;
  private final Map<Integer, String> appTables;

  /**
   * Sorts the rules of a switch into tables.
   *
   * @param rules returns the rules in the form that the switch has them
   */
  RuleTables(NetworkView view, DatapathId dpid, Function<Egress, Stream<FlowRule>> rules) {
    this.view = view;
    this.placement = UserTables.of(view, dpid);
    this.appTables = AppTables.all(view);
    this.egress = Egress.of(view, dpid);
    this.tables =
        rules
            .apply(egress)
            .sorted(Comparator.comparingInt(FlowRule::priority).reversed())
            .collect(Collectors.groupingBy(FlowRule::table));
    this.refused = List.copyOf(view.rules(dpid).select(any -> true, FlowState.FAILED));
  }

  boolean isEmpty() {
    return tables.isEmpty();
  }

  /**
   * Returns the rules of a table that match a packet, the highest priority first. The rules of
   * watchers are left out, because they change nothing.
   */
  Stream<FlowRule> matching(int table, PacketFields packet) {
    return tables.getOrDefault(table, List.of()).stream()
        .filter(rule -> packet.meets(rule.match()) && !Composition.sendsCopyToWatchers(rule));
  }

  /**
   * Returns a rule as its app requested it, before the controller adapted it to the switch. A rule
   * that is not stored has no owner, unless it is in an app's table.
   */
  FlowRule originalRule(FlowRule rule) {
    return placement
        .at(view, rule.key())
        .filter(desired -> hasSameInstructions(egress.apply(desired.rule()), rule))
        .flatMap(desired ->
            desired.revision() == UserTables.IMPLIED
                ? Optional.of(desired)
                : view.flow(UserTables.storedKey(view, rule.key())))
        .map(FlowEntry::rule)
        .orElseGet(() ->
            Composition.undo(rule).withoutOwner().toBuilder()
                .owner(appTables.getOrDefault(rule.table(), ""))
                .build());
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
            .filter(entry ->
                entry.rule().table() == rule.table()
                    && entry.rule().priority() >= matched.priority()
                    && packet.meets(entry.rule().match()))
            .toList();
    boolean isLeaving = packet.meets(Egress.LEAVING);
    boolean passesOn =
        rule.gotoTable().isPresent()
            || rule.actions().contains(new Action.Resubmit(rule.table()))
            || (!rule.drops()
                && rule.actions().stream().allMatch(Action.Conntrack.class::isInstance));
    if (rejectedEarlier.isEmpty() && passesOn && (isLeaving || isPlumbing(rule))) {
      return Optional.empty();
    }
    List<FlowRule> shadowed =
        matching(matched.table(), packet)
            .filter(other -> !isLeaving && !hasSameInstructions(other, matched))
            .map(this::originalRule)
            .filter(other -> !isPlumbing(other))
            // The rules that one app derives are meant to overlap.
            .filter(other ->
                other.purpose().kind() == Purpose.Kind.REQUESTED
                    || !other.owner().equals(rule.owner()))
            .limit(MAX_SHADOWED)
            .toList();
    return Optional.of(new Step(at, rule, shadowed, rejectedEarlier, Optional.empty()));
  }

  static boolean isPlumbing(FlowRule rule) {
    return rule.purpose().kind() == Purpose.Kind.PLUMBING;
  }

  /** Explains why a packet goes no further than this rule. */
  String dropReason(FlowRule matched) {
    FlowRule rule = originalRule(matched);
    if (rule.purpose().kind() == Purpose.Kind.REJECTION) {
      return rule.purpose().text();
    }
    boolean hasOutput =
        rule.actions().stream()
            .anyMatch(action ->
                action instanceof Action.Output output && PortNumbers.isOrdinary(output.port()));
    return name(rule)
        + (hasOutput
            ? " sends it back to the port that it came from, so the switch drops it"
            : " drops it");
  }

  /** Describes a rule, for use in a sentence. */
  static String name(FlowRule rule) {
    String match = MatchText.text(rule.match());
    String details =
        rule.purpose().text().isEmpty()
            ? "table %d, priority %d, %s"
                .formatted(rule.table(), rule.priority(), match.isEmpty() ? "any packet" : match)
            : rule.purpose().text();
    return "a rule of %s on switch %s (%s)"
        .formatted(
            rule.owner().isEmpty() ? "an unknown owner" : rule.owner(), rule.dpid(), details);
  }
}
