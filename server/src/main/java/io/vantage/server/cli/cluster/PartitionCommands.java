package io.vantage.server.cli.cluster;

import io.vantage.cluster.PartitionId;
import io.vantage.server.api.cluster.PartitionApi;
import io.vantage.server.api.cluster.PartitionApi.PartitionRequest;
import io.vantage.server.api.cluster.PartitionApi.PartitionResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The commands for partitions. */
@Command(
    name = "partition",
    description = "Lists partitions and their leaders, or adds a partition.")
public final class PartitionCommands {
  static final String PARTITION = "Name of the partition, for example p1.";

  @Command(
      description = "Lists the partitions and their leaders.",
      footer = "  vantage partition list --watch")
  static void list(@Mixin ReadOptions api) {
    api.list(
        "partitions",
        () -> api.of(PartitionApi.class).listPartitions(),
        new Columns<PartitionResponse>()
            .add("PARTITION", PartitionResponse::id)
            .add("LEADER", PartitionResponse::leader)
            .add("TERM", PartitionResponse::term)
            .add("APPLIED", PartitionResponse::appliedIndex)
            .add("SWITCHES", PartitionResponse::switches)
            .add("FAULT", PartitionResponse::fault),
        all -> ReplicaCommands.describeUnready(api, id -> true).forEach(api.out()::println));
  }

  @Command(
      description = {
        "Adds a data partition, which cannot be removed again.",
        "It waits until the partition has a leader. New switches may be assigned to it, and 'vantage switch"
            + " move' moves others there. The state of apps stays in the partitions with"
            + " which the cluster was created."
      },
      footer = "  vantage partition add p4")
  static void add(
      @Mixin ApiOptions api,
      @Parameters(
              paramLabel = "PARTITION",
              arity = "0..1",
              description =
                  "Name of the new partition (default: the next name, for example p4 after p3)."
                      + " If you give the name, repeating the command does not add another partition.")
          Optional<PartitionId> name) {
    PartitionApi partitions = api.of(PartitionApi.class);
    PartitionId id = name.orElseGet(() -> PartitionId.data(partitions.listPartitions().size()));
    PartitionResponse added = partitions.addPartition(new PartitionRequest(id));
    api.print(
        added,
        "partition "
            + id
            + " is ready"
            + added.leader().map(leader -> ", and " + leader + " leads it").orElse(""));
  }
}
