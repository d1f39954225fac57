package io.vantage.openflow.flow;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import io.vantage.model.rule.FlowKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Queues the rules that wait to be sent to a switch. The rules of each owner (the app that added
 * them) stay in order, because apps such as access lists rely on that. Owners with few waiting
 * rules get up to half of each batch, so that they do not wait behind an owner with thousands.
 * Confined to the switch's event loop.
 */
final class RuleQueue {
  private static final int SMALL_OWNER_LIMIT = 32;

  private final Map<FlowKey, String> ownerByRule = new LinkedHashMap<>();
  private final Multiset<String> countByOwner = HashMultiset.create();
  private boolean keepsGlobalOrder;

  /** Adds a rule. If it is already queued, it keeps its position. */
  void add(FlowKey key, String owner) {
    countByOwner.remove(ownerByRule.put(key, owner));
    countByOwner.add(owner);
  }

  void remove(FlowKey key) {
    countByOwner.remove(ownerByRule.remove(key));
    keepsGlobalOrder &= !isEmpty();
  }

  /** Lets no rule overtake another until the queue is empty. */
  void keepOrder() {
    keepsGlobalOrder = !isEmpty();
  }

  /** Returns whether all rules must stay in order, even those of different owners. */
  boolean isStrict() {
    return keepsGlobalOrder;
  }

  boolean contains(FlowKey key) {
    return ownerByRule.containsKey(key);
  }

  int size() {
    return ownerByRule.size();
  }

  boolean isEmpty() {
    return ownerByRule.isEmpty();
  }

  /** Removes and returns at most {@code max} of the rules that are ready. */
  List<FlowKey> take(int max, Predicate<FlowKey> ready) {
    List<FlowKey> taken = new ArrayList<>();
    Set<String> smallOwners =
        Set.copyOf(
            Sets.filter(
                countByOwner.elementSet(), o -> countByOwner.count(o) <= SMALL_OWNER_LIMIT));
    if (!keepsGlobalOrder
        && !smallOwners.isEmpty()
        && smallOwners.size() < countByOwner.elementSet().size()) {
      taken.addAll(take((max + 1) / 2, smallOwners::contains, ready));
    }
    taken.addAll(take(max - taken.size(), any -> true, ready));
    return taken;
  }

  private List<FlowKey> take(int max, Predicate<String> owner, Predicate<FlowKey> ready) {
    List<FlowKey> keys =
        ownerByRule.entrySet().stream()
            .filter(each -> owner.test(each.getValue()) && ready.test(each.getKey()))
            .limit(max)
            .map(Map.Entry::getKey)
            .toList();
    keys.forEach(this::remove);
    return keys;
  }

  void clear() {
    ownerByRule.clear();
    countByOwner.clear();
    keepsGlobalOrder = false;
  }
}
