package io.vantage.server.rest;

import io.javalin.config.RoutesConfig;
import io.vantage.model.DatapathId;
import io.vantage.openflow.gateway.GatewaySwitch;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.schema.Operation;
import io.vantage.server.api.schema.Role;
import io.vantage.server.http.Authenticator;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.eclipse.jetty.websocket.api.Callback;
import org.eclipse.jetty.websocket.api.Session;
import org.eclipse.jetty.websocket.api.StatusCode;

/**
 * The WebSocket on which an external controller talks to one switch. The reference of the
 * WebSockets describes its frames. No method blocks.
 */
final class GatewaySocket implements GatewaySwitch.Client {
  private static final String PATH = Operation.PREFIX + "openflow";
  private static final String ATTRIBUTE = GatewaySocket.class.getName();
  private static final int MAX_BATCH_BYTES = 256 << 10;

  /**
   * With more unsent bytes, packet-ins are dropped, as a switch drops them for a slow controller.
   */
  private static final int CONGESTED_BYTES = 8 << 20;

  private static final int MAX_UNSENT_BYTES = 128 << 20;
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);
  private static final int SWITCH_HAS_DISCONNECTED = 4000;

  private final Session session;
  private final GatewaySwitch sw;
  private final AtomicLong unsentBytes = new AtomicLong();

  private GatewaySocket(Session session, GatewaySwitch sw) {
    this.session = session;
    this.sw = sw;
    session.setMaxBinaryMessageSize(MAX_BATCH_BYTES);
    session.setIdleTimeout(IDLE_TIMEOUT);
  }

  static void register(
      RoutesConfig routes, Function<DatapathId, Optional<GatewaySwitch>> switches) {
    routes.get(
        PATH,
        context -> {
          throw new ApiException(426, "connect with a WebSocket");
        },
        new Authenticator.MinimumRole(Role.OPERATOR));
    routes.ws(
        PATH,
        socket -> {
          socket.onConnect(ws ->
              Optional.ofNullable(ws.queryParam("dpid"))
                  .filter(text -> text.matches("\\p{XDigit}{16}"))
                  .map(DatapathId::parse)
                  .flatMap(switches)
                  .ifPresentOrElse(
                      sw -> {
                        GatewaySocket client = new GatewaySocket(ws.session, sw);
                        ws.attribute(ATTRIBUTE, client);
                        sw.attach(client);
                      },
                      () ->
                          ws.closeSession(
                              StatusCode.TRY_AGAIN_LATER,
                              "this replica has no such switch for a gateway")));
          socket.onBinaryMessage(ws ->
              Optional.<GatewaySocket>ofNullable(ws.attribute(ATTRIBUTE))
                  .ifPresent(client -> client.forward(ws.data())));
          // The client attaches again after an error.
          socket.onError(ws -> {});
        });
  }

  private void forward(ByteBuffer frame) {
    byte[] batch = new byte[frame.remaining()];
    frame.get(batch);
    sw.send(this, batch);
  }

  @Override
  public void replies(int done, byte[] messages) {
    if (unsentBytes.addAndGet(messages.length) > MAX_UNSENT_BYTES) {
      session.disconnect();
      return;
    }
    Runnable sent = () -> unsentBytes.addAndGet(-messages.length);
    session.sendBinary(
        ByteBuffer.allocate(Integer.BYTES + messages.length).putInt(done).put(messages).flip(),
        Callback.from(sent, failure -> sent.run()));
  }

  @Override
  public void event(byte[] message, boolean isPacketIn) {
    if (session.isOpen() && (!isPacketIn || unsentBytes.get() < CONGESTED_BYTES)) {
      replies(0, message);
    }
  }

  @Override
  public void end(boolean hasDisconnected, String reason) {
    // With another code than NORMAL, Jetty would discard the replies that are still unsent.
    session.close(
        hasDisconnected ? SWITCH_HAS_DISCONNECTED : StatusCode.NORMAL, reason, Callback.NOOP);
  }
}
