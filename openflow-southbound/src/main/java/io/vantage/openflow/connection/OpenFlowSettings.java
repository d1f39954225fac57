package io.vantage.openflow.connection;

import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The address, timeouts and limits of an {@link OpenFlowServer}.
 *
 * @param address where to listen. Port 0 picks a free port.
 * @param maxConnections the maximum number of connections. Further ones are closed immediately.
 * @param queueBytes the maximum number of bytes that wait to be sent to one switch
 * @param threads the number of event loops, which all switches share
 * @param tls if present, switches must use TLS. The TLS context decides whether switches need a
 *     client certificate.
 */
public record OpenFlowSettings(
    InetSocketAddress address,
    Timeouts timeouts,
    int maxConnections,
    int queueBytes,
    int threads,
    Optional<Supplier<SslContext>> tls) {
  /**
   * The timeouts for a switch.
   *
   * @param handshake the time from the start of the handshake until it is complete, including TLS
   * @param echoIdle how long a switch may be silent before it is sent an echo request
   * @param echoTimeout how long to wait for the echo reply before closing the connection
   * @param request how long to wait for a reply. Barriers and statistics get 12 times as long.
   */
  public record Timeouts(
      Duration handshake, Duration echoIdle, Duration echoTimeout, Duration request) {}

  /** Returns settings with the default timeouts, queue size and number of threads. */
  public static OpenFlowSettings of(
      InetSocketAddress address, int maxConnections, Optional<Supplier<SslContext>> tls) {
    Duration timeout = Duration.ofSeconds(5);
    return new OpenFlowSettings(
        address,
        new Timeouts(timeout, timeout, Duration.ofSeconds(10), timeout),
        maxConnections,
        4 << 20,
        Runtime.getRuntime().availableProcessors(),
        tls);
  }
}
