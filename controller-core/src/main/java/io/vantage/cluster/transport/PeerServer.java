package io.vantage.cluster.transport;

import static com.google.common.base.Preconditions.checkState;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOutboundInvoker;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.tls.PeerTls;
import io.vantage.cluster.tls.Tls;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.SharedLimit;
import io.vantage.concurrent.WarningLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the connections that other replicas open. All connections share limits on their number and
 * their memory. Reading from a connection pauses while the client does not read its responses, or
 * while too many of its requests are unanswered.
 */
final class PeerServer extends ChannelInitializer<Channel> {
  private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);

  /** The time limit for the TLS handshake and the Hello frame. */
  private static final long HELLO_TIMEOUT_SECONDS = 10;

  private static final int MAX_HELLO_BYTES = 1024;

  private static final int MAX_CONNECTIONS = 256;

  /**
   * The maximum size of one connection's unanswered requests. Each request counts as its payload
   * plus {@link #REQUEST_OVERHEAD} bytes.
   */
  private static final long MAX_UNANSWERED_BYTES = PeerFrame.MAX_BYTES;

  private static final int REQUEST_OVERHEAD = 512;
  private static final WriteBufferWaterMark UNREAD_RESPONSES_WATER_MARK =
      new WriteBufferWaterMark(2 << 20, 8 << 20);

  private final ReplicaId local;
  private final PeerTls tls;
  private final Transport.Receiver receiver;
  private final Consumer<ReplicaId> onDisconnect;
  private final WarningLimiter warnings = new WarningLimiter(LOG, 5, Duration.ofMinutes(1));

  /** Limits the connections that have not sent their Hello frame yet. */
  private final SharedLimit unidentifiedConnections = SharedLimit.ofConnections(MAX_CONNECTIONS);

  private final SharedLimit replicaConnections = SharedLimit.ofConnections(MAX_CONNECTIONS);

  /** Limits the memory for incomplete frames and unread responses. */
  private final SharedLimit memory = SharedLimit.ofBytes(3L * PeerFrame.MAX_BYTES);

  /**
   * Creates the server side of a replica's connections.
   *
   * @param onDisconnect called when a replica's connection has ended
   */
  PeerServer(
      ReplicaId local, PeerTls tls, Transport.Receiver receiver, Consumer<ReplicaId> onDisconnect) {
    this.local = local;
    this.tls = tls;
    this.receiver = receiver;
    this.onDisconnect = onDisconnect;
  }

  @Override
  protected void initChannel(Channel channel) {
    channel.config().setWriteBufferWaterMark(UNREAD_RESPONSES_WATER_MARK);
    channel.pipeline().addLast(new TlsDetector(), new Inbound(channel));
  }

  /** Detects from the first byte whether a connection is encrypted. */
  private final class TlsDetector extends ByteToMessageDecoder {
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
        throws IOException {
      Optional<SslHandler> handler =
          in.getByte(in.readerIndex()) == PeerTls.HANDSHAKE
              ? tls.serverHandler(context.alloc())
              : Optional.empty();
      tls.requireAllowed(handler.isPresent());
      handler.ifPresent(it -> context.pipeline().addAfter(context.name(), null, it));
      context.pipeline().remove(this);
    }
  }

  /** Handles one incoming connection. It is confined to its event loop unless noted. */
  private final class Inbound extends LengthFieldBasedFrameDecoder {
    private final Channel channel;
    private final SharedLimit.Usage incompleteFrameMemory;
    private final SharedLimit.Usage unreadResponseMemory;
    private SharedLimit.Usage connectionPermit;
    private ReplicaId from;

    /** Any thread may lower this, so that handling a message need not wake the event loop again. */
    private final AtomicLong unansweredBytes = new AtomicLong();

    Inbound(Channel channel) {
      super(PeerFrame.MAX_BYTES, 0, Integer.BYTES, 0, Integer.BYTES);
      this.channel = channel;
      this.incompleteFrameMemory = memory.open(this::evict);
      this.unreadResponseMemory = memory.open(this::evict);
      this.connectionPermit = unidentifiedConnections.open(this::evict);
      setUsageOrEvict(connectionPermit, 1);
      var helloTimer =
          channel.eventLoop().schedule(this::requireHello, HELLO_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      channel.closeFuture().addListener(closed -> helloTimer.cancel(false));
    }

    private void requireHello() {
      if (from == null) {
        drop();
      }
    }

    private void setUsageOrEvict(SharedLimit.Usage usage, long amount) {
      if (!usage.trySetAmount(amount)) {
        evict();
      }
    }

    /** Closes the connection to free resources for others. Any thread may call this. */
    private void evict() {
      refuse("the limit on memory or connections is reached");
    }

    private void refuse(String reason) {
      if (channel.isOpen()) {
        warnings.warn(
            "{}: refusing a connection from {}: {}", local, channel.remoteAddress(), reason);
        drop();
      }
    }

    /**
     * Closes the connection at once. A normal TLS shutdown would first wait for the other end to
     * read.
     */
    private void drop() {
      Optional.ofNullable(channel.pipeline().context(SslHandler.class))
          .map(ChannelOutboundInvoker.class::cast)
          .orElse(channel)
          .close();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
      super.channelRead(context, bytes);
      if (from == null && actualReadableBytes() > MAX_HELLO_BYTES) {
        refuse("it has not sent a Hello frame");
      } else {
        setUsageOrEvict(incompleteFrameMemory, actualReadableBytes());
      }
    }

    /** Decodes and handles one frame. It passes nothing down the pipeline. */
    @Override
    protected Object decode(ChannelHandlerContext context, ByteBuf in) throws Exception {
      if (!channel.isOpen()) {
        in.skipBytes(in.readableBytes());
        return null;
      }
      ByteBuf bytes = (ByteBuf) super.decode(context, in);
      if (bytes != null) {
        try {
          handle(PeerFrame.decode(bytes));
        } finally {
          bytes.release();
        }
      }
      return null;
    }

    /**
     * Does not request more data. Netty's default would do so even while reading is paused, because
     * this decoder produces no output.
     */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      discardSomeReadBytes();
    }

    private void handle(PeerFrame frame) throws IOException {
      if (from == null && frame instanceof PeerFrame.Hello hello) {
        onHello(hello);
      } else if (from != null && frame instanceof PeerFrame.Request request) {
        receive(request.subject(), request.payload(), OptionalLong.of(request.id()));
      } else if (from != null && frame instanceof PeerFrame.Message message) {
        receive(message.subject(), message.payload(), OptionalLong.empty());
      } else {
        throw new CorruptedFrameException("unexpected " + frame.getClass().getSimpleName());
      }
    }

    private void onHello(PeerFrame.Hello hello) throws IOException {
      ReplicaId client = new ReplicaId(hello.from());
      tls.identify(client, channel);
      checkState(hello.to().equals(local.name()), "%s calls %s", client, hello.to());
      if (hello.version() != PeerFrame.VERSION) {
        String problem =
            "%s speaks version %d of the protocol between replicas, but %s version %d. Install the same release on both"
                .formatted(client, hello.version(), local, PeerFrame.VERSION);
        receiver.incompatible(client, problem);
        throw new CorruptedFrameException(problem);
      }
      from = client;

      connectionPermit.close();
      connectionPermit = replicaConnections.open(this::evict);
      setUsageOrEvict(connectionPermit, 1);
    }

    /**
     * Passes a request or a message to its handler. Both count as unanswered until it is done.
     *
     * @param id the ID of a request, or empty if no response is wanted
     */
    private void receive(String subject, byte[] payload, OptionalLong id) {
      connectionPermit.recordProgress();
      incompleteFrameMemory.recordProgress();
      int cost = payload.length + REQUEST_OVERHEAD;
      unansweredBytes.addAndGet(cost);
      receiver
          .receive(from, subject, payload)
          .whenComplete((response, error) -> {
            boolean wasFull = unansweredBytes.getAndAdd(-cost) >= MAX_UNANSWERED_BYTES;
            if (id.isPresent()) {
              onEventLoop(() -> respond(id.getAsLong(), response, error));
            } else if (wasFull) {
              onEventLoop(this::applyBackpressure);
            }
          });
      applyBackpressure();
    }

    /** Runs a task unless the connection is closed. Any thread may call this. */
    private void onEventLoop(Runnable task) {
      if (channel.eventLoop().inEventLoop()) {
        task.run();
      } else if (channel.isOpen()) {
        channel.eventLoop().execute(task);
      }
    }

    /** Sends the response to a request, or its failure. */
    private void respond(long id, byte[] response, Throwable error) {
      if (channel.isOpen()) {
        PeerFrame frame =
            error == null
                ? new PeerFrame.Response(id, response)
                : new PeerFrame.Failure(id, String.valueOf(Async.unwrap(error).getMessage()));
        channel.writeAndFlush(PeerFrame.encode(frame, channel.alloc()), channel.voidPromise());
        applyBackpressure();
      }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      applyBackpressure();
    }

    private void applyBackpressure() {
      if (channel.isOpen()) {
        channel
            .config()
            .setAutoRead(channel.isWritable() && unansweredBytes.get() < MAX_UNANSWERED_BYTES);
        setUsageOrEvict(
            unreadResponseMemory,
            channel.isWritable()
                ? 0
                : UNREAD_RESPONSES_WATER_MARK.low() + channel.bytesBeforeWritable());
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
      super.channelInactive(context);
      List.of(connectionPermit, incompleteFrameMemory, unreadResponseMemory)
          .forEach(SharedLimit.Usage::close);
      if (from != null) {
        onDisconnect.accept(from);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (cause instanceof IOException && !(cause instanceof SSLException)) {
        LOG.debug("{}: connection of {} ended: {}", local, from, cause.getMessage());
        drop();
      } else {
        refuse(Tls.reason(cause));
      }
    }
  }
}
