package io.vantage.testbed.load;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.model.MacAddress;
import io.vantage.server.cli.ExitCode;
import io.vantage.server.cli.LocalCommand;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.topology.Topologies;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vantage bench restart}. */
@Command(
    name = "restart",
    description = {
      "Measures how much CPU time a killed replica needs until it is ready again.",
      "Starts three replicas with emulated switches; kills one without rules, then each with them."
    })
final class BenchRestartCommand extends LocalCommand {
  private static final int REPLICAS = 3;
  private static final long FIRST_ADDRESS = 0x020d_0000_0000L;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /**
   * The time before each kill. Replicas that are still busy with the previous one would slow down
   * the new process, whose heartbeats and probes cost CPU time all the while.
   */
  private static final Duration SETTLING = Duration.ofSeconds(10);

  @Option(
      names = "--rules",
      paramLabel = "N",
      description = "Rules in the cluster (default: ${DEFAULT-VALUE}).")
  private int rules = 100_000;

  @Option(
      names = "--batch",
      paramLabel = "N",
      description = "Rules per request (default: ${DEFAULT-VALUE}).")
  private int batch = 50;

  @Option(
      names = "--dir",
      paramLabel = "D",
      description = "Keeps the replicas' files in this directory.")
  private Path directory;

  @Override
  public Integer call() throws IOException {
    checked(
        () -> {
          checkArgument(batch > 0, "--batch must be positive, not %s", batch);
          return batch;
        });
    LocalClusterPlan plan = new LocalClusterPlan(REPLICAS, REPLICAS, List.of("forwarding"), "text");
    try (Scratch scratch = Scratch.onDisk("vantage-restart");
        ClusterProcesses cluster =
            new ClusterProcesses(directory == null ? scratch.path() : directory, plan);
        EmulatedNetwork network =
            new EmulatedNetwork(Topologies.of("ring,30"), cluster.controllers())) {
      List<String> switches = cluster.awaitNetwork(network.size());
      double start = restart(cluster, 0, "no rules");
      addRules(cluster, switches);
      double most = 0;
      for (int replica = 0; replica < REPLICAS; replica++) {
        most = Math.max(most, restart(cluster, replica, rules + " rules"));
      }
      out()
          .printf(
              "%d rules cost a replica at most %.2f s of CPU time more than none%n",
              rules, most - start);
      return ExitCode.OK;
    }
  }

  /** Returns when the switches have confirmed the rules. */
  private void addRules(ClusterProcesses cluster, List<String> switches) {
    for (int first = 0; first < rules; first += batch) {
      List<?> body =
          IntStream.range(first, Math.min(first + batch, rules))
              .mapToObj(BenchRestartCommand::rule)
              .toList();
      String path = "/api/v1/switches/" + switches.get(first / batch % switches.size()) + "/flows";
      ClusterProcesses.await(
          "rules to be taken", PATIENCE, () -> cluster.rest().post(0, path, body) != null);
    }
    for (String dpid : switches) {
      String pending = "/api/v1/switches/" + dpid + "/flows?state=PENDING_ADD";
      ClusterProcesses.await(
          "rules to be confirmed",
          PATIENCE,
          () -> cluster.rest().get(0, pending).path("flows").isEmpty());
    }
  }

  static Map<String, Object> rule(int number) {
    Map<String, String> match =
        Map.of("eth_dst", new MacAddress(FIRST_ADDRESS + number).toString());
    return Map.of("priority", 77, "match", match, "actions", List.of("output:1"));
  }

  /** Returns the seconds of CPU time of the new process, the start of its JVM included. */
  private double restart(ClusterProcesses cluster, int replica, String what) {
    Uninterruptibles.sleepUninterruptibly(SETTLING);
    cluster.kill(replica);
    long begin = System.nanoTime();
    cluster.restart(replica);
    ProcessHandle process = cluster.replicas().get(replica).process().orElseThrow();
    double cpu = process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    out()
        .printf(
            "%s: %s was ready after %.2f s, with %.2f s of CPU time%n",
            what, cluster.replicas().get(replica).id(), (System.nanoTime() - begin) / 1e9, cpu);
    return cpu;
  }
}
