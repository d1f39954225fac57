package io.vantage.apps.policy;

import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.model.text.RuleText;
import io.vantage.network.NetworkView;
import io.vantage.northbound.DesiredRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds rules that keep packets from other rules, because they come first. Thread-safe. */
public record RuleConflicts(NetworkView view) {
  private static final int MAX_WARNINGS = 3;

  /** The number of rules that are compared with all others of their owner, which is slow. */
  private static final int MAX_CHECKED = 100;

  /**
   * Returns warnings about new rules that contradict the firewall, or may never apply.
   *
   * @param typist the owner of the rules that people write by hand. Only those are compared with
   *     each other
   */
  public List<String> warnings(List<FlowRule> added, String typist) {
    Map<DatapathId, List<FlowRule>> firewalls = new HashMap<>();
    Stream<String> withFirewall =
        added.stream()
            .filter(rule -> rule.table() == Stage.ACCESS.ordinal() && !rule.isTableMiss())
            .flatMap(rule ->
                firewalls
                    .computeIfAbsent(
                        rule.dpid(),
                        dpid ->
                            inForce(
                                    dpid,
                                    line ->
                                        line.table() == rule.table()
                                            && (RuleList.isPolicyRule(line) || Policy.blocks(line)))
                                .toList())
                    .stream()
                    .flatMap(line -> contradiction(rule, line).stream()));
    Stream<String> shadowed =
        added.stream()
            .limit(MAX_CHECKED)
            .filter(rule -> rule.owner().equals(typist))
            .flatMap(rule ->
                inForce(rule.dpid(), other -> shadows(other, rule))
                    .limit(1)
                    .map(other -> shadowWarning(rule, other)));
    return Stream.concat(withFirewall.distinct(), shadowed.limit(MAX_WARNINGS)).toList();
  }

  /**
   * Returns the owners of the rules that forward packets before a policy's last line would see
   * them.
   */
  Stream<String> ownersThatBypass(SwitchInfo sw, Stage stage) {
    FlowRule line =
        DesiredRules.rule(sw, stage, TableLayout.POLICY_FLOOR_PRIORITY + 1, Match.ANY, Purpose.NONE)
            .build();
    return inForce(
            sw.id(),
            rule ->
                sw.hasOvsExtensions()
                    && forwards(rule)
                    && precedes(rule, line)
                    // An access list lets ARP pass anyway.
                    && !(stage == Stage.ACCESS && rule.match().fields().contains(MatchField.ARP)))
        .map(FlowRule::owner);
  }

  private Stream<FlowRule> inForce(DatapathId dpid, Predicate<FlowRule> filter) {
    return view
        .flows(
            dpid,
            entry ->
                (entry.state() == FlowState.ADDED || entry.state() == FlowState.PENDING_ADD)
                    && filter.test(entry.rule()))
        .stream()
        .map(FlowEntry::rule);
  }

  /** Returns whether one rule may get packets first that another one matches too. */
  private static boolean precedes(FlowRule one, FlowRule other) {
    return (one.table() == other.table()
            ? one.priority() >= other.priority()
            : one.table() < other.table())
        && one.match().overlaps(other.match());
  }

  private static Optional<String> contradiction(FlowRule rule, FlowRule line) {
    if (Policy.blocks(line)) {
      return Optional.of(
          (precedes(rule, line)
                  ? "may let denied packets pass. Otherwise, "
                  : "has no effect, because ")
              + line.purpose().text());
    } else if (line.drops() && !rule.drops() && precedes(rule, line)) {
      return Optional.of(
          "may let packets pass that the firewall denies. To keep the firewall in force, use table "
              + Stage.FORWARDING.ordinal());
    } else if (rule.drops() && !line.drops() && precedes(line, rule)) {
      return Optional.of(
          "does not drop the packets that a line of the firewall allows. To drop them too, use table "
              + Stage.FORWARDING.ordinal());
    }
    return Optional.empty();
  }

  private static boolean shadows(FlowRule other, FlowRule rule) {
    return other.owner().equals(rule.owner())
        && other.table() == rule.table()
        && precedes(other, rule)
        && other.match().covers(rule.match())
        && !other.key().equals(rule.key())
        && !(other.actions().equals(rule.actions()) && other.gotoTable().equals(rule.gotoTable()));
  }

  private static String shadowWarning(FlowRule rule, FlowRule other) {
    return "'%s' %s no effect, because '%s' matches all its packets. Give the first rule a higher priority than the second"
        .formatted(
            RuleText.text(rule),
            other.priority() > rule.priority() ? "has" : "may have",
            RuleText.text(other));
  }

  private static boolean forwards(FlowRule rule) {
    return rule.gotoTable().isEmpty()
        && rule.purpose().kind() == Purpose.Kind.REQUESTED
        && rule.actions().stream()
            .anyMatch(action ->
                action instanceof Action.ToGroup
                    || (action instanceof Action.Output output
                        && output.port() != PortNumbers.CONTROLLER));
  }
}
