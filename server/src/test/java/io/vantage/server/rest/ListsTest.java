package io.vantage.server.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.network.NetworkCommand.DisconnectSwitch;
import io.vantage.network.NetworkCommand.UpdateHost;
import io.vantage.server.rest.TestApi.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Filters, pages, single hosts and paths. */
class ListsTest {
  private static final String FLOWS = "/api/v1/flows";

  private static TestApi api;

  @BeforeAll
  static void startApi() {
    api = new TestApi();
    host("00:00:00:00:00:0b", 0, "10.0.0.2", new ConnectPoint(TestApi.S2, 2), 2_000);
    host("00:00:00:00:00:0c", 5, "10.0.0.3", new ConnectPoint(TestApi.S1, 1), 1_000);
    host("00:00:00:00:00:0c", 6, "10.0.0.4", new ConnectPoint(TestApi.S2, 2), 3_000);
    Answer answer =
        api.send(
            "POST",
            FLOWS,
            """
            [{"dpid":"1","priority":3,"actions":[],"owner":"a"},
             {"dpid":"1","priority":2,"actions":[],"owner":"b"},
             {"dpid":"1","table":4,"priority":1,"actions":[],"owner":"a"},
             {"dpid":"2","priority":5,"actions":[],"owner":"a"}]
            """);
    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    api.send("PUT", "/api/v1/switches/1/groups/1", "{\"type\":\"all\",\"owner\":\"a\"}");
    api.send("PUT", "/api/v1/switches/2/groups/2", "{\"type\":\"all\",\"owner\":\"b\"}");
    api.send("PUT", "/api/v1/switches/2/meters/3", "{\"unit\":\"kbps\",\"rate\":1}");
  }

  @AfterAll
  static void stopApi() {
    api.close();
  }

  private static void host(
      String mac, int vlan, String address, ConnectPoint place, long sinceMillis) {
    api.submit(
        new UpdateHost(
            new Host(
                MacAddress.parse(mac),
                vlan,
                Set.of(IpPrefix.parse(address).address()),
                place,
                sinceMillis)));
  }

  private static List<Integer> priorities(String query) {
    List<Integer> priorities = new ArrayList<>();
    api.get(FLOWS + query)
        .path("flows")
        .forEach(flow -> priorities.add(flow.path("priority").asInt()));
    return priorities;
  }

  @Test
  void shouldSelectRulesBySwitchOwnerTableAndState() {
    assertThat(priorities("")).containsExactly(3, 2, 1, 5);
    assertThat(priorities("?dpid=1")).containsExactly(3, 2, 1);
    assertThat(priorities("?owner=a")).containsExactly(3, 1, 5);
    assertThat(priorities("?table=4")).containsExactly(1);
    assertThat(priorities("?dpid=1&owner=a&table=0")).containsExactly(3);
    assertThat(priorities("?state=pending_add")).hasSize(4);
    assertThat(priorities("?state=FAILED")).isEmpty();
    assertThat(api.get("/api/v1/switches/1/flows?owner=b&table=0").path("total").asInt())
        .isEqualTo(1);
  }

  @Test
  void shouldShowPagesAndHowManyThereAre() {
    assertThat(priorities("?limit=2")).containsExactly(3, 2);
    assertThat(priorities("?limit=2&offset=2")).containsExactly(1, 5);
    assertThat(priorities("?offset=9")).isEmpty();
    assertThat(priorities("?owner=a&limit=1&offset=1")).containsExactly(1);
    assertThat(api.get(FLOWS + "?owner=a&limit=1").path("total").asInt()).isEqualTo(3);
    JsonNode switches = api.get("/api/v1/switches?limit=1&offset=1");
    assertThat(switches.path("switches").get(0).path("id").asString()).endsWith("2");
    assertThat(switches.path("total").asInt()).isEqualTo(2);
  }

  @Test
  void shouldSelectWhatIsAtASwitch() {
    assertThat(api.get("/api/v1/ports?dpid=2").path("total").asInt()).isEqualTo(2);
    assertThat(api.get("/api/v1/links?dpid=2").path("total").asInt()).isEqualTo(2);
    assertThat(api.get("/api/v1/switches/1/links").path("total").asInt()).isEqualTo(2);
    assertThat(api.get("/api/v1/hosts?dpid=2").path("total").asInt()).isEqualTo(2);
    assertThat(api.get("/api/v1/switches/1/hosts").path("hosts").findValuesAsString("mac"))
        .containsExactly("00:00:00:00:00:0a", "00:00:00:00:00:0c");
    assertThat(api.get("/api/v1/groups?dpid=1").path("total").asInt()).isEqualTo(1);
    assertThat(api.get("/api/v1/groups?owner=b").path("groups").get(0).path("id").asInt())
        .isEqualTo(2);
    assertThat(api.get("/api/v1/meters?dpid=1").path("total").asInt()).isZero();
    assertThat(api.get("/api/v1/meters?state=PENDING_ADD").path("total").asInt()).isEqualTo(1);
  }

  @Test
  void shouldShowAHost() {
    String twice = "/api/v1/hosts/00:00:00:00:00:0c";

    JsonNode host = api.get("/api/v1/hosts/00:00:00:00:00:0B");
    assertThat(host.path("addresses").get(0).asString()).isEqualTo("10.0.0.2");
    assertThat(api.get(twice + "?vlan=6").path("addresses").get(0).asString())
        .isEqualTo("10.0.0.4");
    Answer open = api.send("GET", twice, "");
    assertThat(open.status()).isEqualTo(400);
    assertThat(open.body().toString()).contains("vlan").contains("Known: VLAN 5, VLAN 6");
    Answer none = api.send("GET", twice + "?vlan=7", "");
    assertThat(none.status()).isEqualTo(404);
    assertThat(none.body().path("detail").asString()).contains("00:00:00:00:00:0c on VLAN 5");
  }

  @Test
  void shouldFindPathsBetweenHostsAndSwitches() {
    JsonNode path = api.get("/api/v1/paths?from=00:00:00:00:00:0a&to=10.0.0.2");

    assertThat(path.path("hops").asInt()).isEqualTo(1);
    assertThat(path.path("from").path("host").asString()).isEqualTo("00:00:00:00:00:0a");
    assertThat(path.path("from").path("port").asInt()).isEqualTo(1);
    assertThat(path.path("to").path("host").asString()).isEqualTo("00:00:00:00:00:0b");
    assertThat(path.path("links").get(0).path("from").path("port").asInt()).isEqualTo(2);
    assertThat(path.path("links").get(0).path("to").path("dpid").asString()).endsWith("2");
    assertThat(api.get("/api/v1/paths?from=0x2&to=1").path("hops").asInt()).isEqualTo(1);
    assertThat(api.get("/api/v1/paths?from=of:0000000000000001&to=1").path("links")).isEmpty();
    assertThat(api.get("/api/v1/paths?from=1&to=00:00:00:00:00:0c").at("/to/dpid").asString())
        .as("where it was learned last")
        .endsWith("2");
  }

  @Test
  void shouldSayWhyThereIsNoPath() {
    assertThat(detail("from=1&to=10.0.0.99")).contains("to: no host 10.0.0.99. Known: 127.0.0.1");
    assertThat(detail("from=1&to=::1")).contains("to: no host ::1");
    assertThat(detail("from=9&to=1")).contains("no switch 0000000000000009");

    TestApi split = new TestApi();
    try (split) {
      split.submit(new DisconnectSwitch(TestApi.S2));
      Answer answer = split.send("GET", "/api/v1/paths?from=1&to=2", "");
      assertThat(answer.status()).isEqualTo(404);
      assertThat(answer.body().path("detail").asString())
          .contains("no path over connected switches from switch 0000000000000001");
    }
  }

  private static String detail(String query) {
    Answer answer = api.send("GET", "/api/v1/paths?" + query, "");
    assertThat(answer.status()).as(answer.toString()).isEqualTo(404);
    return answer.body().path("detail").asString();
  }
}
