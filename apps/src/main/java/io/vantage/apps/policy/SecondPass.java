package io.vantage.apps.policy;

import io.vantage.apps.support.DesiredRules;
import io.vantage.model.Action;
import io.vantage.model.Field;
import io.vantage.model.FlowRule;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import io.vantage.model.PortNumbers;
import io.vantage.model.Stage;
import io.vantage.model.SwitchInfo;
import io.vantage.model.TableLayout;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import java.util.ArrayList;
import java.util.List;

/**
 * A packet whose destination a load balancer has rewritten passes the tables of its switch again,
 * so that a virtual address is no way around a policy for the real one. The access list applies in
 * full. Limits and mirrors have seen the packet already, so only a rule for the real destination,
 * which could not match before, has an effect.
 */
public final class SecondPass {
  private static final MatchField MARKED =
      Field.METADATA.is(TableLayout.SECOND_PASS_BIT, TableLayout.SECOND_PASS_BIT);

  /** Actions that begin it, on a switch that {@linkplain SwitchInfo#canResubmit can}. */
  public static final List<Action> BEGIN =
      List.of(
          new Action.SetField(Field.METADATA.is(TableLayout.SECOND_PASS_BIT, -1)),
          new Action.Output(PortNumbers.TABLE));

  private SecondPass() {}

  /** Returns the rules that a switch needs before the first packet takes a second pass. */
  public static List<FlowRule> rules(SwitchInfo sw, String owner) {
    return List.of(skip(sw, Stage.LIMITS, owner), skip(sw, Stage.MIRRORS, owner));
  }

  private static FlowRule skip(SwitchInfo sw, Stage stage, String owner) {
    return DesiredRules.rule(sw, stage, TableLayout.SECOND_PASS_PRIORITY, Match.of(MARKED), owner)
        .gotoTable(sw.tableAfter(stage))
        .build();
  }

  /**
   * Returns whether the second pass of a switch, or the services that take it, may have changed.
   */
  static boolean isOf(NetworkEvent event) {
    return event instanceof NetworkEvent.FlowChanged changed
        && (changed.entry().rule().priority() == TableLayout.SECOND_PASS_PRIORITY
            || isService(changed.entry().rule()));
  }

  private static boolean isService(FlowRule rule) {
    return rule.table() == Stage.SERVICES.ordinal() && rule.match().get(Field.IP_DST).isPresent();
  }

  /**
   * Returns the rules that apply a list in the second pass, if its stage is skipped.
   *
   * @param rules the highest priority first
   */
  static List<FlowRule> beside(List<FlowRule> rules, NetworkView view, SwitchInfo sw, Stage stage) {
    if (view.flow(skip(sw, stage, "").key()).isEmpty()) {
      return List.of();
    }
    List<Match> services =
        DesiredRules.rulesOn(view, sw.id(), SecondPass::isService)
            .map(rule -> Match.of(MatchField.IPV4, rule.match().get(Field.IP_DST).orElseThrow()))
            .toList();
    List<FlowRule> again = new ArrayList<>();
    int needed = 0;
    for (FlowRule rule : rules) {
      Match match = rule.match();
      if (match.fields().contains(MatchField.IPV6)) {
        continue;
      }
      int priority = rule.priority() + TableLayout.SECOND_PASS_OFFSET;
      boolean isElsewhere =
          match.get(Field.IP_DST).isPresent() && services.stream().noneMatch(match::overlaps);
      if (isElsewhere || match.get(Field.ETH_DST).isPresent()) {
        again.add(rule.toBuilder().match(match.and(MARKED)).priority(priority).build());
        needed = again.size();
      } else { // it has applied already, and hides the lines that follow

        again.add(
            DesiredRules.rule(sw, stage, priority, match.and(MARKED), rule.owner())
                .cookie(rule.cookie())
                .gotoTable(sw.tableAfter(stage))
                .build());
      }
    }
    return again.subList(0, needed);
  }
}
