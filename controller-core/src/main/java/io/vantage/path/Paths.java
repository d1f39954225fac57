package io.vantage.path;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.Topology;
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
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jgrapht.alg.util.UnionFind;
import org.jgrapht.graph.MaskSubgraph;
import org.jgrapht.traverse.BreadthFirstIterator;

/**
 * Finds shortest paths and flood trees in the current topology. A shortest path has the fewest
 * links, and ties are broken by the smallest ports, so that every replica finds the same path.
 * Results are cached until a switch, port or link changes. Thread-safe.
 */
public final class Paths {
  private final Supplier<Topology> topology;
  private volatile Routes newest;

  public Paths(Supplier<Topology> topology) {
    this.topology = topology;
  }

  /**
   * Returns a shortest path between two ports, if there is one. Only connected switches carry
   * paths.
   */
  public Optional<Path> shortest(ConnectPoint from, ConnectPoint to) {
    return routes().mesh.shortest(from, to);
  }

  /**
   * Returns the port itself and all switch ports that it has links with. This class calls such a
   * set a LAN. A plain cable gives two ports. More than two ports mean that an unmanaged switch
   * joins them.
   */
  public SortedSet<ConnectPoint> portsOnSameLan(ConnectPoint port) {
    return routes().portsOnSameLan(port);
  }

  /**
   * Returns the designated port of a LAN, which is its smallest port on a connected switch. Hosts
   * on the LAN are located at this port, and receive multicast frames from it.
   */
  public ConnectPoint designatedPort(ConnectPoint port) {
    Routes routes = routes();
    return routes.portsOnSameLan(port).stream()
        .filter(each -> routes.mesh.has(each.dpid()))
        .findFirst()
        .orElse(port);
  }

  /** Returns a shortest path from a port to a host. It may end at any port of the host's LAN. */
  public Optional<Path> toHost(ConnectPoint from, ConnectPoint location) {
    Routes routes = routes();
    return routes.portsOnSameLan(location).stream()
        .flatMap(to -> routes.mesh.shortest(from, to).stream())
        .min(Comparator.comparingInt(path -> path.links().size()));
  }

  /**
   * Returns a shortest path between two hosts. It may begin at any port of the first host's LAN.
   */
  public Optional<Path> betweenHosts(ConnectPoint location, ConnectPoint other) {
    return portsOnSameLan(location).stream()
        .flatMap(from -> toHost(from, other).stream())
        .min(Comparator.comparingInt(path -> path.links().size()));
  }

  /**
   * Returns whether packets from the host at {@code location} may be sent out of {@code port}. If
   * the port leads to an unmanaged switch, this is allowed only for the LAN's port that is nearest
   * to the host. The unmanaged switch learns that the host is behind the port that sends its
   * packets. If packets to the host then came from that same port, the unmanaged switch would drop
   * them.
   */
  public boolean mayEnter(ConnectPoint location, ConnectPoint port) {
    return portsOnSameLan(port).size() <= 2
        || portsOnSameLan(location).stream()
                .flatMap(from -> shortest(from, port).stream())
                .mapToInt(path -> path.links().size())
                .min()
                .orElse(0)
            <= betweenHosts(location, port).map(path -> path.links().size()).orElse(0);
  }

  /** Returns the path that a flooded frame takes between two ports, if it gets there. */
  public Optional<Path> flooded(ConnectPoint from, ConnectPoint to) {
    return routes().floodTree.get().mesh.shortest(from, to);
  }

  /** Returns the link ports that carry floods, as the same instance until the topology changes. */
  public SpanningTree spanningTree() {
    return routes().spanningTree.get();
  }

  /**
   * Returns whether there is a path between two switches, so that their hosts share a broadcast
   * domain.
   */
  public boolean areJoined(DatapathId one, DatapathId other) {
    Map<DatapathId, DatapathId> components = routes().components.get();
    return components.getOrDefault(one, one).equals(components.getOrDefault(other, other));
  }

  /** Returns whether no link starts or ends at the port. */
  public boolean isEdge(ConnectPoint port) {
    return !routes().lansByPort.containsKey(port);
  }

  Routes routes() {
    Topology current = topology.get();
    Routes known = newest;
    if (known != null && known.isValidFor(current)) {
      return known;
    }
    Routes built = new Routes(current);
    newest = built;
    return built;
  }

  /** The paths of one topology. */
  static final class Routes {
    private final Topology topology;
    private final Mesh mesh;
    private final Map<ConnectPoint, SortedSet<ConnectPoint>> lansByPort = new HashMap<>();
    private final Supplier<Routes> floodTree = Suppliers.memoize(this::floodTree);
    private final Supplier<SpanningTree> spanningTree = Suppliers.memoize(this::spanningTree);

    /** Maps each switch with a link to one representative switch of its connected component. */
    private final Supplier<Map<DatapathId, DatapathId>> components =
        Suppliers.memoize(this::components);

    Routes(Topology topology) {
      this.topology = topology;
      this.mesh = new Mesh(topology.connected(), topology.links());
      for (Link link : topology.links()) {
        join(link.from(), link.to());
        join(link.to(), link.from());
      }
    }

    private void join(ConnectPoint port, ConnectPoint other) {
      lansByPort.computeIfAbsent(port, one -> new TreeSet<>(Set.of(one))).add(other);
    }

    /** Returns a port and all ports that it has links with. */
    SortedSet<ConnectPoint> portsOnSameLan(ConnectPoint port) {
      SortedSet<ConnectPoint> known = lansByPort.get(port);
      return known == null ? new TreeSet<>(Set.of(port)) : Collections.unmodifiableSortedSet(known);
    }

    /** Returns whether another topology has the same switches, ports and links. */
    boolean isValidFor(Topology other) {
      return topology == other
          || topology.links() == other.links()
              && topology.ports() == other.ports()
              && topology.switches() == other.switches();
    }

    private Map<DatapathId, DatapathId> components() {
      Set<DatapathId> linked =
          lansByPort.keySet().stream().map(ConnectPoint::dpid).collect(Collectors.toSet());
      UnionFind<DatapathId> components = new UnionFind<>(linked);
      topology.links().forEach(link -> components.union(link.from().dpid(), link.to().dpid()));
      return Maps.toMap(linked, components::find);
    }

    /**
     * Builds the spanning tree. A link to a disconnected switch gets no port in {@link
     * SpanningTree#leaves}, because that switch may still flood.
     */
    private SpanningTree spanningTree() {
      Set<ConnectPoint> tree = floodTree.get().lansByPort.keySet();
      Set<ConnectPoint> leaves = new HashSet<>();
      lansByPort.forEach(
          (port, lanPorts) -> {
            List<ConnectPoint> managed =
                lanPorts.stream().filter(each -> mesh.has(each.dpid())).toList();
            if (managed.size() > 1
                && managed.get(0).equals(port)
                && Collections.disjoint(tree, lanPorts)) {
              leaves.add(port);
            }
          });
      return new SpanningTree(Sets.union(tree, leaves).immutableCopy(), Set.copyOf(leaves));
    }

    /**
     * Returns the paths over the links that carry floods. They form a spanning tree of each
     * connected component, built breadth first from its smallest datapath ID. Only links that are
     * known in both directions are used.
     */
    private Routes floodTree() {
      Set<Link> links = new HashSet<>();
      BreadthFirstIterator<DatapathId, Link> search =
          new BreadthFirstIterator<>(
              new MaskSubgraph<>(
                  mesh.graph, dpid -> false, link -> !topology.links().contains(link.reversed())));
      while (search.hasNext()) { // one component after the other
        Link link = search.getSpanningTreeEdge(search.next());
        if (link != null) {
          links.add(link);
          links.add(link.reversed());
        }
      }
      return new Routes(topology.filterLinks(links::contains));
    }
  }
}
