package io.vantage.testbed.wan;

import io.vantage.server.api.ApiException;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.client.ApiClient;
import io.vantage.server.local.RelayAddresses;
import io.vantage.testbed.wan.WanApi.WanChange;
import io.vantage.testbed.wan.WanApi.WanPath;
import io.vantage.testbed.wan.WanApi.WanReplica;
import io.vantage.testbed.wan.WanApi.WanStatus;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Holds the options of a command that sends a request to a running emulator and prints the
 * response.
 */
final class WanRequest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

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
  void change(List<String> endpoints, WanChange change) {
    send(wan ->
        endpoints.size() == 1
            ? wan.changeEndpoint(endpoints.get(0), change)
            : wan.changePath(endpoints.get(0), endpoints.get(1), change));
  }

  /** Sends a request and prints the response, which is always the status of the whole network. */
  void send(Function<WanApi, WanStatus> request) {
    try {
      print(request.apply(new ApiClient(List.of(url), TIMEOUT).of(WanApi.class)));
    } catch (ApiException e) {
      throw e.status() == ApiException.UNAVAILABLE
          ? ApiException.unavailable(
              "no emulated network answers at " + url + ". Start one with 'vantage wan run'")
          : e;
    }
  }

  private void print(WanStatus status) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(ApiOptions.toJson(status));
      return;
    }
    new Columns<WanReplica>()
        .add("REPLICA", WanReplica::id)
        .add("SITE", WanReplica::site)
        .add("ADDED MS", WanReplica::extraMs)
        .print(status.replicas(), out);
    out.println();
    new Columns<WanPath>()
        .add("PATH", path -> path.a() + " - " + path.b())
        .add("BASE MS", WanPath::baseMs)
        .add("THERE MS", WanPath::toBMs)
        .add("BACK MS", WanPath::toAMs)
        .add("RTT MS", WanPath::rttMs)
        .add("STATE", WanRequest::state)
        .print(status.paths(), out);
  }

  private static String state(WanPath path) {
    return path.cut() ? "cut" : path.mbps() == 0 ? "" : path.mbps() + " Mbit/s";
  }
}
