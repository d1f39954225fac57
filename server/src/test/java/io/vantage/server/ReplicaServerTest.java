package io.vantage.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vantage.cluster.tls.PeerTls;
import io.vantage.network.FactStore;
import io.vantage.server.cli.Main;
import io.vantage.server.cli.Run;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.config.SettingsReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class ReplicaServerTest {

  /** An address that outgoing connections never use, so that a free port stays free. */
  private static final String HOST = "127.0.0.70";

  @TempDir Path directory;

  @Test
  void shouldBecomeReadyAndServe() throws IOException {
    try (ReplicaServer node =
        new ReplicaServer(settings("data", "openflow.port = 0, http.port = 0"))) {
      assertThat(node.health().reasons()).contains("not listening for switches");

      node.start();

      await().until(() -> node.health().ready());
      assertThat(node.httpPort()).isPositive();
      assertThat(node.openflowPort()).isPositive();
    }
  }

  @Test
  void shouldReportItsEventsFromTheStart() throws IOException {
    try (ReplicaServer node =
        new ReplicaServer(settings("data", "openflow.port = 0, http.port = 0"))) {
      node.start();
      await().until(() -> node.health().ready());
      StringWriter out = new StringWriter();
      CommandLine line = Main.commandLine().setOut(new PrintWriter(out));
      String url = "http://127.0.0.1:" + node.httpPort();

      assertThat(line.execute("seer", "strategy", "rtt-only", "--url", url)).isZero();
      assertThat(line.execute("events", "--from", "system:0", "--count", "1", "--url", url))
          .isZero();

      assertThat(out.toString()).contains("configuration-changed  put ");
    }
  }

  /** This has the name of a built-in fact, but one more component. */
  private record RuleLimit(int rules, int groups) {}

  @Test
  void shouldRaiseAnAlarmAboutAFactOfAnotherVersionUntilItIsCleared() throws IOException {
    ReplicaSettings settings = settings("data", "openflow.port = 0, http.port = 0");
    try (Controller earlier =
        new Controller(settings, Controller.Environment.real(PeerTls.plaintext()))) {
      earlier.start().join();
      FactStore.nextChanges(earlier.network().view(), "limits", List.of(new RuleLimit(1, 2)))
          .forEach(command -> earlier.network().submit(command).join());
    }
    try (ReplicaServer node = new ReplicaServer(settings)) {
      node.start();
      node.ready().join();
      String url = "--url=127.0.0.1:" + node.httpPort();

      assertThat(Run.execute("alarm", "list", url).out()).contains("app limits", "'RuleLimit'");
      assertThat(Run.execute("app", "stop", "limits", "--clear", url).code()).isZero();
      assertThat(Run.execute("alarm", "list", url).out()).doesNotContain("RuleLimit");
    }
  }

  @Test
  void shouldNotBeReadyWithoutItsPeers() throws IOException {
    String peers =
        "members = [{id=r1,host=%s,port=%d},{id=r2,host=%s,port=1}]"
            .formatted(HOST, freePort(), HOST);
    try (ReplicaServer node =
        new ReplicaServer(settings("data", peers + ", openflow.port = 0, http.port = 0"))) {
      node.start();

      assertThat(node.health().reasons()).contains("partition p1 has no known leader");
    }
  }

  @Test
  void shouldNameTheAddressThatIsInUse() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String port = "127.0.0.1:" + taken.getLocalPort();
      refusesToStart("http.port = " + taken.getLocalPort() + ", openflow.port = 0", port);
      refusesToStart("openflow.port = " + taken.getLocalPort() + ", http.port = 0", port);
      String members = "members = [{id=r1,host=127.0.0.1,port=" + taken.getLocalPort() + "}]";
      refusesToStart(members + ", openflow.port = 0, http.port = 0", port);
    }
  }

  private void refusesToStart(String settings, String address) throws IOException {
    try (ReplicaServer node = new ReplicaServer(settings("data-" + address.hashCode(), settings))) {
      assertThatThrownBy(node::start)
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining(address);
    }
  }

  @Test
  void shouldNameTheDirectoryThatCannotBeUsed() throws IOException {
    Files.writeString(directory.resolve("file"), "");

    assertThatThrownBy(() -> new ReplicaServer(settings("file/data", "openflow.port = 0")))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(directory.resolve("file/data").toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"1 1\n", "format 1\n1 1\n", "format 99\n1 1\n"})
  void shouldLeaveTheDataOfAnotherVersionUntouched(String content) throws IOException {
    Path data = Files.createDirectory(directory.resolve("data"));
    Path file = Files.writeString(data.resolve("partitions"), content);

    assertThatThrownBy(() -> new ReplicaServer(settings("data", "openflow.port = 0")).close())
        .hasMessageContainingAll(data.toString(), "another version of Vantage", "vantage export");
    assertThat(data.toFile().list()).containsExactly("partitions");
    assertThat(file).hasContent(content);
  }

  @ParameterizedTest
  @ValueSource(strings = {"other", ""})
  void shouldRefuseTheDataOfAnotherClusterEvenAlone(String id) throws IOException {
    String common = "openflow.port = 0, http.port = 0, cluster.id = ";
    String own = common + '"' + id + '"';
    try (ReplicaServer node = new ReplicaServer(settings("data", own))) {
      node.start();
      await().until(() -> node.health().ready());
    }

    assertThatThrownBy(() -> new ReplicaServer(settings("data", common + "ours")).close())
        .hasMessageContainingAll("data of another cluster", "cluster.id = \"" + id + '"');
    new ReplicaServer(settings("data", own)).close();
  }

  @Test
  void shouldNameTheCertificateThatIsNone() throws IOException {
    Files.writeString(directory.resolve("cert.pem"), "nonsense");
    String tls = "openflow { port = 0, tls { certificate = cert.pem, key = cert.pem } }";

    assertThatThrownBy(() -> new ReplicaServer(settings("data", tls)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(directory.resolve("cert.pem").toString());
  }

  @Test
  void shouldNotShareADirectory() throws IOException {
    ReplicaSettings settings = settings("data", "openflow.port = 0, http.port = 0");
    try (ReplicaServer node = new ReplicaServer(settings)) {
      assertThat(node.health().ready()).isFalse();
      assertThatThrownBy(() -> new ReplicaServer(settings))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining(directory.resolve("data").toString());
    }
  }

  private ReplicaSettings settings(String data, String more) throws IOException {
    String members =
        more.contains("members")
            ? ""
            : "members = [{id=r1,host=" + HOST + ",port=" + freePort() + "}],";
    Path file = directory.resolve("vantage.conf");
    Files.writeString(
        file, "vantage {" + members + "data-directory = \"" + data + "\"," + more + "}");
    return SettingsReader.read(file);
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
      return socket.getLocalPort();
    }
  }
}
