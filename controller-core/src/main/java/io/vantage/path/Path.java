package io.vantage.path;

import com.google.common.collect.Lists;
import io.vantage.annotation.PublicApi;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import java.util.List;

/**
 * A path from one edge port to another.
 *
 * @param links the links in order. The list is empty if both endpoints are on one switch.
 */
@PublicApi
public record Path(ConnectPoint from, ConnectPoint to, List<Link> links) {
  public Path {
    links = List.copyOf(links);
  }

  /** Returns the port by which a packet leaves the first switch. */
  public ConnectPoint firstOutput() {
    return links.isEmpty() ? to : links.get(0).from();
  }

  /** Returns the path back over the same cables. */
  public Path reversed() {
    return new Path(to, from, Lists.reverse(Lists.transform(links, Link::reversed)));
  }
}
