package io.vantage.runtime.apps;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.NetworkView;
import java.util.List;

/** Keeps an app that leaks stored rules from filling the heap of every replica. Thread-safe. */
public final class RuleQuota {
  /** A stored rule takes about 1 KiB, so one app can have an eighth of the heap. */
  private static final long HEAP_BYTES_PER_RULE = 8 << 10;

  private final NetworkView view;
  private final long limit;

  /** How many more rules each app may add before its rules must be counted again. */
  private final Cache<String, Long> credits = CacheBuilder.newBuilder().maximumSize(1_000).build();

  RuleQuota(NetworkView view, long heapBytes) {
    this.view = view;
    this.limit = heapBytes / HEAP_BYTES_PER_RULE;
  }

  /**
   * Checks rules that are about to be added. Replacing a stored rule is always allowed.
   *
   * @throws CommandRejectedException if their owner would have too many
   */
  public synchronized void admit(List<FlowRule> rules) {
    Multiset<String> added = HashMultiset.create();
    rules.stream()
        .filter(rule -> view.flow(rule.key()).isEmpty())
        .forEach(rule -> added.add(rule.owner()));
    added.forEachEntry((app, count) -> {
      Long credit = credits.getIfPresent(app);
      long left = (credit == null || credit < count ? limit - rulesOf(app) : credit) - count;
      if (left < 0) {
        throw new CommandRejectedException(
            "app %s may store %d rules, which is what the heap of this replica allows. Remove some, or give them a timeout"
                .formatted(app, limit));
      }
      credits.put(app, left);
    });
  }

  private long rulesOf(String app) {
    return view.assignments().keySet().stream()
        .mapToLong(dpid -> view.rules(dpid).ownedBy(app).size())
        .sum();
  }
}
