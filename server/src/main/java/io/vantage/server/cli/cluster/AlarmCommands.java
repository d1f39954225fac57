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
        "For example, a link is down, a switch or replica is unreachable, or a switch has refused a rule."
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
