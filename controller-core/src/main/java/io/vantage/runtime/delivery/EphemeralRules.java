package io.vantage.runtime.delivery;

import io.vantage.model.layout.AppStage;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.AppTables;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.Composition;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.network.RuleOwnership;
import io.vantage.northbound.DesiredRules;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchMessage.FlowMod;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Remembers the first ephemeral rules of one switch, because they must be written again when its
 * {@link Egress} changes. Thread-safe.
 */
public final class EphemeralRules {
  private static final int MAX_RULES = 1000;

  private final Map<FlowKey, FlowMod> sent = new LinkedHashMap<>();

  /** The cookie of one rule in each table that a user's app has written to. */
  private final Map<Integer, Long> cookieByTable = new HashMap<>();

  private boolean isComplete = true;

  synchronized void add(FlowRule rule, boolean notifyRemoval) {
    isComplete &= sent.size() < MAX_RULES;
    if (isComplete) {
      sent.put(rule.key(), new FlowMod(FlowMod.Command.ADD, rule, notifyRemoval));
    }
    if (Cookies.isOfAnApp(rule.cookie())) {
      cookieByTable.put(rule.table(), rule.cookie());
    }
  }

  synchronized void remove(FlowKey key) {
    sent.remove(key);
  }

  synchronized void remove(long cookie, long mask) {
    LongPredicate isRemoved = other -> ((other ^ cookie) & mask) == 0;
    sent.values().removeIf(mod -> isRemoved.test(mod.rule().cookie()));
    cookieByTable
        .values()
        .removeIf(other -> (mask & Cookies.MAX_OF_APP) == 0 && isRemoved.test(other));
    isComplete |= mask == 0;
  }

  /** Returns the remembered rules, the oldest first. Some may have expired. */
  public synchronized List<FlowRule> rules() {
    return sent.values().stream().map(FlowMod::rule).toList();
  }

  /** Returns the tables of apps that may hold ephemeral rules. */
  public synchronized List<Integer> tables() {
    return cookieByTable.keySet().stream().filter(AppStage::isOwn).toList();
  }

  /** Returns the messages that add or delete a rule, with what stands for it among the requests. */
  static List<FlowMod> messages(FlowMod mod, Egress egress) {
    FlowMod message =
        new FlowMod(
            mod.command(), Cookies.ephemeral(egress.apply(mod.rule())), mod.notifyRemoval());
    return egress.composition().asking().contains(mod.rule().table())
        ? List.of(message, request(mod.command(), mod.rule()))
        : List.of(message);
  }

  private static FlowMod request(FlowMod.Command command, FlowRule rule) {
    return new FlowMod(
        command, Cookies.ephemeral(Composition.request(rule)), /* notifyRemoval= */ false);
  }

  /**
   * Returns the messages that adapt the rules, or empty if there are too many. A rule that may have
   * expired is deleted instead.
   */
  synchronized Optional<List<FlowMod>> rewrite(Egress before, Egress now, NetworkView view) {
    sent.keySet().removeIf(key -> view.flow(key).isPresent());
    List<FlowMod> changes = new ArrayList<>();
    for (FlowMod mod : List.copyOf(sent.values())) {
      FlowRule rule = mod.rule();
      if (!messages(mod, before).equals(messages(mod, now))) {
        if (before.composition().asking().contains(rule.table())) {
          changes.add(request(FlowMod.Command.DELETE, rule));
        }
        changes.addAll(
            messages(
                rule.hasTimeout() ? new FlowMod(FlowMod.Command.DELETE, rule, false) : mod, now));
        if (rule.hasTimeout()) {
          sent.remove(rule.key());
        }
      }
    }
    return Optional.of(changes).filter(any -> isComplete);
  }

  /**
   * Checks an ephemeral rule for a table that apps share.
   *
   * @throws CommandRejectedException if it and a rule of another app would hide each other
   */
  public void requireNoClash(FlowRule rule, NetworkView view) {
    Collection<String> apps = AppTables.all(view).values();
    if (apps.size() > 1) {
      Stream.concat(
              rules().stream(),
              DesiredRules.rulesOn(view, rule.dpid(), other -> other.table() == rule.table()))
          .filter(other -> apps.contains(other.owner()) && RuleOwnership.clash(rule, other))
          .findFirst()
          .ifPresent(other -> {
            throw new CommandRejectedException(RuleOwnership.explainClash(rule, other));
          });
    }
  }

  /** Returns whether the ephemeral rules of an app may clash with a stored rule of another. */
  synchronized boolean mayClashWith(FlowRule stored, NetworkView view) {
    Long cookie = cookieByTable.get(stored.table());
    return cookie != null
        && AppTables.of(view, stored.owner()).isPresent()
        && (isComplete
            ? sent.values().stream()
                .anyMatch(mod ->
                    Cookies.isOfAnApp(mod.rule().cookie())
                        && RuleOwnership.clash(stored, mod.rule()))
            : !Cookies.isOf(stored.owner(), cookie));
  }
}
