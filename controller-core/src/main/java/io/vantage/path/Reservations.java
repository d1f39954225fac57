package io.vantage.path;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import io.vantage.model.Link;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The reserved capacity of links. The two directions of a cable have separate capacities.
 * Immutable.
 *
 * @param mbps the Mbit/s on each link that has a reservation
 */
public record Reservations(Map<Link, Long> mbps) {
  public static final Reservations NONE = new Reservations(Map.of());

  public Reservations {
    mbps = ImmutableSortedMap.copyOf(Maps.filterValues(mbps, amount -> amount > 0));
  }

  /** Returns the same reservation for each of these links, however often a link is listed. */
  public static Reservations on(Collection<Link> links, long mbps) {
    return new Reservations(Maps.toMap(links, link -> mbps));
  }

  /** Returns the Mbit/s reserved on a link, in its direction. */
  public long of(Link link) {
    return mbps.getOrDefault(link, 0L);
  }

  /** Returns the sum of several reservations. */
  public static Reservations sum(Stream<Reservations> all) {
    TreeMap<Link, Long> sum = new TreeMap<>();
    all.forEach(each -> each.mbps.forEach((link, amount) -> sum.merge(link, amount, Long::sum)));
    return new Reservations(sum);
  }

  public Reservations plus(Reservations other) {
    return other.mbps.isEmpty() ? this : sum(Stream.of(this, other));
  }

  /** Returns these reservations without some that they include. */
  public Reservations minus(Reservations part) {
    return part.mbps.isEmpty()
        ? this
        : new Reservations(Maps.transformEntries(mbps, (link, amount) -> amount - part.of(link)));
  }
}
