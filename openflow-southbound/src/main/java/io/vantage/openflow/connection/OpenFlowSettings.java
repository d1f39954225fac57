package io.vantage.openflow.connection;

import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The address, deadlines and limits of an {@link OpenFlowServer}.
 *
 * @param address where to listen; port 0 picks a free one
 * @param maxConnections further connections are closed immediately
 * @param queueBytes maximum number of bytes that wait to be sent to one switch
 * @param threads event loops that serve all switches
 * @param tls if present, switches must use TLS; it determines whether they need a certificate
 */
public record OpenFlowSettings(
    InetSocketAddress address,
    Deadlines deadlines,
    int maxConnections,
    int queueBytes,
    int threads,
    Optional<Supplier<SslContext>> tls) {
  /**
   * How long a switch may take.
   *
   * @param handshake from accepting a connection to the complete handshake, including TLS
   * @param echoIdle silence of a switch after which it is sent an echo request
   * @param echoTimeout further silence after which its connection is closed
   * @param request after which an unanswered request fails; barriers and statistics have 12 times
   *     as long
   */
  public record Deadlines(
      Duration handshake, Duration echoIdle, Duration echoTimeout, Duration request) {}

  /** Returns settings with the usual deadlines, queues and threads. */
  public static OpenFlowSettings of(
      InetSocketAddress address, int maxConnections, Optional<Supplier<SslContext>> tls) {
    Duration timeout = Duration.ofSeconds(5);
    return new OpenFlowSettings(
        address,
        new Deadlines(timeout, timeout, Duration.ofSeconds(10), timeout),
        maxConnections,
        4 << 20,
        Runtime.getRuntime().availableProcessors(),
        tls);
  }
}
