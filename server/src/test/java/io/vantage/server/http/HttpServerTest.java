package io.vantage.server.http;

import static io.vantage.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.ByteStreams;
import io.netty.channel.ChannelOption;
import io.vantage.server.api.schema.Role;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Talks to the server through a plain socket, in ways that a client library would not. */
class HttpServerTest {
  private static final Authenticator.MinimumRole ANYONE =
      new Authenticator.MinimumRole(Role.ANYONE);
  private static final int MAX_BODY_BYTES = 100_000;
  private static final int LARGE_BYTES = 2 << 20;
  private static final String LAST = "Host: localhost\r\nConnection: close\r\n";

  private final CompletableFuture<ClientConnection> download = new CompletableFuture<>();
  private final CompletableFuture<Void> streamEnded = new CompletableFuture<>();
  private final HttpServer server =
      new HttpServer("127.0.0.1", 0, _ -> false, _ -> false, Optional.empty(), this::register);
  private final Socket client = new Socket();

  private void register(RouteTable routes) {
    for (String method : new String[] {"GET", "HEAD"}) {
      routes.add(
          method,
          "/echo/{text}",
          ANYONE,
          it -> it.respond("text/plain", (it.pathParameters() + " " + it.query()).getBytes(UTF_8)));
      routes.add(
          method,
          "/large",
          ANYONE,
          it -> {
            // Otherwise, Linux may enlarge the buffer while the client reads, and wake the writer.
            it.connection.channel.config().setOption(ChannelOption.SO_SNDBUF, 200 << 10);
            it.respond("text/plain", new byte[LARGE_BYTES]);
            download.complete(it.connection);
          });
    }
    routes.add(
        "GET",
        "/events",
        ANYONE,
        it -> {
          await().until(it.connection.channel::isInputShutdown);
          it.beginEventStream().onDisconnect(() -> streamEnded.complete(null));
        });
    routes.addAsync(
        "PUT",
        "/length",
        ANYONE,
        it ->
            it.receiveBody(MAX_BODY_BYTES)
                .thenAccept(body -> it.respond("text/plain", ("=" + body.length).getBytes(UTF_8))));
  }

  @BeforeEach
  void connect() throws IOException {
    client.setReceiveBufferSize(8 << 10);
    client.setSoTimeout(TIMEOUT_MILLIS);
    client.connect(new InetSocketAddress("127.0.0.1", server.port()));
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    server.close();
  }

  private void send(String text) throws IOException {
    client.getOutputStream().write(text.getBytes(UTF_8));
  }

  private String readAll() throws IOException {
    return new String(client.getInputStream().readAllBytes(), UTF_8);
  }

  private String readUntil(String end) throws IOException {
    StringBuilder text = new StringBuilder();
    while (!text.toString().endsWith(end)) {
      int next = client.getInputStream().read();
      assertThat(next).as("the byte after %s", text).isNotNegative();
      text.append((char) next);
    }
    return text.toString();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /echo/a%2Fb+c%3F    | 200 | {text=a/b+c?} {}
          /echo/a/            | 200 | {text=a} {}
          /echo/a?b=c+d;e&    | 200 | {text=a} {b=[c d;e]}
          /echo/grün?b=%C3%BC | 200 | {text=grün} {b=[ü]}
          http://[::1]/echo/a | 200 | {text=a} {}
          http://other/echo/a | 403 | the host name other is neither
          /echo/100%          | 400 | path: has a broken escape
          /echo/a?b=100%      | 400 | query: has a broken escape
          /echo/a b           | 400 | the request is not valid HTTP
          /ecko/{text}        | 404 | Did you mean /echo/{text}?
          /length             | 405 | Possible: PUT
          """)
  void shouldDecodeTheTargetOrSayWhatIsWrong(String target, int status, String text)
      throws IOException {
    send("GET " + target + " HTTP/1.1\r\n" + LAST + "\r\n");

    assertThat(readAll()).startsWith("HTTP/1.1 " + status).contains(text);
  }

  @Test
  void shouldNameTheLimitOfTheHeaders() throws IOException {
    send("GET /echo/a HTTP/1.1\r\nHost: localhost\r\nCookie: " + "x".repeat(100_000) + "\r\n\r\n");

    assertThat(readAll()).startsWith("HTTP/1.1 431").contains("at most 8192 bytes");
  }

  @Test
  void shouldServeSeveralRequestsOnOneConnection() throws IOException {
    send("HEAD /echo/a HTTP/1.1\r\nHost: localhost\r\n\r\n");
    assertThat(readUntil("\r\n\r\n")).containsIgnoringCase("Content-Length: 11");

    send("PUT /length HTTP/1.1\r\n" + LAST + "Transfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n");
    send("2\r\nde\r\n0\r\n\r\n");
    assertThat(readAll()).startsWith("HTTP/1.1 200").endsWith("=5");
  }

  @Test
  void shouldAnswerAClientThatHasClosedItsDirection() throws IOException {
    send("GET /large HTTP/1.0\r\n\r\n");
    client.shutdownOutput();

    assertThat(readUntil("\r\n\r\n")).startsWith("HTTP/1.1 200").doesNotContain("chunked");
    assertThat(ByteStreams.exhaust(client.getInputStream())).isEqualTo(LARGE_BYTES);
  }

  @Test
  void shouldEndAnEventStreamWhoseClientHasLeftBeforeItBegan() throws IOException {
    send("GET /events HTTP/1.1\r\n" + LAST + "\r\n");
    client.shutdownOutput();

    await().until(streamEnded::isDone);
  }

  @Test
  void shouldSayThatABodyHasEndedEarly() throws IOException {
    send("PUT /length HTTP/1.1\r\n" + LAST + "Content-Length: 20\r\n\r\nab");
    client.shutdownOutput();

    assertThat(readAll()).startsWith("HTTP/1.1 400").contains("body: has ended early");
  }

  @Test
  void shouldSendOnlyTheHeadOfALargeResponseOnRequest() throws IOException {
    send("HEAD /large HTTP/1.1\r\n" + LAST + "\r\n");

    assertThat(readUntil("\r\n\r\n")).startsWith("HTTP/1.1 200");
    assertThat(readAll()).isEmpty();
  }

  @Test
  void shouldAcceptABodyThatArrivesWhileItsRequestIsDispatched() throws IOException {
    client.setTcpNoDelay(true);
    for (int i = 0; i < 1_000; i++) {
      send("PUT /length HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n");
      send("ab");

      assertThat(readUntil("\r\n\r\n")).startsWith("HTTP/1.1 200");
      assertThat(readUntil("=2")).isEqualTo("=2");
    }
  }

  @Test
  void shouldAskForABodyThatTheClientHoldsBack() throws IOException {
    send("PUT /length HTTP/1.1\r\n" + LAST + "Expect: 100-continue\r\n");
    send("Content-Length: " + MAX_BODY_BYTES + "\r\n\r\n");
    assertThat(readUntil("\r\n\r\n")).startsWith("HTTP/1.1 100");

    send("x".repeat(MAX_BODY_BYTES));
    assertThat(readAll()).endsWith("=" + MAX_BODY_BYTES);
  }

  @ParameterizedTest
  @CsvSource({
    "'Content-Length: 16777216\r\n\r\n'",
    "'Transfer-Encoding: chunked\r\n\r\n1000000\r\n'"
  })
  void shouldLetAClientFinishABodyThatIsTooLargeAndReadTheRefusal(String framing)
      throws IOException {
    send("PUT /length HTTP/1.1\r\nHost: localhost\r\n" + framing + "x".repeat(16 << 20));

    assertThat(readAll()).startsWith("HTTP/1.1 413").contains("at most 100000 bytes");
  }

  @Test
  void shouldServeOnlyOneOfTheRequestsThatAClientWithoutATokenHasQueued() throws IOException {
    send("GET /echo/a HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(20));

    assertThat(readAll()).containsOnlyOnce("HTTP/1.1 200");
  }

  @Tag("slow")
  @Test
  void shouldKeepAClientThatReadsSlowly() throws IOException, InterruptedException {
    send("GET /large HTTP/1.0\r\n\r\n");
    readUntil("\r\n\r\n");
    download.join().setIdleTimeout(Duration.ofSeconds(3));
    int seconds = 6;
    int bytesPerSecond = 32 << 10; // too few to make the socket writable within the timeout
    for (int second = 0; second < seconds; second++) {
      client.getInputStream().skipNBytes(bytesPerSecond);
      Thread.sleep(1_000);
    }

    assertThat(ByteStreams.exhaust(client.getInputStream()))
        .isEqualTo(LARGE_BYTES - seconds * bytesPerSecond);
  }

  @Tag("slow")
  @Test
  void shouldDisconnectAClientThatDoesNotRead() throws IOException {
    send("GET /large HTTP/1.0\r\n\r\n");
    download.join().setIdleTimeout(Duration.ofSeconds(1));

    await().until(() -> !download.join().channel.isOpen());
    assertThat(ByteStreams.exhaust(client.getInputStream())).isLessThan(LARGE_BYTES);
  }
}
