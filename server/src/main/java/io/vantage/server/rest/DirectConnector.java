package io.vantage.server.rest;

import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;
import org.eclipse.jetty.websocket.core.WebSocketConnection;

/**
 * A connector that reads WebSockets on the selector's thread, so their handlers must not block.
 * Jetty assumes that they do, and wakes two more threads for each message.
 */
final class DirectConnector extends ServerConnector {
  DirectConnector(Server server, HttpConfiguration http, String bind, int port) {
    super(server, new HttpConnectionFactory(http));
    setHost(bind);
    setPort(port);
  }

  @Override
  protected SocketChannelEndPoint newEndPoint(
      SocketChannel channel, ManagedSelector selector, SelectionKey key) {
    SocketChannelEndPoint end =
        new SocketChannelEndPoint(channel, selector, key, getScheduler()) {
          @Override
          public void fillInterested(Callback readable) {
            super.fillInterested(
                getConnection() instanceof WebSocketConnection
                    ? Callback.from(
                        InvocationType.NON_BLOCKING, readable::succeeded, readable::failed)
                    : readable);
          }
        };
    end.setIdleTimeout(getIdleTimeout());
    return end;
  }
}
