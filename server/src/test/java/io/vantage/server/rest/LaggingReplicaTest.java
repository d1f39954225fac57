package io.vantage.server.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.server.rest.TestApi.Answer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A follower applies a change later than the leader commits it. Clients read an item right after
 * they have changed it, so the follower must not report success in between.
 */
class LaggingReplicaTest {
  private final TestApi api = new TestApi();

  @AfterEach
  void stop() {
    api.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          switches/1/meters/7 | {"unit": "kbps", "rate": 1000}
          switches/1/groups/7 | {"type": "all", "buckets": [{"actions": ["output:1"]}]}
          intents/pair        | {"type": "point-to-point", "ingress": ["1/1"], "egress": ["2/1"]}
          """)
  void shouldNotReportSuccessBeforeItShowsAChange(String item, String definition) {
    api.isLagging = true;

    Answer stored = api.send("PUT", "/api/v1/" + item, definition);
    Answer removed = api.send("DELETE", "/api/v1/" + item, "");

    for (Answer answer : new Answer[] {stored, removed}) {
      assertThat(answer.status()).as(answer.body().toString()).isEqualTo(504);
      assertThat(answer.body().path("detail").asString()).contains("is committed, but");
    }
  }

  @Test
  void shouldAnswerFrequentChangesAsSoonAsTheyAreCommitted() {
    api.isLagging = true;

    Answer value = api.send("PUT", "/api/v1/configuration/key", "{\"value\": \"1\"}");
    Answer rule = api.send("POST", "/api/v1/flows", "{\"dpid\": \"1\", \"actions\": []}");

    assertThat(value.status()).as(value.body().toString()).isEqualTo(200);
    assertThat(rule.status()).as(rule.body().toString()).isEqualTo(200);
  }
}
