package io.vantage.testbed.load;

import com.fasterxml.jackson.databind.JsonNode;
import io.vantage.server.cli.ExitCode;
import io.vantage.server.cli.JsonText;
import io.vantage.server.cli.LocalCommand;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.CommandLoad;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.Topologies;
import io.vantage.testbed.wan.WanEmulator;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vantage bench placement}. Exit code 0 if no request failed, else 1. */
@Command(
    name = "placement",
    description = {
      "Compares the commit delays that SEER predicts with measured ones.",
      "Starts a cluster with emulated switches, and sends commands to every replica."
    })
final class BenchPlacementCommand extends LocalCommand {
  private static final int REPLICAS = 3;

  private static final String PARTITION =
      "{id} at {leader}: measured {measuredMs %.2f} ms, predicted {predictedMs %.2f} ms,"
          + " median error {medianErrorPercent %.1f} %";

  /** Pause of the client of each replica between two commands. */
  private static final Duration PAUSE = Duration.ofMillis(60);

  @Option(names = "--duration", paramLabel = "S", description = "Seconds of load (default: 300).")
  private int seconds = 300;

  @Option(names = "--topology", paramLabel = "NAME", description = "Network (default: ring,6).")
  private String topology = "ring,6";

  @Option(
      names = "--wan",
      description = "Emulates the distances of the topology, with the replicas at its k-median.")
  private boolean wan;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Sites sites = checked(() -> new Sites(Topologies.of(topology)));
    LocalClusterPlan plan = new LocalClusterPlan(REPLICAS, REPLICAS, List.of(), "text");
    try (Scratch scratch = Scratch.onDisk("vantage-placement");
        WanEmulator emulator =
            wan ? new WanEmulator(sites, checked(() -> sites.median(REPLICAS))) : null;
        ClusterProcesses cluster =
            new ClusterProcesses(scratch.path(), wan ? plan.throughRelay() : plan);
        EmulatedNetwork network =
            new EmulatedNetwork(
                sites.topology(),
                node -> wan ? emulator.controllers(node) : cluster.controllers())) {
      List<String> switches = cluster.awaitNetwork(network.size());
      cluster.setStrategy("vantage");
      try (CommandLoad load = new CommandLoad(cluster.rest(), switches, REPLICAS, PAUSE)) {
        TimeUnit.SECONDS.sleep(seconds);
        JsonNode status = cluster.rest().get(0, "/api/v1/seer");
        out()
            .printf(
                "%d commands acknowledged, %d retried, %s moves%n",
                load.acknowledgedCount(),
                load.retries(),
                status.path("trackRecord").path("moves").asText());
        status.path("partitions").forEach(each -> out().println(JsonText.fill(PARTITION, each)));
        return load.retries() == 0 ? ExitCode.OK : ExitCode.FAILED;
      }
    }
  }
}
