package io.vantage.testbed.wan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.server.cli.ApiClient;
import io.vantage.server.cli.CliException;
import io.vantage.server.cli.Columns;
import io.vantage.server.cli.ExitCode;
import io.vantage.server.local.RelayAddresses;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Holds the options of a command that sends a request to a running emulator and prints the
 * response.
 */
final class WanRequest {
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "The emulator's API (default: ${DEFAULT-VALUE}).")
  private String url = RelayAddresses.CONTROL_URL;

  @Option(names = "--json", description = "Prints the API's answer.")
  private boolean json;

  /** Parses a number on the command line, with or without its unit. */
  double number(String text, String unit) {
    try {
      return Double.parseDouble(text.replaceFirst("(?i)" + unit, "").strip());
    } catch (NumberFormatException e) {
      throw new ParameterException(
          spec.commandLine(), "'" + text + "' is not a number of " + unit, e);
    }
  }

  /** Changes one endpoint, or the path between two. */
  void change(List<String> ends, ObjectNode change) {
    send("PUT", (ends.size() == 1 ? "/ends/" : "/paths/") + String.join("/", ends), change);
  }

  private JsonNode request(String method, String path, ObjectNode body) {
    try {
      return new ApiClient(List.of(url), DEADLINE).request(method, "wan" + path, body);
    } catch (CliException e) {
      if (e.exitCode() == ExitCode.UNREACHABLE) {
        throw new CliException(
            ExitCode.UNREACHABLE,
            "no emulated network answers at " + url + "; start one with 'vantage wan run'",
            e);
      }
      throw e;
    }
  }

  /** Sends a request and prints the response, which is always the status of the whole network. */
  void send(String method, String path, ObjectNode body) {
    JsonNode status = request(method, path, body);
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(status.toPrettyString());
    } else {
      new Columns("REPLICA=id, PLACE=place, ADDED MS=extraMs").print(status.path("replicas"), out);
      out.println();
      new Columns("PATH={a} - {b}, BASE MS=baseMs, THERE MS=toBMs, BACK MS=toAMs, RTT MS=rttMs")
          .with("STATE", WanRequest::state)
          .print(status.path("paths"), out);
    }
  }

  private static String state(JsonNode path) {
    double limit = path.path("mbps").asDouble();
    return path.path("cut").asBoolean() ? "cut" : limit == 0 ? "" : limit + " Mbit/s";
  }
}
