package io.vantage.server.cli.network;

import static io.vantage.Timeouts.resultOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkCommand.AddFlows;
import io.vantage.network.TestNetwork;
import io.vantage.server.api.schema.Role;
import io.vantage.server.cli.Run;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.http.Authenticator.MinimumRole;
import io.vantage.server.http.HttpServer;
import io.vantage.server.rest.TestApi;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class EventsCommandTest {
  private static TestApi api;

  @BeforeAll
  static void startApi() {
    api = new TestApi();
    for (int priority = 1; priority <= 3; priority++) {
      FlowRule rule = FlowRule.on(TestApi.S1).table(0).priority(priority).output(2).build();
      api.submit(new AddFlows(TestApi.S1, List.of(rule)));
    }
  }

  @AfterAll
  static void stopApi() {
    api.close();
  }

  @Test
  void shouldPrintALinePerEventAndEndAfterSoMany() {
    Run run = events("--from", "p1:0", "--types", "flow-changed", "--count", "2");

    assertThat(run.code()).as(run.err()).isZero();
    assertThat(run.out().lines()).hasSize(2);
    assertThat(run.out().lines().findFirst().orElseThrow())
        .matches("[0-9:]{8}\\.[0-9]{3}  p1:[0-9]+\\.0 +flow-changed +put .*")
        .contains("0000000000000001 table 0 priority 1 any: output:2, PENDING_ADD");
  }

  @ParameterizedTest
  @CsvSource({"'', drop", "'\"gotoTable\":2,', goto_table:2"})
  void shouldNameActionsLikeTheListOfRules(String more, String actions) throws Exception {
    String event =
        """
        {"type": "flow-changed", "partition": "p1", "change": "put", "flow": {%s"actions": [], "dpid": "1",
         "match": {}, "text": "", "cookie": "0x0", "owner": "", "state": "ADDED", "reason": ""}}\
        """
            .formatted(more);

    assertThat(EventText.line(event.getBytes(UTF_8))).contains(" any: " + actions + ",");
  }

  @Test
  void shouldPrintTheApisEventsWithTheIdAfterWhichToGoOn() throws Exception {
    String[] query = {"--types", "flow-changed", "--partition", "p1", "--json", "--count"};
    JsonMapper json = new JsonMapper();

    Run first = events(query, "1", "--from", "p1:0");
    JsonNode event = json.readTree(first.out());
    Run rest = events(query, "2", "--from", event.path("id").asString());

    assertThat(event.path("flow").path("priority").asInt()).isEqualTo(1);
    List<Integer> priorities = new ArrayList<>();
    for (String line : rest.out().lines().toList()) {
      priorities.add(json.readTree(line).path("flow").path("priority").asInt());
    }
    assertThat(priorities).containsExactly(2, 3);
  }

  @Test
  void shouldDescribeEveryEventOfTheTestNetwork() {
    Run run = events("--from", "system:0,p1:0,p2:0", "--count", "11");

    assertThat(run.out())
        .contains("0000000000000001 connected")
        .contains("0000000000000001/2 -> 0000000000000002/1")
        .contains("0000000000000001 port 1 eth1 up")
        .contains("0000000000000001 to p1");
  }

  @Test
  void shouldNotLetTheNameOfAPortCommandTheTerminal() {
    try (TestApi own = new TestApi()) {
      own.submit(
          TestNetwork.updatePort(new Port(TestApi.S1, 7, "e\033[31m", MacAddress.ZERO, true, 0)));

      Run run =
          Run.execute(
              "events",
              "--from",
              "p1:0",
              "--types",
              "port-changed",
              "--count",
              "3",
              "--url",
              own.url());

      assertThat(run.out()).contains("e\\u001b[31m").doesNotContain("\033");
    }
  }

  @Test
  void shouldFollowWhatHappensFromNowOn() throws Exception {
    CompletableFuture<Run> run =
        CompletableFuture.supplyAsync(
            () -> events("--switch", "2", "--types", "flow-changed", "--count", "1"));
    int[] priority = {10_000}; // all start with 10, however long the command takes to connect
    await()
        .until(() -> {
          FlowRule rule = FlowRule.on(TestApi.S2).table(0).priority(priority[0]++).build();
          api.submit(new AddFlows(TestApi.S2, List.of(rule)));
          return run.isDone();
        });

    assertThat(resultOf(run).out()).contains("0000000000000002 table 0 priority 10");
  }

  @Test
  void shouldGoOnAfterTheLastEventWhenTheReplicaHasGoneAway() {
    List<String> asked = new CopyOnWriteArrayList<>();
    try (HttpServer replica =
        new HttpServer(
            "127.0.0.1",
            0,
            name -> false,
            origin -> false,
            Optional.empty(),
            routes ->
                routes.add(
                    "GET",
                    "/api/v1/events",
                    new MinimumRole(Role.ANYONE),
                    exchange -> {
                      asked.add(exchange.query("from").orElse("null"));
                      String events = block(2 * asked.size() - 1) + block(2 * asked.size());
                      exchange.respond("text/event-stream", events.getBytes(UTF_8));
                    }))) {
      Run run = Run.execute("events", "--count", "5", "--json", "--url", url(replica.port()));

      assertThat(run.code()).as(run.err()).isZero();
      assertThat(asked).containsExactly("null", "p1:2.0", "p1:4.0");
      List<String> lines = run.out().lines().toList();
      assertThat(lines).hasSize(5);
      IntStream.range(0, 5)
          .forEach(i -> assertThat(lines.get(i)).contains("\"id\":\"p1:" + (i + 1) + ".0\""));
    }
  }

  private static String block(int index) {
    return "event: gap\ndata: {\"type\":\"gap\",\"partition\":\"p1\"}\nid: p1:" + index + ".0\n\n";
  }

  @Test
  void shouldSayThatNobodyAnswers() throws Exception {
    int port;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = socket.getLocalPort();
    }

    Run run = Run.execute("events", "--url", url(port));

    assertThat(run.code()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(run.err()).contains("no replica answers at http://127.0.0.1:" + port);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "--types flow-chanegd | --types: unknown type flow-chanegd. Did you mean flow-changed?",
        "--types flow-chanegd | Did you mean flow-changed?",
        "--partition p9 | partition: no partition 'p9'. Known: system, p1, p2",
        "--switch 1z | '1z' is not a datapath id",
        "--from p1 | from: must be PARTITION:INDEX.NUMBER",
        "--count 0 | --count must be at least 1",
        "--type flow-changed | Did you mean",
      })
  void shouldEndWithOneLineAboutWrongUsage(String options, String message) {
    Run run = events(options.split(" "));

    assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains(message);
    assertThat(run.err().strip().lines()).hasSize(1);
    assertThat(run.out()).isEmpty();
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  private static Run events(String[] first, String... more) {
    List<String> all = new ArrayList<>(List.of(first));
    all.addAll(List.of(more));
    return events(all.toArray(String[]::new));
  }

  private static Run events(String... options) {
    List<String> all = new ArrayList<>(List.of("events"));
    all.addAll(List.of(options));
    all.addAll(List.of("--url", api.url()));
    return Run.execute(all.toArray(String[]::new));
  }
}
