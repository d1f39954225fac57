package io.vantage.testbed.wan;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Delays one direction of a relayed connection. It reads data from one channel, buffers it until
 * its delay has passed, and writes it to the other channel in the same order.
 *
 * <p>The buffer is limited. When it is full, or while the path is cut, the sender has to wait. All
 * state is confined to the event loop that both channels share.
 */
final class DelayLine extends ChannelInboundHandlerAdapter {
  private static final long MAX_BUFFERED_BYTES = 4 << 20;

  /**
   * The approximate time to wake up the event loop and the receiver. It is subtracted from the
   * delay.
   */
  private static final long WAKE_UP_NANOS = 150_000;

  /** A buffered chunk of data. An empty chunk marks the end of the connection. */
  private record Chunk(long dueNanos, ByteBuf bytes) {}

  final Channel from;
  private final Channel to;
  private final Supplier<Wan.Conditions> conditions;
  private final ArrayDeque<Chunk> buffer = new ArrayDeque<>();

  /** The other direction of the same connection. */
  DelayLine opposite;

  private long bufferedBytes;
  private long transmissionEndNanos = System.nanoTime();
  private long lastDueNanos = transmissionEndNanos;
  private boolean waiting;

  /**
   * Creates a delay line.
   *
   * @param conditions returns the current conditions of the path
   */
  DelayLine(Channel from, Channel to, Supplier<Wan.Conditions> conditions) {
    this.from = from;
    this.to = to;
    this.conditions = conditions;
  }

  /**
   * Starts reading. If the channel has already been closed, it forwards the end of the connection.
   */
  void open() {
    if (!from.isActive()) {
      enqueue(Unpooled.EMPTY_BUFFER);
    }
    deliver();
  }

  /** Notifies the line that conditions may have changed. Thread-safe. */
  void wake() {
    from.eventLoop().execute(this::deliver);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    bufferedBytes += bytes.capacity();
    enqueue(bytes);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    enqueue(Unpooled.EMPTY_BUFFER);
  }

  private void enqueue(ByteBuf bytes) {
    Wan.Conditions current = conditions.get();
    double transmissionNanos =
        bytes.readableBytes() / current.bytesPerSecond() * TimeUnit.SECONDS.toNanos(1);
    transmissionEndNanos =
        later(System.nanoTime(), transmissionEndNanos) + (long) transmissionNanos;
    lastDueNanos =
        later(
            lastDueNanos, transmissionEndNanos + Math.max(0, current.delayNanos() - WAKE_UP_NANOS));
    buffer.add(new Chunk(lastDueNanos, bytes));
    deliver();
  }

  private static long later(long a, long b) {
    return a - b > 0 ? a : b;
  }

  /** Forwards the data that is due, and sets a timer for the rest. */
  void deliver() {
    boolean cut = conditions.get().cut();
    long now = System.nanoTime();
    boolean written = false;
    while (!cut && !buffer.isEmpty() && now - buffer.peek().dueNanos >= 0 && to.isWritable()) {
      ByteBuf bytes = buffer.poll().bytes;
      if (bytes.isReadable()) {
        bufferedBytes -= bytes.capacity();
        to.write(bytes, to.voidPromise());
        written = true;
      } else {
        to.writeAndFlush(bytes).addListener(ChannelFutureListener.CLOSE);
      }
    }
    if (written) {
      to.flush();
    }
    from.config().setAutoRead(!cut && bufferedBytes < MAX_BUFFERED_BYTES);
    if (!cut && !buffer.isEmpty()) {
      awaitDue(buffer.peek().dueNanos - now);
    }
  }

  private void awaitDue(long nanos) {
    if (nanos <= 0) {
      // The target is not writable. Delivery resumes when it is, unless it has been closed.
      if (!to.isActive()) {
        release();
      }
    } else if (!waiting) {
      waiting = true;
      from.eventLoop().schedule(this::due, nanos, TimeUnit.NANOSECONDS);
    }
  }

  private void due() {
    waiting = false;
    deliver();
  }

  private void release() {
    buffer.forEach(each -> each.bytes.release());
    buffer.clear();
    bufferedBytes = 0;
  }

  /** Resumes the opposite direction, because it writes to the channel that has become writable. */
  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    opposite.deliver();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    // The connection was reset. The other side sees it closed after the delay.
    context.close();
  }
}
