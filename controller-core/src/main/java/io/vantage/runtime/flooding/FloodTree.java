package io.vantage.runtime.flooding;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.vantage.model.ConnectPoint;
import io.vantage.path.SpanningTree;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tracks the ports of the spanning tree that may carry flooded frames now. Thread-safe.
 *
 * <p>Replicas see a change of links at slightly different times, and a mix of two trees can contain
 * a loop. So a port that leaves the tree blocks at once, but the ports that replace it open only
 * after a forward delay, as in IEEE 802.1D. A tree that only grows needs no delay.
 */
public final class FloodTree {
  static final Duration FORWARD_DELAY = Duration.ofSeconds(1);

  /**
   * A link that is younger than this has not carried flooded frames yet, so its removal needs no
   * forward delay. Link discovery takes a second to classify a new port.
   */
  private static final Duration MIN_AGE_IN_USE = Duration.ofMillis(500);

  private final Supplier<SpanningTree> trees;
  private final BooleanSupplier allPartitionsHaveLeaders;
  private final LongSupplier nanoTime;

  /** The open ports, with the earliest time at which each may have carried flooded frames. */
  private final Map<ConnectPoint, Long> openSince = new HashMap<>();

  private SpanningTree target = new SpanningTree(Set.of(), Set.of());
  private SpanningTree open = target;
  private long blockedAtNanos;

  public FloodTree(
      Supplier<SpanningTree> trees,
      BooleanSupplier allPartitionsHaveLeaders,
      LongSupplier nanoTime) {
    this.trees = trees;
    this.allPartitionsHaveLeaders = allPartitionsHaveLeaders;
    this.nanoTime = nanoTime;
    this.blockedAtNanos = nanoTime.getAsLong() - FORWARD_DELAY.toNanos();
  }

  /**
   * Returns the open ports, as the same instance until they change. Must also be called
   * periodically, because the forward delay starts when this method notices a change.
   */
  public synchronized SpanningTree openPorts() {
    SpanningTree latest = trees.get();
    if (latest == target && open == target) {
      return open;
    }
    long now = nanoTime.getAsLong();
    boolean wasDelayed = open != target;
    if (latest != target) {
      target = latest;
      blockPortsThatLeft(now);
    }
    if (wasDelayed && !allPartitionsHaveLeaders.getAsBoolean()) {
      blockedAtNanos = now; // switches without a master may still flood along the old tree
    }
    if (now - blockedAtNanos >= FORWARD_DELAY.toNanos()) {
      target
          .ports()
          .forEach(port -> openSince.putIfAbsent(port, wasDelayed ? blockedAtNanos : now));
      open = target;
    }
    return open;
  }

  private void blockPortsThatLeft(long now) {
    for (ConnectPoint port : List.copyOf(Sets.difference(openSince.keySet(), target.ports()))) {
      if (now - openSince.remove(port) >= MIN_AGE_IN_USE.toNanos()) {
        blockedAtNanos = now;
      }
    }
    open = new SpanningTree(ImmutableSet.copyOf(openSince.keySet()), target.leaves());
  }

  /**
   * Returns whether the tree was changing at any moment since the given time. A change lasts from
   * the blocking of a port to the end of the forward delay.
   */
  public synchronized boolean hasChangedSince(long nanos) {
    return blockedAtNanos + FORWARD_DELAY.toNanos() - nanos > 0;
  }

  /** Returns whether some ports of the tree are waiting for the forward delay. */
  public synchronized boolean isChanging() {
    return openPorts() != target;
  }
}
