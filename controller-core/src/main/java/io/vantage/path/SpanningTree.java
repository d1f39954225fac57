package io.vantage.path;

import com.google.common.base.Suppliers;
import com.google.common.collect.Sets;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.topology.Topology;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The link ports that carry flooded frames, for one state of the switches and links. All other link
 * ports block them, as in IEEE 802.1D. Every replica computes the same tree. Immutable.
 *
 * <p>The tree grows breadth first from the smallest datapath ID, over cables that are known in both
 * directions. Unmanaged and disconnected switches are a last resort.
 */
public final class SpanningTree {
  /** Only the switches and links of this topology are up to date. */
  public final Topology topology;

  public final Set<ConnectPoint> ports;

  /** All ports whose links cross an unmanaged switch, whether or not they are on the tree. */
  public final Set<ConnectPoint> shared;

  final Set<ConnectPoint> knownShared;
  private final Supplier<Mesh> mesh = Suppliers.memoize(this::mesh);

  /**
   * Computes the tree.
   *
   * @param knownShared ports that lead to an unmanaged switch. If it joins more than two, the
   *     topology shows that too
   * @param frozen the ports by which disconnected switches may still flood
   */
  public SpanningTree(Topology topology, Set<ConnectPoint> knownShared, List<ConnectPoint> frozen) {
    this.topology = topology;
    this.knownShared = knownShared;
    this.shared = Collections.unmodifiableSet(findShared());
    Set<ConnectPoint> tree = new HashSet<>();
    new Mesh(topology.connected(), topology.links())
        .spanningForest(
            link -> !shared.contains(link.from()) && topology.links().contains(link.reversed()))
        .forEach(link -> Collections.addAll(tree, link.from(), link.to()));
    if (!shared.isEmpty() || !frozen.isEmpty()) {
      addLastResorts(tree, frozen);
    }
    this.ports = Collections.unmodifiableSet(tree);
  }

  private Set<ConnectPoint> findShared() {
    Set<ConnectPoint> found = new HashSet<>();
    ConnectPoint previous = ConnectPoint.NOWHERE;
    for (Link link : topology.links()) {
      if (link.from().equals(previous) || knownShared.contains(link.from())) {
        found.addAll(topology.portAndNeighbours(link.from()));
      }
      previous = link.from();
    }
    return found;
  }

  /**
   * Extends the tree with Kruskal's algorithm. Each port is an edge between its switch and its
   * cable or LAN. The frozen ports come first, because nobody can close them.
   */
  private void addLastResorts(Set<ConnectPoint> tree, List<ConnectPoint> frozen) {
    Map<Object, Object> parents = new HashMap<>();
    tree.addAll(frozen);
    tree.forEach(port -> join(port, parents));
    Stream.concat(
            shared.stream().sorted(),
            frozen.stream().flatMap(port -> topology.portAndNeighbours(port).stream()))
        .forEachOrdered(
            port -> {
              if (topology.connected().contains(port.dpid()) && join(port, parents)) {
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

  private Mesh mesh() {
    return new Mesh(
        topology.connected(),
        Sets.filter(
            topology.links(), link -> ports.contains(link.from()) && ports.contains(link.to())));
  }

  /** Returns whether a port leads to an unmanaged switch, and is not on the tree. */
  public boolean isBlocked(ConnectPoint port) {
    return shared.contains(port) && !ports.contains(port);
  }

  /** Returns the path that a flooded frame takes from a port to a host, if it gets there. */
  public Optional<Path> path(ConnectPoint from, ConnectPoint location) {
    return topology.portAndNeighbours(location).stream()
        .filter(to -> !isBlocked(to))
        .flatMap(to -> mesh.get().shortest(from, to).stream())
        .min(Comparator.comparingInt(path -> path.links().size()));
  }

  /** Returns the switches whose ports have other roles in another tree. */
  public List<DatapathId> differences(SpanningTree other) {
    return Sets.union(
            Sets.symmetricDifference(ports, other.ports),
            Sets.symmetricDifference(shared, other.shared))
        .stream()
        .map(ConnectPoint::dpid)
        .toList();
  }
}
