package io.vantage.server.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.seer.elector.Strategies;
import io.vantage.server.api.cluster.SeerApi;
import io.vantage.server.api.cluster.SeerApi.PlacementSummary;
import io.vantage.server.rest.TestApi.Answer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

class SeerApiTest {

  private TestApi api;

  @BeforeEach
  void startApi() {
    api = new TestApi();
    await().until(() -> status().path("partitions").size() == 2);
  }

  @AfterEach
  void stopApi() {
    api.close();
  }

  private JsonNode status() {
    return api.get("/api/v1/seer");
  }

  @Test
  void shouldShowTheElectorWhatItSeesAndWhatItDecides() {
    // A stalled test machine can make a replica appear silent, too.
    JsonNode status =
        await()
            .until(
                this::status,
                now ->
                    now.at("/replicas/0").has("silent")
                        && !now.at("/replicas/0/silent").asBoolean());
    assertThat(status.path("strategy").asString()).isEqualTo("native");
    assertThat(status.path("elector").asString()).isEqualTo("r1");
    assertThat(status.path("term").asLong()).isPositive();
    assertThat(status.path("strategies").toString()).contains("rtt-only").contains("off");
    JsonNode replica = status.path("replicas").get(0);
    assertThat(replica.path("id").asString()).isEqualTo("r1");
    assertThat(replica.path("cpu").asDouble()).isEqualTo(0.25);
    assertThat(replica.path("silent").asBoolean()).isFalse();
    JsonNode partition = status.path("partitions").get(0);
    assertThat(partition.path("id").asString()).isEqualTo("p1");
    assertThat(partition.path("leader").asString()).isEqualTo("r1");
    assertThat(partition.path("decision").path("kind").asString()).isEqualTo("stay");
    assertThat(partition.path("measuredMs").isNull()).isTrue();
  }

  @Test
  void shouldExplainAPartition() {
    JsonNode explanation = api.get("/api/v1/seer/partitions/p1");

    assertThat(explanation.path("decision").path("reason").asString()).contains("elected");
    assertThat(explanation.path("candidates").isArray()).isTrue();
    assertThat(explanation.path("moves").isArray()).isTrue();
  }

  @Test
  void shouldChangeTheStrategyForTheCluster() {
    Answer answer = api.send("PUT", "/api/v1/seer/strategy", "{\"strategy\":\"rtt-only\"}");

    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    assertThat(answer.body().path("partition").asString()).isEqualTo("system");
    await().until(() -> status().path("strategy").asString().equals("rtt-only"));
    assertThat(api.network.view().configuration()).containsEntry("seer.strategy", "rtt-only");
  }

  @Test
  void shouldSayThatItIsOff() {
    api.send("PUT", "/api/v1/seer/strategy", "{\"strategy\":\"off\"}");

    await().until(() -> status().path("strategy").asString().equals("off"));
    assertThat(status().path("elector").isNull()).isTrue();
    Answer answer = api.send("GET", "/api/v1/seer/partitions/p1", "");
    assertThat(answer.status()).isEqualTo(404);
    assertThat(answer.body().path("detail").asString()).contains("The strategy is off");
  }

  @Test
  void shouldAskTheElectorAndFallBackToItsOwnView() {
    ObjectNode fromR2 = (ObjectNode) status().deepCopy();
    fromR2.putRawValue(
        "partitions",
        new RawValue(
            """
            [{"id": "p2", "decision": {"kind": "stay", "reason": "r2 says so"}, "candidates": [], "moves": []}]\
            """));
    api.cluster.answer(
        new ReplicaId("r2"),
        "admin/seer",
        (from, request) -> CompletableFuture.completedFuture(fromR2.toString().getBytes(UTF_8)));
    api.cluster.lead(PartitionId.SYSTEM, Optional.of(new ReplicaId("r2")));

    PlacementSummary summary =
        api.of(SeerApi.class).explainPartition(PartitionId.data(2)).summary();
    assertThat(summary.id()).isEqualTo(PartitionId.data(2));
    assertThat(summary.decision().reason()).isEqualTo("r2 says so");

    api.cluster.lead(PartitionId.SYSTEM, Optional.of(new ReplicaId("r3")));

    assertThat(api.of(SeerApi.class).getSeerHistory().samples()).isNotEmpty();
    assertThat(status().path("answeredBy").asString()).isEqualTo("r1");
    assertThat(status().path("elector").isNull()).isTrue();
    assertThat(api.send("GET", "/api/v1/seer/partitions/p2", "").status()).isEqualTo(503);
  }

  @Test
  void shouldKnowEveryStrategy() {
    for (String name : Strategies.names()) {
      Answer answer = api.send("PUT", "/api/v1/seer/strategy", "{\"strategy\":\"" + name + "\"}");
      assertThat(answer.status()).as(name).isEqualTo(200);
      await().until(() -> status().path("strategy").asString().equals(name));
    }
  }
}
