package io.vantage.server.rest;

import io.vantage.model.DatapathId;
import io.vantage.openflow.gateway.GatewaySwitch;
import io.vantage.server.api.schema.Operation;
import io.vantage.server.http.Router;
import io.vantage.server.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;

/**
 * The WebSocket on which an external controller talks to one switch. The reference of the
 * WebSockets describes its frames. No method blocks.
 */
final class GatewaySocket implements GatewaySwitch.Client, WebSocket.Listener {
  private static final String PATH = Operation.PREFIX + "openflow";
  private static final int MAX_BATCH_BYTES = 256 << 10;

  /**
   * With more unsent bytes, packet-ins are dropped, as a switch drops them for a slow controller.
   */
  private static final int CONGESTED_BYTES = 8 << 20;

  private static final int MAX_UNSENT_BYTES = 128 << 20;
  private static final int SWITCH_HAS_DISCONNECTED = 4000;

  private final WebSocket socket;
  private final GatewaySwitch sw;

  private GatewaySocket(WebSocket socket, GatewaySwitch sw) {
    this.socket = socket;
    this.sw = sw;
  }

  static void register(Router router, Function<DatapathId, Optional<GatewaySwitch>> switches) {
    router.addWebSocket(
        PATH,
        exchange -> {
          Optional<DatapathId> dpid =
              exchange
                  .query("dpid")
                  .filter(text -> text.matches("\\p{XDigit}{16}"))
                  .map(DatapathId::parse);
          exchange.upgrade(MAX_BATCH_BYTES, socket -> attach(socket, dpid.flatMap(switches)));
        });
  }

  private static WebSocket.Listener attach(WebSocket socket, Optional<GatewaySwitch> sw) {
    if (sw.isEmpty()) {
      socket.close(WebSocket.TRY_AGAIN_LATER, "this replica has no such switch for a gateway");
      return new WebSocket.Listener() {};
    }
    GatewaySocket client = new GatewaySocket(socket, sw.get());
    sw.get().attach(client);
    return client;
  }

  @Override
  public void onBinary(byte[] batch) {
    sw.send(this, batch);
  }

  @Override
  public void replies(int done, byte[] messages) {
    if (socket.unsentBytes() + messages.length > MAX_UNSENT_BYTES) {
      socket.disconnect();
      return;
    }
    socket.sendBinary(
        ByteBuffer.allocate(Integer.BYTES + messages.length).putInt(done).put(messages).array());
  }

  @Override
  public void event(byte[] message, boolean isPacketIn) {
    if (socket.isOpen() && (!isPacketIn || socket.unsentBytes() < CONGESTED_BYTES)) {
      replies(0, message);
    }
  }

  @Override
  public void end(boolean hasDisconnected, String reason) {
    socket.close(hasDisconnected ? SWITCH_HAS_DISCONNECTED : WebSocket.NORMAL_CLOSURE, reason);
  }
}
