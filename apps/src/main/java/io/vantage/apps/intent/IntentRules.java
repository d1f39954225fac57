package io.vantage.apps.intent;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.OwnRules;
import io.vantage.northbound.RuleChanges;
import io.vantage.northbound.RuleSteps;
import io.vantage.northbound.Step;
import io.vantage.northbound.Wait;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;

/** The rules and groups that all intents need right now. Used on the app's thread only. */
final class IntentRules {
  private final Table<DatapathId, FlowKey, FlowRule> rules = HashBasedTable.create();
  private final Table<DatapathId, Integer, Group> groups = HashBasedTable.create();
  private final Set<DatapathId> changed = new HashSet<>();

  /** Starts from the stored rules, and returns them by intent. */
  Map<IntentId, DesiredRules> takeOver(OwnRules own) {
    Set<DatapathId> switches = own.view().topology().switches().keySet();
    DesiredRules stored = DesiredRules.union(switches.stream().map(own::on).toList());
    changed.addAll(switches);
    Map<IntentId, DesiredRules> byIntent = new HashMap<>();
    BinaryOperator<DesiredRules> union = (one, other) -> DesiredRules.union(List.of(one, other));
    for (FlowRule rule : stored.rules()) {
      IntentId.ofCookie(rule.cookie())
          .ifPresent(id -> byIntent.merge(id, DesiredRules.of(List.of(rule)), union));
    }
    for (Group group : stored.groups()) {
      IntentId.ofGroup(group.id())
          .ifPresent(id ->
              byIntent.merge(id, new DesiredRules(List.of(), List.of(), List.of(group)), union));
    }
    byIntent.values().forEach(each -> apply(new RuleChanges(each, DesiredRules.NOTHING)));
    return byIntent;
  }

  /** Returns the rules as the steps of a planner, and reports the switches where they are new. */
  RuleSteps asSteps(Set<Wait> waits, Consumer<DatapathId> outdated) {
    changed.forEach(outdated);
    changed.clear();
    return new RuleSteps() {
      @Override
      public Step<DesiredRules> forSwitch(SwitchInfo sw) {
        return Step.done(
            new DesiredRules(
                List.copyOf(rules.row(sw.id()).values()),
                List.of(),
                List.copyOf(groups.row(sw.id()).values())));
      }

      @Override
      public Set<Wait> waits() {
        return waits;
      }
    };
  }

  void apply(RuleChanges change) {
    change.missing().rules().forEach(rule -> rules.put(rule.dpid(), rule.key(), rule));
    change.missing().groups().forEach(group -> groups.put(group.dpid(), group.id(), group));
    change.stale().rules().forEach(rule -> rules.row(rule.dpid()).remove(rule.key(), rule));
    change.stale().groups().forEach(group -> groups.remove(group.dpid(), group.id()));
    for (DesiredRules part : List.of(change.missing(), change.stale())) {
      part.rules().forEach(rule -> changed.add(rule.dpid()));
      part.groups().forEach(group -> changed.add(group.dpid()));
    }
  }
}
