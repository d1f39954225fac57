package io.vantage.runtime.apps;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.NetworkView;
import io.vantage.network.UserTables;
import io.vantage.southbound.Cookies;
import java.time.Duration;
import java.util.Optional;

/**
 * Completes a switch's report of a removed rule with the stored rule, which has its owner and
 * actions. Thread-safe.
 */
public final class RemovedRules {

  private final NetworkView view;

  /**
   * The rules that have just left the replicated state, because a switch may report a deletion
   * after it has confirmed it.
   */
  private final Cache<Identity, FlowRule> recent =
      CacheBuilder.newBuilder()
          .maximumSize(20_000)
          .expireAfterWrite(Duration.ofSeconds(10))
          .build();

  /** What a report says about its rule. */
  private record Identity(FlowKey key, long cookie) {}

  public RemovedRules(NetworkView view) {
    this.view = view;
  }

  /** Remembers a rule whose removal has been committed. */
  public void remember(FlowRule rule) {
    recent.put(new Identity(rule.key(), Cookies.replicated(rule.cookie())), rule);
  }

  public FlowRemoved complete(FlowRemoved reported) {
    FlowCounters flow = reported.flow();
    FlowKey key = UserTables.storedKey(view, reported.key());
    Optional<FlowEntry> stored =
        view.flow(key)
            .filter(entry -> Cookies.replicated(entry.rule().cookie()) == reported.cookie());
    // After a deletion, a stored rule that is not being removed may be the reported one's
    // successor.
    boolean hasExpired =
        reported.reason() == FlowRemoved.Reason.IDLE_TIMEOUT
            || reported.reason() == FlowRemoved.Reason.HARD_TIMEOUT;
    FlowRule rule =
        stored
            .filter(entry -> hasExpired || entry.state() == FlowState.PENDING_REMOVE)
            .map(FlowEntry::rule)
            .or(() ->
                Optional.ofNullable(recent.getIfPresent(new Identity(key, reported.cookie()))))
            .or(() -> stored.map(FlowEntry::rule))
            .orElseGet(() -> flow.rule().withCookie(Cookies.withoutTag(reported.cookie())));
    return new FlowRemoved(
        new FlowCounters(rule, flow.packets(), flow.bytes(), flow.durationMillis()),
        reported.reason());
  }
}
