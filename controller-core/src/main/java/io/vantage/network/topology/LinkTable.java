package io.vantage.network.topology;

import com.google.common.base.Suppliers;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Collections2;
import com.google.common.collect.ForwardingSortedSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Multimap;
import com.google.common.graph.Traverser;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;

/** An immutable sorted set of links that can be searched by the switch at either end. */
final class LinkTable extends ForwardingSortedSet<Link> {
  /** The links that are known, but not in this set. */
  final NavigableSet<Link> failed;

  private final NavigableSet<Link> links;
  private final Supplier<NavigableSet<Link>> reversed;

  /** Maps each switch with a link to one representative switch of its connected component. */
  private final Supplier<Map<DatapathId, DatapathId>> components =
      Suppliers.memoize(this::components);

  /**
   * Creates a table.
   *
   * @param reversed supplies the same links with their direction reversed, for searches by
   *     destination
   */
  LinkTable(
      NavigableSet<Link> links, Supplier<NavigableSet<Link>> reversed, NavigableSet<Link> failed) {
    this.failed = failed;
    this.links = links;
    this.reversed = reversed;
  }

  static LinkTable of(SortedSet<Link> links) {
    return new LinkTable(
        ImmutableSortedSet.copyOfSorted(links),
        Suppliers.memoize(
            () -> ImmutableSortedSet.copyOf(Collections2.transform(links, Link::reversed))),
        ImmutableSortedSet.of());
  }

  SortedSet<Link> from(DatapathId dpid) {
    return from(dpid, links);
  }

  List<Link> to(DatapathId dpid) {
    return from(dpid, reversed.get()).stream().map(Link::reversed).toList();
  }

  boolean areJoined(DatapathId one, DatapathId other) {
    return one.equals(other)
        || components
            .get()
            .getOrDefault(one, one)
            .equals(components.get().getOrDefault(other, other));
  }

  private Map<DatapathId, DatapathId> components() {
    Multimap<DatapathId, DatapathId> neighbours = ArrayListMultimap.create();
    for (Link link : links) {
      neighbours.put(link.from().dpid(), link.to().dpid());
      neighbours.put(link.to().dpid(), link.from().dpid());
    }
    Map<DatapathId, DatapathId> representatives = new HashMap<>();
    for (DatapathId first : neighbours.keySet()) {
      if (!representatives.containsKey(first)) {
        Traverser.forGraph(neighbours::get)
            .breadthFirst(first)
            .forEach(each -> representatives.put(each, first));
      }
    }
    return representatives;
  }

  boolean hasLinkFrom(ConnectPoint port) {
    return firstAt(port, links).isPresent();
  }

  boolean hasLinkTo(ConnectPoint port) {
    return firstAt(port, reversed.get()).isPresent();
  }

  Optional<Link> failedFrom(ConnectPoint port) {
    return failed.isEmpty() ? Optional.empty() : firstAt(port, failed);
  }

  private static Optional<Link> firstAt(ConnectPoint port, NavigableSet<Link> links) {
    return Optional.ofNullable(links.ceiling(firstFrom(port)))
        .filter(next -> next.from().equals(port));
  }

  /** Returns the port itself, and the other ends of the links that start or end there. */
  SortedSet<ConnectPoint> portAndNeighbours(ConnectPoint port) {
    SortedSet<ConnectPoint> ports = new TreeSet<>();
    ports.add(port);
    for (NavigableSet<Link> direction : List.of(links, reversed.get())) {
      for (Link link = direction.ceiling(firstFrom(port));
          link != null && link.from().equals(port);
          link = direction.higher(link)) {
        ports.add(link.to());
      }
    }
    return ports;
  }

  /** Returns a value that sorts before all links from the port. */
  private static Link firstFrom(ConnectPoint port) {
    return new Link(port, ConnectPoint.NOWHERE);
  }

  static SortedSet<Link> from(DatapathId dpid, SortedSet<Link> links) {
    Link first = new Link(new ConnectPoint(dpid, 0), ConnectPoint.NOWHERE);
    Link beyond = new Link(new ConnectPoint(dpid, -1), ConnectPoint.NOWHERE);
    return links.subSet(first, beyond);
  }

  @Override
  protected SortedSet<Link> delegate() {
    return links;
  }
}
