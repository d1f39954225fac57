package io.vantage.network;

import io.vantage.model.DatapathId;
import io.vantage.model.layout.AppStage;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.text.RuleText;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Keeps the apps of users from replacing, removing or hiding each other's rules. */
public final class RuleOwnership {
  private RuleOwnership() {}

  /**
   * Checks that apps may add rules.
   *
   * @param stored the rules of their switch
   * @param apps the names of the users' apps
   * @throws CommandRejectedException if one would replace a rule of another owner, or if it shares
   *     its table and some of its packets with a rule of another app
   */
  public static void requireFree(List<FlowRule> rules, RuleIndex stored, Collection<String> apps) {
    record Kind(int table, String owner, boolean drops) {}
    Map<Kind, OverlapSearch> rivals = new HashMap<>();
    for (FlowRule rule : rules) {
      if (!AppStage.isOwn(rule.table())) {
        rivals
            .computeIfAbsent(
                new Kind(rule.table(), rule.owner(), rule.drops()),
                _ -> rivalsOf(rule, stored, apps))
            .overlapping(rule.match())
            .min(Comparator.comparingLong(FlowEntry::revision))
            .ifPresent(other -> {
              throw new CommandRejectedException(explainClash(rule, other.rule()));
            });
      }
      requireFreeKey(rule, stored);
    }
  }

  private static OverlapSearch rivalsOf(FlowRule rule, RuleIndex stored, Collection<String> apps) {
    return new OverlapSearch(
        stored
            .select(part ->
                part.table() == rule.table()
                    && !part.owner().equals(rule.owner())
                    && apps.contains(part.owner()))
            .stream()
            .filter(
                entry -> entry.state() != FlowState.PENDING_REMOVE && areRivals(rule, entry.rule()))
            .toList());
  }

  private static void requireFreeKey(FlowRule rule, RuleIndex stored) {
    FlowEntry old = stored.get(rule.key()).orElse(null);
    if (old != null
        && old.state() != FlowState.PENDING_REMOVE
        && !old.rule().owner().equals(rule.owner())
        && !(rule.isTableMiss() && old.rule().owner().equals(StateKey.CORE))) {
      throw new CommandRejectedException(
          "'%s' would replace a rule of %s on switch %s. Choose another priority"
              .formatted(RuleText.text(rule), old.rule().owner(), rule.dpid()));
    }
  }

  /** Returns whether one of two apps' rules would keep packets from the other. */
  public static boolean clash(FlowRule one, FlowRule other) {
    return areRivals(one, other) && one.match().overlaps(other.match());
  }

  private static boolean areRivals(FlowRule one, FlowRule other) {
    return one.table() == other.table()
        && !one.owner().equals(other.owner())
        && !(one.drops() && other.drops());
  }

  public static String explainClash(FlowRule added, FlowRule other) {
    return "'%s' cannot be combined with the rule '%s' of %s on switch %s, because they share a table and some packets. Each app gets a table of its own if its rules name none, and the switch is Open vSwitch with OpenFlow 1.3"
        .formatted(RuleText.text(added), RuleText.text(other), other.owner(), added.dpid());
  }

  /** Throws a {@link CommandRejectedException} if a rule exists, and has another owner. */
  public static void requireOwnRule(NetworkView view, FlowKey key, String owner) {
    view.flow(key)
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
        .map(FlowEntry::rule)
        .filter(rule -> !rule.owner().equals(owner))
        .ifPresent(
            rule -> requireOwner(owner, rule.owner(), "the rule '" + RuleText.text(rule) + "'"));
  }

  /** Throws a {@link CommandRejectedException} if a group exists, and has another owner. */
  public static void requireOwnGroup(NetworkView view, DatapathId dpid, int id, String owner) {
    view.groups(dpid).stream()
        .filter(entry -> entry.group().id() == id && entry.state() != FlowState.PENDING_REMOVE)
        .forEach(entry ->
            requireOwner(
                owner, entry.group().owner(), "the group " + Integer.toUnsignedString(id)));
  }

  /** Throws a {@link CommandRejectedException} if a meter exists, and has another owner. */
  public static void requireOwnMeter(NetworkView view, DatapathId dpid, int id, String owner) {
    view.meters(dpid).stream()
        .filter(entry -> entry.meter().id() == id && entry.state() != FlowState.PENDING_REMOVE)
        .forEach(entry -> requireOwner(owner, entry.meter().owner(), "the meter " + id));
  }

  /** Throws a {@link CommandRejectedException} if an entry has another owner than an app. */
  public static void requireOwner(String app, String owner, String entry) {
    if (!app.equals(owner)) {
      throw new CommandRejectedException(
          entry + " belongs to " + owner + ", so " + app + " cannot change it");
    }
  }
}
