package io.vantage.server.cli.apps;

import com.google.common.base.Joiner;
import io.vantage.server.api.apps.TrafficApi;
import io.vantage.server.api.apps.TrafficApi.LargeFlowResponse;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The commands for the app "traffic-engineering". */
@Command(name = "traffic", description = "Lists the large flows of the app 'traffic-engineering'.")
public final class TrafficCommands {
  @Command(
      description = "Lists the large flows, their paths, and why they have them.",
      footer = "  vantage traffic list --watch")
  static void list(@Mixin ReadOptions api) {
    api.list(
        "traffic",
        () -> api.of(TrafficApi.class).listLargeFlows(),
        new Columns<LargeFlowResponse>()
            .add("PROTOCOL", LargeFlowResponse::protocol)
            .add("FROM", LargeFlowResponse::from)
            .add("TO", LargeFlowResponse::to)
            .add("MBIT/S", flow -> Columns.decimal(Optional.of(flow.mbps()), 1))
            .add("PATH", flow -> flow.path().isEmpty() ? "-" : Joiner.on(" ").join(flow.path()))
            .add("REASON", LargeFlowResponse::reason),
        flows -> {
          if (flows.isEmpty()) {
            api.note(
                "A flow is listed after about three seconds, if the app traffic-engineering runs."
                    + " 'vantage app list' shows whether it does.");
          }
        });
  }

  private TrafficCommands() {}
}
