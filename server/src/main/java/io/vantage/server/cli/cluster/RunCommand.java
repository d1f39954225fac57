package io.vantage.server.cli.cluster;

import io.vantage.server.ReplicaServer;
import io.vantage.server.Restart;
import io.vantage.server.apps.ListedApps;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.client.ApiClient;
import io.vantage.server.config.LoggingSetup;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.LocalReplica;
import io.vantage.server.local.RunDirectories;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs a cluster of a single replica in this process. */
@Command(
    name = "run",
    sortOptions = false,
    description = {
      "Runs a controller with one replica until Ctrl-C.",
      "It logs to the screen. Without --keep, it starts with no hosts, rules or settings, and leaves the kept ones"
          + " alone. For three replicas, use 'vantage cluster start'."
    },
    footer = "  vantage run --apps learning-switch")
public final class RunCommand extends LocalCommand {
  private static final String LOOPBACK = "127.0.0.1";

  /** Many Mininet scripts name this port, which OpenFlow used until 2013. */
  private static final int OLD_OPENFLOW_PORT = 6633;

  private static final String DEBIAN_HOME = "/usr/share/vantage";

  @Option(
      names = "--apps",
      split = ",",
      paramLabel = "APP",
      description =
          "Comma-separated list of apps to run, or '' for none (default: forwarding,intents). 'vantage app list' lists"
              + " all available ones.")
  private List<String> apps = LocalCluster.DEFAULT_APPS;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "TCP port for switches (default: 6653, and also 6633 if that is free).")
  private Optional<Integer> chosenPort = Optional.empty();

  @Option(
      names = "--bind",
      paramLabel = "ADDRESS",
      description =
          "Address for switches (default: 127.0.0.1, for this machine only). Any other"
              + " address, such as 0.0.0.0, needs --insecure. For TLS, see 'vantage cluster"
              + " init'.")
  private String bind = LOOPBACK;

  @Option(
      names = "--insecure",
      description =
          "Accepts switches from other machines without TLS. Any program that can connect"
              + " may then act as a switch.")
  private boolean insecure;

  @Option(
      names = "--http",
      paramLabel = "PORT",
      description = "TCP port of the web UI and the REST API (default: 8181).")
  private int http = LocalReplica.HTTP_PORT;

  @Option(
      names = "--keep",
      description =
          "Continues with the state of the last run with --keep, or else of the last run, and keeps it.")
  private boolean keep;

  @Option(names = "--clean", description = "Deletes the kept state before starting.")
  private boolean clean;

  @Option(
      names = {"-v", "--verbose"},
      description = "Logs debug messages.")
  private boolean verbose;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!insecure && !ReplicaSettings.isLoopback(bind)) {
      throw CliException.usage(
          "anything that reaches --bind %s could act as a switch. Add --insecure to accept that, or see 'vantage cluster init' for TLS",
          bind);
    }
    PortUserFinder.requireFree(bind, port(), "--port");
    PortUserFinder.requireFree(LOOPBACK, http, "--http");
    // Each OpenFlow port has its own directories, so that several controllers can run at once.
    RunDirectories directories =
        RunDirectories.of(LocalCluster.defaultDirectory().resolveSibling("run"), port());
    ReplicaSettings settings =
        settings(keep ? directories.kept() : directories.last(), listedApps(directories));
    LoggingSetup.apply(settings.replica(), settings.logging(), true);
    RunningReplica.requireNoTakeover(settings);
    if (Restart.ofThisProcess().count() == 0) {
      prepare(directories);
    }
    ReplicaServer.run(settings, this::onStarted);
    return ExitCode.OK;
  }

  private int port() {
    return chosenPort.orElse(LocalReplica.OPENFLOW_PORT);
  }

  private void prepare(RunDirectories directories) throws IOException {
    if (clean) {
      directories.clean();
    }
    if (keep) {
      directories.keep();
      return;
    }
    directories.beginEmpty();
    if (Files.exists(directories.kept())) {
      out().println("starting empty. The kept rules and settings return with --keep");
    }
  }

  /** Kept state goes on with the apps of its last run, unless the option names others. */
  private List<String> listedApps(RunDirectories directories) {
    Path state = Files.exists(directories.kept()) ? directories.kept() : directories.last();
    return keep && !clean && !spec.commandLine().getParseResult().hasMatchedOption("apps")
        ? ListedApps.last(state.resolve("data")).orElse(apps)
        : LocalClusterPlan.names(apps);
  }

  private ReplicaSettings settings(Path directory, List<String> listed) {
    Map<String, Object> values =
        Map.of(
            "openflow.bind",
            bind,
            "openflow.insecure",
            insecure,
            "openflow.port",
            port(),
            "http.bind",
            LOOPBACK,
            "http.port",
            http,
            "apps",
            listed,
            "seer.period",
            // With one replica, SEER cannot move leaders. It measures only for the web UI.
            "400ms",
            "logging.level",
            verbose ? "debug" : "info",
            "logging.directory",
            LocalCluster.logs().map(Path::toString).orElse(""));
    return orUsageError(() -> SingleReplica.settings(directory, values));
  }

  private void onStarted(ReplicaServer server) {
    boolean hasOldPort = chosenPort.isEmpty() && server.listenAlsoAt(OLD_OPENFLOW_PORT);
    server.ready().join();
    double seconds = ManagementFactory.getRuntimeMXBean().getUptime() / 1e3;
    String url = "http://%s:%d".formatted(LOOPBACK, server.httpPort());
    out()
        .printf(
            """

            ready after %.1f s. Press Ctrl-C to stop. Switches connect to %s:%d%s%s.
            Next, in another terminal:
            %s
            Map of the network: %s

            """,
            seconds,
            bind,
            server.openflowPort(),
            hasOldPort ? " or " + OLD_OPENFLOW_PORT : "",
            bind.equals(LOOPBACK) ? " (from this machine only, see --bind)" : "",
            nextSteps(server.openflowPort(), url).indent(2).stripTrailing(),
            ApiClient.webUiOf(url));
  }

  /** Returns example commands that start a Mininet network and list its switches. */
  private String nextSteps(int openflow, String url) {
    String home = System.getProperty("vantage.home", "");
    String switches =
        "vantage switch list" + (http == LocalReplica.HTTP_PORT ? "" : " --url " + url);
    String controller =
        openflow == LocalReplica.OPENFLOW_PORT ? "remote" : "remote,port=" + openflow;
    String mn =
        PortUserFinder.asRoot("mn %s --controller " + controller + " --topo linear,3 --mac");
    if (home.equals(DEBIAN_HOME)) {
      return mn.formatted("--switch vantage") + "\n" + switches;
    }
    return "cd %s\n%s\n./%s"
        .formatted(
            home.matches("[\\w./-]+") ? home : "'" + home + "'",
            mn.formatted("--custom mininet-topologies/vantage.py"),
            switches);
  }
}
