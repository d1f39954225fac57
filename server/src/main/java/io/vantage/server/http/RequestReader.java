package io.vantage.server.http;

import static io.netty.handler.codec.http.HttpHeaderNames.CONNECTION;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.ReferenceCountUtil;
import io.vantage.concurrent.SharedLimit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the requests of one connection to the worker threads, one at a time, and decides whether
 * the connection stays open after each response. It is confined to the connection's event loop.
 */
final class RequestReader extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(RequestReader.class);

  /** How long a client may go on sending a request that has been refused. */
  private static final Duration MAX_LINGER = Duration.ofSeconds(10);

  private enum State {
    IDLE,
    /** A request has begun. It is dispatched when all bytes that have arrived are decoded. */
    RECEIVING,
    SERVING,
    RESPONDING,
    CLOSING
  }

  private final ClientConnection connection;
  private final SharedLimit bodyMemory;
  private final Executor workers;
  private final Consumer<HttpExchange> server;

  /** What the client has sent behind the current request. Reading pauses until it is served. */
  private final Queue<Object> pipelined = new ArrayDeque<>();

  private State state = State.IDLE;
  private HttpExchange current;
  private boolean keepsAlive;

  RequestReader(
      ClientConnection connection,
      SharedLimit bodyMemory,
      Executor workers,
      Consumer<HttpExchange> server) {
    this.connection = connection;
    this.bodyMemory = bodyMemory;
    this.workers = workers;
    this.server = server;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (state == State.CLOSING) {
      ReferenceCountUtil.release(message);
    } else if (state != State.IDLE && current.body.isComplete()) {
      pipelined.add(message);
      connection.channel.config().setAutoRead(false);
    } else {
      accept(message);
    }
  }

  private void accept(Object message) {
    if (message instanceof HttpRequest head) {
      IncomingBody body = new IncomingBody(head, connection, bodyMemory, workers);
      current = new HttpExchange(head, body, connection, this);
      state = State.RECEIVING;
    }
    if (message instanceof HttpContent content) {
      current.body.add(content);
    }
    ReferenceCountUtil.release(message);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    dispatch();
  }

  private void dispatch() {
    if (state == State.RECEIVING) {
      state = State.SERVING;
      HttpExchange exchange = current;
      workers.execute(() -> server.accept(exchange));
    }
  }

  /** Sends the head of the response, which may also contain all of its body. */
  void begin(HttpResponse head, boolean endsWithConnection) {
    // A client without a token could otherwise queue so many requests that they take minutes.
    boolean floods = current.caller().isEmpty() && !pipelined.isEmpty();
    keepsAlive =
        HttpUtil.isKeepAlive(current.head)
            && current.head.decoderResult().isSuccess()
            && current.body.isComplete()
            && !connection.channel.isInputShutdown()
            && !endsWithConnection
            && !floods;
    if (!keepsAlive) {
      head.headers().set(CONNECTION, HttpHeaderValues.CLOSE);
    } else if (!current.head.protocolVersion().isKeepAliveDefault()) {
      head.headers().set(CONNECTION, HttpHeaderValues.KEEP_ALIVE);
    }
    state = State.RESPONDING;
    if (head instanceof LastHttpContent) {
      end(head);
    } else {
      connection.channel.writeAndFlush(head, connection.channel.voidPromise());
      if (connection.channel.isInputShutdown()) {
        inputEnded();
      }
    }
  }

  /** Sends the last part of the response, and then turns to the next request. */
  void end(Object last) {
    connection
        .channel
        .writeAndFlush(last)
        .addListener(write -> {
          current.body.discard();
          if (keepsAlive && write.isSuccess() && !connection.channel.isInputShutdown()) {
            serveNext();
          } else {
            closeGracefully();
          }
        });
  }

  private void serveNext() {
    state = State.IDLE;
    while (!pipelined.isEmpty() && (state == State.IDLE || !current.body.isComplete())) {
      accept(pipelined.remove());
    }
    connection.channel.config().setAutoRead(pipelined.isEmpty());
    dispatch();
  }

  /**
   * Linux resets a connection that is closed with unread data, and the client may then lose the
   * response. So the rest of what the client sends is read and discarded first.
   */
  private void closeGracefully() {
    state = State.CLOSING;
    boolean hasReadAll = current.body.isComplete() && pipelined.isEmpty();
    if (hasReadAll || connection.channel.isInputShutdown()) {
      var _ = connection.channel.close();
      return;
    }
    if (connection.channel.pipeline().get(SslHandler.class) instanceof SslHandler tls) {
      var _ = tls.closeOutbound();
    }
    var _ = connection.channel.shutdownOutput();
    connection.channel.config().setAutoRead(true);
    Runnable close = connection::close;
    var _ =
        connection.channel.eventLoop().schedule(close, MAX_LINGER.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent && state == State.SERVING) {
      current.body.failIfAwaited(408, "the body has stopped arriving");
    } else if (event instanceof IdleStateEvent && state != State.RESPONDING) {
      var _ = context.close();
    } else if (event instanceof ChannelInputShutdownEvent) {
      inputEnded();
    }
  }

  /** A client may close its direction after a request. During an event stream, it has left. */
  private void inputEnded() {
    if (state == State.SERVING) {
      current.body.discard();
    } else if (state != State.RESPONDING || current.isEventStream()) {
      connection.close();
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (state != State.IDLE) {
      current.body.discard();
    }
    pipelined.forEach(ReferenceCountUtil::release);
    pipelined.clear();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("closing the connection of {}: {}", connection.remote, cause.toString());
    var _ = context.close();
  }
}
