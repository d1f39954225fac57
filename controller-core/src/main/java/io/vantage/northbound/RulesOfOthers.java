package io.vantage.northbound;

import io.vantage.model.DatapathId;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.Composition;
import io.vantage.network.NetworkView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A snapshot of the rules of a switch that come before those of an app which {@linkplain
 * App#yieldsToOthers yields}. It tests whether they may drop or forward some packets of a match.
 *
 * @param rules by table, and then by descending priority
 */
record RulesOfOthers(List<FlowRule> rules) implements Predicate<Match> {
  /**
   * The built-in policies decide at the edge, whatever the path is. The last two apps come after an
   * app that yields, but they also have rules in the first table.
   */
  private static final Set<String> IGNORED_OWNERS =
      Set.of(
          "acl",
          "port-security",
          "limits",
          "mirror",
          "segments",
          "balancer",
          "forwarding",
          "router");

  static RulesOfOthers on(NetworkView view, DatapathId dpid) {
    return new RulesOfOthers(
        DesiredRules.rulesOn(view, dpid, RulesOfOthers::comesFirst)
            .sorted(
                Comparator.comparingInt(FlowRule::table)
                    .thenComparing(FlowRule::priority, Comparator.reverseOrder()))
            .toList());
  }

  /** A fragment rule does not count, because it only repeats another rule without its ports. */
  private static boolean comesFirst(FlowRule rule) {
    if (rule.match().get(Field.METADATA).filter(RulesOfOthers::isFragmentLabel).isPresent()) {
      return false;
    } else if (rule.table() <= Stage.FORWARDING.ordinal()) {
      return !rule.isTableMiss()
          && !Composition.connectsApps(rule)
          && !IGNORED_OWNERS.contains(rule.owner());
    }
    return AppStage.isOwn(rule.table())
        && !AppStage.yields(rule.table())
        && !(rule.isTableMiss() && rule.drops());
  }

  private static boolean isFragmentLabel(MatchField metadata) {
    return (metadata.value() & TableLayout.FRAGMENT_BIT) != 0;
  }

  @Override
  public boolean test(Match packets) {
    List<Integer> passedTables = new ArrayList<>();
    for (FlowRule rule : rules) {
      if (!passedTables.contains(rule.table()) && rule.match().overlaps(packets)) {
        if (decides(rule)) {
          return true;
        } else if (rule.match().covers(packets)) {
          passedTables.add(rule.table());
        }
      }
    }
    return false;
  }

  private static boolean decides(FlowRule rule) {
    int next = rule.gotoTable().orElse(AppStage.FIRST_OF_PIPELINES);
    return next >= AppStage.FIRST_OF_PIPELINES && !AppStage.combines(next);
  }
}
