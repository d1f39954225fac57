package io.vantage.server.cli.cluster;

import io.vantage.network.GatewayMode;
import io.vantage.server.api.cluster.ConfigurationApi;
import io.vantage.server.api.cluster.HealthApi.HealthResponse;
import io.vantage.server.cli.backup.RestoreCommand;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.client.ApiClient;
import io.vantage.server.config.SettingsReader;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.LocalReplica;
import io.vantage.server.local.RelayAddresses;
import io.vantage.server.local.ReplacedCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Starts a cluster and waits until it is ready. */
@Command(
    name = "start",
    description = {
      "Starts replicas on this machine, and waits until all are ready.",
      "It keeps the data of an earlier start in the same directory. Without options, it restarts the replicas"
          + " with the configuration that they had."
    },
    footer = "  vantage cluster start --replicas 5 --clean")
final class ClusterStartCommand extends LocalCommand {
  static final int POLL_MILLIS = 150;

  @Mixin private DirectoryOption directory;

  @Option(names = "--replicas", paramLabel = "N", description = "Number of replicas (default: 3).")
  private int replicas = 3;

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description = "Number of data partitions (default: one per replica).")
  private Optional<Integer> partitions = Optional.empty();

  @Option(
      names = "--apps",
      split = ",",
      paramLabel = "APP",
      description =
          "Comma-separated list of apps to run, or '' for none (default: those of the last start, or forwarding,intents).")
  private List<String> apps = LocalCluster.DEFAULT_APPS;

  @Option(
      names = "--log-format",
      paramLabel = "FORMAT",
      description = "'text' (default) or 'json'.")
  private String logFormat = "text";

  @Option(
      names = "--clean",
      description =
          "Starts without the data of an earlier start, and deletes that once the new cluster is ready.")
  private boolean clean;

  @Option(
      names = "--restore",
      paramLabel = "FILE",
      description = "Restores this backup before the replicas accept any switch.")
  private Optional<Path> backup = Optional.empty();

  @Option(
      names = "--over-wan",
      description = {
        "Connects the replicas through the network that 'vantage wan run' emulates, with timers for"
            + " a wide-area network."
      })
  private boolean overWan;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait until the replicas are ready (default: 60).")
  private int timeoutSeconds = 60;

  @Option(
      names = "--for",
      paramLabel = "PID",
      hidden = true,
      description =
          "Process that stops the replicas when it ends. 'vantage cluster stop' then"
              + " needs --dir.")
  private Optional<Long> ownerPid = Optional.empty();

  @Override
  public Integer call() throws Exception {
    LocalClusterPlan plan = orUsageError(this::plan);
    Optional<RestoreCommand> restore = backup.map(RestoreCommand::ofChecked);
    LocalCluster cluster = directory.clusterToStart();
    RunningReplica.requireNone(
        directory.runningReplicas().stream().filter(replica -> !replica.isOf(cluster)).toList());
    List<LocalReplica> started = new CopyOnWriteArrayList<>();
    ReplacedCluster replaced = new ReplacedCluster(cluster);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> undo(started, replaced), "undo-start"));
    try {
      cluster.exclusively(() -> launch(cluster, plan, started, replaced));
      awaitReady(started, timeoutSeconds, out());
      int restored = restore.map(command -> run(command, started.get(0))).orElse(ExitCode.OK);
      if (restored != ExitCode.OK) {
        return restored;
      }
      if (!cluster.rememberAsLastStarted()) {
        err().println("no home directory: pass --dir to later commands");
      }
      replaced.delete();
      started.clear();
    } finally {
      undo(started, replaced);
    }
    cluster.running().stream()
        .findFirst()
        .ifPresent(first -> out().println("web UI: " + ApiClient.webUiOf(first.url())));
    if (listsApps() && !plan.apps().isEmpty()) {
      cluster.running().stream().findFirst().ifPresent(first -> requireOwnSwitches(first, plan));
    }
    return ExitCode.OK;
  }

  private boolean listsApps() {
    return spec.commandLine().getParseResult().hasMatchedOption("apps");
  }

  /** The cluster keeps running, because the remedy needs it. */
  private void requireOwnSwitches(LocalReplica replica, LocalClusterPlan plan) {
    ApiClient client = new ApiClient(List.of(replica.url()), Duration.ofSeconds(timeoutSeconds));
    if (client.of(ConfigurationApi.class).listConfiguration().stream()
        .anyMatch(entry -> entry.key().equals(GatewayMode.KEY))) {
      throw CliException.failed(
          "the cluster runs without %s, because %s",
          String.join(", ", plan.apps()), GatewayMode.EXPLANATION);
    }
  }

  /** Ends the replicas of a start that has failed, and brings back the data that it replaced. */
  private synchronized void undo(List<LocalReplica> started, ReplacedCluster replaced) {
    started.forEach(LocalReplica::kill);
    started.clear();
    try {
      if (replaced.putBack()) {
        err().println("the data of the earlier start was kept");
      }
    } catch (IOException e) {
      err().println("the data of the earlier start is still in a folder replaced-*: " + e);
    }
  }

  private LocalClusterPlan plan() {
    LocalClusterPlan plan =
        new LocalClusterPlan(replicas, partitions.orElse(replicas), apps, logFormat);
    plan.check();
    if (backup.isPresent()) {

      plan = plan.awaitingRestore();
    }
    return overWan ? plan.throughWanEmulator() : plan;
  }

  /** Runs {@code vantage restore}, which prints its own result, and returns its exit code. */
  private int run(RestoreCommand restore, LocalReplica at) {
    return new CommandLine(restore)
        .setOut(out())
        .setErr(err())
        .setExecutionExceptionHandler(spec.commandLine().getExecutionExceptionHandler())
        .execute("--url", at.url(), "--", backup.orElseThrow().toString());
  }

  private int launch(
      LocalCluster cluster,
      LocalClusterPlan plan,
      List<LocalReplica> started,
      ReplacedCluster replaced)
      throws IOException {
    boolean resume = shouldResume(cluster, plan);
    boolean needsWanEmulator = resume ? cluster.isOverWan() : overWan;
    if (needsWanEmulator && !isWanEmulatorRunning()) {
      throw new CliException(
          ExitCode.UNREACHABLE,
          "the emulated network for --over-wan is not running. Start it with 'vantage wan run'");
    }
    for (LocalReplica replica : resume ? cluster.stopped() : setUp(cluster, plan, replaced)) {
      replica.start(ReplicaProcess.command(replica));
      started.add(replica);
    }
    Optional<ProcessHandle> owner = ownerPid.flatMap(ProcessHandle::of);
    if (owner.isPresent()) {
      cluster.setOwner(owner.get());
    }
    return started.size();
  }

  /**
   * Returns whether to restart the stopped replicas with their existing configuration. That is the
   * case if replicas have crashed or the members are not the default ones, and no option asks for a
   * new configuration.
   */
  private boolean shouldResume(LocalCluster cluster, LocalClusterPlan plan) throws IOException {
    return Stream.of("replicas", "partitions", "apps", "log-format", "clean", "restore", "over-wan")
            .noneMatch(spec.commandLine().getParseResult()::hasMatchedOption)
        && !cluster.stopped().isEmpty()
        && (cluster.isLastStarted()
            || cluster.hasMembershipChanged()
            || cluster.sizeText().filter(size -> !size.equals(plan.sizeText())).isPresent()
            || !cluster.running().isEmpty());
  }

  private static boolean isWanEmulatorRunning() {
    try (Socket probe = new Socket(RelayAddresses.CONTROL_HOST, RelayAddresses.CONTROL_PORT)) {
      return probe.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  private List<LocalReplica> setUp(
      LocalCluster cluster, LocalClusterPlan plan, ReplacedCluster replaced) throws IOException {
    String running =
        cluster.running().stream().map(LocalReplica::id).collect(Collectors.joining(", "));
    if (!running.isEmpty()) {
      throw CliException.failed(
          "a cluster is already running in %s: %s. Stop it with 'vantage cluster stop'",
          cluster.directory(), running);
    }
    for (int i = 1; i <= plan.replicas(); i++) {
      PortUserFinder.requireFree(cluster.replica(i));
    }
    if (clean) {
      replaced.setAside();
    }
    Optional<String> sizeText = cluster.sizeText();
    if (sizeText.isPresent() && !plan.sizeText().equals(sizeText.get())) {
      throw CliException.failed(
          "%s holds data of a cluster that began with %s. Start it %s, or delete its data with --clean",
          cluster.directory(),
          sizeText.get(),
          cluster.hasMembershipChanged()
              ? "without options"
              : "with the same --replicas and --partitions");
    } else if (sizeText.isPresent()) {
      out()
          .printf(
              "continuing with the data of the last start in %s. --clean starts empty%n",
              cluster.directory());
    }
    return cluster.setUp(listsApps() ? plan : withLastApps(plan, cluster));
  }

  /** Existing data goes on with the apps of its last start. */
  private static LocalClusterPlan withLastApps(LocalClusterPlan plan, LocalCluster cluster)
      throws IOException {
    return cluster.sizeText().isPresent()
            && !cluster.replicas().isEmpty()
            && SettingsReader.values(cluster.replicas().getFirst().configFile()).get("apps")
                instanceof List<?> last
        ? new LocalClusterPlan(
            plan.replicas(),
            plan.partitions(),
            last.stream().map(String::valueOf).toList(),
            plan.overWan(),
            plan.more())
        : plan;
  }

  /** Waits until all replicas are ready, and prints a line for each one as it becomes ready. */
  static void awaitReady(List<LocalReplica> replicas, int seconds, PrintWriter out)
      throws InterruptedException {
    long start = System.nanoTime();
    List<LocalReplica> waiting = new ArrayList<>(replicas);
    while (true) {
      List<String> missing = new ArrayList<>();
      for (LocalReplica replica : List.copyOf(waiting)) {
        Optional<HealthResponse> health = ApiClient.health(replica.url());
        if (health.filter(HealthResponse::ready).isPresent()) {
          waiting.remove(replica);
          out.printf(
              "%s ready after %.1f s: API %s, OpenFlow %s:%d%n",
              replica.id(),
              (System.nanoTime() - start) / 1e9,
              replica.url(),
              replica.host(),
              LocalReplica.OPENFLOW_PORT);
        } else if (replica.process().isEmpty()) {
          throw new CliException(
              ExitCode.FAILED, "replica " + replica.id() + " exited: " + lastOutput(replica));
        } else {
          String reasons = health.map(known -> Columns.text(known.reasons())).orElse("no answer");
          missing.add("%s (%s, log %s)".formatted(replica.id(), reasons, replica.logFile()));
        }
      }
      if (missing.isEmpty()) {
        return;
      } else if ((System.nanoTime() - start) / 1e9 > seconds) {
        throw new CliException(
            ExitCode.TIMEOUT,
            "not ready after %d s: %s".formatted(seconds, String.join(". ", missing)));
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private static String lastOutput(LocalReplica replica) {
    String seeLog = "see " + replica.logFile();
    try {
      return Files.readAllLines(replica.outputFile()).stream()
          .filter(line -> !line.isBlank())
          .reduce(seeLog, (before, line) -> line);
    } catch (IOException e) {
      return seeLog;
    }
  }
}
