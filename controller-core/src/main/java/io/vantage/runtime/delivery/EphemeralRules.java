package io.vantage.runtime.delivery;

import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchMessage.FlowMod;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers the ephemeral rules of users' apps on one switch, because they must be written again
 * when another app gets its first drop rule. Thread-safe.
 */
final class EphemeralRules {
  private final Map<FlowKey, FlowMod> sent = new LinkedHashMap<>();
  private boolean isComplete = true;

  synchronized void add(FlowRule rule, boolean notifyRemoval) {
    isComplete &= sent.size() < SwitchHandle.MAX_UNCONFIRMED;
    if (isComplete) {
      sent.put(rule.key(), new FlowMod(FlowMod.Command.ADD, rule, notifyRemoval));
    }
  }

  synchronized void remove(FlowKey key) {
    sent.remove(key);
  }

  synchronized void remove(long cookie, long mask) {
    sent.values().removeIf(mod -> ((mod.rule().cookie() ^ cookie) & mask) == 0);
    isComplete |= mask == 0;
  }

  /**
   * Returns the messages that adapt the rules, or empty if there are too many. A rule that may have
   * expired is deleted instead.
   */
  synchronized Optional<List<FlowMod>> rewrite(Egress before, Egress now, NetworkView view) {
    sent.keySet().removeIf(key -> view.flow(key).isPresent());
    return Optional.of(
            sent.values().stream()
                .filter(mod -> !now.apply(mod.rule()).equals(before.apply(mod.rule())))
                .map(
                    mod ->
                        new FlowMod(
                            mod.rule().hasTimeout() ? FlowMod.Command.DELETE : FlowMod.Command.ADD,
                            Cookies.ephemeral(now.apply(mod.rule())),
                            mod.notifyRemoval()))
                .toList())
        .filter(any -> isComplete);
  }
}
