package io.vantage.apps.traffic;

import io.vantage.apps.traffic.Estimator.Problem;
import io.vantage.apps.traffic.FlowPlacement.Demand;
import io.vantage.apps.traffic.Steering.Route;
import io.vantage.model.Link;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import io.vantage.path.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the {@link FlowPlacement} for the paths of the large flows, and changes the rules step by
 * step. It acts only on the cluster's leader. A new leader reads the present paths from the rules,
 * so nothing else needs to be stored.
 */
final class Planner {
  private static final Logger LOG = LoggerFactory.getLogger(Planner.class);

  /** The masters report new flows at about the same time, and these are best placed together. */
  private static final Duration DELAY = Duration.ofMillis(200);

  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(2);

  private final AppContext context;
  private final AppMap<List<LargeFlow>> published;
  private final Estimator estimator;
  private final FlowPlacement placement;
  private Map<Match, Route> routes = Map.of();

  /** What the routes were chosen for. It is empty until this replica has chosen any. */
  private Optional<Problem> solved = Optional.empty();

  private boolean isScheduled;
  private boolean isStepping;
  private boolean hasRules;

  Planner(
      AppContext context,
      AppMap<List<LargeFlow>> published,
      Estimator estimator,
      FlowPlacement placement) {
    this.context = context;
    this.published = published;
    this.estimator = estimator;
    this.placement = placement;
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
      solved = Optional.empty();
      routes = Map.of();
      return;
    }
    List<LargeFlow> flows = flows();
    if (solved.isEmpty() || hasRules || !routes.isEmpty() || !flows.isEmpty()) {
      Steering rules = Steering.read(context);
      hasRules = !rules.isEmpty();
      try {
        plan(flows, rules);
      } finally {
        var _ = context.asLeader().removeFlows(rules.unused(routes));
        step(rules);
      }
    }
  }

  /** If the placement throws an exception, no route remains, because an old one may be unsafe. */
  private void plan(List<LargeFlow> flows, Steering rules) {
    Problem problem = estimator.estimate(flows);
    if (!solved.equals(Optional.of(problem))) {
      Map<Match, Route> before = routes;
      solved = Optional.empty();
      routes = Map.of();
      routes =
          place(
              flows,
              problem,
              flow ->
                  Optional.ofNullable(before.get(flow.headers())).or(() -> rules.routeOf(flow)));
      solved = Optional.of(problem);
    }
  }

  private void step(Steering rules) {
    List<FlowRule> next = isStepping || !context.leadsCluster() ? List.of() : rules.next(routes);
    if (!next.isEmpty()) {
      isStepping = true;
      var _ =
          context
              .asLeader()
              .addFlows(next)
              .thenCompose(_ ->
                  context.whenInstalled(next.stream().map(FlowRule::key).toList(), CONFIRM_TIMEOUT))
              .whenComplete((_, error) -> {
                isStepping = false;
                if (error == null) { // Otherwise, the next update tries again.
                  step(Steering.read(context));
                }
              });
    }
  }

  private Map<Match, Route> place(
      List<LargeFlow> all, Problem problem, Function<LargeFlow, Optional<Route>> routeOf) {
    List<LargeFlow> flows =
        all.stream().filter(flow -> problem.demands().containsKey(flow.headers())).toList();
    List<Optional<Route>> old = flows.stream().map(routeOf).toList();
    List<Demand> demands =
        IntStream.range(0, flows.size())
            .mapToObj(i -> withCurrent(problem.demands().get(flows.get(i).headers()), old.get(i)))
            .toList();
    List<Path> paths = placement.place(demands, problem.capacitiesKbps());
    if (paths.size() != demands.size()
        || IntStream.range(0, paths.size())
            .anyMatch(i -> !demands.get(i).paths().contains(paths.get(i)))) {
      throw new IllegalStateException("the placement must return one of its paths for each flow");
    }

    List<Path> unmoved =
        demands.stream().map(each -> each.current().orElse(each.paths().getFirst())).toList();
    double[] oldKbps = rates(demands, unmoved, problem);
    double[] kbps = rates(demands, paths, problem);
    Map<Match, Route> placed = new HashMap<>();
    for (int i = 0; i < flows.size(); i++) {
      LargeFlow flow = flows.get(i);
      Route route = old.get(i).orElse(null);
      Path path = paths.get(i);
      if (route == null || !route.path().equals(path)) {
        String cause = cause(demands.get(i), path, route == null, oldKbps[i], kbps[i]);
        route = new Route(path, cause + ", and " + outcome(demands.get(i), path, kbps[i], problem));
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

  private static Demand withCurrent(Demand flow, Optional<Route> route) {
    return new Demand(
        flow.kbps(), flow.paths(), route.map(Route::path).filter(flow.paths()::contains));
  }

  /** Predicts the rates of the flows on these paths, in kbit/s. */
  private static double[] rates(List<Demand> flows, List<Path> paths, Problem problem) {
    FairShares<Link> shares = new FairShares<>(problem.capacitiesKbps());
    return shares.rates(
        paths.stream().map(path -> shares.route(path.links())).toArray(int[][]::new),
        flows.stream().mapToDouble(Demand::kbps).toArray());
  }

  private static String cause(Demand flow, Path path, boolean isNew, double oldKbps, double kbps) {
    boolean gains = kbps > 1.01 * oldKbps;
    if (isNew) {
      return gains && !path.equals(flow.paths().getFirst())
          ? "the shortest path had room for only " + mbps(oldKbps)
          : "it has become large";
    } else if (flow.current().isEmpty()) {
      return "its path is gone";
    }
    return gains ? "its path had room for only " + mbps(oldKbps) : "other flows needed its path";
  }

  /** Names the hosts if they are the bottleneck, because no other path would be faster then. */
  private static String outcome(Demand flow, Path path, double kbps, Problem problem) {
    boolean isLimitedByHosts =
        kbps > 0.99 * flow.kbps()
            && path.links().stream()
                .allMatch(link -> problem.capacitiesKbps().get(link) > 1.01 * kbps);
    return "this path has room for "
        + (isLimitedByHosts ? "all that its hosts can send" : mbps(kbps));
  }

  private static String mbps(double kbps) {
    return String.format(Locale.ROOT, "%.1f Mbit/s", kbps / 1e3);
  }
}
