package io.vantage.server.http;

import io.javalin.http.Context;
import io.vantage.concurrent.SharedLimit;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;
import org.eclipse.jetty.websocket.core.WebSocketConnection;

/**
 * A Jetty connector that limits the number of connections, and reads WebSockets directly on the
 * selector thread. WebSocket handlers therefore must not block. By default, Jetty assumes that they
 * block, and wakes two more threads for each message.
 *
 * <p>All unauthenticated connections share one connection limit, and each token name has a limit of
 * its own. When a limit is reached, a new connection evicts the least active connection under the
 * same limit. A new connection counts as unauthenticated until its first request has been read, so
 * a flood of connections can evict it in that moment.
 */
final class DirectConnector extends ServerConnector {
  private static final int MAX_CONNECTIONS = 512;
  private static final int TOKEN_CHECK_SECONDS = 2;

  private final SharedLimit anonymousLimit = SharedLimit.ofConnections(MAX_CONNECTIONS);
  private final Map<String, SharedLimit> limitsByTokenName = new ConcurrentHashMap<>();

  /**
   * Creates a connector for one port.
   *
   * @param tls if present, the port accepts HTTPS as well as HTTP
   */
  DirectConnector(
      Server server,
      HttpConfiguration http,
      String bind,
      int port,
      Optional<SslContextFactory.Server> tls) {
    super(server, protocols(http, tls));
    setHost(bind);
    setPort(port);
    setAcceptQueueSize(MAX_CONNECTIONS);
  }

  private static ConnectionFactory[] protocols(
      HttpConfiguration http, Optional<SslContextFactory.Server> tls) {
    HttpConnectionFactory plain = new HttpConnectionFactory(http);
    if (tls.isEmpty()) {
      return new ConnectionFactory[] {plain};
    }
    // Jetty's check of the SNI host name is off, because HttpServer checks host names itself.
    http.addCustomizer(new SecureRequestCustomizer(false));
    return new ConnectionFactory[] {
      new DetectorConnectionFactory(new SslConnectionFactory(tls.get(), plain.getProtocol())), plain
    };
  }

  /** Returns the connection of a request. */
  static Client clientOf(Context context) {
    EndPoint endPoint =
        ServletContextRequest.getServletContextRequest(context.req())
            .getConnectionMetaData()
            .getConnection()
            .getEndPoint();
    return (Client) (endPoint instanceof EndPoint.Wrapper tls ? tls.unwrap() : endPoint);
  }

  @Override
  protected void doStart() throws Exception {
    super.doStart();
    closeRevoked();
  }

  /**
   * Periodically closes connections whose token is revoked or expired. Event streams and WebSockets
   * would otherwise stay open.
   */
  private void closeRevoked() {
    getScheduler().schedule(this::closeRevoked, TOKEN_CHECK_SECONDS, TimeUnit.SECONDS);
    getConnectedEndPoints().stream()
        .filter(endPoint -> !((Client) endPoint).isValid.getAsBoolean())
        .forEach(EndPoint::close);
  }

  @Override
  protected SocketChannelEndPoint newEndPoint(
      SocketChannel channel, ManagedSelector selector, SelectionKey key) {
    Client client = new Client(channel, selector, key);
    client.setIdleTimeout(getIdleTimeout());
    client.moveTo(anonymousLimit);
    return client;
  }

  /** The connection of one client. This class is thread-safe. */
  final class Client extends SocketChannelEndPoint {
    private final AtomicReference<SharedLimit.Usage> currentShare =
        new AtomicReference<>(anonymousLimit.open(this::close));
    private volatile String tokenName = "";
    private volatile BooleanSupplier isValid = () -> true;

    private Client(SocketChannel channel, ManagedSelector selector, SelectionKey key) {
      super(channel, selector, key, DirectConnector.this.getScheduler());
    }

    /**
     * Counts this connection against the limit of a token name. The connection is closed when the
     * token becomes invalid.
     */
    void admit(String name, BooleanSupplier tokenIsValid) {
      isValid = tokenIsValid;
      if (!name.equals(tokenName)) {
        tokenName = name;
        moveTo(
            limitsByTokenName.computeIfAbsent(
                name, _ -> SharedLimit.ofConnections(MAX_CONNECTIONS)));
      }
      currentShare.get().recordProgress();
    }

    private void moveTo(SharedLimit limit) {
      SharedLimit.Usage share = limit.open(this::close);
      currentShare.getAndSet(share).close();
      share.trySetAmount(1);
      if (!isOpen()) {
        share.close();
      }
    }

    InetSocketAddress local() {
      return (InetSocketAddress) getLocalSocketAddress();
    }

    /**
     * Returns whether the client is on this machine. The result is false after the client has
     * disconnected.
     */
    boolean isLoopback() {
      return getRemoteSocketAddress() instanceof InetSocketAddress remote
          && remote.getAddress().isLoopbackAddress();
    }

    /**
     * Tries a pending write once more before the connection times out. Linux reports a socket as
     * writable only when a third of its send buffer is free. That can be megabytes, so a client
     * that reads slowly would otherwise look like one that does not read.
     */
    @Override
    protected void onIdleExpired(TimeoutException timeout) {
      getWriteFlusher().completeWrite();
      if (getIdleFor() >= getIdleTimeout()) {
        super.onIdleExpired(timeout);
      }
    }

    @Override
    public void onClose(Throwable cause) {
      currentShare.get().close();
      super.onClose(cause);
    }

    @Override
    public void fillInterested(Callback readable) {
      super.fillInterested(
          getConnection() instanceof WebSocketConnection
              ? Callback.from(InvocationType.NON_BLOCKING, readable::succeeded, readable::failed)
              : readable);
    }
  }
}
