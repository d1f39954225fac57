package io.vantage.apps.traffic;

import io.vantage.apps.traffic.FlowPlacement.Demand;
import io.vantage.apps.traffic.Steering.Route;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import io.vantage.path.LinkMetrics;
import io.vantage.path.Metric;
import io.vantage.path.Path;
import io.vantage.path.WeightedPaths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Estimates the demands of the large flows, asks the {@link FlowPlacement} for their paths, and
 * changes the rules step by step. It acts only on the cluster's leader. A new leader reads the
 * present paths from the rules, so nothing else needs to be stored.
 */
final class Planner {
  private static final Logger LOG = LoggerFactory.getLogger(Planner.class);

  static final long UNKNOWN_KBPS = 10_000_000;

  /** QUIC also slows down on a full link, so a UDP flow may want more than it sends. */
  private static final double UDP_HEADROOM = 1.25;

  /** The masters report new flows at about the same time, and these are best placed together. */
  private static final Duration DELAY = Duration.ofMillis(200);

  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(2);

  private final AppContext context;
  private final AppMap<List<LargeFlow>> published;
  private final FlowPlacement placement;
  private final Map<List<ConnectPoint>, List<Path>> pathsByEnds = new HashMap<>();
  private int pathCount;
  private Set<Link> links = Set.of();
  private Map<Match, Route> routes = Map.of();

  /** All that the last placement has depended on. It is empty until this replica has made one. */
  private Optional<List<Object>> situation = Optional.empty();

  private boolean isScheduled;
  private boolean isStepping;
  private boolean hasRules;

  Planner(AppContext context, AppMap<List<LargeFlow>> published, FlowPlacement placement) {
    this.context = context;
    this.published = published;
    this.placement = placement;
  }

  void setPathCount(int count) {
    pathCount = count;
    pathsByEnds.clear();
  }

  /** Returns the large flows of all connected switches. */
  List<LargeFlow> flows() {
    Topology topology = context.network().topology();
    Set<Match> seen = new HashSet<>(); // A sender that has just moved is known at two switches.
    return published.all().values().stream()
        .flatMap(List::stream)
        .filter(flow -> topology.isInService(flow.ingress()) && seen.add(flow.headers()))
        .toList();
  }

  void updateSoon() {
    if (!isScheduled) {
      isScheduled = true;
      context.schedule(DELAY, this::update);
    }
  }

  void update() {
    isScheduled = false;
    if (!context.leadsCluster()) {
      situation = Optional.empty();
      routes = Map.of();
      return;
    }
    List<LargeFlow> flows = flows();
    if (situation.isEmpty() || hasRules || !routes.isEmpty() || !flows.isEmpty()) {
      Steering rules = Steering.read(context);
      hasRules = !rules.isEmpty();
      plan(flows, rules);
      var _ = context.removeFlows(rules.unused(routes));
      step(rules);
    }
  }

  private void step(Steering rules) {
    List<FlowRule> next = isStepping || !context.leadsCluster() ? List.of() : rules.next(routes);
    if (!next.isEmpty()) {
      isStepping = true;
      var _ =
          context
              .addFlows(next)
              .thenCompose(done ->
                  context.whenInstalled(next.stream().map(FlowRule::key).toList(), CONFIRM_TIMEOUT))
              .whenComplete((refused, error) -> {
                isStepping = false;
                if (error == null) { // Otherwise, the next update tries again.
                  step(Steering.read(context));
                }
              });
    }
  }

  private void plan(List<LargeFlow> all, Steering rules) {
    Topology topology = context.network().topology();
    LinkMetrics metrics = LinkMetrics.of(context.network());
    List<LargeFlow> flows = all.stream().filter(flow -> flow.egress(topology).isPresent()).toList();
    double[] kbps = naturalDemands(flows, topology, metrics);
    Function<LargeFlow, List<Path>> pathsOf = pathFinder(topology, metrics);
    Map<DatapathId, Predicate<Match>> others = new HashMap<>();
    Function<DatapathId, Predicate<Match>> isDecided =
        dpid -> others.computeIfAbsent(dpid, context::decidedByOthers);
    Map<Link, Double> capacities = new TreeMap<>();
    ToDoubleFunction<Link> capacityOf =
        link ->
            capacities.computeIfAbsent(
                link, any -> (double) metrics.capacityKbps(link).orElse(UNKNOWN_KBPS));
    List<Object> now = new ArrayList<>(List.of(capacities));
    Map<LargeFlow, Demand> demands = new LinkedHashMap<>();
    Map<Match, Route> before = new HashMap<>();
    for (int i = 0; i < flows.size(); i++) {
      LargeFlow flow = flows.get(i);
      List<Path> paths = undisturbed(flow, pathsOf.apply(flow), isDecided);
      Optional<Route> old =
          Optional.ofNullable(routes.get(flow.headers())).or(() -> rules.routeOf(flow));
      old.ifPresent(route -> before.put(flow.headers(), route));
      if (!paths.isEmpty() && !paths.get(0).links().isEmpty()) {
        double widest =
            paths.stream()
                .mapToDouble(
                    path -> path.links().stream().mapToDouble(capacityOf).min().orElseThrow())
                .max()
                .orElseThrow();
        double demand = Math.min(kbps[i], widest);
        demands.put(flow, new Demand(demand, paths, old.map(Route::path).filter(paths::contains)));
        now.add(List.of(flow.headers(), demand, paths));
      }
    }
    if (!situation.equals(Optional.of(now))) {
      routes = place(demands, capacities, before);
      situation = Optional.of(now);
    }
  }

  /**
   * Returns the paths on which no rule of others drops or diverts the flow. If one does on a
   * shortest path, the result is empty, because a move must not lead a flow around a firewall.
   */
  private static List<Path> undisturbed(
      LargeFlow flow, List<Path> paths, Function<DatapathId, Predicate<Match>> isDecided) {
    List<Path> undisturbed = new ArrayList<>();
    for (Path path : paths) {
      if (path.links().stream()
          .map(Link::to)
          .noneMatch(
              port -> isDecided.apply(port.dpid()).test(LargeFlow.matchAt(port, flow.headers())))) {
        undisturbed.add(path);
      } else if (path.links().size() == paths.get(0).links().size()) {
        return List.of();
      }
    }
    return undisturbed;
  }

  /**
   * Returns what each flow would send if only the links of its hosts held it back (Hedera, section
   * 4.2). The measured rate of TCP would hide that, because TCP slows down on a full link.
   */
  private static double[] naturalDemands(
      List<LargeFlow> flows, Topology topology, LinkMetrics metrics) {
    Map<Link, Double> capacities = new HashMap<>();
    List<List<Link>> hostLinks = new ArrayList<>();
    for (LargeFlow flow : flows) {
      ConnectPoint egress = flow.egress(topology).orElseThrow();
      Link up = new Link(ConnectPoint.NOWHERE, flow.ingress());
      Link down = new Link(egress, ConnectPoint.NOWHERE);
      capacities.put(up, (double) metrics.capacityKbps(flow.ingress()).orElse(UNKNOWN_KBPS));
      capacities.put(down, (double) metrics.capacityKbps(egress).orElse(UNKNOWN_KBPS));
      hostLinks.add(List.of(up, down));
    }
    FairShares<Link> shares = new FairShares<>(capacities);
    return shares.rates(
        hostLinks.stream().map(shares::route).toArray(int[][]::new),
        flows.stream()
            .mapToDouble(
                flow -> flow.isTcp() ? Double.MAX_VALUE : UDP_HEADROOM * Math.max(1, flow.kbps()))
            .toArray());
  }

  /** Paths use only plain cables between switches on which the app has a table. */
  private Function<LargeFlow, List<Path>> pathFinder(Topology topology, LinkMetrics metrics) {
    Predicate<ConnectPoint> isUsable =
        port ->
            topology.isInService(port)
                && topology.switches().get(port.dpid()).hasAppTables()
                && topology.portAndNeighbours(port).size() == 2;
    Topology usable =
        topology.filterLinks(link ->
            isUsable.test(link.from())
                && isUsable.test(link.to())
                && topology.links().contains(link.reversed()));
    if (!usable.links().equals(links) || pathsByEnds.size() > 10_000) {
      links = usable.links();
      pathsByEnds.clear();
    }
    WeightedPaths finder = new WeightedPaths(usable, metrics, Metric.HOPS);
    return flow ->
        pathsByEnds.computeIfAbsent(
            List.of(flow.ingress(), flow.egress(topology).orElseThrow()),
            ends -> finder.shortest(ends.get(0), ends.get(1), pathCount));
  }

  private Map<Match, Route> place(
      Map<LargeFlow, Demand> byFlow, Map<Link, Double> capacities, Map<Match, Route> before) {
    List<Demand> demands = List.copyOf(byFlow.values());
    List<Path> paths = placement.place(demands, Collections.unmodifiableMap(capacities));
    if (paths.size() != demands.size()
        || IntStream.range(0, paths.size())
            .anyMatch(i -> !demands.get(i).paths().contains(paths.get(i)))) {
      throw new IllegalStateException("the placement must return one of its paths for each flow");
    }
    FairShares<Link> shares = new FairShares<>(capacities);
    double[] kbps = demands.stream().mapToDouble(Demand::kbps).toArray();
    int[][] unmoved = new int[kbps.length][];
    Arrays.setAll(
        unmoved,
        i -> shares.route(demands.get(i).current().orElse(demands.get(i).paths().get(0)).links()));
    double[] oldRates = shares.rates(unmoved, kbps);
    double[] rates =
        shares.rates(
            paths.stream().map(path -> shares.route(path.links())).toArray(int[][]::new), kbps);
    Map<Match, Route> placed = new HashMap<>();
    for (LargeFlow flow : byFlow.keySet()) {
      int i = placed.size();
      Route route = before.get(flow.headers());
      if (route == null || !route.path().equals(paths.get(i))) {
        route =
            new Route(
                paths.get(i),
                reason(
                    demands.get(i),
                    paths.get(i),
                    route == null,
                    oldRates[i] / 1e3,
                    rates[i] / 1e3));
        LOG.info(
            "{} to {} goes through {}: {}",
            flow.sender(),
            flow.receiver(),
            route.switches(),
            route.reason());
      }
      placed.put(flow.headers(), route);
    }
    return placed;
  }

  private static String reason(Demand flow, Path path, boolean isNew, double oldMbps, double mbps) {
    String cause;
    if (isNew && !path.equals(flow.paths().get(0)) && mbps > 1.01 * oldMbps) {
      cause =
          String.format(Locale.ROOT, "the shortest path had room for only %.1f Mbit/s", oldMbps);
    } else if (isNew) {
      cause = "it has become large";
    } else if (flow.current().isEmpty()) {
      cause = "its path is gone";
    } else if (mbps > 1.01 * oldMbps) {
      cause = String.format(Locale.ROOT, "its path had room for only %.1f Mbit/s", oldMbps);
    } else {
      cause = "other flows needed its path";
    }
    return String.format(Locale.ROOT, "%s, and this path has room for %.1f Mbit/s", cause, mbps);
  }
}
