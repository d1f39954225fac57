package io.vantage.apps.traffic;

import io.vantage.apps.traffic.FlowPlacement.Demand;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.Port;
import io.vantage.model.rule.Match;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.path.LinkMetrics;
import io.vantage.path.Metric;
import io.vantage.path.Path;
import io.vantage.path.WeightedPaths;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** Works out what each large flow would like to send, and which paths it may take. */
final class Estimator {
  /** The capacity of a port that reports no speed. */
  static final long UNKNOWN_KBPS = 10_000_000;

  /** QUIC also slows down on a full link, so a UDP flow may want more than it sends. */
  private static final double UDP_HEADROOM = 1.25;

  private static final int MAX_CACHED_PAIRS = 10_000;

  private final AppContext context;
  private final Map<List<ConnectPoint>, List<Path>> pathsByEnds = new HashMap<>();
  private Set<Link> links = Set.of();
  private int pathCount;

  /**
   * All that a placement depends on, apart from the paths that the flows have now.
   *
   * @param demands by the headers of their flows. A flow that cannot be moved has none
   */
  record Problem(Map<Match, Demand> demands, Map<Link, Double> capacitiesKbps) {}

  Estimator(AppContext context) {
    this.context = context;
  }

  void setPathCount(int count) {
    pathCount = count;
    pathsByEnds.clear();
  }

  Problem estimate(List<LargeFlow> all) {
    Topology topology = context.network().topology();
    LinkMetrics metrics = LinkMetrics.of(context.network());
    List<LargeFlow> flows = all.stream().filter(flow -> flow.egress(topology).isPresent()).toList();
    double[] kbps = naturalDemands(flows, topology, metrics);
    Function<LargeFlow, List<Path>> pathsOf = pathFinder(topology, metrics);
    Function<LargeFlow, Optional<DatapathId>> obstacleOf = obstacleFinder();
    Map<Match, Demand> demands = new HashMap<>();
    Map<Link, Double> capacities = new TreeMap<>();
    for (int i = 0; i < flows.size(); i++) {
      LargeFlow flow = flows.get(i);
      List<Path> paths = obstacleOf.apply(flow).isEmpty() ? pathsOf.apply(flow) : List.of();
      if (paths.isEmpty() || paths.getFirst().links().isEmpty()) {
        continue;
      }
      double widest = 0;
      for (Path path : paths) {
        path.links()
            .forEach(link ->
                capacities.computeIfAbsent(
                    link, _ -> (double) metrics.capacityKbps(link).orElse(UNKNOWN_KBPS)));
        widest =
            Math.max(
                widest, path.links().stream().mapToDouble(capacities::get).min().orElseThrow());
      }
      demands.put(flow.headers(), new Demand(Math.min(kbps[i], widest), paths, Optional.empty()));
    }
    return new Problem(demands, Collections.unmodifiableMap(capacities));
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
    if (!usable.links().equals(links) || pathsByEnds.size() > MAX_CACHED_PAIRS) {
      links = usable.links();
      pathsByEnds.clear();
    }
    WeightedPaths finder = new WeightedPaths(usable, metrics, Metric.HOPS);
    return flow ->
        pathsByEnds.computeIfAbsent(
            List.of(flow.ingress(), flow.egress(topology).orElseThrow()),
            ends -> finder.shortest(ends.getFirst(), ends.getLast(), pathCount));
  }

  /**
   * Returns a function that finds a switch where a rule of others may drop or forward a flow from a
   * link. Such a flow must stay on its usual path, because a move could lead it into that rule, or
   * around a firewall. Any switch counts, because only "forwarding" knows which path is the usual
   * one.
   */
  Function<LargeFlow, Optional<DatapathId>> obstacleFinder() {
    Topology topology = context.network().topology();
    Map<DatapathId, Predicate<Match>> others = new TreeMap<>();
    topology.switches().keySet().forEach(dpid -> others.put(dpid, context.decidedByOthers(dpid)));
    return flow ->
        others.keySet().stream()
            .filter(dpid -> others.get(dpid).test(flow.headers())) // This is a quick first check.
            .flatMap(dpid -> topology.portsOf(dpid).stream().map(Port::connectPoint))
            .filter(port ->
                !context.paths().isEdge(port)
                    && others.get(port.dpid()).test(LargeFlow.matchAt(port, flow.headers())))
            .map(ConnectPoint::dpid)
            .findFirst();
  }
}
