package io.vantage.apps.forwarding;

import io.vantage.apps.forwarding.plan.Transition;
import io.vantage.apps.forwarding.protection.DetourRules;
import io.vantage.model.rule.FlowEntry;
import io.vantage.network.topology.HostKey;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.OwnRules;
import java.util.Optional;

/**
 * Remembers when routes and detours have changed, which no image shows. Frames may still be on
 * their old way for a moment. Thread-safe.
 */
final class RuleHistory {
  private static final int MAX_DRAINING = 65_536;

  private final ExpiringSet<HostKey> draining;
  private volatile long detoursChangedNanos;

  RuleHistory(InternalContext context) {
    OwnRules rules = context.rules();
    draining = new ExpiringSet<>(MAX_DRAINING, Transition.DRAIN_TIME, context::nanoTime);
    detoursChangedNanos = context.nanoTime();
    context.onEvent((_, _, event) ->
        rules
            .changedBy(event)
            .map(FlowEntry::rule)
            .ifPresent(rule -> {
              ForwardingLayout.destinationOf(rule).ifPresent(draining::renew);
              if (DetourRules.isOfDetour(rule)) {
                detoursChangedNanos = context.nanoTime();
              }
            }));
  }

  Optional<Long> drainingUntilNanos(HostKey host) {
    return draining.expiryOf(host);
  }

  long detoursChangedNanos() {
    return detoursChangedNanos;
  }
}
