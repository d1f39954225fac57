package io.vantage.apps.facts;

import com.google.common.collect.Lists;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.topology.Topology;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A tunnel that stands in for a link while that is down, in both directions. Its frames seem to
 * arrive by the link's own ports, so other apps must not take them for the frames of hosts.
 *
 * @param tag the VLAN ID of the frames on the way. Another path always gets another tag
 * @param path the links from the first switch of {@code link} to its second one
 */
public record Detour(int tag, Link link, List<Link> path) {
  public Detour {
    path = List.copyOf(path);
  }

  /** Returns this detour, and the same one for the opposite direction. */
  public Stream<Detour> directions() {
    return Stream.of(
        this,
        new Detour(tag, link.reversed(), Lists.transform(Lists.reverse(path), Link::reversed)));
  }

  /**
   * Returns the ports of a switch that are down, but still get the frames of their link over a
   * detour.
   */
  public static Stream<ConnectPoint> bypassedPorts(
      Set<Detour> detours, DatapathId dpid, Topology topology) {
    return detours.stream()
        .flatMap(detour -> Stream.of(detour.link.from(), detour.link.to()))
        .filter(port -> port.dpid().equals(dpid) && !topology.isUp(port))
        .distinct();
  }
}
