package io.vantage.server.cli.network;

import io.vantage.model.Link;
import io.vantage.server.api.TopologyApi;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The commands for links. */
@Command(name = "link", description = "Lists the links between switches.")
public final class LinkCommands {
  @Command(
      description = "Lists the links between switches, one line per direction.",
      footer = "  vantage link list")
  static void list(@Mixin ReadOptions api, @Mixin SwitchArgument switchFilter) {
    api.list(
        "links",
        () -> api.of(TopologyApi.class).listLinks(switchFilter.dpid),
        new Columns<Link>().add("FROM", Link::from).add("TO", Link::to));
  }
}
