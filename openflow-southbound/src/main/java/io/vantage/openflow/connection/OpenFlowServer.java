package io.vantage.openflow.connection;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Ordering;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.vantage.concurrent.WarningLimiter;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.openflow.capture.Captures;
import io.vantage.openflow.protocol.Setup;
import io.vantage.openflow.session.MemoryLimit;
import io.vantage.southbound.SwitchListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Listens for OpenFlow switches and reports them to a {@link SwitchListener}. */
public final class OpenFlowServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OpenFlowServer.class);
  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(32 * 1024, 64 * 1024);

  /**
   * The maximum number of messages between two flushes. This many small messages fill the write
   * buffer, which forces a flush anyway.
   */
  private static final int MAX_UNFLUSHED = 1024;

  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(5);

  /** The captures of the TCP connections to this replica, including those that it relays. */
  public final Captures captures = new Captures(Clock.systemUTC());

  final OpenFlowSettings settings;
  final SwitchListener listener;

  /** The number of new connections whose handshake is in progress. */
  final AtomicInteger handshakes = new AtomicInteger();

  final Admission admission = new Admission();
  final ConnectedSwitches switches = new ConnectedSwitches();

  /** Limits the memory for incomplete replies, handshakes and outbound queues. */
  final MemoryLimit memory;

  final WarningLimiter warnings = new WarningLimiter(LOG, 20, Duration.ofSeconds(10));

  /** The alarms about refused switches. Each lasts until after Open vSwitch would try again. */
  final Cache<String, Boolean> versionAlarms =
      CacheBuilder.newBuilder().maximumSize(100).expireAfterWrite(Duration.ofSeconds(15)).build();

  private final EventLoopGroup acceptor = eventLoops("openflow-accept", 1);
  private final EventLoopGroup workers;
  final AtomicInteger openConnections = new AtomicInteger();

  public OpenFlowServer(OpenFlowSettings settings, SwitchListener listener) {
    this(settings, listener, MemoryLimit.quarterOfHeap());
  }

  OpenFlowServer(OpenFlowSettings settings, SwitchListener listener, MemoryLimit memory) {
    this.memory = memory;
    this.settings = settings;
    this.listener = listener;
    this.workers = eventLoops("openflow", settings.threads());
  }

  private static EventLoopGroup eventLoops(String name, int threads) {
    return new MultiThreadIoEventLoopGroup(
        threads, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
  }

  /**
   * Starts listening.
   *
   * @return the address that the server listens on
   * @throws UncheckedIOException if the address is not available
   */
  public InetSocketAddress start() {
    Setup.load();
    return listenAt(settings.address());
  }

  /** Listens at a further address. It behaves like {@link #start}. */
  public InetSocketAddress listenAt(InetSocketAddress wanted) {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(acceptor, workers)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.SO_BACKLOG, settings.maxConnections())
            .childOption(ChannelOption.AUTO_READ, false)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
            .handler(new AcceptCounter())
            .childHandler(initializer(this::accept))
            .bind(wanted)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      String reason = wanted + ": " + bound.cause().getMessage();
      throw new UncheckedIOException(
          new IOException("cannot listen for OpenFlow switches at " + reason, bound.cause()));
    }
    InetSocketAddress address = (InetSocketAddress) bound.channel().localAddress();
    LOG.info("listening for OpenFlow switches at {}", address);
    return address;
  }

  /**
   * Counts a connection and its handshake as soon as it is accepted, because a busy event loop may
   * get to it much later. Connections beyond the limit would hold file descriptors until then.
   */
  private final class AcceptCounter extends ChannelInboundHandlerAdapter {
    private final long limit = Math.min(settings.maxConnections(), FileLimit.forConnections());

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      Channel channel = (Channel) accepted;
      if (openConnections.get() >= limit) {
        warnings.warn(
            "refusing {}: {} connections is the limit{}",
            channel.remoteAddress(),
            limit,
            limit < settings.maxConnections()
                ? ", because this process may open too few files. Raise 'ulimit -n'"
                : "");
        channel.unsafe().closeForcibly(); // It has no event loop yet.
        return;
      }
      openConnections.incrementAndGet();
      handshakes.incrementAndGet();
      context.fireChannelRead(accepted);
    }
  }

  private static ChannelInitializer<Channel> initializer(Consumer<Channel> task) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        task.accept(channel);
      }
    };
  }

  private void accept(Channel channel) {
    channel.closeFuture().addListener(closed -> openConnections.decrementAndGet());
    admission.add(channel, () -> begin(channel));
  }

  /** Starts the handshake of an admitted connection, and returns {@link Connection#setUp}. */
  private CompletableFuture<Void> begin(Channel channel) {
    // From here on, the Handshake object updates this counter.
    handshakes.decrementAndGet();

    settings
        .tls()
        .ifPresent(tls -> channel.pipeline().addLast("tls", tls.get().newHandler(channel.alloc())));
    Connection connection = serve(channel, Optional.empty());
    Optional.ofNullable(channel.pipeline().context(FrameDecoder.class))
        .ifPresent(captures::register);
    channel.config().setAutoRead(true);
    return connection.setUp;
  }

  /**
   * Starts to handle the OpenFlow messages of a channel, beginning with the handshake.
   *
   * @param negotiatedVersion the version, if it has already been negotiated. If it is present, this
   *     method must be called on the event loop.
   */
  private Connection serve(Channel channel, Optional<OpenFlowVersion> negotiatedVersion) {
    Connection connection = new Connection(this, channel);
    ChannelPipeline pipeline = channel.pipeline();
    boolean resumed = pipeline.get(FrameDecoder.class) != null;
    if (!resumed) {
      pipeline.addLast(new FlushConsolidationHandler(MAX_UNFLUSHED, true), new FrameDecoder());
    }
    pipeline.addLast(new Handshake(connection, negotiatedVersion), connection);
    if (channel.isActive() && (resumed || negotiatedVersion.isEmpty())) {
      pipeline.context(FrameDecoder.class).fireChannelActive();
    }
    return connection;
  }

  /** Starts to handle a connection that another replica relays to this one. */
  void serveRelayed(RelayedChannel channel, OpenFlowVersion negotiatedVersion) {
    channel.pipeline().addLast(initializer(ready -> serve(ready, Optional.of(negotiatedVersion))));
    workers.register(channel);
  }

  /** Returns the switch's direct connection to this replica, if its handshake is complete. */
  Optional<Connection> ownConnection(DatapathId dpid) {
    return switches.of(dpid).filter(connected -> !connected.isRelayed());
  }

  /**
   * Hands a connection over to a relay handler. The listener sees the switch disconnect.
   *
   * @return false if the connection has ended, or its handshake is just being completed
   */
  boolean handOver(Connection connection, RelayHandler to) {
    Channel channel = connection.channel;
    ChannelPipeline pipeline = channel.pipeline();
    if (!channel.isActive()
        || pipeline.context(connection) == null
        || pipeline.get(Handshake.class) != null) {
      return false;
    }
    pipeline.remove(connection);
    connection.relayedTo(to.relay().peer());
    pipeline.addLast("relay", to);
    return true;
  }

  /** Handles a connection locally again after its relay has ended. */
  void resume(RelayHandler from) {
    serve(from.channel, Optional.of(from.version));
  }

  /**
   * Stops listening and closes every connection. Waits up to five seconds until the listener has
   * been notified. Must not be called on an event loop.
   */
  @Override
  public void close() {
    acceptor.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    switches.close("this replica shuts down");
    workers
        .shutdownGracefully(0, SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(SHUTDOWN_TIMEOUT.toMillis());
  }

  /**
   * Describes the switches that this replica has just refused for their OpenFlow version, and how
   * to fix them.
   */
  public List<String> versionAlarms() {
    // A stream would fail, because the size of a cache includes entries that have expired.
    return Ordering.natural().immutableSortedCopy(versionAlarms.asMap().keySet());
  }
}
