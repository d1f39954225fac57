package io.vantage.server.cli.apps;

import com.google.common.base.Joiner;
import io.vantage.server.api.apps.TrafficApi;
import io.vantage.server.api.apps.TrafficApi.LargeFlowResponse;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands for the app "traffic-engineering". */
@Command(name = "traffic", description = "Lists the large flows of the app 'traffic-engineering'.")
public final class TrafficCommands {
  @Command(
      description = "Lists the large flows, their paths, and why they have them.",
      footer = "  vantage traffic list --watch")
  static void list(
      @Mixin ReadOptions api,
      @Option(names = "--app", paramLabel = "APP", description = "Your own variant of the app.")
          Optional<String> app) {
    api.list(
        "traffic",
        () -> api.of(TrafficApi.class).listLargeFlows(app),
        new Columns<LargeFlowResponse>()
            .add("PROTOCOL", LargeFlowResponse::protocol)
            .add("FROM", LargeFlowResponse::from)
            .add("TO", LargeFlowResponse::to)
            .add("MBIT/S", flow -> Columns.decimal(Optional.of(flow.mbps()), 1))
            .add("PATH", flow -> flow.path().isEmpty() ? "-" : Joiner.on(" ").join(flow.path()))
            .add("REASON", LargeFlowResponse::reason),
        flows -> {
          if (flows.isEmpty() && app.isEmpty()) {
            api.note(
                "Large flows are found while the app runs: vantage app start traffic-engineering");
          }
        });
  }

  private TrafficCommands() {}
}
