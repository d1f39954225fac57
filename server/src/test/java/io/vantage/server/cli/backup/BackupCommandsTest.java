package io.vantage.server.cli.backup;

import static io.vantage.server.rest.TestApi.S1;
import static io.vantage.server.rest.TestApi.S2;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import com.google.common.io.Resources;
import io.vantage.apps.facts.RuleLimit;
import io.vantage.apps.intent.IntentStatus;
import io.vantage.cluster.OverloadedException;
import io.vantage.cluster.PartitionId;
import io.vantage.kit.AppJars;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.text.MatchText;
import io.vantage.network.FactStore;
import io.vantage.network.KnownLink;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.AddFlows;
import io.vantage.network.NetworkCommand.SetConfiguration;
import io.vantage.network.NetworkView;
import io.vantage.network.store.DesiredState;
import io.vantage.network.store.LocalView;
import io.vantage.network.store.NetworkCommands;
import io.vantage.runtime.apps.Apps;
import io.vantage.server.backup.BackupFile;
import io.vantage.server.cli.Main;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.rest.TestApi;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class BackupCommandsTest {
  private static final String DOCUMENT =
      """
      format: 1
      configuration:
        a.b: "0x1f"
        c: "no"
      apps:
        acl:
          running: false
          settings:
            rules:
              - deny dst=10.0.1.5
      intents:
        web:
          type: host-to-host
          a: 00:00:00:00:00:0a
          b: 00:00:00:00:00:0b
      switches:
        1:
          meters:
            3: {unit: kbps, rate: 1000}
          groups:
            7: {type: select, buckets: [{actions: "output:1"}]}
          flows:
            - {priority: 0, actions: drop}
            - priority: 200
              match: tcp,tcp_dst=80
              actions: group:7
              meter: 3
              cookie: 0x1f
        2:
          flows:
            - {match: in_port=2, actions: "output:1", owner: me}
            - {match: in_port=1, actions: "push_vlan:0x8100,output:2"}
      """;

  private static final FlowRule OF_APP = FlowRule.on(S1).table(0).priority(5).owner("acl").build();

  @TempDir private Path directory;
  private final TestApi api = new TestApi();

  private record Printed(int code, String out, String err) {}

  @AfterEach
  void stop() {
    api.close();
  }

  private static Printed run(TestApi at, Object... words) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    String[] all =
        Stream.concat(Stream.of(words).map(Object::toString), Stream.of("--url", at.url()))
            .toArray(String[]::new);
    CommandLine vantage = Main.commandLine(all);
    int code =
        vantage.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true)).execute(all);
    return new Printed(code, out.toString(), err.toString());
  }

  private static String succeed(TestApi at, Object... words) {
    Printed printed = run(at, words);
    assertThat(printed.code).as(printed.err).isZero();
    return printed.out;
  }

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("state.yaml"), text);
  }

  /** Leaves out the known links, because the replica stores them at a moment of its own choice. */
  private static DesiredState state(TestApi at) {
    DesiredState all =
        ((LocalView) at.network.view()).desired(at.network.view().dataPartitions()).orElseThrow();
    return new DesiredState(
        all.switches(),
        all.meters(),
        all.groups(),
        all.flows(),
        Maps.filterKeys(all.entries(), key -> !key.collection().equals(KnownLink.COLLECTION)),
        all.configuration());
  }

  @Test
  void shouldImportWhatItHasExportedWithoutAChange() throws IOException {
    assertThat(succeed(api, "import", file(DOCUMENT)))
        .endsWith("added 10, changed 0 and removed 0\n");
    String exported = succeed(api, "export");
    succeed(api, "export", directory.resolve("state.json"));

    assertThat(succeed(api, "import", file(DOCUMENT))).isEqualTo("nothing differs\n");
    assertThat(succeed(api, "import", file(exported))).isEqualTo("nothing differs\n");
    assertThat(succeed(api, "import", directory.resolve("state.json")))
        .isEqualTo("nothing differs\n");
    assertThat(api.get("/api/v1/intents/web").path("number").asInt()).isOne();
    assertThat(exported)
        .endsWith(
            """
              "0000000000000002":
                flows:
                  - priority: 100
                    match: in_port=1
                    actions: push_vlan:0x8100,output:2
                  - priority: 100
                    match: in_port=2
                    actions: output:1
                    owner: me
            """);
  }

  @Test
  void shouldShowAndChangeOnlyWhatDiffers() throws IOException {
    succeed(api, "import", file(DOCUMENT));
    api.submit(new AddFlows(S1, List.of(OF_APP)));
    DesiredState before = state(api);
    List<FlowEntry> ofFirstSwitch = api.network.view().flows(S1);
    Path edited =
        file(
            DOCUMENT
                .replace("running: false", "running: true")
                .replace("in_port=2", "in_port=3")
                .replace("push_vlan:0x8100,", "")
                .replaceFirst("(?s)intents:.*switches:", "switches:"));
    String changes =
        """
        + app acl: running
        + flow of 0000000000000002, table 0, priority 100, match in_port=3: {"actions":"output:1","owner":"me"}
        ~ flow of 0000000000000002, table 0, priority 100, match in_port=1: {"actions":"push_vlan:0x8100,output:2"} -> {"actions":"output:2"}
        - flow of 0000000000000002, table 0, priority 100, match in_port=2: {"actions":"output:1","owner":"me"}
        """;

    assertThat(succeed(api, "import", edited, "--dry-run"))
        .isEqualTo(changes + "would add 2, change 1 and remove 1. Nothing was changed\n");
    assertThat(state(api)).isEqualTo(before);
    assertThat(succeed(api, "import", edited))
        .isEqualTo(changes + "added 2, changed 1 and removed 1\n");

    assertThat(api.network.view().flows(S1))
        .containsAll(ofFirstSwitch.stream().filter(it -> !it.rule().equals(OF_APP)).toList());
    assertThat(state(api).flows())
        .extracting(rule -> MatchText.text(rule.match()))
        .contains("in_port=3")
        .doesNotContain("in_port=2");
    assertThat(api.get("/api/v1/intents").path("total").asInt()).isOne();
  }

  /** What is replaced in the document, by what, and the error. */
  private static final String MISTAKES =
      """
      format: 1         | format: 2        | line 1, format: must be 1
      c: "no"           | cluster.secret: x | line 4, configuration.cluster.secret: is internal
      acl:              | acll:            | line 6, apps.acll: unknown app. Did you mean acl?
      deny dst          | denny dst        | line 10, apps.acl.settings.rules[0]
      b: 00:00:00:00:00:0b | b: 10.0.0.1   | line 15, intents.web.b: must be a MAC address
      intents:          | intent:          | line 11, intent: unknown section. Did you mean intents?
      rate: 1000        | rate: 0          | line 19, switches.1.meters.3.rate: must be a whole number from 1
      priority: 200     | priority: 70000  | line 24, switches.1.flows[1].priority: must be a whole number from 0 to 65535
      priority: 200     | priority: 0200   | line 24, switches.1.flows[1].priority: must be a whole number from 0 to 65535, got "0200"
      c: "no"           | c: .inf          | line 4: cannot be read as YAML: put .inf in quotes
      tcp_dst           | tcp_dts          | line 25, switches.1.flows[1].match: unknown field tcp_dts
      actions: group:7  | owner: me        | line 24, switches.1.flows[1].actions: is missing
      meter: 3          | priority: 3      | line 27: cannot be read as YAML: Duplicate Object property "priority"
      meter: 3          | owner: *me       | line 27: cannot be read as YAML: aliases
      meter: 3          | meter: a: b      | line 27: cannot be read as YAML: mapping values are not allowed
      meter: 3          | owner: acl       | line 27, switches.1.flows[1].owner: acl makes its own
      priority: 0,      | priority: 5,     | line 23, switches.1.flows[0]: has the same table, priority and match as one of app acl
      in_port=1         | in_port=2        | line 32, switches.2.flows[1]: has the same table, priority and match as an earlier one
      2:               | s:              | line 29, switches.s:
      intents:          | routes:          | line 12, routes.web:
      """;

  @Test
  void shouldNameFileLineAndRule() throws IOException {
    api.submit(new AddFlows(S1, List.of(OF_APP)));
    DesiredState before = state(api);
    for (String mistake : MISTAKES.lines().toList()) {
      String[] parts = mistake.split(" *\\| ", -1);
      Path file = file(DOCUMENT.replace(parts[0], parts[1]));

      Printed printed = run(api, "import", file);

      assertThat(printed.err).startsWith(file + ", " + parts[2]);
      assertThat(printed.code).isEqualTo(ExitCode.USAGE);
      assertThat(state(api)).isEqualTo(before);
    }
  }

  @Test
  void shouldCarryRoutesMapsAndTimedRulesToAClusterThatLacksTheSwitch() throws IOException {
    String document =
        """
        routes:
          "10.8.0.0/16": "10.0.1.1,10.0.1.2"
        counters:
          portal:
            visits: 7
        maps:
          portal:
            users:
              ann: "10.0.1.7"
        switches:
          "0000000000000009":
            flows:
              - priority: 100
                match: ip
                actions: drop
                hardTimeoutSeconds: 600
                owner: cli
        """;

    assertThat(run(api, "import", file("format: 1\n" + document)).err).contains("never connected");

    assertThat(succeed(api, "export")).endsWith(document);
    assertThat(api.get("/api/v1/apps/portal/maps/users/entries").path("total").asInt()).isOne();
    succeed(
        api,
        "import",
        file(
            "format: 1\nroutes:\nmaps: {portal: {users: {}}}\ncounters: {portal: {visits: 1}}\nswitches:"));
    assertThat(succeed(api, "export"))
        .as("only the route is removed")
        .endsWith("routes: {}\n" + document.substring(document.indexOf("counters:")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRemoveTheRulesOfAPolicyThatAnImportStopsUnlessTheyWereKept(boolean kept)
      throws IOException {
    api.submit(new AddFlows(S1, kept ? List.of(OF_APP) : List.of()));
    Path before = file(succeed(api, "export"));
    succeed(api, "app", "start", "acl");
    api.submit(new AddFlows(S2, List.of(FlowRule.on(S2).table(0).owner("acl").build())));

    succeed(api, "import", before);

    assertThat(state(api).flows().stream().anyMatch(rule -> rule.owner().equals("acl")))
        .isEqualTo(kept);
  }

  private Path aged(Path backup, Duration age) throws IOException {
    BackupFile file = BackupFile.of(Files.readAllBytes(backup));
    return Files.write(
        backup, new BackupFile(file.created().minus(age), file.state(), file.jars()).toBytes());
  }

  @Test
  void shouldRestoreTemporaryBlocksForTheTimeThatTheyHaveLeft() throws IOException {
    FlowRule.Builder rule = FlowRule.on(S1).table(0).owner("guard");
    FlowRule idle = rule.priority(1).idleTimeoutSeconds(9).build();
    FlowRule running = rule.priority(2).hardTimeoutSeconds(7200).build();
    FlowRule ended = rule.priority(3).hardTimeoutSeconds(3600).build();
    FlowRule path = rule.priority(4).hardTimeoutSeconds(0).output(1).build();
    api.submit(new AddFlows(S1, List.of(idle, running, ended, path)));
    Path backup = directory.resolve("backup");
    succeed(api, "backup", backup);

    assertThat(succeed(api, "restore", aged(backup, Duration.ofHours(1))))
        .isEqualTo("nothing differs\n");
    try (TestApi other = new TestApi()) {
      succeed(other, "restore", backup);

      assertThat(state(other).flows())
          .extracting(FlowRule::priority)
          .containsExactlyInAnyOrder(1, 2);
      assertThat(state(other).flows()).allMatch(each -> each.hardTimeoutSeconds() <= 3600);
    }
  }

  @Test
  void shouldRestoreTokensButNeverARevokedOne() {
    Path backup = directory.resolve("backup");
    succeed(api, "token", "create", "grafana", "--role", "viewer");
    succeed(api, "backup", backup);

    try (TestApi other = new TestApi()) {
      succeed(other, "restore", backup);
      assertThat(succeed(other, "token", "list")).contains("grafana");

      succeed(other, "token", "revoke", "grafana");
      succeed(other, "restore", backup);
      assertThat(succeed(other, "token", "list")).doesNotContain("grafana");
    }
  }

  @Test
  void shouldRestoreComputedRulesOnlyForSwitchesThatAreAway() throws IOException {
    succeed(api, "app", "start", "intents");
    Path backup = directory.resolve("backup");
    succeed(api, "backup", backup);
    BackupFile file = BackupFile.of(Files.readAllBytes(backup));
    List<FlowRule> computed =
        Stream.of(S1, S2).map(dpid -> FlowRule.on(dpid).owner("intents").build()).toList();
    Files.write(
        backup,
        new BackupFile(file.created(), file.state().withFlows(computed), List.of()).toBytes());
    api.submit(new NetworkCommand.DisconnectSwitch(S2));

    assertThat(succeed(api, "restore", "--dry-run", backup))
        .contains("flow of " + S2)
        .doesNotContain("flow of " + S1);
  }

  @Test
  void shouldSayThatABackupCannotBeImported() throws IOException {
    assertThat(run(api, "import", backup()).err).contains("A backup is for 'vantage restore'");
  }

  @Test
  void shouldRefuseAnItemThatFitsNoCommandBeforeAnythingChanges() throws IOException {
    String before = succeed(api, "export");
    Path file = file(DOCUMENT.replace("group:7", "output:1,".repeat(20_000) + "group:7"));

    assertThat(run(api, "import", file).err).startsWith(file + " has an item of ");
    assertThat(succeed(api, "export")).isEqualTo(before);
  }

  /** Fills the cluster with everything that a backup holds, and returns one. */
  private Path backup() throws IOException {
    succeed(api, "import", file(DOCUMENT));
    api.connect(new DatapathId(3), "p2");
    api.submit(
        new AddFlows(new DatapathId(3), List.of(FlowRule.on(new DatapathId(3)).table(0).build())));
    api.submit(new SetConfiguration(TestApi.HIDDEN_KEY, "of the old cluster"));
    byte[] jar =
        AppJars.app(
            "mine", "1.0", "context.configure(new Settings(10, \"gentle\"), settings -> {});");
    assertThat(api.send("POST", "/api/v1/apps", jar, "application/java-archive").status())
        .isEqualTo(200);
    api.submit(new SetConfiguration(Apps.settingsKey("mine"), "{\"priority\":7}"));
    for (int i = 0; i < 8; i++) {
      api.send(
          "POST", "/api/v1/apps/mine/maps/m/entries", "{\"key\":\"k" + i + "\",\"value\":\"v\"}");
    }
    api.setIntentStatus("web", IntentStatus.State.INSTALLED);
    Path backup = directory.resolve("backup");
    assertThat(succeed(api, "backup", backup))
        .contains("3 switches, 5 flow rules", "10 entries of apps, 1 jars");
    return backup;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldRestoreIntoOtherPartitionsHoweverOftenItIsInterrupted(int partitions)
      throws IOException {
    Path backup = backup();
    try (TestApi other = new TestApi(partitions)) {
      other.submit(new AddFlows(S1, List.of(OF_APP)));
      other.submit(new SetConfiguration("later", "x"));
      AtomicInteger left = new AtomicInteger();
      other.beforeSubmit =
          command -> {
            if (left.decrementAndGet() < 0) {
              throw new OverloadedException("interrupted");
            }
          };
      int attempts = 0;
      do {
        left.set(partitions + 1 + 2); // the barriers and two changes
        assertThat(++attempts).isLessThan(30);
      } while (run(other, "restore", backup).code != 0);
      left.set(Integer.MAX_VALUE);

      assertThat(attempts).isGreaterThan(5);
      assertThat(succeed(other, "restore", backup)).isEqualTo("nothing differs\n");
      assertThat(state(other).flows()).containsExactlyInAnyOrderElementsOf(state(api).flows());
      assertThat(succeed(other, "export")).isEqualTo(succeed(api, "export"));
      assertThat(other.network.view().configuration()).doesNotContainKey(TestApi.HIDDEN_KEY);
      assertThat(other.get("/api/v1/apps/mine/maps/m/entries?key=k5").path("total").asInt())
          .isOne();
      assertThat(
              Maps.difference(state(api).entries(), state(other).entries())
                  .entriesInCommon()
                  .keySet())
          .as("apart from the known links, which each cluster records by itself")
          .filteredOn(key -> !key.app().equals("core"))
          .hasSize(10);
      await()
          .untilAsserted(() ->
              assertThat(other.get("/api/v1/apps/mine/settings"))
                  .as("with a default from the jar")
                  .hasToString("{\"priority\":7,\"mode\":\"gentle\"}"));
    }
  }

  @Test
  void shouldRefuseADamagedFileBeforeAnythingChanges() throws IOException {
    Path backup = backup();
    byte[] whole = Files.readAllBytes(backup);
    for (int at = 0; at < whole.length; at++) {
      byte[] flipped = whole.clone();
      flipped[at] ^= 1;
      byte[] cut = Arrays.copyOf(whole, at);
      assertThatIllegalArgumentException().isThrownBy(() -> BackupFile.of(flipped));
      assertThatIllegalArgumentException().isThrownBy(() -> BackupFile.of(cut));
    }
    succeed(api, "import", file("format: 1\nswitches:\n"));
    Files.write(backup, Arrays.copyOf(whole, whole.length - 1));

    Printed printed = run(api, "restore", backup);

    assertThat(printed.err).startsWith(backup + " is damaged or incomplete");
    assertThat(state(api).flows()).isEmpty();
  }

  @Test
  void shouldKeepTheOldFileIfTheNewOneCannotBeRead() throws IOException {
    Path old = file("old");

    assertThatThrownBy(() -> SafeFile.save(old, new byte[9], BackupFile::of))
        .hasMessageContaining("was not written");

    assertThat(old).hasContent("old");
    assertThat(directory.toFile().list()).hasSize(1);
  }

  @Test
  void shouldBackUpWithoutCommitsOnlyWhatHasCaughtUp() {
    api.cluster.cutOff(1, PartitionId.SYSTEM);
    succeed(api, "backup", "--stale", directory.resolve("a"));

    api.cluster.comeBack(false);

    assertThat(run(api, "backup", "--stale", directory.resolve("b")).err)
        .contains("has not caught up");
    assertThat(directory.toFile().list()).containsExactly("a");
  }

  /** Backups must stay readable: never regenerate this file after a release. */
  @Test
  void shouldReadTheFormatOfTheFirstRelease() throws IOException {
    BackupFile backup =
        BackupFile.of(Resources.toByteArray(getClass().getResource("format-3.backup")));
    succeed(api, "import", file(DOCUMENT));

    assertThat(backup.state().flows())
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(state(api).flows());
    assertThat(backup.state().groups()).isEqualTo(state(api).groups());
    assertThat(backup.state().entries()).containsAllEntriesOf(state(api).entries());
  }

  @Test
  @Tag("slow")
  void shouldHandleAHundredThousandRules() throws IOException {
    List<FlowRule> rules =
        IntStream.range(0, 100_000)
            .mapToObj(i ->
                FlowRule.on(i % 2 == 0 ? S1 : S2)
                    .table(0)
                    .match(Field.ETH_DST.is(new MacAddress(i)))
                    .output(1)
                    .build())
            .toList();
    NetworkCommands.addFlows(rules).forEach(api::submit);
    Path backup = directory.resolve("backup");
    succeed(api, "backup", backup);
    Path edited = file(succeed(api, "export").replaceFirst("output:1", "drop"));

    try (TestApi other = new TestApi(3)) {
      assertThat(succeed(other, "restore", backup)).contains("... and 99000 more", "added 100000,");
      assertThat(succeed(other, "import", edited)).endsWith("added 0, changed 1 and removed 0\n");
    }
  }

  @Test
  void shouldRestoreOnlyTheFactsOfStoppedApps() {
    Path backup = directory.resolve("facts.backup");
    NetworkView view = api.network.view();
    succeed(api, "app", "start", "limits");
    succeed(api, "backup", backup);
    FactStore.nextChanges(view, "limits", List.of(new RuleLimit(1))).forEach(api::submit);
    FactStore.nextChanges(view, "mirror", List.of(new RuleLimit(2))).forEach(api::submit);

    succeed(api, "restore", backup);

    assertThat(FactStore.read(view, RuleLimit.class).values()).containsOnly("limits");
  }
}
