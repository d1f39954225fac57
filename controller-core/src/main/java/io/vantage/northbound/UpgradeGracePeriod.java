package io.vantage.northbound;

import io.vantage.model.DatapathId;
import io.vantage.model.rule.Purpose;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Leaves an app's rules from data in format 3 alone for a while. Such data has no facts, so the
 * other apps must first publish theirs (ADR 62). For example, the firewall would otherwise remove
 * its rules for routed packets, because it knows of no gateway yet. Confined to the app's thread.
 */
final class UpgradeGracePeriod {
  private static final Duration LENGTH = Duration.ofSeconds(10);

  private final InternalContext context;
  private OptionalLong endNanos = OptionalLong.empty();

  UpgradeGracePeriod(InternalContext context) {
    this.context = context;
  }

  /**
   * Returns whether a switch's rules must stay as they are. The first such switch starts the
   * period. Old rules are recognised by having no purposes, although the app now states some.
   */
  boolean covers(DatapathId dpid, Supplier<DesiredRules> desired) {
    if (endNanos.isEmpty()) {
      DesiredRules stored = DesiredRules.requestedBy(context.network(), dpid, context.name());
      if (stored.rules().isEmpty() || hasPurposes(stored) || !hasPurposes(desired.get())) {
        return false;
      }
      endNanos = OptionalLong.of(context.nanoTime() + LENGTH.toNanos());
    }
    return context.nanoTime() - endNanos.getAsLong() < 0;
  }

  private static boolean hasPurposes(DesiredRules all) {
    return all.rules().stream().anyMatch(rule -> !rule.purpose().equals(Purpose.NONE));
  }
}
