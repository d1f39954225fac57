package io.vantage.server.cli.network;

import io.vantage.model.ConnectPoint;
import io.vantage.path.Metric;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.network.TopologyApi;
import io.vantage.server.api.network.TopologyApi.LinkResponse;
import io.vantage.server.api.network.TopologyApi.PathResponse;
import io.vantage.server.api.network.TopologyApi.ProtectionResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for links. */
@Command(
    name = "link",
    description = "Lists the links between switches, and finds paths over them.")
public final class LinkCommands {
  @Command(
      description = {
        "Lists the links between switches, one line per direction.",
        "A failed link is listed as down until it returns or is forgotten. The latency is measured about ten seconds after a link is found."
      },
      footer = "  vantage link list")
  static void list(@Mixin ReadOptions api, @Mixin SwitchArgument switchFilter) {
    api.list(
        "links",
        () ->
            api.of(TopologyApi.class)
                .listLinks(switchFilter.dpid(api), /* fresh= */ true, /* all= */ true),
        new Columns<LinkResponse>()
            .add("FROM", LinkResponse::from)
            .add("TO", LinkResponse::to)
            .add("STATE", link -> link.up() ? "up" : "down")
            .add("LATENCY MS", link -> Columns.decimal(link.latencyMillis(), 1))
            .add("LOAD MBIT/S", link -> Columns.decimal(Optional.of(link.loadMbps()), 1))
            .add(
                "CAPACITY MBIT/S",
                link -> link.capacityMbps().map(LinkCommands::withoutTrailingZeros))
            .add("WEIGHT", LinkResponse::weight));
  }

  private static String withoutTrailingZeros(double number) {
    return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
  }

  @Command(
      description = {
        "Sets the weight or the capacity of a link, in both directions.",
        "The value 0 restores the default."
      },
      footer = "  vantage link set 1/2 --weight 10 --capacity 100")
  static void set(
      @Mixin ApiOptions api,
      @Parameters(
              paramLabel = "PORT",
              description = "Either end of the link, for example s1-eth2 or s1/2.")
          String end,
      @Option(
              names = "--weight",
              paramLabel = "N",
              description = "Cost of the link for the metric 'weight'.")
          Optional<Long> weight,
      @Option(
              names = "--capacity",
              paramLabel = "MBPS",
              description = "Capacity in Mbit/s, in place of the speed that the ports report.")
          Optional<Double> capacity) {
    if (weight.isEmpty() && capacity.isEmpty()) {
      throw api.wrongUsage("specify --weight or --capacity");
    }
    ConnectPoint port = api.parse("PORT", () -> api.names().port(end));
    LinkResponse link =
        api.of(TopologyApi.class)
            .changeLink(
                port.dpid(),
                new PortNumber(port.port()),
                new TopologyApi.LinkRequest(weight, capacity));
    api.print(link, "link %s - %s changed".formatted(link.from(), link.to()));
  }

  @Command(
      description = {
        "Forgets a failed link that will not return.",
        "That ends its alarm, and its ports count as the ports of hosts again."
      },
      footer = "  vantage link forget s1-eth2")
  static void forget(
      @Mixin ApiOptions api,
      @Parameters(
              paramLabel = "PORT",
              description = "Either end of the link, for example s1-eth2 or s1/2.")
          String end) {
    ConnectPoint port = api.parse("PORT", () -> api.names().port(end));
    api.printCommit(
        api.of(TopologyApi.class).forgetLink(port.dpid(), new PortNumber(port.port())),
        "link at " + port + " forgotten");
  }

  @Command(
      description = "Shows which links the switches can bypass by themselves.",
      footer = "  vantage link protection")
  static void protection(@Mixin ReadOptions api) {
    api.list(
        "links",
        () -> api.of(TopologyApi.class).listProtection(),
        new Columns<ProtectionResponse>()
            .add("FROM", ProtectionResponse::from)
            .add("TO", ProtectionResponse::to)
            .add("PROTECTED", link -> link.detour().isEmpty() ? "no" : "yes")
            .add(
                "DETOUR",
                link ->
                    link.detour().stream()
                        .flatMap(hop -> Stream.of(hop.from().dpid(), hop.to().dpid()))
                        .distinct()
                        .toList())
            .add("NOTE", ProtectionResponse::note));
  }

  @Command(
      description = "Lists the best paths between two hosts or switches.",
      footer = "  vantage link paths h1 h3 --metric latency")
  static void paths(
      @Mixin ReadOptions api,
      @Parameters(index = "0", paramLabel = "FROM", description = "A host or a switch.")
          String from,
      @Parameters(index = "1", paramLabel = "TO", description = "Another host or switch.")
          String to,
      @Option(
              names = "--metric",
              paramLabel = "METRIC",
              defaultValue = "hops",
              description = "hops, latency, free-capacity or weight (default: hops).")
          Metric metric,
      @Option(
              names = "--count",
              paramLabel = "N",
              defaultValue = "3",
              description = "Maximum number of paths (default: 3).")
          int count,
      @Option(names = "--disjoint", description = "Lists two paths that share no link.")
          boolean disjoint) {
    api.list(
        "paths",
        () -> api.of(TopologyApi.class).listPaths(from, to, metric, count, disjoint),
        new Columns<PathResponse>()
            .add("HOPS", PathResponse::hops)
            .add("LATENCY MS", path -> Columns.decimal(Optional.of(path.latencyMillis()), 1))
            .add(
                "SWITCHES",
                path ->
                    Stream.concat(
                            Stream.of(path.from().dpid()),
                            path.links().stream().map(link -> link.to().dpid()))
                        .toList()));
  }
}
