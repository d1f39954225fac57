package io.vantage.testbed.lab;

import static io.vantage.Timeouts.TIMEOUT;
import static io.vantage.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.vantage.server.api.Key;
import io.vantage.server.api.apps.AppMapApi;
import io.vantage.server.api.apps.AppMapApi.MapEntryRequest;
import io.vantage.server.api.cluster.HealthApi;
import io.vantage.server.cli.Main;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.client.ApiClient;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.LocalReplica;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.topology.Topologies;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code vantage cluster} as people with different homes type it on one machine. */
@Tag("processes")
class ClusterCommandsTest {
  @TempDir private Path directory;

  /** Replicas start slowly on a machine that does much else. */
  private static final String TIMEOUT_OPTION = "--timeout=180";

  private static final InetSocketAddress FIRST =
      new InetSocketAddress("127.0.0.1", LocalReplica.OPENFLOW_PORT);
  private static final Key APP = new Key("test");
  private static final Key MAP = new Key("big");

  private record CommandOutput(int code, String text) {}

  /** Runs a command of a user whose home lies below the test's directory. */
  private CommandOutput type(String user, String... words)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    String home = System.getProperty("vantage.home");
    String classPath =
        System.getProperty("vantage.replica.classpath", System.getProperty("java.class.path"));
    command.addAll(List.of(home + "/scripts/run-java", "command", "-Dvantage.home=" + home));
    command.addAll(List.of("-cp", classPath));
    command.add(Main.class.getName());
    command.addAll(List.of(words));
    Path said = directory.resolve("said");
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("HOME", Files.createDirectories(directory.resolve(user)).toString());
    Process process = builder.redirectOutput(said.toFile()).start();
    assertThat(process.waitFor(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
        .as("ends: " + command)
        .isTrue();
    return new CommandOutput(process.exitValue(), Files.readString(said));
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    type("ann", "cluster", "stop");
  }

  @Test
  void shouldMeanTheClusterThatRunsWhoeverStartedItAndBringItBackInAnyOrder()
      throws IOException, InterruptedException {
    String ours = directory.resolve("ann/.vantage/cluster").toString();
    CommandOutput started =
        type("ann", "cluster", "start", "--apps", "learning-switch", TIMEOUT_OPTION);
    assertThat(started.code()).as(started.text()).isZero();

    assertThat(directory.resolve("ann/.vantage/logs/r1.log"))
        .content()
        .contains("every partition has a leader");

    assertThat(type("bob", "cluster", "status").text())
        .containsPattern("r1 +ready")
        .containsPattern("r3 +ready")
        .contains(ours);
    CommandOutput another =
        type("bob", "cluster", "start", "--dir", directory.resolve("bob/x").toString());
    assertThat(another.code()).isEqualTo(ExitCode.FAILED);
    assertThat(another.text())
        .contains("would lose its switches: r1, r2, r3 in " + ours, "'vantage cluster stop'");
    assertThat(type("bob", "cluster", "kill", "r1").text()).isEqualTo("r1 killed\n");
    assertThat(type("bob", "partitions").text()).contains("r1 is not ready: not responding");

    bringBackAllThree();

    // Also replicas whose configuration is gone have to stop.
    for (LocalReplica replica : new LocalCluster(Path.of(ours)).replicas()) {
      Files.delete(replica.configFile());
    }
    assertThat(type("bob", "cluster", "stop").text())
        .isEqualTo("r1 stopped\nr2 stopped\nr3 stopped\n");
  }

  @Test
  @Tag("root")
  void shouldGoOnWithoutALeaderWhoseDiskIsFullOrGoneAndTakeItBack() throws Exception {
    LocalReplica small = new LocalCluster(directory.resolve("ann/.vantage/cluster")).replica(1);
    String disk = Files.createDirectories(small.data()).toString();
    assertThat(run("mount", "-t", "tmpfs", "-o", "size=12m", "tmpfs", disk))
        .as("a small disk is mounted")
        .isTrue();
    try {
      assertThat(
              type("ann", "cluster", "start", "--partitions=1", "--apps=", TIMEOUT_OPTION).code())
          .isZero();

      makeFirstReplicaLead();
      assertThat(run("cp", "/dev/zero", disk + "/filler")).isFalse();
      IntStream.range(0, 20).forEach(ClusterCommandsTest::write); // more than a log file
      awaitOutput(small, "MB free");
      Files.delete(Path.of(disk, "filler"));
      awaitEntries(small, 20);

      makeFirstReplicaLead();
      assertThat(run("umount", "--lazy", disk)).isTrue();
      // The replica notices this without a write, at whichever of its files it checks first.
      awaitOutput(small, " is gone");
      write(20);
      awaitEntries(small, 21);
    } finally {
      run("umount", "--lazy", disk);
    }
  }

  private static boolean run(String... command) throws IOException, InterruptedException {
    return new ProcessBuilder(command).start().waitFor() == 0;
  }

  /** Writes 20 kB at r2. As guarantees.md asks of clients, it resends what a dying leader loses. */
  private static void write(int key) {
    ApiClient api = new ApiClient(List.of("http://127.0.0.2:8181"), TIMEOUT);
    var entry = new MapEntryRequest("k" + key, "x".repeat(20_000), Optional.empty());
    ClusterProcesses.await(
        "a write", TIMEOUT, () -> api.of(AppMapApi.class).putEntry(APP, MAP, entry) != null);
  }

  /** SEER is turned off, because a partition has only one transfer at a time. */
  private void makeFirstReplicaLead() throws IOException, InterruptedException {
    assertThat(type("ann", "seer", "strategy", "off").code()).isZero();
    var transfer = type("ann", "leader", "transfer", "p1", "r1");
    assertThat(transfer.code()).as("%s", transfer).isZero();
  }

  private static void awaitOutput(LocalReplica replica, String text) {
    Path output = replica.directory().resolve("../../logs/" + replica.id() + ".out");
    await().untilAsserted(() -> assertThat(output).content().contains(text));
  }

  private static void awaitEntries(LocalReplica replica, int count) {
    ApiClient api = new ApiClient(List.of(replica.url()), TIMEOUT);
    await()
        .ignoreExceptions()
        .until(() ->
            api.of(HealthApi.class).getHealth().ready()
                && api.of(AppMapApi.class).listEntries(APP, MAP, Optional.empty()).size() == count);
  }

  /** After the first replica, the others die too. */
  private void bringBackAllThree() throws IOException, InterruptedException {
    type("ann", "cluster", "kill", "r2");
    type("ann", "cluster", "kill", "r3");

    CommandOutput alone = type("ann", "cluster", "restart", "r3", TIMEOUT_OPTION);
    CommandOutput second = type("ann", "cluster", "restart", "r1", TIMEOUT_OPTION);
    CommandOutput rest = type("ann", "cluster", "start", TIMEOUT_OPTION);

    assertThat(alone).isEqualTo(new CommandOutput(0, alone.text()));
    assertThat(alone.text())
        .contains("r3 started. It becomes ready once a majority of the 3 replicas is running");
    assertThat(second.text()).contains("r1 ready after");
    assertThat(rest.text()).contains("r2 ready after").doesNotContain("r1 ready");
    assertThat(type("ann", "apps").text())
        .containsPattern("learning-switch .*running")
        .containsPattern("forwarding .*stopped");
  }

  @Test
  void shouldSayHowSwitchesFindANewReplica() throws Exception {
    assertThat(type("ann", "cluster", "start", "--replicas=1", TIMEOUT_OPTION).code()).isZero();
    try (EmulatedNetwork network = new EmulatedNetwork(Topologies.of("linear,2"), List.of(FIRST))) {
      String last = "s" + network.size().switches();
      await().until(() -> type("ann", "switches", "--json").text().contains(last));

      assertThat(type("ann", "member", "add", TIMEOUT_OPTION).text())
          .contains("2 of 2 switches are not connected to r2")
          .contains("set-controller BRIDGE tcp:127.0.0.1:6653 tcp:127.0.0.2:6653");
    }
  }

  @Test
  void shouldLeaveSwitchesWithDenialsAloneUntilItsBackupIsRestored() throws Exception {
    String backup = directory.resolve("backup").toString();
    type("ann", "cluster", "start", "--replicas=1", TIMEOUT_OPTION);
    try (EmulatedNetwork network = new EmulatedNetwork(Topologies.of("linear,2"), List.of(FIRST))) {
      String last = "s" + network.size().switches();
      await().until(() -> type("ann", "switches", "--json").text().contains(last));
      assertThat(type("ann", "flow", "add", "s1", "ip,ip_dst=10.0.9.1,actions=drop").code())
          .isZero();
      assertThat(type("ann", "backup", backup).code()).isZero();
      type("ann", "cluster", "stop", "--clean");

      LocalClusterPlan plan =
          new LocalClusterPlan(1, 1, List.of(), false, Map.of("openflow.await-restore", "auto"));
      try (ClusterProcesses cluster = new ClusterProcesses(directory.resolve("new"), plan)) {
        String url = "--url=" + cluster.replicas().get(0).url();
        await()
            .until(
                () -> type("ann", "alarm", "list", url).text().contains("drop rules of another"));
        await().until(() -> type("ann", "switches", "--json", url).text().contains(last));
        assertThat(type("ann", "flow", "list", "1", url).code()).isEqualTo(ExitCode.NOT_FOUND);

        assertThat(type("ann", "restore", url, backup).code()).isZero();

        await()
            .until(() ->
                type("ann", "flow", "list", "1", url)
                    .text()
                    .matches("(?s).*10.0.9.1 +drop +ADDED.*"));
      }
    }

    CommandOutput started =
        type("ann", "cluster", "start", "--replicas=1", "--restore", backup, TIMEOUT_OPTION);
    assertThat(started.code()).as(started.text()).isZero();
    type("ann", "cluster", "stop");
    CommandOutput again = type("ann", "cluster", "start", TIMEOUT_OPTION);
    assertThat(again.code()).as(again.text()).isZero();
    assertThat(type("ann", "export").text()).contains("10.0.9.1");
  }

  @Test
  void shouldNotShowAStoppedClusterBesideAnotherController()
      throws IOException, InterruptedException {
    new LocalCluster(directory.resolve("bob/.vantage/cluster"))
        .setUp(new LocalClusterPlan(3, 3, List.of("forwarding"), "text"));
    // This one text is a valid response both to 'GET health' and to 'GET local'.
    byte[] answer =
        """
        {"replica": "r1", "ready": true, "reasons": [], "warnings": [],
         "process": 0, "data": "/run/data", "replicas": [], "tokenFiles": [], "proof": ""}\
        """
            .getBytes(UTF_8);
    String last = "127.0.0." + LocalCluster.MAX_REPLICAS;
    HttpServer controller =
        HttpServer.create(new InetSocketAddress(last, LocalReplica.HTTP_PORT), 0);
    controller.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, answer.length);
          exchange.getResponseBody().write(answer);
          exchange.close();
        });
    controller.start();
    try {
      assertThat(type("bob", "cluster", "status").text())
          .containsPattern("r1 +ready")
          .doesNotContain("stopped");
    } finally {
      controller.stop(0);
    }
    assertThat(type("bob", "cluster", "status").text()).containsPattern("r3 +stopped");
  }
}
