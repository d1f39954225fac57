package io.vantage.server.rest;

import static io.vantage.Timeouts.TIMEOUT_MILLIS;
import static io.vantage.Timeouts.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vantage.server.api.Json;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The protocol, with Java's own client. The tests of the Python package send packets over it. */
class PacketSocketTest {
  private static final TestApi API = new TestApi();

  @AfterAll
  static void stopApi() {
    API.close();
  }

  private static final class Client implements WebSocket.Listener {
    private final BlockingQueue<JsonNode> received = new LinkedBlockingQueue<>();
    private final CompletableFuture<Integer> closed = new CompletableFuture<>();
    private final StringBuilder parts = new StringBuilder();
    private final WebSocket socket;

    Client(String origin) {
      URI uri = URI.create(API.url().replace("http", "ws") + "/api/v1/packets");
      var builder = HttpClient.newHttpClient().newWebSocketBuilder().header("Origin", origin);
      socket = builder.header("Authorization", API.authorization()).buildAsync(uri, this).join();
    }

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
      parts.append(text);
      if (last) {
        JsonNode message =
            Json.read(parts.toString().getBytes(StandardCharsets.UTF_8), JsonNode.class);
        parts.setLength(0);
        if (!message.path("type").asString().equals("heartbeat")) {
          received.add(message);
        }
      }
      from.request(1);
      return null;
    }

    @Override
    public CompletionStage<?> onClose(WebSocket from, int code, String reason) {
      closed.complete(code);
      return null;
    }

    @Override
    public void onError(WebSocket from, Throwable error) {
      closed.complete(1006);
    }

    String ask(String message) throws InterruptedException {
      socket.sendText(message.replace('\'', '"'), true).join();
      return String.valueOf(received.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
    }
  }

  @Test
  void shouldListAnAppWhileItIsConnected() throws Exception {
    Client client = new Client(API.url());
    assertThat(client.ask("{'type':'subscribe','app':'listed'}")).contains("subscribed", "r1");

    JsonNode app = API.get("/api/v1/apps/listed");
    assertThat(app.path("version").asString()).isEqualTo("remote");
    assertThat(app.at("/replicas/r1/state").asString()).isEqualTo("running");
    assertThat(API.send("DELETE", "/api/v1/apps/listed", "").status()).isEqualTo(409);

    client.socket.sendClose(WebSocket.NORMAL_CLOSURE, "").join();
    await().until(() -> API.send("GET", "/api/v1/apps/listed", "").status() == 404);
  }

  @Test
  void shouldNotLetAnEarlierAttemptEndALaterOne() throws Exception {
    String subscribe = "{'type':'subscribe','app':'moved','started':7,'attempt':%d}";
    Client later = new Client(API.url());
    assertThat(later.ask(subscribe.formatted(2))).contains("subscribed");
    assertThat(new Client(API.url()).ask(subscribe.formatted(1))).contains("another app");
    assertThat(later.ask("{}")).contains("type: unknown");
    later.socket.abort();
  }

  @Test
  void shouldBoundWhatClientsWithoutASubscriptionCanHold() throws Exception {
    Client talkative = new Client(API.url());
    talkative.socket.sendText("x".repeat(70_000), false);
    assertThat(resultOf(talkative.closed)).isIn(1006, 1009);

    List<Client> idle = new ArrayList<>();
    assertThatThrownBy(() -> IntStream.range(0, 40).forEach(any -> idle.add(new Client(API.url()))))
        .hasMessageContaining("Handshake");
    idle.forEach(each -> each.socket.abort());
    await().ignoreExceptions().untilAsserted(() -> new Client(API.url()).socket.abort());
  }

  @Test
  void shouldRefusePagesOfOtherOrigins() {
    assertThatThrownBy(() -> new Client("http://example.org")).hasMessageContaining("Handshake");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'type':'answer','id':1}                                    | the first message
          {'type':'subscribe','app':'forwarding'}                     | a built-in or installed app
          {'type':'subscribe','app':'core'}                           | neither core nor rest
          {'type':'subscribe','app':'a','deadlineMs':0}               | deadlineMs: must be
          {'type':'subscribe','app':'a','filters':[{'match':'tpc'}]}  | filters[0].match
          {'type':'subscribe','app':'a','watch':[{'match':'tpc'}]}    | watch[0].match
          """)
  void shouldEndAnInvalidSubscriptionForGood(String message, String reason) throws Exception {
    Client client = new Client(API.url());
    assertThat(client.ask(message)).contains("\"end\"", reason);
    assertThat(resultOf(client.closed)).isEqualTo(4000);
  }

  @Test
  @Tag("slow")
  void shouldExplainInvalidMessagesAndGoOn() throws Exception {
    Client client = new Client(API.url());
    client.ask("{'type':'subscribe','app':'sloppy'}");

    assertThat(client.ask("{")).contains("not JSON");
    assertThat(client.ask("[7]")).contains("type: unknown");
    assertThat(client.ask("{'type':'anser'}")).contains("Did you mean answer");
    assertThat(client.ask("{'type':'answer','id':1,'actions':'up'}")).contains("action 'up'");
    assertThat(client.ask("{'type':'clear-flows','dpid':'9'}")).contains("no switch");
    assertThat(client.ask("{'type':'add-flow','actions':[]}")).contains("dpid: is missing");
    assertThat(client.ask("{'type':'packet-out','dpid':'1','actions':[],'data':'AA=='}"))
        .contains("got 1 bytes");
    assertThat(client.ask("{'type':'add-flow','dpid':'1','actions':[]}"))
        .contains("warning", "lost");
  }
}
