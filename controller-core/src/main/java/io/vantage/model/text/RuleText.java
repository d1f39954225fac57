package io.vantage.model.text;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.annotation.PublicApi;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts whole rules to and from the lines of {@code ovs-ofctl add-flow} and {@code dump-flows},
 * such as {@code table=5,priority=200,ip,nw_dst=10.0.0.2,actions=output:2}.
 */
@PublicApi
public final class RuleText {

  /** The priority of a line that names none, as in {@code ovs-ofctl}. */
  public static final int DEFAULT_PRIORITY = 32_768;

  private static final Pattern ACTIONS = Pattern.compile("(?:^|[\\s,])actions?\\s*=");

  /** Matches a comment, or the header of a dump. */
  private static final Pattern NO_RULE = Pattern.compile("#.*|^\\s*+(?:OFPST|NXST)_FLOW reply.*");

  private RuleText() {}

  /**
   * Returns a line of a file without its comment. The result is empty if the line holds no rule.
   */
  public static Optional<String> ruleIn(String line) {
    return Optional.of(NO_RULE.matcher(line).replaceFirst("").strip())
        .filter(rule -> !rule.isEmpty());
  }

  /**
   * Parses a rule of an app. Unless the line names a table, the rule goes into the app's own.
   *
   * @throws IllegalArgumentException if a part of the line is invalid or unsupported. The message
   *     names that part.
   */
  public static FlowRule.Builder parse(DatapathId dpid, String line) {
    return parse(FlowRule.on(dpid), line, TargetSwitch.ANY);
  }

  /**
   * Parses a rule whose default table is 0. The counters in a line of a dump are ignored.
   *
   * @hidden
   */
  public static FlowRule.Builder parse(DatapathId dpid, String line, TargetSwitch target) {
    return parse(FlowRule.on(dpid).table(0), line, target);
  }

  /**
   * Parses a rule into a builder, which has its switch and its default table.
   *
   * @hidden
   */
  public static FlowRule.Builder parse(FlowRule.Builder rule, String line, TargetSwitch target) {
    Matcher actions = ACTIONS.matcher(line);
    checkArgument(
        actions.find(),
        "the rule has no actions. End it with, for example, actions=output:2 or actions=drop");
    withoutActions(rule, line.substring(0, actions.start()), target);
    ActionText.parse(line.substring(actions.end()), rule.build().match(), target, rule);
    return rule;
  }

  /**
   * Parses the table, priority and match of a rule. Any actions are ignored.
   *
   * @throws IllegalArgumentException as {@link #parse} does
   */
  public static FlowKey parseKey(DatapathId dpid, String line, TargetSwitch target) {
    return withoutActions(FlowRule.on(dpid).table(0), ACTIONS.split(line, 2)[0], target)
        .build()
        .key();
  }

  private static FlowRule.Builder withoutActions(
      FlowRule.Builder rule, String text, TargetSwitch target) {
    rule.priority(DEFAULT_PRIORITY);
    List<Clause> conditions = new ArrayList<>();
    for (Clause clause : Clause.split(text)) {
      Clause.labelErrors(
          clause.name(),
          () -> {
            switch (clause.name()) {
              case "table" -> rule.table(target.tables().applyAsInt(clause.value()));
              case "priority" -> rule.priority(clause.number(0xffff));
              case "cookie" -> rule.cookie(Field.unsigned(clause.value()));
              case "idle_timeout" -> rule.idleTimeoutSeconds(clause.number(0xffff));
              case "hard_timeout" -> rule.hardTimeoutSeconds(clause.number(0xffff));
              case "add",
                  "duration",
                  "n_packets",
                  "n_bytes",
                  "idle_age",
                  "hard_age",
                  "send_flow_rem",
                  "reset_counts",
                  "no_packet_counts",
                  "no_byte_counts" -> {
                // None of these changes what the rule does with packets.
              }
              case "check_overlap",
                  "importance",
                  "out_port",
                  "out_group",
                  "modify",
                  "modify_strict",
                  "delete",
                  "delete_strict" ->
                  throw new IllegalArgumentException("Vantage does not support this in a rule");
              default -> conditions.add(clause);
            }
          });
    }
    return rule.match(MatchText.of(conditions, target));
  }

  /** Formats a rule so that {@code ovs-ofctl add-flow} can read it too. */
  public static String forOfctl(FlowRule rule) {
    String text = text(rule);
    return text.endsWith("allow")
        ? text.substring(0, text.lastIndexOf("allow")) + "goto_table:" + FlowRule.ALLOW
        : text;
  }

  /** Formats a rule so that {@link #parse} can read it. */
  public static String text(FlowRule rule) {
    StringJoiner text = new StringJoiner(",");
    if (rule.cookie() != 0) {
      text.add("cookie=0x" + Long.toHexString(rule.cookie()));
    }
    text.add("table=" + rule.table());
    if (rule.idleTimeoutSeconds() > 0) {
      text.add("idle_timeout=" + rule.idleTimeoutSeconds());
    }
    if (rule.hardTimeoutSeconds() > 0) {
      text.add("hard_timeout=" + rule.hardTimeoutSeconds());
    }
    text.add("priority=" + rule.priority());
    if (!rule.match().equals(Match.ANY)) {
      text.add(MatchText.text(rule.match()));
    }
    return text + " actions=" + ActionText.text(rule);
  }
}
