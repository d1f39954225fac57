package io.vantage.network;

import com.google.common.collect.Maps;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.ReservedMetadata;
import io.vantage.model.text.RuleText;
import io.vantage.network.topology.Topology;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Knows the flow table of each app of a user, whose number is the same on all switches, and puts
 * the app's rules there. {@link TableClaims} gives the tables out.
 */
public final class AppTables {
  /** The configuration has this prefix and a table as a key, and a {@link Claim} as its value. */
  public static final String KEY_PREFIX = "app.table.";

  /**
   * Says who has a table.
   *
   * @param millis the time of the claim, since 1970
   */
  record Claim(long millis, String app) {
    static Claim parse(String text) {
      int space = text.indexOf(' ');
      return new Claim(Long.parseLong(text.substring(0, space)), text.substring(space + 1));
    }

    String text() {
      return millis + " " + app;
    }
  }

  private AppTables() {}

  static SortedMap<Integer, Claim> claims(NetworkView view) {
    return claims(view.configuration());
  }

  private static SortedMap<Integer, Claim> claims(Map<String, String> configuration) {
    SortedMap<Integer, Claim> claims = new TreeMap<>();
    numbers()
        .filter(table -> configuration.containsKey(KEY_PREFIX + table))
        .forEach(table -> claims.put(table, Claim.parse(configuration.get(KEY_PREFIX + table))));
    return claims;
  }

  /** Returns the app of each table that has been given out. */
  public static SortedMap<Integer, String> all(NetworkView view) {
    return Maps.transformValues(claims(view), Claim::app);
  }

  /**
   * Returns whether a claim may take effect. An app with two tables would have its rules spread
   * over both, and their priorities would no longer count.
   */
  public static boolean admits(
      Map<String, String> configuration, NetworkCommand.ClaimTable wanted) {
    SortedMap<Integer, Claim> claims = claims(configuration);
    String app = Claim.parse(wanted.claim()).app;
    return Optional.ofNullable(claims.remove(wanted.table()))
            .map(Claim::text)
            .equals(wanted.expected())
        && claims.values().stream().noneMatch(other -> other.app.equals(app));
  }

  static IntStream numbers() {
    return IntStream.range(AppStage.FIRST_OWN, AppStage.FIRST_OWN + AppStage.MAX_APPS);
  }

  public static Optional<Integer> of(NetworkView view, String app) {
    return Maps.filterValues(all(view), app::equals).keySet().stream().findFirst();
  }

  /** Returns whether an app means its own table by this number. */
  public static boolean meansOwn(int table) {
    return table == Stage.FORWARDING.ordinal() || AppStage.isOwn(table);
  }

  /**
   * Returns the key under which an app's rule is stored.
   *
   * @param own the app's table
   */
  public static FlowKey place(FlowKey key, int own, Topology topology) {
    SwitchInfo sw = topology.switches().get(key.dpid());
    return sw == null || !meansOwn(key.table())
        ? key
        : new FlowKey(
            key.dpid(),
            sw.hasAppTables() ? own : sw.table(Stage.FORWARDING),
            key.priority(),
            key.match());
  }

  /**
   * Returns an app's rule as it is stored.
   *
   * @param own the app's table
   * @throws CommandRejectedException if the rule cannot work there
   */
  public static FlowRule place(FlowRule rule, int own, Topology topology) {
    int table = place(rule.key(), own, topology).table();
    if (!AppStage.isOwn(table)) {
      refuseIf(
          AppStage.combines(table), rule, "names a table that Vantage needs to combine the apps");
      refuseIf(
          TableLayout.isKeptForPolicies(table),
          rule,
          "names a table that the policies need. Use the tables from 60 to 245");
      return resolveAllow(rule.toBuilder().table(table).build(), topology);
    }
    int next = rule.gotoTable().orElse(FlowRule.ALLOW);
    boolean allows = rule.allows() || next == Stage.SOURCES.ordinal();
    refuseIf(
        rule.isTableMiss(),
        rule,
        "would replace Vantage's table-miss rule. Give a rule for all packets priority 1");
    refuseIf(
        !allows
            && next != FlowRule.ALLOW
            && (next < AppStage.FIRST_OF_PIPELINES || AppStage.combines(next)),
        rule,
        "goes to a table that is not free. Use the tables from 60 to 245 for a pipeline of your own");
    for (Field register : ReservedMetadata.REGISTERS) {
      refuseIf(
          rule.match().get(register).isPresent(),
          rule,
          "matches a register that Vantage reserves. Use one of reg0 to reg7");
    }
    return (allows ? rule.toBuilder().allow() : rule.toBuilder()).table(table).build();
  }

  /**
   * Lets a rule outside the tables of apps allow its packets by going to the next stage.
   *
   * @throws CommandRejectedException if there is none
   */
  public static FlowRule resolveAllow(FlowRule rule, Topology topology) {
    SwitchInfo sw = topology.switches().get(rule.dpid());
    if (!rule.allows() || sw == null) {
      return rule;
    }
    refuseIf(
        !sw.hasAllTables(),
        rule,
        "cannot let its packets go on, because Vantage can use only one table of switch "
            + rule.dpid()
            + ". Give the rule an output, or use OpenFlow 1.3");
    refuseIf(
        rule.table() > Stage.FORWARDING.ordinal(),
        rule,
        "cannot allow its packets in this table. End it with resubmit(,6) instead");
    return rule.toBuilder().gotoTable(rule.table() + 1).build();
  }

  private static void refuseIf(boolean condition, FlowRule rule, String problem) {
    if (condition) {
      throw new CommandRejectedException("'" + RuleText.text(rule) + "' " + problem);
    }
  }
}
