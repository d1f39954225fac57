package io.vantage.runtime;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRemoved;
import io.vantage.model.FlowRule;
import io.vantage.network.NetworkView;
import io.vantage.southbound.Cookies;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Completes a switch's report of a removed rule with the stored rule, which has its owner and
 * actions. Thread-safe.
 */
final class RemovedRules {

  private final NetworkView view;

  /**
   * The rules that have just left the replicated state, because a switch may report a deletion
   * after it has confirmed it.
   */
  private final Cache<FlowKey, FlowRule> recent =
      CacheBuilder.newBuilder()
          .maximumSize(20_000)
          .expireAfterWrite(Duration.ofSeconds(10))
          .build();

  RemovedRules(NetworkView view) {
    this.view = view;
  }

  /** Remembers a rule whose removal has been committed. */
  void remember(FlowRule rule) {
    recent.put(rule.key(), rule);
  }

  FlowRemoved complete(FlowRemoved reported) {
    FlowCounters flow = reported.flow();
    FlowRule rule =
        Stream.concat(
                Stream.ofNullable(recent.getIfPresent(reported.key())),
                view.flow(reported.key()).map(FlowEntry::rule).stream())
            .filter(stored -> Cookies.replicated(stored.cookie()) == reported.cookie())
            .findFirst()
            .orElseGet(() -> flow.rule().withCookie(Cookies.withoutTag(reported.cookie())));
    return new FlowRemoved(
        new FlowCounters(rule, flow.packets(), flow.bytes(), flow.durationMillis()),
        reported.reason());
  }
}
