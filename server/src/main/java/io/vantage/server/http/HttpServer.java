package io.vantage.server.http;

import com.google.common.util.concurrent.MoreExecutors;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.vantage.cluster.tls.Tls;
import io.vantage.concurrent.SharedLimit;
import io.vantage.server.api.ApiException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * An HTTP/1.1 server on Netty's codec. Event loops move the bytes, and worker threads run the
 * handlers, which may block.
 */
public final class HttpServer implements AutoCloseable {
  /**
   * The maximum number of workers. Each request that waits for the cluster occupies one (see {@link
   * Router#MAX_WAITING}). Further requests are queued, at most one for each connection.
   */
  private static final int MAX_WORKERS = Router.MAX_WAITING + Router.MAX_READING + 16;

  /** The limit of the request line, and that of all headers together. */
  private static final int MAX_HEAD_BYTES = 8 << 10;

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 4),
          new DefaultThreadFactory("http-net", /* daemon= */ true),
          NioIoHandler.newFactory());
  private final ExecutorService workers = newWorkers();
  private final ClientConnection.Limits connections = new ClientConnection.Limits();
  private final SharedLimit requestMemory = newMemoryLimit();
  private final ResponseSender responses = new ResponseSender(newMemoryLimit(), workers);
  private final RouteTable routes = new RouteTable();
  private final SourceCheck sources;
  private final Channel listener;

  /**
   * Creates the server and starts listening.
   *
   * @param isOwnName returns whether a lower-case host name is a name of this server
   * @param isTrustedOrigin returns whether web pages from another origin may send requests (CORS)
   * @param tls if present, the port accepts HTTPS as well as HTTP. Without TLS, other machines may
   *     request only {@code /health}.
   * @param handlers registers the handlers
   * @throws UncheckedIOException if the address cannot be bound
   */
  public HttpServer(
      String bind,
      int port,
      Predicate<String> isOwnName,
      Predicate<String> isTrustedOrigin,
      Optional<Supplier<SslContext>> tls,
      Consumer<RouteTable> handlers) {
    this.sources = new SourceCheck(isOwnName, isTrustedOrigin);
    handlers.accept(routes);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, ClientConnection.MAX_CONNECTIONS)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    accept(channel, tls);
                  }
                })
            .bind(bind, port)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      close();
      String what = "cannot listen for HTTP at %s:%d: %s".formatted(bind, port, reasonOf(bound));
      throw new UncheckedIOException(what, new IOException(what, bound.cause()));
    }
    this.listener = bound.channel();
  }

  private static String reasonOf(ChannelFuture bound) {
    return Optional.ofNullable(bound.cause().getMessage()).orElse("the host name is unknown");
  }

  private static SharedLimit newMemoryLimit() {
    return SharedLimit.ofBytes(Runtime.getRuntime().maxMemory() / 8);
  }

  /**
   * Returns a pool that starts a thread only if none is idle, and queues only if all are busy. The
   * pools of {@link java.util.concurrent.Executors} do only one of these.
   */
  private static ExecutorService newWorkers() {
    LinkedTransferQueue<Runnable> queue =
        new LinkedTransferQueue<>() {
          @Override
          public boolean offer(Runnable task) {
            return tryTransfer(task);
          }
        };
    return new ThreadPoolExecutor(
        1,
        MAX_WORKERS,
        1,
        TimeUnit.MINUTES,
        queue,
        new DefaultThreadFactory("http", /* daemon= */ true),
        (task, _) -> queue.put(task));
  }

  private void accept(SocketChannel channel, Optional<Supplier<SslContext>> tls) {
    ClientConnection connection = new ClientConnection(channel, connections);
    channel.pipeline().addLast(connection);
    tls.ifPresent(current -> channel.pipeline().addLast(new OptionalSslHandler(current.get())));
    HttpDecoderConfig limits =
        new HttpDecoderConfig()
            .setMaxInitialLineLength(MAX_HEAD_BYTES)
            .setMaxHeaderSize(MAX_HEAD_BYTES)
            .setMaxChunkSize(Integer.MAX_VALUE);
    channel
        .pipeline()
        .addLast(
            new HttpRequestDecoder(limits),
            new HttpResponseEncoder(),
            new RequestReader(connection, requestMemory, workers, this::serve));
  }

  private void serve(HttpExchange exchange) {
    var _ =
        CompletableFuture.completedFuture(exchange)
            .thenCompose(this::handle)
            .whenComplete((_, failure) -> {
              if (failure != null) {
                Problems.respond(exchange, failure);
              }
              responses.send(exchange);
            });
  }

  private CompletableFuture<Void> handle(HttpExchange exchange) {
    if (exchange.head.decoderResult().cause() instanceof Throwable cause) {
      throw unreadable(cause);
    }
    sources.check(exchange);
    return routes.serve(exchange);
  }

  private static ApiException unreadable(Throwable cause) {
    String limit = " may have at most " + MAX_HEAD_BYTES + " bytes";
    return switch (cause) {
      case TooLongHttpLineException _ -> new ApiException(414, "the request line" + limit);
      case TooLongHttpHeaderException _ -> new ApiException(431, "the headers" + limit);
      default -> new ApiException(400, "the request is not valid HTTP: " + Tls.reason(cause));
    };
  }

  /** Returns the bound port, also if port 0 was requested. */
  public int port() {
    return ((InetSocketAddress) listener.localAddress()).getPort();
  }

  /** Closes all connections, and interrupts the handlers that do not end within a second. */
  @Override
  public void close() {
    loops
        .shutdownGracefully(0, STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(STOP_TIMEOUT.toMillis());
    MoreExecutors.shutdownAndAwaitTermination(workers, STOP_TIMEOUT);
  }
}
