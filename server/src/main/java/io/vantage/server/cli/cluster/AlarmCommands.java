package io.vantage.server.cli.cluster;

import io.vantage.server.api.network.AlarmApi;
import io.vantage.server.api.network.AlarmApi.AlarmResponse;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The commands for alarms. */
@Command(name = "alarm", description = "Lists what is wrong with replicas, switches and ports.")
public final class AlarmCommands {
  @Command(
      description = {
        "Lists the active alarms.",
        "These are unreachable replicas and switches, the loss of the majority, damped"
            + " ports (which are not used because they go up and down too often), and the port"
            + " alarms of the app 'statistics'."
      },
      footer = "  vantage alarm list --watch")
  static void list(@Mixin ReadOptions api) {
    api.list(
        "alarms",
        () -> api.of(AlarmApi.class).listAlarms(Optional.empty()),
        new Columns<AlarmResponse>()
            .add("SWITCH", AlarmResponse::dpid)
            .add("PORT", AlarmResponse::port)
            .add("ALARM", AlarmResponse::kind)
            .add("SINCE", AlarmResponse::since)
            .add("DETAILS", AlarmResponse::message));
  }
}
