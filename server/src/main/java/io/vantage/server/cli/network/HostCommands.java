package io.vantage.server.cli.network;

import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.apps.AppApi.AppResponse;
import io.vantage.server.api.apps.AppApi.RunState;
import io.vantage.server.api.network.TopologyApi;
import io.vantage.server.api.network.TopologyApi.HostResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The commands for hosts. */
@Command(name = "host", description = "Lists the hosts that have sent packets.")
public final class HostCommands {
  private static final Set<String> APPS_THAT_LEARN_HOSTS =
      Set.of("forwarding", "reactive", "proxy-arp", "router", "segments", "dhcp", "balancer");

  @Command(
      description = {
        "Lists the known hosts.",
        "LOCATION is the switch and port where the host is attached. SINCE is when the"
            + " host was first seen at that port."
      },
      footer = "  vantage host list --json")
  static void list(@Mixin ReadOptions api, @Mixin SwitchArgument switchFilter) {
    api.list(
        "hosts",
        () -> api.of(TopologyApi.class).listHosts(switchFilter.dpid(api)),
        new Columns<HostResponse>()
            .add("HOST", HostResponse::name)
            .add("MAC", HostResponse::mac)
            .add("VLAN", host -> host.vlan() == 0 ? "-" : host.vlan())
            .add("ADDRESSES", HostResponse::addresses)
            .add("LOCATION", HostResponse::location)
            .add("SINCE", HostResponse::since),
        hosts -> {
          if (hosts.isEmpty()) {
            explainWhyNoneIsKnown(api);
          }
        });
  }

  private static void explainWhyNoneIsKnown(ApiOptions api) {
    List<AppResponse> running =
        api.of(AppApi.class).listApps().stream()
            .filter(app -> app.desiredState() == RunState.RUNNING)
            .toList();
    api.out()
        .println(
            running.stream().map(AppResponse::name).anyMatch(APPS_THAT_LEARN_HOSTS::contains)
                ? "Vantage learns a host when the host sends a packet that your own rules do not forward."
                : "None of the built-in apps that learn hosts is running, such as 'forwarding'.");
    List<String> installed =
        running.stream().filter(app -> !app.builtIn()).map(AppResponse::name).toList();
    if (!installed.isEmpty()) {
      api.out()
          .println(
              "Built-in apps get only the packets that these apps do not handle: "
                  + Columns.text(installed));
    }
    api.out().println("To search for two hosts, type for example 'vantage trace h1 h2'.");
  }
}
