package io.vantage.runtime;

import io.vantage.model.ConnectPoint;
import io.vantage.model.PortNumbers;
import io.vantage.network.Topology;
import io.vantage.path.Paths;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Determines where hosts may be attached. Thread-safe.
 *
 * @param discovery knows the ports of the switches that this replica leads
 */
record Edges(Supplier<Topology> topology, Paths paths, PortKnowledge discovery) {
  /**
   * Returns whether the port is up and discovery has settled on it without a link. Of the ports
   * that an unmanaged switch joins, one is an edge port: multicast passes only there.
   */
  boolean isEdge(ConnectPoint place) {
    return isUp(place)
        && discovery.isSettled(place)
        && (paths.isEdge(place) || (isShared(place) && place.equals(paths.gate(place))));
  }

  /** Returns the edge port where hosts behind this port are known; empty if it has a link. */
  Optional<ConnectPoint> hostPort(ConnectPoint port) {
    return isShared(port) ? Optional.of(paths.gate(port)) : Optional.of(port).filter(this::isEdge);
  }

  /** Returns whether the port has links that cross an unmanaged switch. */
  boolean isShared(ConnectPoint place) {
    return !paths.isEdge(place) && discovery.isShared(place);
  }

  /** Returns whether no host can be at the port: its links are direct, or it is not the gate. */
  boolean isInternalPort(ConnectPoint place) {
    return isUp(place) && discovery.isSettled(place) && !isEdge(place);
  }

  /** Returns whether the port is up and without a link, but discovery may still find one. */
  boolean isUndecided(ConnectPoint place) {
    return isUp(place) && paths.isEdge(place) && !discovery.isSettled(place);
  }

  private boolean isUp(ConnectPoint place) {
    return topology.get().isUp(place) && PortNumbers.isOrdinary(place.port());
  }
}
