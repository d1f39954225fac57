package io.vantage.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.vantage.apps.intent.IntentStatus;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.kit.AppJars;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.DisconnectSwitch;
import io.vantage.network.NetworkCommand.SetConfiguration;
import io.vantage.network.TestNetwork;
import io.vantage.seer.elector.ManualTransfers;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.cluster.PortUserFinder;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.LocalReplica;
import io.vantage.server.local.ReplacedCluster;
import io.vantage.server.local.RunDirectories;
import io.vantage.server.rest.TestApi;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class CommandLineTest {
  private static TestApi api;

  @BeforeAll
  static void startApi() {
    api = new TestApi();
  }

  @AfterAll
  static void stopApi() {
    api.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "replicas",
        "partitions",
        "switches",
        "ports",
        "alarms",
        "links",
        "hosts",
        "topology",
        "flows",
        "groups",
        "meters",
        "intents"
      })
  void shouldPrintTablesAndJson(String command) {
    Run table = run(command);
    assertThat(table.code()).as(table.err()).isZero();
    assertThat(table.out().lines().findFirst().orElseThrow()).matches("[A-Z ()/]+");

    Run json = run(command, "--json");
    assertThat(new JsonMapper().readTree(json.out()).isObject()).isTrue();
  }

  @Test
  void shouldShowTheLastExceptionOfAnAppWithItsPlace(@TempDir Path directory) throws IOException {
    // The app fails only later, because 'app install' warns of a failure that comes in time.
    Path trigger = directory.resolve("fail");
    String start =
        """
        context.every(java.time.Duration.ofMillis(1), () -> {
          if (new java.io.File("%s").exists()) { throw new IllegalStateException("no luck"); }
        });
        """
            .formatted(trigger);
    Path jar = Files.write(directory.resolve("mine.jar"), AppJars.app("mine", "1.0", start));
    assertThat(run("app", "install", "no.jar").err()).contains("cannot read no.jar: no such file");
    assertThat(run("app", "install", jar.toString()).err()).isEmpty();

    Files.createFile(trigger);

    await()
        .untilAsserted(() ->
            assertThat(run("apps").out())
                .containsPattern("mine +1 +1\\.0 +r1 ")
                .contains(
                    "mine on r1 has failed",
                    "last during a task",
                    "no luck",
                    "(Mine.java:",
                    "r1.log"));
    run("app", "remove", "mine");
  }

  @Test
  void shouldSayWhichSettingIsWrong() {
    run("app", "start", "acl");
    Run run = run("app", "settings", "acl", "rules=[\"deny dst=10.0.0.300\"]");
    run("app", "stop", "acl");

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err())
        .startsWith(
            "vantage app settings: rules[0]: 'deny dst=10.0.0.300': dst: '10.0.0.300' is not")
        .contains("is not an IP address");
  }

  @Test
  void shouldPointAtAMistakeInAList() {
    Run run = run("app", "settings", "acl", "rules=[\"allow\" \"deny\"]");

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("rules: invalid JSON after '[\"allow\" ");
  }

  @Test
  void shouldNameTheLinesOfAPolicyTestThatFailOrAreWrong(@TempDir Path directory)
      throws IOException {
    Path file =
        Files.writeString(directory.resolve("policy"), "# mine\n\nh77 to h2 tcp/80: denied\n");

    Run failed = run("policy", "test", file.toString());
    Files.writeString(file, "\nh1 to h2 tcp: denied");
    Run wrong = run("policy", "test", file.toString());

    assertThat(failed.code()).isEqualTo(ExitCode.FAILED);
    assertThat(failed.out())
        .contains("line 3 is unknown: host 10.0.0.77 is not known", "0 passed, 1 failed");
    assertThat(wrong.code()).isEqualTo(ExitCode.USAGE);
    assertThat(wrong.err()).contains(file + ":2: ", "need a port");
  }

  @Test
  void shouldSayWhyAPacketIsLostOrCannotBeTraced() {
    Run lost = run("trace", "h77", "h2", "tcp,80");
    Run wrong = run("trace", "h1", "h2", "80");

    assertThat(lost.code()).isEqualTo(ExitCode.FAILED);
    assertThat(lost.out()).contains("because host h77 is not known");
    assertThat(wrong.code()).isEqualTo(ExitCode.USAGE);
    assertThat(wrong.err()).startsWith("vantage trace: write tcp/80");
  }

  @Test
  void shouldNameTheAppsThatMayKeepHostsUnknown(@TempDir Path directory) throws IOException {
    Path jar = Files.write(directory.resolve("hub.jar"), AppJars.app("hub", "1.0", ""));
    try (TestApi empty = new TestApi()) {
      empty.submit(new NetworkCommand.RemoveHost(TestApi.S1, new MacAddress(10), 0, 1_000));
      String url = "--url=" + empty.url();
      assertThat(Run.execute("hosts", url).out()).doesNotContain("do not handle");
      Run install = Run.execute("app", "install", jar.toString(), url);
      assertThat(install.code()).as(install.err()).isZero();

      assertThat(Run.execute("hosts", url).out()).contains("do not handle: hub");
      String[] add = {"intent", "add", "web", "--hosts=10.0.0.1,10.0.0.2", url};
      assertThat(Run.execute(add).err())
          .contains("no host has the address 10.0.0.1. There are none", "do not handle: hub");
    }
  }

  @Test
  void shouldTellEqualBucketsOfAGroupOnce() {
    Group.Bucket one = new Group.Bucket(1, PortNumbers.ANY, List.of(new Action.Output(1)));
    Group.Bucket two = new Group.Bucket(1, PortNumbers.ANY, List.of(new Action.Output(2)));
    Group group = new Group(TestApi.S1, 77, Group.Type.SELECT, List.of(one, two, one), "shares");
    api.network.submit(new NetworkCommand.PutGroup(group)).join();

    Run table = run("groups", "1");

    assertThat(table.out()).containsPattern("2\\*\\[output.1] \\[output.2]");
  }

  @Test
  void shouldShowWhatPortsCountAndWhatIsWrongWithThem() {
    api.raiseAlarm();

    Run all = run("counters");
    assertThat(all.out())
        .containsPattern(
            "(?m)^SWITCH +PORT +LINK TO +RX PACKETS .*\\R0+1 +1 +- +\\d+ +\\d+000000 +\\d\\.\\d\\d .* 3/4 +1/2$")
        .containsPattern("(?m)^0+1 +2 +0+2/1 .* -/- +-/-$");
    assertThat(all.err()).contains("no answer from 0000000000000002");
    assertThat(run("counters", "1", "--csv").out().lines())
        .hasSize(3)
        .first()
        .asString()
        .startsWith("time,dpid,port,");
    assertThat(run("alarms").out())
        .containsPattern("0{15}1 +2 +damped +1970-01-01T00:00:01Z +the port or its link flaps");
  }

  @Test
  void shouldTellThroughWhichReplicaASwitchIsReached() {
    api.reachBy(List.of("r2"), List.of(), Optional.of("r2"));

    assertThat(run("switches").out()).contains("r1 via r2");
    String transfers =
        run("leader", "transfer", "p1", "r1").out() + run("leader", "transfer", "p2", "r1").out();
    assertThat(transfers).contains("r1 reaches", "of its switches only through other replicas");
    api.reachBy(List.of(), List.of(), Optional.empty());
  }

  @Test
  void shouldRaiseAnAlarmForASwitchThatHasGone() {
    api.submit(new DisconnectSwitch(TestApi.S2));

    assertThat(run("alarms").out())
        .containsPattern("0{15}2 +- +unreachable +- +not connected to any replica");
    api.connect(TestApi.S2, "p2");
    assertThat(run("alarms").out()).doesNotContain("unreachable");
  }

  @Test
  void shouldRaiseAnAlarmWhileAReplicaDoesNotAnswer() {
    try (TestApi two = cluster("r2")) {
      two.deadReplicas.add(new ReplicaId("r2"));
      assertThat(Run.execute("alarms", "--url=" + two.url()).out())
          .containsPattern("- +- +unreachable +- +r2 does not answer");
      assertThat(two.get("/health").path("warnings").toString()).contains("r2 does not answer");

      two.deadReplicas.clear();
      assertThat(two.get("/api/v1/alarms").path("alarms")).isEmpty();
    }
  }

  @Test
  void shouldSayWhatToDoWhenTheOnlyReplicaThatASwitchKnowsHasDied() {
    api.reachBy(List.of(), List.of("r2"), Optional.empty());

    assertThat(run("switches").out())
        .containsPattern("0{15}1 +0x1 +no ")
        .contains("connected only to r2, which is down", "BRIDGE tcp:127.0.0.1:6600");
    assertThat(run("alarms").out())
        .containsPattern("0{15}1 +- +unreachable +- +connected only to r2");
    api.reachBy(List.of(), List.of(), Optional.empty());
  }

  @Test
  void shouldWarnOfARuleForAPortThatDoesNotExist() {
    Run added = run("flow", "add", "2", "--actions", "output:77");

    assertThat(added.code()).isZero();
    assertThat(added.err()).startsWith("warning: switch 0000000000000002 has no port 77");
    run("flow", "remove", "2");
  }

  @Test
  void shouldAddAndRemoveARule() {
    String[] key = {"1", "--priority", "200", "--match", "in_port=1,ip,ip_dst=10.0.0.9"};

    Run added = run("flow", List.of("add"), key, "--actions", "output=2", "--cookie", "0x1f");

    assertThat(added.code()).as(added.err()).isZero();
    assertThat(added.out()).startsWith("committed (p1:");
    JsonNode flows = new JsonMapper().readTree(run("flows", "1", "--json").out()).path("flows");
    assertThat(flows.toString()).contains("10.0.0.9").contains("\"owner\":\"cli\"");
    assertThat(run("flows", "--state", "FAILED").out()).doesNotContain("10.0.0.9");
    assertThat(run("flows", "--owner", "cli").out()).contains("10.0.0.9");
    assertThat(run("flows", "1", "--owner", "acl").out()).doesNotContain("10.0.0.9");
    Run removed = run("flow", List.of("remove"), key);
    assertThat(removed.code()).as(removed.err()).isZero();
    assertThat(api.network.view().flows(TestApi.S1))
        .noneMatch(entry -> entry.state() == FlowState.PENDING_ADD);
  }

  @Test
  void shouldTakeWhatAStoppedAppLeavesOffTheSwitches() {
    FlowRule rule = FlowRule.on(TestApi.S1).table(0).priority(4).owner("acl").build();
    api.network.submit(new NetworkCommand.AddFlows(TestApi.S1, List.of(rule))).join();
    Group group = new Group(TestApi.S1, 78, Group.Type.ALL, List.of(), "acl");
    api.network.submit(new NetworkCommand.PutGroup(group)).join();

    Run stopped = run("app", "stop", "acl");
    Run cleared = run("app", "stop", "acl", "--clear");

    assertThat(stopped.out())
        .contains("acl stopped on r1", "rules remain on the switches. --clear deletes");
    assertThat(cleared.code()).as(cleared.err()).isZero();
    assertThat(cleared.out()).isEqualTo("acl stopped on r1\n");
    assertThat(api.network.view().flow(rule.key()))
        .hasValueSatisfying(entry -> assertThat(entry.state()).isEqualTo(FlowState.PENDING_REMOVE));
    assertThat(api.network.view().groups(TestApi.S1))
        .filteredOn(entry -> entry.group().id() == 78)
        .allMatch(entry -> entry.state() == FlowState.PENDING_REMOVE);
  }

  @Test
  void shouldMoveASwitchAndSayHowLongChangesWaited() {
    Run moved = run("switch", "move", "1", "p2");
    Run there = run("switch", "move", "1", "p2");

    assertThat(moved.code()).as(moved.toString()).isZero();
    assertThat(moved.out())
        .matches("switch 0000000000000001 moved from p1 to p2, changes waited for [0-9.]+ ms\\R");
    assertThat(there.out()).startsWith("switch 0000000000000001 is already in p2");
  }

  @Test
  void shouldWatchUntilItIsInterrupted() throws InterruptedException {
    StringWriter out = new StringWriter();
    CommandLine line = Main.commandLine();
    line.setOut(new PrintWriter(out));
    Thread watcher =
        new Thread(() -> line.execute("switches", "--watch", "0.1", "--url", api.url()));
    watcher.start();
    await().until(() -> out.toString().split("SWITCH +DPID", -1).length > 3);
    watcher.interrupt();
    watcher.join(20_000);

    assertThat(watcher.isAlive()).isFalse();
    assertThat(run("switches", "--watch", "0.01").code()).isEqualTo(ExitCode.USAGE);
    assertThat(run("switches", "--watch", "NaN").code()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void shouldSayWhoHasThePortThatSwitchesShallConnectTo() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Run run = Run.execute("run", "--port", Integer.toString(taken.getLocalPort()));

      assertThat(run.code()).isEqualTo(ExitCode.FAILED);
      assertThat(run.err())
          .contains("127.0.0.1:" + taken.getLocalPort() + " cannot be used")
          .contains("choose another port with --port");
    }
  }

  /** Like the replicas of a local cluster, which also have long command lines. */
  @Test
  @Tag("python")
  void shouldNotMistakeAnotherAddressForThatOfThePort() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        Holder other = Holder.at("127.0.0.2", taken.getLocalPort())) {
      Run run = Run.execute("run", "--port", Integer.toString(taken.getLocalPort()));

      assertThat(run.err())
          .contains("'kill " + ProcessHandle.current().pid() + "'")
          .doesNotContain(Long.toString(other.process().pid()));
    }
  }

  @Test
  @Tag("python")
  void shouldSayHowToEndAnotherRun() throws IOException {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      port = free.getLocalPort();
    }
    try (Holder other = Holder.at("127.0.0.1", port, Main.class.getName(), "run")) {
      assertThat(Run.execute("run", "--port", Integer.toString(port)).err())
          .contains("'kill " + other.process().pid() + "'")
          .doesNotContain("cluster stop");
    }
  }

  @Test
  @Tag("python")
  void shouldNameTheProgramThatUsesAPortOfAReplica(@TempDir Path directory) throws IOException {
    LocalReplica replica = new LocalReplica(200, directory);
    PortUserFinder.requireFree(replica);
    try (Holder other = Holder.at(replica.host(), LocalReplica.HTTP_PORT)) {
      assertThatThrownBy(() -> PortUserFinder.requireFree(replica))
          .hasMessageStartingWith("127.0.0.200:8181 cannot be used")
          .hasMessageEndingWith("'kill " + other.process().pid() + "'");
    }
  }

  /** 192.0.2.0/24 is reserved for documentation (RFC 5737). */
  @Test
  void shouldSayThatAnAddressIsOfAnotherMachine() {
    assertThat(Run.execute("run", "--bind", "192.0.2.1").err()).contains("Add --insecure");
    assertThat(Run.execute("run", "--bind", "192.0.2.1", "--insecure").err())
        .contains("192.0.2.1 is not an address of this machine")
        .doesNotContain("--port");
  }

  @Test
  void shouldDeleteKeptStateOnlyWhenItIsToldTo(@TempDir Path parent) throws IOException {
    RunDirectories run = RunDirectories.of(parent, 6653);
    run.beginEmpty();
    Files.createFile(run.last().resolve("first"));
    run.keep();

    run.beginEmpty();
    Files.createFile(run.last().resolve("second"));
    run.beginEmpty();
    run.keep();

    assertThat(run.last()).isEmptyDirectory();
    assertThat(run.kept().toFile().list()).containsExactly("first");
    run.clean();
    assertThat(parent).isEmptyDirectory();
  }

  @Test
  void shouldCheckABackupBeforeItDeletesAnything(@TempDir Path cluster) throws IOException {
    LocalReplica replica =
        new LocalCluster(cluster).setUp(new LocalClusterPlan(1, 1, List.of(), "text")).get(0);
    Path export =
        Files.writeString(Files.createDirectory(replica.data()).resolve("a.yaml"), "format: 1");

    Run run = Run.execute("cluster", "start", "--clean", "--restore=" + export, "--dir=" + cluster);

    assertThat(run.err()).contains(export + " is not a backup");
    assertThat(export).exists();
  }

  @Test
  void shouldPutBackTheClusterThatAFailedStartHasReplaced(@TempDir Path directory)
      throws IOException {
    LocalCluster cluster = new LocalCluster(directory);
    LocalClusterPlan plan = new LocalClusterPlan(1, 1, List.of(), "text");
    Path data = Files.createDirectory(cluster.setUp(plan).get(0).data());
    ReplacedCluster replaced = new ReplacedCluster(cluster);
    replaced.setAside();
    cluster.setUp(new LocalClusterPlan(3, 3, List.of(), "text"));
    assertThat(data).doesNotExist();

    assertThat(replaced.putBack()).isTrue();

    assertThat(data).exists();
    assertThat(cluster.sizeText()).contains(plan.sizeText());
    assertThat(directory.toFile().list()).containsOnly("r1", "cluster");
  }

  @Test
  @Tag("python")
  void shouldNotDeleteTheStateOfARunningController(@TempDir Path parent) throws IOException {
    RunDirectories run = RunDirectories.of(parent, 6653);
    Path lock = Files.createDirectories(run.last().resolve("data")).resolve("lock");
    try (Holder other =
        Holder.with("import fcntl; f=open('%s','w'); fcntl.lockf(f,2)".formatted(lock))) {
      assertThatThrownBy(run::beginEmpty).hasMessageContaining("another 'vantage run'");
      assertThat(lock).exists();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cluster start --replicas=1 --apps=forwarding,nonsense",
        "cluster start --replicas=1 --partitions=65",
        "run --port=65536"
      })
  void shouldRefuseOptionsBeforeItStartsAnything(String words, @TempDir Path cluster)
      throws IOException {
    List<String> command = new ArrayList<>(List.of(words.split(" ", -1)));
    if (words.startsWith("cluster")) {
      command.add("--dir=" + cluster);
    }
    Run run = Run.execute(command.toArray(String[]::new));

    assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains(": " + words.replaceFirst(".* (--.*)=.*", "$1"));
    assertThat(cluster).isEmptyDirectory();
  }

  /** One that was started by 'vantage replica run' from the directory of a local cluster. */
  @Test
  void shouldNotDeleteTheDataOfAReplicaThatItCannotStop(@TempDir Path cluster) throws IOException {
    LocalReplica replica = new LocalCluster(cluster).replica(LocalCluster.MAX_REPLICAS);
    Files.createDirectories(replica.data());
    Files.createFile(replica.configFile());
    String answer =
        """
        {"replica":"%s", "data":"%s", "process":0, "replicas":[], "tokenFiles":[], "proof":"",
         "ready":true, "reasons":[], "warnings":[]}\
        """
            .formatted(replica.id(), replica.data());
    HttpServer other =
        HttpServer.create(new InetSocketAddress(replica.host(), LocalReplica.HTTP_PORT), 0);
    other.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, answer.length());
          exchange.getResponseBody().write(answer.getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    other.start();
    try {
      String replicas = "--replicas=" + LocalCluster.MAX_REPLICAS;
      for (List<String> words : List.of(List.of("stop"), List.of("start", replicas))) {
        List<String> command = new ArrayList<>(List.of("cluster", "--clean", "--dir=" + cluster));
        command.addAll(1, words);
        Run run = Run.execute(command.toArray(String[]::new));
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.FAILED);
        assertThat(replica.data()).as(words.toString()).exists();
      }
    } finally {
      other.stop(0);
    }
  }

  /** Another process that holds a port or a lock. */
  private record Holder(Process process) implements AutoCloseable {
    static Holder at(String address, int port, String... words) throws IOException {
      return with(
          "import socket; s=socket.create_server(('%s',%d))".formatted(address, port), words);
    }

    static Holder with(String resource, String... words) throws IOException {
      String script = resource + "; import time; print(1,flush=True); time.sleep(60)";
      List<String> command = new ArrayList<>(List.of("python3", "-c", script));
      command.addAll(List.of(words));
      Process process = new ProcessBuilder(command).start();
      assertThat(process.getInputStream().read()).isEqualTo('1');
      return new Holder(process);
    }

    @Override
    public void close() {
      process.destroyForcibly();
    }
  }

  @Test
  void shouldLookAtTheMachine() {
    assertThat(Run.execute("doctor").out()).startsWith("CHECK").contains("Open vSwitch");
    assertThat(new JsonMapper().readTree(Run.execute("doctor", "--json").out()).get(0).get("thing"))
        .hasToString("\"Java\"");
  }

  @Test
  void shouldReportTransfers() {
    Run run = run("leader", "transfer", "p1", "r1");

    assertThat(run.code()).as(run.err()).isZero();
    assertThat(run.out()).contains("r1 already leads p1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"replicas", "partitions"})
  void shouldSayWhichReplicasAreNotReady(String command) {
    api.health("still catching up");
    Run before = run(command);
    api.health();

    assertThat(before.out()).endsWith("r1 is not ready: still catching up\n");
    assertThat(run(command).out()).doesNotContain("not ready");
  }

  @Test
  void shouldNameTheReplicasThatMustNotAllBeStopped() {
    try (TestApi three = cluster("r2", "r3")) {
      Run first = Run.execute("replica", "drain", "r2", "--url=" + three.url());
      Run second = Run.execute("replica", "drain", "r3", "--url=" + three.url());

      assertThat(first.out()).isEqualTo("r2 leads nothing and can be stopped\n");
      assertThat(second.out())
          .startsWith("r3 leads nothing and can be stopped\n")
          .endsWith("no change can be made while all of these are down: r2, r3\n");
    }
  }

  @Test
  void shouldLetAReplicaBeStoppedBesideADeadOneIfTheOthersAreAMajority() {
    try (TestApi five = cluster("r2", "r3", "r4");
        TestApi three = cluster("r2")) {
      five.cluster.addMember(new ReplicaId("r5"));
      three.cluster.addMember(new ReplicaId("r3"));

      Run harmless = Run.execute("replica", "drain", "r2", "--url=" + five.url());
      Run last = Run.execute("replica", "drain", "r2", "--url=" + three.url(), "--timeout=0");

      assertThat(harmless.out()).isEqualTo("r2 leads nothing and can be stopped\n");
      assertThat(last.code()).isEqualTo(ExitCode.TIMEOUT);
      assertThat(last.err()).contains("do not stop r2 yet: r3 is not ready: not responding");
      assertThat(three.get("/api/v1/replicas").toString()).contains("\"drained\":true");
      assertThat(
              three.send("PUT", "/api/v1/replicas/r2/drain", "").body().path("neededForMajority"))
          .hasToString("[\"r2\",\"r3\"]");
      assertThat(Run.execute("replica", "undrain", "r3", "--url=" + three.url()).out())
          .as("dead, but not drained")
          .startsWith("r3 may lead again");
    }
  }

  /** A cluster of r1 and others that only say that they are ready. */
  private static TestApi cluster(String... others) {
    byte[] ready =
        "{\"ready\":true,\"url\":\"\",\"reasons\":[],\"faults\":[]}"
            .getBytes(StandardCharsets.UTF_8);
    TestApi api = new TestApi();
    for (String name : others) {
      ReplicaId id = new ReplicaId(name);
      api.cluster.addMember(id);
      api.cluster.answer(
          id, "admin/health", (from, question) -> CompletableFuture.completedFuture(ready));
    }
    return api;
  }

  @Test
  void shouldUndrainAReplicaOnlyOnceItIsReady() {
    api.submit(TestNetwork.drainCommand("r1"));
    api.health("still catching up");
    Run late = run("replica", "undrain", "r1", "--timeout", "0");
    CompletableFuture<Run> undraining =
        CompletableFuture.supplyAsync(() -> run("replica", "undrain", "r1"));
    assertThat(undraining).isNotDone();
    api.health();
    Run done = undraining.join();

    assertThat(late.code()).isEqualTo(ExitCode.TIMEOUT);
    assertThat(late.err()).contains("r1 stays drained, since r1 is not ready: still catching up");
    assertThat(done.code()).as(done.err()).isZero();
    assertThat(done.out()).startsWith("r1 may lead again");
    assertThat(run("replica", "undrain", "r1").code()).as("again").isZero();
  }

  @Test
  void shouldShowWhereLeadersSitAndWhy() {
    // Other tests transfer p1, and SEER would give that as its reason.
    api.submit(new SetConfiguration(ManualTransfers.key(PartitionId.data(1)), ""));
    await()
        .untilAsserted(
            () -> assertThat(run("seer").out()).containsPattern("p1 +r1 .*stay: leaders stay"));

    Run status = run("seer", "status");
    assertThat(status.out())
        .startsWith("strategy native, elector r1 (term 1)")
        .contains("PREDICTED");
    Run explanation = run("seer", "explain", "p1");
    assertThat(explanation.code()).as(explanation.err()).isZero();
    assertThat(explanation.out()).startsWith("p1 is led by r1").contains("CANDIDATE");
    for (Run brief : List.of(run("seer"), run("seer", "explain"))) {
      assertThat(brief.out())
          .startsWith("strategy native, elector r1")
          .containsPattern("p1 +r1 .*stay: leaders stay");
    }
    assertThat(new JsonMapper().readTree(run("seer", "--json").out()).path("partitions"))
        .isNotEmpty();
    assertThat(run("seer", "strategy").out())
        .startsWith("strategy native (available: native, rtt-only");
    for (String command : List.of("status", "strategy")) {
      assertThat(new JsonMapper().readTree(run("seer", command, "--json").out()).isObject())
          .isTrue();
    }
    assertThat(run("seer", "strategy", "native").out()).isEqualTo("strategy native\n");
  }

  @Test
  void shouldAddShowAndRemoveAnIntent() {
    Run add = run("intent", "add", "tv", "--from", "1/1", "--to", "2/1,2/2", "--match", "ip");
    assertThat(add.code()).as(add.err()).isZero();
    assertThat(add.out()).startsWith("intent tv stored");

    assertThat(run("intents").out())
        .contains("tv", "multi-point", "0000000000000002/1,0000000000000002/2", "INSTALLING");
    assertThat(run("intent", "show", "tv").out())
        .contains("tv: multi-point 0000000000000001/1 - ", "state: INSTALLING, app intents");
    JsonNode shown = new JsonMapper().readTree(run("intent", "show", "tv", "--json").out());
    assertThat(shown.at("/match/eth_type").asString()).isEqualTo("0x0800");

    assertThat(run("intent", "remove", "tv").out()).startsWith("removal committed (p");
    assertThat(run("intent", "show", "tv").code()).isEqualTo(ExitCode.NOT_FOUND);
  }

  @Test
  void shouldWaitForAnIntentToBeInstalled() {
    String[] add = {"--from", "1/1", "--to", "2/2", "--avoid-link", "1/2-2/1,2/3-1/3", "--wait"};

    CompletableFuture<Run> adding =
        CompletableFuture.supplyAsync(
            () -> run("intent", List.of("add", "far"), add, "--timeout", "60"));
    await().until(() -> run("intent", "show", "far").code() == ExitCode.OK);
    assertThat(adding).isNotDone();
    api.setIntentStatus("far", IntentStatus.State.INSTALLED);
    Run added = adding.join();
    JsonNode shown = new JsonMapper().readTree(run("intent", "show", "far", "--json").out());
    api.setIntentStatus("far", IntentStatus.State.FAILED);
    Run failed = run("intent", List.of("add", "far"), add);
    Run late = run("intent", List.of("add", "far"), add, "--protect", "--timeout", "1");
    run("intent", "remove", "far");

    assertThat(added.code()).as(added.err()).isZero();
    assertThat(added.out()).startsWith("intent far installed");
    assertThat(shown.path("avoidLinks")).hasSize(2);
    assertThat(shown.at("/avoidLinks/0/to/dpid").asString()).isEqualTo(TestApi.S2.toString());
    assertThat(failed.code()).isEqualTo(ExitCode.FAILED);
    assertThat(failed.err()).contains("intent far failed: ");
    assertThat(late.code()).isEqualTo(ExitCode.TIMEOUT);
    assertThat(late.err()).contains("far is stored but not installed: app intents is not running");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "devcies | 2 | Did you mean",
        "flow add | 2 | Missing required",
        "flow add 1 --actions output:2 --prority 3 | 2 | Did you mean --priority?",
        "flow add 1 ip actions=drop | 2 | Put quotes around a rule",
        "flow add 1 nw_dst=10.0.0.2,actions=drop | 2 | Name the protocol too",
        "flow add zz --actions output:2 | 3 | no switch is named 'zz'",
        "flow add 1 --actions jump | 2 | --actions: action 'jump': unknown",
        "flow add 1 --actions drop --match in_prot=1 | 2 | Did you mean in_port?",
        "flow add 1 --actions drop --priority 70000 | 2 | add: --priority: must be a whole number",
        "flow add 1 --actions drop --priority high | 2 | --priority",
        "flow add 1 --actions drop --wait SOON | 2 | '--wait': expected one of [ADDED]",
        "flow add 1 --actions drop --wait ADDED --timeout 0 | 2 | --timeout must be from 1 to 120, not 0",
        "flow add 1 --actions drop --wait ADDED --timeout 1 | 5 | not confirmed by switch"
            + " 0000000000000001 within 1000 ms",
        "intent add web | 2 | specify --hosts, or both --from and --to",
        "intent add web --from 1/1 --to 1/2 --vlan 7 | 2 | use --match vlan_vid=7",
        "intent add web --hosts h1 | 2 | --hosts: needs two hosts",
        "intent add web --hosts 0:0:0:0:0:1,0:0:0:0:0:1 | 2 | --hosts: must differ from the first",
        "intent add web --hosts x1,x2 | 2 | vantage intent add: --hosts: no host is named 'x1'",
        "intent add web --hosts 127.0.0.1,10.0.0.99 | 2 | --hosts: no host has the address"
            + " 10.0.0.99. Known: 127.0.0.1",
        "intent add web --from 1/1 --to 2/2 --match in_port=3 | 2 | --match: must not contain"
            + " in_port, which follows from the ingress ports",
        "intent add web --from 1/1 --to 2/2 --bandwidth -1 | 2 | --bandwidth: must be a whole",
        "intent add web --from 1/1 --to 2 | 2 | --to: must be SWITCH/PORT or the name of a port, for example s1/2, got 2",
        "intent add web --from 1/1 --to 2/2 --avoid-link 1/2 | 2 | --avoid-link: must be"
            + " SWITCH/PORT-SWITCH/PORT, for example 1/2-2/1, got 1/2",
        "intent add web --from 1/1 --to 2/2 --avoid-link 1/2-2 | 2 | --avoid-link: must be"
            + " SWITCH/PORT",
        "intent show web | 3 | no intent web. There are none",
        "intent remove web | 3 | no intent web",
        "flow remove 1 --priority 4711 | 3 | has no rule with table 0, priority 4711",
        "flow add 77 --actions drop | 3 | no switch 000000000000004d, decimal 77. Known: 0000000000000001",
        "counters --csv --json | 2 | either --csv or --json",
        "counters 2 | 4 | not connected here",
        "ports 77 | 3 | no switch 000000000000004d",
        "seer explain p9 | 3 | no partition p9. Known: system, p1, p2",
        "seer explain system | 3 | its leader decides about the others",
        "seer strategy vantge | 2 | Did you mean vantage?",
        "seer --url=x strategy off | 2 | --url must follow strategy",
        "leader transfer 1 r1 | 3 | no partition 1. Names are like p1",
        "leader transfer p9 r1 | 3 | no partition p9. Known: system, p1, p2",
        "switch move 1 p9 | 3 | no partition p9. Known: system, p1, p2",
        "switch move 99 p1 | 3 | no switch 0000000000000063",
        "leader transfer p1 r9 | 3 | no replica r9. Known: r1",
        "switches --min-index p1 | 2 | --min-index: must be PARTITION:INDEX",
      })
  void shouldEndWithOneLineAndItsExitCode(String line, int code, String message) {
    Run run = run(line.strip().split(" "));

    assertThat(run.code()).as(run.err()).isEqualTo(code);
    assertThat(run.err()).contains(message);
    assertThat(run.err().strip().lines()).hasSize(1);
    assertThat(run.out()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"switches", "token"})
  void shouldSayThatNobodyAnswers(String command) throws IOException {
    int port;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = socket.getLocalPort();
    }

    Run run = Run.execute(command, "--url", "http://127.0.0.1:" + port);

    assertThat(run.code()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(run.err()).contains("no replica answers at http://127.0.0.1:" + port);
  }

  @Test
  void shouldTellWhereTheConfigurationIsBroken(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("vantage.conf");
    java.nio.file.Files.writeString(file, "vantage {\n  http.prot = 1\n}");

    Run run = Run.execute("node", "--config", file.toString());

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains(file + ":2: vantage.http.prot: unknown key. Did you mean port?");
  }

  @Test
  void shouldPrintTheVersion() {
    assertThat(Run.execute("--version").out()).contains("vantage ").doesNotContain("unknown");
  }

  @ParameterizedTest
  @CsvSource({
    "switch list,switches",
    "switch list,devices",
    "switch list,device list",
    "flow list,flows",
    "certificate list,certificates"
  })
  void shouldAcceptHiddenAliases(String command, String alias) {
    Run expected = run(command.split(" "));

    assertThat(expected.code()).as(expected.err()).isZero();
    assertThat(run(alias.split(" "))).isEqualTo(expected);
    assertThat(Run.execute("--help").out()).doesNotContain("  " + alias + " ");
  }

  @ParameterizedTest
  @CsvSource({"start,--replicas,0", "start,--replicas,99", "start,--partitions,0"})
  void shouldRefuseClustersOfOddSize(String command, String option, String value) {
    Run run = Run.execute("cluster", command, option, value);

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains(option);
  }

  @Test
  void shouldSayThatThereIsNoCluster(@TempDir Path directory) {
    String dir = directory.toString();

    assertThat(Run.execute("cluster", "status", "--dir", dir).out())
        .contains("no cluster in " + dir);
    for (String place : List.of(dir, dir + "/typo")) {
      assertThat(Run.execute("cluster", "stop", "--dir", place).out())
          .isEqualTo("no cluster in " + place + "\n");
    }
    assertThat(directory).isEmptyDirectory();
    Run kill = Run.execute("cluster", "kill", "r1", "--dir", dir);
    assertThat(kill.code()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(kill.err()).contains("no cluster in " + dir);
  }

  @ParameterizedTest
  @ValueSource(strings = {"restart r1", "start --replicas=1"})
  @Tag("root")
  void shouldNotLeaveFilesOfRootInTheClusterOfAnotherUser(String words, @TempDir Path directory)
      throws IOException {
    LocalReplica replica = new LocalCluster(directory).replica(1);
    Files.createDirectories(replica.directory());
    Files.createFile(replica.configFile());
    Files.setOwner(
        replica.configFile(),
        directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));

    Run run = Run.execute(("cluster " + words + " --dir=" + directory).split(" "));

    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err())
        .contains("belong to nobody", "Type 'sudo -u nobody vantage cluster " + words);
    assertThat(replica.directory()).isDirectoryNotContaining("glob:**/{pid,data}");
  }

  private static Run run(String first, List<String> second, String[] key, String... more) {
    List<String> all = new ArrayList<>(List.of(first));
    all.addAll(second);
    all.addAll(List.of(key));
    all.addAll(List.of(more));
    return run(all.toArray(String[]::new));
  }

  private static Run run(String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.add("--url");
    all.add(api.url());
    return Run.execute(all.toArray(String[]::new));
  }
}
