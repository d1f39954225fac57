package io.vantage.testbed.topology;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.server.api.Key;
import io.vantage.server.api.cluster.ConfigurationApi;
import io.vantage.server.api.cluster.ConfigurationApi.ConfigurationRequest;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.LocalCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code vantage locations}, which stores the locations of switches in the cluster. */
@Command(
    name = "locations",
    hidden = true,
    description = {
      "Stores the locations of switches for the map in the web UI.",
      "Each location is stored as the configuration value place.ID, with a name, a"
          + " latitude and a longitude."
    },
    footer = {"  vantage locations internet2 --at Chicago,Houston,Seattle"})
public final class LocationsCommand extends LocalCommand {
  @Mixin private ApiOptions api;

  @Parameters(
      paramLabel = "NAME|FILE",
      description = "internet2, abilene or a topology file with coordinates.")
  private String topology;

  @Option(
      names = "--at",
      split = ",",
      paramLabel = "SITE",
      description = "Sites of the replicas by name (default: none).")
  private List<String> at = List.of();

  @Override
  public Integer call() {
    Map<String, String> values = orUsageError(this::values);
    values.forEach((key, value) ->
        api.of(ConfigurationApi.class)
            .putConfiguration(new Key(key), Optional.empty(), new ConfigurationRequest(value)));
    api.print(values, values.size() + " locations stored");
    return 0;
  }

  private Map<String, String> values() {
    TopologySpec network = Topologies.of(topology);
    network.warnings().forEach(err()::println);
    int[] replicas = at.isEmpty() ? new int[0] : new Sites(network).named(at);
    Map<String, String> values = Locations.of(network, replicas);
    checkArgument(!values.isEmpty(), "%s has no coordinates", topology);
    return values;
  }
}
