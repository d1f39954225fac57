package io.vantage.server.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.server.rest.TestApi.Answer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A replica that has lost its state, or whose disk hangs, says so instead of serving old values.
 */
class ReplicaFaultTest {
  private static final String FAULT = "its snapshot is damaged";

  private final TestApi api = new TestApi();

  @BeforeEach
  void fail() {
    api.cluster.fail(PartitionId.data(1), FAULT);
    api.health(FAULT);
  }

  @AfterEach
  void stop() {
    api.close();
  }

  @Test
  void shouldRefuseReadsOfTheState() {
    for (String path : new String[] {"flows", "configuration", "apps/a/maps/m/entries"}) {
      Answer answer = api.send("GET", "/api/v1/" + path, "");

      assertThat(answer.status()).as(path).isEqualTo(503);
      assertThat(answer.body().path("detail").asString()).contains("may lack confirmed", FAULT);
    }
  }

  @Test
  void shouldStillShowTheCause() {
    for (String path : new String[] {"alarms", "partitions"}) {
      Answer answer = api.send("GET", "/api/v1/" + path, "");

      assertThat(answer.status()).as(path).isEqualTo(200);
      assertThat(answer.body().toString()).contains(FAULT);
    }
  }
}
