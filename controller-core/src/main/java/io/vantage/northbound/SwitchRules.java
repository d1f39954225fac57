package io.vantage.northbound;

import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.HostKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What a {@link RuleReconciler} remembers of one switch. Confined to the app's thread. */
final class SwitchRules {

  /** Whether all rules must be computed again. */
  boolean isOutdated = true;

  /** The hosts whose rules must be computed again. */
  final Set<HostKey> outdatedHosts = new LinkedHashSet<>();

  private final Map<HostKey, List<FlowKey>> keysByHost = new HashMap<>();

  // What the latest steps wait for.
  private Set<Wait> waitsOfSwitch = Set.of();
  private final Map<HostKey, Set<Wait>> waitsByHost = new LinkedHashMap<>();

  Stream<Wait> waits() {
    return Stream.concat(
        waitsOfSwitch.stream(), waitsByHost.values().stream().flatMap(Set::stream));
  }

  boolean isWaiting() {
    return !waitsOfSwitch.isEmpty() || !waitsByHost.isEmpty();
  }

  /** Marks the rules as outdated whose wait is over, and returns whether there are any. */
  boolean wake(Predicate<Wait> isOver) {
    if (waitsOfSwitch.stream().anyMatch(isOver)) {
      waitsOfSwitch = Set.of();
      isOutdated = true;
    }
    waitsByHost.forEach((host, waits) -> {
      if (waits.stream().anyMatch(isOver)) {
        outdatedHosts.add(host);
      }
    });
    outdatedHosts.forEach(waitsByHost::remove);
    return isOutdated || !outdatedHosts.isEmpty();
  }

  /** Computes the outdated rules, and returns how the image differs from them. */
  RuleChanges update(InternalContext context, NetworkView image, SwitchInfo sw, RuleSteps steps) {
    OwnRules own = context.rulesIn(image);
    boolean isComplete = isOutdated;
    DesiredRules stored = DesiredRules.NOTHING;
    DesiredRules common = DesiredRules.NOTHING;
    if (isComplete) {
      outdatedHosts.addAll(steps.hostsOn(sw));
      keysByHost.clear();
      waitsByHost.clear();
      stored = own.on(sw.id());
      Step<DesiredRules> step = steps.forSwitch(sw);
      common = step.value();
      waitsOfSwitch = step.waits();
    }
    List<HostKey> hosts = List.copyOf(outdatedHosts);
    isOutdated = false;
    outdatedHosts.clear();
    List<FlowRule> rules = new ArrayList<>(common.rules());
    Set<FlowKey> affected = new LinkedHashSet<>();
    for (HostKey host : hosts) {
      Step<List<FlowRule>> step = steps.forHost(sw, host);
      waitsByHost.compute(host, (same, old) -> step.waits().isEmpty() ? null : step.waits());
      List<FlowKey> keys = step.value().stream().map(FlowRule::key).toList();
      List<FlowKey> before = keys.isEmpty() ? keysByHost.remove(host) : keysByHost.put(host, keys);
      rules.addAll(step.value());
      if (!isComplete) {
        affected.addAll(keys);
        affected.addAll(Objects.requireNonNullElse(before, List.of()));
      }
    }
    rules.replaceAll(context::asStored);
    return RuleChanges.between(
        isComplete ? stored : requested(own, affected),
        new DesiredRules(rules, common.meters(), common.groups()));
  }

  private static DesiredRules requested(OwnRules own, Set<FlowKey> keys) {
    return DesiredRules.of(
        keys.stream().flatMap(key -> own.get(key).stream()).map(FlowEntry::rule).toList());
  }
}
