package io.vantage.openflow.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ResourceLeakDetector;
import io.vantage.openflow.connection.OpenFlowSettings.Timeouts;
import io.vantage.openflow.session.MemoryLimit;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A server on a free port, its listener, and a log that is read for leaks at the end. */
abstract class ServerTest {
  /** For the deadlines of the server that a test must not reach. */
  private static final Duration NEVER = Duration.ofHours(1);

  final RecordingListener listener = newListener();
  MemoryLimit memory = MemoryLimit.quarterOfHeap();
  private OpenFlowServer server;
  private InetSocketAddress address;
  LogCapture log;

  RecordingListener newListener() {
    return new RecordingListener();
  }

  /** For tests with very many messages: watches every hundredth buffer instead of every one. */
  static void watchFewBuffers() {
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.SIMPLE);
  }

  /** Uses long timeouts, so that no unexpected echo request arrives on a slow machine. */
  static OpenFlowSettings settings() {
    return settings(new Timeouts(NEVER, NEVER, NEVER, NEVER));
  }

  private static OpenFlowSettings settings(Timeouts timeouts) {
    return settings(timeouts, 100, 4 << 20, Optional.empty());
  }

  static OpenFlowSettings settings(
      Timeouts timeouts, int maxConnections, int queueBytes, Optional<SslContext> tls) {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return new OpenFlowSettings(
        any, timeouts, maxConnections, queueBytes, 2, tls.map(it -> () -> it));
  }

  static OpenFlowSettings handshakeWithin(Duration timeout) {
    return settings(new Timeouts(timeout, NEVER, NEVER, NEVER));
  }

  static OpenFlowSettings requestsWithin(Duration timeout) {
    return settings(new Timeouts(NEVER, NEVER, NEVER, timeout));
  }

  static OpenFlowSettings echoAfter(Duration idle, Duration timeout) {
    return settings(new Timeouts(NEVER, idle, timeout, NEVER));
  }

  @BeforeEach
  void startServer() throws Exception {
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    log = new LogCapture();
    start(settings());
  }

  void restart(OpenFlowSettings settings) throws Exception {
    server.close();
    start(settings);
  }

  private void start(OpenFlowSettings settings) throws Exception {
    server = new OpenFlowServer(settings, listener, memory);
    address = server.start();
  }

  @AfterEach
  void stopServer() {
    server.close();
    log.close();
    assertThat(log.lines()).noneMatch(ServerTest::reportsOurLeak);
  }

  /** Once for all tests, since collecting all garbage takes longer than most of them. */
  @AfterAll
  static void findLeaks() {
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    try (LogCapture log = new LogCapture()) {
      for (int i = 0; i < 2; i++) { // the JVM may tell Netty of lost buffers a moment later
        System.gc();
        ByteBufAllocator.DEFAULT.buffer(1).release();
      }
      assertThat(log.lines()).noneMatch(ServerTest::reportsOurLeak);
    }
  }

  /** Leaks are found late: buffers that another test gave to the library alone do not count. */
  private static boolean reportsOurLeak(String line) {
    return line.contains("LEAK") && line.contains("io.vantage.openflow.connection.");
  }

  InetSocketAddress address() {
    return address;
  }

  void awaitPackets(int count) {
    Awaitility.await().until(() -> listener.packets.size() >= count);
  }
}
