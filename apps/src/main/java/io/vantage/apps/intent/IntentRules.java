package io.vantage.apps.intent;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.RuleChanges;
import io.vantage.northbound.RuleReconciler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;

/**
 * The rules and groups that all intents need right now. A {@link RuleReconciler} keeps them on the
 * switches. Used on the app's thread only.
 */
final class IntentRules {
  private final InternalContext context;
  private final RuleReconciler reconciler;
  private final Table<DatapathId, FlowKey, FlowRule> rules = HashBasedTable.create();
  private final Table<DatapathId, Integer, Group> groups = HashBasedTable.create();
  private boolean isInCharge;

  IntentRules(InternalContext context) {
    this.context = context;
    this.reconciler = RuleReconciler.onLeader(context);
  }

  /** Starts from the replicated state, and returns it by intent. */
  Map<IntentId, DesiredRules> takeOver() {
    DesiredRules stored =
        DesiredRules.union(
            context.network().topology().switches().keySet().stream()
                .map(context.rules()::on)
                .toList());
    isInCharge = true;
    rules.clear();
    groups.clear();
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
    reconciler.setDesired((sw, topology) ->
        new DesiredRules(
            List.copyOf(rules.row(sw.id()).values()),
            List.of(),
            List.copyOf(groups.row(sw.id()).values())));
    return byIntent;
  }

  /** Leaves the stored rules as they are, because another replica maintains them now. */
  void handOver() {
    if (isInCharge) {
      isInCharge = false;
      reconciler.removeIf(rule -> false);
    }
  }

  void apply(RuleChanges change) {
    change.missing().rules().forEach(rule -> rules.put(rule.dpid(), rule.key(), rule));
    change.missing().groups().forEach(group -> groups.put(group.dpid(), group.id(), group));
    change.stale().rules().forEach(rule -> rules.row(rule.dpid()).remove(rule.key(), rule));
    change.stale().groups().forEach(group -> groups.remove(group.dpid(), group.id()));
    for (DesiredRules part : List.of(change.missing(), change.stale())) {
      part.rules().forEach(rule -> reconciler.request(rule.dpid()));
      part.groups().forEach(group -> reconciler.request(group.dpid()));
    }
  }
}
