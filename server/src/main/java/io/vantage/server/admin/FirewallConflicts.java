package io.vantage.server.admin;

import io.vantage.apps.policy.RuleList;
import io.vantage.model.DatapathId;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.NetworkView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds new rules that contradict the firewall. Both use table 0, so only their priorities decide,
 * which surprises users.
 */
final class FirewallConflicts {
  private FirewallConflicts() {}

  /** Returns one warning for each kind of conflict. */
  static List<String> warnings(NetworkView view, List<FlowRule> added) {
    Map<DatapathId, List<FlowEntry>> firewalls = new HashMap<>();
    return added.stream()
        .filter(rule -> rule.table() == Stage.ACCESS.ordinal() && !rule.isTableMiss())
        .flatMap(
            rule ->
                firewalls
                    .computeIfAbsent(
                        rule.dpid(), dpid -> view.flows(dpid, FirewallConflicts::isOfFirewall))
                    .stream()
                    .flatMap(entry -> conflict(rule, entry.rule()).stream()))
        .distinct()
        .toList();
  }

  private static boolean isOfFirewall(FlowEntry entry) {
    FlowRule rule = entry.rule();
    return rule.table() == Stage.ACCESS.ordinal()
        && rule.owner().equals(Stage.ACCESS.owner())
        && RuleList.isPolicyRule(rule)
        && rule.priority() <= TableLayout.POLICY_TOP_PRIORITY
        && entry.state() != FlowState.PENDING_REMOVE;
  }

  private static Optional<String> conflict(FlowRule rule, FlowRule firewall) {
    if (drops(rule) == drops(firewall) || !rule.match().overlaps(firewall.match())) {
      return Optional.empty();
    } else if (drops(firewall) && rule.priority() >= firewall.priority()) {
      return Optional.of(
          "may let packets pass that the firewall denies. To keep the firewall in force, use table "
              + Stage.FORWARDING.ordinal());
    } else if (drops(rule) && rule.priority() <= firewall.priority()) {
      return Optional.of(
          "does not drop the packets that a line of the firewall allows. To drop them too, use table "
              + Stage.FORWARDING.ordinal());
    }
    return Optional.empty();
  }

  private static boolean drops(FlowRule rule) {
    return rule.actions().isEmpty() && rule.gotoTable().isEmpty();
  }
}
