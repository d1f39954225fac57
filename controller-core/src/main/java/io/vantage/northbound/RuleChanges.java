package io.vantage.northbound;

import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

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
   * old rule or its new rule, and never a different one.
   */
  public static RuleChanges between(DesiredRules requested, DesiredRules desired) {
    return new RuleChanges(
        new DesiredRules(
            without(desired.rules(), requested.rules(), rule -> rule).stream()
                .sorted(BY_PRIORITY.reversed())
                .toList(),
            without(desired.meters(), requested.meters(), meter -> meter),
            without(desired.groups(), requested.groups(), group -> group)),
        new DesiredRules(
            without(requested.rules(), desired.rules(), FlowRule::key).stream()
                .sorted(BY_PRIORITY)
                .toList(),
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
  public CompletableFuture<Void> apply(AppContext context) {
    return missing
        .withoutRules()
        .put(context)
        .thenCompose(done -> context.addFlows(missing.rules()))
        .thenCompose(done -> DesiredRules.of(stale.rules()).remove(context))
        .thenCompose(done -> stale.withoutRules().remove(context));
  }
}
