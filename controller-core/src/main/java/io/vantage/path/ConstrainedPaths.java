package io.vantage.path;

import com.google.common.collect.Comparators;
import com.google.common.collect.Sets;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.topology.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds paths under constraints, for one topology and one set of reservations. The results depend
 * on nothing else, so all replicas find the same paths. Immutable.
 *
 * <p>The best path has the lowest cost by {@link Constraints#effectiveMetric}. Only connected
 * switches carry paths.
 *
 * <p>A link at the port where a path begins or ends is never used, because a packet cannot leave
 * through its ingress port. If a port has several links, as on a hub, only the first one in the
 * order of {@link Link} is used.
 */
public final class ConstrainedPaths {
  private static final long KBPS_PER_MBPS = 1000;

  private final Topology topology;
  private final LinkMetrics metrics;
  private final Reservations reserved;
  private final List<Link> links;

  /** Creates a path finder that knows no measurements. */
  public ConstrainedPaths(Topology topology, Reservations reserved) {
    this(topology, LinkMetrics.unmeasured(topology), reserved);
  }

  /**
   * Creates a path finder that may use all links.
   *
   * @param reserved the capacity that others have reserved
   */
  public ConstrainedPaths(Topology topology, LinkMetrics metrics, Reservations reserved) {
    this(topology, metrics, reserved, link -> true);
  }

  /**
   * Creates a path finder that may use only some links.
   *
   * @param allowed selects the links that paths may use
   */
  public ConstrainedPaths(
      Topology topology, LinkMetrics metrics, Reservations reserved, Predicate<Link> allowed) {
    this.topology = topology;
    this.metrics = metrics;
    this.reserved = reserved;
    this.links = usableLinks(topology).stream().filter(allowed).toList();
  }

  /**
   * A search for a path or a pair of paths.
   *
   * @param search returns the candidates, with the preferred one first
   * @param latency returns the latency of a candidate's slowest path
   * @param noPathMessage the error message if there is no candidate even without constraints
   */
  private record Query<T>(
      Set<ConnectPoint> endpoints,
      Constraints constraints,
      Function<Mesh, Stream<T>> search,
      Function<T, Duration> latency,
      String noPathMessage) {
    boolean hasResultIn(Mesh mesh) {
      return search.apply(mesh).findAny().isPresent();
    }
  }

  /**
   * Returns the best path from one port to another.
   *
   * @throws NoPathException if there is none
   */
  public Path shortest(ConnectPoint from, ConnectPoint to, Constraints constraints) {
    return shortest(from, to, endpoints(from, to), constraints);
  }

  /**
   * Returns two paths that share no cable, and both meet the constraints. It prefers pairs that
   * share no switch, and among them the pair with the lowest total cost.
   *
   * <p>With a latency bound, this method may fail although a pair with a higher total latency would
   * meet the bound. It does not search for such a pair, because that problem is NP-hard.
   *
   * @throws NoPathException if no pair is found
   */
  public PathPair disjoint(ConnectPoint from, ConnectPoint to, Constraints constraints) {
    try {
      return solve(
          new Query<>(
              endpoints(from, to),
              constraints,
              mesh -> mesh.disjoint(from, to),
              pair ->
                  Comparators.max(metrics.latency(pair.primary()), metrics.latency(pair.backup())),
              "no two link-disjoint paths lead from switch %s to switch %s"
                  .formatted(from.dpid(), to.dpid())));
    } catch (NoPathException e) {
      // If there is not even one path, this throws a more precise exception.
      shortest(from, to, constraints);
      throw e;
    }
  }

  /**
   * Returns the best paths from one port to many, or from many ports to one. Together they form a
   * tree.
   *
   * @throws IllegalArgumentException if neither side has exactly one port
   * @throws NoPathException if one of the paths does not exist
   */
  public List<Path> tree(
      Collection<ConnectPoint> from, Collection<ConnectPoint> to, Constraints constraints) {
    if (from.size() != 1 && to.size() != 1) {
      throw new IllegalArgumentException(
          "a tree of paths has one port on one side, not " + from.size() + " and " + to.size());
    }
    Set<ConnectPoint> endpoints = new TreeSet<>(from);
    endpoints.addAll(to);
    return Sets.cartesianProduct(new TreeSet<>(from), new TreeSet<>(to)).stream()
        .map(pair -> shortest(pair.get(0), pair.get(1), endpoints, constraints))
        .toList();
  }

  /** Returns whether all links of a path exist and it meets the constraints. */
  public boolean allows(Path path, Constraints constraints) {
    Set<ConnectPoint> endpoints = endpoints(path.from(), path.to());
    Mesh mesh = mesh(endpoints, constraints, kbps(constraints));
    return endpoints.stream().allMatch(endpoint -> isUsable(endpoint) && mesh.has(endpoint.dpid()))
        && path.links().stream().allMatch(mesh::has)
        && meetsLatency(constraints, metrics.latency(path));
  }

  private Path shortest(
      ConnectPoint from, ConnectPoint to, Set<ConnectPoint> endpoints, Constraints constraints) {
    return solve(
        new Query<>(
            endpoints,
            constraints,
            mesh -> mesh.shortest(from, to).stream(),
            metrics::latency,
            "no links lead from switch " + from.dpid() + " to switch " + to.dpid()));
  }

  private <T> T solve(Query<T> query) {
    for (ConnectPoint endpoint : query.endpoints()) {
      if (!isUsable(endpoint)) {
        throw new NoPathException(
            "port " + endpoint + " is unknown or down, or its switch is not connected");
      }
    }
    Constraints requested = query.constraints();
    Mesh mesh = mesh(query.endpoints(), requested, kbps(requested));
    return query
        .search()
        .apply(mesh)
        .filter(candidate -> meetsLatency(requested, query.latency().apply(candidate)))
        .findFirst()
        .orElseThrow(() -> new NoPathException(explainFailure(query, mesh)));
  }

  private <T> String explainFailure(Query<T> query, Mesh mesh) {
    Constraints requested = query.constraints();
    Optional<Duration> best =
        query.search().apply(mesh).map(query.latency()).min(Duration::compareTo);
    if (best.isPresent()) {
      return "a latency of at most %s ms was requested, but the best path has %s ms"
          .formatted(
              requested.maxLatency().orElseThrow().toNanos() / 1e6, best.get().toNanos() / 1e6);
    } else if (!query.hasResultIn(mesh(query.endpoints(), Constraints.NONE, 0))) {
      return query.noPathMessage();
    } else if (!query.hasResultIn(mesh(query.endpoints(), requested, 0))) {
      return "every path uses a switch or link that must be avoided";
    }
    return "%d Mbit/s were requested, but at most %d are left"
        .formatted(requested.bandwidthMbps(), maxBandwidthMbps(query));
  }

  /** Returns the greatest bandwidth for which the query has a result. */
  private long maxBandwidthMbps(Query<?> query) {
    Constraints requested = query.constraints();
    long[] bandwidthsKbps =
        links.stream().mapToLong(this::remainingKbps).distinct().sorted().toArray();
    int possible = 0; // All links have at least the lowest bandwidth.
    int impossible = bandwidthsKbps.length;
    while (impossible - possible > 1) {
      int middle = (possible + impossible) >>> 1;
      if (query.hasResultIn(mesh(query.endpoints(), requested, bandwidthsKbps[middle]))) {
        possible = middle;
      } else {
        impossible = middle;
      }
    }
    return bandwidthsKbps[possible] / KBPS_PER_MBPS;
  }

  private Mesh mesh(Set<ConnectPoint> endpoints, Constraints constraints, long kbps) {
    return new Mesh(
        Sets.filter(topology.connected(), constraints::admits),
        links.stream()
            .filter(link -> !endpoints.contains(link.from()) && !endpoints.contains(link.to()))
            .filter(link -> constraints.admits(link) && remainingKbps(link) >= kbps)
            .toList(),
        link -> metrics.cost(link, constraints.effectiveMetric()));
  }

  private static List<Link> usableLinks(Topology topology) {
    Set<DatapathId> connected = topology.connected();
    Map<ConnectPoint, ConnectPoint> peers = new HashMap<>();
    List<Link> usable = new ArrayList<>();
    for (Link link : topology.links()) { // ascending
      if (!link.from().dpid().equals(link.to().dpid())
          && connected.contains(link.from().dpid())
          && connected.contains(link.to().dpid())
          && peers.getOrDefault(link.from(), link.to()).equals(link.to())
          && peers.getOrDefault(link.to(), link.from()).equals(link.from())) {
        peers.put(link.from(), link.to());
        peers.put(link.to(), link.from());
        usable.add(link);
      }
    }
    return usable;
  }

  private boolean isUsable(ConnectPoint endpoint) {
    return topology.isUp(endpoint) && topology.connected().contains(endpoint.dpid());
  }

  /** Returns the capacity of a link that nobody has reserved. */
  private long remainingKbps(Link link) {
    return metrics
        .capacityKbps(link)
        .map(capacity -> Math.max(0, capacity - reserved.of(link) * KBPS_PER_MBPS))
        .orElse(Long.MAX_VALUE);
  }

  private static boolean meetsLatency(Constraints constraints, Duration latency) {
    return constraints.maxLatency().map(max -> latency.compareTo(max) <= 0).orElse(true);
  }

  private static long kbps(Constraints constraints) {
    return constraints.bandwidthMbps() * KBPS_PER_MBPS;
  }

  private static Set<ConnectPoint> endpoints(ConnectPoint from, ConnectPoint to) {
    return new TreeSet<>(List.of(from, to));
  }
}
