package io.vantage.path;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.topology.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Answers of {@link ConstrainedPaths} found by looking at every path there is. */
final class BruteForce {
  static final String AVOIDED = "every path uses a switch or link that must be avoided";

  private final Topology topology;
  private final Reservations reserved;

  BruteForce(Topology topology, Reservations reserved) {
    this.topology = topology;
    this.reserved = reserved;
  }

  /** Returns what a search finds, or why it finds nothing. */
  static Object outcome(Supplier<?> search) {
    try {
      return search.get();
    } catch (NoPathException e) {
      return e.getMessage();
    }
  }

  Path shortest(ConnectPoint from, ConnectPoint to, Constraints constraints) {
    List<List<Link>> all = paths(from, to, Constraints.NONE, link -> true);
    List<List<Link>> allowed = paths(from, to, constraints, link -> true);
    List<List<Link>> wide = paths(from, to, constraints, wide(constraints));
    if (all.isEmpty()) {
      throw new NoPathException(
          "no links lead from switch " + from.dpid() + " to switch " + to.dpid());
    }
    if (allowed.isEmpty()) {
      throw new NoPathException(AVOIDED);
    }
    if (wide.isEmpty()) {
      long best = allowed.stream().mapToLong(this::narrowestKbps).max().orElseThrow() / 1000;
      throw new NoPathException(tooNarrow(constraints, best));
    }
    List<Link> best = wide.stream().min(byCost()).orElseThrow();
    Optional<Duration> most = constraints.maxLatency();
    if (most.isPresent() && latency(best).compareTo(most.get()) > 0) {
      throw new NoPathException(
          "a latency of at most %s ms was requested, but the best path has %s ms"
              .formatted((double) most.get().toMillis(), (double) best.size()));
    }
    return new Path(from, to, best);
  }

  static String tooNarrow(Constraints constraints, long bestMbps) {
    return constraints.bandwidthMbps()
        + " Mbit/s were requested, but at most "
        + bestMbps
        + " are left";
  }

  /** The number of links of the best pair, unless there is none. */
  Optional<Integer> bestPair(
      ConnectPoint from, ConnectPoint to, Constraints constraints, boolean apart) {
    List<List<Link>> paths = paths(from, to, constraints, wide(constraints));
    Optional<Integer> best = Optional.empty();
    for (List<Link> one : paths) {
      for (List<Link> other : paths) {
        if (areDisjoint(one, other, apart)) {
          int total = one.size() + other.size();
          best = best.filter(known -> known <= total).or(() -> Optional.of(total));
        }
      }
    }
    return best;
  }

  /** The most bandwidth that a pair can have, unless there is none. */
  Optional<Long> widestPairMbps(ConnectPoint from, ConnectPoint to, Constraints constraints) {
    List<List<Link>> paths = paths(from, to, constraints, link -> true);
    Optional<Long> best = Optional.empty();
    for (List<Link> one : paths) {
      for (List<Link> other : paths) {
        if (areDisjoint(one, other, false)) {
          long width = Math.min(narrowestKbps(one), narrowestKbps(other)) / 1000;
          best = best.filter(known -> known >= width).or(() -> Optional.of(width));
        }
      }
    }
    return best;
  }

  static boolean areDisjoint(List<Link> one, List<Link> other, boolean apart) {
    Set<Object> taken = new HashSet<>();
    one.forEach(link -> taken.addAll(Set.of(link.from(), link.to())));
    if (apart) {
      one.stream().skip(1).forEach(link -> taken.add(link.from().dpid()));
    }
    for (int i = 0; i < other.size(); i++) {
      Link link = other.get(i);
      boolean crosses = i > 0 && taken.contains(link.from().dpid());
      if (crosses || taken.contains(link.from()) || taken.contains(link.to())) {
        return false;
      }
    }
    return true;
  }

  private Comparator<List<Link>> byCost() {
    return Comparator.<List<Link>>comparingInt(List::size)
        .thenComparing(BruteForce::compareInOrder);
  }

  private static int compareInOrder(List<Link> one, List<Link> other) {
    for (int i = 0; i < Math.min(one.size(), other.size()); i++) {
      int order = one.get(i).compareTo(other.get(i));
      if (order != 0) {
        return order;
      }
    }
    return 0;
  }

  private static Duration latency(List<Link> links) {
    return Duration.ofMillis(links.size());
  }

  private Predicate<Link> wide(Constraints constraints) {
    return link -> leftKbps(link) >= constraints.bandwidthMbps() * 1000;
  }

  private long narrowestKbps(List<Link> links) {
    return links.stream().mapToLong(this::leftKbps).min().orElse(Long.MAX_VALUE);
  }

  private long leftKbps(Link link) {
    long one = topology.ports().get(link.from()).speedKbps();
    long other = topology.ports().get(link.to()).speedKbps();
    if (one == 0 && other == 0) {
      return Long.MAX_VALUE;
    }
    long capacity = one == 0 ? other : other == 0 ? one : Math.min(one, other);
    return Math.max(0, capacity - 1000 * reserved.of(link));
  }

  /** All paths that cross no switch twice. */
  private List<List<Link>> paths(
      ConnectPoint from, ConnectPoint to, Constraints constraints, Predicate<Link> usable) {
    List<Link> links =
        topology.links().stream()
            .filter(usable)
            .filter(link -> !constraints.avoidLinks().contains(link))
            .filter(link -> !constraints.avoidLinks().contains(link.reversed()))
            .toList();
    Set<DatapathId> visited = new HashSet<>(constraints.avoidSwitches());
    List<List<Link>> found = new ArrayList<>();
    if (!visited.contains(from.dpid()) && !visited.contains(to.dpid())) {
      extend(from.dpid(), to.dpid(), links, visited, new ArrayList<>(), found);
    }
    return found;
  }

  private static void extend(
      DatapathId at,
      DatapathId to,
      List<Link> links,
      Set<DatapathId> visited,
      List<Link> taken,
      List<List<Link>> found) {
    if (at.equals(to)) {
      found.add(List.copyOf(taken));
      return;
    }
    visited.add(at);
    for (Link link : links) {
      if (link.from().dpid().equals(at) && !visited.contains(link.to().dpid())) {
        taken.add(link);
        extend(link.to().dpid(), to, links, visited, taken, found);
        taken.remove(taken.size() - 1);
      }
    }
    visited.remove(at);
  }
}
