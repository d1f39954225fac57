package io.vantage.testbed.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.server.cli.ExitCode;
import io.vantage.server.cli.LocalCommand;
import io.vantage.server.cli.NodeProcess;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.LocalReplica;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.CommandLoad;
import io.vantage.testbed.lab.RestClient;
import io.vantage.testbed.topology.Topologies;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vantage bench members}. Exit code 0 if no request failed and nothing was lost, else 1. */
@Command(
    name = "members",
    description = {
      "Grows a cluster from three replicas to five under load, then removes two of the first.",
      "Clients add rules at r3 all the time, at r1 and r2 while it grows, and at r4 and r5 while it shrinks."
    })
final class BenchMembersCommand extends LocalCommand {
  private static final String CHANGE = "/api/v1/members/change";
  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int WARM_UP_UPDATES = 300;

  @Option(names = "--json", description = "Prints JSON.")
  private boolean json;

  private final List<CommandLoad> loads = new ArrayList<>();
  private List<LocalReplica> all;
  private List<String> switches;
  private long longestMillis;

  @Override
  public Integer call() throws IOException {
    LocalClusterPlan plan = new LocalClusterPlan(3, 3, List.of("forwarding"), "text");
    try (Scratch scratch = Scratch.onDisk("vantage-members")) {
      all =
          IntStream.rangeClosed(1, 5).mapToObj(new LocalCluster(scratch.path())::replica).toList();
      List<InetSocketAddress> controllers =
          all.stream()
              .map(each -> new InetSocketAddress(each.host(), LocalReplica.OPENFLOW_PORT))
              .toList();
      try (ClusterProcesses cluster =
              new ClusterProcesses(scratch.path(), plan, NodeProcess.QUICK_COMPILER);
          EmulatedNetwork network = new EmulatedNetwork(Topologies.of("ring,6"), controllers)) {
        switches = cluster.awaitNetwork(network.size());
        return measure(cluster);
      } finally {
        loads.forEach(CommandLoad::close);
      }
    }
  }

  private int measure(ClusterProcesses cluster) throws IOException {
    List<LocalReplica> added = List.of(cluster.startJoining(4), cluster.startJoining(5));
    cluster.lead("system", 0);
    cluster.lead("p1", 1);
    CommandLoad steady = load(all.subList(2, 3));
    CommandLoad early = load(all.subList(0, 2));
    ClusterProcesses.await(
        "the load", PATIENCE, () -> steady.acknowledgedCount() > WARM_UP_UPDATES);
    for (LocalReplica replica : added) {
      change(
          replica,
          Map.of("add", Map.of("id", replica.id(), "host", replica.host())),
          steady,
          early);
    }
    early.close();
    CommandLoad late = load(added);
    ClusterProcesses.await("the load", PATIENCE, () -> late.acknowledgedCount() > WARM_UP_UPDATES);
    for (LocalReplica replica : all.subList(0, 2)) {
      change(replica, Map.of("remove", replica.id()), steady, late);
      replica.stop(PATIENCE);
    }
    loads.forEach(CommandLoad::close);
    int lost = 0;
    for (CommandLoad load : loads) {
      lost += load.lostAt(api(all.subList(2, 5)), PATIENCE).size();
    }
    return report(lost);
  }

  private static RestClient api(List<LocalReplica> replicas) {
    return new RestClient(replicas.stream().map(LocalReplica::url).toList(), PATIENCE);
  }

  private CommandLoad load(List<LocalReplica> at) {
    CommandLoad load = new CommandLoad(api(at), switches, 2, PAUSE);
    loads.add(load);
    return load;
  }

  private void change(
      LocalReplica replica, Map<String, ?> change, CommandLoad one, CommandLoad other)
      throws IOException {
    RestClient api = api(all.subList(2, 3));
    double before = Math.max(one.takeLongestGapMillis(), other.takeLongestGapMillis());
    long begin = System.nanoTime();
    api.put(0, CHANGE, change);
    String list = change.containsKey("add") ? "members" : "removed";
    ClusterProcesses.await(
        "the change " + change,
        PATIENCE,
        () -> {
          JsonNode now = api.get(0, CHANGE);
          return !now.hasNonNull("joining")
              && now.path(list).valueStream().anyMatch(id -> id.asText().equals(replica.id()));
        });
    long pause = Math.round(Math.max(one.takeLongestGapMillis(), other.takeLongestGapMillis()));
    longestMillis = Math.max(longestMillis, pause);
    err()
        .printf(
            "%s %s in %.1f s; longest pause %d ms (before: %.0f ms)%n",
            replica.id(),
            change.containsKey("add") ? "added" : "removed",
            (System.nanoTime() - begin) / 1e9,
            pause,
            before);
  }

  private int report(int lost) {
    int acknowledged = loads.stream().mapToInt(CommandLoad::acknowledgedCount).sum();
    int failed = loads.stream().mapToInt(CommandLoad::retries).sum();
    ObjectNode result = JsonNodeFactory.instance.objectNode().put("acknowledged", acknowledged);
    result.put("failed", failed).put("lost", lost).put("longestPauseMs", longestMillis);
    out()
        .println(
            json
                ? result.toPrettyString()
                : "3 to 5 to 3 replicas: %d updates acknowledged, %d failed, %d lost; longest pause %d ms"
                    .formatted(acknowledged, failed, lost, longestMillis));
    return failed + lost == 0 ? ExitCode.OK : ExitCode.FAILED;
  }
}
