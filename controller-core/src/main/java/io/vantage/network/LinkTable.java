package io.vantage.network;

import com.google.common.base.Suppliers;
import com.google.common.collect.Collections2;
import com.google.common.collect.ForwardingSortedSet;
import com.google.common.collect.ImmutableSortedSet;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Supplier;

/** An immutable sorted set of links that can be searched by the switch at either end. */
final class LinkTable extends ForwardingSortedSet<Link> {
  private final SortedSet<Link> links;
  private final Supplier<SortedSet<Link>> reversed;

  /**
   * Creates a table.
   *
   * @param reversed supplies the same links with their direction reversed, for searches by
   *     destination
   */
  LinkTable(SortedSet<Link> links, Supplier<SortedSet<Link>> reversed) {
    this.links = links;
    this.reversed = reversed;
  }

  static LinkTable of(SortedSet<Link> links) {
    return new LinkTable(
        links,
        Suppliers.memoize(
            () -> ImmutableSortedSet.copyOf(Collections2.transform(links, Link::reversed))));
  }

  SortedSet<Link> from(DatapathId dpid) {
    return from(dpid, links);
  }

  List<Link> to(DatapathId dpid) {
    return from(dpid, reversed.get()).stream().map(Link::reversed).toList();
  }

  private static SortedSet<Link> from(DatapathId dpid, SortedSet<Link> links) {
    Link first = new Link(new ConnectPoint(dpid, 0), ConnectPoint.NOWHERE);
    Link beyond = new Link(new ConnectPoint(dpid, -1), ConnectPoint.NOWHERE);
    return links.subSet(first, beyond);
  }

  @Override
  protected SortedSet<Link> delegate() {
    return links;
  }
}
