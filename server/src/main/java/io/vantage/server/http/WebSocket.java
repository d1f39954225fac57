package io.vantage.server.http;

import static io.netty.handler.codec.http.HttpHeaderNames.CONNECTION;
import static io.netty.handler.codec.http.HttpHeaderNames.SEC_WEBSOCKET_KEY;
import static io.netty.handler.codec.http.HttpHeaderNames.SEC_WEBSOCKET_VERSION;
import static io.netty.handler.codec.http.HttpHeaderNames.UPGRADE;

import com.google.common.base.Ascii;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.Utf8FrameValidator;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.vantage.server.api.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's end of a WebSocket (RFC 6455). It is closed when no data has passed for 30 seconds.
 * It is thread-safe, and no method blocks.
 */
public final class WebSocket {
  private static final Logger LOG = LoggerFactory.getLogger(WebSocket.class);

  public static final int NORMAL_CLOSURE = 1000;
  public static final int TRY_AGAIN_LATER = 1013;

  private static final String VERSION = "13";
  private static final int MAX_REASON_LENGTH = 123;

  /** How long a silent client may take to confirm that the socket is closed. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  /** Gets the messages of a client on an event loop that serves many, so it must not block. */
  public interface Listener {
    /** Gets a text message, in UTF-8. */
    default void onText(byte[] text) {}

    default void onBinary(byte[] message) {}

    /** Runs once, with whether the client has closed the socket with the normal status. */
    default void onClosed(boolean isOnPurpose) {}
  }

  private final ClientConnection connection;
  private final AtomicBoolean isClosing = new AtomicBoolean();

  private volatile int messageLimit = Integer.MAX_VALUE;

  private WebSocket(ClientConnection connection) {
    this.connection = connection;
  }

  /** Answers the handshake of a client. Fails with status 426 if the request is none. */
  static void accept(
      HttpExchange exchange,
      RequestReader reader,
      int maxMessageBytes,
      Function<WebSocket, Listener> onOpen) {
    HttpHeaders headers = exchange.head.headers();
    if (!headers.contains(UPGRADE, "websocket", /* ignoreCase= */ true)
        || !headers.containsValue(CONNECTION, UPGRADE, /* ignoreCase= */ true)
        || !headers.contains(SEC_WEBSOCKET_VERSION, VERSION, /* ignoreCase= */ false)
        || !headers.contains(SEC_WEBSOCKET_KEY)) {
      exchange.setHeader(SEC_WEBSOCKET_VERSION, VERSION);
      throw new ApiException(426, "connect with a WebSocket");
    }
    FullHttpRequest request =
        new DefaultFullHttpRequest(
            exchange.head.protocolVersion(), exchange.head.method(), exchange.head.uri());
    request.headers().set(headers);
    WebSocket socket = new WebSocket(exchange.connection);
    exchange.connection.execute(() -> socket.open(request, reader, maxMessageBytes, onOpen));
  }

  private void open(
      FullHttpRequest request,
      RequestReader reader,
      int maxMessageBytes,
      Function<WebSocket, Listener> onOpen) {
    if (!connection.channel.isActive() || connection.channel.isInputShutdown()) {
      connection.close();
      return;
    }
    WebSocketDecoderConfig decoding =
        WebSocketDecoderConfig.newBuilder()
            .maxFramePayloadLength(maxMessageBytes)
            .closeOnProtocolViolation(false)
            .build();
    ChannelPipeline pipeline = connection.channel.pipeline().remove(reader);
    var _ =
        new WebSocketServerHandshaker13(request.uri(), null, decoding)
            .handshake(connection.channel, request);
    pipeline.addLast(
        new FlushConsolidationHandler(
            FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES,
            /* consolidateWhenNoReadInProgress= */ true),
        new SizeCheck(),
        new Utf8FrameValidator(/* closeOnProtocolViolation= */ false),
        new WebSocketFrameAggregator(maxMessageBytes),
        new Frames(onOpen.apply(this)));
    connection.channel.config().setAutoRead(true);
  }

  /** Limits the client's next messages further than {@link HttpExchange#upgrade} has. */
  public void limitMessages(int maxBytes) {
    messageLimit = maxBytes;
  }

  /** Sends a text message, which is given in UTF-8. */
  public void sendText(byte[] text) {
    send(new TextWebSocketFrame(Unpooled.wrappedBuffer(text)));
  }

  public void sendBinary(byte[] message) {
    send(new BinaryWebSocketFrame(Unpooled.wrappedBuffer(message)));
  }

  private void send(WebSocketFrame frame) {
    if (isOpen()) {
      var _ = connection.send(frame, frame.content().readableBytes());
    }
  }

  /** Returns the size of the messages that the kernel has not accepted yet. */
  public long unsentBytes() {
    return connection.unsentBytes();
  }

  public boolean isOpen() {
    return !isClosing.get() && connection.channel.isActive();
  }

  /** Closes the socket after the messages so far, with a reason in ASCII. */
  public void close(int status, String reason) {
    if (!isClosing.getAndSet(true)) {
      var _ =
          connection
              .send(
                  new CloseWebSocketFrame(status, Ascii.truncate(reason, MAX_REASON_LENGTH, "...")),
                  0)
              .thenRun(() -> connection.setIdleTimeout(CLOSE_TIMEOUT));
    }
  }

  /** Closes the connection at once, and discards the unsent messages. */
  public void disconnect() {
    connection.close();
  }

  private final class SizeCheck extends ChannelInboundHandlerAdapter {
    private long bytesOfMessage;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      WebSocketFrame frame = (WebSocketFrame) message;
      if (frame instanceof TextWebSocketFrame || frame instanceof BinaryWebSocketFrame) {
        bytesOfMessage = frame.content().readableBytes();
      } else if (frame instanceof ContinuationWebSocketFrame) {
        bytesOfMessage += frame.content().readableBytes();
      }
      if (bytesOfMessage > messageLimit && !(frame instanceof CloseWebSocketFrame)) {
        frame.release();
        throw new TooLongFrameException();
      }
      context.fireChannelRead(frame);
    }
  }

  private final class Frames extends SimpleChannelInboundHandler<WebSocketFrame> {
    private final Listener listener;
    private boolean isOnPurpose;

    Frames(Listener listener) {
      this.listener = listener;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, WebSocketFrame frame) {
      switch (frame) {
        case CloseWebSocketFrame last -> {
          isOnPurpose = isOpen() && last.statusCode() == NORMAL_CLOSURE;
          if (!isClosing.getAndSet(true)) {
            var _ = context.writeAndFlush(last.retain());
          }
          // Our own close frame may still wait for the event loop.
          connection.execute(context::close);
        }
        case TextWebSocketFrame _ when isOpen() ->
            listener.onText(ByteBufUtil.getBytes(frame.content()));
        case BinaryWebSocketFrame _ when isOpen() ->
            listener.onBinary(ByteBufUtil.getBytes(frame.content()));
        // RFC 6455 lets a server skip pings, so a client that does not read fills no buffer.
        case PingWebSocketFrame _ when isOpen() && context.channel().isWritable() -> {
          var _ = context.writeAndFlush(new PongWebSocketFrame(frame.content().retain()));
        }
        default -> {}
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof IdleStateEvent && isOpen()) {
        close(WebSocketCloseStatus.ENDPOINT_UNAVAILABLE.code(), "the socket has been idle");
      } else if (event instanceof IdleStateEvent || event instanceof ChannelInputShutdownEvent) {
        disconnect();
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      switch (cause) {
        case CorruptedWebSocketFrameException broken ->
            close(broken.closeStatus().code(), broken.closeStatus().reasonText());
        case TooLongFrameException _ ->
            close(WebSocketCloseStatus.MESSAGE_TOO_BIG.code(), "Message too big");
        case IOException _, PrematureChannelClosureException _ -> disconnect();
        default -> {
          LOG.warn("closing the WebSocket of {}", connection.remote, cause);
          close(WebSocketCloseStatus.INTERNAL_SERVER_ERROR.code(), "");
        }
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      listener.onClosed(isOnPurpose);
    }
  }
}
