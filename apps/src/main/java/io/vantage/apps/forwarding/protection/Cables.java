package io.vantage.apps.forwarding.protection;

import com.google.common.collect.Collections2;
import com.google.common.collect.Comparators;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.topology.Topology;
import io.vantage.path.NextHops;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The links that can be protected, and that detours can use. They work in both directions, and
 * directly join two switches with the extensions of Open vSwitch.
 *
 * @param shared the ports that lead to an unmanaged switch, whose hosts could forge a tag
 */
public record Cables(Topology topology, Set<ConnectPoint> shared) {
  /** A ring needs twice its number of switches squared in rules. */
  static final int MAX_SWITCHES = 128;

  /** The tags must suffice for an old and a new detour around each link. */
  static final int MAX_LINKS = 1000;

  /** Sorts the paths around one link so that the result of {@link #pathAround} comes first. */
  static final Comparator<List<Link>> BEST_FIRST =
      Comparator.<List<Link>>comparingInt(List::size)
          .thenComparing(Comparators.lexicographical(Comparator.<Link>naturalOrder()));

  public boolean areTooMany() {
    return topology.connected().size() > MAX_SWITCHES || topology.links().size() > 2 * MAX_LINKS;
  }

  public boolean contains(Link link) {
    return topology.links().contains(link)
        && topology.links().contains(link.reversed())
        && !shared.contains(link.from())
        && hasExtensions(link.from())
        && hasExtensions(link.to());
  }

  boolean containsAll(List<Link> path) {
    return path.stream().allMatch(this::contains);
  }

  boolean hasExtensions(ConnectPoint port) {
    return topology.switches().get(port.dpid()).hasOvsExtensions();
  }

  /** Returns the cables between some switches, in both directions and in order. */
  List<Link> between(Set<DatapathId> switches) {
    return topology.links().stream()
        .filter(link ->
            switches.contains(link.from().dpid())
                && switches.contains(link.to().dpid())
                && contains(link))
        .toList();
  }

  /**
   * Returns the path with the fewest of the usable links that avoids one of them. It is empty if
   * there is none.
   */
  public List<Link> pathAround(Link link, List<Link> usable) {
    NextHops hops =
        new NextHops(Collections2.filter(usable, other -> !other.equals(link)), any -> 1);
    Set<DatapathId> end = Set.of(link.to().dpid());
    List<Link> path = new ArrayList<>();
    DatapathId here = link.from().dpid();
    for (List<Integer> ports = hops.ports(here, end);
        !ports.isEmpty();
        ports = hops.ports(here, end)) {
      Link next = from(new ConnectPoint(here, ports.get(0))).orElseThrow();
      path.add(next);
      here = next.to().dpid();
    }
    return path;
  }

  /** Returns the cable that starts at a port. */
  public Optional<Link> from(ConnectPoint port) {
    return topology.linksFrom(port.dpid()).stream()
        .filter(link -> link.from().equals(port) && contains(link))
        .findFirst();
  }
}
