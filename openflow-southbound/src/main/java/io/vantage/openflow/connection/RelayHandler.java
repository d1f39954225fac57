package io.vantage.openflow.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vantage.cluster.Rpc;
import io.vantage.model.OpenFlowVersion;
import io.vantage.openflow.protocol.Continuations;
import io.vantage.openflow.protocol.MessageType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Relays a switch's connection to another replica, the leader. As the last handler of the Netty
 * pipeline, it forwards the switch's messages unchanged, and writes what the leader sends.
 *
 * <p>It also sends its own echo requests, to measure the round-trip time and to detect a dead
 * switch. Confined to the event loop unless noted.
 */
final class RelayHandler extends ChannelInboundHandlerAdapter {
  /**
   * Reading from the switch stops while more than this number of bytes waits to be forwarded to the
   * leader.
   */
  private static final int MAX_BYTES = 256 * 1024;

  /** A transaction ID that the leader never uses. */
  private static final int ECHO_XID = -1;

  private static final Duration ECHO_INTERVAL = Duration.ofSeconds(1);
  private static final int MAX_MISSED_ECHOES = 10;

  /**
   * The number of missed echo replies after which the old connection of a reconnected switch is
   * closed. If the old connection still answers, the new one belongs to another switch with the
   * same datapath ID.
   */
  private static final int MAX_MISSED_ECHOES_IF_REPLACED = 2;

  final Channel channel;
  final OpenFlowVersion version;
  private final BooleanSupplier replaced;
  private final Consumer<Duration> roundTrips;
  private final BiConsumer<RelayHandler, Boolean> ended;
  private final ByteArrayOutputStream buffered = new ByteArrayOutputStream();

  /** Completes when there is room for more data from the leader. */
  private CompletableFuture<Rpc.Empty> roomForMore = new CompletableFuture<>();

  private Relay relay;
  private boolean sending;
  private boolean stopped;
  private long echoSentNanos;
  private int missedEchoes;

  /**
   * Creates a handler for a connection whose handshake is complete.
   *
   * @param replaced returns whether the switch has reconnected
   * @param roundTrips receives the round-trip times between this replica and the switch
   * @param ended called when the relay ends, with true if the connection is still open
   */
  RelayHandler(
      Channel channel,
      OpenFlowVersion version,
      Relay relay,
      BooleanSupplier replaced,
      Consumer<Duration> roundTrips,
      BiConsumer<RelayHandler, Boolean> ended) {
    this.channel = channel;
    this.version = version;
    this.relay = relay;
    this.replaced = replaced;
    this.roundTrips = roundTrips;
    this.ended = ended;
  }

  Relay relay() {
    return relay;
  }

  /**
   * Relays the connection to a different replica from now on. Returns the OpenFlow version.
   * Thread-safe.
   */
  CompletableFuture<OpenFlowVersion> redirectTo(Relay next) {
    return CompletableFuture.supplyAsync(
        () -> {
          if (stopped) {
            throw new CompletionException("the relay is being stopped", null);
          }
          endRelay();
          relay = next;
          sending = false;
          forward();
          return version;
        },
        channel.eventLoop());
  }

  /**
   * Notifies the leader that the relay has ended, and answers the leader's last write request if it
   * is still waiting.
   */
  private void endRelay() {
    relay.end();
    roomForMore.complete(Rpc.EMPTY);
  }

  /** Ends the relay. Thread-safe. */
  void endSoon() {
    channel.eventLoop().execute(this::stopRelaying);
  }

  /** Ends the relay, but keeps the connection open. */
  private void stopRelaying() {
    if (!stopped) {
      stopped = true;
      channel.pipeline().remove(this);
      endRelay();
      ended.accept(this, true);
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    channel.config().setAutoRead(true);
    echo(context);
  }

  private void echo(ChannelHandlerContext context) {
    if (context.isRemoved() || !channel.isActive()) {
      return;
    }
    if (missedEchoes++
        >= (replaced.getAsBoolean() ? MAX_MISSED_ECHOES_IF_REPLACED : MAX_MISSED_ECHOES)) {
      channel.close();
      return;
    }
    if (missedEchoes == 1) {
      ByteBuf request = channel.alloc().ioBuffer(MessageType.HEADER_BYTES);
      MessageType.write(version, MessageType.ECHO_REQUEST, ECHO_XID, request);
      echoSentNanos = System.nanoTime();
      channel.writeAndFlush(request, channel.voidPromise());
    }
    context
        .executor()
        .schedule(() -> echo(context), ECHO_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object received) throws IOException {
    ByteBuf message = (ByteBuf) received;
    try {
      if (MessageType.of(message) == MessageType.ECHO_REPLY
          && MessageType.xid(message) == ECHO_XID) {
        missedEchoes = 0;
        roundTrips.accept(Duration.ofNanos(System.nanoTime() - echoSentNanos));
      } else if (MessageType.isAnswer(MessageType.of(message))
          && !Continuations.isPacketIn(message)) {
        // The switch is alive, and busy with the leader's requests.
        missedEchoes = Math.min(missedEchoes, 1);
      }
      // The replies to this handler's own echo requests are forwarded too. The leader ignores them,
      // but if forwarding fails, this replica learns that the leader has died.
      message.readBytes(buffered, message.readableBytes());
    } finally {
      message.release();
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    forward();
  }

  /** Forwards the buffered bytes, unless a cluster message is still in flight. */
  private void forward() {
    if (!sending && buffered.size() > 0) {
      byte[] bytes = buffered.toByteArray();
      buffered.reset();
      sending = true;
      Relay sentOver = relay;
      relay
          .send(bytes)
          .whenComplete((accepted, error) ->
              channel.eventLoop().execute(() -> forwarded(sentOver, error == null)));
    }
    channel.config().setAutoRead(buffered.size() < MAX_BYTES);
  }

  private void forwarded(Relay sentOver, boolean accepted) {
    if (stopped || !sentOver.equals(relay)) {
      return;
    }
    sending = false;
    if (accepted) {
      forward();
    } else {
      stopRelaying();
    }
  }

  /**
   * Writes bytes from the leader to the switch. The future completes when there is room for more.
   * Thread-safe.
   */
  CompletableFuture<Rpc.Empty> write(Relay from, byte[] bytes) {
    CompletableFuture<Rpc.Empty> response = new CompletableFuture<>();
    channel
        .eventLoop()
        .execute(() -> {
          if (stopped || !from.equals(relay)) {
            response.completeExceptionally(new IOException("the relay has ended"));
            return;
          }
          if (bytes.length == 0) {
            response.complete(Rpc.EMPTY);
            stopRelaying();
            return;
          }
          channel.writeAndFlush(Unpooled.wrappedBuffer(bytes), channel.voidPromise());
          roomForMore = response;
          if (channel.isWritable()) {
            roomForMore.complete(Rpc.EMPTY);
          }
        });
    return response;
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (channel.isWritable()) {
      // The switch is still reading, so its echo reply will come.
      missedEchoes = Math.min(missedEchoes, 1);
      roomForMore.complete(Rpc.EMPTY);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    stopped = true;
    endRelay();
    ended.accept(this, false);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }
}
