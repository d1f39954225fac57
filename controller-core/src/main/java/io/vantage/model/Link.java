package io.vantage.model;

import io.vantage.annotation.PublicApi;

/** A directed link between two switches, found by discovery. */
@PublicApi
public record Link(ConnectPoint from, ConnectPoint to) implements Comparable<Link> {
  public Link reversed() {
    return new Link(to, from);
  }

  /** Selects one of the two directions of each link: the one that starts at the smaller port. */
  public boolean startsAtSmallerPort() {
    return from.compareTo(to) < 0;
  }

  @Override
  public int compareTo(Link other) {
    int byFrom = from.compareTo(other.from);
    return byFrom != 0 ? byFrom : to.compareTo(other.to);
  }
}
