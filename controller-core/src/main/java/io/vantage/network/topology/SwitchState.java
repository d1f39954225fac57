package io.vantage.network.topology;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Iterables;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import java.util.List;

/**
 * A switch with its ports and links. It is replaced as a whole, so that a reader never sees a
 * half-applied command.
 *
 * @param links the links that start at this switch. Each starts at a port that is up.
 */
public record SwitchState(
    SwitchInfo sw, ImmutableSortedMap<ConnectPoint, Port> ports, ImmutableSortedSet<Link> links) {
  /** Returns whether the switch has this port and it is up. */
  public boolean isPortUp(ConnectPoint location) {
    Port port = ports.get(location);
    return port != null && port.up();
  }

  /** Returns the switch, its ports and its links, in the order of a snapshot. */
  public Iterable<Object> items() {
    return Iterables.concat(List.of(sw), ports.values(), links);
  }
}
