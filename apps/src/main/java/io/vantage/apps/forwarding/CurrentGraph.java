package io.vantage.apps.forwarding;

import com.google.common.collect.Maps;
import io.vantage.model.Link;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.path.LinkMetrics;
import io.vantage.path.Metric;
import io.vantage.path.SpanningTree;
import java.util.Map;
import java.util.Optional;

/** Holds the {@link ForwardingGraph}, and builds a new one when it is out of date. Thread-safe. */
final class CurrentGraph {
  private final AppContext context;

  private volatile Optional<ForwardingGraph> latest = Optional.empty();
  private Map<Link, Long> costs = Map.of();
  private Metric metric = Metric.HOPS;

  CurrentGraph(AppContext context) {
    this.context = context;
  }

  ForwardingGraph get() {
    return ifCurrent().orElseGet(this::rebuild);
  }

  private Optional<ForwardingGraph> ifCurrent() {
    return latest.filter(graph -> graph.tree == context.floodTree().current());
  }

  private synchronized ForwardingGraph rebuild() {
    if (ifCurrent().isEmpty()) {
      SpanningTree tree = context.floodTree().current();
      costs = costs(tree.topology);
      latest = Optional.of(new ForwardingGraph(tree, costs));
    }
    return latest.orElseThrow();
  }

  /** Reads the costs of the links again. */
  synchronized void updateCosts(Metric newMetric) {
    metric = newMetric;
    if (!costs(context.network().topology()).equals(costs)) {
      latest = Optional.empty();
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
