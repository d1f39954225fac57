package io.vantage.testbed.topology;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.local.LocalCluster;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The base class of commands that place replicas at the sites of a topology. */
public abstract class ReplicaSitesCommand extends LocalCommand {
  @Option(
      names = "--topology",
      paramLabel = "NAME|FILE",
      description = "Network that provides the distances (default: ${DEFAULT-VALUE}).")
  private String topology = "internet2";

  @Option(
      names = "--at",
      split = ",",
      paramLabel = "SITE",
      description =
          "Sites of the replicas by name, or k-median (default: the first choice of 'vantage placement').")
  private List<String> at = List.of();

  /** Reads the topology, prints its warnings, and returns its sites. */
  protected final Sites sites() {
    TopologySpec network = Topologies.of(topology);
    network.warnings().forEach(err()::println);
    return new Sites(network);
  }

  /**
   * Returns the site of each replica.
   *
   * @param replicas the number of replicas. If it is empty, the number of sites in {@code --at} is
   *     used, or else {@code defaultCount}.
   * @throws IllegalArgumentException if the number of replicas or a site is invalid
   */
  protected final int[] replicaSites(Sites sites, Optional<Integer> replicas, int defaultCount) {
    int count =
        replicas.orElse(at.isEmpty() || Sites.RULES.contains(at.get(0)) ? defaultCount : at.size());
    int max = LocalCluster.MAX_REPLICAS;
    checkArgument(
        count >= 1 && count <= max, "--replicas must be from 1 to %s, not %s", max, count);
    return sites.replicaSites(count, at);
  }
}
