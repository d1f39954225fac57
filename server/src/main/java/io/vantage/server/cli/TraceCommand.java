package io.vantage.server.cli;

import static io.vantage.server.cli.JsonText.fill;

import com.fasterxml.jackson.databind.JsonNode;
import io.vantage.apps.verification.TestTraffic;
import java.io.PrintWriter;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Explains the way of a packet. */
final class TraceCommand {
  private TraceCommand() {}

  @Command(
      description = {
        "Shows why a packet arrives or not: the rules that it meets, hop by hop.",
        "Follows it and its answer through the desired rules, without sending anything. If it fares"
            + " otherwise with the rules that are on the switches, shows that, too. Exits with 1 unless both arrive.",
        "Example: vantage trace h1 h2 tcp,80"
      })
  static int trace(
      @Mixin RequestOptions api,
      @Parameters(
              index = "0",
              paramLabel = "FROM",
              description = "IP or MAC address of the sender, or h1 for 10.0.0.1.")
          String from,
      @Parameters(index = "1", paramLabel = "TO", description = "The receiver, or a service.")
          String to,
      @Parameters(
              index = "2",
              arity = "0..1",
              paramLabel = "TRAFFIC",
              description = "tcp,PORT, udp,PORT, ip,NUMBER or ping (default).")
          Optional<String> traffic,
      @Option(
              names = "--switches",
              description =
                  "Always shows the way through the rules on the switches, as read in the last 5 s.")
          boolean switches) {
    try {
      TestTraffic.parse(from, to, traffic.orElse("ping"));
    } catch (IllegalArgumentException e) {
      throw api.wrong(String.valueOf(e.getMessage()));
    }
    JsonNode answer =
        api.get(
            ApiClient.query(
                "trace",
                Map.of("from", Optional.of(from), "to", Optional.of(to), "traffic", traffic)));
    JsonNode desired = answer.path("desired");
    JsonNode actual = answer.path("onSwitches");
    PrintWriter out = api.out();
    if (api.json) {
      out.println(answer.toPrettyString());
    } else {
      print(desired, out);
      if (switches || !desired.path("works").equals(actual.path("works"))) {
        out.printf("%nWith the rules on the switches, as read in the last 5 s:%n");
        print(actual, out);
      }
    }
    return desired.path("works").asBoolean() && actual.path("works").asBoolean()
        ? ExitCode.OK
        : ExitCode.FAILED;
  }

  /** The way of the answer matters only if it fails. */
  private static void print(JsonNode exchange, PrintWriter out) {
    print(exchange.path("packet"), "The packet", out);
    JsonNode answer = exchange.path("answer");
    if (answer.path("arrives").asBoolean()) {
      out.println("So does the answer.");
    } else if (answer.isObject()) {
      out.println();
      print(answer, "The answer", out);
    }
  }

  private static void print(JsonNode way, String what, PrintWriter out) {
    Table table = new Table("SWITCH/PORT", "TABLE", "PRIORITY", "OWNER", "ACTIONS", "MATCH");
    for (JsonNode step : way.path("steps")) {
      row(table, fill("{dpid}/{port}", step), step.path("rule"));
      step.path("passedOver")
          .forEach(rule -> row(table, rule.has("refusal") ? "  refused:" : "  shadows:", rule));
    }
    if (!way.path("steps").isEmpty()) {
      table.print(out);
    }
    out.println(
        what
            + (way.path("arrives").asBoolean() ? " gets through. " : " is lost. ")
            + way.path("reason").asText());
  }

  private static void row(Table table, String place, JsonNode rule) {
    String owner = rule.path("owner").asText();
    table.row(
        place,
        rule.path("table").asText(),
        rule.path("priority").asText(),
        owner.isEmpty() ? "unknown" : owner,
        rule.path("actions").asText(),
        fill("{match}[ ({refusal})]", rule));
  }
}
