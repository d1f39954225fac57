package io.vantage.server.backup;

import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.store.DesiredState;
import io.vantage.server.admin.FlowRules;
import io.vantage.server.apps.BuiltInApps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides what backups and exports do with the rules that have a timeout. They keep those of
 * operators, and the denials of users' apps. They never remove one, because it ends by itself.
 */
final class TimedRules {

  private TimedRules() {}

  /** Leaves out the paths that apps have chosen, because traffic could keep an old one alive. */
  static boolean isSaved(FlowRule rule) {
    return !rule.hasTimeout()
        || !FlowRules.isApp(rule.owner())
        || (rule.drops() && !BuiltInApps.names().contains(rule.owner()));
  }

  /**
   * Returns the rules of a backup as they can be restored now. A hard timeout counts from the time
   * of the backup, so that a temporary exception does not return a week later.
   *
   * @param current the cluster's rules, whose timeouts are not restarted
   */
  static List<FlowRule> aged(List<FlowRule> saved, Duration age, List<FlowRule> current) {
    Map<FlowRule, FlowRule> running =
        current.stream()
            .filter(rule -> rule.hardTimeoutSeconds() > 0)
            .collect(Collectors.toMap(rule -> withHardTimeout(rule, 0), rule -> rule));
    List<FlowRule> rules = new ArrayList<>();
    for (FlowRule rule : saved) {
      long left = rule.hardTimeoutSeconds() - Math.max(0, age.toSeconds());
      if (rule.hardTimeoutSeconds() == 0) {
        rules.add(rule);
      } else if (left > 0) {
        rules.add(
            running.getOrDefault(withHardTimeout(rule, 0), withHardTimeout(rule, (int) left)));
      }
    }
    return rules;
  }

  private static FlowRule withHardTimeout(FlowRule rule, int seconds) {
    return rule.toBuilder().hardTimeoutSeconds(seconds).build();
  }

  /** Adds the current rules with a timeout to a target state, unless it replaces them. */
  static DesiredState keptIn(DesiredState target, DesiredState current) {
    Set<FlowKey> keys = target.flows().stream().map(FlowRule::key).collect(Collectors.toSet());
    return target.withFlows(
        Stream.concat(
                target.flows().stream(),
                current.flows().stream()
                    .filter(rule -> rule.hasTimeout() && !keys.contains(rule.key())))
            .toList());
  }
}
