package io.vantage.apps.support;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.vantage.apps.facts.VlanChange;
import io.vantage.model.ConnectPoint;
import io.vantage.model.packet.PacketIn;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.Facts;
import io.vantage.northbound.InternalContext;
import java.time.Duration;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Holds packets that cannot be sent yet, for example because their receiver is just being learned.
 * Each is tried again after every change of the topology, and at short intervals, for at most five
 * seconds. If its switch gets another master meanwhile, the packet goes to that replica, because
 * only the master knows the state of the ports. A packet from a link is dropped if the spanning
 * tree changes meanwhile, because it may be a {@linkplain io.vantage.path.FloodTree#isStale stale}
 * copy of a flooded frame. Thread-safe.
 */
public final class HeldPackets {
  /**
   * How long a packet waits for its receiver to be learned. Flooding is the second choice, because
   * a receiver that is learned meanwhile could get several copies.
   */
  private static final Duration SEARCH_TIME = Duration.ofMillis(500);

  private static final Duration MAX_WAIT = Duration.ofSeconds(5);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(25);

  /** While segments change, a VLAN tag soon gets another meaning, so packets must not wait long. */
  private static final Duration MAX_WAIT_IN_A_HURRY = Duration.ofMillis(200);

  private static final int MAX_HELD = 4096;

  /** One port can take at most half of the room. */
  private static final int MAX_PER_PORT = MAX_HELD / 2;

  private final InternalContext context;
  private final Queue<Held> held = new LinkedBlockingQueue<>(MAX_HELD);
  private final Multiset<ConnectPoint> countByPort = ConcurrentHashMultiset.create();
  private final CoalescingTask retryTask;
  private final Facts<VlanChange> vlanChanges;

  /** One attempt to send a packet. */
  @FunctionalInterface
  public interface Attempt {
    /**
     * Returns whether the packet has been sent or dropped, and need not wait any longer.
     *
     * @param isUrgent whether the packet should be flooded now if its receiver is still unknown
     */
    boolean run(boolean isUrgent);
  }

  private record Held(PacketIn packet, Attempt attempt, long sinceNanos) {}

  public HeldPackets(InternalContext context) {
    this.context = context;
    this.vlanChanges = new Facts<>(context, VlanChange.class);
    this.retryTask = new CoalescingTask(context, RETRY_INTERVAL, this::retry);
    CoalescingTask.paced(context, Duration.ZERO, this::retry)
        .runOn(event -> !held.isEmpty() && CoalescingTask.isTopologyChange(event));
  }

  /** Makes the first attempt on this thread, and any later ones on the app's thread. */
  public void sendOrHold(PacketIn packet, Attempt attempt) {
    ConnectPoint port = packet.receivedAt();
    if (!attempt.run(isInAHurry())) {
      if (countByPort.add(port, 1) >= MAX_PER_PORT
          || !held.offer(new Held(packet, attempt, context.nanoTime()))) {
        countByPort.remove(port);
      }
      retryTask.request();
    }
  }

  private boolean isInAHurry() {
    return !vlanChanges.all().isEmpty();
  }

  private void retry() {
    if (!held.isEmpty()) {
      retryTask.request();
    }
    for (Iterator<Held> all = held.iterator(); all.hasNext(); ) {
      Held each = all.next();
      if (tryAgain(each)) {
        all.remove();
        countByPort.remove(each.packet.receivedAt());
      }
    }
  }

  /** Returns whether the packet need not be held any longer. */
  private boolean tryAgain(Held each) {
    if (context.floodTree().isStale(each.packet.receivedAt(), each.sinceNanos)) {
      return true;
    } else if (context.switchOf(each.packet.dpid()).isEmpty()) {
      context.redeliver(each.packet);
      return true;
    }
    Duration waited = Duration.ofNanos(context.nanoTime() - each.sinceNanos);
    boolean isInAHurry = isInAHurry();
    return each.attempt.run(isInAHurry || waited.compareTo(SEARCH_TIME) >= 0)
        || waited.compareTo(isInAHurry ? MAX_WAIT_IN_A_HURRY : MAX_WAIT) > 0;
  }
}
