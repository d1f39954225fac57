package io.vantage.apps.facts;

import com.google.common.collect.Lists;
import io.vantage.model.Link;
import java.util.List;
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
}
