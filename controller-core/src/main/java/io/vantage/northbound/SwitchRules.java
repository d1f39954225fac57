package io.vantage.northbound;

import com.google.common.collect.Lists;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.RuleOwnership;
import io.vantage.network.topology.HostKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;

/** What a {@link RuleReconciler} remembers of one switch. Confined to the app's thread. */
final class SwitchRules {

  /** Whether all rules must be computed again. */
  boolean isOutdated = true;

  /** The hosts whose rules must be computed again. */
  final Set<HostKey> outdatedHosts = new LinkedHashSet<>();

  private final Map<HostKey, List<FlowKey>> keysByHost = new HashMap<>();

  /** Computes the outdated rules, and returns how the replicated state differs from them. */
  RuleChanges update(
      AppContext context,
      SwitchInfo sw,
      UnaryOperator<DesiredRules> ofSwitch,
      HostRules hostRules) {
    boolean isComplete = isOutdated;
    if (isComplete) {
      outdatedHosts.addAll(hostRules.hostsOn(sw));
    }
    List<HostKey> hosts = List.copyOf(outdatedHosts);
    isOutdated = false;
    outdatedHosts.clear();
    if (isComplete) {
      keysByHost.clear();
    }
    DesiredRules stored =
        isComplete ? asRequested(context.rules().on(sw.id())) : DesiredRules.NOTHING;
    DesiredRules common = isComplete ? ofSwitch.apply(stored) : DesiredRules.NOTHING;
    List<FlowRule> rules = new ArrayList<>(common.rules());
    Set<FlowKey> affected = new LinkedHashSet<>();
    for (HostKey host : hosts) {
      List<FlowRule> ofHost = hostRules.rulesFor(sw, host);
      List<FlowKey> keys = ofHost.stream().map(FlowRule::key).toList();
      List<FlowKey> before = keys.isEmpty() ? keysByHost.remove(host) : keysByHost.put(host, keys);
      rules.addAll(ofHost);
      if (!isComplete) {
        affected.addAll(keys);
        affected.addAll(Objects.requireNonNullElse(before, List.of()));
      }
    }
    String owner = context.name();
    rules.replaceAll(
        rule -> rule.owner().equals(owner) ? rule : rule.toBuilder().owner(owner).build());
    return RuleChanges.between(
        isComplete ? stored : requested(context, affected),
        new DesiredRules(rules, common.meters(), common.groups()));
  }

  private static DesiredRules asRequested(DesiredRules stored) {
    return new DesiredRules(
        Lists.transform(stored.rules(), RuleOwnership::asRequested),
        stored.meters(),
        stored.groups());
  }

  private static DesiredRules requested(AppContext context, Set<FlowKey> keys) {
    return DesiredRules.of(
        keys.stream()
            .flatMap(key -> context.rules().get(key).stream())
            .map(FlowEntry::rule)
            .toList());
  }
}
