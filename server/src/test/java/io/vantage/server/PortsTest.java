package io.vantage.server;

import static io.vantage.Timeouts.TIMEOUT;
import static io.vantage.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.Reflection;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.tls.PeerTls;
import io.vantage.cluster.tls.Tls;
import io.vantage.cluster.transport.PeerHello;
import io.vantage.cluster.transport.TcpTransport;
import io.vantage.cluster.transport.Transport;
import io.vantage.server.cli.Main;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.config.SettingsReader;
import io.vantage.server.security.Credentials;
import io.vantage.server.security.Identity;
import io.vantage.server.security.Pem;
import io.vantage.server.security.Reloading;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509KeyManager;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each port of a real replica, with each kind of certificate. */
class PortsTest {
  private static final String HOST = "127.0.0.76";
  private static final byte[] OPENFLOW_HELLO = {4, 0, 0, 8, 0, 0, 0, 1};

  @TempDir private static Path directory;
  private static Credentials ours;
  private static Credentials foreign;
  private static int peerPort;
  private static ReplicaServer node;

  @BeforeAll
  static void startReplica() throws IOException {
    ours = init("ours");
    foreign = init("foreign");
    Files.createDirectory(directory.resolve("machine"));
    for (String file : List.of("r1.crt", "r1.key", "ca.crt", "admin.token")) {
      Files.copy(ours.directory().resolve(file), directory.resolve("machine").resolve(file));
    }
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
      peerPort = free.getLocalPort();
    }
    node = new ReplicaServer(settings("machine", Map.of()));
    node.start();
    assertThat(node.ready()).succeedsWithin(TIMEOUT);
  }

  private static ReplicaSettings settings(String machine, Map<String, Object> more) {
    Map<String, Object> values = new HashMap<>();
    values.put("members", List.of(Map.of("id", "r1", "host", HOST, "port", peerPort)));
    values.putAll(
        Map.of("http.bind", "0.0.0.0", "http.port", 0, "openflow.bind", HOST, "openflow.port", 0));
    values.put(
        "openflow.tls", Map.of("certificate", "r1.crt", "key", "r1.key", "trusted", "ca.crt"));
    values.putAll(more);
    return SettingsReader.read(values, directory.resolve(machine));
  }

  private static Credentials init(String name) {
    String at = directory.resolve(name).toString();
    vantage("init", "r1=192.0.2.1", "r2=192.0.2.2", "r3=192.0.2.3", "--dir", at);
    vantage("certificates", "switch", "r4", "--dir", at);
    return new Credentials(Path.of(at));
  }

  private static void vantage(String... words) {
    assertThat(Main.commandLine(words).setOut(new PrintWriter(new StringWriter())).execute(words))
        .isZero();
  }

  @AfterAll
  static void stopReplica() {
    node.close();
  }

  /**
   * @param who plain, none, or the name of a certificate; that of r4 is a switch's
   */
  private static Socket connect(int port, String who) throws Exception {
    Socket socket = new Socket(HOST, port);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    if (who.equals("plain")) {
      return socket;
    }
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    if (!who.equals("none")) {
      Credentials files = who.startsWith("foreign") ? foreign : ours;
      String name = who.replace("foreign ", "");
      X509Certificate own = Pem.certificates(files.certificate(name)).get(0);
      store.setKeyEntry(
          "own", Pem.key(files.key(name), own), new char[0], new X509Certificate[] {own});
    }
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    SSLContext tls = SSLContext.getInstance("TLS");
    TrustManager[] trust = {Tls.trusting(Pem.certificates(ours.certificate("ca")))};
    tls.init(
        new KeyManager[] {alwaysOfferingCertificate((X509KeyManager) keys.getKeyManagers()[0])},
        trust,
        null);
    return tls.getSocketFactory().createSocket(socket, HOST, port, true);
  }

  /** Shows its certificate even if the server asks for another authority's. */
  private static X509KeyManager alwaysOfferingCertificate(X509KeyManager keys) {
    return Reflection.newProxy(
        X509KeyManager.class,
        (proxy, method, arguments) ->
            method.getName().equals("chooseClientAlias") ? "own" : method.invoke(keys, arguments));
  }

  /** Returns the first bytes of the answer; none if the connection is refused. */
  private static String answer(int port, String who, byte[] request, int length) throws Exception {
    try (Socket socket = connect(port, who)) {
      socket.getOutputStream().write(request);
      return new String(socket.getInputStream().readNBytes(length), StandardCharsets.ISO_8859_1);
    } catch (SocketException | SSLException refused) {
      return "";
    }
  }

  @ParameterizedTest
  @CsvSource({
    "plain, r2, false",
    "none, r2, false",
    "foreign r2, r2, false",
    "r3, r2, false",
    "r4, r4, false",
    "r2, r2, true"
  })
  void shouldServeAReplicaOnlyUnderTheNameInItsCertificate(
      String who, String claimed, boolean served) throws Exception {
    ByteBuffer frames =
        ByteBuffer.allocate(31).putInt(12).put(PeerHello.text(claimed, "r1").getBytes(UTF_8));
    frames.putInt(11).put((byte) 'R').putLong(1).put("\1x".getBytes(UTF_8));

    assertThat(answer(peerPort, who, frames.array(), 5).endsWith("F")).isEqualTo(served);
  }

  /** Whoever has a replica's key can do more than a switch anyway. */
  @ParameterizedTest
  @CsvSource({"plain, false", "none, false", "foreign r4, false", "r2, true", "r4, true"})
  void shouldGreetOnlySwitchesWithACertificateOfTheCluster(String who, boolean greeted)
      throws Exception {
    assertThat(answer(node.openflowPort(), who, OPENFLOW_HELLO, 2).equals("\4\0"))
        .isEqualTo(greeted);
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "none", "foreign r2", "r2"})
  void shouldAskForATokenWhateverTheCertificate(String who) throws Exception {
    String request =
        "GET /api/v1/switches HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\n\r\n";

    assertThat(answer(node.httpPort(), who, request.formatted(foreign.token()).getBytes(UTF_8), 12))
        .endsWith("401");
    assertThat(answer(node.httpPort(), who, request.formatted(ours.token()).getBytes(UTF_8), 12))
        .endsWith("200");
  }

  @ParameterizedTest
  @CsvSource({"r1, ours, true", "r3, ours, false", "r1, foreign, false"})
  void shouldCallAReplicaOnlyIfItHasItsOwnCertificate(String called, String trusted, boolean sent)
      throws Exception {
    Credentials files = trusted.equals("ours") ? ours : foreign;
    List<X509Certificate> own = Pem.certificates(files.certificate("r2"));
    PeerTls tls = new PeerTls();
    Replica r2 = new Replica(new ReplicaId("r2"), "127.0.0.77", peerPort);
    tls.use(
        r2.id(),
        Pem.key(files.key("r2"), own.get(0)),
        own,
        Pem.certificates(files.certificate("ca")));
    Replica there = new Replica(new ReplicaId(called), HOST, peerPort);

    try (Transport.Endpoint caller =
        new TcpTransport(tls).open(r2.id(), List.of(r2, there), (a, b, c) -> null)) {
      assertThat(caller.request(there.id(), "x", new byte[0], Duration.ofHours(1)))
          .failsWithin(TIMEOUT)
          .withThrowableThat()
          .withMessageContaining(sent ? "r1 could not answer" : "was lost");
    }
  }

  @Test
  void shouldTakeUpARenewedCertificateOnEveryPortAndKeepItsConnections() throws Exception {
    Path file = directory.resolve("machine/r1.crt");
    try (Socket open = connect(node.httpPort(), "none")) {
      ((SSLSocket) open).startHandshake();
      vantage("certificates", "renew", "r1", "--days", "100", "--dir", ours.directory().toString());
      X509Certificate renewed = Pem.certificates(ours.certificate("r1")).get(0);
      assertThat(renewed).isNotEqualTo(Pem.certificates(file).get(0));

      Files.copy(ours.certificate("r1"), file, StandardCopyOption.REPLACE_EXISTING);

      for (int port : List.of(peerPort, node.openflowPort(), node.httpPort())) {
        Awaitility.await().until(() -> shownAt(port).equals(renewed));
      }
      open.getOutputStream().write("GET /health HTTP/1.0\r\n\r\n".getBytes(UTF_8));
      assertThat(open.getInputStream().readNBytes(12)).asString(UTF_8).endsWith("200");
    }
  }

  private static Object shownAt(int port) throws Exception {
    try (SSLSocket socket = (SSLSocket) connect(port, "r2")) {
      return socket.getSession().getPeerCertificates()[0];
    }
  }

  @Test
  void shouldKeepWhatItHasReadWhileTheFilesAreFaulty() throws IOException {
    Path file = Files.copy(ours.tokenFile(), directory.resolve("some.token"));
    Reloading<String> token = new Reloading<>(List.of(file), () -> Credentials.tokenIn(file));

    Files.writeString(file, "short");
    assertThat(token.refresh()).isFalse();
    assertThat(token.get()).isEqualTo(ours.token());
    assertThat(token.failure()).get().asString().contains("some.token must have a token");
    Files.writeString(file, foreign.token());
    assertThat(token.refresh()).isTrue();
    assertThat(token.get()).isEqualTo(foreign.token());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ours/r2.crt | ours/r2.key | the certificate is that of 'r2', not of r1",
        "ours/r1.crt | ours/r2.key | r1.key is not the EC or RSA key of CN=r1",
        "foreign/r1.crt | foreign/r1.key | signed by a trusted authority",
        "ours/r1.key | ours/r1.key | r1.crt has no PEM certificate",
        "ours/r1.crt | ours/r1.crt | r1.key has no unencrypted PKCS #8 key"
      })
  void shouldNameTheFileThatDoesNotFit(
      String certificate, String key, String error, @TempDir Path machine) throws IOException {
    Files.copy(directory.resolve(certificate), machine.resolve("r1.crt"));
    Files.copy(directory.resolve(key), machine.resolve("r1.key"));
    Files.copy(ours.certificate("ca"), machine.resolve("ca.crt"));

    assertThatThrownBy(() -> ReplicaServer.check(settings(machine.toString(), Map.of())))
        .hasMessageContainingAll(machine.toString(), error);
  }

  @Test
  void shouldRenewItsOwnCertificateWhereTheAuthorityIsAtHand() throws IOException {
    Credentials files = init("local");
    vantage("certificates", "renew", "--days", "3", "--dir", files.directory().toString());

    Identity identity =
        new Identity(
            settings("local", Map.of("http.names", List.of("c.example.org"))), new PeerTls());

    assertThat(Credentials.expiresSoon(identity.keys().chain().get(0))).isFalse();
    assertThat(Credentials.hostsIn(identity.keys().chain().get(0)))
        .contains("192.0.2.1", "c.example.org");
    for (Path secret :
        List.of(files.key("ca"), files.key("r1"), files.key("r4"), files.tokenFile())) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(secret)))
          .isEqualTo("rw-------");
    }
  }
}
