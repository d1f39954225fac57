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
 * Creates the rules for a packet's second pass through the tables of a switch. The load balancer
 * resubmits a packet after it has rewritten the destination, so that a virtual address cannot be
 * used to bypass a policy for the real address.
 *
 * <p>The access list applies in full. Limits and mirrors have already seen the packet, so only
 * their rules for the real destination apply, which could not match in the first pass.
 */
public final class SecondPass {
  private static final MatchField MARKED =
      Field.METADATA.is(TableLayout.SECOND_PASS_BIT, TableLayout.SECOND_PASS_BIT);

  /**
   * The actions that start the second pass, on a switch that {@linkplain SwitchInfo#canResubmit can
   * resubmit}.
   */
  public static final List<Action> START_ACTIONS =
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
   * Returns whether an event may have changed the second pass of a switch, or the services that use
   * it.
   */
  static boolean isAffectedBy(NetworkEvent event) {
    return event instanceof NetworkEvent.FlowChanged changed
        && (changed.entry().rule().priority() == TableLayout.SECOND_PASS_PRIORITY
            || isService(changed.entry().rule()));
  }

  private static boolean isService(FlowRule rule) {
    return rule.table() == Stage.SERVICES.ordinal() && rule.match().get(Field.IP_DST).isPresent();
  }

  /**
   * Returns the copies of a policy's rules for the second pass. There are none unless the second
   * pass skips the policy's stage.
   *
   * @param rules sorted by descending priority
   */
  static List<FlowRule> forRules(
      List<FlowRule> rules, NetworkView view, SwitchInfo sw, Stage stage) {
    if (view.flow(skip(sw, stage, "").key()).isEmpty()) {
      return List.of();
    }
    List<Match> services =
        DesiredRules.rulesOn(view, sw.id(), SecondPass::isService)
            .map(rule -> Match.of(MatchField.IPV4, rule.match().get(Field.IP_DST).orElseThrow()))
            .toList();
    List<FlowRule> copies = new ArrayList<>();
    int needed = 0;
    for (FlowRule rule : rules) {
      Match match = rule.match();
      if (match.fields().contains(MatchField.IPV6)) {
        continue;
      }
      int priority = rule.priority() + TableLayout.SECOND_PASS_OFFSET;
      boolean isForOtherAddress =
          match.get(Field.IP_DST).isPresent() && services.stream().noneMatch(match::overlaps);
      if (isForOtherAddress || match.get(Field.ETH_DST).isPresent()) {
        copies.add(rule.toBuilder().match(match.and(MARKED)).priority(priority).build());
        needed = copies.size();
      } else { // the rule has applied in the first pass, so its copy only hides the lines below

        copies.add(
            DesiredRules.rule(sw, stage, priority, match.and(MARKED), rule.owner())
                .cookie(rule.cookie())
                .gotoTable(sw.tableAfter(stage))
                .build());
      }
    }
    return copies.subList(0, needed);
  }
}
