package io.vantage.openflow.gateway;

import io.vantage.model.Action;
import io.vantage.model.FlowRule;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Stage;
import io.vantage.model.SwitchInfo;
import io.vantage.model.TableLayout;
import java.util.List;
import java.util.Optional;
import java.util.function.IntUnaryOperator;

/**
 * The flow tables of a switch that an external controller sees as its tables 0, 1, 2 and so on.
 * They follow Vantage's own tables, so that the policies still apply. A switch with few tables
 * shares its forwarding table.
 *
 * @param first the switch's table that the controller calls 0
 */
record AppTables(int first, int count) {
  static AppTables of(SwitchInfo sw) {
    int forwarding = sw.table(Stage.FORWARDING);
    int first = Math.max(forwarding + 1, sw.table(Stage.EXTERNAL));
    int spare = sw.tables() - first - 1; // The last table is the egress table.
    if (sw.supportsPolicyTables() && spare > 0) {
      return new AppTables(first, spare);
    }
    return new AppTables(
        forwarding, sw.version() == OpenFlowVersion.OF_1_0 ? 1 : sw.tables() - forwarding);
  }

  /**
   * Returns the rule that leads packets from the forwarding table to these tables, if they need
   * one.
   */
  Optional<FlowRule> entrance(SwitchInfo sw, String app) {
    int forwarding = sw.table(Stage.FORWARDING);
    return first == forwarding
        ? Optional.empty()
        : Optional.of(
            FlowRule.on(sw.id())
                .table(forwarding)
                .priority(TableLayout.GATEWAY_PRIORITY)
                .gotoTable(first)
                .owner(app)
                .build());
  }

  /** Returns whether a table of the switch is one of these. */
  boolean contains(int table) {
    return table >= first && table < first + count;
  }

  /** Returns a controller's rule with the table numbers of the switch. */
  FlowRule toSwitch(FlowRule rule) {
    return renumber(rule, this::toSwitch);
  }

  List<Action> toSwitch(List<Action> actions) {
    return renumber(actions, this::toSwitch);
  }

  private int toSwitch(int table) {
    if (table >= count) {
      throw new RefusedMessageException(
          "OFPFMFC_BAD_TABLE_ID",
          "there is no table " + table + ". The last one is " + (count - 1));
    }
    return first + table;
  }

  /** Returns a stored rule with the table numbers of the controller. */
  FlowRule toApp(FlowRule rule) {
    return renumber(rule, table -> Math.max(0, table - first));
  }

  private static FlowRule renumber(FlowRule rule, IntUnaryOperator table) {
    FlowRule.Builder result = rule.toBuilder().table(table.applyAsInt(rule.table()));
    rule.gotoTable().ifPresent(next -> result.gotoTable(table.applyAsInt(next)));
    return result.actions(renumber(rule.actions(), table)).build();
  }

  private static List<Action> renumber(List<Action> actions, IntUnaryOperator table) {
    return actions.stream().map(action -> renumber(action, table)).toList();
  }

  private static Action renumber(Action action, IntUnaryOperator table) {
    if (action instanceof Action.WriteActions set) {
      return new Action.WriteActions(renumber(set.actions(), table));
    } else if (action instanceof Action.Resubmit to && to.table() != Action.Resubmit.SAME_TABLE) {
      return new Action.Resubmit(to.inPort(), table.applyAsInt(to.table()));
    } else if (action instanceof Action.Conntrack ct) {
      return new Action.Conntrack(
          ct.commit(),
          ct.force(),
          ct.zone(),
          ct.table().stream().map(table).findAny(),
          ct.nat(),
          ct.onCommit());
    }
    return action;
  }
}
