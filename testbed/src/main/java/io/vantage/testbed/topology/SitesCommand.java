package io.vantage.testbed.topology;

import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.cli.base.Table;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Implements {@code vantage sites}. The Mininet classes build their networks from its JSON, so that
 * there is only one reader of topologies.
 */
@Command(
    name = "sites",
    description = {
      "Shows the sites and links of a topology, as Vantage reads it.",
      "For a folder, it shows one line for each file. Delays are one-way. The diameter is the delay between the two sites that are furthest apart."
    },
    footer = "  vantage sites Geant2012.gml")
public final class SitesCommand extends LocalCommand {
  @Parameters(
      paramLabel = "NAME|FILE|DIR",
      description =
          "A network such as internet2 or ring,6, or a file in GraphML, GML or node-link JSON.")
  private String topology;

  @Option(
      names = "--json",
      description =
          "Prints one line of JSON for each network, with its switches, links, hosts and repairs.")
  private boolean json;

  @Override
  public Integer call() {
    if (Files.isDirectory(Path.of(topology)) && !Topologies.filesIn(Path.of(topology)).isEmpty()) {
      return showFolder();
    }
    TopologySpec network;
    try {
      network = Topologies.of(topology);
    } catch (IllegalArgumentException e) {
      throw new CliException(ExitCode.USAGE, e.getMessage());
    }
    network.warnings().forEach(err()::println);
    if (json) {
      out().println(json(network));
    } else {
      show(network);
    }
    return ExitCode.OK;
  }

  private int showFolder() {
    Table table = new Table("FILE", "SITES", "LINKS", "DIAMETER MS", "REPAIRS");
    int exitCode = ExitCode.OK;
    for (String file : Topologies.filesIn(Path.of(topology))) {
      try {
        TopologySpec network = Topologies.of(file);
        if (json) {
          out().println(json(network));
        } else {
          table.row(
              network.name(),
              network.switches().size(),
              network.links().size(),
              decimal(new Sites(network).diameterMillis()),
              network.repairs().size());
        }
      } catch (IllegalArgumentException e) {
        err().println(e.getMessage());
        exitCode = ExitCode.FAILED;
      }
    }
    if (!json) {
      table.print(out());
    }
    return exitCode;
  }

  private void show(TopologySpec network) {
    out()
        .printf(
            "%d sites, %d links, diameter %s ms%n%n",
            network.switches().size(),
            network.links().size(),
            decimal(new Sites(network).diameterMillis()));
    Map<Long, String> names =
        network.switches().stream()
            .collect(
                Collectors.toMap(
                    TopologySpec.SwitchNode::datapathId,
                    node ->
                        node.label().equals(node.name())
                            ? node.name()
                            : node.name() + " " + node.label()));
    Table table = new Table("FROM", "TO", "DELAY MS", "MBIT/S");
    network
        .links()
        .forEach(link ->
            table.row(
                names.get(link.a().datapathId()),
                names.get(link.b().datapathId()),
                decimal(link.delay().toNanos() / 1e6),
                link.megabitsPerSecond()
                    .map(rate -> decimal(rate).replace(".00", ""))
                    .orElse("-")));
    table.print(out());
  }

  private static String decimal(double value) {
    return String.format(Locale.ROOT, "%.2f", value);
  }

  private static ObjectNode json(TopologySpec network) {
    ObjectNode all = JsonNodeFactory.instance.objectNode().put("name", network.name());
    network.repairs().forEach(all.putArray("repairs")::add);
    ArrayNode switches = all.putArray("switches");
    for (TopologySpec.SwitchNode node : network.switches()) {
      switches
          .addObject()
          .put("name", node.name())
          .put("dpid", node.datapathId())
          .put("site", node.label())
          .put("latitude", node.coordinates().map(Coordinates::latitude).orElse(null))
          .put("longitude", node.coordinates().map(Coordinates::longitude).orElse(null));
    }
    ArrayNode links = all.putArray("links");
    for (TopologySpec.SwitchLink link : network.links()) {
      links
          .addObject()
          .put("a", link.a().datapathId())
          .put("aPort", link.a().port())
          .put("b", link.b().datapathId())
          .put("bPort", link.b().port())
          .put("delayMs", link.delay().toNanos() / 1e6)
          .put("mbps", link.megabitsPerSecond().orElse(null));
    }
    ArrayNode hosts = all.putArray("hosts");
    network
        .hosts()
        .forEach(host ->
            hosts
                .addObject()
                .put("name", host.name())
                .put("dpid", host.attachedTo().datapathId())
                .put("port", host.attachedTo().port()));
    return all;
  }
}
