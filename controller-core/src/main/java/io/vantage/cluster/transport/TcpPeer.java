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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to another replica, opened on demand and reopened after it breaks. All state
 * belongs to one event loop.
 *
 * <pre>{@code
 *     +-------------- accepted --------------+
 *     v                                      |
 * connected --- connection breaks ---> reconnecting --- refused ---> process ended
 * }</pre>
 */
final class TcpPeer {
  private static final Logger LOG = LoggerFactory.getLogger(TcpPeer.class);
  private static final int OPEN_REQUESTS = 10_000;
  private static final int CONNECT_MILLIS = 1000;
  private static final int FLUSH_AT_ONCE = 256;
  private static final long SHORTEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private record Open(PeerFrame.Request frame, CompletableFuture<byte[]> answer) {}

  private final ReplicaId local;
  final Replica remote;
  private final Function<Replica, InetSocketAddress> resolver;
  private final PeerTls tls;
  private final EventLoop loop;
  private final Runnable ended;

  /** Requests without an answer, in order. While there is no connection, none has been sent. */
  private final Map<Long, Open> requests = new LinkedHashMap<>();

  private long lastId;
  private CompletableFuture<InetSocketAddress> lookup = CompletableFuture.completedFuture(null);
  private InetSocketAddress address;
  private Channel channel;
  private boolean connecting;
  private boolean lost;
  private boolean closed;

  /** The last failure of TLS that was logged. */
  private String refusal = "";

  private long pauseNanos = SHORTEST_PAUSE_NANOS;
  private long notBefore = System.nanoTime();
  private long heard = System.nanoTime();

  /**
   * @param resolver looks up the address, and may block
   * @param ended called on the event loop when the other process has most likely ended
   */
  TcpPeer(
      ReplicaId local,
      Replica remote,
      Function<Replica, InetSocketAddress> resolver,
      PeerTls tls,
      EventLoop loop,
      Runnable ended) {
    this.local = local;
    this.remote = remote;
    this.resolver = resolver;
    this.tls = tls;
    this.loop = loop;
    this.ended = ended;
  }

  /** Sends a request. Thread-safe. */
  CompletableFuture<byte[]> request(String subject, byte[] payload, Duration deadline) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    if (payload.length > PeerFrame.LIMIT - PeerFrame.NAME_LIMIT - 16) {
      answer.completeExceptionally(
          new IllegalArgumentException(
              subject + ": " + payload.length + " bytes exceed the limit of " + PeerFrame.LIMIT));
      return answer;
    }
    long deadlineNanos = System.nanoTime() + deadline.toNanos();
    try {
      loop.execute(() -> send(subject, payload, deadlineNanos, answer));
    } catch (RejectedExecutionException e) {
      answer.completeExceptionally(new ConnectException("the network is closed"));
    }
    return answer;
  }

  private void send(
      String subject, byte[] payload, long deadlineNanos, CompletableFuture<byte[]> answer) {
    long now = System.nanoTime();
    if (closed) {
      answer.completeExceptionally(new ConnectException("the network is closed"));
    } else if (requests.size() >= OPEN_REQUESTS || (channel != null && !channel.isWritable())) {
      answer.completeExceptionally(
          new OverloadedException("too much is under way to " + remote.id()));
    } else if (channel == null && !connecting && now - notBefore < 0) {
      answer.completeExceptionally(new ConnectException(remote.id() + " cannot be reached"));
    } else {
      PeerFrame.Request frame = new PeerFrame.Request(++lastId, subject, payload);
      requests.put(frame.id(), new Open(frame, answer));
      var timer = loop.schedule(() -> expire(frame), deadlineNanos - now, TimeUnit.NANOSECONDS);
      answer.whenComplete((response, error) -> timer.cancel(false));
      if (channel != null) {
        write(frame);
      } else {
        connect();
      }
    }
  }

  private void expire(PeerFrame.Request frame) {
    Open late = requests.remove(frame.id());
    if (late == null) {
      return;
    }
    if (channel != null && System.nanoTime() - heard > SILENCE_NANOS) {
      // The connection is half-open: the other side has vanished without closing it.
      channel.close();
    }
    late.answer.completeExceptionally(new TimeoutException(frame.subject() + " to " + remote.id()));
  }

  private void write(PeerFrame frame) {
    channel.writeAndFlush(PeerFrame.encode(frame, channel.alloc()), channel.voidPromise());
  }

  private void connect() {
    if (connecting) {
      return;
    }
    connecting = true;
    // Resolving a host name blocks, perhaps for long, so it is done on another thread.
    if (lookup.isDone()) {
      lookup = CompletableFuture.supplyAsync(() -> resolver.apply(remote));
    }
    lookup
        .copy()
        .completeOnTimeout(null, CONNECT_MILLIS, TimeUnit.MILLISECONDS)
        .whenCompleteAsync((address, error) -> connect(address), loop);
  }

  /** Uses the address known before if the name server does not answer. */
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
              protected void initChannel(Channel fresh) {
                tls.calling(remote.id(), fresh.alloc()).ifPresent(fresh.pipeline()::addLast);
                // Frames that are written one right after the other leave together.
                fresh
                    .pipeline()
                    .addLast(
                        new FlushConsolidationHandler(FLUSH_AT_ONCE, true),
                        PeerFrame.splitter(),
                        new Outbound());
              }
            })
        .connect(address)
        .addListener((ChannelFuture done) -> connected(done.channel(), done.cause()));
  }

  private void connected(Channel fresh, Throwable error) {
    connecting = false;
    if (error != null || closed) {
      notBefore = System.nanoTime() + pauseNanos;
      pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
      if (fresh != null) {
        fresh.close();
      }
      failAll(new ConnectException(remote.id() + " cannot be reached"));
      if (lost && !closed && isRefusal(error)) {
        ended.run();
      }
      lost &= isReset(error);
      if (lost && !closed) {
        loop.schedule(this::lookAgain, pauseNanos, TimeUnit.NANOSECONDS);
      }
      return;
    }
    lost = false;
    channel = fresh;
    heard = System.nanoTime();
    write(new PeerFrame.Hello(local.name(), remote.id().name()));
    requests.values().forEach(open -> write(open.frame));
  }

  private static boolean isRefusal(Throwable error) {
    return error instanceof ConnectException && !(error instanceof ConnectTimeoutException);
  }

  /** Returns whether the other process has ended, or will, with this connection in its queue. */
  private static boolean isReset(Throwable error) {
    return error instanceof SocketException
        && !(error instanceof ConnectException)
        && !(error instanceof NoRouteToHostException);
  }

  /**
   * Called when the other replica has closed its connection to us. If we have none to it, only a
   * new one can tell whether its process has ended. Thread-safe.
   */
  void callerLeft() {
    if (loop.isShuttingDown()) {
      return;
    }
    loop.execute(
        () -> {
          if (channel == null && !closed) {
            lost = true;
            connect();
          }
        });
  }

  private void lookAgain() {
    if (lost && !closed && channel == null) {
      connect();
    }
  }

  /** Returns the future of a request; one that nobody knows if its deadline has passed. */
  private CompletableFuture<byte[]> take(long id) {
    Open open = requests.remove(id);
    return open == null ? new CompletableFuture<>() : open.answer;
  }

  private void failAll(IOException cause) {
    List<Open> failed = new ArrayList<>(requests.values());
    requests.clear();
    failed.forEach(open -> open.answer.completeExceptionally(cause));
  }

  void close() {
    loop.execute(
        () -> {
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
        refusal = "";
      }

      heard = System.nanoTime();
      pauseNanos = SHORTEST_PAUSE_NANOS;
      PeerFrame frame = PeerFrame.decode(bytes);
      if (frame instanceof PeerFrame.Answer answer) {
        take(answer.id()).complete(answer.payload());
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

        long pause = pauseNanos;
        notBefore = System.nanoTime() + pause;
        pauseNanos = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
        failAll(new ConnectException("connection to " + remote.id() + " was lost"));
        if (closed) {
          return;
        }
        lost = true;
        if (pause == SHORTEST_PAUSE_NANOS) {
          connect();
        } else { // it hangs up without an answer, as a proxy does
          loop.schedule(TcpPeer.this::lookAgain, pause, TimeUnit.NANOSECONDS);
        }
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      boolean ofTls = cause instanceof DecoderException && cause.getCause() instanceof SSLException;
      if (ofTls && !Tls.reason(cause).equals(refusal)) {
        refusal = Tls.reason(cause);
        LOG.warn("{}: no TLS connection to {}: {}", local, remote.id(), refusal);
      }
      context.close();
    }
  }
}
