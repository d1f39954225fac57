package io.vantage.server.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import io.vantage.Timeouts;
import io.vantage.kit.AppJars;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.network.NetworkCommand;
import io.vantage.runtime.apps.Apps;
import io.vantage.server.rest.TestApi.Answer;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class AppApiTest {
  private static final String NOTHING = "";
  private static final String RULE =
      """
      context.addFlows(java.util.List.of(
          FlowRule.on(new DatapathId(1)).table(0).priority(77).owner("mine").build()));
      """;
  private static final String SETTINGS =
      """
      context.configure(new Settings(10, "gentle"), settings ->
          System.setProperty("vantage.test.settings", settings.toString()));
      """;

  private final TestApi api = new TestApi();

  @AfterEach
  void close() {
    api.close();
  }

  private Answer install(byte[] jar) {
    return api.send("POST", "/api/v1/apps", jar, "application/java-archive");
  }

  private JsonNode here(String app) {
    return api.get("/api/v1/apps/" + app).path("replicas").path("r1");
  }

  private void awaitState(String app, String state, String version) {
    await()
        .untilAsserted(() -> {
          assertThat(here(app).path("state").asString()).isEqualTo(state);
          assertThat(here(app).path("version").asString()).isEqualTo(version);
        });
  }

  @Test
  void shouldInstallStopStartUpgradeAndRemoveAnApp() {
    Answer installed = install(AppJars.app("mine", "1.0", RULE));
    assertThat(installed.status()).as(installed.toString()).isEqualTo(200);
    assertThat(installed.body().path("name").asString()).isEqualTo("mine");
    awaitState("mine", "running", "1.0");
    await().until(() -> api.get("/api/v1/flows").path("flows").size() == 1);

    assertThat(api.send("PUT", "/api/v1/apps/mine/state", "{\"state\":\"stopped\"}").status())
        .isEqualTo(200);
    awaitState("mine", "stopped", "");
    api.send("PUT", "/api/v1/apps/mine/state", "{\"state\":\"running\"}");
    awaitState("mine", "running", "1.0");

    install(AppJars.app("mine", "2.0", NOTHING));
    awaitState("mine", "running", "2.0");

    assertThat(api.send("DELETE", "/api/v1/apps/mine", "").status()).isEqualTo(200);
    await().until(() -> api.send("GET", "/api/v1/apps/mine", "").status() == 404);
    assertThat(api.get("/api/v1/flows").path("flows"))
        .as("its rules go with it")
        .allMatch(rule -> rule.path("state").asString().equals("PENDING_REMOVE"));
  }

  @Test
  void shouldRemoveOnlyTheRulesThatANewVersionDoesNotAddAgain() {
    String add =
        "context.addFlows(java.util.List.of(FlowRule.on(new DatapathId(1)).priority(%d).build()));";
    install(AppJars.app("mine", "1.0", add.formatted(7) + add.formatted(8)));
    await().until(() -> prioritiesOfMine().equals(Set.of(7, 8)));

    install(AppJars.app("mine", "2.0", add.formatted(8) + add.formatted(9)));

    await().atMost(Timeouts.TIMEOUT).until(() -> !prioritiesOfMine().contains(7));
    assertThat(prioritiesOfMine()).containsOnly(8, 9);
  }

  private Set<Integer> prioritiesOfMine() {
    return api.get("/api/v1/flows?owner=mine")
        .path("flows")
        .valueStream()
        .filter(rule -> !rule.path("state").asString().equals("PENDING_REMOVE"))
        .map(rule -> rule.path("priority").asInt())
        .collect(Collectors.toSet());
  }

  @Test
  void shouldOfferAnInstalledStrategyUntilItIsRemoved() {
    String stay = "return now.decideEach((id, led) -> new Decision.Stay(id, \"my reason\"));";
    refused(AppJars.strategy("off", stay), "off is the name of a built-in strategy");
    install(AppJars.app("plain", "1", NOTHING));
    install(AppJars.strategy("mine", stay));
    awaitState("plain", "running", "1");
    awaitState("mine", "running", "1");
    assertThat(api.get("/api/v1/seer").path("strategies").toString()).contains("mine");
    assertThat(choose("plain").status()).isEqualTo(400);

    assertThat(choose("mine").status()).isEqualTo(200);
    await().until(() -> api.get("/api/v1/seer").toString().contains("my reason"));

    api.send("DELETE", "/api/v1/apps/mine", "");
    assertThat(api.get("/api/v1/seer").path("strategy").asString()).isEqualTo("native");
  }

  private Answer choose(String strategy) {
    return api.send("PUT", "/api/v1/seer/strategy", "{\"strategy\":\"" + strategy + "\"}");
  }

  @Test
  void shouldListTheAppsThatVantageBringsAlong() {
    JsonNode apps = api.get("/api/v1/apps").path("apps");
    assertThat(apps)
        .anyMatch(app ->
            app.path("name").asString().equals("forwarding")
                && app.path("builtIn").asBoolean()
                && app.path("desiredState").asString().equals("stopped"));
    assertThat(api.send("DELETE", "/api/v1/apps/forwarding", "").status()).isEqualTo(409);
    api.send("PUT", "/api/v1/apps/forwarding/state", "{\"state\":\"running\"}");
    awaitState("forwarding", "running", "");
  }

  @Test
  void shouldKeepABuiltInAppWorkingThatIsStartedAgain() {
    for (int i = 0; i < 2; i++) {
      api.send("PUT", "/api/v1/apps/proxy-arp/state", "{\"state\":\"running\"}");
      awaitState("proxy-arp", "running", "");
    }

    assertThat(api.get("/api/v1/apps/proxy-arp").has("order")).isTrue();
  }

  @Test
  void shouldTellInWhichOrderAppsGetPackets() {
    for (String app : List.of("forwarding", "proxy-arp")) {
      api.send("PUT", "/api/v1/apps/" + app + "/state", "{\"state\":\"running\"}");
      awaitState(app, "running", "");
    }
    install(AppJars.app("mine", "1.0", NOTHING));
    awaitState("mine", "running", "1.0");

    assertThat(api.get("/api/v1/apps/mine").path("order").asInt()).isEqualTo(1);
    assertThat(api.get("/api/v1/apps/proxy-arp").path("order").asInt()).isEqualTo(2);
    assertThat(api.get("/api/v1/apps/forwarding").path("order").asInt()).isEqualTo(3);
    assertThat(api.get("/api/v1/apps/acl").has("order")).isFalse();
  }

  @Test
  void shouldRefuseAppsAndRulesThatCannotWorkTogether() {
    String running = "{\"state\":\"running\"}";
    assertThat(api.send("PUT", "/api/v1/apps/router/state", running).toString())
        .contains("router cannot run without forwarding");
    api.send("PUT", "/api/v1/apps/forwarding/state", running);
    awaitState("forwarding", "running", "");

    assertThat(api.send("PUT", "/api/v1/apps/reactive/state", running).toString())
        .contains("forwarding and reactive cannot run together");
    assertThat(
            api.send(
                    "POST",
                    "/api/v1/switches/1/flows",
                    "{\"table\":7,\"match\":\"ip\",\"actions\":\"drop\"}")
                .toString())
        .contains("table 7 belongs to the running app forwarding");
  }

  @Test
  void shouldSayWhyAJarIsNoApp() {
    refused(AppJars.garbage(), "not a jar");
    refused(AppJars.jar(Map.of(), Map.of()), "has no Vantage-Api");
    Map<String, String> newer = AppJars.manifest("test.Mine", "99", "1");
    Map<String, byte[]> classes = AppJars.compiled("test.Mine", AppJars.source("mine", NOTHING));
    refused(AppJars.jar(newer, classes), "needs API version 99");
    Map<String, String> noNumber = AppJars.manifest("test.Mine", "new", "1");
    refused(AppJars.jar(noNumber, classes), "must be a number, got new");
    Map<String, String> right = AppJars.manifest("test.Mine", "1", "1");
    Map<String, byte[]> shadowing = new LinkedHashMap<>(classes);
    shadowing.put("io/vantage/model/rule/FlowRule.class", new byte[] {1});
    refused(AppJars.jar(right, shadowing), "hide a class of Vantage");
    Map<String, String> missing = AppJars.manifest("test.Other", "1", "1");
    refused(AppJars.jar(missing, classes), "test.Other");
    Map<String, String> noApp = AppJars.manifest("test.Mine$Settings", "1", "1");
    refused(AppJars.jar(noApp, classes), "cannot load class");
    refused(AppJars.app("Not A Name", "1", NOTHING), "lower-case letters");
    refused(AppJars.app("forwarding", "1", NOTHING), "forwarding is the name of a built-in app");
    byte[] whole = AppJars.app("mine", "1", NOTHING);
    refused(Arrays.copyOf(whole, whole.length / 3), "damaged");
    byte[] zeros = new byte[65 << 20];
    refused(AppJars.jar(right, Map.of("a", zeros, "b", zeros)), "more than 128 MiB");
    Answer tooLarge = install(new byte[(16 << 20) + 1]);
    assertThat(tooLarge.status()).isEqualTo(413);
  }

  private void refused(byte[] jar, String reason) {
    Answer answer = install(jar);
    assertThat(answer.status()).as(answer.toString()).isEqualTo(400);
    JsonNode error = answer.body().path("errors").path(0);
    assertThat(error.path("field").asString()).isEqualTo("body");
    assertThat(error.path("rule").asString()).contains(reason);
  }

  @Test
  void shouldRefuseAReleaseThatFailsToStartAndRollBackPastIt() {
    install(AppJars.app("mine", "1.0", RULE));
    await().until(() -> !api.get("/api/v1/apps/mine").path("onTrial").asBoolean());
    install(AppJars.app("mine", "2.0", "throw new IllegalStateException(\"no luck\");"));
    await()
        .until(() -> api.get("/api/v1/apps/mine").path("refusal").asString().contains("no luck"));
    assertThat(api.get("/api/v1/apps/mine").path("version").asString()).isEqualTo("1.0");
    awaitState("mine", "running", "1.0");

    install(AppJars.app("mine", "3.0", NOTHING));
    awaitState("mine", "running", "3.0");
    assertThat(api.send("POST", "/api/v1/apps/mine/rollback", "").status()).isEqualTo(200);
    awaitState("mine", "running", "1.0");
  }

  @Test
  void shouldTellTheLastExceptionOfAnApp() {
    install(
        AppJars.app(
            "mine",
            "1.0",
            "context.every(java.time.Duration.ofMillis(1),"
                + " () -> { throw new IllegalStateException(\"no luck\"); });"));
    await().until(() -> here("mine").path("failures").asInt() > 1);

    JsonNode last = here("mine").path("lastFailure");
    assertThat(last.path("error").asString()).endsWith("IllegalStateException: no luck");
    assertThat(last.path("frame").asString()).matches("test.Mine.*\\(Mine.java:\\d+\\)");
  }

  @Test
  void shouldHideFromAnAppWhatIsNotItsBusiness() {
    install(
        AppJars.app(
            "mine",
            "1",
            "try { Class.forName(\"io.vantage.server.ReplicaServer\"); }"
                + " catch (ClassNotFoundException e) {"
                + " throw new IllegalStateException(\"hidden\"); }"));
    awaitState("mine", "failed", "");
    assertThat(here("mine").path("reason").asString()).contains("hidden");
  }

  @Test
  void shouldChangeTheSettingsOfAnAppThatRuns() {
    install(AppJars.app("mine", "1.0", SETTINGS));
    awaitState("mine", "running", "1.0");
    String path = "/api/v1/apps/mine/settings";
    assertThat(api.get(path).path("priority").asInt()).isEqualTo(10);

    assertThat(api.send("PUT", path, "{\"priority\":20}").status()).isEqualTo(200);
    await()
        .until(() ->
            "Settings[priority=20, mode=gentle]"
                .equals(System.getProperty("vantage.test.settings")));
    assertThat(api.get(path).path("priority").asInt()).isEqualTo(20);

    wrongSettings("{\"prio\":1}", "prio: unknown setting. Known: mode, priority");
    wrongSettings("{\"priority\":[]}", "priority: must be a whole number, not []");
    wrongSettings("{\"priority\":0}", "priority must be at least 1");
    wrongSettings("{\"prority\":1}", "prority: unknown setting. Did you mean priority?");
    wrongSettings("{\"priority\":\"high\"}", "priority: ");
    wrongSettings("{\"priority\":1.5}", "priority: must be a whole number, not 1.5");
    wrongSettings("{\"priority\":99999999999}", "priority: 99999999999 is out of range");
    wrongSettings("{\"mode\":{}}", "mode: must be text, not {}");
    wrongSettings("{\"mode\":null}", "mode: must not be null");
    wrongSettings("7", "must be a JSON object");
    assertThat(api.get(path).path("priority").asInt()).isEqualTo(20);
  }

  @Test
  void shouldWarnOfPortsInSettingsThatDoNotExist() {
    for (String app : List.of("segments", "mirror")) {
      api.send("PUT", "/api/v1/apps/" + app + "/state", "{\"state\":\"running\"}");
      awaitState(app, "running", "");
    }

    assertThat(warnings("segments", "{\"segments\":[\"sales ports=2/33,7/1\"]}"))
        .startsWith(
            "segments 'sales ports=2/33,7/1': switch 0000000000000002 has no port 33",
            "segments 'sales ports=2/33,7/1': there is no switch 0000000000000007");
    assertThat(warnings("mirror", "{\"mirrors\":[\"switch=1 port=2 to=5\"]}"))
        .startsWith("mirrors 'switch=1 port=2 to=5': switch 0000000000000001 has no port 5");
    assertThat(api.get("/api/v1/apps/mirror").path("warnings").toString())
        .contains("has no port 5");
  }

  @Test
  void shouldRefuseWhatCanOnlyHarmUnlessItIsSoAlready() {
    String path = "/api/v1/apps/balancer/settings";
    String service = "{\"services\":[\"dst=10.0.0.77 to=10.0.0.2\"]}";
    assertThat(api.send("PUT", path, service).status()).isEqualTo(200);
    Set<InetAddress> address = Set.of(InetAddresses.forString("10.0.0.77"));
    api.submit(
        new NetworkCommand.UpdateHost(
            new Host(new MacAddress(77), 0, address, new ConnectPoint(TestApi.S1, 1), 1)));

    assertThat(warnings("balancer", "{\"misses\":5}"))
        .anyMatch(text -> text.contains("has this address"));
    assertThat(api.send("PUT", path, "{}").status()).isEqualTo(200);
    Answer again = api.send("PUT", path, service);
    assertThat(again.status()).isEqualTo(400);
    assertThat(again.body().path("detail").asString()).contains("has this address");
  }

  @Test
  void shouldLetTheSettingsOfAStoppedAppBeCorrected() {
    assertThat(warnings("acl", "{\"rules\":[\"deny\"]}"))
        .endsWith("app acl is stopped. The settings take effect when it starts");
    assertThat(api.get("/api/v1/apps/acl/settings"))
        .hasToString("{\"rules\":[\"deny\"],\"switches\":\"edge\"}");
    assertThat(api.send("POST", "/api/v1/apps/acl/settings", "{\"rules\":[\"dney\"]}").status())
        .isEqualTo(400);

    install(AppJars.app("mine", "1.0", SETTINGS));
    awaitState("mine", "running", "1.0");
    api.send("PUT", "/api/v1/apps/mine/state", "{\"state\":\"stopped\"}");
    awaitState("mine", "stopped", "");
    assertThat(warnings("mine", "{\"priority\":30}"))
        .anyMatch(text -> text.contains("not checked"));
    assertThat(api.get("/api/v1/apps/mine/settings")).hasToString("{\"priority\":30}");
  }

  private List<String> warnings(String app, String settings) {
    Answer answer = api.send("POST", "/api/v1/apps/" + app + "/settings", settings);
    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    return answer.body().findValue("warnings").valueStream().map(JsonNode::asString).toList();
  }

  @Test
  void shouldKeepTheSettingsThatSomebodyElseChangesAtTheSameTime() {
    install(AppJars.app("mine", "1.0", SETTINGS));
    awaitState("mine", "running", "1.0");
    String path = "/api/v1/apps/mine/settings";

    List<Integer> statuses =
        Stream.of("{\"priority\":20}", "{\"mode\":\"rough\"}")
            .parallel()
            .map(change -> api.send("POST", path, change).status())
            .toList();

    assertThat(statuses).containsOnly(200);
    assertThat(api.get(path)).hasToString("{\"priority\":20,\"mode\":\"rough\"}");
    assertThat(api.send("POST", path, "{\"priority\":0}").status()).isEqualTo(400);
    assertThat(api.send("POST", path, "7").status()).isEqualTo(400);
    wrongSettings("{\"mode\":\"%s\"}".formatted("x".repeat(50_000)), "settings have 50011 bytes");
  }

  /** Another release may not have the others, or better defaults for them. */
  @Test
  void shouldStoreOnlyTheSettingsThatSomebodyHasChanged() {
    install(AppJars.app("mine", "1.0", SETTINGS));
    awaitState("mine", "running", "1.0");

    api.send("POST", "/api/v1/apps/mine/settings", "{\"priority\":20}");

    assertThat(api.view.configuration().get(Apps.settingsKey("mine")))
        .isEqualTo("{\"priority\":20}");
  }

  @Test
  void shouldShowSettingsBeforeABusyAppHasThem() {
    install(
        AppJars.app(
            "mine",
            "1.0",
            SETTINGS
                + """
                context.every(java.time.Duration.ofMillis(1), () ->
                    java.util.concurrent.locks.LockSupport.parkNanos(1_000_000_000));
                """));
    awaitState("mine", "running", "1.0");
    String path = "/api/v1/apps/mine/settings";

    assertThat(api.send("PUT", path, "{\"priority\":20}").status()).isEqualTo(200);

    assertThat(api.get(path).path("priority").asInt()).isEqualTo(20);
  }

  @Test
  void shouldShowStoredSettingsThatANewReleaseCannotRead() {
    install(AppJars.app("mine", "1.0", SETTINGS));
    awaitState("mine", "running", "1.0");
    String path = "/api/v1/apps/mine/settings";
    api.send("PUT", path, "{\"priority\":20,\"mode\":\"rough\"}");

    install(
        AppJars.app(
            "mine",
            "2.0",
            "record Less(int priority) {} context.configure(new Less(1), s -> {});"));
    awaitState("mine", "running", "2.0");

    assertThat(here("mine").path("lastFailure").path("error").asString()).contains("mode");
    assertThat(api.get(path)).hasToString("{\"priority\":20}");
    assertThat(api.send("PUT", path, "{\"priority\":21}").status()).isEqualTo(200);
  }

  private void wrongSettings(String settings, String rule) {
    Answer answer = api.send("PUT", "/api/v1/apps/mine/settings", settings);
    assertThat(answer.status()).as(answer.toString()).isEqualTo(400);
    assertThat(answer.body().path("detail").asString()).contains(rule);
  }

  @Test
  void shouldRefuseWhatIsNoState() {
    Answer answer = api.send("PUT", "/api/v1/apps/forwarding/state", "{\"state\":\"flying\"}");
    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.body().path("errors").path(0).path("field").asString()).isEqualTo("state");
    assertThat(api.send("PUT", "/api/v1/apps/none/state", "{\"state\":\"running\"}").status())
        .isEqualTo(404);
    assertThat(api.send("PUT", "/api/v1/apps/proxy-arp/settings", "{}").status())
        .as("settings of an app that has none")
        .isEqualTo(404);
    assertThat(api.send("POST", "/api/v1/apps", "{}").status()).isEqualTo(415);
  }

  @Test
  void shouldRefuseChangesToTheMapsOfTheControllerItself() {
    assertThat(
            api.send(
                    "POST",
                    "/api/v1/apps/core/maps/damped/entries",
                    "{\"key\":\"note\",\"value\":\"x\"}")
                .status())
        .isEqualTo(409);
  }

  @ParameterizedTest
  @ValueSource(strings = {"has no master", "does not answer"})
  void shouldSayEverywhereThatChangesAreNotYetInForceOnASwitchThat(String problem) {
    String s1 = "/api/v1/switches/" + TestApi.S1;
    assertThat(api.send("PUT", "/api/v1/apps/acl/state", "{\"state\":\"running\"}").status())
        .isEqualTo(200);
    await().until(() -> here("acl").path("state").asString().equals("running"));
    Supplier<Stream<Answer>> changes =
        () ->
            Stream.of(
                api.send("PUT", "/api/v1/apps/acl/state", "{\"state\":\"running\"}"),
                api.send("PUT", "/api/v1/apps/acl/settings", "{\"rules\":[\"deny\"]}"),
                api.send("POST", "/api/v1/routes", "{\"withdraw\":[\"10.9.0.0/16\"]}"),
                api.send(
                    "POST", "/api/v1/import", api.get("/api/v1/export?format=json").toString()),
                api.send("POST", s1 + "/flows", "{\"priority\":7,\"actions\":[]}"),
                api.send("DELETE", s1 + "/flows?priority=7", ""),
                api.send("PUT", s1 + "/groups/1", "{\"type\":\"all\",\"buckets\":[]}"),
                api.send("PUT", s1 + "/meters/1", "{\"unit\":\"kbps\",\"rate\":1000}"));
    assertThat(changes.get())
        .allSatisfy(answer -> assertThat(answer.toString()).doesNotContain("in force"));

    if (problem.equals("has no master")) {
      api.submit(new NetworkCommand.DisconnectSwitch(TestApi.S1));
    } else {
      api.freezeSwitches();
    }
    String cause = "switch " + TestApi.S1 + ", because it " + problem;

    assertThat(api.get("/health").path("warnings").toString()).contains(cause);
    assertThat(api.get("/api/v1/alarms").toString()).contains(TestApi.S1.toString());

    assertThat(changes.get())
        .allSatisfy(answer ->
            assertThat(answer.body().path("warnings").toString())
                .as(answer.toString())
                .contains("not yet in force on " + cause));
  }

  @Test
  void shouldShowViewersAndTheAuditLogOnlyPublicSettings() {
    String settings =
        "record Own(@io.vantage.northbound.PublicSetting String server, %s key) {} context.configure(new Own(\"\", %s), s -> {});";
    install(AppJars.app("mine", "1.0", settings.formatted("String", "\"\"")));
    awaitState("mine", "running", "1.0");
    String path = "/api/v1/apps/mine/settings";
    api.send("PUT", path, "{\"server\": \"example\", \"key\": \"sesame\"}");
    api.send("POST", path + "/", "{\"key\": \"sesame\"");
    api.send("POST", "/api/v1/apps/mien/settings", "{\"key\": \"sesame\"}");
    api.send("PUT", "/api/v1/configuration/app.mine.settings", "{\"value\": \"sesame\"}");
    api.send(
        "POST",
        "/api/v1/import?dryRun=true",
        "{\"format\": 1, \"apps\": {\"mine\": {\"settings\": {\"key\": \"sesame\"}}}}");
    api.send("POST", "/api/v1/apps/acl/settings", "{\"rules\": [\"deny dst=10.0.0.9\"]}");
    install(AppJars.app("mine", "2.0", settings.formatted("int", "0")));
    awaitState("mine", "running", "2.0");
    String token =
        api.send("POST", "/api/v1/tokens", "{\"name\": \"ann\", \"role\": \"viewer\"}")
            .body()
            .path("token")
            .asString();
    Map<String, String> viewer = Map.of("Authorization", "Bearer " + token);

    assertThat(api.send("GET", path, "", viewer).body())
        .hasToString("{\"server\":\"example\",\"key\":\"(hidden)\"}");
    for (String read : List.of("apps", "apps/mine/log", "configuration", "export")) {
      assertThat(api.send("GET", "/api/v1/" + read, "", viewer).toString())
          .as(read)
          .doesNotContain("sesame");
    }
    assertThat(api.send("GET", "/api/v1/apps/acl/settings", "", viewer).toString())
        .contains("10.0.0.9");
    assertThat(api.get("/api/v1/apps/mine").toString()).contains("sesame");
    assertThat(api.get("/api/v1/audit").toString())
        .contains("example", "10.0.0.9")
        .doesNotContain("sesame");
  }
}
