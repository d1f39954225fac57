package io.vantage.openflow.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.vantage.cluster.Rpc;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;

/**
 * The leader's end of a relayed connection: a Netty channel to a switch that is connected to
 * another replica. Output is sent to that replica, and the switch's messages arrive from it.
 *
 * <p>At most one cluster message is in flight in each direction. Data that accumulates meanwhile is
 * sent with the next cluster message. Closing the channel ends the relay.
 */
final class RelayedChannel extends AbstractChannel {
  private static final ChannelMetadata METADATA = new ChannelMetadata(false);

  /** OpenFlow messages are combined into one cluster message up to this size. */
  private static final int MAX_BYTES = 256 * 1024;

  private record Inbound(byte[] bytes, CompletableFuture<Rpc.Empty> accepted) {}

  private final Relay relay;
  private final ChannelConfig config = new DefaultChannelConfig(this);
  private final Queue<Inbound> inbox = new ConcurrentLinkedQueue<>();
  private volatile boolean open = true;

  // Confined to the event loop.
  private boolean reading;
  private boolean sending;

  RelayedChannel(Relay relay) {
    super(null);
    this.relay = relay;
  }

  /**
   * Receives bytes that the switch has sent. An empty array means that the relay has ended. The
   * future completes when there is room for more. Thread-safe.
   */
  CompletableFuture<Rpc.Empty> receive(byte[] bytes) {
    Inbound inbound = new Inbound(bytes, new CompletableFuture<>());
    inbox.add(inbound);
    if (!open) {
      refuseAll();
    } else if (isRegistered()) {
      deliverSoon();
    }
    return inbound.accepted();
  }

  private void deliverSoon() {
    try {
      eventLoop().execute(this::deliver);
    } catch (RejectedExecutionException e) {
      refuseAll();
    }
  }

  private void deliver() {
    Inbound inbound = reading ? inbox.poll() : null;
    if (inbound != null && inbound.bytes().length == 0) {
      inbound.accepted().complete(Rpc.EMPTY);
      close();
    } else if (inbound != null) {
      reading = false;
      pipeline().fireChannelRead(Unpooled.wrappedBuffer(inbound.bytes()));
      pipeline().fireChannelReadComplete();
      inbound.accepted().complete(Rpc.EMPTY);
    }
  }

  private void refuseAll() {
    for (Inbound inbound = inbox.poll(); inbound != null; inbound = inbox.poll()) {
      inbound.accepted().completeExceptionally(new IOException("the relay has ended"));
    }
  }

  @Override
  protected void doBeginRead() {
    reading = true;
    if (!inbox.isEmpty()) {
      deliverSoon();
    }
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer waiting) throws IOException {
    if (sending) {
      return;
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    while (bytes.size() < MAX_BYTES && waiting.current() instanceof ByteBuf message) {
      message.readBytes(bytes, message.readableBytes());
      waiting.remove();
    }
    if (bytes.size() > 0) {
      sending = true;
      relay
          .send(bytes.toByteArray())
          .whenComplete((accepted, error) -> eventLoop().execute(() -> sent(error)));
    }
  }

  private void sent(Throwable error) {
    sending = false;
    if (error != null) {
      close();
    } else if (open) {
      unsafe().flush();
    }
  }

  @Override
  protected void doClose() {
    open = false;
    refuseAll();
    relay.end();
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public boolean isActive() {
    return open;
  }

  @Override
  public ChannelConfig config() {
    return config;
  }

  @Override
  public ChannelMetadata metadata() {
    return METADATA;
  }

  @Override
  protected boolean isCompatible(EventLoop loop) {
    return true;
  }

  @Override
  protected SocketAddress localAddress0() {
    return null;
  }

  /** Returns a placeholder that names the relaying replica in log messages. */
  @Override
  protected SocketAddress remoteAddress0() {
    return new SocketAddress() {
      @Override
      public String toString() {
        return "replica " + relay.peer();
      }
    };
  }

  @Override
  protected void doBind(SocketAddress address) {
    throw new UnsupportedOperationException("a relayed connection is already connected");
  }

  @Override
  protected void doDisconnect() {
    doClose();
  }

  @Override
  protected AbstractUnsafe newUnsafe() {
    return new AbstractUnsafe() {
      @Override
      public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
        promise.setFailure(
            new UnsupportedOperationException("a relayed connection is already connected"));
      }
    };
  }
}
