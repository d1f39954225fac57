package io.vantage.apps.intent;

import static java.util.stream.Collectors.toSet;

import io.vantage.apps.intent.Compilation.Installable;
import io.vantage.model.ConnectPoint;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.RuleChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Plans the steps that replace an intent's current flow rules with its new rules, so that no packet
 * is lost meanwhile.
 *
 * <p>The first steps add the new groups, and then the new rules that no packet reaches yet. The
 * next steps replace existing rules and add new rules at the ingress, hop by hop, starting at the
 * switch nearest to the egress. So a packet that matches a rule of the new path finds the rest of
 * that path in place. The last step deletes the rules that only the old path needed.
 */
public final class ChangePlan {
  private ChangePlan() {}

  /**
   * Returns the steps in order, or an empty list if nothing differs. The order within a step does
   * not matter. A step may begin when the switches have confirmed what the previous step added.
   */
  public static List<RuleChanges> between(DesiredRules before, Installable after) {
    Set<FlowKey> oldRules = before.rules().stream().map(FlowRule::key).collect(toSet());
    Set<Group.Key> oldGroups = before.groups().stream().map(Group::key).collect(toSet());
    Set<ConnectPoint> ingressPorts =
        after.routes().stream().map(route -> route.path().from()).collect(toSet());
    Predicate<FlowRule> receivesTraffic =
        rule -> oldRules.contains(rule.key()) || ingressPorts.contains(ingress(rule));
    Predicate<Group> replacesOldGroup = group -> oldGroups.contains(group.key());

    RuleChanges all = RuleChanges.between(before, after.desired());
    List<RuleChanges> steps = new ArrayList<>();
    steps.add(stepThatAdds(all.missing(), rule -> false, replacesOldGroup.negate()));
    steps.add(stepThatAdds(all.missing(), receivesTraffic.negate(), group -> false));
    for (List<FlowRule> layer : after.layers()) {
      Set<FlowRule> rules = Set.copyOf(layer);
      steps.add(
          stepThatAdds(
              all.missing(),
              receivesTraffic.and(rules::contains),
              replacesOldGroup.and(group -> layer.stream().anyMatch(rule -> uses(rule, group)))));
    }
    steps.add(new RuleChanges(DesiredRules.NOTHING, all.stale()));
    steps.removeIf(RuleChanges::isEmpty);
    return steps;
  }

  private static RuleChanges stepThatAdds(
      DesiredRules missing, Predicate<FlowRule> rules, Predicate<Group> groups) {
    DesiredRules some =
        new DesiredRules(
            missing.rules().stream().filter(rules).toList(),
            List.of(),
            missing.groups().stream().filter(groups).toList());
    return new RuleChanges(some, DesiredRules.NOTHING);
  }

  private static boolean uses(FlowRule rule, Group group) {
    return rule.dpid().equals(group.dpid())
        && rule.actions().contains(new Action.ToGroup(group.id()));
  }

  /** Returns the ingress port of a rule. Every rule of an intent matches one. */
  static ConnectPoint ingress(FlowRule rule) {
    return new ConnectPoint(rule.dpid(), rule.match().get(Field.IN_PORT).orElseThrow().number());
  }
}
