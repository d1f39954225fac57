package io.vantage.openflow.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.internal.PlatformDependent;
import io.vantage.openflow.session.MemoryLimit;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Queues the encoded messages for a switch, and writes them in order. Any thread may send. Only the
 * event loop writes, and only while the channel is writable. A message that is sent on the event
 * loop bypasses an empty queue.
 *
 * <p>The queue is limited in bytes, so that a switch that stops reading cannot use up the memory. A
 * full queue refuses messages. A long queue pauses reading from the switch until it has drained.
 */
final class OutboundQueue implements Runnable {
  /** The memory that a queued buffer takes in addition to its content. */
  private static final int OVERHEAD_BYTES = 64;

  /** Memory use is reported in steps of this size, so that a short queue needs no lock. */
  private static final int STEP_BYTES = 32 * 1024;

  private final Channel channel;
  private final MemoryLimit.Allocation memoryUse;
  private final EventLoop loop;
  private final int capacityBytes;
  private final Queue<ByteBuf> queue;
  private final AtomicLong waitingBytes = new AtomicLong();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private volatile boolean closed;

  /** The total number of bytes that have left the queue. Confined to the event loop. */
  private long drainedBytes;

  OutboundQueue(Channel channel, int capacityBytes, MemoryLimit.Allocation memoryUse) {
    this.memoryUse = memoryUse;
    this.channel = channel;
    this.loop = channel.eventLoop();
    this.capacityBytes = capacityBytes;
    this.queue = PlatformDependent.newMpscQueue(capacityBytes / OVERHEAD_BYTES + 1);
  }

  /** Returns whether less than half of the queue is free. */
  boolean isCongested() {
    return waitingBytes.get() > capacityBytes / 2;
  }

  /** Returns whether every message would be refused, so that the caller can skip encoding. */
  boolean isFullOrClosed() {
    return closed || waitingBytes.get() >= capacityBytes;
  }

  /**
   * Sends a message, and always takes ownership of the buffer.
   *
   * @return false if the queue is full or closed. The buffer is then released.
   */
  boolean send(ByteBuf message) {
    if (closed) {
      message.release();
      return false;
    }
    if (loop.inEventLoop() && waitingBytes.get() == 0 && channel.isWritable()) {
      channel.writeAndFlush(message, channel.voidPromise());
      return true;
    }
    if (!reserve(message.readableBytes() + OVERHEAD_BYTES)) {
      message.release();
      return false;
    }
    enqueue(message);
    return true;
  }

  /** Reserves room for a message. An empty queue accepts a message of any size. */
  private boolean reserve(int bytes) {
    while (true) {
      long waiting = waitingBytes.get();
      if (waiting > 0 && waiting + bytes > capacityBytes) {
        return false;
      }
      if (waitingBytes.compareAndSet(waiting, waiting + bytes)) {
        return true;
      }
    }
  }

  private void enqueue(ByteBuf message) {
    queue.add(message);
    updateMemoryUse();
    // Reading pauses above a quarter of the capacity, and resumes below an eighth.
    if (waitingBytes.get() > capacityBytes / 4) {
      channel.config().setAutoRead(false);
    }
    schedule();
  }

  private void updateMemoryUse() {
    memoryUse.setBytes(waitingBytes.get() / STEP_BYTES * STEP_BYTES);
  }

  private void schedule() {
    if (scheduled.compareAndSet(false, true)) {
      try {
        loop.execute(this);
      } catch (RejectedExecutionException e) {
        closed = true;
      }
    }
  }

  /** Writes waiting messages while the channel accepts them. Called by the event loop. */
  @Override
  public void run() {
    scheduled.set(false);
    if (closed) {
      discard();
      return;
    }
    long written = 0;
    ByteBuf message;
    while (channel.isWritable() && (message = queue.poll()) != null) {
      written += message.readableBytes() + OVERHEAD_BYTES;
      channel.writeAndFlush(message, channel.voidPromise());
    }
    drainedBytes += written;
    long waiting = waitingBytes.addAndGet(-written);
    updateMemoryUse();
    if (waiting < capacityBytes / 8 && !channel.config().isAutoRead()) {
      channel.config().setAutoRead(true);
    }
    if (waiting > 0 && channel.isWritable()) {
      schedule();
    }
  }

  void writabilityChanged() {
    if (channel.isWritable() && waitingBytes.get() > 0) {
      schedule();
    }
  }

  /**
   * Returns the total number of bytes that have left the queue. While reading is paused, a growing
   * number shows that the switch is alive. Confined to the event loop.
   */
  long drainedBytes() {
    return drainedBytes;
  }

  /** Releases waiting messages and refuses new ones. Called by the event loop on disconnection. */
  void close() {
    closed = true;
    discard();
  }

  private void discard() {
    ByteBuf message;
    while ((message = queue.poll()) != null) {
      waitingBytes.addAndGet(-message.readableBytes() - OVERHEAD_BYTES);
      message.release();
    }
    updateMemoryUse();
  }
}
