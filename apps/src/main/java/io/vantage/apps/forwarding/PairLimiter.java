package io.vantage.apps.forwarding;

import io.vantage.apps.support.DesiredRules;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.network.NetworkView;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.PortRateLimiter;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Limits how many host pairs get flow rules, and how fast, for each edge port at which their
 * traffic enters. This keeps spoofed addresses from filling the flow tables. Packets of a pair that
 * exceeds the limit are still delivered, but through the controller. Thread-safe.
 */
final class PairLimiter {
  private static final int BURST = 200;
  private static final int MAX_PAIRS = 4_096;
  private static final Duration INTERVAL = Duration.ofMillis(20);

  private final AppContext context;
  private final String owner;
  private final PortRateLimiter rateLimiter;
  private volatile Set<ConnectPoint> fullPorts = Set.of();

  PairLimiter(AppContext context, String owner) {
    this.context = context;
    this.owner = owner;
    this.rateLimiter =
        new PortRateLimiter("rules for new pairs of hosts", BURST, INTERVAL, context::nanoTime);
  }

  /** Returns whether one more pair that begins at this port may get rules. */
  boolean tryAcquire(ConnectPoint origin) {
    if (fullPorts.contains(origin)) {
      rateLimiter.warn(origin, "rules for " + MAX_PAIRS + " pairs of hosts");
      return false;
    }
    return rateLimiter.tryAcquire(origin);
  }

  /**
   * Counts the rules of each port, to find the ports that have reached the maximum. Must be called
   * periodically.
   */
  void findFullPorts() {
    NetworkView view = context.network();
    Map<ConnectPoint, Integer> pairs = new HashMap<>();
    for (DatapathId dpid : view.topology().switches().keySet()) {
      if (view.flowCount(dpid) >= MAX_PAIRS) {
        DesiredRules.rulesOn(view, dpid, rule -> rule.owner().equals(owner))
            .flatMap(rule -> rule.match().get(Field.IN_PORT).stream())
            .forEach(in -> pairs.merge(new ConnectPoint(dpid, in.number()), 1, Integer::sum));
      }
    }
    pairs.keySet().removeIf(port -> pairs.get(port) < MAX_PAIRS || !context.paths().isEdge(port));
    fullPorts = Set.copyOf(pairs.keySet());
  }
}
