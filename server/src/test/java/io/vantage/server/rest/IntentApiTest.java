package io.vantage.server.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.IntentCodec;
import io.vantage.apps.intent.IntentStatus;
import io.vantage.apps.intent.IntentStatus.Route;
import io.vantage.apps.intent.IntentStatus.State;
import io.vantage.apps.intent.Intents;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkCommand.UpdateHost;
import io.vantage.network.StateKey;
import io.vantage.path.Path;
import io.vantage.server.rest.TestApi.Answer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class IntentApiTest {
  private static final String PAIR =
      "{\"type\":\"host-to-host\",\"a\":\"00:00:00:00:00:0a\",\"b\":\"00:00:00:00:00:0b\"}";

  private final TestApi api = new TestApi();

  @AfterEach
  void close() {
    api.close();
  }

  private JsonNode put(String id, String body) {
    Answer answer = api.send("PUT", "/api/v1/intents/" + id, body);
    assertThat(answer.status()).as("%s", answer).isEqualTo(200);
    return answer.body();
  }

  @Test
  void shouldStoreAnIntentOnceHoweverOftenItIsSent() {
    JsonNode first = put("web", PAIR);
    assertThat(first.path("state").asString()).isEqualTo("INSTALLING");
    assertThat(first.path("reason").asString()).startsWith("app intents is not running");
    long applied = applied();

    assertThat(put("web", PAIR)).isEqualTo(first);
    assertThat(applied()).as("nothing was committed").isEqualTo(applied);

    JsonNode changed = put("web", PAIR.replace("0b", "0c"));
    assertThat(changed.path("number")).isEqualTo(first.path("number"));
    assertThat(changed.path("b").asString()).isEqualTo("00:00:00:00:00:0c");
    assertThat(put("mail", PAIR).path("number")).isNotEqualTo(first.path("number"));
    assertThat(api.get("/api/v1/intents").path("total").asInt()).isEqualTo(2);
  }

  @Test
  void shouldKnowAHostByItsIpAddress() {
    JsonNode stored =
        put("web", "{\"type\":\"host-to-host\",\"a\":\"127.0.0.1\",\"b\":\"00:00:00:00:00:0b\"}");
    assertThat(stored.path("a").asString()).isEqualTo("00:00:00:00:00:0a");
    assertThat(stored.path("vlan").asInt()).isZero();
  }

  @Test
  void shouldNotConnectHostsOfDifferentVlans() {
    api.submit(
        new UpdateHost(
            new Host(
                MacAddress.parse("00:00:00:00:00:0c"),
                5,
                Set.of(IpPrefix.parse("10.0.0.3").address()),
                new ConnectPoint(TestApi.S2, 2),
                1_000)));
    String hosts = "{\"type\":\"host-to-host\",\"a\":\"127.0.0.1\",\"b\":\"10.0.0.3\"}";

    Answer answer = api.send("PUT", "/api/v1/intents/one", hosts);

    assertThat(answer.status()).as("%s", answer).isEqualTo(400);
    assertThat(answer.body().at("/errors/0/field").asString()).isEqualTo("b");
    assertThat(answer.body().at("/errors/0/rule").asString()).contains("VLAN 0");
  }

  private long applied() {
    return api.cluster.partitions().values().stream().mapToLong(log -> log.appliedIndex()).sum();
  }

  @Test
  void shouldNameAnIntentByItsNumberIfNobodyElseDoes() {
    Answer answer = api.send("POST", "/api/v1/intents", PAIR);

    String id = answer.body().path("id").asString();
    assertThat(id).isEqualTo(answer.body().path("number").asString());
    assertThat(api.get("/api/v1/intents/" + id)).isEqualTo(answer.body());
  }

  @Test
  void shouldLeaveAnIntentAloneThatIsCalledByTheNumberOfANewOne() {
    JsonNode mine = put("2", PAIR); // it has number 1

    Answer other = api.send("POST", "/api/v1/intents", PAIR.replace("0b", "0c"));

    assertThat(other.status()).as("%s", other).isEqualTo(200);
    assertThat(api.get("/api/v1/intents/2")).isEqualTo(mine);
    assertThat(api.get("/api/v1/intents").path("total").asInt()).isEqualTo(2);
  }

  @Test
  void shouldTakeAnotherNumberIfAClientUsesItForAnIntentAtThatMoment() {
    api.beforeSubmit =
        command -> {
          if (command instanceof PutState) {
            api.beforeSubmit = later -> {};
            put("1", PAIR);
          }
        };

    Answer added = api.send("POST", "/api/v1/intents", PAIR.replace("0b", "0c"));

    assertThat(added.status()).as("%s", added).isEqualTo(200);
    assertThat(added.body().path("id").asString()).isEqualTo("3");
    assertThat(api.get("/api/v1/intents/1").path("b").asString()).isEqualTo("00:00:00:00:00:0b");
  }

  @Test
  void shouldShowAnIntentThatIsStoredWithAnUnknownField() {
    JsonNode before = put("web", PAIR);

    store("web", "{\"colour\":\"red\"," + stored("web").substring(1));

    assertThat(api.get("/api/v1/intents").path("total").asInt()).isEqualTo(1);
    assertThat(api.get("/api/v1/intents/web")).isEqualTo(before);
  }

  @Test
  void shouldShowAnUnreadableIntentAsFailedAndRefuseToExportIt() {
    put("web", PAIR);
    put("mail", PAIR);

    store("web", "{\"number\":1,\"type\":\"tunnel\"}");

    assertThat(api.get("/api/v1/intents").path("total").asInt()).isEqualTo(2);
    JsonNode shown = api.get("/api/v1/intents/web");
    assertThat(shown.path("state").asString()).isEqualTo("FAILED");
    assertThat(shown.path("reason").asString()).contains("tunnel").endsWith("replace or delete it");
    Answer export = api.send("GET", "/api/v1/export", "");
    assertThat(export.status()).isEqualTo(409);
    assertThat(export.body().path("detail").asString()).contains("intent web", "tunnel");
    assertThat(api.send("DELETE", "/api/v1/intents/web", "").status()).isEqualTo(200);
    put("web", PAIR);
  }

  private String stored(String id) {
    return api.view.state(keyOf(id)).orElseThrow().value();
  }

  private void store(String id, String text) {
    api.submit(
        new PutState(api.view.partitionOf(keyOf(id)), keyOf(id), text, PutState.ANY_VERSION));
  }

  private static StateKey keyOf(String id) {
    return new StateKey(Intent.OWNER, StateKey.ofMap(Intents.MAP), id);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'type':'host-to-host','a':'0:0:0:0:0:1','b':'0:0:0:0:0:2','vlan':7,'protect':true}",
        "{'type':'point-to-point','ingress':['1/1'],'egress':['2/local'],'match':'tcp,tcp_dst=80',"
            + "'avoidSwitches':[3,'4'],'bandwidthMbps':5,'maxLatencyMillis':0.1}",
        "{'type':'multi-point','ingress':['1/1','1/2'],'egress':['2/1'],'avoidLinks':"
            + "[{'from':{'dpid':'1','port':3},'to':{'dpid':'2','port':3}}]}"
      })
  void shouldTakeBackWhatItShows(String body) {
    JsonNode shown = put("one", body.replace('\'', '"'));

    assertThat(put("one", shown.toString())).isEqualTo(shown);
    ((ObjectNode) shown).remove(List.of("id", "number"));
    ObjectNode again = (ObjectNode) put("other", shown.toString());
    again.remove(List.of("id", "number"));
    assertThat(again).isEqualTo(shown);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{} | type | is missing",
        "{'type':'tunnel'} | type | must be one of host-to-host, point-to-point, multi-point",
        "{'type':'host-to-host','b':'0:0:0:0:0:1'} | a | is missing",
        "{'type':'host-to-host','a':'x','b':'0:0:0:0:0:1'} | a | no host is named",
        "{'type':'host-to-host','a':'0:0:0:0:0:1','b':'10.9.9.9'} | b | no host has the address",
        "{'type':'host-to-host','a':'0:0:0:0:0:1','b':'0:0:0:0:0:1'} | b | differ from the first host",
        "{'type':'host-to-host','a':'0:0:0:0:0:1','b':'0:0:0:0:0:2','ingress':[]} | ingress | not"
            + " allowed in an intent",
        "{'type':'point-to-point','ingress':['1/1'],'egress':['1/1']} | egress | differ from the ingress port",
        "{'type':'point-to-point','ingress':['1/1','1/2'],'egress':['2/1']} | ingress | 1 to 1",
        "{'type':'point-to-point','ingress':['1/1'],'egress':['2']} | egress[0] | SWITCH/PORT",
        "{'type':'point-to-point','ingress':['1/1'],'egress':['2/1'],'match':'in_port=1'} | match |"
            + " in_port",
        "{'type':'point-to-point','ingress':['1/1'],'egress':['2/1'],'a':'0:0:0:0:0:1'} | a | not allowed in"
            + " an intent",
        "{'type':'multi-point','ingress':['1/1'],'egress':['2/1'],'protect':true} | protect | must"
            + " be false",
        "{'type':'multi-point','ingress':['1/1','1/2'],'egress':['2/1','2/2']} | egress | must be a"
            + " single port",
        "{'type':'multi-point','ingress':['1/1'],'egress':['1/1','2/2']} | egress | must not"
            + " contain an ingress port",
        "{'type':'multi-point','ingress':['1/1'],'egress':['2/1'],'bandwidthMbps':-1} |"
            + " bandwidthMbps | from 0",
        "{'type':'multi-point','ingress':['1/1'],'egress':['2/1'],'avoidSwitches':['x']} |"
            + " avoidSwitches[0] | 'x'",
        "{'type':'multi-point','ingress':['1/1'],'egres':['2/1']} | egres | Did you mean egress?"
      })
  void shouldNameTheFieldThatBreaksARule(String body, String field, String rule) {
    Answer answer = api.send("PUT", "/api/v1/intents/one", body.replace('\'', '"'));

    assertThat(answer.status()).isEqualTo(400);
    JsonNode error = answer.body().path("errors").path(0);
    assertThat(error.path("field").asString()).isEqualTo(field);
    assertThat(error.path("rule").asString()).contains(rule);
    assertThat(api.get("/api/v1/intents").path("total").asInt()).isZero();
  }

  @Test
  void shouldReadBackWhatHasBeenTold() throws Exception {
    ConnectPoint from = new ConnectPoint(TestApi.S1, 1);
    ConnectPoint to = new ConnectPoint(TestApi.S2, 2);
    Link link = new Link(new ConnectPoint(TestApi.S1, 2), new ConnectPoint(TestApi.S2, 1));
    Link other = new Link(new ConnectPoint(TestApi.S1, 3), new ConnectPoint(TestApi.S2, 3));
    Path path = new Path(from, to, List.of(link));
    IntentStatus status =
        new IntentStatus(
            State.INSTALLED,
            "a \"reason\"",
            7,
            List.of(
                new Route(path, Optional.of(new Path(from, to, List.of(other))), ""),
                new Route(path.reversed(), Optional.empty(), "no two paths")));

    String text = IntentCodec.encode(status);

    assertThat(IntentCodec.decodeStatus(text)).contains(status);
    assertThat(new JsonMapper().readTree(text).path("paths")).hasSize(2);
  }
}
