package io.vantage.server.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalReplica;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs replicas on this machine. */
@Command(
    description = {
      "Runs a cluster on this machine, one process per replica.",
      "Replica i is named r<i> and listens on 127.0.0.<i>: port 6653 for switches, 8181 for the"
          + " REST API and 5679 for the other replicas.",
      "",
      "All commands use the cluster that runs on this machine, whoever started it. If none is"
          + " running, the commands below use the one that you last started and have not stopped,"
          + " or else the one in ~/.vantage/cluster. --dir selects another."
    },
    subcommands = {
      ClusterStartCommand.class,
      ClusterCommand.Stop.class,
      ClusterCommand.Status.class
    })
final class ClusterCommand {
  @Command(
      description = {
        "Compares the states of all replicas by their hashes; fails if they differ, or if no other replica gives one.",
        "A replica that differs from the majority replaces its state, and raises an alarm."
      })
  static int verify(@Mixin RequestOptions api) {
    JsonNode answer =
        api.request("POST", "comparisons", JsonText.object(), UpgradeCommand.PATIENCE);
    List<String> lines = new ArrayList<>();
    boolean sound = true;
    for (JsonNode each : answer.path("comparisons")) {
      List<JsonNode> replicas = each.path("replicas").valueStream().toList();
      long hashes = replicas.stream().filter(it -> it.hasNonNull("hash")).count();
      boolean compared = hashes > 1 || replicas.size() == 1;
      boolean equal = each.path("equal").asBoolean();
      sound &= compared && equal;
      lines.add(
          JsonText.fill("{partition} at {index}: ", each)
              + (!compared ? "not compared; " : equal ? "equal; " : "DIFFERENT; ")
              + replicas.stream()
                  .map(it -> it.path("id").asText() + " " + it.path("hash").asText("no answer"))
                  .collect(Collectors.joining(", ")));
    }
    api.print(answer, String.join("\n", lines));
    return sound ? ExitCode.OK : ExitCode.FAILED;
  }

  @Command(description = "Kills one replica with SIGKILL to simulate a crash.")
  static void kill(
      @Mixin DirectoryOption directory,
      @Parameters(paramLabel = "REPLICA", description = ReplicaCommand.REPLICA) String id) {
    if (!directory.replica(directory.toChange(), id).kill()) {
      throw new CliException(ExitCode.FAILED, "replica " + id + " is not running");
    }
    directory.out().println(id + " killed");
  }

  @Command(
      description = {
        "Restarts one replica, or starts it if it is not running, and waits until it is ready.",
        "Does not wait while most replicas are down, because becoming ready takes a majority."
      })
  static void restart(
      @Mixin DirectoryOption directory,
      @Parameters(paramLabel = "REPLICA", description = ReplicaCommand.REPLICA) String id,
      @Option(
              names = "--timeout",
              paramLabel = "SECONDS",
              defaultValue = "60",
              description = "How long to wait until the replica is ready (default: 60).")
          int timeoutSeconds)
      throws Exception {
    LocalCluster cluster = directory.toStart();
    LocalReplica replica = directory.replica(cluster, id);
    PrintWriter out = directory.out();
    cluster.exclusively(
        () -> {
          replica.stop(Duration.ofSeconds(10));
          return replica.start(NodeProcess.command(replica));
        });
    if (2 * cluster.running().size() > cluster.replicas().size()) {
      ClusterStartCommand.awaitReady(List.of(replica), timeoutSeconds, out);
    } else {
      out.printf(
          "%s started; it becomes ready once most of the %d replicas run ('vantage cluster start'"
              + " starts the others)%n",
          id, cluster.replicas().size());
    }
  }

  /** Stops all replicas of a local cluster. */
  @Command(
      name = "stop",
      description = {
        "Stops all replicas; kills those that do not stop within 10 s.",
        "Does not stop the replicas of a running Mininet session unless --dir names their cluster."
      })
  static final class Stop extends LocalCommand {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    @Mixin private DirectoryOption directory;

    @Option(names = "--clean", description = "Then deletes the data.")
    private boolean clean;

    @Override
    public Integer call() throws Exception {
      LocalCluster cluster = directory.toChange();
      Optional<ProcessHandle> owner = cluster.owner();
      if (owner.isPresent() && !directory.isGiven()) {
        throw CliException.failed(
            "the cluster in %s belongs to Mininet (process %d) and stops with it; to stop it now,"
                + " type 'vantage cluster stop --dir %1$s'",
            cluster.directory(), owner.get().pid());
      }
      List<RunningReplica> foreignReplicas = directory.foreignReplicas(cluster);
      if (cluster.replicas().isEmpty()
          && directory.answering().stream().noneMatch(replica -> replica.isOf(cluster))) {
        cluster.clearCurrent();
        out().println("no cluster in " + cluster.directory()); // and write nothing there
        return ExitCode.OK;
      }
      cluster.exclusively(() -> stop(cluster, clean && foreignReplicas.isEmpty()));
      if (!foreignReplicas.isEmpty()) {
        throw foreignReplicas.get(0).notOurs();
      }
      return ExitCode.OK;
    }

    private int stop(LocalCluster cluster, boolean delete) throws IOException {
      PrintWriter out = out();
      List<LocalReplica> running = new ArrayList<>(cluster.running());
      running.addAll(withoutFiles(cluster));
      if (running.isEmpty()) {
        out.println("no replica is running in " + cluster.directory());
      }
      running.forEach(replica -> replica.process().ifPresent(ProcessHandle::destroy));
      for (LocalReplica replica : running) {
        boolean orderly = replica.stop(PATIENCE);
        out.println(replica.id() + (orderly ? " stopped" : " killed: it did not stop in time"));
      }
      if (delete) {
        cluster.clean();
      }
      cluster.clearCurrent();
      return ExitCode.OK;
    }

    /** Returns the replicas that run although somebody has deleted their files. */
    private List<LocalReplica> withoutFiles(LocalCluster cluster) throws IOException {
      List<LocalReplica> found = new ArrayList<>();
      for (RunningReplica running : directory.answering()) {
        Optional<LocalReplica> replica =
            cluster.replicaWith(running.data()).filter(each -> !Files.exists(each.configFile()));
        Optional<ProcessHandle> process = ProcessHandle.of(running.process());
        // In a container, the process may have another number.
        if (replica.isPresent()
            && process.isPresent()
            && PortUserFinder.command(process.get())
                .contains(replica.get().configFile().toString())) {
          replica.get().adopt(process.get());
          found.add(replica.get());
        }
      }
      return found;
    }
  }

  /** Shows the replicas of a local cluster. */
  @Command(
      name = "status",
      description = {
        "Shows the replicas on this machine and whether they are ready.",
        "Includes replicas that other users or programs started, and stopped replicas of the same"
            + " cluster."
      })
  static final class Status implements Runnable {
    @Mixin private DirectoryOption directory;

    @Option(names = "--json", description = "Prints JSON.")
    private boolean json;

    @Override
    public void run() {
      LocalCluster cluster = directory.cluster();
      List<RunningReplica> others = new ArrayList<>(directory.answering());
      if (directory.isGiven()) {
        others.removeIf(replica -> !replica.isOf(cluster));
      }
      boolean anotherRuns =
          !cluster.isCurrent()
              && !others.isEmpty()
              && others.stream().noneMatch(replica -> replica.isOf(cluster));
      ArrayNode array = JsonText.object().arrayNode();
      for (LocalReplica replica : anotherRuns ? cluster.running() : cluster.replicas()) {
        Optional<RunningReplica> answer =
            others.stream().filter(each -> each.data().equals(replica.data())).findFirst();
        answer.ifPresent(others::remove);
        describe(replica, answer, array.addObject());
      }
      others.forEach(replica -> describe(replica, array.addObject()));
      PrintWriter out = directory.out();
      if (json) {
        out.println(array.toPrettyString());
      } else if (array.isEmpty()) {
        out.println("no cluster in " + cluster.directory());
      } else {
        new Columns("REPLICA=replica, STATE=state, PID=pid, API=api, OPENFLOW=openflow, DATA=data")
            .with("REASONS=reasons")
            .print(array, out);
        Set<String> warnings = new LinkedHashSet<>();
        array.forEach(each -> each.path("warnings").forEach(text -> warnings.add(text.asText())));
        warnings.forEach(text -> out.println("warning: " + text));
      }
    }

    private static void describe(
        LocalReplica replica, Optional<RunningReplica> answer, ObjectNode node) {
      Optional<ProcessHandle> process = replica.process();
      node.put("replica", replica.id()).put("state", process.isEmpty() ? "stopped" : "not ready");
      process.ifPresent(running -> node.put("pid", running.pid()));
      node.put("api", replica.url()).put("data", replica.data().toString());
      ArrayNode reasons = node.putArray("reasons");
      process.ifPresent(running -> reasons.add("not responding"));
      answer.ifPresent(running -> describe(running, node));
      node.put("openflow", replica.host() + ":" + LocalReplica.OPENFLOW_PORT);
      node.put("log", replica.logFile().toString());
    }

    private static void describe(RunningReplica replica, ObjectNode node) {
      boolean ready = replica.health().path("ready").asBoolean();
      node.put("replica", replica.id()).put("state", ready ? "ready" : "not ready");
      node.put("pid", replica.process()).put("api", replica.url());
      node.put("data", replica.data().toString());
      node.putArray("reasons").addAll((ArrayNode) replica.health().withArray("reasons"));
      node.putArray("warnings").addAll((ArrayNode) replica.health().withArray("warnings"));
    }
  }
}
