package io.vantage.server.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.network.NetworkCommand.SetConfiguration;
import io.vantage.server.rest.TestApi.Answer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests entity tags and If-Match, which prevent lost updates. */
class ConditionalRequestsTest {
  private static final String GROUP = "/api/v1/switches/1/groups/7";
  private static final String METER = "/api/v1/switches/1/meters/3";
  private static final String VALUE = "/api/v1/configuration/site.mode";

  private TestApi api;

  @BeforeEach
  void startApi() {
    api = new TestApi();
    put(GROUP, "{\"type\":\"all\",\"owner\":\"first\"}", Map.of());
    put(METER, "{\"unit\":\"kbps\",\"rate\":1}", Map.of());
    put(VALUE, "{\"value\":\"first\"}", Map.of());
  }

  @AfterEach
  void stopApi() {
    api.close();
  }

  private Answer put(String path, String body, Map<String, String> headers) {
    return api.send("PUT", path, body, headers);
  }

  private String tag(String path) {
    return api.send("GET", path, "").etag().orElseThrow();
  }

  private static Map<String, String> ifMatch(String tag) {
    return Map.of("If-Match", tag);
  }

  private static String body(String path, int value) {
    return switch (path) {
      case GROUP -> "{\"type\":\"all\",\"buckets\":[{\"actions\":\"set_queue:" + value + "\"}]}";
      case METER -> "{\"unit\":\"kbps\",\"rate\":" + value + "}";
      default -> "{\"value\":\"" + value + "\"}";
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {GROUP, METER, VALUE})
  void shouldChangeOnlyWhatWasSeen(String path) {
    String seen = tag(path);

    Answer changed = put(path, body(path, 2222), ifMatch(seen));
    assertThat(changed.status()).as(changed.toString()).isEqualTo(200);
    assertThat(tag(path)).isNotEqualTo(seen);

    Answer late = put(path, body(path, 3333), ifMatch(seen));
    assertThat(late.status()).as(late.toString()).isEqualTo(412);
    assertThat(late.type()).isEqualTo("application/problem+json");
    assertThat(api.send("DELETE", path, "", ifMatch(seen)).status()).isEqualTo(412);
    assertThat(api.get(path).toString()).contains("2222");

    assertThat(api.send("DELETE", path, "", ifMatch(tag(path))).status()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {GROUP, METER, VALUE})
  void shouldTakeAnyTagForWhatExistsOnly(String path) {
    assertThat(put(path, body(path, 2222), ifMatch("*")).status()).isEqualTo(200);

    String other = path.replace("/7", "/8").replace("/3", "/4").replace("mode", "other");
    assertThat(put(other, body(path, 4444), ifMatch("*")).status()).isEqualTo(412);
    assertThat(api.send("GET", other, "").status()).isEqualTo(404);
  }

  @ParameterizedTest
  @ValueSource(strings = {"7", "W/\"7\"", "\"1\", \"2\"", "\"1", ""})
  void shouldRefuseWhatIsNoTag(String tag) {
    Answer answer = put(GROUP, "{\"type\":\"all\"}", ifMatch(tag));

    assertThat(answer.status()).as(answer.toString()).isEqualTo(400);
    assertThat(answer.body().path("errors").findValuesAsString("field"))
        .containsExactly("If-Match");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"0\"", "\"-1\"", "\"00\"", "\"x\"", "\"99999999999999999999\""})
  void shouldNotMatchTagsThatWereNeverGiven(String tag) {
    assertThat(put(GROUP, "{\"type\":\"all\"}", ifMatch(tag)).status()).isEqualTo(412);
  }

  @Test
  void shouldLetOneOfManyWritersWinThatHaveSeenTheSame() {
    String seen = tag(GROUP);

    List<Integer> statuses =
        IntStream.range(0, 20)
            .mapToObj(n ->
                CompletableFuture.supplyAsync(
                    () -> put(GROUP, body(GROUP, n), ifMatch(seen)).status()))
            .toList()
            .stream()
            .map(CompletableFuture::join)
            .toList();

    assertThat(Collections.frequency(statuses, 200)).isEqualTo(1);
    assertThat(Collections.frequency(statuses, 412)).isEqualTo(19);
  }

  @Test
  void shouldKeepATagWhenItsSwitchIsMoved() {
    String seen = tag(GROUP);
    put("/api/v1/switches/1/partition", "{\"partition\":\"p2\"}", Map.of());

    assertThat(tag(GROUP)).isEqualTo(seen);
    assertThat(put(GROUP, body(GROUP, 2222), ifMatch(seen)).status()).isEqualTo(200);
    assertThat(put(GROUP, body(GROUP, 3333), ifMatch(seen)).status()).isEqualTo(412);
  }

  @Test
  void shouldKeepToItselfWhatTheClusterKeepsForItself() {
    String hidden = "/api/v1/configuration/" + TestApi.HIDDEN_KEY;
    api.submit(new SetConfiguration(TestApi.HIDDEN_KEY, "s3cret"));

    assertThat(api.get("/api/v1/configuration").toString()).doesNotContain("s3cret");
    assertThat(api.send("GET", hidden, "").status()).isEqualTo(404);
    Answer answer = put(hidden, "{\"value\":\"known\"}", Map.of());
    assertThat(answer.status()).isEqualTo(409);
    assertThat(answer.body().path("detail").asString()).contains("cluster.secret is internal");
    assertThat(api.send("DELETE", hidden, "").status()).isEqualTo(409);
    assertThat(api.network.view().configuration()).containsEntry(TestApi.HIDDEN_KEY, "s3cret");
  }

  @Test
  void shouldShowSetAndRemoveConfiguration() {
    assertThat(api.get(VALUE).path("value").asString()).isEqualTo("first");
    assertThat(api.get("/api/v1/configuration").path("configuration").findValuesAsString("key"))
        .containsExactly("site.mode");
    assertThat(api.send("DELETE", VALUE, "").status()).isEqualTo(200);
    assertThat(api.send("DELETE", VALUE, "").status()).isEqualTo(404);

    Answer answer = put("/api/v1/configuration/seer.strategy", "{\"value\":\"off\"}", Map.of());
    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    await().until(() -> api.get("/api/v1/seer").path("strategy").asString().equals("off"));
    Answer wrong = put("/api/v1/configuration/seer.strategy", "{\"value\":\"of\"}", Map.of());
    assertThat(wrong.status()).isEqualTo(400);
    assertThat(wrong.body().toString()).contains("Did you mean off?");
  }
}
