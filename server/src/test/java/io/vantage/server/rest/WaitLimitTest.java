package io.vantage.server.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.cluster.PartitionId;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkCommand.AddFlows;
import io.vantage.server.http.Router;
import io.vantage.server.rest.TestApi.Answer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WaitLimitTest {
  private static final int REQUESTS = Router.MAX_SLOW + 30;

  private final TestApi api = new TestApi();
  private final ExecutorService clients = Executors.newCachedThreadPool();
  private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();

  @AfterEach
  void stop() {
    clients.shutdownNow();
    api.close();
  }

  /** The trace does not say that it waits, so only the limit for all reads can stop it. */
  @Tag("slow")
  @Test
  void shouldStayHealthyWhileMoreTracesHangThanThereAreThreads() {
    api.silent.set(true);
    for (int i = 0; i < 120; i++) {
      clients.execute(
          () -> answers.add(api.send("GET", "/api/v1/switches/1/trace?packet=in_port=1", "")));
    }
    await().until(() -> api.silentRequests.get() > Router.MAX_READING);

    assertThat(api.send("GET", "/health", "").status()).isEqualTo(200);
    assertThat(api.send("DELETE", "/api/v1/flows?owner=nobody", "").status()).isNotEqualTo(503);
    assertThat(api.silentRequests).hasValueLessThan(2 * Router.MAX_READING);
  }

  @Test
  void shouldStayHealthyWhileManyReadsWait() {
    long next = api.cluster.partition(PartitionId.data(1)).appliedIndex() + 1;
    String late = "/api/v1/switches?timeoutMs=60000&minIndex=p1:" + next;
    for (int i = 0; i < REQUESTS; i++) {
      clients.execute(() -> answers.add(api.send("GET", late, "")));
    }

    await().until(() -> answers.size() == 30);
    assertThat(api.send("GET", "/health", "").status()).isEqualTo(200);
    assertThat(api.send("DELETE", "/api/v1/flows?owner=nobody", "").status()).isNotEqualTo(503);
    assertThat(answers).extracting(Answer::status).containsOnly(503);
    assertThat(List.copyOf(answers).get(0).body().path("detail").asString()).contains("waiting");

    api.submit(new AddFlows(TestApi.S1, List.of(FlowRule.on(TestApi.S1).table(0).build())));
    await().until(() -> answers.size() == REQUESTS);
    assertThat(answers).filteredOn(a -> a.status() == 200).hasSize(Router.MAX_SLOW);
    for (int i = 0; i <= Router.MAX_WAITING; i++) {
      api.get("/api/v1/switches?minIndex=p1:0");
    }
  }
}
