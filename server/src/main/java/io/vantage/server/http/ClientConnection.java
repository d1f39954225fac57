package io.vantage.server.http;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.nio.AbstractNioChannel.NioUnsafe;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.timeout.IdleStateEvent;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.SharedLimit;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * The connection of one client, below TLS and HTTP. It closes itself when its token becomes
 * invalid, or when the client stops reading. If it is merely idle, it passes an {@link
 * IdleStateEvent} on.
 *
 * <p>Netty's callbacks run on the connection's event loop. All other methods are thread-safe.
 */
final class ClientConnection extends ChannelDuplexHandler {
  static final int MAX_CONNECTIONS = 512;
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /**
   * The connection limits of a server. All unauthenticated connections share one limit, and each
   * token name has a limit of its own. When a limit is reached, a new connection evicts the least
   * active one under the same limit. A new connection counts as unauthenticated until its first
   * request has been read, so a flood of connections can evict it in that moment.
   */
  static final class Limits {
    private final SharedLimit anonymous = SharedLimit.ofConnections(MAX_CONNECTIONS);
    private final Map<String, SharedLimit> byTokenName = new ConcurrentHashMap<>();
  }

  final SocketChannel channel;
  final InetSocketAddress local;
  final InetSocketAddress remote;

  private final Limits limits;
  private final AtomicLong unsentBytes = new AtomicLong();
  private volatile BooleanSupplier isValid = () -> true;
  private volatile Duration idleTimeout = Duration.ofSeconds(30);

  // Only one request is served at a time, so these have one writer.
  private volatile SharedLimit.Usage share;
  private volatile String tokenName = "";

  private ChannelHandlerContext belowTls;
  private long activeNanos = System.nanoTime();
  private int pendingWrites;

  ClientConnection(SocketChannel channel, Limits limits) {
    this.channel = channel;
    this.local = channel.localAddress();
    this.remote = channel.remoteAddress();
    this.limits = limits;
    this.share = limits.anonymous.open(this::close);
  }

  /**
   * Counts this connection against the limit of a token name. The connection is closed when the
   * token becomes invalid, because event streams and WebSockets would otherwise stay open.
   */
  void admit(String name, BooleanSupplier tokenIsValid) {
    isValid = tokenIsValid;
    if (!name.equals(tokenName)) {
      tokenName = name;
      share.close();
      share =
          limits
              .byTokenName
              .computeIfAbsent(name, _ -> SharedLimit.ofConnections(MAX_CONNECTIONS))
              .open(this::close);
      share.trySetAmount(1);
      if (!channel.isOpen()) {
        share.close();
      }
    }
    share.recordProgress();
  }

  void setIdleTimeout(Duration timeout) {
    idleTimeout = timeout;
  }

  /** Runs a task on the event loop, after the earlier ones, unless the server has stopped. */
  void execute(Runnable task) {
    Async.tryExecute(channel.eventLoop(), task);
  }

  /**
   * Sends a message of this size. The result completes on the event loop, with whether the kernel
   * has accepted the message.
   */
  CompletableFuture<Boolean> send(Object message, int bytes) {
    CompletableFuture<Boolean> sent = new CompletableFuture<>();
    unsentBytes.addAndGet(bytes);
    execute(() ->
        channel
            .writeAndFlush(message)
            .addListener(write -> {
              unsentBytes.addAndGet(-bytes);
              sent.complete(write.isSuccess());
            }));
    return sent;
  }

  /** Returns the size of the messages that were passed to {@link #send}, and still wait. */
  long unsentBytes() {
    return unsentBytes.get();
  }

  /** Closes the connection, and discards what has not been sent. */
  void close() {
    execute(() -> belowTls.close());
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    belowTls = context;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    share.trySetAmount(1);
    long nanos = CHECK_INTERVAL.toNanos();
    Future<?> checks =
        context.executor().scheduleWithFixedDelay(this::check, nanos, nanos, TimeUnit.NANOSECONDS);
    channel
        .closeFuture()
        .addListener(_ -> {
          checks.cancel(false);
          share.close();
        });
    context.fireChannelActive();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    if (pendingWrites == 0) {
      activeNanos = System.nanoTime();
    }
    context.fireChannelRead(bytes);
  }

  @Override
  public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
    if (pendingWrites++ == 0) {
      activeNanos = System.nanoTime();
    }
    context
        .write(bytes, promise.unvoid())
        .addListener(_ -> {
          pendingWrites--;
          activeNanos = System.nanoTime();
        });
  }

  private void check() {
    // Linux reports a socket as writable only when a third of its send buffer is free. That can be
    // megabytes, so a client that reads slowly would otherwise look like one that does not read.
    if (pendingWrites > 0 && channel.unsafe() instanceof NioUnsafe socket) {
      socket.forceFlush();
    }
    boolean isIdle = System.nanoTime() - activeNanos >= idleTimeout.toNanos();
    if (!isValid.getAsBoolean() || (isIdle && pendingWrites > 0)) {
      close();
    } else if (isIdle) {
      channel.pipeline().fireUserEventTriggered(IdleStateEvent.ALL_IDLE_STATE_EVENT);
    }
  }
}
