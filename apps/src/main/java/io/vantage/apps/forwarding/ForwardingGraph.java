package io.vantage.apps.forwarding;

import com.google.common.base.Suppliers;
import com.google.common.collect.Sets;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.rule.FlowEntry;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.path.NextHops;
import io.vantage.path.SpanningTree;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The spanning tree and the shortest paths for one state of the switches and links. Every replica
 * computes the same. Thread-safe.
 *
 * <p>Two kinds of links are a last resort. A disconnected switch may have stopped forwarding, so
 * only its own hosts should depend on it. An unmanaged switch learns where hosts are, so frames
 * must cross it in only one way. Like a bridge with STP, a port to it therefore carries no frame
 * unless it is on the tree.
 */
final class ForwardingGraph {
  /** More than any path over connected switches costs. */
  private static final long DISCONNECTED_COST = 1L << 40;

  /** Only the switches and links of this topology are up to date. */
  final Topology topology;

  /** The ports whose links cross an unmanaged switch. */
  final Set<ConnectPoint> shared;

  /** The link ports that should carry flooded frames. */
  final Set<ConnectPoint> tree;

  private final Supplier<NextHops> nextHops;

  /**
   * Computes the graph.
   *
   * @param costs the costs of the links. A missing link costs 1
   */
  ForwardingGraph(
      AppContext context, Topology topology, Set<ConnectPoint> shared, Map<Link, Long> costs) {
    this.topology = topology;
    this.shared = shared;
    SpanningTree direct =
        context
            .paths()
            .spanningTree(
                shared.isEmpty()
                    ? topology
                    : topology.filterLinks(link -> !shared.contains(link.from())));
    this.tree = new HashSet<>(direct.ports());
    tree.removeAll(direct.leaves());
    if (!shared.isEmpty() || topology.connected().size() < topology.switches().size()) {
      addLastResorts(context.network());
    }
    this.nextHops =
        Suppliers.memoize(
            () ->
                new NextHops(
                    Sets.filter(topology.links(), this::isUsable),
                    link ->
                        costs.getOrDefault(link, 1L)
                            + (isConnected(link.from()) ? 0 : DISCONNECTED_COST)));
  }

  /**
   * Extends the tree with Kruskal's algorithm. Each port is an edge between its switch and its
   * cable or LAN. The ports that disconnected switches may have open come first, because nobody can
   * close them.
   */
  private void addLastResorts(NetworkView view) {
    Map<Object, Object> parents = new HashMap<>();
    tree.forEach(port -> join(port, parents));
    List<ConnectPoint> frozen =
        Sets.difference(topology.switches().keySet(), topology.connected()).stream()
            .flatMap(dpid -> view.flows(dpid, FloodPort::mayBeOpen).stream())
            .sorted(Comparator.comparing(FlowEntry::isPending))
            .map(entry -> FloodPort.of(entry).port())
            .toList();
    frozen.forEach(port -> join(port, parents));
    tree.addAll(frozen);
    Stream.concat(
            shared.stream().sorted(),
            frozen.stream().flatMap(port -> topology.portAndNeighbours(port).stream()))
        .forEachOrdered(
            port -> {
              if (isConnected(port) && join(port, parents)) {
                tree.add(port);
              }
            });
  }

  /** Joins a port's switch with its cable or LAN. Returns false if they were already joined. */
  private boolean join(ConnectPoint port, Map<Object, Object> parents) {
    Object one = root(port.dpid(), parents);
    Object other = root(topology.portAndNeighbours(port).first(), parents);
    return !one.equals(other) && parents.put(other, one) == null;
  }

  private static Object root(Object node, Map<Object, Object> parents) {
    while (parents.containsKey(node)) {
      Object parent = parents.get(node);
      parents.put(node, parents.getOrDefault(parent, parent));
      node = parent;
    }
    return node;
  }

  private boolean isConnected(ConnectPoint port) {
    return topology.connected().contains(port.dpid());
  }

  boolean isFor(Topology other) {
    return topology.links() == other.links() && topology.switches() == other.switches();
  }

  boolean hasLink(ConnectPoint port) {
    return topology.hasLinkFrom(port) || topology.hasLinkTo(port);
  }

  /** Returns whether a port leads to an unmanaged switch, and must carry no frame of a host. */
  boolean isBlocked(ConnectPoint port) {
    return shared.contains(port) && !tree.contains(port);
  }

  /**
   * A link must be known in both directions, as in OSPF (RFC 2328, section 16.1). So the first
   * report of a failure repairs the paths of both.
   */
  private boolean isUsable(Link link) {
    return !isBlocked(link.from())
        && !isBlocked(link.to())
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
    if (shared.contains(location)) {
      return topology.portAndNeighbours(location).stream().filter(tree::contains).toList();
    }
    return hasLink(location) ? List.of() : List.of(location);
  }

  /** Returns the ports by which the shortest paths to a location leave a switch. */
  List<Integer> ports(DatapathId from, ConnectPoint location) {
    Map<DatapathId, ConnectPoint> exits = new HashMap<>();
    exits(location).forEach(exit -> exits.put(exit.dpid(), exit));
    return exits.containsKey(from)
        ? List.of(exits.get(from).port())
        : nextHops.get().ports(from, exits.keySet());
  }
}
