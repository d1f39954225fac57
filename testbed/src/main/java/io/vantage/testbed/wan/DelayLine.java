package io.vantage.testbed.wan;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * One direction of a relayed connection: holds what it reads from its channel until it is due at
 * the other one, in order. All state belongs to the event loop that both channels share. The amount
 * held is limited; beyond that, and while the path is cut, the sender has to wait.
 */
final class DelayLine extends ChannelInboundHandlerAdapter {
  private static final long MOST_HELD_BYTES = 4 << 20;

  /**
   * Approximate time to wake the timer, the event loop and the receiver; it counts as part of the
   * delay.
   */
  private static final long WAKING_NANOS = 200_000;

  /** Bytes, of which there are none at the end of the connection. */
  private record Held(long dueNanos, ByteBuf bytes) {}

  final Channel from;
  private final Channel to;
  private final Supplier<Wan.Conditions> conditions;
  private final ScheduledExecutorService timer;
  private final ArrayDeque<Held> held = new ArrayDeque<>();

  /** The other direction of the same connection. */
  DelayLine opposite;

  private long heldBytes;
  private long lineFreeNanos = System.nanoTime();
  private long lastDueNanos = lineFreeNanos;
  private boolean waiting;

  /**
   * @param conditions returns the current conditions of the path
   * @param timer wakes the event loop, more precisely than its own timer
   */
  DelayLine(
      Channel from,
      Channel to,
      Supplier<Wan.Conditions> conditions,
      ScheduledExecutorService timer) {
    this.from = from;
    this.to = to;
    this.conditions = conditions;
    this.timer = timer;
  }

  /** Starts to read, or passes on the end of a channel that closed before this line existed. */
  void open() {
    if (!from.isActive()) {
      hold(Unpooled.EMPTY_BUFFER);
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
    heldBytes += bytes.capacity();
    hold(bytes);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    hold(Unpooled.EMPTY_BUFFER);
  }

  private void hold(ByteBuf bytes) {
    Wan.Conditions now = conditions.get();
    double sending = bytes.readableBytes() / now.bytesPerSecond() * TimeUnit.SECONDS.toNanos(1);
    lineFreeNanos = later(System.nanoTime(), lineFreeNanos) + (long) sending;
    lastDueNanos =
        later(lastDueNanos, lineFreeNanos + Math.max(0, now.delayNanos() - WAKING_NANOS));
    held.add(new Held(lastDueNanos, bytes));
    deliver();
  }

  private static long later(long a, long b) {
    return a - b > 0 ? a : b;
  }

  /** Forwards what is due and waits for the rest. */
  void deliver() {
    boolean cut = conditions.get().cut();
    long now = System.nanoTime();
    boolean written = false;
    while (!cut && !held.isEmpty() && now - held.peek().dueNanos >= 0 && to.isWritable()) {
      ByteBuf bytes = held.poll().bytes;
      if (bytes.isReadable()) {
        heldBytes -= bytes.capacity();
        to.write(bytes, to.voidPromise());
        written = true;
      } else {
        to.writeAndFlush(bytes).addListener(ChannelFutureListener.CLOSE);
      }
    }
    if (written) {
      to.flush();
    }
    from.config().setAutoRead(!cut && heldBytes < MOST_HELD_BYTES);
    if (!cut && !held.isEmpty()) {
      awaitDue(held.peek().dueNanos - now);
    }
  }

  private void awaitDue(long nanos) {
    if (nanos <= 0) {
      // Not writable: continues when it is, or ends with the channel.
      if (!to.isActive()) {
        release();
      }
    } else if (!waiting) {
      waiting = true;
      try {
        timer.schedule(() -> from.eventLoop().execute(this::due), nanos, TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException e) {
        release();
      }
    }
  }

  private void due() {
    waiting = false;
    deliver();
  }

  private void release() {
    held.forEach(each -> each.bytes.release());
    held.clear();
    heldBytes = 0;
  }

  /** What the opposite line holds is written to this line's channel. */
  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    opposite.deliver();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    // A reset. The other side notices when the channel has closed and the delay has passed.
    context.close();
  }
}
