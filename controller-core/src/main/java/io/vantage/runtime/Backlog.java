package io.vantage.runtime;

import io.vantage.model.ConnectPoint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Forwarded packets that wait, oldest first, and only for a limited time. A packet-in that already
 * waits here is not added again: until roles are set, a switch sends its packets to every replica,
 * and those that the others forward are copies. Thread-safe; off the fast path.
 */
final class Backlog {
  private static final int CAPACITY = 4096;

  private final Dispatcher dispatcher;
  private final PortShares room = new PortShares(CAPACITY);

  /** In the order of their arrival; see {@link Waiting#key}. */
  private final Map<Object, Waiting> queue = new LinkedHashMap<>();

  Backlog(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  /** What to do with a packet if another replica turns out to lead its switch. */
  enum OtherLeaderAction {
    /** Forward it to that replica. */
    CARRY,
    /** Drop it: that replica has it from the switch itself, or it has been forwarded before. */
    DROP
  }

  /**
   * A waiting packet.
   *
   * @param deadlineNanos when it is dropped, by the dispatcher's {@link TimeSource#nanoTime}
   */
  record Waiting(
      ForwardedPacket forwarded, long deadlineNanos, OtherLeaderAction otherLeaderAction) {
    boolean isOver(long nowNanos) {
      return nowNanos - deadlineNanos >= 0;
    }

    /** Returns what copies of a packet-in have in common; what apps send has no copies. */
    private Object key() {
      return forwarded instanceof ForwardedPacket.Arrival arrival
          ? new Content(arrival.place(), ByteBuffer.wrap(arrival.packet().data()))
          : new Object();
    }
  }

  private record Content(ConnectPoint from, ByteBuffer data) {}

  /** Adds a packet, unless it has waited too long or its port has no room. */
  synchronized void add(Waiting waiting) {
    Object key = waiting.key();
    if (!waiting.isOver(dispatcher.nanoTime.getAsLong())
        && !queue.containsKey(key)
        && room.tryAcquire(waiting.forwarded().place())) {
      queue.put(key, waiting);
    }
  }

  /**
   * Passes on packets that need not wait any longer, and drops those that have waited too long.
   *
   * @param mustWait must not block
   */
  void retry(Predicate<ForwardedPacket> mustWait, Consumer<Waiting> onwards) {
    long now = dispatcher.nanoTime.getAsLong();
    for (Waiting waiting : take(each -> each.isOver(now) || !mustWait.test(each.forwarded()))) {
      if (mustWait.test(waiting.forwarded())) {
        add(waiting);
      } else {
        onwards.accept(waiting);
      }
    }
  }

  /** The others never leave the queue, so that their copies are recognised at all times. */
  private synchronized List<Waiting> take(Predicate<Waiting> ready) {
    List<Waiting> taken = new ArrayList<>();
    queue.values().removeIf(waiting -> ready.test(waiting) && taken.add(waiting));
    taken.forEach(waiting -> room.release(waiting.forwarded().place()));
    return taken;
  }
}
