package io.vantage.apps.support;

import io.vantage.model.FlowRule;
import io.vantage.northbound.AppContext;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The changes that turn what an app has requested into what it wants now.
 *
 * @param missing what to add or replace
 * @param stale what to delete
 */
public record RuleChanges(DesiredRules missing, DesiredRules stale) {
  private static final Comparator<FlowRule> BY_PRIORITY =
      Comparator.comparingInt(FlowRule::priority);

  /**
   * Returns the difference. Rules come by descending priority and go by ascending priority. So
   * while they change, also in parts, the first match of a packet is always that of the old rules
   * or that of the new ones.
   */
  public static RuleChanges between(DesiredRules present, DesiredRules wanted) {
    return new RuleChanges(
        new DesiredRules(
            without(wanted.rules(), present.rules(), rule -> rule).stream()
                .sorted(BY_PRIORITY.reversed())
                .toList(),
            without(wanted.meters(), present.meters(), meter -> meter),
            without(wanted.groups(), present.groups(), group -> group)),
        new DesiredRules(
            without(present.rules(), wanted.rules(), FlowRule::key).stream()
                .sorted(BY_PRIORITY)
                .toList(),
            without(present.meters(), wanted.meters(), each -> List.of(each.dpid(), each.id())),
            without(present.groups(), wanted.groups(), each -> List.of(each.dpid(), each.id()))));
  }

  private static <T> List<T> without(List<T> all, List<T> others, Function<T, Object> identity) {
    Set<Object> known = others.stream().map(identity).collect(Collectors.toSet());
    return all.stream().filter(each -> !known.contains(identity.apply(each))).toList();
  }

  public boolean isEmpty() {
    return missing.equals(DesiredRules.NOTHING) && stale.equals(DesiredRules.NOTHING);
  }

  /**
   * Applies the changes: meters and groups before their rules, and new rules before old ones go.
   */
  public CompletableFuture<Void> make(AppContext context) {
    return missing
        .withoutRules()
        .put(context)
        .thenCompose(done -> context.addFlows(missing.rules()))
        .thenCompose(done -> DesiredRules.of(stale.rules()).remove(context))
        .thenCompose(done -> stale.withoutRules().remove(context));
  }
}
