package io.vantage.apps.segments;

import io.vantage.model.DatapathId;
import io.vantage.network.names.PortRef;
import io.vantage.network.topology.Topology;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A {@link Phase} whose ports are known as the settings give them. */
record DesiredPhase(
    DesiredMembership sending, DesiredMembership alsoReceiving, SortedSet<Integer> reserved) {
  /** Returns the phase for the time when no rollout is in progress. */
  static DesiredPhase steady(DesiredMembership members) {
    return new DesiredPhase(members, members, members.vlans());
  }

  Phase resolve(Topology topology) {
    Set<DatapathId> withNamedPorts =
        Stream.concat(sending.refs(), alsoReceiving.refs())
            .filter(PortRef::isByName)
            .map(PortRef::dpid)
            .collect(Collectors.toSet());
    return new Phase(
        sending.resolve(topology), alsoReceiving.resolve(topology), reserved, withNamedPorts);
  }
}
