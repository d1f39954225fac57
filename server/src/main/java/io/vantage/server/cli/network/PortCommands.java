package io.vantage.server.cli.network;

import io.vantage.network.names.Names;
import io.vantage.server.api.network.CounterApi;
import io.vantage.server.api.network.CounterApi.PortCountersResponse;
import io.vantage.server.api.network.CounterCsv;
import io.vantage.server.api.network.PortApi;
import io.vantage.server.api.network.PortApi.PortResponse;
import io.vantage.server.api.network.PortApi.PortStateRequest;
import io.vantage.server.api.network.PortApi.PortStateResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands for ports. */
@Command(
    name = "port",
    description = "Lists ports and their counters, or enables and disables them.")
public final class PortCommands {
  @Command(
      description = "Lists the ports of all switches or one.",
      footer = "  vantage port list 1")
  static void list(@Mixin ReadOptions api, @Mixin SwitchArgument switchFilter) {
    api.list(
        "ports",
        () -> api.of(PortApi.class).listPorts(switchFilter.dpid(api)),
        new Columns<PortResponse>()
            .add("SWITCH", PortResponse::dpid)
            .add("PORT", PortResponse::port)
            .add(
                "NAME",
                port ->
                    api.names()
                        .all(Names.Kind.PORT)
                        .getOrDefault(port.dpid() + "/" + port.port(), port.name()))
            .add("MAC", PortResponse::mac)
            .add("UP", PortResponse::up)
            .add("MBPS", port -> port.speedKbps() / 1000));
  }

  @Command(
      description = "Shows the counters of ports, and their rates over one second.",
      footer = "  vantage port counters --csv --watch=5 > load.csv")
  static void counters(
      @Mixin ReadOptions api,
      @Mixin SwitchArgument switchFilter,
      @Option(
              names = "--csv",
              description = "Prints CSV. With --watch, the header is printed once.")
          boolean csv) {
    if (csv && api.json) {
      throw api.wrongUsage("give either --csv or --json");
    }
    api.clearsScreen = !csv;
    AtomicBoolean headerPrinted = new AtomicBoolean();
    api.show(
        () -> api.of(CounterApi.class).getCounters(switchFilter.dpid(api), Optional.of(1)),
        response -> {
          if (csv) {
            api.verbatimOut()
                .print(
                    (headerPrinted.getAndSet(true) ? "" : CounterCsv.HEADER)
                        + CounterCsv.lines(response));
            api.out().flush();
          } else {
            counterColumns().print(response.counters(), api.out());
          }
          if (!response.missing().isEmpty()) {
            api.note("no answer from " + Columns.text(response.missing()));
          }
        });
  }

  private static Columns<PortCountersResponse> counterColumns() {
    return new Columns<PortCountersResponse>()
        .add("SWITCH", PortCountersResponse::dpid)
        .add("PORT", PortCountersResponse::port)
        .add("LINK TO", PortCountersResponse::peer)
        .add("RX PACKETS", PortCountersResponse::receivedPackets)
        .add("RX BYTES", PortCountersResponse::receivedBytes)
        .add(
            "RX MBPS",
            port -> Columns.decimal(port.receivedBitsPerSecond().map(bits -> bits / 1e6), 2))
        .add("TX PACKETS", PortCountersResponse::sentPackets)
        .add("TX BYTES", PortCountersResponse::sentBytes)
        .add(
            "TX MBPS", port -> Columns.decimal(port.sentBitsPerSecond().map(bits -> bits / 1e6), 2))
        .add(
            "ERRORS",
            port -> Columns.text(port.receivedErrors()) + "/" + Columns.text(port.sentErrors()))
        .add(
            "DROPPED",
            port -> Columns.text(port.receivedDropped()) + "/" + Columns.text(port.sentDropped()));
  }

  @Command(description = "Enables a port.", footer = "  vantage port enable 1 s1-eth2")
  static void enable(@Mixin ApiOptions api, @Mixin PortArguments port) {
    setState(api, port, true);
  }

  @Command(
      description = {
        "Disables a port, so that traffic takes other paths.",
        "It stays disabled when it or its switch returns."
      },
      footer = "  vantage port disable 1 2")
  static void disable(@Mixin ApiOptions api, @Mixin PortArguments port) {
    setState(api, port, false);
  }

  private static void setState(ApiOptions api, PortArguments port, boolean enabled) {
    PortStateResponse state =
        api.of(PortApi.class)
            .setStateOfPort(port.dpid(api), port.port, new PortStateRequest(enabled));
    api.print(
        state,
        "port %s is %s"
            .formatted(
                port.describe(state.dpid(), state.port()),
                state.enabled() ? "enabled" : "disabled"));
  }
}
