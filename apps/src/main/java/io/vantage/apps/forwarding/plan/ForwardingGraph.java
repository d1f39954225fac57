package io.vantage.apps.forwarding.plan;

import com.google.common.base.Suppliers;
import com.google.common.collect.Sets;
import io.vantage.apps.forwarding.protection.Cables;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.topology.Topology;
import io.vantage.path.NextHops;
import io.vantage.path.SpanningTree;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The shortest paths for one state of the switches and links. Every replica computes the same.
 * Thread-safe.
 *
 * <p>Two kinds of links are a last resort. A disconnected switch may have stopped forwarding, so
 * only its own hosts should depend on it. An unmanaged switch learns where hosts are, so frames
 * must cross it in only one way. Like a bridge with STP, a port to it therefore carries no frame
 * unless it is on the tree.
 */
public final class ForwardingGraph {
  /** More than any path over connected switches costs. */
  private static final long DISCONNECTED_COST = 1L << 40;

  /** Only the switches and links of this topology are up to date. */
  private final Topology topology;

  public final SpanningTree tree;

  /** Whether the links form a loop, or would if a failed one returned. */
  public final boolean hasLoops;

  /** Whether the network has a loop, and is small enough for detours. */
  final boolean isProtectable;

  /** Whether a working cable between connected switches is not on the tree. */
  final boolean hasSpareCable;

  private final Map<Link, Long> costs;
  private final Supplier<NextHops> nextHops;
  private final Supplier<NextHops> nextHopsOnTree;

  /**
   * Computes the graph.
   *
   * @param costs the costs of the links. A missing link costs 1
   */
  ForwardingGraph(SpanningTree tree, Map<Link, Long> costs) {
    this.topology = tree.topology;
    this.tree = tree;
    this.costs = costs;
    this.hasLoops =
        topology.links().stream()
                .anyMatch(
                    link -> !tree.ports.contains(link.from()) || !tree.ports.contains(link.to()))
            || topology.failedLinks().stream()
                .anyMatch(link -> topology.areJoined(link.from().dpid(), link.to().dpid()));
    this.isProtectable = hasLoops && !new Cables(topology, tree.shared).areTooMany();
    this.hasSpareCable = topology.links().stream().anyMatch(this::isSpareCable);
    this.nextHopsOnTree =
        Suppliers.memoize(() ->
            new NextHops(
                Sets.filter(tree.links(), link -> isUsable(link) || tree.bypassed.contains(link)),
                link -> 1));
    this.nextHops =
        Suppliers.memoize(() ->
            new NextHops(
                Sets.filter(topology.links(), this::isUsable),
                link ->
                    costs.getOrDefault(link, 1L)
                        + (isConnected(link.from()) ? 0 : DISCONNECTED_COST)));
  }

  private boolean isSpareCable(Link link) {
    return !tree.ports.contains(link.from())
        && !tree.shared.contains(link.from())
        && topology.isInService(link.from())
        && topology.isInService(link.to())
        && topology.links().contains(link.reversed());
  }

  private boolean isConnected(ConnectPoint port) {
    return topology.connected().contains(port.dpid());
  }

  /** Returns whether another tree and other costs would give the same paths. */
  boolean isSameAs(SpanningTree otherTree, Map<Link, Long> otherCosts) {
    return topology.links() == otherTree.topology.links()
        && topology.switches() == otherTree.topology.switches()
        && tree.bypassed.equals(otherTree.bypassed)
        && tree.differences(otherTree).isEmpty()
        && costs.equals(otherCosts);
  }

  /**
   * A link must be known in both directions, as in OSPF (RFC 2328, section 16.1). So the first
   * report of a failure repairs the paths of both.
   */
  private boolean isUsable(Link link) {
    return !tree.isBlocked(link.from())
        && !tree.isBlocked(link.to())
        && topology.links().contains(link.reversed());
  }

  /** Returns the switches that get the frames which leave by a port. */
  List<DatapathId> neighbours(ConnectPoint port) {
    return topology.linksFrom(port.dpid()).stream()
        .filter(link -> link.from().equals(port) && isUsable(link))
        .map(link -> link.to().dpid())
        .toList();
  }

  /** Returns the ports that deliver to a location. An unmanaged switch may have several. */
  List<ConnectPoint> exits(ConnectPoint location) {
    if (tree.shared.contains(location)) {
      return topology.portAndNeighbours(location).stream().filter(tree.ports::contains).toList();
    }
    return topology.hasLink(location) ? List.of() : List.of(location);
  }

  /** Returns the ports by which the shortest paths to a location leave a switch. */
  public List<Integer> ports(DatapathId from, ConnectPoint location) {
    return firstPorts(nextHops, from, location);
  }

  /** Returns the port by which a flooded frame gets to a location, or none. */
  List<Integer> portsOnTree(DatapathId from, ConnectPoint location) {
    return firstPorts(nextHopsOnTree, from, location).stream().limit(1).toList();
  }

  private List<Integer> firstPorts(
      Supplier<NextHops> paths, DatapathId from, ConnectPoint location) {
    Map<DatapathId, ConnectPoint> exits = new HashMap<>();
    exits(location).forEach(exit -> exits.put(exit.dpid(), exit));
    return exits.containsKey(from)
        ? List.of(exits.get(from).port())
        : paths.get().ports(from, exits.keySet());
  }
}
