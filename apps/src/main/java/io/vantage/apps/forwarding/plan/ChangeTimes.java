package io.vantage.apps.forwarding.plan;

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
 * @param treeNanos a change of the tree that could lead to a loop if another replica missed it
 * @param carrierNanos for each bypassed link that has a port which is up, since when that is so
 * @param startNanos when this replica had caught up after its start, if it knew links by then
 */
public record ChangeTimes(
    long pathsNanos, long treeNanos, Map<Link, Long> carrierNanos, Optional<Long> startNanos) {

  /** Returns the times of a replica for which nothing has changed recently. */
  public static ChangeTimes longBefore(long nowNanos) {
    long past = nowNanos - Duration.ofHours(1).toNanos();
    return new ChangeTimes(past, past, Map.of(), Optional.empty());
  }

  public ChangeTimes withStart(long nowNanos) {
    return new ChangeTimes(pathsNanos, treeNanos, carrierNanos, Optional.of(nowNanos));
  }

  /** Returns the times after one plan has replaced another. */
  public ChangeTimes after(ForwardingPlan before, ForwardingPlan plan, long nowNanos) {
    Set<ConnectPoint> oldPorts = before.graph.tree.ports;
    Set<ConnectPoint> ports = plan.graph.tree.ports;
    // Without a loop, a tree that only grows is the only choice of every replica.
    boolean isRisky =
        plan.graph != before.graph
            && (!ports.containsAll(oldPorts) || (plan.graph.hasLoops && !ports.equals(oldPorts)));
    return new ChangeTimes(
        plan.graph != before.graph ? nowNanos : pathsNanos,
        isRisky ? nowNanos : treeNanos,
        Maps.toMap(
            Sets.filter(plan.graph.tree.bypassed, link -> plan.topology.isUp(link.from())),
            link -> carrierNanos.getOrDefault(link, nowNanos)),
        startNanos);
  }
}
