package io.vantage.testbed;

import static com.google.common.base.Preconditions.checkState;

import io.vantage.server.ReplicaServer;
import io.vantage.server.api.Key;
import io.vantage.server.api.cluster.ConfigurationApi;
import io.vantage.server.api.cluster.ConfigurationApi.ConfigurationRequest;
import io.vantage.server.api.cluster.HealthApi.HealthResponse;
import io.vantage.server.cli.Main;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.cluster.ReplicaProcess;
import io.vantage.server.cli.cluster.SingleReplica;
import io.vantage.server.client.ApiClient;
import io.vantage.server.config.LoggingSetup;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.config.SettingsReader;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalReplica;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.topology.Topologies;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Trains the JVM's ahead-of-time caches for {@code scripts/warm-up}. Two JVMs record what they load
 * and compile: a replica, and one that runs the usual commands. This process plays a second replica
 * and a small network, so that the recorded replica both leads and follows.
 */
@Command(
    name = "warm-up",
    description = "Trains Java, so that replicas are fast sooner.",
    hidden = true)
final class WarmUpCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String HOST = "127.0.0.1";
  private static final int WRITES = 150;
  private static final int CLIENTS = 4;
  private static final int RULES = 300;

  /** The pings after these commands are served by {@code reactive}. */
  private static final List<String> COMMANDS =
      List.of(
          "flow add 1 priority=7,ip,nw_dst=192.0.2.1,actions=drop",
          "flow add 2 --file rules.txt --wait ADDED",
          "flow list",
          "flow list --json",
          "flow remove 2 --file rules.txt",
          "leader transfer p1 r2",
          "leader transfer p1 r1",
          "topology",
          "trace 10.0.0.1 10.0.0.2",
          "port counters",
          "seer status",
          "export",
          "alarm list",
          "app list",
          "group list",
          "host list",
          "intent list",
          "link list",
          "partition list",
          "port list",
          "replica list",
          "switch list",
          "app stop forwarding",
          "app start reactive");

  /** Makes this JVM the one that runs the commands, against this URL. */
  @Option(names = "--commands", hidden = true)
  private Optional<String> commandsUrl = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (commandsUrl.isPresent()) {
      COMMANDS.forEach(command -> run(command + " --url " + commandsUrl.get()));
      return ExitCode.OK;
    }
    List<Map<String, ?>> members = List.of(member("r1"), member("r2"));
    try (Scratch scratch = Scratch.inMemory("vantage-warm-up")) {
      LocalReplica recorded = new LocalReplica(1, scratch.path());
      ReplicaSettings first = configure("r1", members, recorded.configFile());
      ReplicaSettings second = configure("r2", members, scratch.path().resolve("r2.conf"));
      Process replica =
          start(
              ReplicaProcess.commandWith(
                  ProcessHandle.current(), recorded, ReplicaProcess.Jit.RECORDING, List.of()),
              scratch.path());
      LoggingSetup.apply(second.replica(), second.logging(), false);
      try (ReplicaServer other = new ReplicaServer(second)) {
        other.start();
        train(List.of(first, second), scratch.path());
        replica.destroy();
        checkState(replica.waitFor(TIMEOUT), "the replica does not stop");
      } finally {
        replica.destroyForcibly();
      }
    }
    return ExitCode.OK;
  }

  private static Map<String, ?> member(String name) {
    return Map.of("id", name, "host", HOST, "port", SingleReplica.freePort());
  }

  private static ReplicaSettings configure(String name, List<Map<String, ?>> members, Path file)
      throws IOException {
    Map<String, ?> values =
        Map.of(
            "replica",
            name,
            "members",
            members,
            "data-directory",
            name,
            "openflow.port",
            SingleReplica.freePort(),
            "http.port",
            SingleReplica.freePort(),
            "credentials",
            "credentials",
            "apps",
            LocalCluster.DEFAULT_APPS,
            "logging.directory",
            ".");
    return SettingsReader.read(Files.writeString(file, SettingsReader.text(values)));
  }

  private static Process start(List<String> command, Path directory) throws IOException {
    return new ProcessBuilder(command).directory(directory.toFile()).inheritIO().start();
  }

  private static void train(List<ReplicaSettings> replicas, Path directory)
      throws IOException, InterruptedException {
    String url = "http://" + HOST + ":" + replicas.getFirst().http().port();
    ClusterProcesses.await(
        "the replica",
        TIMEOUT,
        () -> ApiClient.health(url).filter(HealthResponse::ready).isPresent());
    List<InetSocketAddress> controllers =
        replicas.stream().map(it -> new InetSocketAddress(HOST, it.openflow().port())).toList();
    try (EmulatedNetwork network = new EmulatedNetwork(Topologies.of("ring,4,3"), controllers)) {
      for (ReplicaSettings leader : replicas) {
        run("leader transfer system %s --url %s".formatted(leader.replica(), url));
        write(new ApiClient(List.of(url), TIMEOUT).of(ConfigurationApi.class));
      }
      ClusterProcesses.await(
          "the network", TIMEOUT, () -> network.pingAll().unanswered().isEmpty());
      runCommands(url, directory);
      network.pingAll();
    }
  }

  /** Several clients write at once, so that their changes are batched. */
  private static void write(ConfigurationApi configuration) {
    try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
      for (int i = 0; i < WRITES; i++) {
        Key key = new Key("warm-up." + i);
        ConfigurationRequest value = new ConfigurationRequest(Long.toString(System.nanoTime()));
        clients.execute(() -> configuration.putConfiguration(key, Optional.empty(), value));
      }
    }
  }

  private static void runCommands(String url, Path directory)
      throws IOException, InterruptedException {
    Files.write(
        directory.resolve("rules.txt"),
        IntStream.rangeClosed(1, RULES)
            .mapToObj(port -> "table=1,tcp,nw_dst=192.0.2.1,tp_dst=" + port + ",actions=output:1")
            .toList());
    String home = System.getProperty("vantage.home");
    Process commands =
        start(
            List.of(
                "bash",
                home + "/scripts/run-java",
                "record-command",
                "-cp",
                System.getProperty("java.class.path"),
                ReplicaProcess.MAIN_CLASS,
                "warm-up",
                "--commands=" + url),
            directory);
    try {
      checkState(commands.waitFor(TIMEOUT) && commands.exitValue() == 0, "a command has failed");
    } finally {
      commands.destroyForcibly();
    }
  }

  private static void run(String command) {
    PrintWriter nowhere = new PrintWriter(PrintWriter.nullWriter());
    String[] words = command.split(" ");
    int code = Main.commandLine(words).setOut(nowhere).execute(words);
    checkState(code == ExitCode.OK, "'vantage %s' failed", command);
  }
}
