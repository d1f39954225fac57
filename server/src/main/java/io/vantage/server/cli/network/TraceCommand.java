package io.vantage.server.cli.network;

import io.vantage.apps.verification.TestTraffic;
import io.vantage.model.DatapathId;
import io.vantage.server.api.network.TraceApi;
import io.vantage.server.api.network.TraceApi.SwitchTraceResponse;
import io.vantage.server.api.network.TraceApi.TraceResponse;
import io.vantage.server.api.network.TraceApi.TraceStep;
import io.vantage.server.api.network.TraceApi.TracedExchange;
import io.vantage.server.api.network.TraceApi.TracedOutput;
import io.vantage.server.api.network.TraceApi.TracedPacket;
import io.vantage.server.api.network.TraceApi.TracedRule;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.cli.base.Table;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the path of a packet through the flow rules. */
@Command(
    name = "trace",
    description = {
      "Shows why a packet arrives or not, rule by rule.",
      "Follows the packet and its reply through the desired rules, without sending anything. If the rules"
          + " on the switches give another result, it shows that too. Exits with 1 unless"
          + " both the packet and its reply arrive.",
      "With a switch and a packet in place of two hosts, it follows that packet through the tables of this switch, like 'ovs-appctl ofproto/trace'."
    },
    footer = {"  vantage trace h1 h2 tcp,80", "  vantage trace 1 in_port=1,mpls,mpls_label=100"})
public final class TraceCommand extends LocalCommand {
  @Mixin private ApiOptions api;

  @Parameters(
      index = "0",
      paramLabel = "FROM",
      description =
          "IP or MAC address of the sender, or a Mininet name such as 'h1' for 10.0.0.1. Or the datapath ID of a switch.")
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
          "Kind of packet: 'tcp,PORT', 'udp,PORT', 'ip,NUMBER' or 'ping' (default). Or, after a switch, a whole frame in hexadecimal.")
  private String traffic = "ping";

  @Option(
      names = "--switches",
      description =
          "Always shows the path through the rules on the switches, as read in the last 5 s.")
  private boolean onSwitches;

  @Override
  public Integer call() {
    if (to.contains("=") || from.matches("s?\\d+")) {
      return traceInSwitch();
    }
    orUsageError(() -> TestTraffic.parse(from, to, traffic));
    TraceResponse trace = api.of(TraceApi.class).tracePacket(from, to, traffic);
    if (api.json) {
      out().println(ApiOptions.toJson(trace));
    } else {
      print(trace.desired());
      if (onSwitches || trace.desired().works() != trace.onSwitches().works()) {
        out()
            .printf(
                "%nWith the rules that were read from the switches, which can be 5 s out of date:%n");
        print(trace.onSwitches());
      }
    }
    return trace.desired().works() && trace.onSwitches().works() ? ExitCode.OK : ExitCode.FAILED;
  }

  private int traceInSwitch() {
    DatapathId dpid = api.parse("FROM", () -> DatapathId.parse(from));
    SwitchTraceResponse trace =
        api.of(TraceApi.class)
            .traceInSwitch(dpid, to, Optional.of(traffic).filter(text -> !text.equals("ping")));
    if (api.json) {
      out().println(ApiOptions.toJson(trace));
      return ExitCode.OK;
    }
    Table table = new Table("TABLE", "PRIORITY", "OWNER", "MATCH", "ACTIONS");
    trace
        .rules()
        .forEach(
            rule ->
                table.row(
                    rule.table(), rule.priority(), owner(rule), rule.match(), rule.actions()));
    table.print(out());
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

  /** Prints the path of the packet. The path of the reply is printed only if the reply is lost. */
  private void print(TracedExchange exchange) {
    print(exchange.packet(), "The packet");
    if (exchange.reply().filter(TracedPacket::arrives).isPresent()) {
      out().println("So does the answer.");
    } else if (exchange.reply().isPresent()) {
      out().println();
      print(exchange.reply().get(), "The answer");
    }
  }

  private void print(TracedPacket packet, String subject) {
    Table table = new Table("SWITCH/PORT", "TABLE", "PRIORITY", "OWNER", "ACTIONS", "MATCH");
    for (TraceStep step : packet.steps()) {
      addRow(table, step.dpid() + "/" + step.port(), step.rule());
      step.skipped()
          .forEach(
              rule ->
                  addRow(table, rule.refusal().isPresent() ? "  refused:" : "  shadows:", rule));
    }
    if (!packet.steps().isEmpty()) {
      table.print(out());
    }
    out()
        .println(subject + (packet.arrives() ? " gets through. " : " is lost. ") + packet.reason());
  }

  private static void addRow(Table table, String label, TracedRule rule) {
    table.row(
        label,
        rule.table(),
        rule.priority(),
        owner(rule),
        rule.actions(),
        rule.match() + rule.refusal().map(why -> " (" + why + ")").orElse(""));
  }
}
