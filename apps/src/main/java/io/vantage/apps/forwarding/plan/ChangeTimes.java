package io.vantage.apps.forwarding.plan;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * When this replica has noticed the latest changes, by {@code InternalContext.nanoTime}.
 *
 * @param pathsNanos a change of the links, the switches or their costs
 * @param treeNanos a change of the tree that could lead to a loop if another replica missed it, or
 *     the confirmation that a port of an earlier tree has closed
 * @param closing the ports that were open on the tree, and have yet to confirm their new role
 * @param carrierNanos for each bypassed link that has a port which is up, since when that is so
 * @param startNanos when this replica had caught up after its start, if it knew links by then
 */
public record ChangeTimes(
    long pathsNanos,
    long treeNanos,
    Set<ConnectPoint> closing,
    Map<Link, Long> carrierNanos,
    Optional<Long> startNanos) {

  /** Returns the times of a replica for which nothing has changed recently. */
  public static ChangeTimes longBefore(long nowNanos) {
    long past = nowNanos - Duration.ofHours(1).toNanos();
    return new ChangeTimes(past, past, Set.of(), Map.of(), Optional.empty());
  }

  public ChangeTimes withStart(long nowNanos) {
    return new ChangeTimes(pathsNanos, treeNanos, closing, carrierNanos, Optional.of(nowNanos));
  }

  /** Returns the times after one plan has replaced another. */
  public ChangeTimes after(
      ForwardingPlan before, ForwardingPlan plan, Installed installed, long nowNanos) {
    Set<ConnectPoint> oldPorts = before.graph.tree.ports;
    Set<ConnectPoint> ports = plan.graph.tree.ports;
    // Without a loop, a tree that only grows is the only choice of every replica.
    boolean isRisky =
        plan.graph != before.graph
            && (!ports.containsAll(oldPorts) || (plan.graph.hasLoops && !ports.equals(oldPorts)));
    Set<ConnectPoint> leaving = Sets.union(closing, noLongerOpen(before.snapshot, plan.snapshot));
    Set<ConnectPoint> unconfirmed = ImmutableSet.copyOf(Sets.filter(leaving, installed::isPending));
    return new ChangeTimes(
        plan.graph != before.graph ? nowNanos : pathsNanos,
        isRisky || !unconfirmed.equals(leaving) ? nowNanos : treeNanos,
        unconfirmed,
        Maps.toMap(
            Sets.filter(plan.graph.tree.bypassed, link -> plan.topology.isUp(link.from())),
            link -> carrierNanos.getOrDefault(link, nowNanos)),
        startNanos);
  }

  private static Set<ConnectPoint> noLongerOpen(Snapshot before, Snapshot now) {
    return before.inUse() == now.inUse()
        ? Set.of()
        : Sets.difference(before.inUse().open(), now.inUse().open());
  }
}
