package io.vantage.server.cli.cluster;

import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalReplica;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the replicas on this machine, whether they run or not. */
@Command(
    name = "status",
    description = {
      "Shows the replicas on this machine, and whether they are ready.",
      "This includes replicas that other users or programs have started, and stopped replicas of the same cluster."
    },
    footer = "  vantage cluster status")
final class ClusterStatusCommand implements Runnable {
  /** A row of the output. The port for switches and the log are known only in a local cluster. */
  private record Row(
      String replica,
      String state,
      Optional<Long> pid,
      String api,
      String data,
      List<String> reasons,
      List<String> warnings,
      Optional<String> openflow,
      Optional<String> log) {}

  @Mixin private DirectoryOption directory;

  @Option(names = "--json", description = "Prints JSON.")
  private boolean json;

  @Override
  public void run() {
    LocalCluster cluster = directory.cluster();
    List<Row> rows = rows(cluster);
    PrintWriter out = directory.out();
    if (json) {
      out.println(ApiOptions.toJson(rows));
    } else if (rows.isEmpty()) {
      out.println("no cluster in " + cluster.directory());
    } else {
      new Columns<Row>()
          .add("REPLICA", Row::replica)
          .add("STATE", Row::state)
          .add("PID", Row::pid)
          .add("API", Row::api)
          .add("OPENFLOW", Row::openflow)
          .add("DATA", Row::data)
          .add("REASONS", Row::reasons)
          .print(rows, out);
      rows.stream()
          .flatMap(row -> row.warnings.stream())
          .distinct()
          .forEach(text -> out.println("warning: " + text));
    }
  }

  private List<Row> rows(LocalCluster cluster) {
    List<RunningReplica> others = new ArrayList<>(directory.runningReplicas());
    if (directory.isGiven()) {
      others.removeIf(replica -> !replica.isOf(cluster));
    }
    boolean anotherClusterRuns =
        !cluster.isLastStarted()
            && !others.isEmpty()
            && others.stream().noneMatch(replica -> replica.isOf(cluster));
    List<Row> rows = new ArrayList<>();
    for (LocalReplica replica : anotherClusterRuns ? cluster.running() : cluster.replicas()) {
      Optional<RunningReplica> running =
          others.stream().filter(each -> each.data().equals(replica.data())).findFirst();
      running.ifPresent(others::remove);
      rows.add(
          running
              .map(each -> respondingRow(each, Optional.of(replica)))
              .orElseGet(() -> notRespondingRow(replica)));
    }
    others.forEach(replica -> rows.add(respondingRow(replica, Optional.empty())));
    return rows;
  }

  private static Row respondingRow(RunningReplica replica, Optional<LocalReplica> local) {
    return new Row(
        replica.id(),
        replica.health().ready() ? "ready" : "not ready",
        Optional.of(replica.process()),
        replica.url(),
        replica.data().toString(),
        replica.health().reasons(),
        replica.health().warnings(),
        local.map(ClusterStatusCommand::openflowAddress),
        local.map(each -> each.logFile().toString()));
  }

  private static Row notRespondingRow(LocalReplica replica) {
    Optional<Long> pid = replica.process().map(ProcessHandle::pid);
    return new Row(
        replica.id(),
        pid.isPresent() ? "not ready" : replica.hasDied() ? "dead" : "stopped",
        pid,
        replica.url(),
        replica.data().toString(),
        pid.isEmpty() ? List.of() : List.of("not responding"),
        List.of(),
        Optional.of(openflowAddress(replica)),
        Optional.of(replica.logFile().toString()));
  }

  private static String openflowAddress(LocalReplica replica) {
    return replica.host() + ":" + LocalReplica.OPENFLOW_PORT;
  }
}
