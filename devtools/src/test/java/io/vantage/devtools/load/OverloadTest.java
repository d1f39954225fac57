package io.vantage.devtools.load;

import static io.vantage.Timeouts.TIMEOUT;
import static io.vantage.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.codec.WireFormat;
import io.vantage.cluster.tls.Tls;
import io.vantage.cluster.transport.PeerHello;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.server.api.network.SwitchApi;
import io.vantage.server.api.network.SwitchApi.SwitchResponse;
import io.vantage.server.api.rules.EntryFilter;
import io.vantage.server.api.rules.FlowApi;
import io.vantage.server.cli.cluster.ReplicaProcess;
import io.vantage.server.client.ApiClient;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.LocalReplica;
import io.vantage.server.security.Credentials;
import io.vantage.server.security.Pem;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.CommandLoad;
import io.vantage.testbed.topology.Topologies;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * One sender does its worst to a real replica with a heap of 512 MB and 100,000 rules, while
 * another client adds rules there. Prints what that costs. {@code -Dreplicas=3} tries it in a
 * cluster.
 */
@Tag("processes")
class OverloadTest {
  private static final int REPLICAS = Integer.getInteger("replicas", 1);
  private static final int RULES = 100_000;
  private static final int MIB = 1 << 20;

  /** The heap, and as much for code, threads and the buffers of the network. */
  private static final int MAX_RESIDENT_MIB = 1024;

  private static ClusterProcesses cluster;
  private static EmulatedNetwork network;
  private static List<DatapathId> switches;
  private static Credentials credentials;

  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final ExecutorService senders = Executors.newCachedThreadPool();
  private CommandLoad others;

  @BeforeAll
  static void startReplicas(@TempDir Path directory) {
    Path files = directory.resolve("credentials");
    credentials = new Credentials(files);
    LocalClusterPlan plan =
        new LocalClusterPlan(
            REPLICAS, REPLICAS, List.of(), false, Map.of("credentials", files.toString()));
    cluster =
        new ClusterProcesses(
            directory,
            plan,
            ReplicaProcess.Jit.OPTIMIZING,
            "-Xmx512m",
            "-XX:MaxDirectMemorySize=2g");
    network = new EmulatedNetwork(Topologies.of("ring,30"), cluster.controllers());
    switches = cluster.awaitNetwork(network.size());
    for (int first = 0; first < RULES; first += 1000) {
      DatapathId dpid = switches.get(first / 1000 % switches.size());
      List<FlowRule> rules = CommandLoad.numberedRules(dpid, first, first + 1000);
      ClusterProcesses.await(
          "rules",
          TIMEOUT,
          () -> {
            CommandLoad.addRules(cluster.clients().get(0), rules, Optional.empty());
            return true;
          });
    }
  }

  @AfterAll
  static void stopReplicas() {
    Optional.ofNullable(network).ifPresent(EmulatedNetwork::close);
    Optional.ofNullable(cluster).ifPresent(it -> it.replicas().forEach(LocalReplica::kill));
  }

  @BeforeEach
  void startOthers() {
    ApiClient attacked = cluster.client(0, TIMEOUT);
    others = new CommandLoad(List.of(attacked), switches, 1, Duration.ofMillis(20));
  }

  private void awaitUpdates(int count) {
    int wanted = others.acknowledgedCount() + count;
    ClusterProcesses.await("more updates", TIMEOUT, () -> others.acknowledgedCount() >= wanted);
  }

  @AfterEach
  void assertThatOthersWereServed(TestInfo test) throws IOException {
    try {
      awaitUpdates(10);
      long pid = cluster.replicas().get(0).process().orElseThrow().pid();
      String status = Files.readString(Path.of("/proc/" + pid + "/status"));
      long peak = Long.parseLong(status.replaceFirst("(?s).*VmHWM:\\s*(\\d+).*", "$1")) >> 10;
      System.out.printf(
          "%s: %d updates of others, %d failed, longest pause %.0f ms; at most %d MiB resident so far%n",
          test.getDisplayName(),
          others.acknowledgedCount(),
          others.retries(),
          others.takeLongestGapMillis(),
          peak);
      assertThat(others.retries()).isZero();
      assertThat(peak).isLessThan(MAX_RESIDENT_MIB);
    } finally {
      others.close();
      senders.shutdownNow();
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  private Socket connect(int port) throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(4096);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.connect(new InetSocketAddress("127.0.0.1", port));
    return socket;
  }

  private Socket send(String request, int length) throws IOException {
    String head =
        "%s HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n";
    Socket socket = connect(LocalReplica.HTTP_PORT);
    socket
        .getOutputStream()
        .write(head.formatted(request, credentials.token(), length).getBytes(UTF_8));
    return socket;
  }

  /** Returns the status; 0 if the replica has closed the connection. */
  private static int status(Socket socket) throws IOException {
    try {
      String line = new String(socket.getInputStream().readNBytes(12), UTF_8);
      return line.isEmpty() ? 0 : Integer.parseInt(line.substring(9));
    } catch (SocketException reset) {
      return 0;
    }
  }

  private int post(String body) throws IOException {
    Socket socket = send("POST /api/v1/switches/1/flows", body.length());
    socket.getOutputStream().write(body.getBytes(UTF_8));
    return status(socket);
  }

  private <T> List<T> inParallel(int count, IntFunction<Callable<T>> sender) throws Exception {
    List<T> results = new ArrayList<>();
    for (Future<T> each :
        senders.invokeAll(
            IntStream.range(0, count).mapToObj(sender).toList(),
            TIMEOUT.toSeconds(),
            TimeUnit.SECONDS)) {
      results.add(each.get());
    }
    return results;
  }

  @Test
  void shouldRefuseTwelveBodiesOfFourMegabytesAtOnce() throws Exception {
    String fields =
        IntStream.range(100_000, 450_000)
            .mapToObj(i -> "\"" + i + "\":1")
            .collect(Collectors.joining(","));
    List<String> bodies =
        List.of(
            "[" + "{},".repeat(4 * MIB / 3 - 2) + "{}]",
            "[" + "1,".repeat(2 * MIB - 2) + "1]",
            "{" + fields + "}",
            "{\"actions\":[" + "\"a:1\",".repeat(4 * MIB / 6 - 9) + "\"a\"]}");

    assertThat(inParallel(12, i -> () -> post(bodies.get(i % bodies.size()))))
        .contains(400)
        .isSubsetOf(400, 503);
  }

  @Test
  void shouldRefuseAWordOfFourMegabytesAsAMatch() throws IOException {
    assertThat(post("{\"match\": \"" + "x".repeat(4_000_000) + "\", \"actions\": []}"))
        .isEqualTo(400);
  }

  @Test
  void shouldNeedNoThreadForAHundredBodiesThatTrickle() throws Exception {
    for (int i = 0; i < 100; i++) {
      send("POST /api/v1/flows", 1000);
    }
    for (int round = 0; round < 2; round++) {
      for (Socket socket : sockets) {
        socket.getOutputStream().write(' ');
      }
      TimeUnit.SECONDS.sleep(2); // the pace of the attack
    }
  }

  @Test
  void shouldGiveThePlaceOfReadersThatNeverReadToOneThatDoes() throws Exception {
    for (int i = 0; i < 70; i++) {
      send("GET /api/v1/flows", 0);
    }
    assertThat(inParallel(70, i -> () -> status(sockets.get(i))))
        .contains(200)
        .isSubsetOf(0, 200, 503);

    FlowApi flows = cluster.client(0, TIMEOUT).of(FlowApi.class);
    ClusterProcesses.await(
        "all rules",
        TIMEOUT,
        () ->
            flows
                    .listFlows(Optional.empty(), EntryFilter.ALL, Optional.empty(), false, false)
                    .size()
                >= RULES);
  }

  @Test
  void shouldNeedNoThreadForStrangersWhoAskOnAndNeverRead() throws Exception {
    for (int i = 0; i < 1000; i++) {
      String path = i % 2 == 0 ? "/page/outlines.json" : "/page/dom.js";
      String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
      connect(LocalReplica.HTTP_PORT)
          .getOutputStream()
          .write(request.repeat(i < 850 ? 0 : 100).getBytes(UTF_8));
      // A new connection is anonymous until its first request has been read, and 512 newer ones
      // would evict it. So the other client gets a turn long before that many have arrived.
      if (i % 100 == 0) {
        awaitUpdates(1);
      }
    }
    awaitUpdates(50);
    assertThat(status(sockets.get(0))).isZero();
  }

  /** Connects to the replicas' port as the last replica, with its certificate. */
  private DataOutputStream peer() throws Exception {
    String name = "r" + REPLICAS;
    X509Certificate own = Pem.certificates(credentials.certificate(name)).get(0);
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry(
        name, Pem.key(credentials.key(name), own), new char[0], new X509Certificate[] {own});
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    SSLContext tls = SSLContext.getInstance("TLS");
    TrustManager[] trust = {Tls.trusting(Pem.certificates(credentials.certificate("ca")))};
    tls.init(keys.getKeyManagers(), trust, null);
    Socket socket =
        tls.getSocketFactory().createSocket(connect(LocalReplica.RAFT_PORT), "r1", 0, true);
    ((SSLSocket) socket)
        .setEnabledCipherSuites(new String[] {"TLS_CHACHA20_POLY1305_SHA256"}); // fastest here
    DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    out.writeInt(12);
    out.writeBytes(PeerHello.text(name, "r1"));
    out.flush();
    return out;
  }

  @Test
  void shouldKeepOnlyAFewOfFortyFiveUnfinishedFrames() throws Exception {
    List<DataOutputStream> peers = new ArrayList<>();
    for (int i = 0; i < 45; i++) {
      peers.add(peer());
    }

    List<Boolean> taken = inParallel(45, i -> () -> sendsAllButTheEnd(peers.get(i)));

    assertThat(taken)
        .filteredOn(Boolean::booleanValue)
        .hasSizeLessThan(10); // the kernel takes some
  }

  private static boolean sendsAllButTheEnd(DataOutputStream peer) {
    try {
      peer.writeInt(32 * MIB - Integer.BYTES);
      byte[] part = new byte[MIB - 8];
      for (int i = 0; i < 32; i++) {
        peer.write(part);
      }
      peer.flush();
      return true;
    } catch (IOException evicted) {
      return false;
    }
  }

  @Test
  void shouldNotKeepSixThousandUnreadAnswers() throws Exception {
    String subject = "user/listed-rules"; // each answer has thousands
    DatapathId dpid =
        cluster.api(0, SwitchApi.class).listSwitches().stream()
            .filter(it -> it.master().equals(Optional.of(new ReplicaId("r1"))))
            .map(SwitchResponse::id)
            .findFirst()
            .orElse(new DatapathId(1));
    record Query(DatapathId dpid, List<FlowKey> only, boolean fresh) {}
    byte[] question = WireFormat.binary(Query.class).encode(new Query(dpid, List.of(), false));
    DataOutputStream peer = peer();
    for (int id = 0; id < 6000; id++) {
      peer.writeInt(1 + Long.BYTES + 1 + subject.length() + question.length);
      peer.writeByte('R');
      peer.writeLong(id);
      peer.writeByte(subject.length());
      peer.writeBytes(subject);
      peer.write(question);
    }
    peer.flush();
    awaitUpdates(Integer.getInteger("updates", 100));
  }
}
