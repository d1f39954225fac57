package io.vantage.testbed.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.vantage.model.DatapathId;
import io.vantage.server.api.Json;
import io.vantage.server.api.rules.FlowApi.FlowChangeResponse;
import io.vantage.server.client.ApiClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CommandLoadTest {
  private static final List<DatapathId> SWITCHES = List.of(new DatapathId(1), new DatapathId(2));

  private final AtomicLong heldSince = new AtomicLong();
  private final CountDownLatch over = new CountDownLatch(1);

  /** Holds the first command for the second switch, and acknowledges all others at once. */
  private void acknowledge(HttpExchange exchange) throws IOException {
    String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    boolean isOut = body.contains(SWITCHES.get(1).toString());
    if (isOut && heldSince.compareAndSet(0, System.nanoTime())) {
      try {
        assertThat(over.await(1, TimeUnit.MINUTES)).isTrue();
      } catch (InterruptedException e) {
        throw new IOException(e);
      }
    }
    byte[] answer =
        Json.write(
            new FlowChangeResponse(
                Optional.empty(),
                Optional.empty(),
                1,
                Optional.empty(),
                List.of(),
                Optional.empty(),
                List.of()));
    exchange.sendResponseHeaders(200, answer.length);
    exchange.getResponseBody().write(answer);
    exchange.close();
  }

  @Test
  void shouldMeasureTheOutageOfOneSwitchWhileOthersAreServed() throws IOException {
    ExecutorService threads = Executors.newCachedThreadPool();
    HttpServer replica =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    replica.setExecutor(threads);
    replica.createContext("/", this::acknowledge);
    replica.start();
    String url = "http://127.0.0.1:" + replica.getAddress().getPort();
    ApiClient client = new ApiClient(List.of(url), Duration.ofMinutes(1));
    try (CommandLoad load = new CommandLoad(List.of(client), SWITCHES, 2, Duration.ofMillis(1))) {
      await().until(() -> heldSince.get() != 0);
      int before = load.acknowledgedCount();
      await().until(() -> load.acknowledgedCount() > before + 100);
      double outageMillis = (System.nanoTime() - heldSince.get()) / 1e6;

      assertThat(load.takeLongestGapMillis()).isGreaterThanOrEqualTo(outageMillis);
      over.countDown();
    } finally {
      replica.stop(0);
      threads.shutdownNow();
    }
  }
}
