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
import io.vantage.concurrent.SharedLimit;
import io.vantage.southbound.WarningLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the connections that other replicas open, within limits that hold for all of them
 * together. A caller is no longer read while it leaves answers unread, or while many of its
 * requests wait for theirs.
 */
final class PeerPort extends ChannelInitializer<Channel> {
  private static final Logger LOG = LoggerFactory.getLogger(PeerPort.class);

  /** For the handshake and the greeting. */
  private static final long HELLO_SECONDS = 10;

  private static final int MAX_HELLO_BYTES = 1024;

  private static final int MAX_CONNECTIONS = 256;

  /** Of one connection, each request counted with {@link #REQUEST_OVERHEAD}. */
  private static final long MAX_UNANSWERED_BYTES = PeerFrame.LIMIT;

  private static final int REQUEST_OVERHEAD = 512;
  private static final WriteBufferWaterMark UNREAD = new WriteBufferWaterMark(2 << 20, 8 << 20);

  private final ReplicaId local;
  private final PeerTls tls;
  private final Transport.Receiver receiver;
  private final Consumer<ReplicaId> left;
  private final WarningLimiter warnings = new WarningLimiter(LOG, 5, Duration.ofMinutes(1));
  private final SharedLimit strangers = SharedLimit.ofConnections(MAX_CONNECTIONS);
  private final SharedLimit replicas = SharedLimit.ofConnections(MAX_CONNECTIONS);

  /** For unfinished frames and unread answers. */
  private final SharedLimit memory = SharedLimit.ofBytes(3L * PeerFrame.LIMIT);

  /**
   * @param left called when a replica's connection has ended
   */
  PeerPort(ReplicaId local, PeerTls tls, Transport.Receiver receiver, Consumer<ReplicaId> left) {
    this.local = local;
    this.tls = tls;
    this.receiver = receiver;
    this.left = left;
  }

  @Override
  protected void initChannel(Channel channel) {
    channel.config().setWriteBufferWaterMark(UNREAD);
    channel.pipeline().addLast(new TlsDetector(), new Caller(channel));
  }

  /** Lets the first byte decide whether a connection is encrypted. */
  private final class TlsDetector extends ByteToMessageDecoder {
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
        throws IOException {
      Optional<SslHandler> handler =
          in.getByte(in.readerIndex()) == PeerTls.HANDSHAKE
              ? tls.answering(context.alloc())
              : Optional.empty();
      tls.requireAllowed(handler.isPresent());
      handler.ifPresent(it -> context.pipeline().addAfter(context.name(), null, it));
      context.pipeline().remove(this);
    }
  }

  /** One connection. Confined to its event loop, except where noted. */
  private final class Caller extends LengthFieldBasedFrameDecoder {
    private final Channel channel;
    private final SharedLimit.Share unfinished;
    private final SharedLimit.Share unread;
    private SharedLimit.Share place;
    private ReplicaId from;

    private long unansweredBytes;

    Caller(Channel channel) {
      super(PeerFrame.LIMIT, 0, Integer.BYTES, 0, Integer.BYTES);
      this.channel = channel;
      this.unfinished = memory.open(this::evict);
      this.unread = memory.open(this::evict);
      this.place = strangers.open(this::evict);
      hold(place, 1);
      var deadline =
          channel.eventLoop().schedule(this::requireGreeting, HELLO_SECONDS, TimeUnit.SECONDS);
      channel.closeFuture().addListener(closed -> deadline.cancel(false));
    }

    private void requireGreeting() {
      if (from == null) {
        drop();
      }
    }

    private void hold(SharedLimit.Share share, long amount) {
      if (!share.hold(amount)) {
        evict();
      }
    }

    /** Called by any thread. */
    private void evict() {
      refuse("it holds memory or a place that others need");
    }

    private void refuse(String why) {
      if (channel.isOpen()) {
        warnings.warn("{}: refusing a connection from {}: {}", local, channel.remoteAddress(), why);
        drop();
      }
    }

    /** Closes at once: TLS would first wait for the other end to read. */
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
        refuse("it has not greeted");
      } else {
        hold(unfinished, actualReadableBytes());
      }
    }

    /** Handles a frame; passes nothing on. */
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

    /** Unlike decoders that have passed nothing on, does not ask for more while it is paused. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      discardSomeReadBytes();
    }

    private void handle(PeerFrame frame) throws IOException {
      if (from == null && frame instanceof PeerFrame.Hello hello) {
        greet(hello);
      } else if (from != null && frame instanceof PeerFrame.Request request) {

        place.progress();
        unfinished.progress();
        long id = request.id();
        int cost = request.payload().length + REQUEST_OVERHEAD;
        unansweredBytes += cost;
        receiver
            .receive(from, request.subject(), request.payload())
            .whenComplete((answer, error) -> answer(id, cost, answer, error));
        pace();
      } else {
        throw new CorruptedFrameException("unexpected " + frame.getClass().getSimpleName());
      }
    }

    private void greet(PeerFrame.Hello hello) throws IOException {
      ReplicaId caller = new ReplicaId(hello.from());
      tls.identify(caller, channel);
      checkState(hello.to().equals(local.name()), "%s calls %s", caller, hello.to());
      from = caller;

      place.close();
      place = replicas.open(this::evict);
      hold(place, 1);
    }

    /** Called by any thread. */
    private void answer(long id, int cost, byte[] answer, Throwable error) {
      PeerFrame frame =
          error == null
              ? new PeerFrame.Answer(id, answer)
              : new PeerFrame.Failure(id, String.valueOf(error.getMessage()));
      if (channel.eventLoop().inEventLoop()) {
        send(frame, cost);
      } else if (channel.isOpen()) {
        channel.eventLoop().execute(() -> send(frame, cost));
      }
    }

    private void send(PeerFrame frame, int cost) {
      if (channel.isOpen()) {
        unansweredBytes -= cost;
        channel.writeAndFlush(PeerFrame.encode(frame, channel.alloc()), channel.voidPromise());
        pace();
      }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      pace();
    }

    private void pace() {
      if (channel.isOpen()) {
        channel
            .config()
            .setAutoRead(channel.isWritable() && unansweredBytes < MAX_UNANSWERED_BYTES);
        hold(unread, channel.isWritable() ? 0 : UNREAD.low() + channel.bytesBeforeWritable());
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
      super.channelInactive(context);
      List.of(place, unfinished, unread).forEach(SharedLimit.Share::close);
      if (from != null) {
        left.accept(from);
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
