package io.vantage.server.rest;

import static io.vantage.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.server.api.Json;
import io.vantage.server.api.network.CounterApi.CountersResponse;
import io.vantage.server.api.network.CounterCsv;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Switch 1 receives 1 MB at port 1 between two reads; switch 2 never answers. */
class CountersApiTest {
  private static final TestApi API = new TestApi();

  @AfterAll
  static void stop() {
    API.close();
  }

  @Test
  void shouldReturnPortsAndLinksAndNameSilentSwitches() {
    JsonNode all = API.get("/api/v1/counters");

    assertThat(all.path("counters").findValuesAsString("name")).containsExactly("eth1", "eth2");
    assertThat(all.at("/counters/0").has("peer")).isFalse();
    assertThat(all.at("/counters/0").has("sentBitsPerSecond")).isFalse();
    assertThat(all.at("/counters/1/peer"))
        .hasToString("{\"dpid\":\"0000000000000002\",\"port\":1}");
    assertThat(all.path("missing")).hasToString("[\"0000000000000002\"]");
  }

  @Test
  void shouldExportCsv() throws IOException {
    assertThat(API.get("/api/v1/counters.csv").asString())
        .startsWith("time,dpid,port,name,speedKbps,peerDpid,peerPort,receivedPackets,")
        .endsWith("Z,0000000000000001,2,eth2,10000000,0000000000000002,1,0,0,,,0,0,,,,\n")
        .hasLineCount(3);

    String odd =
        """
        {"time": "2026-01-31T12:00:00Z", "missing": [], "counters": [
          {"dpid": "1", "port": 1, "speedKbps": 0, "name": "a,\\"b", "sentBitsPerSecond": 1.25e9}]}\
        """;
    assertThat(CounterCsv.lines(Json.read(odd.getBytes(UTF_8), CountersResponse.class)))
        .contains(",\"a,\"\"b\",")
        .endsWith(",1250000000\n");
  }

  @Test
  void shouldStreamRatesToALimitedNumberOfSubscribers() throws IOException {
    List<HttpURLConnection> streams = new ArrayList<>();
    while (streams.size() < CounterResource.MAX_STREAMS) {
      streams.add(follow());
      assertThat(streams.get(streams.size() - 1).getResponseCode()).isEqualTo(200);
    }
    assertThat(follow().getResponseCode()).isEqualTo(503);

    var text = new InputStreamReader(streams.get(0).getInputStream(), StandardCharsets.UTF_8);
    List<String> lines = new BufferedReader(text).lines().limit(5).toList();
    assertThat(lines.get(0)).isEqualTo("event: counters");
    assertThat(lines.get(1)).contains("receivedBytes").doesNotContain("PerSecond");
    JsonNode second = new JsonMapper().readTree(lines.get(4).substring("data: ".length()));
    assertThat(second.at("/counters/0/receivedBitsPerSecond").asDouble()).isPositive();

    streams.forEach(HttpURLConnection::disconnect);
    await().until(() -> follow().getResponseCode() == 200);
  }

  private static HttpURLConnection follow() throws IOException {
    URI uri = URI.create(API.url() + "/api/v1/counters/stream");
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
    connection.setReadTimeout(TIMEOUT_MILLIS);
    connection.setRequestProperty("Authorization", API.authorization());
    return connection;
  }
}
