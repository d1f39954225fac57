package io.vantage.runtime.flooding;

import io.vantage.model.ConnectPoint;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.path.FloodTree;
import io.vantage.path.Paths;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Classifies ports: edge ports, where hosts may be attached, ports with links, and ports that
 * discovery has not decided on yet. Thread-safe.
 *
 * @param discovery knows the ports of the switches that this replica leads
 */
public record Edges(
    Supplier<Topology> topology, Paths paths, DiscoveredPorts discovery, FloodTree floodTree) {
  /**
   * Returns whether the port is up and discovery has found no link on it. If an unmanaged switch
   * joins several ports, their {@linkplain Paths#designatedPort designated port} also counts as an
   * edge port, because the hosts on that switch are learned there.
   */
  public boolean isEdge(ConnectPoint port) {
    return isUp(port)
        && discovery.isSettled(port)
        && (paths.isEdge(port)
            ? !awaitsLink(port)
            : isShared(port) && port.equals(paths.designatedPort(port)));
  }

  /**
   * Returns whether a host may have been plugged into the port of a failed link. The port does not
   * count as an edge port until that is certain, because the link may just be slow to return.
   */
  public boolean mayBeReused(ConnectPoint port) {
    return awaitsLink(port) && isUp(port) && discovery.isSettled(port);
  }

  private boolean awaitsLink(ConnectPoint port) {
    return topology.get().awaitedLink(port).isPresent();
  }

  /**
   * Returns the edge port at which the hosts behind this port are recorded, or empty if the port
   * has a direct link.
   */
  public Optional<ConnectPoint> hostPort(ConnectPoint port) {
    return isShared(port)
        ? Optional.of(paths.designatedPort(port))
        : Optional.of(port).filter(this::isEdge);
  }

  /**
   * Returns whether a host may be recorded at a port that discovery has not decided on yet. That is
   * so if the host's old port is down, because there is nothing to lose then.
   */
  public boolean isNewPortOf(MacAddress mac, int vlan, ConnectPoint port) {
    return isUndecided(port)
        && paths.isEdge(port)
        && !awaitsLink(port)
        && topology
            .get()
            .hostSeenFrom(port.dpid(), new HostKey(mac, vlan))
            .filter(host -> !isUp(host.location()))
            .isPresent();
  }

  /** Returns whether the port has links that cross an unmanaged switch. */
  public boolean isShared(ConnectPoint port) {
    return discovery.isShared(port) && !paths.isEdge(port);
  }

  /**
   * Returns whether no host can be recorded at the port, because it has a direct link or is a
   * shared port other than the designated one.
   */
  public boolean isInternalPort(ConnectPoint port) {
    return isUp(port) && discovery.isSettled(port) && !isEdge(port);
  }

  /** Returns whether the port is up, but discovery does not know yet what is attached to it. */
  public boolean isUndecided(ConnectPoint port) {
    return isUp(port) && !discovery.isSettled(port);
  }

  /** Returns whether flooded frames may pass the port. */
  public boolean carriesFloods(ConnectPoint port) {
    return (isEdge(port) && paths.isEdge(port))
        || (floodTree.state().open().contains(port) && !isUndecided(port));
  }

  private boolean isUp(ConnectPoint port) {
    return topology.get().isUp(port) && PortNumbers.mayHaveHost(port.port());
  }
}
