package io.vantage.network;

import io.vantage.model.DatapathId;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.Purpose;
import java.util.List;
import java.util.stream.Stream;

/** Builds the rules with which a policy stops a switch that does not enforce its denials. */
public final class ClosedSwitch {
  /** No rule of this class has a lower priority. */
  static final int LOWEST_PRIORITY = TableLayout.BLOCK_PRIORITY - Stage.SERVICES.number();

  /**
   * The fact that a policy denies something. A new switch is closed until that policy has given it
   * its rules, and has removed the closing one as it removes any rule that it does not need.
   *
   * @param table the policy's table
   */
  public record Denials(int table) {
    public Denials(Stage stage) {
      this(stage.number());
    }
  }

  private ClosedSwitch() {}

  /**
   * Returns the rule that drops all packets of a switch, except for probes.
   *
   * @param table the policy's table
   * @param since the reason, which can follow the word "since"
   */
  public static FlowRule rule(DatapathId dpid, int table, String app, String since) {
    return FlowRule.on(dpid)
        .table(0)
        .priority(TableLayout.BLOCK_PRIORITY - table)
        .owner(app)
        .purpose(
            Purpose.rejection(
                "switch %s forwards nothing, since the app %s %s".formatted(dpid, app, since)))
        .build();
  }

  /** Returns the rules that a switch must get before all others when it first connects. */
  public static List<FlowRule> untilPoliciesArrive(NetworkView view, DatapathId dpid) {
    return FactStore.read(view, Denials.class).entrySet().stream()
        .map(policy ->
            rule(
                dpid, policy.getKey().table(), policy.getValue(), "has not given it its rules yet"))
        .toList();
  }

  /** Returns whether some rules may include one that closes their switch. */
  public static boolean mayClose(RuleIndex.Part part) {
    return part.table() == 0 && Egress.BUILT_IN.contains(part.owner());
  }

  /** Returns whether a rule rejects all packets of its switch. */
  public static boolean isClosedBy(FlowRule rule) {
    return rule.table() == 0
        && rule.priority() >= LOWEST_PRIORITY
        && rule.priority() <= TableLayout.BLOCK_PRIORITY
        && rule.match().equals(Match.ANY)
        && Egress.isBuiltIn(rule);
  }

  /** Returns such rules of a switch, except those that are being removed. */
  public static Stream<FlowRule> rulesOn(NetworkView view, DatapathId dpid) {
    return view.rules(dpid).inTable(0).stream()
        .takeWhile(entry -> entry.rule().priority() >= LOWEST_PRIORITY)
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
        .map(FlowEntry::rule)
        .filter(ClosedSwitch::isClosedBy);
  }
}
