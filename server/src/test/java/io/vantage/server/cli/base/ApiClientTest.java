package io.vantage.server.cli.base;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.cluster.PartitionId;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.cluster.PartitionApi;
import io.vantage.server.api.cluster.PartitionApi.PartitionRequest;
import io.vantage.server.cli.Run;
import io.vantage.server.client.ApiClient;
import io.vantage.server.rest.TestApi;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApiClientTest {
  @Test
  void shouldNotSendAChangeTwiceIfTheConnectionBreaks() throws IOException {
    AtomicInteger requests = new AtomicInteger();
    try (ServerSocket server = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
      Thread dying = new Thread(() -> breakConnections(server, requests));
      dying.start();
      ApiClient client =
          new ApiClient(
              List.of("http://127.0.0.1:" + server.getLocalPort()), Duration.ofSeconds(9));

      assertThatThrownBy(() ->
              client.of(PartitionApi.class).addPartition(new PartitionRequest(PartitionId.data(3))))
          .isInstanceOf(ApiException.class);
    }
    assertThat(requests).hasValue(1);
  }

  @Test
  void shouldPreferAReplicaThatIsReady() {
    try (TestApi late = new TestApi();
        TestApi ready = new TestApi()) {
      late.health("it has not caught up");

      assertThat(ApiOptions.readyFirst(List.of("http://127.0.0.1:1", late.url(), ready.url())))
          .containsExactly(ready.url(), "http://127.0.0.1:1", late.url());
      assertThat(ApiOptions.readyFirst(List.of(late.url()))).containsExactly(late.url());
    }
  }

  @Test
  void shouldNotSendAJarThatIsTooLarge(@TempDir Path directory) throws IOException {
    Path jar = directory.resolve("large.jar");
    try (RandomAccessFile file = new RandomAccessFile(jar.toFile(), "rw")) {
      file.setLength(64 << 20);
    }

    Run run = Run.execute("app", "install", jar.toString());

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("exceeds the limit of 16 MiB");
  }

  /** Reads the beginning of each change and closes its connection without a response. */
  private static void breakConnections(ServerSocket server, AtomicInteger requests) {
    while (true) {
      try (Socket client = server.accept()) {
        BufferedReader head =
            new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
        if (head.lines().takeWhile(line -> !line.isEmpty()).toList().get(0).startsWith("POST")) {
          requests.incrementAndGet();
        } else { // the search for the token
          client.getOutputStream().write("HTTP/1.0 404 Not Found\r\n\r\n".getBytes(UTF_8));
        }
      } catch (IOException e) {
        return;
      }
    }
  }
}
