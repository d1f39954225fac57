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
 * A connector that reads WebSockets on the selector's thread, so their handlers must not block.
 * Jetty assumes that they do, and wakes two more threads for each message.
 *
 * <p>Connections without a token have a number of places, and so have those of each token's holder.
 * A new connection takes the place of the least active one of its own kind.
 */
final class DirectConnector extends ServerConnector {
  private static final int PLACES = 512;
  private static final int CHECK_SECONDS = 2;

  private final SharedLimit strangers = SharedLimit.ofConnections(PLACES);
  private final Map<String, SharedLimit> holders = new ConcurrentHashMap<>();

  /**
   * @param tls if present, the port speaks HTTPS as well as HTTP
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
    setAcceptQueueSize(PLACES);
  }

  private static ConnectionFactory[] protocols(
      HttpConfiguration http, Optional<SslContextFactory.Server> tls) {
    HttpConnectionFactory plain = new HttpConnectionFactory(http);
    if (tls.isEmpty()) {
      return new ConnectionFactory[] {plain};
    }
    http.addCustomizer(new SecureRequestCustomizer(false)); // the server checks names itself
    return new ConnectionFactory[] {
      new DetectorConnectionFactory(new SslConnectionFactory(tls.get(), plain.getProtocol())), plain
    };
  }

  /** Returns the connection of a request. */
  static Client clientOf(Context context) {
    EndPoint end =
        ServletContextRequest.getServletContextRequest(context.req())
            .getConnectionMetaData()
            .getConnection()
            .getEndPoint();
    return (Client) (end instanceof EndPoint.Wrapper tls ? tls.unwrap() : end);
  }

  @Override
  protected void doStart() throws Exception {
    super.doStart();
    closeRevoked();
  }

  /** Streams and WebSockets would otherwise outlive their token. */
  private void closeRevoked() {
    getScheduler().schedule(this::closeRevoked, CHECK_SECONDS, TimeUnit.SECONDS);
    getConnectedEndPoints().stream()
        .filter(end -> !((Client) end).isValid.getAsBoolean())
        .forEach(EndPoint::close);
  }

  @Override
  protected SocketChannelEndPoint newEndPoint(
      SocketChannel channel, ManagedSelector selector, SelectionKey key) {
    Client client = new Client(channel, selector, key);
    client.setIdleTimeout(getIdleTimeout());
    client.moveTo(strangers);
    return client;
  }

  /** One connection. Thread-safe. */
  final class Client extends SocketChannelEndPoint {
    private final AtomicReference<SharedLimit.Share> place =
        new AtomicReference<>(strangers.open(this::close));
    private volatile String holder = "";
    private volatile BooleanSupplier isValid = () -> true;

    private Client(SocketChannel channel, ManagedSelector selector, SelectionKey key) {
      super(channel, selector, key, DirectConnector.this.getScheduler());
    }

    /** Counts this connection as one of a token's holder, and closes it when the token ends. */
    void admit(String name, BooleanSupplier whileValid) {
      isValid = whileValid;
      if (!name.equals(holder)) {
        holder = name;
        moveTo(holders.computeIfAbsent(name, fresh -> SharedLimit.ofConnections(PLACES)));
      }
      place.get().progress();
    }

    private void moveTo(SharedLimit places) {
      SharedLimit.Share share = places.open(this::close);
      place.getAndSet(share).close();
      share.hold(1);
      if (!isOpen()) {
        share.close();
      }
    }

    InetSocketAddress local() {
      return (InetSocketAddress) getLocalSocketAddress();
    }

    /** Returns whether the other end is on this machine; false once it has gone. */
    boolean isLoopback() {
      return getRemoteSocketAddress() instanceof InetSocketAddress remote
          && remote.getAddress().isLoopbackAddress();
    }

    @Override
    public void onClose(Throwable cause) {
      place.get().close();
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
