package io.vantage.northbound;

import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The difference between the rules, meters and groups that an app has requested so far, and those
 * that it needs now.
 *
 * @param missing what must be added or replaced
 * @param stale what must be deleted
 */
public record RuleChanges(DesiredRules missing, DesiredRules stale) {
  private static final Comparator<FlowRule> BY_PRIORITY =
      Comparator.comparingInt(FlowRule::priority);

  /**
   * Computes the difference. Missing rules are sorted by descending priority, and stale rules by
   * ascending priority. With this order, a packet that arrives during the change matches either its
   * old rule or its new rule, and never a different one. Of several desired rules with the same
   * key, the first one counts.
   */
  public static RuleChanges between(DesiredRules requested, DesiredRules desired) {
    Map<FlowKey, FlowRule> missing = new LinkedHashMap<>();
    desired.rules().forEach(rule -> missing.putIfAbsent(rule.key(), rule));
    List<FlowRule> stale = new ArrayList<>();
    for (FlowRule rule : requested.rules()) {
      if (!missing.remove(rule.key(), rule) && !missing.containsKey(rule.key())) {
        stale.add(rule);
      }
    }
    return new RuleChanges(
        new DesiredRules(
            missing.values().stream().sorted(BY_PRIORITY.reversed()).toList(),
            without(desired.meters(), requested.meters(), meter -> meter),
            without(desired.groups(), requested.groups(), group -> group)),
        new DesiredRules(
            stale.stream().sorted(BY_PRIORITY).toList(),
            without(requested.meters(), desired.meters(), each -> List.of(each.dpid(), each.id())),
            without(requested.groups(), desired.groups(), Group::key)));
  }

  private static <T> List<T> without(List<T> all, List<T> others, Function<T, Object> identity) {
    Set<Object> known = others.stream().map(identity).collect(Collectors.toSet());
    return all.stream().filter(each -> !known.contains(identity.apply(each))).toList();
  }

  public boolean isEmpty() {
    return missing.equals(DesiredRules.NOTHING) && stale.equals(DesiredRules.NOTHING);
  }

  /**
   * Applies the changes. Meters and groups are added before the rules that use them, and new rules
   * are added before old ones are deleted.
   */
  public CompletableFuture<Void> apply(InternalContext context) {
    return all(
            missing.meters().stream().map(context::putMeter),
            missing.groups().stream().map(context::putGroup))
        .thenCompose(done -> context.addFlows(missing.rules()))
        .thenCompose(
            done -> context.removeFlows(stale.rules().stream().map(FlowRule::key).toList()))
        .thenCompose(done ->
            all(
                stale.meters().stream().map(each -> context.removeMeter(each.dpid(), each.id())),
                stale.groups().stream().map(each -> context.removeGroup(each.dpid(), each.id()))));
  }

  private static CompletableFuture<Void> all(
      Stream<CompletableFuture<?>> meters, Stream<CompletableFuture<?>> groups) {
    return CompletableFuture.allOf(Stream.concat(meters, groups).toArray(CompletableFuture[]::new));
  }
}
