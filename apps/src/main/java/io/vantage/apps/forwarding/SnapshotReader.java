package io.vantage.apps.forwarding;

import com.google.common.base.Equivalence;
import com.google.common.collect.Maps;
import io.vantage.apps.facts.Detour;
import io.vantage.apps.forwarding.plan.ForwardingPlan;
import io.vantage.apps.forwarding.plan.Installed;
import io.vantage.apps.forwarding.plan.Snapshot;
import io.vantage.apps.forwarding.protection.Cables;
import io.vantage.apps.forwarding.protection.DetourRules;
import io.vantage.apps.forwarding.protection.Detours;
import io.vantage.apps.forwarding.protection.ProtectionStatus;
import io.vantage.apps.support.RuleDemand;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.model.rule.FlowEntry;
import io.vantage.network.LinkMeasurement;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.ProtectedPorts;
import io.vantage.network.SharedPorts;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.Facts;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.OwnRules;
import io.vantage.northbound.Recomputation;
import io.vantage.path.LinkMetrics;
import io.vantage.path.Metric;
import io.vantage.path.SpanningTree;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Reads the inputs of the {@link ForwardingPlan}. The parts that are expensive to derive are reused
 * while their sources stay the same instances. Confined to the app's thread.
 */
final class SnapshotReader implements Input {
  private final InternalContext context;
  private final RuleDemand demand;
  private final Facts<Detour> published;
  private final Runnable onChange;

  private final Derived<Detours> detours = new Derived<>();
  private final Derived<SpanningTree.InUse> inUse = new Derived<>();
  private final Derived<Map<Link, Long>> costs = new Derived<>();

  /** A value that is computed again only if it is outdated, or a source is another instance. */
  private static final class Derived<T> {
    private final AtomicLong firstValidVersion = new AtomicLong();
    private long version = -1;
    private List<Object> sources = List.of();
    private T value;

    /** Rejects values from images before this one. Thread-safe. */
    void outdate(NetworkView view) {
      firstValidVersion.accumulateAndGet(view.version(), Math::max);
    }

    T get(NetworkView image, Supplier<T> compute, Object... latest) {
      if (version < firstValidVersion.get()
          || !Equivalence.identity().pairwise().equivalent(sources, List.of(latest))) {
        value = compute.get();
        version = image.version();
        sources = List.of(latest);
      }
      return value;
    }
  }

  /**
   * Creates the reader.
   *
   * @param onChange runs on any thread when the next snapshot may differ, apart from its hosts
   */
  SnapshotReader(InternalContext context, RuleDemand demand, Runnable onChange) {
    this.context = context;
    this.demand = demand;
    this.onChange = onChange;
    this.published = new Facts<>(context, Detour.class);
  }

  @Override
  public void watch(InternalContext app, Recomputation rules) {
    published.affecting((detour, outdated) -> onChange.run()).watch(app, rules);
    OwnRules own = app.rules();
    app.onEvent((_, _, event) -> {
      boolean changesMetrics =
          LinkMeasurement.isChangedBy(event) || LinkMetrics.isConfiguredBy(event);
      boolean changesFlooding = mayChangeFlooding(event, own);
      if (changesMetrics) {
        costs.outdate(own.view());
      }
      if (changesFlooding || (changesMetrics && !own.view().topology().failedLinks().isEmpty())) {
        inUse.outdate(own.view());
      }
      if (changesMetrics || changesFlooding || SharedPorts.isChangedBy(event)) {
        onChange.run();
      }
    });
  }

  /** Returns whether an event may change the roles of ports, or the detours of failed links. */
  private static boolean mayChangeFlooding(NetworkEvent event, OwnRules own) {
    return event instanceof NetworkEvent.PortChanged
        || ProtectedPorts.isChangedBy(event)
        || own.changedBy(event)
            .map(FlowEntry::rule)
            .filter(rule -> FloodPort.isStoredIn(rule) || DetourRules.includes(rule))
            .isPresent();
  }

  Snapshot take(NetworkView image, Installed stored, Forwarding.Settings settings) {
    Topology topology = image.topology();
    Set<ConnectPoint> shared = context.floodTree().sharedPorts();
    Set<Detour> facts = published.all();
    Detours intact =
        detours.get(
            image,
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
            : costs.get(image, () -> costs(image, metric), topology.links(), metric),
        intact,
        inUse.get(
            image,
            () ->
                Snapshot.inUse(
                    topology, intact, stored, detour -> !hasTags || isWide(detour, image)),
            intact,
            hasTags),
        settings.multipath(),
        settings.protection(),
        demand.hasRoomForAll(topology),
        demand.fullSwitches());
  }

  private static boolean isWide(Detour detour, NetworkView image) {
    return ProtectionStatus.narrowLinkOf(detour, image).isEmpty();
  }

  /** Latencies count in whole milliseconds, so that noise seldom changes a path. */
  private static Map<Link, Long> costs(NetworkView image, Metric metric) {
    LinkMetrics measured = LinkMetrics.of(image);
    return Maps.toMap(
        image.topology().links(),
        link -> Math.max(1, measured.cost(link, metric) / (metric == Metric.LATENCY ? 1000 : 1)));
  }
}
