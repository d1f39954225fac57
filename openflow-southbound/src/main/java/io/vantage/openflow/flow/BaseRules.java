package io.vantage.openflow.flow;

import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.network.NetworkView;
import io.vantage.network.StateKey;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Defines the rules that every switch has. They send discovery probes and unmatched packets to the
 * controller. Some switches have one flow table for each {@link Stage} of the pipeline. There, the
 * base rules also pass unmatched packets from each table to the next, and remove VLAN priority tags
 * in the table of {@link Stage#SEGMENTS}.
 */
public final class BaseRules {
  public static final String OWNER = StateKey.CORE;

  private static final int BDDP = 0x8942;

  private BaseRules() {}

  /**
   * Returns the rules for LLDP, BDDP and the replies of probed hosts, and the table-miss rules that
   * OpenFlow 1.0 does not need.
   */
  public static List<FlowRule> of(SwitchInfo sw) {
    List<FlowRule> rules = new ArrayList<>();
    rules.add(probeRule(sw.id(), Match.of(MatchField.LLDP)));
    rules.add(probeRule(sw.id(), Match.of(Field.ETH_TYPE.is(BDDP))));
    rules.add(probeRule(sw.id(), Frames.TO_CONTROLLER));
    if (sw.version() != OpenFlowVersion.OF_1_0) {
      rules.add(
          toController(sw.id(), "unmatched packets")
              .table(sw.table(Stage.DESTINATIONS))
              .priority(0)
              .build());
    }
    if (sw.hasAllTables()) {
      // A priority tag has no VLAN ID, so later rules can treat the frame as untagged.
      rules.add(
          toNextStage(sw, Stage.SEGMENTS)
              .priority(1)
              .match(MatchField.PRIORITY_TAGGED)
              .actions(new Action.PopVlan())
              .purpose(Purpose.plumbing("priority tags"))
              .build());
      for (Stage stage : Stage.values()) {
        if (sw.table(stage) < sw.table(Stage.DESTINATIONS)) {
          rules.add(toNextStage(sw, stage).priority(0).build());
        }
      }
    }
    return rules;
  }

  /**
   * Returns those of the given rules that are missing from the desired state, or that differ from
   * it.
   */
  public static List<FlowRule> missing(NetworkView view, List<FlowRule> rules) {
    List<FlowRule> missing = new ArrayList<>(rules);
    missing.removeIf(rule ->
        view.flow(rule.key())
            .filter(e ->
                (e.rule().equals(rule) || overridesTableMiss(e))
                    && e.state() != FlowState.PENDING_REMOVE)
            .isPresent());
    return missing;
  }

  /**
   * Returns the stored base rules that no longer fit a switch, because it has returned with another
   * version of OpenFlow.
   */
  public static List<FlowKey> obsolete(NetworkView view, SwitchInfo sw) {
    List<FlowKey> current = of(sw).stream().map(FlowRule::key).toList();
    return Stream.ofNullable(view.topology().switches().get(sw.id()))
        .flatMap(before -> of(before).stream())
        .map(FlowRule::key)
        .filter(key -> !current.contains(key))
        .toList();
  }

  /** A user may replace a table-miss rule, for example with {@code priority=0,actions=drop}. */
  private static boolean overridesTableMiss(FlowEntry entry) {
    return entry.rule().isTableMiss()
        && !entry.rule().owner().equals(OWNER)
        && entry.state() != FlowState.FAILED;
  }

  private static FlowRule probeRule(DatapathId dpid, Match match) {
    return toController(dpid, "probes for links and hosts")
        .priority(TableLayout.PROBE_PRIORITY)
        .match(match)
        .build();
  }

  private static FlowRule.Builder toNextStage(SwitchInfo sw, Stage stage) {
    return FlowRule.on(sw.id())
        .table(sw.table(stage))
        .gotoTable(sw.tableAfter(stage))
        .owner(OWNER)
        .purpose(Purpose.plumbing("on to the next table"));
  }

  private static FlowRule.Builder toController(DatapathId dpid, String packets) {
    return FlowRule.on(dpid)
        .table(0)
        .purpose(Purpose.plumbing(packets))
        .output(PortNumbers.CONTROLLER)
        .owner(OWNER);
  }
}
