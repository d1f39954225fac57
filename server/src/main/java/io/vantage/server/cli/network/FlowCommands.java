package io.vantage.server.cli.network;

import static java.util.stream.Collectors.joining;

import io.vantage.model.DatapathId;
import io.vantage.model.FlowState;
import io.vantage.model.Match;
import io.vantage.server.api.Cookie;
import io.vantage.server.api.EntryFilter;
import io.vantage.server.api.FlowApi;
import io.vantage.server.api.FlowApi.FlowChangeResponse;
import io.vantage.server.api.FlowApi.FlowRequest;
import io.vantage.server.api.FlowApi.FlowResponse;
import io.vantage.server.api.schema.OneOrMany;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import io.vantage.server.text.ActionText;
import io.vantage.server.text.MatchText;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for flow rules. */
@Command(name = "flow", description = "Lists, adds or removes flow rules.")
public final class FlowCommands {
  private static final int MAX_WAIT_SECONDS = 120;

  @Command(
      description = {
        "Lists the flow rules of all switches or one.",
        "STATE shows whether the switch has confirmed a rule. PACKETS is '-' until the switch's master has"
            + " read the counters."
      },
      footer = "  vantage flow list 1 --owner cli")
  static void list(
      @Mixin ReadOptions api,
      @Mixin SwitchArgument switchFilter,
      @Option(
              names = "--state",
              paramLabel = "STATE",
              description = "Only rules in this state: ${COMPLETION-CANDIDATES}.")
          Optional<FlowState> state,
      @Option(
              names = "--owner",
              paramLabel = "OWNER",
              description = "Only rules of this owner, for example an app.")
          Optional<String> owner,
      @Option(
              names = "--all",
              description =
                  "Also lists rules that are only on the switches: those of other controllers,"
                      + " and ephemeral rules, which apps install without storing them in the cluster."
                      + " Shows at most about 10,000 per switch.")
          boolean all) {
    api.list(
        "flows",
        () ->
            api.of(FlowApi.class)
                .listFlows(switchFilter.dpid, new EntryFilter(state, owner), Optional.empty(), all),
        new Columns<FlowResponse>()
            .add("SWITCH", FlowResponse::dpid)
            .add("TABLE", flow -> flow.rule().table())
            .add("PRIORITY", flow -> flow.rule().priority())
            .add("MATCH", FlowCommands::match)
            .add("ACTIONS", FlowCommands::actions)
            .add("STATE", FlowResponse::status)
            .add("PACKETS", FlowResponse::packets)
            .add("OWNER", FlowCommands::owner));
  }

  static String match(FlowResponse flow) {
    String text = (MatchText.text(flow.rule().match()) + notShown(flow.unknownFields())).strip();
    return text.isEmpty() ? "any" : text;
  }

  static String actions(FlowResponse flow) {
    FlowRequest rule = flow.rule();
    String text =
        rule.actions().stream().map(ActionText::text).collect(joining(", "))
            + rule.meter().map(meter -> " meter:" + meter).orElse("")
            + rule.gotoTable().map(table -> " goto_table:" + table).orElse("")
            + notShown(flow.unknownActions());
    return text.isEmpty() ? "drop" : text.strip();
  }

  private static String notShown(Optional<List<String>> parts) {
    return parts.map(names -> " (not shown: " + Columns.text(names) + ")").orElse("");
  }

  private static String owner(FlowResponse flow) {
    return flow.foreign().orElse(false)
        ? "(foreign, cookie " + flow.rule().cookie() + ")"
        : flow.rule().owner();
  }

  /** The arguments that identify a flow rule. */
  static final class RuleKey {
    @Parameters(paramLabel = "SWITCH", description = SwitchArgument.DPID)
    private DatapathId dpid;

    @Option(names = "--table", paramLabel = "N", description = "Flow table (default: 0).")
    private int table;

    @Option(
        names = "--priority",
        paramLabel = "N",
        description =
            "0 to 65535. If several rules match a packet, the highest priority wins"
                + " (default: 100).")
    private int priority = 100;

    @Option(
        names = "--match",
        paramLabel = "FIELD=VALUE,...",
        description =
            "Packets to match, for example in_port=1,eth_type=0x800,ip_dst=10.0.0.2 (default: all)."
                + " 'ip', 'ipv6', 'arp', 'icmp', 'tcp' and 'udp' are short for the eth_type and"
                + " ip_proto of that protocol.")
    private Match match = Match.ANY;
  }

  @Command(
      description = {
        "Adds a flow rule.",
        "It replaces the rule with the same table, priority and match."
      },
      footer = "  vantage flow add 1 --priority 200 --match ip,ip_dst=10.0.0.2 --actions output:2")
  static void add(
      @Mixin ApiOptions api,
      @Mixin RuleKey key,
      @Option(
              names = "--actions",
              required = true,
              paramLabel = "ACTION,...",
              description =
                  "Either 'drop', or one or more of output:PORT, group:ID, set_field:FIELD=VALUE,"
                      + " push_vlan, pop_vlan,"
                      + " set_queue:ID and dec_ttl.")
          String actions,
      @Option(
              names = "--goto-table",
              paramLabel = "N",
              description = "Sends the packet on to this table.")
          Optional<Integer> gotoTable,
      @Option(
              names = "--meter",
              paramLabel = "ID",
              description = "Meter to apply before the actions.")
          Optional<Integer> meter,
      @Option(
              names = "--cookie",
              paramLabel = "N",
              defaultValue = "0",
              description = "A 48-bit value of your choice, for example 0x1f.")
          Cookie cookie,
      @Option(
              names = "--idle-timeout",
              paramLabel = "SECONDS",
              description =
                  "Removes the rule after this time without a packet (default: 0, never).")
          int idleTimeout,
      @Option(
              names = "--hard-timeout",
              paramLabel = "SECONDS",
              description = "Removes the rule after this time (default: 0, never).")
          int hardTimeout,
      @Option(
              names = "--wait",
              paramLabel = "STATE",
              description = "'--wait ADDED' waits until the switch has confirmed the rule.")
          Optional<FlowApi.Wait> wait,
      @Option(
              names = "--timeout",
              paramLabel = "SECONDS",
              defaultValue = "10",
              description = "How long --wait may take (default: 10).")
          int seconds) {
    if (seconds < 1 || seconds > MAX_WAIT_SECONDS) {
      throw api.wrongUsage("--timeout must be from 1 to " + MAX_WAIT_SECONDS + ", not " + seconds);
    }
    FlowRequest rule =
        new FlowRequest(
            Optional.empty(),
            key.table,
            key.priority,
            key.match,
            api.parse("--actions", () -> ActionText.parseList(actions)),
            gotoTable,
            meter,
            cookie,
            idleTimeout,
            hardTimeout,
            "cli");
    FlowChangeResponse added =
        api.of(FlowApi.class, seconds)
            .addFlows(
                Optional.of(key.dpid), wait, wait.map(state -> seconds * 1000), OneOrMany.of(rule));
    print(api, added, wait.isPresent() ? "added" : "committed");
  }

  @Command(
      description = "Removes the rule with exactly this table, priority and match.",
      footer = "  vantage flow remove 1 --priority 200 --match ip,ip_dst=10.0.0.2")
  static void remove(@Mixin ApiOptions api, @Mixin RuleKey key) {
    FlowChangeResponse removed =
        api.of(FlowApi.class)
            .removeFlowsOfSwitch(
                key.dpid,
                Optional.of(key.table),
                Optional.of(key.priority),
                Optional.of(key.match),
                Optional.empty());
    print(api, removed, "removal committed");
  }

  private static void print(ApiOptions api, FlowChangeResponse change, String done) {
    api.warn(change.warnings());
    api.print(change, done + " (" + Columns.text(change.commits()) + ")");
  }
}
