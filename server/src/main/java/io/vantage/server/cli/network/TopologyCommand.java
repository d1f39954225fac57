package io.vantage.server.cli.network;

import io.vantage.model.ConnectPoint;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.network.SwitchApi.SwitchResponse;
import io.vantage.server.api.network.TopologyApi;
import io.vantage.server.api.network.TopologyApi.HostResponse;
import io.vantage.server.api.network.TopologyApi.LinkResponse;
import io.vantage.server.api.network.TopologyApi.TopologyResponse;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints an overview of the network. */
@Command(
    name = "topology",
    description = "Shows each switch with its neighbours and hosts.",
    footer = "  vantage topology")
public final class TopologyCommand implements Runnable {
  @Mixin private ReadOptions api;

  @Override
  public void run() {
    api.show(() -> api.of(TopologyApi.class).getTopology(), this::print);
  }

  private void print(TopologyResponse topology) {
    new Columns<SwitchResponse>()
        .add("SWITCH", SwitchResponse::id)
        .add(
            "NEIGHBOURS (LOCAL PORT)",
            sw -> attached(sw, topology.links(), LinkResponse::from, link -> link.to().dpid()))
        .add(
            "HOSTS (LOCAL PORT)",
            sw ->
                attached(
                    sw,
                    topology.hosts(),
                    HostResponse::location,
                    host -> host.name().orElse(host.mac().toString())))
        .print(topology.switches(), api.out());
  }

  /** Returns the name and the port of each item that is attached to a switch. */
  private static <T> List<String> attached(
      SwitchResponse sw, List<T> items, Function<T, ConnectPoint> location, Function<T, ?> name) {
    return items.stream()
        .filter(item -> location.apply(item).dpid().equals(sw.id()))
        .map(item -> name.apply(item) + " (" + new PortNumber(location.apply(item).port()) + ")")
        .toList();
  }
}
