package io.vantage.path;

import com.google.common.base.Suppliers;
import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.rule.Action;
import io.vantage.network.ProtectedPorts;
import io.vantage.network.topology.Topology;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The link ports that carry flooded frames, for one state of the switches and links. All other link
 * ports block them, as in IEEE 802.1D. Every replica computes the same tree. Immutable.
 *
 * <p>Kruskal's algorithm takes the links in this order, and skips those that would close a loop:
 *
 * <ol>
 *   <li>The cables that are {@linkplain InUse in use}, so that the tree changes only when it must.
 *   <li>The other cables, breadth first from the smallest datapath ID.
 *   <li>The links to unmanaged and disconnected switches, as a last resort.
 * </ol>
 *
 * <p>Opening a port of the tree, or closing any other, only confirms this order. So the tree stays
 * the same while the switches change to it.
 */
public final class SpanningTree {
  /** Only the switches and links of this topology are up to date. */
  public final Topology topology;

  public final Set<ConnectPoint> ports;

  /** All ports whose links cross an unmanaged switch, whether or not they are on the tree. */
  public final Set<ConnectPoint> shared;

  /** The failed links that stay on the tree, because a detour carries their frames. */
  public final Set<Link> bypassed;

  final Set<ConnectPoint> knownShared;
  private final Supplier<Mesh> mesh = Suppliers.memoize(this::mesh);

  /**
   * How the rules of the switches flood now.
   *
   * @param open the link ports by which they flood
   * @param frozen the ports by which disconnected switches may still flood
   * @param detoured the directed links that have failed, and whose frames take a working detour
   */
  public record InUse(Set<ConnectPoint> open, List<ConnectPoint> frozen, Set<Link> detoured) {
    public static final InUse NOTHING = new InUse(Set.of(), List.of(), Set.of());

    private SortedSet<Link> openOnDetours() {
      return ImmutableSortedSet.copyOf(
          Sets.filter(detoured, link -> openEnds(link) == 2 && detoured.contains(link.reversed())));
    }

    private int openEnds(Link link) {
      return (open.contains(link.from()) ? 1 : 0) + (open.contains(link.to()) ? 1 : 0);
    }
  }

  /**
   * Computes the tree.
   *
   * @param knownShared ports that lead to an unmanaged switch. If it joins more than two, the
   *     topology shows that too
   */
  public SpanningTree(Topology topology, Set<ConnectPoint> knownShared, InUse inUse) {
    this.topology = topology;
    this.knownShared = knownShared;
    this.shared = sharedPorts(topology, knownShared);
    Map<Object, Object> parents = new HashMap<>();
    Set<ConnectPoint> tree = new HashSet<>();
    for (Link cable : cablesInOrder(inUse)) {
      if (join(cable.from().dpid(), cable.to().dpid(), parents)) {
        Collections.addAll(tree, cable.from(), cable.to());
      }
    }
    this.bypassed =
        ImmutableSortedSet.copyOf(
            Sets.filter(
                inUse.openOnDetours(),
                link -> tree.contains(link.from()) && tree.contains(link.to())));
    addLastResorts(tree, inUse, parents);
    this.ports = Collections.unmodifiableSet(tree);
  }

  private List<Link> cablesInOrder(InUse inUse) {
    Set<DatapathId> connected = topology.connected();
    Predicate<Link> isCable =
        link ->
            !shared.contains(link.from())
                && topology.links().contains(link.reversed())
                && connected.contains(link.from().dpid())
                && connected.contains(link.to().dpid());
    return Streams.concat(
            topology.links().stream().filter(link -> inUse.openEnds(link) == 2).filter(isCable),
            inUse.openOnDetours().stream(),
            topology.links().stream().filter(link -> inUse.openEnds(link) == 1).filter(isCable),
            new Mesh(connected, topology.links()).spanningForest(isCable).stream())
        .toList();
  }

  /** Returns the value of {@link #shared}. */
  public static Set<ConnectPoint> sharedPorts(Topology topology, Set<ConnectPoint> knownShared) {
    Set<ConnectPoint> found = new HashSet<>();
    ConnectPoint previous = ConnectPoint.NOWHERE;
    for (Link link : topology.links()) {
      if (link.from().equals(previous) || knownShared.contains(link.from())) {
        found.addAll(topology.portAndNeighbours(link.from()));
      }
      previous = link.from();
    }
    return Collections.unmodifiableSet(found);
  }

  /**
   * Takes each port as an edge between its switch and its cable or LAN. The frozen ports come
   * first, because nobody can close them.
   */
  private void addLastResorts(Set<ConnectPoint> tree, InUse inUse, Map<Object, Object> parents) {
    for (ConnectPoint port : inUse.frozen) {
      tree.add(port);
      join(port.dpid(), mediumOf(port), parents);
    }
    Stream.concat(
            shared.stream().sorted(),
            inUse.frozen.stream().flatMap(port -> topology.portAndNeighbours(port).stream()))
        .filter(port -> topology.connected().contains(port.dpid()))
        .sorted(Comparator.comparing(port -> !inUse.open.contains(port)))
        .forEachOrdered(port -> {
          if (join(port.dpid(), mediumOf(port), parents)) {
            tree.add(port);
          }
        });
  }

  /** Returns one port that stands for a cable or LAN. A failed cable may return unnoticed. */
  private ConnectPoint mediumOf(ConnectPoint port) {
    return topology
        .awaitedLink(port)
        .map(link -> Comparators.min(link.from(), link.to()))
        .orElseGet(() -> topology.portAndNeighbours(port).first());
  }

  /** Joins two switches or media. Returns false if they were already joined. */
  private static boolean join(Object first, Object second, Map<Object, Object> parents) {
    Object one = root(first, parents);
    Object other = root(second, parents);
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
    return new Mesh(topology.connected(), links());
  }

  /** Returns the directed links between ports of the tree, including the bypassed ones. */
  public SortedSet<Link> links() {
    SortedSet<Link> links = new TreeSet<>(bypassed);
    topology.links().stream()
        .filter(link -> ports.contains(link.from()) && ports.contains(link.to()))
        .forEach(links::add);
    return links;
  }

  /** Returns the action that sends a frame out of a port, or over its detour if it is bypassed. */
  public Action output(ConnectPoint port) {
    return !bypassed.isEmpty() && bypassed.stream().anyMatch(link -> link.from().equals(port))
        ? ProtectedPorts.output(port.port())
        : new Action.Output(port.port());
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
