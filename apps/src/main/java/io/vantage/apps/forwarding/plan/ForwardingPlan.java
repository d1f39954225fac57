package io.vantage.apps.forwarding.plan;

import com.google.common.collect.Sets;
import io.vantage.apps.facts.Detour;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.network.topology.Topology;
import io.vantage.path.SpanningTree;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the switches should do in the end. It depends only on a {@link Snapshot}, so every replica
 * computes the same. Immutable.
 */
public final class ForwardingPlan {
  public final Snapshot snapshot;
  public final Topology topology;
  public final ForwardingGraph graph;

  /** Whether the network needs detours, and is small enough for them. */
  final boolean hasProtection;

  public ForwardingPlan(Snapshot snapshot) {
    this(snapshot, new ForwardingGraph(treeOf(snapshot), snapshot.costs()));
  }

  private ForwardingPlan(Snapshot snapshot, ForwardingGraph graph) {
    this.snapshot = snapshot;
    this.topology = snapshot.topology();
    this.graph = graph;
    this.hasProtection =
        snapshot.protection()
            && graph.isProtectable
            && (!snapshot.detours().isEmpty() || graph.hasSpareCable);
  }

  private static SpanningTree treeOf(Snapshot snapshot) {
    return new SpanningTree(snapshot.topology(), snapshot.knownShared(), snapshot.inUse());
  }

  /**
   * Returns the plan for a later snapshot. It shares the paths of this one if they are the same.
   */
  public ForwardingPlan next(Snapshot later) {
    if (later.inUse() == snapshot.inUse()
        && later.knownShared() == snapshot.knownShared()
        && later.costs() == snapshot.costs()
        && later.topology().links() == topology.links()
        && later.topology().switches() == topology.switches()) {
      return new ForwardingPlan(later, graph);
    }
    SpanningTree tree = treeOf(later);
    return new ForwardingPlan(
        later,
        graph.isSameAs(tree, later.costs()) ? graph : new ForwardingGraph(tree, later.costs()));
  }

  // ---- flooding

  /**
   * Returns the role of a port. The port of a failed link stays blocked even if it is up, because
   * the link may return and close a loop.
   */
  public PortRole roleOf(ConnectPoint port) {
    if (isLinkPort(port) && topology.ports().containsKey(port)) {
      return graph.tree.ports.contains(port) ? PortRole.TREE : PortRole.BLOCKED;
    }
    return topology.isUp(port) && PortNumbers.mayHaveHost(port.port())
        ? PortRole.EDGE
        : PortRole.NONE;
  }

  /** Returns whether a port has a link, or a failed link that may return. */
  public boolean isLinkPort(ConnectPoint port) {
    return topology.hasLink(port) || topology.awaitedLink(port).isPresent();
  }

  boolean isOffTree(ConnectPoint port) {
    return isLinkPort(port) && roleOf(port) != PortRole.TREE;
  }

  /**
   * Returns whether a switch floods the frames for unknown hosts. One that gets its rules on demand
   * must show the controller what it lacks.
   */
  boolean floodsUnknownHosts(SwitchInfo sw) {
    return sw.hasOvsExtensions() && snapshot.hasRulesForAllHosts() && hasRoom(sw);
  }

  private boolean hasRoom(SwitchInfo sw) {
    return !snapshot.fullSwitches().contains(sw.id());
  }

  // ---- paths

  /** Returns the ports by which a switch sends the frames for a host, or none without a path. */
  public List<Integer> nextHops(SwitchInfo sw, Host host) {
    if (!topology.isUp(host.location())) {
      return List.of();
    }
    List<Integer> all = graph.ports(sw.id(), host.location());
    return all.isEmpty() || (snapshot.multipath() && sw.hasOvsExtensions())
        ? all
        : all.subList(0, 1);
  }

  // ---- protection

  /** Returns whether a switch takes part in detours. */
  public boolean hasDetours(SwitchInfo sw) {
    return hasProtection && sw.hasOvsExtensions() && hasRoom(sw);
  }

  /** Returns the working link at a port, if the port should have a fast-failover group. */
  Optional<Link> protectedLink(SwitchInfo sw, ConnectPoint port) {
    return hasDetours(sw) ? snapshot.detours().cables.from(port) : Optional.empty();
  }

  // ---- changes

  /**
   * Returns the switches whose rules may differ from those of an earlier plan. Changes of their own
   * ports and of hosts are left out.
   *
   * @param hasRoutes tests whether a switch may have rules for hosts
   */
  public Stream<DatapathId> differences(ForwardingPlan before, Predicate<DatapathId> hasRoutes) {
    Set<DatapathId> all = topology.switches().keySet();
    if (hasProtection != before.hasProtection
        || graph.hasLoops != before.graph.hasLoops
        || snapshot.hasRulesForAllHosts() != before.snapshot.hasRulesForAllHosts()
        || (graph != before.graph && !snapshot.detours().published.isEmpty())) {
      return all.stream();
    }
    Stream<DatapathId> withOtherPaths =
        graph == before.graph
            ? Stream.empty()
            : Stream.concat(
                graph.tree.differences(before.graph.tree).stream(), all.stream().filter(hasRoutes));
    return Stream.concat(withOtherPaths, switchesWithOtherDetours(before));
  }

  private Stream<DatapathId> switchesWithOtherDetours(ForwardingPlan before) {
    Set<Detour> now = snapshot.detours().published;
    Set<Detour> earlier = before.snapshot.detours().published;
    return now == earlier
        ? Stream.empty()
        : Sets.symmetricDifference(now, earlier).stream()
            .flatMap(detour -> detour.path().stream())
            .flatMap(link -> Stream.of(link.from().dpid(), link.to().dpid()));
  }
}
