package io.vantage.server.http;

import static io.vantage.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import com.google.common.io.ByteStreams;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lets the idle timeout expire during a response that is larger than the buffers of a socket. */
class DirectConnectorTest {
  private static final int BODY_BYTES = 2 << 20;
  private static final int IDLE_MILLIS = 1_000;

  private final Server server = new Server();
  private final Socket client = new Socket();
  private AbstractEndPoint connection;

  @BeforeEach
  void fillTheSendBuffer() throws Exception {
    DirectConnector connector =
        new DirectConnector(server, new HttpConfiguration(), "127.0.0.1", 0, Optional.empty());
    connector.setIdleTimeout(TIMEOUT_MILLIS);
    // Otherwise, Linux may enlarge the buffer while the client reads, and so wake the writer.
    connector.setAcceptedSendBufferSize(200 << 10);
    server.addConnector(connector);
    server.setHandler(
        new Handler.Abstract() {
          @Override
          public boolean handle(Request request, Response response, Callback done) {
            response.write(true, ByteBuffer.allocateDirect(BODY_BYTES), done);
            return true;
          }
        });
    server.start();

    client.setReceiveBufferSize(8 << 10);
    client.setSoTimeout(TIMEOUT_MILLIS);
    client.connect(new InetSocketAddress("127.0.0.1", connector.getLocalPort()));
    client.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    client.getInputStream().skipNBytes(1);
    connection = (AbstractEndPoint) Iterables.getOnlyElement(connector.getConnectedEndPoints());
    await().until(() -> connection.getIdleFor() > IDLE_MILLIS);
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    server.stop();
  }

  @Test
  void shouldKeepAClientThatReadsSlowly() throws IOException {
    int firstBytes = 64 << 10; // too few to make the socket writable
    client.getInputStream().skipNBytes(firstBytes);

    // Jetty checks a shorter timeout at once, so the timeout expires exactly one time.
    connection.setIdleTimeout(IDLE_MILLIS);
    connection.setIdleTimeout(TIMEOUT_MILLIS);

    assertThat(firstBytes + ByteStreams.exhaust(client.getInputStream())).isGreaterThan(BODY_BYTES);
  }

  @Tag("slow")
  @Test
  void shouldDisconnectAClientThatDoesNotRead() throws IOException {
    connection.setIdleTimeout(IDLE_MILLIS);

    await().until(() -> !connection.isOpen());
    assertThat(ByteStreams.exhaust(client.getInputStream())).isLessThan(BODY_BYTES);
  }
}
