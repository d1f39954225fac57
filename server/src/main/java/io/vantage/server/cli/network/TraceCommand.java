package io.vantage.server.cli.network;

import io.vantage.apps.verification.TestTraffic;
import io.vantage.model.DatapathId;
import io.vantage.server.api.HostName;
import io.vantage.server.api.network.TraceApi;
import io.vantage.server.api.network.TraceApi.SwitchTraceResponse;
import io.vantage.server.api.network.TraceApi.TraceResponse;
import io.vantage.server.api.network.TraceApi.TraceStep;
import io.vantage.server.api.network.TraceApi.TracedOutput;
import io.vantage.server.api.network.TraceApi.TracedPacket;
import io.vantage.server.api.network.TraceApi.TracedRule;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.cli.base.Table;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the path of a packet through the flow rules. */
@Command(
    name = "trace",
    description = {
      "Explains why one host can or cannot reach another.",
      "Follows ARP, the packet and its reply through the rules on the switches, and then probes both hosts. The last line names the cause. Exits with 1 unless the conversation works.",
      "With a switch and a packet in place of two hosts, it follows that packet through the tables of this switch, like 'ovs-appctl ofproto/trace'."
    },
    footer = {
      "  vantage trace h1 h2 tcp/80",
      "  vantage trace h1 h2 --down s1-eth2",
      "  vantage trace s1 in_port=1,mpls,mpls_label=100"
    })
public final class TraceCommand extends LocalCommand {
  @Mixin private ApiOptions api;

  @Parameters(
      index = "0",
      paramLabel = "FROM",
      description = "Name, IP address or MAC address of the sender. Or a switch.")
  private String from;

  @Parameters(
      index = "1",
      paramLabel = "TO",
      description =
          "The receiver, or the virtual IP address of a load-balanced service. Or, after a switch, the fields of a packet.")
  private String to;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "TRAFFIC",
      description =
          "Kind of packet: 'tcp/PORT', 'udp/PORT', 'ip/NUMBER' or 'ping' (default). Or, after a switch, a whole frame in hexadecimal.")
  private String traffic = "ping";

  @Option(
      names = "--passive",
      description = "Only reads rules, and sends the hosts no probes. Viewers need this option.")
  private boolean passive;

  @Option(
      names = "--down",
      paramLabel = "PORT",
      description =
          "Assumes that the link at this port has just failed, to show its detour. Implies --passive.")
  private Optional<String> down = Optional.empty();

  @Override
  public Integer call() {
    if (to.contains("=") || from.matches("\\d+")) {
      return traceInSwitch();
    }
    if (to.matches("[^:]+:\\d+")) {
      throw CliException.usage(
          "write the port with its protocol: vantage trace %s %s", from, to.replace(":", " tcp/"));
    }
    orUsageError(() -> {
      TestTraffic.checkKind(traffic);
      return List.of(HostName.parse(from), HostName.parse(to));
    });
    TraceApi traces = api.of(TraceApi.class);
    TraceResponse trace =
        passive || down.isPresent()
            ? traces.tracePacket(from, to, traffic, down)
            : traces.probeConversation(from, to, traffic);
    if (!api.json) {
      print(trace.onSwitches().packet());
      trace
          .onSwitches()
          .reply()
          .filter(reply -> !reply.arrives())
          .ifPresent(lost -> {
            out().printf("%nThe reply:%n");
            print(lost);
          });
    }
    api.print(trace, trace.verdict().sentence());
    return trace.verdict().outcome() == TraceApi.Reach.WORKS ? ExitCode.OK : ExitCode.FAILED;
  }

  private int traceInSwitch() {
    if (down.isPresent()) {
      throw api.wrongUsage("--down needs two hosts");
    }
    DatapathId dpid = api.switchId(from);
    SwitchTraceResponse trace =
        api.of(TraceApi.class)
            .traceInSwitch(dpid, to, Optional.of(traffic).filter(text -> !text.equals("ping")));
    if (api.json) {
      out().println(ApiOptions.toJson(trace));
      return ExitCode.OK;
    }
    Table table = new Table("TABLE", "PRIORITY", "OWNER", "MATCH", "ACTIONS", "PURPOSE");
    trace
        .rules()
        .forEach(rule ->
            table.row(
                api.tableLabel(rule.table()),
                rule.priority(),
                owner(rule),
                rule.match(),
                rule.actions(),
                rule.purpose()));
    table.print(api.out());
    for (TracedOutput output : trace.outputs()) {
      out()
          .println(
              "The packet leaves by port "
                  + output.port()
                  + (output.changes().isEmpty()
                      ? ", unchanged."
                      : " with " + output.changes() + "."));
    }
    trace
        .incomplete()
        .ifPresent(reason -> out().println("The trace is incomplete: " + reason + "."));
    if (trace.outputs().isEmpty() && trace.incomplete().isEmpty()) {
      out().println("The packet is dropped.");
    }
    return ExitCode.OK;
  }

  private static String owner(TracedRule rule) {
    return rule.owner().isEmpty() ? "unknown" : rule.owner();
  }

  private void print(TracedPacket packet) {
    Table table = new Table("IN PORT", "TABLE", "PRIORITY", "OWNER", "ACTIONS", "MATCH", "PURPOSE");
    for (TraceStep step : packet.steps()) {
      addRow(table, step.dpid() + "/" + step.port(), step.rule(), step.overruledBy());
      step.skipped().stream()
          .filter(rule -> rule.priority() > 0 || rule.refusal().isPresent())
          .forEach(rule ->
              addRow(
                  table,
                  rule.refusal().isPresent() ? "  refused:" : "  shadows:",
                  rule,
                  Optional.empty()));
    }
    if (!packet.steps().isEmpty()) {
      table.print(api.out());
    }
  }

  private void addRow(Table table, String label, TracedRule rule, Optional<String> overruledBy) {
    table.row(
        label,
        api.tableLabel(rule.table()),
        rule.priority(),
        owner(rule),
        rule.actions() + overruledBy.map(app -> " (overruled by " + app + ")").orElse(""),
        rule.match() + rule.refusal().map(why -> " (" + why + ")").orElse(""),
        rule.purpose());
  }
}
