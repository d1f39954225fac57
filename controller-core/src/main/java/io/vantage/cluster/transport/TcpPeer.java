package io.vantage.cluster.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.vantage.cluster.OverloadedException;
import io.vantage.cluster.RemoteFailureException;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.tls.PeerTls;
import io.vantage.cluster.tls.Tls;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.Backoff;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outgoing connection to another replica. It is opened on demand, and reopened after it breaks.
 * All state is confined to one event loop.
 *
 * <pre>{@code
 *     +-------------- accepted --------------+
 *     v                                      |
 * connected --- connection breaks ---> reconnecting --- refused ---> process ended
 * }</pre>
 */
final class TcpPeer {
  private static final Logger LOG = LoggerFactory.getLogger(TcpPeer.class);
  private static final int MAX_PENDING_REQUESTS = 10_000;
  private static final int CONNECT_MILLIS = 1000;
  private static final int MAX_FRAMES_PER_FLUSH = 256;
  private static final long MAX_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private record PendingRequest(PeerFrame.Request frame, CompletableFuture<byte[]> response) {}

  private final ReplicaId local;
  final Replica remote;
  private final Function<Replica, InetSocketAddress> resolver;
  private final PeerTls tls;
  private final EventLoop loop;
  private final Runnable onProcessEnded;

  /**
   * The unanswered requests, in order. While there is no connection, none of them has been sent.
   */
  private final Map<Long, PendingRequest> requests = new LinkedHashMap<>();

  private long lastId;
  private CompletableFuture<InetSocketAddress> lookup = CompletableFuture.completedFuture(null);
  private InetSocketAddress address;
  private Channel channel;
  private boolean connecting;

  /**
   * Whether a connection has broken, and it is not yet known whether the other process has ended.
   */
  private boolean connectionLost;

  private boolean closed;

  /** The last TLS failure that was logged. */
  private String lastTlsError = "";

  private final Backoff backoff = new Backoff(Duration.ofMillis(10), Duration.ofMillis(250));
  private long nextConnectNanos = System.nanoTime();

  /** When the first request after the latest response was written, if there is such a request. */
  private OptionalLong unansweredSinceNanos = OptionalLong.empty();

  /**
   * Creates a peer that is not connected yet.
   *
   * @param resolver looks up the address, and may block
   * @param onProcessEnded called on the event loop when the other process has most likely ended
   */
  TcpPeer(
      ReplicaId local,
      Replica remote,
      Function<Replica, InetSocketAddress> resolver,
      PeerTls tls,
      EventLoop loop,
      Runnable onProcessEnded) {
    this.local = local;
    this.remote = remote;
    this.resolver = resolver;
    this.tls = tls;
    this.loop = loop;
    this.onProcessEnded = onProcessEnded;
  }

  /** Sends a request. Thread-safe. */
  CompletableFuture<byte[]> request(String subject, byte[] payload, Duration timeout) {
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    if (payload.length > PeerFrame.MAX_BYTES - PeerFrame.MAX_NAME_BYTES - 16) {
      response.completeExceptionally(
          new IllegalArgumentException(
              subject
                  + ": "
                  + payload.length
                  + " bytes exceed the limit of "
                  + PeerFrame.MAX_BYTES));
      return response;
    }
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    try {
      loop.execute(() -> startRequest(subject, payload, deadlineNanos, response));
    } catch (RejectedExecutionException e) {
      response.completeExceptionally(new ConnectException("the network is closed"));
    }
    return response;
  }

  /** Sends a small message that needs no response, or drops it. Thread-safe. */
  void send(String subject, byte[] payload) {
    Async.tryExecute(
        loop,
        () -> {
          if (channel == null) {
            // As a request, it waits for the connection, and its response shows that this works.
            var _ = request(subject, payload, Duration.ofMillis(CONNECT_MILLIS));
          } else if (channel.isWritable()) {
            write(new PeerFrame.Message(subject, payload));
          }
        });
  }

  private void startRequest(
      String subject, byte[] payload, long deadlineNanos, CompletableFuture<byte[]> response) {
    long now = System.nanoTime();
    if (closed) {
      response.completeExceptionally(new ConnectException("the network is closed"));
    } else if (requests.size() >= MAX_PENDING_REQUESTS
        || (channel != null && !channel.isWritable())) {
      response.completeExceptionally(
          new OverloadedException("too many requests are pending for " + remote.id()));
    } else if (channel == null && !connecting && now - nextConnectNanos < 0) {
      response.completeExceptionally(new ConnectException(remote.id() + " cannot be reached"));
    } else {
      PeerFrame.Request frame = new PeerFrame.Request(++lastId, subject, payload);
      requests.put(frame.id(), new PendingRequest(frame, response));
      var timer = loop.schedule(() -> expire(frame), deadlineNanos - now, TimeUnit.NANOSECONDS);
      response.whenComplete((result, error) -> timer.cancel(false));
      if (channel != null) {
        write(frame);
      } else {
        connect();
      }
    }
  }

  private void expire(PeerFrame.Request frame) {
    PendingRequest expired = requests.remove(frame.id());
    if (expired == null) {
      return;
    }
    long now = System.nanoTime();
    if (channel != null && now - unansweredSinceNanos.orElse(now) > MAX_SILENCE_NANOS) {
      // The connection is half-open: the other side has vanished without closing it.
      channel.close();
    }
    expired.response.completeExceptionally(
        new TimeoutException(frame.subject() + " to " + remote.id()));
  }

  private void write(PeerFrame frame) {
    if (frame instanceof PeerFrame.Request && unansweredSinceNanos.isEmpty()) {
      unansweredSinceNanos = OptionalLong.of(System.nanoTime());
    }
    channel.writeAndFlush(PeerFrame.encode(frame, channel.alloc()), channel.voidPromise());
  }

  private void connect() {
    if (connecting) {
      return;
    }
    connecting = true;
    // Resolving a host name blocks, perhaps for long, and the common pool may have only one thread.
    if (lookup.isDone()) {
      lookup =
          CompletableFuture.supplyAsync(
              () -> resolver.apply(remote), task -> Async.daemon("lookup-" + remote, task).start());
    }
    lookup
        .copy()
        .completeOnTimeout(null, CONNECT_MILLIS, TimeUnit.MILLISECONDS)
        .whenCompleteAsync((address, error) -> connect(address), loop);
  }

  /** Connects to the resolved address, or to the previous one if the DNS lookup failed. */
  private void connect(InetSocketAddress resolved) {
    if (resolved != null && !resolved.isUnresolved()) {
      address = resolved;
    }
    if (closed || address == null) {
      connected(null, new UnknownHostException(remote.host()));
      return;
    }
    new Bootstrap()
        .group(loop)
        .channel(NioSocketChannel.class)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, new WriteBufferWaterMark(8 << 20, 32 << 20))
        .handler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel newChannel) {
                tls.clientHandler(remote.id(), newChannel.alloc())
                    .ifPresent(newChannel.pipeline()::addLast);
                // Frames that are written in quick succession are flushed together.
                newChannel
                    .pipeline()
                    .addLast(
                        new FlushConsolidationHandler(MAX_FRAMES_PER_FLUSH, true),
                        PeerFrame.splitter(),
                        new Outbound());
              }
            })
        .connect(address)
        .addListener((ChannelFuture done) -> connected(done.channel(), done.cause()));
  }

  private void connected(Channel newChannel, Throwable error) {
    connecting = false;
    if (error != null || closed) {
      nextConnectNanos = System.nanoTime() + backoff.next().toNanos();
      if (newChannel != null) {
        newChannel.close();
      }
      failAll(new ConnectException(remote.id() + " cannot be reached"));
      if (connectionLost && !closed && isRefusal(error)) {
        onProcessEnded.run();
      }
      connectionLost &= isReset(error);
      if (connectionLost && !closed) {
        loop.schedule(this::reconnect, backoff.peek().toNanos(), TimeUnit.NANOSECONDS);
      }
      return;
    }
    connectionLost = false;
    channel = newChannel;
    unansweredSinceNanos = OptionalLong.empty();
    write(new PeerFrame.Hello(local.name(), remote.id().name()));
    requests.values().forEach(pending -> write(pending.frame));
  }

  private static boolean isRefusal(Throwable error) {
    return error instanceof ConnectException && !(error instanceof ConnectTimeoutException);
  }

  /**
   * Returns whether the connection was reset. That happens when the other process ends before
   * accepting the connection.
   */
  private static boolean isReset(Throwable error) {
    return error instanceof SocketException
        && !(error instanceof ConnectException)
        && !(error instanceof NoRouteToHostException);
  }

  /**
   * Checks whether the other replica is still running, after its connection to us was closed. If
   * there is no outgoing connection, this method opens one to find out. Thread-safe.
   */
  void onInboundClosed() {
    if (loop.isShuttingDown()) {
      return;
    }
    loop.execute(() -> {
      if (channel == null && !closed) {
        connectionLost = true;
        connect();
      }
    });
  }

  private void reconnect() {
    if (connectionLost && !closed && channel == null) {
      connect();
    }
  }

  /**
   * Removes a request and returns its future. If the request has already timed out, this returns a
   * dummy future.
   */
  private CompletableFuture<byte[]> take(long id) {
    PendingRequest pending = requests.remove(id);
    return pending == null ? new CompletableFuture<>() : pending.response;
  }

  private void failAll(IOException cause) {
    List<PendingRequest> failed = new ArrayList<>(requests.values());
    requests.clear();
    failed.forEach(pending -> pending.response.completeExceptionally(cause));
  }

  void close() {
    loop.execute(() -> {
      closed = true;
      if (channel != null) {
        channel.close();
      }
      failAll(new ConnectException("the network is closed"));
    });
  }

  private final class Outbound extends SimpleChannelInboundHandler<ByteBuf> {

    private boolean identified;

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) throws IOException {
      if (!identified) {
        tls.identify(remote.id(), context.channel());
        identified = true;
        lastTlsError = "";
      }

      unansweredSinceNanos = OptionalLong.empty();
      backoff.reset();
      PeerFrame frame = PeerFrame.decode(bytes);
      if (frame instanceof PeerFrame.Response response) {
        take(response.id()).complete(response.payload());
      } else if (frame instanceof PeerFrame.Failure failure) {
        take(failure.id())
            .completeExceptionally(
                new RemoteFailureException(remote.id() + " could not answer: " + failure.reason()));
      } else {
        throw new IllegalStateException("unexpected " + frame.getClass().getSimpleName());
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      if (channel == context.channel()) {
        channel = null;

        long pause = backoff.next().toNanos();
        nextConnectNanos = System.nanoTime() + pause;
        failAll(new ConnectException("connection to " + remote.id() + " was lost"));
        if (closed) {
          return;
        }
        connectionLost = true;
        if (backoff.failures() == 1) {
          connect();
        } else {
          // The other end keeps closing without a response, as a proxy does.
          loop.schedule(TcpPeer.this::reconnect, pause, TimeUnit.NANOSECONDS);
        }
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      boolean isTlsError =
          cause instanceof DecoderException && cause.getCause() instanceof SSLException;
      if (isTlsError && !Tls.reason(cause).equals(lastTlsError)) {
        lastTlsError = Tls.reason(cause);
        LOG.warn("{}: no TLS connection to {}: {}", local, remote.id(), lastTlsError);
      }
      context.close();
    }
  }
}
