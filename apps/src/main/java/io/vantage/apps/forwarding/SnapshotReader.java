package io.vantage.apps.forwarding;

import com.google.common.collect.Maps;
import io.vantage.apps.facts.Detour;
import io.vantage.apps.forwarding.plan.ForwardingPlan;
import io.vantage.apps.forwarding.plan.Snapshot;
import io.vantage.apps.forwarding.protection.Cables;
import io.vantage.apps.forwarding.protection.Detours;
import io.vantage.apps.forwarding.protection.ProtectionStatus;
import io.vantage.apps.support.RuleDemand;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.network.LinkMeasurement;
import io.vantage.network.NetworkEvent;
import io.vantage.network.SharedPorts;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.Facts;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.Recomputation;
import io.vantage.path.LinkMetrics;
import io.vantage.path.Metric;
import io.vantage.path.SpanningTree;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Reads the inputs of the {@link ForwardingPlan}. The parts that are expensive to derive are reused
 * while their sources stay the same instances. Confined to the app's thread.
 */
final class SnapshotReader implements Input {
  private final InternalContext context;
  private final StoredRules stored;
  private final RuleDemand demand;
  private final Facts<Detour> published;
  private final Runnable onChange;

  /** Another object after each change of the measurements or the weights of links. */
  private volatile Object metrics = new Object();

  private final Derived<Detours> detours = new Derived<>();
  private final Derived<SpanningTree.InUse> inUse = new Derived<>();
  private final Derived<Map<Link, Long>> costs = new Derived<>();

  /** A value that is computed again only if one of its sources is another instance. */
  private static final class Derived<T> {
    private Object[] sources = {};
    private Optional<T> value = Optional.empty();

    T get(Supplier<T> compute, Object... latest) {
      if (value.isEmpty()
          || IntStream.range(0, latest.length).anyMatch(i -> latest[i] != sources[i])) {
        value = Optional.of(compute.get());
        sources = latest;
      }
      return value.get();
    }
  }

  /**
   * Creates the reader.
   *
   * @param onChange runs on any thread when the next snapshot may differ, apart from its hosts
   */
  SnapshotReader(
      InternalContext context, StoredRules stored, RuleDemand demand, Runnable onChange) {
    this.context = context;
    this.stored = stored;
    this.demand = demand;
    this.onChange = onChange;
    this.published = new Facts<>(context, Detour.class);
  }

  @Override
  public void watch(InternalContext app, Recomputation rules) {
    published.affecting((detour, outdated) -> onChange.run()).watch(app, rules);
    app.onEvent((partition, index, event) -> {
      boolean changesMetrics =
          LinkMeasurement.isChangedBy(event)
              || LinkMetrics.isConfiguredBy(event)
              || event instanceof NetworkEvent.PartitionRestored;
      if (changesMetrics) {
        metrics = new Object();
      }
      if (changesMetrics || SharedPorts.isChangedBy(event) || stored.mayChangeFlooding(event)) {
        onChange.run();
      }
    });
  }

  Snapshot take(Topology topology, Forwarding.Settings settings) {
    Set<ConnectPoint> shared = context.floodTree().sharedPorts();
    Set<Detour> facts = published.all();
    Detours intact =
        detours.get(
            () ->
                new Detours(
                    facts, new Cables(topology, SpanningTree.sharedPorts(topology, shared))),
            facts,
            shared,
            topology.links(),
            topology.switches());
    boolean hasTags = !topology.failedLinks().isEmpty() && topology.hasTaggedHosts();
    Metric metric = settings.pathMetric();
    return new Snapshot(
        topology,
        shared,
        metric == Metric.HOPS
            ? Map.of()
            : costs.get(() -> costs(topology, metric), topology.links(), metric, metrics),
        intact,
        inUse.get(
            () -> Snapshot.inUse(topology, intact, stored, detour -> !hasTags || isWide(detour)),
            intact,
            stored.version(),
            hasTags ? metrics : Boolean.FALSE),
        settings.multipath(),
        settings.protection(),
        demand.hasRoomForAll(),
        demand.fullSwitches());
  }

  private boolean isWide(Detour detour) {
    return ProtectionStatus.narrowLinkOf(detour, context.network()).isEmpty();
  }

  /** Latencies count in whole milliseconds, so that noise seldom changes a path. */
  private Map<Link, Long> costs(Topology topology, Metric metric) {
    LinkMetrics measured = LinkMetrics.of(context.network());
    return Maps.toMap(
        topology.links(),
        link -> Math.max(1, measured.cost(link, metric) / (metric == Metric.LATENCY ? 1000 : 1)));
  }
}
