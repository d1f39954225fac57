package io.vantage.path;

import com.google.common.base.Suppliers;
import io.vantage.annotation.PublicApi;
import io.vantage.model.ConnectPoint;
import io.vantage.model.PortNumbers;
import io.vantage.network.topology.Topology;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Supplier;

/**
 * Finds shortest paths in the current topology. A shortest path has the fewest links, and ties are
 * broken by the smallest ports, so that every replica finds the same path. They are computed on
 * first use, and cached until a switch or link changes. Thread-safe.
 */
@PublicApi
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
    return routes().mesh.get().shortest(from, to);
  }

  /**
   * Returns the port itself and all switch ports that it has links with. This class calls such a
   * set a LAN. A plain cable gives two ports. More than two ports mean that an unmanaged switch
   * joins them.
   */
  public SortedSet<ConnectPoint> portsOnSameLan(ConnectPoint port) {
    return topology.get().portAndNeighbours(port);
  }

  /**
   * Returns the designated port of a LAN, which is its smallest port on a connected switch. Hosts
   * on the LAN are located at this port, and receive multicast frames from it.
   */
  public ConnectPoint designatedPort(ConnectPoint port) {
    Topology current = topology.get();
    return current.portAndNeighbours(port).stream()
        .filter(each -> current.connected().contains(each.dpid()))
        .findFirst()
        .orElse(port);
  }

  /** Returns a shortest path from a port to a host. It may end at any port of the host's LAN. */
  public Optional<Path> toHost(ConnectPoint from, ConnectPoint location) {
    Routes routes = routes();
    return routes.topology.portAndNeighbours(location).stream()
        .flatMap(to -> routes.mesh.get().shortest(from, to).stream())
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
   * Returns whether no link starts or ends at the port. A failed link still counts while the port
   * is down, because its frames may arrive over a detour. It does not count while the port is up,
   * so that the policies apply to a host that is plugged in there.
   */
  public boolean isEdge(ConnectPoint port) {
    Topology current = topology.get();
    return !current.hasLink(port) && !current.isLinkDownAt(port);
  }

  /**
   * Returns whether packets of hosts enter the network at a port: it has no link, or hosts are
   * known there, on an unmanaged switch.
   */
  public boolean isEntry(ConnectPoint port) {
    return PortNumbers.mayHaveHost(port.port())
        && (isEdge(port) || !topology.get().hostsAt(port).isEmpty());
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
    final Topology topology;
    private final Supplier<Mesh> mesh = Suppliers.memoize(this::mesh);

    Routes(Topology topology) {
      this.topology = topology;
    }

    /** Returns whether another topology has the same switches and links. */
    boolean isValidFor(Topology other) {
      return topology.links() == other.links() && topology.switches() == other.switches();
    }

    private Mesh mesh() {
      return new Mesh(topology.connected(), topology.links());
    }
  }
}
