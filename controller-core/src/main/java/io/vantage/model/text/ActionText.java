package io.vantage.model.text;

import static java.util.stream.Collectors.joining;

import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.ActionType;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FieldSlice;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Converts actions to and from the syntax of {@code ovs-ofctl} (ovs-actions(7)). An example is
 * {@code set_field:10.0.0.1->ip_dst,dec_ttl,output:2}, and {@code drop} is the empty list. The
 * parser also accepts {@code set_field:ip_dst=10.0.0.1}.
 */
public final class ActionText {

  private ActionText() {}

  /**
   * Parses the actions of a bucket or a packet-out, whose ports are given by number.
   *
   * @throws IllegalArgumentException if an action is unknown or invalid. The message names the
   *     action.
   */
  public static List<Action> parseList(String text) {
    return new ActionParser(Match.ANY, TargetSwitch.ANY).actions(text);
  }

  /**
   * Parses the actions and instructions of a rule, and adds them to the builder.
   *
   * @param match the rule's match, on which the meaning of actions such as {@code mod_tp_dst}
   *     depends
   * @throws IllegalArgumentException as {@link #parseList} does
   */
  public static void parse(String text, Match match, TargetSwitch target, FlowRule.Builder rule) {
    new ActionParser(match, target).instructions(text, rule);
  }

  /** Formats all actions and instructions of a rule. */
  public static String text(FlowRule rule) {
    List<String> parts = new ArrayList<>();
    rule.meter().ifPresent(meter -> parts.add("meter:" + Integer.toUnsignedString(meter)));
    rule.actions().forEach(action -> parts.add(text(action)));
    rule.gotoTable().ifPresent(table -> parts.add(rule.allows() ? "allow" : "goto_table:" + table));
    return parts.isEmpty() ? "drop" : String.join(",", parts);
  }

  /** Formats a list of actions. */
  public static String text(List<Action> actions) {
    return actions.isEmpty()
        ? "drop"
        : actions.stream().map(ActionText::text).collect(joining(","));
  }

  /** Formats an action. */
  public static String text(Action action) {
    if (action instanceof Action.Output output) {
      return output.maxLength() == Action.Output.WHOLE_PACKET
          ? "output:" + PortNumbers.text(output.port())
          : "controller:" + output.maxLength();
    } else if (action instanceof Action.SetField set) {
      MatchField value = set.field();
      return "set_field:"
          + (value.field() == Field.VLAN_VID ? value.value() : value.text())
          + "->"
          + value.field().ovsName();
    } else if (action instanceof Action.Load load) {
      return "load:0x" + Long.toHexString(load.value()) + "->" + load.to();
    } else if (action instanceof Action.Move move) {
      return "move:" + move.from() + "->" + move.to();
    } else if (action instanceof Action.Push push) {
      return "push:" + FieldSlice.of(push.register());
    } else if (action instanceof Action.Pop pop) {
      return "pop:" + FieldSlice.of(pop.register());
    } else if (action instanceof Action.Resubmit to) {
      String port = to.inPort() == PortNumbers.IN_PORT ? "" : PortNumbers.text(to.inPort());
      return to.table() == Action.Resubmit.SAME_TABLE
          ? "resubmit:" + port
          : "resubmit(" + port + "," + to.table() + ")";
    } else if (action instanceof Action.Bundle bundle) {
      return "bundle(symmetric_l3l4+udp,"
          + bundle.basis()
          + ",hrw,ofport,members:"
          + bundle.members().stream().map(PortNumbers::text).collect(joining(","))
          + ")";
    } else if (action instanceof Action.Conntrack conntrack) {
      return ConntrackText.text(conntrack);
    } else if (action instanceof Action.Pause) {
      return "controller(pause)";
    } else if (action instanceof Action.ClearActions) {
      return "clear_actions";
    } else if (action instanceof Action.WriteActions write) {
      return "write_actions(" + text(write.actions()) + ")";
    } else if (action instanceof Action.WriteMetadata write) {
      return "write_metadata:" + Field.METADATA.is(write.value(), write.mask()).text();
    }
    ActionType<?> type = ActionType.of(action);
    int number = type.numberOf(action);
    return switch (type.bits()) {
      case 0 -> type.name();
      case 16 -> type.name() + ":0x" + HexFormat.of().toHexDigits((short) number);
      default -> type.name() + ":" + Integer.toUnsignedString(number);
    };
  }
}
