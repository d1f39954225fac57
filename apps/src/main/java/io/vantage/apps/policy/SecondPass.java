package io.vantage.apps.policy;

import io.vantage.apps.facts.ServiceAddress;
import io.vantage.model.IpPrefix;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.northbound.DesiredRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Creates the rules for a packet's second pass through the tables of a switch. The load balancer
 * resubmits a packet after it has rewritten the destination, so that a virtual address cannot be
 * used to bypass a policy for the real address.
 *
 * <p>In the second pass, the whole access list applies again. Rate limits and mirrors were already
 * applied in the first pass. So only their rules that match the real destination apply now, because
 * those rules could not match the virtual address.
 */
public final class SecondPass {
  private static final MatchField MARKED =
      Field.METADATA.is(TableLayout.SECOND_PASS_BIT, TableLayout.SECOND_PASS_BIT);

  /** The actions that start the second pass. */
  public static final List<Action> START_ACTIONS =
      List.of(
          new Action.SetField(Field.METADATA.is(TableLayout.SECOND_PASS_BIT, -1)),
          new Action.Output(PortNumbers.TABLE));

  private static final List<Stage> SKIPPED = List.of(Stage.LIMITS, Stage.MIRRORS);
  private static final Purpose SKIP = Purpose.plumbing("second pass of balanced packets");

  private SecondPass() {}

  /** Returns the rules that a switch needs before the first packet takes a second pass. */
  public static List<FlowRule> rules(SwitchInfo sw) {
    return SKIPPED.stream()
        .map(stage ->
            DesiredRules.rule(sw, stage, TableLayout.SECOND_PASS_PRIORITY, Match.of(MARKED), SKIP)
                .gotoTable(sw.tableAfter(stage))
                .build())
        .toList();
  }

  /**
   * Returns the copies of a policy's rules for the second pass. There are copies only for rate
   * limits and mirrors, whose ordinary rules the second pass skips.
   *
   * @param rules sorted by descending priority
   */
  static List<FlowRule> forRules(
      List<FlowRule> rules, Set<ServiceAddress> addresses, SwitchInfo sw, Stage stage) {
    if (!SKIPPED.contains(stage) || addresses.isEmpty()) {
      return List.of();
    }
    List<Match> services =
        addresses.stream()
            .map(each -> Match.of(MatchField.IPV4, Field.IP_DST.is(IpPrefix.of(each.address()))))
            .toList();
    List<FlowRule> copies = new ArrayList<>();
    int neededCopies = 0;
    for (FlowRule rule : rules) {
      Match match = rule.match();
      if (match.fields().contains(MatchField.IPV6)) {
        continue;
      }
      int priority = rule.priority() + TableLayout.SECOND_PASS_OFFSET;
      boolean isForOtherAddress =
          (match.get(Field.IP_DST).isPresent() || match.get(Field.IPV6_DST).isPresent())
              && services.stream().noneMatch(match::overlaps);
      if (isForOtherAddress || match.get(Field.ETH_DST).isPresent()) {
        copies.add(
            rule.toBuilder()
                .match(match.and(MARKED))
                .priority(priority)
                .purpose(Purpose.internal(rule.purpose().text()))
                .build());
        neededCopies = copies.size();
      } else {
        // The rule was already applied in the first pass. Its copy only passes the packet on, so
        // that no rule with a lower priority applies.

        copies.add(
            DesiredRules.rule(sw, stage, priority, match.and(MARKED), SKIP)
                .cookie(rule.cookie())
                .gotoTable(sw.tableAfter(stage))
                .build());
      }
    }
    return copies.subList(0, neededCopies);
  }
}
