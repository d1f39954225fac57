package io.vantage.server.rest;

import static io.vantage.Timeouts.TIMEOUT;
import static io.vantage.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkCommand.AddFlows;
import io.vantage.server.events.Subscribers;
import io.vantage.server.rest.TestApi.Answer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventLimitsTest {
  private static final int SUBSCRIBERS = 100;
  private static final int KEPT = 3_000;
  private static final int ROUND = 1_500;

  /** In all, 17 MB: of these, Linux buffers 4 for a subscriber that reads nothing. */
  private static final int ROUNDS = 6;

  private static final int PART = 50;

  private final TestApi api = apiWithStallLimit(TIMEOUT);
  private final List<EventTap> taps = new ArrayList<>();

  @AfterEach
  void stop() {
    taps.forEach(EventTap::close);
    api.close();
  }

  @Test
  void shouldServeMoreSubscribersThanItHasThreadsAndNoMoreThanAllowed() {
    for (int i = 0; i < SUBSCRIBERS; i++) {
      taps.add(EventTap.open(api.url(), "", ""));
    }

    assertThat(api.send("GET", "/health", "").status()).isEqualTo(200);
    api.submit(new AddFlows(TestApi.S1, List.of(FlowRule.on(TestApi.S1).table(0).build())));
    taps.forEach(tap -> tap.await(1));
    Answer refused = api.send("GET", "/api/v1/events", "");
    assertThat(refused.status()).isEqualTo(503);
    assertThat(refused.type()).isEqualTo("application/problem+json");
    assertThat(refused.body().path("detail").asString()).contains("100 subscribers");

    taps.get(0).close();
    await().until(() -> api.subscribers() == SUBSCRIBERS - 1);
    taps.add(EventTap.open(api.url(), "", ""));
  }

  @Test
  void shouldNoticeThatSubscribersHaveLeftWhenOthersCome() throws IOException {
    var limits = new Subscribers.Limits(4, KEPT, Duration.ofHours(1), Duration.ofHours(2));
    try (TestApi idle = new TestApi(KEPT, limits)) {
      for (int i = 0; i < 3 * limits.subscribers(); i++) {
        try (Socket brief = subscribeWithoutReading(idle)) {
          assertThat(brief.getInputStream().readNBytes(12))
              .asString(StandardCharsets.US_ASCII)
              .isEqualTo("HTTP/1.1 200");
        }
        await().until(() -> idle.subscribers() < limits.subscribers());
      }
    }
  }

  @Test
  @Tag("slow")
  void shouldSendAwayWhoDoesNotReadAndKeepTheOthersGoing() throws IOException {
    EventTap reader = EventTap.open(api.url(), "?partition=p1", "");
    taps.add(reader);
    try (Socket lazy = subscribeWithoutReading(api)) {
      await().until(() -> api.subscribers() == 2);

      int told = 0;
      for (int round = 0; round < ROUNDS; round++) {
        desire(api, round);
        told += ROUND;
        reader.await(told);
      }

      List<String> lines = new ArrayList<>();
      BufferedReader in =
          new BufferedReader(new InputStreamReader(lazy.getInputStream(), StandardCharsets.UTF_8));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        lines.add(line);
      }
      assertThat(lines).contains("event: overrun");
      assertThat(Collections.frequency(lines, "event: flow-changed")).isBetween(1, told - KEPT);
      String id =
          lines.stream().filter(line -> line.startsWith("id: ")).reduce((a, b) -> b).orElseThrow();
      EventTap back = EventTap.open(api.url(), "?partition=p1", id.substring(4));
      taps.add(back);
      assertThat(back.await(1 + KEPT).get(0).type()).isEqualTo("gap");
    }
    await().until(() -> api.subscribers() == 2);
  }

  @Test
  @Tag("slow")
  void shouldFreeThePlaceOfASubscriberThatNeverReadsAgain() throws IOException {
    try (TestApi impatient = apiWithStallLimit(Duration.ofSeconds(1));
        Socket lazy = subscribeWithoutReading(impatient)) {
      assertThat(lazy.getInputStream().readNBytes(12))
          .asString(StandardCharsets.US_ASCII)
          .isEqualTo("HTTP/1.1 200");

      IntStream.range(0, ROUNDS).forEach(round -> desire(impatient, round));

      await().until(() -> impatient.subscribers() == 0);
    }
  }

  private static TestApi apiWithStallLimit(Duration stall) {
    return new TestApi(
        KEPT, new Subscribers.Limits(SUBSCRIBERS, KEPT * 4 / 5, Duration.ofMillis(200), stall));
  }

  private static Socket subscribeWithoutReading(TestApi api) throws IOException {
    Socket socket = new Socket();
    socket.setReceiveBufferSize(4_096);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    URI url = URI.create(api.url());
    socket.connect(new InetSocketAddress(url.getHost(), url.getPort()));
    String request =
        "GET /api/v1/events?partition=p1 HTTP/1.0\r\nAuthorization: "
            + api.authorization()
            + "\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  /** Adds rules with more event data than a socket buffers. */
  private static void desire(TestApi api, int round) {
    List<Action> actions =
        IntStream.rangeClosed(1, 150).<Action>mapToObj(port -> new Action.Output(port)).toList();
    List<FlowRule> rules =
        IntStream.range(0, ROUND)
            .mapToObj(i ->
                FlowRule.on(TestApi.S1)
                    .table(0)
                    .priority(round * ROUND + i)
                    .actions(actions)
                    .build())
            .toList();
    for (int i = 0; i < ROUND; i += PART) {
      api.submit(new AddFlows(TestApi.S1, rules.subList(i, i + PART)));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "?types=flow-chanegd                | types | Did you mean flow-changed?",
        "?types=                            | types | must be one of switch-changed, port-changed",
        "?types=flow-changed,zzzzzzzzzzzzz  | types | must be one of switch-changed, port-changed",
        "?partition=p9                      | partition | no partition 'p9'. Known: system, p1, p2",
        "?partition=p1&partition=p2         | partition | must be given once",
        "?dpid=zz                         | dpid | no switch is named",
        "?from=p1                           | from | must be PARTITION:INDEX.NUMBER",
        "?from=p9:1.0                       | from | no partition 'p9'. Known: system, p1, p2",
        "?fron=p1:1.0                       | fron | Did you mean from?",
        "?minIndex=p1:1                     | minIndex | unknown query parameter",
      })
  void shouldNameFieldAndRule(String query, String field, String rule) {
    Answer answer = api.send("GET", "/api/v1/events" + query, "");

    assertThat(answer.status()).as(answer.toString()).isEqualTo(400);
    assertThat(answer.type()).isEqualTo("application/problem+json");
    assertThat(answer.body().path("errors").get(0).path("field").asString()).isEqualTo(field);
    assertThat(answer.body().path("errors").get(0).path("rule").asString()).contains(rule);
    assertThat(api.subscribers()).isZero();
  }

  @Test
  void shouldNameTheHeaderThatIsWrongAndPreferItToTheQuery() {
    assertThat(refusal("?from=p1:1.0", "p1:one"))
        .contains("\"field\":\"Last-Event-ID\"")
        .contains("'one' is not INDEX.NUMBER");

    EventTap tap = EventTap.open(api.url(), "?from=p1:0&partition=p1", "p1:999999.0");
    EventTap other = EventTap.open(api.url(), "?from=p1:0&partition=p1", "");
    taps.addAll(List.of(tap, other));
    other.await(1);
    assertThat(tap.received()).isEmpty();
  }

  private String refusal(String query, String lastId) {
    try {
      taps.add(EventTap.open(api.url(), query, lastId));
      return "none";
    } catch (AssertionError e) {
      return e.getMessage();
    }
  }
}
