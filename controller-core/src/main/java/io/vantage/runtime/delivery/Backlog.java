package io.vantage.runtime.delivery;

import io.vantage.model.ConnectPoint;
import io.vantage.model.packet.PacketIn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Queues packets that cannot be delivered yet, oldest first, for a limited time. Duplicates of a
 * waiting packet-in are dropped. They occur because a switch sends its packets to every replica
 * until the roles are set, and the other replicas forward theirs. Thread-safe.
 */
public final class Backlog {
  private static final int CAPACITY = 4096;

  private final LongSupplier nanoTime;
  private final Runnable onAdded;
  private final PortConcurrencyLimiter capacity = new PortConcurrencyLimiter(CAPACITY);

  /** The packets in the order of their arrival, by {@link Waiting#key}. */
  private final Map<Object, Waiting> queue = new LinkedHashMap<>();

  Backlog(LongSupplier nanoTime, Runnable onAdded) {
    this.onAdded = onAdded;
    this.nanoTime = nanoTime;
  }

  /** What to do with a packet if another replica turns out to lead its switch. */
  public enum OtherLeaderAction {
    /** Forward it to that replica. */
    FORWARD,
    /**
     * Drop it, because that replica has received it from the switch, or because it has been
     * forwarded once already.
     */
    DROP
  }

  /**
   * A waiting packet.
   *
   * @param sinceNanos when it began to wait, by the dispatcher's {@link
   *     io.vantage.concurrent.TimeSource#nanoTime}
   * @param deadlineNanos when it is dropped
   */
  record Waiting(
      ForwardedPacket forwarded,
      long sinceNanos,
      long deadlineNanos,
      OtherLeaderAction otherLeaderAction) {
    boolean isExpired(long nowNanos) {
      return nowNanos - deadlineNanos >= 0;
    }

    /** Returns a key that is equal for duplicates of a packet-in, and unique for other packets. */
    private Object key() {
      if (forwarded instanceof ForwardedPacket.Arrival arrival) {
        PacketIn packet = arrival.packet();
        return new Content(
            arrival.port(),
            packet.table(),
            packet.reason(),
            packet.cookie(),
            ByteBuffer.wrap(packet.data()));
      }
      return new Object();
    }
  }

  /**
   * Identifies a packet-in. The frame alone does not, because several rules may send the same one,
   * for example to learn its sender and to forward it.
   */
  private record Content(ConnectPoint from, int table, int reason, long cookie, ByteBuffer data) {}

  /** Adds a packet, unless it has expired or its port has too many packets waiting. */
  synchronized void add(Waiting waiting) {
    Object key = waiting.key();
    if (!waiting.isExpired(nanoTime.getAsLong())
        && !queue.containsKey(key)
        && capacity.tryAcquire(waiting.forwarded().port())) {
      queue.put(key, waiting);
      onAdded.run();
    }
  }

  synchronized boolean isEmpty() {
    return queue.isEmpty();
  }

  /**
   * Passes on packets that need not wait any longer, and drops those that have waited too long.
   *
   * @param mustWait must not block
   */
  void retry(Predicate<ForwardedPacket> mustWait, Consumer<Waiting> next) {
    long now = nanoTime.getAsLong();
    for (Waiting waiting :
        removeIf(each -> each.isExpired(now) || !mustWait.test(each.forwarded()))) {
      if (mustWait.test(waiting.forwarded())) {
        add(waiting);
      } else {
        next.accept(waiting);
      }
    }
  }

  /**
   * Removes and returns the packets that pass the filter. The rest stay in the queue, so that their
   * duplicates are always recognised.
   */
  private synchronized List<Waiting> removeIf(Predicate<Waiting> ready) {
    List<Waiting> taken = new ArrayList<>();
    queue.values().removeIf(waiting -> ready.test(waiting) && taken.add(waiting));
    taken.forEach(waiting -> capacity.release(waiting.forwarded().port()));
    return taken;
  }
}
