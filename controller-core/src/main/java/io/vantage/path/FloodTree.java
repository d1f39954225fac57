package io.vantage.path;

import com.google.common.collect.Maps;
import io.vantage.model.ConnectPoint;
import io.vantage.network.topology.Topology;
import io.vantage.network.topology.TopologyDraft;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Says along which ports frames are flooded now. Thread-safe and lock-free, because each state is
 * an immutable value.
 *
 * <p>If an app floods by rules, all other apps {@linkplain #follow follow} its tree. Otherwise,
 * this class computes the tree. Replicas see a change of links at slightly different times, and a
 * mix of two trees can contain a loop. So a port that leaves the tree blocks at once, but the ports
 * that replace it open only after a forward delay, as in IEEE 802.1D. A tree that only grows needs
 * no delay.
 */
public final class FloodTree {
  private static final long FORWARD_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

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
  private final AtomicReference<Supplier<State>> ofRules = new AtomicReference<>();
  private final AtomicReference<Computed> computed;

  /**
   * A tree, and how far the ports have followed it.
   *
   * @param open the ports of the tree that carry flooded frames already
   * @param stableNanos the time at which the latest change of the tree ends or has ended
   */
  public record State(SpanningTree tree, Set<ConnectPoint> open, long stableNanos) {}

  /** Adds the earliest time at which each open port may have carried flooded frames. */
  private record Computed(State state, Map<ConnectPoint, Long> openSince, boolean isDelayed) {}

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
    SpanningTree empty =
        new SpanningTree(new TopologyDraft().build(0), Set.of(), SpanningTree.InUse.NOTHING);
    this.computed =
        new AtomicReference<>(
            new Computed(new State(empty, Set.of(), nanoTime.getAsLong()), Map.of(), false));
  }

  /**
   * Makes all apps flood like the rules of one app, until the result is run.
   *
   * @param rules returns the latest state, on any thread and without blocking
   */
  public Runnable follow(Supplier<State> rules) {
    ofRules.set(rules);
    return () -> ofRules.compareAndSet(rules, null);
  }

  /** Returns the ports that are known to lead to an unmanaged switch. */
  public Set<ConnectPoint> sharedPorts() {
    return sharedPorts.get();
  }

  /** Returns the tree, as the same instance until it changes. */
  public SpanningTree current() {
    return state().tree;
  }

  /**
   * Returns the current state, as the same instance until it changes. Must also be called
   * periodically, because the forward delay starts when this method notices a change.
   */
  public State state() {
    Supplier<State> rules = ofRules.get();
    if (rules != null) {
      return rules.get();
    }
    Computed before = computed.get();
    Computed next = next(before);
    return next == before || computed.compareAndSet(before, next) ? next.state : state();
  }

  private Computed next(Computed before) {
    SpanningTree tree = latest(before.state.tree);
    if (tree == before.state.tree && !before.isDelayed) {
      return before;
    }
    long now = nanoTime.getAsLong();
    boolean isWaiting = now - before.state.stableNanos < 0;
    if (tree == before.state.tree && isWaiting && allPartitionsHaveLeaders.getAsBoolean()) {
      return before;
    }
    Map<ConnectPoint, Long> openSince =
        new HashMap<>(Maps.filterKeys(before.openSince, tree.ports::contains));
    boolean blocksPortInUse =
        Maps.filterKeys(before.openSince, port -> !tree.ports.contains(port)).values().stream()
            .anyMatch(since -> now - since >= MIN_AGE_IN_USE.toNanos());
    // Switches without a master may still flood along the old tree.
    long stableNanos =
        blocksPortInUse || (before.isDelayed && !allPartitionsHaveLeaders.getAsBoolean())
            ? now + FORWARD_DELAY_NANOS
            : before.state.stableNanos;
    boolean isDelayed = now - stableNanos < 0;
    if (!isDelayed) {
      long since = before.isDelayed ? stableNanos - FORWARD_DELAY_NANOS : now;
      tree.ports.forEach(port -> openSince.putIfAbsent(port, since));
    }
    State state = new State(tree, Collections.unmodifiableSet(openSince.keySet()), stableNanos);
    return new Computed(state, openSince, isDelayed);
  }

  private SpanningTree latest(SpanningTree known) {
    Topology now = topology.get();
    Set<ConnectPoint> shared = sharedPorts.get();
    return known.topology.links() == now.links()
            && known.topology.switches() == now.switches()
            && known.knownShared == shared
        ? known
        : new SpanningTree(now, shared, SpanningTree.InUse.NOTHING);
  }

  private boolean hasChangedSince(long nanos) {
    return state().stableNanos - nanos > 0;
  }

  /** Returns whether some ports of the tree are waiting for the forward delay. */
  public boolean isChanging() {
    return hasChangedSince(nanoTime.getAsLong());
  }

  /**
   * Returns whether a flooded frame that has waited at a port must be dropped. That is so if the
   * port has a link and the tree has changed meanwhile, because the switches beyond it may have got
   * the frame along the old tree.
   *
   * @param sinceNanos the time at which the frame began to wait
   */
  public boolean isStale(ConnectPoint port, long sinceNanos) {
    return hasChangedSince(sinceNanos) && (!paths.isEdge(port) || current().ports.contains(port));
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
        .filter(output ->
            !paths.isEntry(arrival) && receivesFloods(arrival) && !output.equals(arrival));
  }
}
