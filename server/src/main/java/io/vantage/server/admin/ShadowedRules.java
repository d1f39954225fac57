package io.vantage.server.admin;

import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.text.RuleText;
import io.vantage.network.NetworkView;
import io.vantage.server.api.rules.FlowApi;
import java.util.List;

/**
 * Finds new rules that may never apply, because a more general rule has at least their priority.
 * Each check reads all rules of a switch, so only rules from the command line are checked.
 */
final class ShadowedRules {
  /** How many rules of one request are checked. */
  private static final int MAX_CHECKED = 100;

  private static final int MAX_WARNINGS = 3;

  private ShadowedRules() {}

  static List<String> warnings(NetworkView view, List<FlowRule> added) {
    return added.stream()
        .limit(MAX_CHECKED)
        .filter(rule -> rule.owner().equals(FlowApi.COMMAND_LINE_OWNER))
        .flatMap(
            rule ->
                view.flows(rule.dpid(), other -> shadows(other, rule)).stream()
                    .limit(1)
                    .map(other -> warning(rule, other.rule())))
        .limit(MAX_WARNINGS)
        .toList();
  }

  private static boolean shadows(FlowEntry entry, FlowRule rule) {
    FlowRule other = entry.rule();
    return (entry.state() == FlowState.ADDED || entry.state() == FlowState.PENDING_ADD)
        && other.owner().equals(rule.owner())
        && other.table() == rule.table()
        && other.priority() >= rule.priority()
        && other.match().covers(rule.match())
        && !other.key().equals(rule.key())
        && !(other.actions().equals(rule.actions()) && other.gotoTable().equals(rule.gotoTable()));
  }

  private static String warning(FlowRule rule, FlowRule other) {
    return "'%s' %s no effect, because '%s' matches all its packets. Give the first rule a higher priority than the second"
        .formatted(
            RuleText.text(rule),
            other.priority() > rule.priority() ? "has" : "may have",
            RuleText.text(other));
  }
}
