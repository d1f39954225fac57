package io.vantage.server.cli.network;

import static java.util.stream.Collectors.joining;

import com.google.common.collect.Streams;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.text.MatchText;
import io.vantage.model.text.TargetSwitch;
import io.vantage.server.api.ActionSpec;
import io.vantage.server.api.AwaitedState;
import io.vantage.server.api.Cookie;
import io.vantage.server.api.MatchSpec;
import io.vantage.server.api.rules.EntryFilter;
import io.vantage.server.api.rules.FlowApi;
import io.vantage.server.api.rules.FlowApi.FlowChangeResponse;
import io.vantage.server.api.rules.FlowApi.FlowKeyRequest;
import io.vantage.server.api.rules.FlowApi.FlowRequest;
import io.vantage.server.api.rules.FlowApi.FlowResponse;
import io.vantage.server.api.rules.FlowApi.FlowTextRequest;
import io.vantage.server.api.schema.OneOrMany;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands for flow rules. */
@Command(name = "flow", description = "Lists, adds or removes flow rules.")
public final class FlowCommands {
  private static final int MAX_WAIT_SECONDS = 120;
  private static final String OWNER = FlowApi.COMMAND_LINE_OWNER;
  private static final List<String> RULE_OPTIONS =
      List.of(
          "--table",
          "--priority",
          "--match",
          "--actions",
          "--goto-table",
          "--meter",
          "--cookie",
          "--idle-timeout",
          "--hard-timeout");

  @Command(
      description = {
        "Lists the flow rules of all switches or one.",
        "The table shows your rules and those that carry traffic. It leaves out the auxiliary ones, unless you give --all, --owner or --state.",
        "STATE shows whether the switch has confirmed a rule. The counters are read from the switches now."
      },
      footer = "  vantage flow list s1 --owner cli")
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
                  "Also lists the auxiliary rules, and rules that are only on the switches: those of other controllers,"
                      + " and ephemeral rules, which apps install without storing them in the cluster."
                      + " Shows at most about 10,000 per switch.")
          boolean all,
      @Option(
              names = "--ofctl",
              description =
                  "Prints one line for each rule, which 'ovs-ofctl add-flows' and 'vantage flow add --file' accept.")
          boolean asLines) {
    if (asLines && switchFilter.dpid(api).isEmpty()) {
      throw api.wrongUsage("--ofctl needs a SWITCH, because its lines do not name one");
    }
    Supplier<List<FlowResponse>> read =
        () ->
            api.of(FlowApi.class)
                .listFlows(
                    switchFilter.dpid(api),
                    new EntryFilter(state, owner),
                    Optional.empty(),
                    all,
                    /* fresh= */ true);
    if (asLines) {
      api.list("flows", read, flows -> flows.forEach(flow -> api.out().println(flow.text())));
      return;
    }
    boolean showsInternal = all || owner.isPresent() || state.isPresent();
    api.list("flows", read, flows -> printTable(api, flows, showsInternal));
  }

  private static void printTable(ApiOptions api, List<FlowResponse> flows, boolean showsInternal) {
    List<FlowResponse> shown =
        flows.stream().filter(flow -> showsInternal || !flow.auxiliary()).toList();
    Columns<FlowResponse> columns =
        new Columns<FlowResponse>()
            .add("SWITCH", FlowResponse::dpid)
            .add("TABLE", flow -> api.tableLabel(flow.rule().table()))
            .add("PRIORITY", flow -> flow.rule().priority())
            .add("MATCH", FlowCommands::match)
            .add("ACTIONS", FlowCommands::actions)
            .add("STATE", FlowResponse::status)
            .add("PACKETS", FlowResponse::packets)
            .add("OWNER", FlowCommands::owner);
    if (shown.stream().anyMatch(flow -> flow.rule().purpose().isPresent())) {
      columns.add("PURPOSE", flow -> flow.rule().purpose());
    }
    columns.print(shown, api.out());
    if (shown.size() < flows.size()) {
      api.out()
          .printf(
              "Auxiliary rules that are not shown: %d. --all lists them.%n",
              flows.size() - shown.size());
    }
  }

  static String match(FlowResponse flow) {
    String text =
        (MatchText.text(flow.rule().match().toMatch(TargetSwitch.ANY))
                + notShown(flow.unknownFields()))
            .strip();
    return text.isEmpty() ? "any" : text;
  }

  static String actions(FlowResponse flow) {
    FlowRequest rule = flow.rule();
    String text =
        Streams.concat(
                    rule.meter().map(meter -> "meter:" + meter).stream(),
                    rule.actions().items().stream(),
                    rule
                        .gotoTable()
                        .map(table -> table == FlowRule.ALLOW ? "allow" : "goto_table:" + table)
                        .stream())
                .collect(joining(","))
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
    @Parameters(index = "0", paramLabel = "SWITCH", description = SwitchArgument.DPID)
    private String sw;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "RULE",
        description =
            "A whole rule in the syntax of ovs-ofctl, in place of the options. As there, its default priority is 32768.")
    private Optional<String> line = Optional.empty();

    @Option(
        names = "--file",
        paramLabel = "FILE",
        description =
            "A file with one such rule on each line, for example from 'ovs-ofctl dump-flows'. With '-', reads standard input.")
    private Optional<String> file = Optional.empty();

    @Option(
        names = "--table",
        paramLabel = "TABLE",
        description = "Number or name of the flow table, for example forwarding (default: 0).")
    private String table = "0";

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
            "Packets to match, for example in_port=1,tcp,ip_dst=10.0.0.2 (default: all). Hosts and ports may be given by name.")
    private String match = "";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    DatapathId dpid(ApiOptions api) {
      return api.switchId(sw);
    }

    int table(ApiOptions api) {
      return api.parse("--table", () -> api.names().table(table));
    }

    /**
     * Returns the rules that were given as text, after checking that no option describes a rule
     * too.
     */
    Optional<FlowTextRequest> asText(ApiOptions api) {
      if (line.isEmpty() && file.isEmpty()) {
        return Optional.empty();
      }
      Optional<String> conflict =
          RULE_OPTIONS.stream()
              .filter(command.commandLine().getParseResult()::hasMatchedOption)
              .findFirst();
      if (conflict.isPresent() || (line.isPresent() && file.isPresent())) {
        throw api.wrongUsage(
            conflict.orElse("--file")
                + " cannot be combined with a whole rule. Write everything into the rule");
      }
      return Optional.of(
          new FlowTextRequest(
              line.orElseGet(() -> read(file.orElseThrow())), /* table= */ 0, OWNER));
    }

    private static String read(String file) {
      try {
        return new String(
            file.equals("-") ? System.in.readAllBytes() : Files.readAllBytes(Path.of(file)),
            StandardCharsets.UTF_8);
      } catch (IOException e) {
        throw CliException.usage("cannot read the file %s", file);
      }
    }
  }

  @Command(
      description = {
        "Adds a flow rule, or a file of rules.",
        "It replaces the rule with the same table, priority and match."
      },
      footer = {
        "  vantage flow add s1 priority=200,ip,nw_dst=10.0.0.2,actions=output:2",
        "  vantage flow add s1 --match ip,ip_dst=h2 --actions output:s1-eth2",
        "  vantage flow add s1 --file rules.txt --wait ADDED"
      })
  static void add(
      @Mixin ApiOptions api,
      @Mixin RuleKey key,
      @Option(
              names = "--actions",
              paramLabel = "ACTION,...",
              description =
                  "Either 'drop', or actions in the syntax of ovs-ofctl, for example dec_ttl,output:2.")
          Optional<String> actions,
      @Option(
              names = "--goto-table",
              paramLabel = "TABLE",
              description = "Sends the packet on to this table.")
          Optional<String> gotoTable,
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
          Optional<AwaitedState> wait,
      @Option(
              names = "--timeout",
              paramLabel = "SECONDS",
              defaultValue = "10",
              description = "How long --wait may take (default: 10).")
          int seconds) {
    if (seconds < 1 || seconds > MAX_WAIT_SECONDS) {
      throw api.wrongUsage("--timeout must be from 1 to " + MAX_WAIT_SECONDS + ", not " + seconds);
    }
    Optional<FlowTextRequest> text = key.asText(api);
    if (text.isEmpty() && actions.isEmpty()) {
      throw api.wrongUsage("needs a RULE, --file or --actions");
    }
    FlowApi flows = api.of(FlowApi.class, seconds);
    Optional<Integer> timeoutMillis = wait.map(state -> seconds * 1000);
    FlowChangeResponse added =
        text.isPresent()
            ? flows.addFlowsFromText(
                key.dpid(api), Optional.empty(), wait, timeoutMillis, text.get())
            : flows.addFlows(
                Optional.of(key.dpid(api)),
                wait,
                timeoutMillis,
                OneOrMany.of(
                    new FlowRequest(
                        Optional.empty(),
                        key.table(api),
                        key.priority,
                        MatchSpec.of(key.match),
                        new ActionSpec(List.of(actions.get())),
                        api.parse("--goto-table", () -> gotoTable.map(api.names()::table)),
                        meter,
                        cookie,
                        idleTimeout,
                        hardTimeout,
                        OWNER,
                        Optional.empty())));
    print(api, added, wait.isPresent() ? "added" : "committed");
  }

  @Command(
      description = {
        "Removes the rule with exactly this table, priority and match.",
        "The second example removes all your rules from a switch, like 'ovs-ofctl del-flows'."
      },
      footer = {
        "  vantage flow remove s1 --priority 200 --match ip,ip_dst=10.0.0.2",
        "  vantage flow list s1 --owner cli --ofctl | vantage flow remove s1 --file -"
      })
  static void remove(@Mixin ApiOptions api, @Mixin RuleKey key) {
    Optional<FlowTextRequest> text = key.asText(api);
    FlowApi flows = api.of(FlowApi.class);
    FlowChangeResponse removed =
        text.isPresent()
            ? flows.removeFlowsFromText(key.dpid(api), text.get())
            : flows.removeFlowsOfSwitch(
                key.dpid(api),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(
                    OneOrMany.of(
                        new FlowKeyRequest(
                            Optional.empty(),
                            key.table(api),
                            key.priority,
                            MatchSpec.of(key.match)))));
    print(api, removed, "removal committed");
  }

  private static void print(ApiOptions api, FlowChangeResponse change, String done) {
    api.warn(change.warnings());
    api.print(
        change,
        (change.rules() > 1 ? change.rules() + " rules: " : "")
            + done
            + " ("
            + Columns.text(change.commits())
            + ")");
  }
}
