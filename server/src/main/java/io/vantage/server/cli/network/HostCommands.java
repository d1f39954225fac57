package io.vantage.server.cli.network;

import io.vantage.server.api.AppApi;
import io.vantage.server.api.AppApi.AppResponse;
import io.vantage.server.api.AppApi.RunState;
import io.vantage.server.api.TopologyApi;
import io.vantage.server.api.TopologyApi.HostResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The commands for hosts. */
@Command(name = "host", description = "Lists the hosts that have sent packets.")
public final class HostCommands {
  @Command(description = "Lists the known hosts.", footer = "  vantage host list --json")
  static void list(@Mixin ReadOptions api, @Mixin SwitchArgument switchFilter) {
    api.list(
        "hosts",
        () -> api.of(TopologyApi.class).listHosts(switchFilter.dpid),
        new Columns<HostResponse>()
            .add("MAC", HostResponse::mac)
            .add("VLAN", host -> host.vlan() == 0 ? "-" : host.vlan())
            .add("ADDRESSES", HostResponse::addresses)
            .add("NAME", HostResponse::name)
            .add("LOCATION", HostResponse::location)
            .add("SINCE", HostResponse::since),
        hosts -> {
          if (hosts.isEmpty()) {
            explainWhyNoneIsKnown(api);
          }
        });
  }

  private static void explainWhyNoneIsKnown(ApiOptions api) {
    api.out()
        .println(
            "The forwarding app learns a host when it sends a packet. learning-switch learns none.");
    List<String> installed =
        api.of(AppApi.class).listApps().stream()
            .filter(app -> !app.builtIn() && app.desiredState() == RunState.RUNNING)
            .map(AppResponse::name)
            .toList();
    if (!installed.isEmpty()) {
      api.out()
          .println(
              "forwarding sees only packets that these apps pass on: " + Columns.text(installed));
    }
  }
}
