package io.vantage.runtime;

import io.vantage.model.ConnectPoint;
import io.vantage.model.PortNumbers;
import io.vantage.network.Topology;
import io.vantage.path.Paths;
import io.vantage.path.SpanningTree;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Determines where hosts may be attached. Thread-safe.
 *
 * @param discovery knows the ports of the switches that this replica leads
 */
record Edges(Supplier<Topology> topology, Paths paths, DiscoveredPorts discovery) {
  /**
   * Returns whether the port is up and discovery has settled on it without a link. Of the ports
   * that an unmanaged switch joins, one is an edge port: its hosts are learned there.
   */
  boolean isEdge(ConnectPoint place) {
    return isUp(place)
        && discovery.isSettled(place)
        && (paths.isEdge(place) || (isShared(place) && place.equals(paths.designatedPort(place))));
  }

  /** Returns the edge port where hosts behind this port are known; empty if it has a link. */
  Optional<ConnectPoint> hostPort(ConnectPoint port) {
    return isShared(port)
        ? Optional.of(paths.designatedPort(port))
        : Optional.of(port).filter(this::isEdge);
  }

  /** Returns whether the port has links that cross an unmanaged switch. */
  boolean isShared(ConnectPoint place) {
    return !paths.isEdge(place) && discovery.isShared(place);
  }

  /** Returns whether no host can be at the port: its links are direct, or it is not the gate. */
  boolean isInternalPort(ConnectPoint place) {
    return isUp(place) && discovery.isSettled(place) && !isEdge(place);
  }

  /** Returns whether the port is up, but discovery does not know yet what is attached to it. */
  boolean isUndecided(ConnectPoint place) {
    return isUp(place) && !discovery.isSettled(place);
  }

  /** Returns whether flooded frames pass the port, given the open ports of the spanning tree. */
  boolean floods(ConnectPoint place, SpanningTree tree) {
    return isUp(place)
        && discovery.isSettled(place)
        && (paths.isEdge(place)
            || (tree.ports().contains(place)
                && (!tree.leaves().contains(place) || isShared(place))));
  }

  private boolean isUp(ConnectPoint place) {
    return topology.get().isUp(place) && PortNumbers.mayHaveHost(place.port());
  }
}
