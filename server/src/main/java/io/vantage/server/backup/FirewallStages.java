package io.vantage.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import io.vantage.apps.acl.Acl;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.store.DesiredState;
import io.vantage.runtime.apps.Apps;
import io.vantage.server.apps.supervisor.DesiredApp;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Splits a change of the whole state into stages, so that no packet passes in between which the
 * firewall denies before or after. For example, a new route must not open before the denial that
 * comes with it. The firewall first denies what either list denies, then everything else changes,
 * and then the firewall gets its new list.
 */
final class FirewallStages {
  private static final String RUN_KEY = DesiredApp.key(Acl.NAME);
  private static final String SETTINGS_KEY = Apps.settingsKey(Acl.NAME);
  private static final String DENY = "deny";

  private FirewallStages() {}

  /**
   * Returns the states to go through, of which the target is the last.
   *
   * @param runsIn tests whether the firewall runs in a state
   */
  static List<DesiredState> between(
      DesiredState current, DesiredState target, Predicate<DesiredState> runsIn) {
    List<String> before = runsIn.test(current) ? lines(current) : List.of();
    List<String> after = runsIn.test(target) ? lines(target) : List.of();
    if (before.equals(after)) {
      return List.of(target);
    }
    List<String> both = denialsOfBoth(before, after);
    DesiredState firewall =
        both.equals(before) ? current : both.equals(after) ? target : withLines(target, both);
    DesiredState first = withFirewallOf(firewall, current);
    DesiredState second = withRulesOfFirewall(current, withFirewallOf(firewall, target));
    return new Difference(first, second).isEmpty()
        ? List.of(target)
        : List.of(first, second, target);
  }

  private static List<String> lines(DesiredState state) {
    return Export.settings(state, Acl.NAME)
        .path("rules")
        .valueStream()
        .map(JsonNode::asString)
        .toList();
  }

  /**
   * Merges two lists into one that denies whatever either of them denies. It has the denials of
   * both in their order, and allows only by the lines that they have in common.
   */
  static List<String> denialsOfBoth(List<String> before, List<String> after) {
    if (after.stream().noneMatch(FirewallStages::denies)) {
      return before;
    } else if (before.stream().noneMatch(FirewallStages::denies)) {
      return after;
    }
    List<String> merged = new ArrayList<>();
    List<String> rest = after;
    for (String line : before) {
      int common = rest.indexOf(line);
      if (common >= 0) {
        rest.subList(0, common).stream().filter(FirewallStages::denies).forEach(merged::add);
        rest = rest.subList(common + 1, rest.size());
      }
      if (common >= 0 || denies(line)) {
        merged.add(line);
      }
    }
    rest.stream().filter(FirewallStages::denies).forEach(merged::add);
    return merged.stream().distinct().toList();
  }

  private static boolean denies(String line) {
    return List.of(line.split("\\s+", -1)).contains(DENY);
  }

  /** If the lines are too many for the firewall, it denies everything for that moment. */
  private static DesiredState withLines(DesiredState state, List<String> lines) {
    ObjectNode settings = Export.settings(state, Acl.NAME);
    lines.forEach(settings.putArray("rules")::add);
    if (settings.toString().getBytes(UTF_8).length > Import.MAX_ITEM_BYTES || !areValid(lines)) {
      settings.putArray("rules").add(DENY);
    }
    Map<String, String> configuration = new TreeMap<>(state.configuration());
    configuration.put(SETTINGS_KEY, settings.toString());
    return state.withConfiguration(configuration);
  }

  private static boolean areValid(List<String> lines) {
    try {
      var _ = new Acl.Settings(lines, Acl.Settings.DEFAULT.switches());
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static DesiredState withFirewallOf(DesiredState source, DesiredState state) {
    Map<String, String> configuration = new TreeMap<>(state.configuration());
    for (String key : List.of(RUN_KEY, SETTINGS_KEY)) {
      configuration.compute(key, (_, _) -> source.configuration().get(key));
    }
    return state.withConfiguration(configuration);
  }

  private static DesiredState withRulesOfFirewall(DesiredState source, DesiredState state) {
    Map<FlowKey, FlowRule> rules =
        new LinkedHashMap<>(Maps.uniqueIndex(state.flows(), FlowRule::key));
    source.flows().stream()
        .filter(rule -> rule.owner().equals(Acl.NAME))
        .forEach(rule -> rules.putIfAbsent(rule.key(), rule));
    return state.withFlows(List.copyOf(rules.values()));
  }
}
