package io.vantage.server.cli.cluster;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Ascii;
import io.vantage.server.api.cluster.AccessApi;
import io.vantage.server.api.cluster.AccessApi.AuditEntry;
import io.vantage.server.api.cluster.PartitionApi;
import io.vantage.server.api.cluster.PartitionApi.ComparisonResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.cli.base.ReadOptions;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalReplica;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code vantage cluster} commands, which start, stop and check a cluster. */
@Command(
    name = "cluster",
    description = {
      "Starts, stops and checks a cluster of replicas.",
      "On this machine, replica i is named r<i> and listens on 127.0.0.<i>. It uses"
          + " TCP port 6653 for switches, 8181"
          + " for the REST API and 5679 for the other replicas.",
      "",
      "Without --dir, these commands use the cluster that is running on this machine, whoever"
          + " started it. If none is running, they use the one that you last started and have"
          + " not stopped, or else the one in ~/.vantage/cluster."
    },
    subcommands = {
      ClusterStartCommand.class,
      ClusterCommands.Stop.class,
      ClusterStatusCommand.class,
      InitCommand.class,
      UpgradeCommands.class
    })
public final class ClusterCommands {
  private static final int VERIFY_TIMEOUT_SECONDS = 100;

  @Command(
      description = {
        "Compares the states of all replicas by their hashes.",
        "The command fails if the hashes differ, or if only one of several replicas"
            + " returns a hash. A replica that differs from the majority discards its own"
            + " state, copies the state of another replica, and raises an alarm."
      },
      footer = "  vantage cluster verify")
  static int verify(@Mixin ApiOptions api) {
    List<ComparisonResponse> comparisons =
        api.of(PartitionApi.class, VERIFY_TIMEOUT_SECONDS).compareStates();
    List<String> lines = new ArrayList<>();
    boolean consistent = true;
    for (ComparisonResponse each : comparisons) {
      long hashes = each.replicas().stream().filter(replica -> replica.hash().isPresent()).count();
      boolean compared = hashes > 1 || each.replicas().size() == 1;
      consistent &= compared && each.equal();
      lines.add(
          "%s at log index %d: %s (%s)"
              .formatted(
                  each.partition(),
                  each.index(),
                  !compared ? "not compared" : each.equal() ? "equal" : "DIFFERENT",
                  each.replicas().stream()
                      .map(replica -> replica.id() + " " + replica.hash().orElse("no answer"))
                      .collect(joining(", "))));
    }
    api.print(ApiOptions.asListResponse("comparisons", comparisons), String.join("\n", lines));
    return consistent ? ExitCode.OK : ExitCode.FAILED;
  }

  @Command(
      description = {
        "Lists who has changed what, and the refused requests.",
        "Each replica records the requests that it receives in the file audit.jsonl in"
            + " its data directory. This command merges those files."
      },
      footer = "  vantage cluster audit --user grafana")
  static void audit(
      @Mixin ReadOptions api,
      @Option(
              names = "--limit",
              paramLabel = "N",
              defaultValue = "100",
              description = "How many of the latest entries to show (default: 100).")
          int limit,
      @Option(
              names = "--user",
              paramLabel = "NAME",
              description = "Only requests made with the token of this name.")
          Optional<String> user) {
    api.show(
        () -> api.of(AccessApi.class).getAudit(limit, user),
        audit -> {
          api.warn(audit.warnings());
          new Columns<AuditEntry>()
              .add("TIME", AuditEntry::time)
              .add("REPLICA", AuditEntry::replica)
              .add("USER", AuditEntry::user)
              .add("FROM", AuditEntry::from)
              .add("STATUS", AuditEntry::status)
              .add("REQUEST", ClusterCommands::request)
              .print(audit.entries(), api.out());
        });
  }

  /** Formats a request on one line, without control characters that could affect the terminal. */
  private static String request(AuditEntry entry) {
    String text =
        entry.method() + " " + entry.path() + entry.body().map(body -> " " + body).orElse("");
    return Ascii.truncate(text.replaceAll("[\\s\\p{C}]+", " "), 200, "...");
  }

  @Command(
      description = "Kills one replica with SIGKILL to simulate a crash.",
      footer = "  vantage cluster kill r2")
  static void kill(
      @Mixin DirectoryOption directory,
      @Parameters(paramLabel = "REPLICA", description = ReplicaCommands.REPLICA) String id) {
    if (!directory.replica(directory.clusterToChange(), id).kill()) {
      throw new CliException(ExitCode.FAILED, "replica " + id + " is not running");
    }
    directory.out().println(id + " killed");
  }

  @Command(
      description = {
        "Restarts one replica, or starts it if it is not running.",
        "If a majority of the replicas is running, the command waits until this one is ready."
      },
      footer = "  vantage cluster restart r2")
  static void restart(
      @Mixin DirectoryOption directory,
      @Parameters(paramLabel = "REPLICA", description = ReplicaCommands.REPLICA) String id,
      @Option(
              names = "--timeout",
              paramLabel = "SECONDS",
              defaultValue = "60",
              description = "How long to wait until the replica is ready (default: 60).")
          int timeoutSeconds)
      throws Exception {
    LocalCluster cluster = directory.clusterToStart();
    LocalReplica replica = directory.replica(cluster, id);
    PrintWriter out = directory.out();
    cluster.exclusively(() -> {
      replica.stop(Duration.ofSeconds(10));
      return replica.start(ReplicaProcess.command(replica));
    });
    if (2 * cluster.running().size() > cluster.replicas().size()) {
      ClusterStartCommand.awaitReady(List.of(replica), timeoutSeconds, out);
    } else {
      out.printf(
          "%s started. It becomes ready once a majority of the %d replicas is running"
              + " ('vantage cluster start'"
              + " starts the others)%n",
          id, cluster.replicas().size());
    }
  }

  /** Stops all replicas of a local cluster. */
  @Command(
      name = "stop",
      description = {
        "Stops all replicas on this machine.",
        "It kills those that do not stop within 10 s. The replicas of a running Mininet session are stopped only"
            + " if --dir names their cluster."
      },
      footer = "  vantage cluster stop --clean")
  static final class Stop extends LocalCommand {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    @Mixin private DirectoryOption directory;

    @Option(names = "--clean", description = "Deletes the data of the cluster after stopping it.")
    private boolean clean;

    @Override
    public Integer call() throws Exception {
      LocalCluster cluster = directory.clusterToChange();
      Optional<ProcessHandle> owner = cluster.owner();
      if (owner.isPresent() && !directory.isGiven()) {
        throw CliException.failed(
            "the cluster in %s belongs to Mininet (process %d) and stops with it. To stop it now,"
                + " type 'vantage cluster stop --dir %1$s'",
            cluster.directory(), owner.get().pid());
      }
      List<RunningReplica> unmanagedReplicas = directory.unmanagedReplicas(cluster);
      if (cluster.replicas().isEmpty()
          && directory.runningReplicas().stream().noneMatch(replica -> replica.isOf(cluster))) {
        cluster.forgetAsLastStarted();
        // Return before taking the lock, which would create the directory.
        out().println("no cluster in " + cluster.directory());
        return ExitCode.OK;
      }
      cluster.exclusively(() -> stop(cluster, clean && unmanagedReplicas.isEmpty()));
      if (!unmanagedReplicas.isEmpty()) {
        throw unmanagedReplicas.get(0).notManagedError();
      }
      return ExitCode.OK;
    }

    private int stop(LocalCluster cluster, boolean delete) throws IOException {
      PrintWriter out = out();
      List<LocalReplica> running = new ArrayList<>(cluster.running());
      running.addAll(orphanedReplicas(cluster));
      if (running.isEmpty()) {
        out.println("no replica is running in " + cluster.directory());
      }
      running.forEach(replica -> replica.process().ifPresent(ProcessHandle::destroy));
      for (LocalReplica replica : running) {
        boolean stoppedCleanly = replica.stop(STOP_TIMEOUT);
        out.println(
            replica.id() + (stoppedCleanly ? " stopped" : " killed: it did not stop in time"));
      }
      if (delete) {
        cluster.clean();
      }
      cluster.forgetAsLastStarted();
      return ExitCode.OK;
    }

    /** Returns the replicas that are still running although their files have been deleted. */
    private List<LocalReplica> orphanedReplicas(LocalCluster cluster) throws IOException {
      List<LocalReplica> found = new ArrayList<>();
      for (RunningReplica running : directory.runningReplicas()) {
        Optional<LocalReplica> replica =
            cluster.replicaWith(running.data()).filter(each -> !Files.exists(each.configFile()));
        Optional<ProcessHandle> process = ProcessHandle.of(running.process());
        // Check the command line too, because a replica in a container reports a PID that may
        // belong to another process here.
        if (replica.isPresent()
            && process.isPresent()
            && ProcessCommandLine.of(process.get())
                .contains(replica.get().configFile().toString())) {
          replica.get().adopt(process.get());
          found.add(replica.get());
        }
      }
      return found;
    }
  }
}
