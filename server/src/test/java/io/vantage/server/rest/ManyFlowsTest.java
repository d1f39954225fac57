package io.vantage.server.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.server.rest.TestApi.Answer;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rules of several switches in one request. */
class ManyFlowsTest {
  private static final String FLOWS = "/api/v1/flows";
  private static final String TWO =
      """
      [{"dpid":"1","priority":7,"actions":["output:2"],"owner":"me"},
       {"dpid":"2","priority":7,"actions":[],"owner":"you"}]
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

  private static String rules(int count) {
    return IntStream.range(0, count)
        .mapToObj(n ->
            "{\"dpid\":\"%d\",\"priority\":%d,\"actions\":\"output:1\"}".formatted(1 + n % 2, n))
        .collect(Collectors.joining(",", "[", "]"));
  }

  private static FlowKey key(DatapathId dpid) {
    return new FlowKey(dpid, 0, 7, Match.ANY);
  }

  @Test
  void shouldWaitUntilAThousandRulesAreAdded() {
    api.confirmAll();

    Answer answer = api.send("POST", FLOWS + "?wait=ADDED&timeoutMs=50000", rules(1000));

    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    assertThat(answer.body().path("rules").asInt()).isEqualTo(1000);
    assertThat(answer.body().path("state").asString()).isEqualTo("ADDED");
    assertThat(api.get(FLOWS + "?state=ADDED&limit=1").path("total").asInt()).isEqualTo(1000);
  }

  @Test
  void shouldSayWhatIsMissingAtTheDeadline() {
    api.send("POST", FLOWS, TWO);
    api.report(key(TestApi.S1), FlowState.ADDED, "");

    Answer answer = api.send("POST", FLOWS + "?wait=ADDED&timeoutMs=500", TWO);

    assertThat(answer.status()).isEqualTo(504);
    assertThat(answer.body().path("detail").asString())
        .isEqualTo(
            "committed, but not confirmed by switch 0000000000000002 within 500 ms. 1 of 2 rules"
                + " are missing");
  }

  @Test
  void shouldTellTheReasonOfTheSwitchThatRefuses() {
    CompletableFuture<Answer> answer =
        CompletableFuture.supplyAsync(() -> api.send("POST", FLOWS + "?wait=added", TWO));
    await().until(() -> api.network.view().flow(key(TestApi.S2)).isPresent());
    api.report(key(TestApi.S2), FlowState.FAILED, "TABLE_FULL");

    assertThat(answer.join().status()).isEqualTo(409);
    assertThat(answer.join().body().path("detail").asString())
        .contains("switch 0000000000000002 refused")
        .contains("TABLE_FULL");
  }

  @Test
  void shouldRemoveRulesOfSeveralSwitches() {
    api.send("POST", FLOWS, TWO);

    Answer answer =
        api.send("DELETE", FLOWS, "[{\"dpid\":\"1\",\"priority\":7},{\"dpid\":2,\"priority\":7}]");

    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    assertThat(answer.body().path("rules").asInt()).isEqualTo(2);
    assertThat(answer.body().path("commits")).hasSize(2);
    assertThat(api.get(FLOWS + "?state=PENDING_REMOVE").path("total").asInt()).isEqualTo(2);
  }

  @Test
  void shouldRemoveNothingIfOneOfThemDoesNotExist() {
    api.send("POST", FLOWS, TWO);

    Answer answer =
        api.send(
            "DELETE", FLOWS, "[{\"dpid\":\"1\",\"priority\":7},{\"dpid\":\"2\",\"priority\":8}]");

    assertThat(answer.status()).isEqualTo(404);
    assertThat(answer.body().path("detail").asString()).contains("0000000000000002 has no rule");
    assertThat(api.get(FLOWS + "?state=PENDING_REMOVE").path("total").asInt()).isZero();
  }

  @Test
  void shouldRemoveTheRulesOfAnOwner() {
    api.send("POST", FLOWS, TWO);

    Answer answer = api.send("DELETE", FLOWS + "?owner=me", "");

    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    assertThat(answer.body().path("rules").asInt()).isEqualTo(1);
    assertThat(api.get(FLOWS + "?state=PENDING_REMOVE").path("flows").findValuesAsString("owner"))
        .containsExactly("me");
    Answer again = api.send("DELETE", FLOWS + "?owner=me", "");
    assertThat(again.body().path("rules").asInt()).isZero();
    assertThat(again.body().path("commits")).isEmpty();
  }
}
