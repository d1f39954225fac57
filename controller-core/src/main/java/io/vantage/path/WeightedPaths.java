package io.vantage.path;

import io.vantage.annotation.PublicApi;
import io.vantage.model.ConnectPoint;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.Topology;
import java.util.List;
import java.util.Optional;

/**
 * Finds the best paths by a {@link Metric}, over the switches that are connected when it is
 * created. Thread-safe. For example, an app gets the three fastest paths like this:
 *
 * <pre>{@code
 * new WeightedPaths(context.network(), Metric.LATENCY).shortest(from, to, 3)
 * }</pre>
 */
@PublicApi
public final class WeightedPaths {
  private final Mesh mesh;

  public WeightedPaths(NetworkView view, Metric metric) {
    this(view.topology(), LinkMetrics.of(view), metric);
  }

  public WeightedPaths(Topology topology, LinkMetrics metrics, Metric metric) {
    mesh = new Mesh(topology.connected(), topology.links(), link -> metrics.cost(link, metric));
  }

  /** Returns at most {@code count} paths without loops, the best first. */
  public List<Path> shortest(ConnectPoint from, ConnectPoint to, int count) {
    return count == 1 || from.dpid().equals(to.dpid())
        ? mesh.shortest(from, to).stream().toList()
        : mesh.shortest(from, to, count);
  }

  /**
   * Returns the two paths with the lowest total cost that share no switch, or else no cable. It is
   * empty if there are none.
   */
  public Optional<PathPair> disjoint(ConnectPoint from, ConnectPoint to) {
    return mesh.disjoint(from, to).findFirst();
  }
}
