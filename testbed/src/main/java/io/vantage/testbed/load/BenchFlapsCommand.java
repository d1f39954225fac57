package io.vantage.testbed.load;

import com.fasterxml.jackson.databind.JsonNode;
import io.vantage.model.DatapathId;
import io.vantage.server.cli.ExitCode;
import io.vantage.server.cli.LocalCommand;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.topology.Topologies;
import io.vantage.testbed.topology.TopologySpec;
import io.vantage.testbed.topology.TopologySpec.End;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vantage bench flaps}. */
@Command(
    name = "flaps",
    description = {
      "Measures how soon every replica shows the ports right after 200 of them have flapped.",
      "Starts three replicas with 40 emulated switches; 100 ports a second go up or down at random."
    })
final class BenchFlapsCommand extends LocalCommand {
  private static final int REPLICAS = 3;
  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "How long the ports flap (default: ${DEFAULT-VALUE}).")
  private int seconds = 60;

  @Override
  public Integer call() throws IOException, InterruptedException {
    TopologySpec topology = Topologies.of("torus,5,8");
    List<End> ports = new ArrayList<>();
    topology.links().forEach(link -> ports.addAll(List.of(link.a(), link.b())));
    topology.hosts().forEach(host -> ports.add(host.attachedTo()));
    LocalClusterPlan plan = new LocalClusterPlan(REPLICAS, REPLICAS, List.of("forwarding"), "text");
    try (Scratch scratch = Scratch.onDisk("vantage-flaps");
        ClusterProcesses cluster = new ClusterProcesses(scratch.path(), plan);
        EmulatedNetwork network = new EmulatedNetwork(topology, cluster.controllers())) {
      cluster.awaitNetwork(network.size());
      Set<End> up = new HashSet<>(ports);
      Callable<Boolean> portsShown = everywhere(replica -> upPorts(cluster, replica).equals(up));
      ClusterProcesses.await("the ports", PATIENCE, portsShown);
      Random random = new Random();
      long changes = Duration.ofSeconds(seconds).dividedBy(PAUSE);
      long begin = System.nanoTime();
      for (long i = 0; i < changes; i++) {
        TimeUnit.NANOSECONDS.sleep(begin + i * PAUSE.toNanos() - System.nanoTime());
        End port = ports.get(random.nextInt(ports.size()));
        network.setUp(port, !up.remove(port) && up.add(port));
      }
      long end = System.nanoTime();
      out().printf("%d ports changed %d times in %d s%n", ports.size(), changes, seconds);
      report("every replica shows the ports as they are", end, portsShown);
      out().printf("%d alarms%n", list(cluster, 0, "alarms").size());
      long links =
          topology.links().stream()
              .filter(it -> up.contains(it.a()) && up.contains(it.b()))
              .count();
      report(
          "damping has ended, and every replica shows the links",
          end,
          everywhere(
              replica ->
                  list(cluster, replica, "alarms").isEmpty()
                      && list(cluster, replica, "links").size() == 2 * links));
      return ExitCode.OK;
    }
  }

  private void report(String what, long sinceNanos, Callable<Boolean> condition) {
    ClusterProcesses.await("the time when " + what, PATIENCE, condition);
    out().printf("after %.2f s, %s%n", (System.nanoTime() - sinceNanos) / 1e9, what);
  }

  private static Callable<Boolean> everywhere(IntPredicate condition) {
    return () -> IntStream.range(0, REPLICAS).allMatch(condition);
  }

  private static Set<End> upPorts(ClusterProcesses cluster, int replica) {
    return list(cluster, replica, "ports")
        .valueStream()
        .filter(port -> port.path("up").asBoolean())
        .map(
            port ->
                new End(
                    DatapathId.parse(port.path("dpid").asText()).value(),
                    port.path("port").asInt()))
        .collect(Collectors.toSet());
  }

  private static JsonNode list(ClusterProcesses cluster, int replica, String kind) {
    try {
      return cluster.rest().get(replica, "/api/v1/" + kind).path(kind);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
