package io.vantage.path;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.vantage.model.ConnectPoint;
import io.vantage.network.topology.Topology;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tracks the ports of the spanning tree that may carry flooded frames now, for the controller and
 * for the rules of the switches. Thread-safe.
 *
 * <p>Replicas see a change of links at slightly different times, and a mix of two trees can contain
 * a loop. So a port that leaves the tree blocks at once, but the ports that replace it open only
 * after a forward delay, as in IEEE 802.1D. A tree that only grows needs no delay.
 */
public final class FloodTree {
  private static final Duration FORWARD_DELAY = Duration.ofSeconds(1);

  /**
   * An app that floods by rules also waits for the switches, so its delay only has to cover the
   * commits that other masters have sent for the old tree.
   */
  private static final Duration FORWARD_DELAY_OF_RULES = Duration.ofMillis(200);

  /**
   * A link that is younger than this has not carried flooded frames yet, so its removal needs no
   * forward delay. Link discovery takes a second to classify a new port.
   */
  private static final Duration MIN_AGE_IN_USE = Duration.ofMillis(500);

  private final Supplier<Topology> topology;
  private final Paths paths;
  private final Supplier<Set<ConnectPoint>> sharedPorts;
  private final BooleanSupplier allPartitionsHaveLeaders;
  private final LongSupplier nanoTime;

  /** The open ports, with the earliest time at which each may have carried flooded frames. */
  private final Map<ConnectPoint, Long> openSince = new HashMap<>();

  private Optional<Function<Topology, List<ConnectPoint>>> frozenPorts = Optional.empty();
  private Optional<SpanningTree> newest = Optional.empty();
  private Set<ConnectPoint> target = Set.of();
  private Set<ConnectPoint> open = target;
  private long blockedAtNanos;

  public FloodTree(
      Supplier<Topology> topology,
      Supplier<Set<ConnectPoint>> sharedPorts,
      BooleanSupplier allPartitionsHaveLeaders,
      LongSupplier nanoTime) {
    this.topology = topology;
    this.paths = new Paths(topology);
    this.sharedPorts = sharedPorts;
    this.allPartitionsHaveLeaders = allPartitionsHaveLeaders;
    this.nanoTime = nanoTime;
    this.blockedAtNanos = nanoTime.getAsLong() - FORWARD_DELAY.toNanos();
  }

  /**
   * Declares that an app puts this tree into rules, until the result is run. The app must open a
   * link port only after the switches have confirmed that those outside the tree are closed.
   *
   * @param frozen returns the ports that its rules may have open on disconnected switches
   */
  public synchronized Runnable floodByRules(Function<Topology, List<ConnectPoint>> frozen) {
    frozenPorts = Optional.of(frozen);
    newest = Optional.empty();
    return () -> {
      synchronized (this) {
        frozenPorts = frozenPorts.filter(other -> other != frozen);
        newest = Optional.empty();
      }
    };
  }

  /** Returns the tree for the current topology, as the same instance until that changes. */
  public synchronized SpanningTree current() {
    Topology now = topology.get();
    Set<ConnectPoint> shared = sharedPorts.get();
    if (newest
        .filter(
            tree ->
                tree.topology.links() == now.links()
                    && tree.topology.switches() == now.switches()
                    && tree.knownShared == shared)
        .isEmpty()) {
      newest =
          Optional.of(
              new SpanningTree(
                  now, shared, frozenPorts.map(frozen -> frozen.apply(now)).orElse(List.of())));
    }
    return newest.orElseThrow();
  }

  /**
   * Returns the open ports, as the same instance until they change. Must also be called
   * periodically, because the forward delay starts when this method notices a change.
   */
  public synchronized Set<ConnectPoint> openPorts() {
    Set<ConnectPoint> latest = current().ports;
    if (latest == target && open == target) {
      return open;
    }
    long now = nanoTime.getAsLong();
    boolean wasDelayed = open != target;
    if (latest != target) {
      if (frozenPorts.isPresent() && !latest.containsAll(target)) {
        blockedAtNanos = now; // Another master may have opened even a young port.
      }
      target = latest;
      blockPortsThatLeft(now);
    }
    if (wasDelayed && frozenPorts.isEmpty() && !allPartitionsHaveLeaders.getAsBoolean()) {
      blockedAtNanos = now; // switches without a master may still flood along the old tree
    }
    if (now - blockedAtNanos >= delayNanos()) {
      target.forEach(port -> openSince.putIfAbsent(port, wasDelayed ? blockedAtNanos : now));
      open = target;
    }
    return open;
  }

  private void blockPortsThatLeft(long now) {
    for (ConnectPoint port : List.copyOf(Sets.difference(openSince.keySet(), target))) {
      if (now - openSince.remove(port) >= MIN_AGE_IN_USE.toNanos()) {
        blockedAtNanos = now;
      }
    }
    open = ImmutableSet.copyOf(openSince.keySet());
  }

  private long delayNanos() {
    return (frozenPorts.isPresent() ? FORWARD_DELAY_OF_RULES : FORWARD_DELAY).toNanos();
  }

  /**
   * Returns whether the tree was changing at any moment since the given time. A change lasts from
   * the blocking of a port to the end of the forward delay.
   */
  public synchronized boolean hasChangedSince(long nanos) {
    return blockedAtNanos + delayNanos() - nanos > 0;
  }

  /** Returns whether some ports of the tree are waiting for the forward delay. */
  public synchronized boolean isChanging() {
    return openPorts() != target;
  }

  /**
   * Returns whether flooded frames may arrive at a port: hosts may be there, or it is on the tree.
   */
  public boolean receivesFloods(ConnectPoint port) {
    return paths.isEntry(port) || current().ports.contains(port);
  }

  /**
   * Returns the port by which a flooded frame continues towards its receiver, or empty if this copy
   * is on another branch of the tree. That is needed if the receiver is learned during the flood,
   * and the shortest path leads back to where the frame came from.
   */
  public Optional<ConnectPoint> restOfFlood(ConnectPoint arrival, ConnectPoint receiver) {
    return current()
        .path(arrival, receiver)
        .map(Path::firstOutput)
        .filter(
            output ->
                !paths.isEntry(arrival) && receivesFloods(arrival) && !output.equals(arrival));
  }
}
