package io.vantage.server.rest;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.Link;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.text.MatchText;
import io.vantage.network.KnownLinks;
import io.vantage.network.NetworkCommand;
import io.vantage.network.TestNetwork;
import io.vantage.server.api.Json;
import io.vantage.server.rest.TestApi.Answer;
import io.vantage.southbound.Cookies;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class ApiTest {
  private static final String FLOWS = "/api/v1/switches/1/flows";
  private static final String RULE =
      """
      {"priority":200,"match":{"in_port":1,"eth_type":"0x0800","ip_dst":"10.0.0.2"},
       "actions":["set_field:eth_dst=00:00:00:00:00:02","output:2"],"cookie":"0x1f"}
      """;

  private TestApi api;

  @BeforeEach
  void startApi() {
    api = new TestApi();
  }

  @AfterEach
  void stopApi() {
    api.close();
  }

  @Test
  void shouldShowSwitchesPortsLinksAndHosts() {
    JsonNode sw = api.get("/api/v1/switches").path("switches").get(0);
    assertThat(sw.path("id").asString()).isEqualTo("0000000000000001");
    assertThat(sw.path("partition").asString()).isEqualTo("p1");
    assertThat(sw.path("master").asString()).isEqualTo("r1");
    assertThat(api.get("/api/v1/ports").path("ports")).hasSize(4);
    assertThat(api.get("/api/v1/switches/0x2/ports").path("ports")).hasSize(2);
    assertThat(api.get("/api/v1/links").path("links")).hasSize(2);
    JsonNode host = api.get("/api/v1/hosts").path("hosts").get(0);
    assertThat(host.path("mac").asString()).isEqualTo("00:00:00:00:00:0a");
    assertThat(host.path("location").path("port").asInt()).isEqualTo(1);
    assertThat(api.get("/api/v1/topology").path("switches")).hasSize(2);
  }

  @Test
  void shouldShowAFailedLinkUntilItIsForgotten() {
    Link link = api.network.view().topology().links().first();
    KnownLinks records = new KnownLinks(api.network, Clock.systemUTC());
    await().until(() -> !records.update());
    Stream.of(link, link.reversed())
        .forEach(each -> api.network.submit(new NetworkCommand.RemoveLink(each)).join());
    await().until(() -> !records.update());

    assertThat(api.get("/api/v1/links").path("links")).isEmpty();
    assertThat(api.get("/api/v1/links?all=true").findValuesAsString("up"))
        .containsExactly("false", "false");
    assertThat(api.get("/api/v1/topology").path("failedLinks")).hasSize(2);
    assertThat(api.get("/api/v1/alarms").findValuesAsString("kind")).containsOnlyOnce("link-down");

    assertThat(api.get("/api/v1/alarms").findValuesAsString("since")).isNotEmpty();

    String path = "/api/v1/switches/2/links/" + link.to().port();
    assertThat(api.send("DELETE", path, "").status()).isEqualTo(200);

    assertThat(api.get("/api/v1/links?all=true").path("links")).isEmpty();
    assertThat(api.get("/api/v1/alarms").findValuesAsString("kind")).doesNotContain("link-down");
    assertThat(api.send("DELETE", path, "").status()).isEqualTo(404);
  }

  @Test
  void shouldForgetASwitchWithAllItsLinksAndNameItNoMore() {
    api.network.submit(new NetworkCommand.DisconnectSwitch(TestApi.S2)).join();

    assertThat(api.send("DELETE", "/api/v1/switches/2", "").status()).isEqualTo(200);

    assertThat(api.get("/api/v1/links").path("links")).isEmpty();
    assertThat(api.get("/api/v1/partitions/p2").path("switches").asInt()).isZero();
    assertThat(api.send("GET", "/api/v1/switches/3", "").body().path("detail").asString())
        .endsWith("Known: 0000000000000001");
    api.reachBy(List.of(), List.of("r2"), Optional.empty());
    assertThat(api.get("/api/v1/alarms").path("alarms").findValuesAsString("dpid"))
        .containsExactly("0000000000000001");
  }

  @Test
  void shouldShowReplicasAndPartitions() {
    JsonNode cluster = api.get("/api/v1/cluster");

    assertThat(cluster.path("replicas").get(0).path("id").asString()).isEqualTo("r1");
    assertThat(cluster.path("partitions")).hasSize(3);
    assertThat(api.get("/api/v1/partitions/p1").path("leader").asString()).isEqualTo("r1");
  }

  @Test
  void shouldAnswerWritesWithTheirCommitAndShowThemFromThereOn() {
    Answer answer = api.send("POST", FLOWS, RULE);

    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    assertThat(answer.body().path("partition").asString()).isEqualTo("p1");
    long index = answer.body().path("index").asLong();
    JsonNode flow = api.get(FLOWS + "?minIndex=p1:" + index).path("flows").get(0);
    assertThat(flow.path("match").path("in_port").asInt()).isEqualTo(1);
    assertThat(flow.path("match").path("eth_type").asString()).isEqualTo("0x0800");
    assertThat(flow.path("actions").get(1).asString()).isEqualTo("output:2");
    assertThat(flow.path("state").asString()).isEqualTo("PENDING_ADD");
    assertThat(flow.path("cookie").asString()).isEqualTo("0x564100000000001f");
    assertThat(flow.path("owner").asString()).isEqualTo("rest");
  }

  @Test
  void shouldTakeBackWhatItShows() {
    api.send("POST", FLOWS, RULE);
    JsonNode shown = api.get(FLOWS).path("flows").get(0);

    Answer again = api.send("POST", FLOWS, shown.toString());

    assertThat(again.status()).as(again.toString()).isEqualTo(200);
    assertThat(api.get(FLOWS).path("flows")).hasSize(1);
    assertThat(api.get(FLOWS).path("flows").get(0).path("cookie")).isEqualTo(shown.path("cookie"));
  }

  @Test
  void shouldAddManyRulesAtOnceAndRemoveThem() {
    StringBuilder rules = new StringBuilder("[");
    StringBuilder keys = new StringBuilder("[");
    for (int i = 0; i < 2000; i++) {
      String comma = i == 0 ? "" : ",";
      String match =
          "\"priority\":7,\"match\":\"eth_dst=02:00:00:00:%02x:%02x\"".formatted(i / 256, i % 256);
      rules.append(comma).append("{").append(match).append(",\"actions\":\"output:2\"}");
      keys.append(comma).append("{").append(match).append("}");
    }

    Answer added = api.send("POST", FLOWS, rules + "]");
    assertThat(added.body().path("rules").asInt()).as(added.toString()).isEqualTo(2000);
    assertThat(api.get(FLOWS).path("flows")).hasSize(2000);

    Answer removed = api.send("DELETE", FLOWS, keys + "]");
    assertThat(removed.status()).as(removed.toString()).isEqualTo(200);
    assertThat(api.get(FLOWS + "?state=PENDING_ADD").path("flows")).isEmpty();
  }

  @Test
  void shouldRefuseChangesAndRaiseAnAlarmWithoutAMajority() {
    api.cluster.addMember(new ReplicaId("r2"));
    api.cluster.addMember(new ReplicaId("r3"));
    api.cluster.lead(new PartitionId("p1"), Optional.empty());
    String why = "changes need a majority of the replicas, but r2 and r3 do not answer";

    Answer answer = api.send("POST", FLOWS, RULE);

    assertThat(answer.status()).isEqualTo(503);
    assertThat(answer.body().path("detail").asString()).isEqualTo("nothing was changed: " + why);
    assertThat(api.network.view().flow(key())).isEmpty();
    JsonNode alarm = api.get("/api/v1/alarms").path("alarms").get(0);
    assertThat(alarm).hasToString("{\"kind\":\"no-majority\",\"message\":\"" + why + "\"}");
  }

  @Test
  void shouldAcceptChangesDuringAnElection() {
    api.cluster.addMember(new ReplicaId("r2"));
    api.cluster.addMember(new ReplicaId("r3"));
    api.cluster.answer(
        new ReplicaId("r2"),
        "admin/health",
        (from, question) ->
            CompletableFuture.completedFuture(
                Json.write(
                    Map.of("ready", true, "url", "", "reasons", List.of(), "faults", List.of()))));
    api.cluster.answer(
        new ReplicaId("r3"), "admin/health", (from, question) -> new CompletableFuture<>());
    api.cluster.depose(PartitionId.data(1));
    assertThat(api.get("/api/v1/alarms").path("alarms")).isEmpty();
    api.cluster.beforeEachProposal(() -> api.cluster.elect(PartitionId.data(1), 1));

    assertThat(api.send("POST", FLOWS, RULE).status()).isEqualTo(200);
  }

  @Test
  void shouldWarnOfWhatSwitchesDoNotHave() {
    String rule =
        RULE.replace("output:2", "output:99\",\"group:5")
            .replace("\"priority\"", "\"table\":44,\"priority\"");

    assertThat(api.send("POST", FLOWS, rule).body().path("warnings"))
        .extracting(JsonNode::asString)
        .containsExactly(
            "switch 0000000000000001 has no port 99",
            "switch 0000000000000001 has no group 5",
            "switch 0000000000000001 has no rule that leads to table 44");
    String group = "{\"type\":\"all\",\"buckets\":[{\"actions\":\"output:98\"}]}";
    assertThat(
            api.send("PUT", "/api/v1/switches/1/groups/5", group)
                .body()
                .path("warnings")
                .toString())
        .isEqualTo("[\"switch 0000000000000001 has no port 98\"]");
    assertThat(api.send("POST", FLOWS, RULE.replace("output:2", "group:5")).body().path("warnings"))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          50000 | in_port=1    | output:2                   | true
          40000 | arp          | flood                      | true
          39999 | arp          | flood                      | false
          50000 | in_port=1,ip | output:2                   | false
          50000 | in_port=1    | output:2,output:controller | false
          """)
  void shouldWarnOfARuleThatKeepsProbeRepliesFromTheController(
      int priority, String match, String actions, boolean warned) {
    String rule =
        "{\"priority\":%d,\"match\":\"%s\",\"actions\":\"%s\"}".formatted(priority, match, actions);

    assertThat(api.send("POST", FLOWS, rule).body().path("warnings").toString().contains("ARP"))
        .isEqualTo(warned);
  }

  @Test
  void shouldSayThatARuleSendsPacketsToAPortThatTheSwitchDoesNotHave() {
    api.send("POST", FLOWS, RULE.replace("output:2", "output:99"));
    api.report(key(), FlowState.ADDED, "");

    assertThat(api.get(FLOWS).path("flows").get(0).path("reason").asString())
        .isEqualTo("the switch has no port 99");
  }

  @Test
  void shouldShowWhatIsOnTheSwitchAlsoIfOthersHaveAddedIt() {
    api.send("POST", FLOWS, RULE);
    FlowRule ours = api.network.view().flow(key()).orElseThrow().rule();
    FlowRule others = FlowRule.on(TestApi.S1).table(0).priority(7).actions(List.of()).build();
    api.onSwitches.put(
        TestApi.S1,
        List.of(
            new FlowCounters(Cookies.replicated(ours), 3, 180, 1),
            new FlowCounters(others, 5, 300, 1)));

    JsonNode kept = api.get(FLOWS).path("flows");
    assertThat(kept).hasSize(1);
    assertThat(kept.get(0).path("packets").asInt()).isEqualTo(3);
    JsonNode all = api.get(FLOWS + "?all=true").path("flows");
    assertThat(all).extracting(flow -> flow.path("owner").asString()).containsExactly("rest", "");
    assertThat(all.get(1).path("packets").asInt()).isEqualTo(5);
    assertThat(all.get(1).path("cookie").asString()).isEqualTo("0x0");
    assertThat(all)
        .extracting(flow -> flow.path("foreign").asBoolean())
        .containsExactly(false, true);
  }

  @Test
  void shouldNotTakeARuleWithUnknownPartsForTheOneThatItResembles() {
    api.send("POST", FLOWS, RULE);
    FlowRule alike = api.network.view().flow(key()).orElseThrow().rule().withoutOwner();
    List<String> unknown = List.of("field 0 of OXM class 1");
    api.onSwitches.put(TestApi.S1, List.of(new FlowCounters(alike, 5, 300, 1, unknown, List.of())));

    assertThat(api.get(FLOWS + "?all=true").path("flows"))
        .extracting(flow -> flow.path("packets").asString() + flow.path("unknownFields"))
        .containsExactly("", "5[\"field 0 of OXM class 1\"]");
  }

  @Test
  void shouldListRulesThoughTheMasterOfTheirSwitchCannotTellWhatItHas() {
    api.send("POST", FLOWS, RULE);
    api.onSwitches.remove(TestApi.S1);
    api.silent.set(true);

    assertThat(api.get(FLOWS).path("flows")).hasSize(1);
  }

  @Test
  void shouldWaitUntilTheSwitchHasConfirmed() {
    CompletableFuture<Answer> answer =
        CompletableFuture.supplyAsync(() -> api.send("POST", FLOWS + "?wait=ADDED", RULE));
    FlowKey key = key();
    await().until(() -> api.network.view().flow(key).isPresent());

    api.report(key, FlowState.ADDED, "");

    assertThat(answer.join().body().path("state").asString()).isEqualTo("ADDED");
  }

  @Test
  void shouldTellWhyTheSwitchRefusesARuleAndHowToRemoveIt() {
    String rule = RULE.replace("output:2", "output:99\",\"group:5");
    CompletableFuture<Answer> answer =
        CompletableFuture.supplyAsync(() -> api.send("POST", FLOWS + "?wait=ADDED", rule));
    FlowKey key = key();
    await().until(() -> api.network.view().flow(key).isPresent());

    api.report(key, FlowState.FAILED, "OFPET_BAD_ACTION/OFPBAC_BAD_OUT_GROUP");

    assertThat(answer.join().status()).isEqualTo(409);
    assertThat(answer.join().body().path("detail").asString())
        .contains(
            "the switch has no port 99 and no group 5 (OFPET_BAD_ACTION/OFPBAC_BAD_OUT_GROUP). It stays")
        .contains("vantage flow remove 0000000000000001 --priority 200 --match 'ip,in_port=1,");
  }

  @Test
  void shouldGiveUpWaitingByTheDeadline() {
    Answer answer = api.send("POST", FLOWS + "?wait=ADDED&timeoutMs=50", RULE);

    assertThat(answer.status()).isEqualTo(504);
  }

  @Test
  void shouldGiveUpReadingAnIndexThatDoesNotComeByTheDeadline() {
    Answer answer = api.send("GET", "/api/v1/switches?minIndex=p1:999999&timeoutMs=50", "");

    assertThat(answer.status()).isEqualTo(504);
  }

  @Test
  void shouldRemoveARuleByItsKey() {
    api.send("POST", FLOWS, RULE);
    String query = "?priority=200&match=ip_dst%3D10.0.0.2,in_port%3D1,eth_type%3D0x800";

    Answer answer = api.send("DELETE", FLOWS + query, "");

    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    assertThat(api.network.view().flow(key()).map(entry -> entry.state()))
        .isNotEqualTo(Optional.of(FlowState.PENDING_ADD));
  }

  @Test
  void shouldShowEveryGroupUnderTheIdThatListsTell() {
    String body =
        """
        {"type":"select",
         "buckets":[{"actions":["output:1"]},{"weight":3,"actions":["output:2"]}]}
        """;
    String path = "/api/v1/switches/1/groups/2147483649"; // the ID of the first intent's group
    assertThat(api.send("PUT", path, body).status()).isEqualTo(200);

    JsonNode listed = api.get("/api/v1/groups").path("groups").get(0);

    assertThat(listed.path("id").asLong()).isEqualTo(2_147_483_649L);
    assertThat(api.get(path)).isEqualTo(((ObjectNode) listed).without("readAt"));
    assertThat(listed.path("buckets").findValuesAsString("weight")).containsExactly("1", "3");
  }

  @Test
  void shouldPutAndRemoveGroupsAndMeters() {
    Answer group =
        api.send(
            "PUT",
            "/api/v1/switches/1/groups/7",
            """
            {"type":"fast-failover",
             "buckets":[{"watchPort":1,"actions":["output:1"]},{"watchPort":2,"actions":["output:2"]}]}
            """);
    assertThat(group.status()).as(group.toString()).isEqualTo(200);
    JsonNode shown = api.get("/api/v1/groups").path("groups").get(0);
    assertThat(shown.path("id").asInt()).isEqualTo(7);
    assertThat(shown.path("type").asString()).isEqualTo("fast-failover");
    assertThat(shown.path("buckets").get(1).path("watchPort").asInt()).isEqualTo(2);
    assertThat(api.send("DELETE", "/api/v1/switches/1/groups/7", "").status()).isEqualTo(200);

    Answer meter =
        api.send("PUT", "/api/v1/switches/2/meters/3", "{\"unit\":\"kbps\",\"rate\":1000}");
    assertThat(meter.status()).as(meter.toString()).isEqualTo(200);
    JsonNode meters = api.get("/api/v1/switches/2/meters").path("meters");
    assertThat(meters.get(0).path("rate").asInt()).isEqualTo(1000);
    assertThat(api.send("DELETE", "/api/v1/switches/2/meters/3", "").status()).isEqualTo(200);
  }

  @Test
  void shouldNotDrainAllReplicasAtOnce() {
    api.cluster.addMember(new ReplicaId("r2"));
    api.cluster.addMember(new ReplicaId("r3"));
    CountDownLatch asked = new CountDownLatch(3);
    api.beforeSubmit =
        command -> {
          asked.countDown();
          var _ = Uninterruptibles.awaitUninterruptibly(asked, TIMEOUT);
        };

    List<CompletableFuture<Answer>> answers =
        Stream.of("r1", "r2", "r3")
            .map(id -> "/api/v1/replicas/" + id + "/drain")
            .map(path ->
                CompletableFuture.supplyAsync(
                    () -> api.send("PUT", path, ""), task -> new Thread(task).start()))
            .toList();

    assertThat(answers)
        .extracting(answer -> answer.join().status())
        .containsExactlyInAnyOrder(200, 200, 409);
  }

  @Test
  void shouldReportLeadershipTransfers() {
    choose("rtt-only");

    Answer there = api.send("POST", "/api/v1/partitions/p1/leader", "{\"replica\":\"r1\"}");

    assertThat(there.body().path("outcome").asString()).isEqualTo("already-there");
    assertThat(there.body().path("pinnedSeconds").asInt()).isEqualTo(600);
  }

  @ParameterizedTest
  @ValueSource(strings = {"native", "off"})
  void shouldNotPromiseThatSeerLeavesALeaderInPlaceWhereItMovesNone(String strategy) {
    choose(strategy);

    Answer there = api.send("POST", "/api/v1/partitions/p1/leader", "{\"replica\":\"r1\"}");

    assertThat(there.body().path("pinnedSeconds").asInt(-1)).isZero();
  }

  private void choose(String strategy) {
    api.send("PUT", "/api/v1/seer/strategy", "{\"strategy\":\"" + strategy + "\"}");
    await().until(() -> api.get("/api/v1/seer").path("strategy").asString().equals(strategy));
  }

  /** This replica learns of the drain only when it catches up. */
  @Test
  void shouldNotMoveALeaderToAReplicaThatHasJustBeenDrainedElsewhere() {
    api.beforeSubmit = command -> api.submit(TestNetwork.drainCommand("r1"));

    Answer answer = api.send("POST", "/api/v1/partitions/p1/leader", "{\"replica\":\"r1\"}");

    assertThat(answer.status()).isEqualTo(409);
    assertThat(answer.body().path("detail").asString()).startsWith("r1 is drained");
  }

  /** The leader has moved, although SEER may move it again. */
  @Test
  @Tag("slow")
  void shouldReportALeadershipTransferThoughNothingCanBeCommittedForSeer() {
    choose("rtt-only");
    api.cluster.cutOff(1, PartitionId.SYSTEM);

    Answer there = api.send("POST", "/api/v1/partitions/p1/leader", "{\"replica\":\"r1\"}");

    assertThat(there.status()).as(there.toString()).isEqualTo(200);
    assertThat(there.body().path("pinnedSeconds").asInt()).isZero();
  }

  @Test
  void shouldMoveASwitchToAnotherPartitionWithItsRules() {
    api.send("POST", FLOWS, RULE);

    Answer answer = api.send("PUT", "/api/v1/switches/1/partition", "{\"partition\":\"p2\"}");

    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    assertThat(answer.body().path("outcome").asString()).isEqualTo("moved");
    assertThat(answer.body().path("from").asString()).isEqualTo("p1");
    assertThat(answer.body().path("pauseMs").asDouble()).isPositive();
    assertThat(api.get("/api/v1/switches/1").path("partition").asString()).isEqualTo("p2");
    assertThat(api.get(FLOWS).path("flows")).hasSize(1);
    Answer next = api.send("POST", FLOWS, RULE.replace("200", "201"));
    assertThat(next.body().path("partition").asString()).isEqualTo("p2");
    Answer again = api.send("PUT", "/api/v1/switches/1/partition", "{\"partition\":\"p2\"}");
    assertThat(again.body().path("outcome").asString()).isEqualTo("already-there");
  }

  @Test
  void shouldSayWhyASwitchCannotBeMoved() {
    String path = "/api/v1/switches/1/partition";

    assertThat(api.send("PUT", path, "{}").body().path("detail").asString()).contains("partition");
    Answer unknown = api.send("PUT", path, "{\"partition\":\"p9\"}");
    assertThat(unknown.status()).isEqualTo(404);
    assertThat(unknown.body().path("detail").asString()).contains("Known: system, p1, p2");
    Answer system = api.send("PUT", path, "{\"partition\":\"system\"}");
    assertThat(system.status()).isEqualTo(409);
    assertThat(system.body().path("detail").asString()).contains("cannot belong to");
    assertThat(api.send("PUT", "/api/v1/switches/77/partition", "{\"partition\":\"p2\"}").status())
        .isEqualTo(404);
  }

  @Test
  void shouldNotBeHealthyUntilNothingIsMissing() {
    assertThat(api.send("GET", "/health", "").status()).isEqualTo(200);

    api.health("partition p1 has no known leader");

    Answer answer = api.send("GET", "/health", "");
    assertThat(answer.status()).isEqualTo(503);
    assertThat(api.send("HEAD", "/health", "").status()).isEqualTo(503);
    assertThat(answer.body().path("ready").asBoolean()).isFalse();
    assertThat(answer.body().path("reasons").get(0).asString()).contains("p1");
  }

  @Test
  void shouldShowAPartitionWithoutLeader() {
    api.cluster.lead(new PartitionId("p1"), Optional.empty());

    assertThat(api.get("/api/v1/partitions/p1").path("leader").isNull()).isTrue();
    assertThat(api.get("/api/v1/switches/1").path("master").isNull()).isTrue();
  }

  private static FlowKey key() {
    Match match = MatchText.parse("in_port=1,eth_type=0x0800,ip_dst=10.0.0.2");
    return new FlowKey(TestApi.S1, 0, 200, match);
  }

  @Test
  void shouldCommitRulesOfSeveralSwitchesInOneRequest() {
    Answer answer =
        api.send(
            "POST",
            "/api/v1/flows",
            """
            [{"dpid":"1","priority":7,"match":{"in_port":1},"actions":["output:2"]},
             {"dpid":"0000000000000002","priority":7,"match":{"in_port":1},"actions":[]}]
            """);

    assertThat(answer.status()).isEqualTo(200);
    assertThat(answer.body().path("rules").asInt()).isEqualTo(2);
    for (JsonNode commit : answer.body().path("commits")) {
      String index = commit.path("partition").asString() + ":" + commit.path("index").asString();
      assertThat(api.get("/api/v1/flows?minIndex=" + index).path("flows")).isNotEmpty();
    }
    assertThat(api.get("/api/v1/switches/1/flows").path("flows")).hasSize(1);
    assertThat(api.get("/api/v1/switches/2/flows").path("flows")).hasSize(1);
  }

  @Test
  void shouldCommitNothingIfOneOfSeveralRulesIsWrong() {
    Answer answer =
        api.send(
            "POST",
            "/api/v1/flows",
            """
            [{"dpid":"1","priority":7,"match":{"in_port":1},"actions":[]},
             {"dpid":"77","priority":7,"match":{"in_port":1},"actions":[]},
             {"priority":7,"match":{"in_port":1},"actions":[]}]
            """);

    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.body().path("errors").findValuesAsString("field"))
        .containsExactly("[1].dpid", "[2].dpid");
    assertThat(api.get("/api/v1/flows").path("flows")).isEmpty();
  }
}
