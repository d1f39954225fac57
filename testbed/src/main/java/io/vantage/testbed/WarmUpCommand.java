package io.vantage.testbed;

import io.vantage.server.ReplicaServer;
import io.vantage.server.cli.Main;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.cluster.SingleReplica;
import io.vantage.server.config.LoggingSetup;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.config.SettingsReader;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.topology.Topologies;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/**
 * Loads the classes that replicas and commands need, so that {@code scripts/warm-up} can put them
 * into a class data sharing archive, which speeds up the start of the JVM. Two replicas briefly
 * control a small network. Then one of them is restarted, gets a rule, and is queried with the list
 * commands.
 */
@Command(name = "warm-up", hidden = true)
final class WarmUpCommand implements Callable<Integer> {
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);
  private static final int ROUNDS = 3;
  private static final List<String> LIST_COMMANDS =
      List.of("replica", "partition", "switch", "link", "host", "flow", "group", "meter", "app");

  private final List<Map<String, ?>> members = List.of(member("r1"), member("r2"));

  @Override
  public Integer call() throws IOException {
    run("--help");
    try (Scratch scratch = Scratch.inMemory("vantage-warm-up");
        ReplicaServer first = start("r1", scratch.path())) {
      try (ReplicaServer second = start("r2", scratch.path())) {
        pingThrough(ready(first), ready(second));
      }
      try (ReplicaServer second = start("r2", scratch.path())) {
        runCommands(ready(second));
      }
    }
    return ExitCode.OK;
  }

  private static Map<String, ?> member(String name) {
    return Map.of("id", name, "host", "127.0.0.1", "port", SingleReplica.freePort());
  }

  private ReplicaServer start(String name, Path directory) throws IOException {
    Map<String, ?> values =
        Map.of(
            "replica",
            name,
            "members",
            members,
            "data-directory",
            name,
            "openflow.port",
            0,
            "http.port",
            0,
            "credentials",
            "credentials",
            "apps",
            LocalCluster.DEFAULT_APPS,
            "logging.directory",
            ".");
    Path file = Files.writeString(directory.resolve(name + ".conf"), SettingsReader.text(values));
    ReplicaSettings settings = SettingsReader.read(file);
    LoggingSetup.apply(settings.replica(), settings.logging(), false);
    ReplicaServer server = new ReplicaServer(settings);
    server.start();
    return server;
  }

  private static ReplicaServer ready(ReplicaServer replica) {
    replica.ready().orTimeout(READY_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    return replica;
  }

  private static void pingThrough(ReplicaServer... replicas) {
    List<InetSocketAddress> controllers =
        Stream.of(replicas)
            .map(each -> new InetSocketAddress("127.0.0.1", each.openflowPort()))
            .toList();
    try (EmulatedNetwork network = new EmulatedNetwork(Topologies.of("ring,4"), controllers)) {
      for (int round = 0; round < ROUNDS; round++) {
        network.pingAll();
      }
    }
  }

  private static void runCommands(ReplicaServer replica) {
    String url = " --url http://127.0.0.1:" + replica.httpPort();
    run("flow add 1 priority=7,ip,nw_dst=192.0.2.1,actions=drop" + url);
    LIST_COMMANDS.forEach(list -> run(list + " list" + url));
  }

  private static void run(String command) {
    PrintWriter nowhere = new PrintWriter(PrintWriter.nullWriter());
    String[] words = command.split(" ");
    if (Main.commandLine(words).setOut(nowhere).execute(words) != ExitCode.OK) {
      throw new IllegalStateException("'vantage " + command + "' failed");
    }
  }
}
