package io.vantage.apps.forwarding;

import com.google.common.collect.Maps;
import io.vantage.model.Link;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.path.LinkMetrics;
import io.vantage.path.Metric;
import java.util.Map;
import java.util.Optional;

/** Holds the {@link ForwardingGraph}, and builds a new one when it is out of date. Thread-safe. */
final class CurrentGraph {
  private final AppContext context;
  private final UnmanagedSwitches unmanaged;
  private volatile Optional<ForwardingGraph> latest = Optional.empty();
  private Map<Link, Long> costs = Map.of();
  private Metric metric = Metric.HOPS;

  CurrentGraph(AppContext context, UnmanagedSwitches unmanaged) {
    this.context = context;
    this.unmanaged = unmanaged;
  }

  ForwardingGraph get() {
    return ifCurrent().orElseGet(this::rebuild);
  }

  private Optional<ForwardingGraph> ifCurrent() {
    return latest.filter(graph -> graph.isFor(context.network().topology()));
  }

  private synchronized ForwardingGraph rebuild() {
    if (ifCurrent().isEmpty()) {
      Topology topology = context.network().topology();
      costs = costs(topology);
      latest =
          Optional.of(new ForwardingGraph(context, topology, unmanaged.ports(topology), costs));
    }
    return latest.orElseThrow();
  }

  synchronized void invalidate() {
    latest = Optional.empty();
  }

  /** Reads the costs of the links again. */
  synchronized void updateCosts(Metric newMetric) {
    metric = newMetric;
    if (!costs(context.network().topology()).equals(costs)) {
      invalidate();
    }
  }

  /** Latencies count in whole milliseconds, so that noise seldom changes a path. */
  private Map<Link, Long> costs(Topology topology) {
    if (metric == Metric.HOPS) {
      return Map.of();
    }
    LinkMetrics metrics = LinkMetrics.of(context.network());
    return Maps.toMap(
        topology.links(),
        link -> Math.max(1, metrics.cost(link, metric) / (metric == Metric.LATENCY ? 1000 : 1)));
  }
}
