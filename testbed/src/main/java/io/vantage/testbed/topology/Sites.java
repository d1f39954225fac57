package io.vantage.testbed.topology;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.stream.Collectors.joining;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Doubles;
import io.vantage.testbed.topology.TopologySpec.SwitchLink;
import io.vantage.testbed.topology.TopologySpec.SwitchNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jgrapht.Graph;
import org.jgrapht.Graphs;
import org.jgrapht.alg.connectivity.BiconnectivityInspector;
import org.jgrapht.alg.connectivity.ConnectivityInspector;
import org.jgrapht.alg.shortestpath.DijkstraShortestPath;
import org.jgrapht.graph.DefaultWeightedEdge;
import org.jgrapht.graph.Pseudograph;
import org.jgrapht.graph.WeightedMultigraph;

/**
 * Computes the shortest-path delays between the sites of a network, and chooses sites for replicas.
 * Each switch is a site.
 *
 * <p>Every hop adds a short switching delay, so that a network without coordinates has distances
 * too.
 */
public final class Sites {
  private static final double HOP_MILLIS = 0.05;

  /** Limits the time of {@link #median}: (first sites tried) x (pairs of sites) is at most this. */
  private static final int MAX_SEARCH_EFFORT = 1_000_000;

  /** The words that choose sites by a rule instead of by name. */
  public static final List<String> RULES = List.of("auto", "k-median");

  private final TopologySpec topology;
  private final double[][] delays;

  public Sites(TopologySpec topology) {
    this.topology = topology;
    this.delays = shortestPaths(topology);
  }

  public TopologySpec topology() {
    return topology;
  }

  public String name() {
    return topology.name();
  }

  public int size() {
    return delays.length;
  }

  /** Returns the human-readable name of a site. */
  public String label(int site) {
    return topology.switches().get(site).label();
  }

  /** Returns the names of some sites, separated by commas. */
  public String labels(int[] sites) {
    return Arrays.stream(sites).mapToObj(this::label).collect(joining(", "));
  }

  /** Returns the one-way delay between two sites in milliseconds. */
  public double delay(int from, int to) {
    return delays[from][to];
  }

  /**
   * Returns the sites whose switches have hosts, because only those send packet-ins. In a network
   * without hosts, it returns all sites.
   */
  public int[] withHosts() {
    Set<Long> dpids =
        topology.hosts().stream()
            .map(host -> host.attachedTo().datapathId())
            .collect(Collectors.toSet());
    return IntStream.range(0, size())
        .filter(site -> dpids.isEmpty() || dpids.contains(dpid(site)))
        .toArray();
  }

  /** Returns the one-way delay between the two sites that are furthest apart, in milliseconds. */
  public double diameterMillis() {
    return Arrays.stream(delays).mapToDouble(Doubles::max).max().orElseThrow();
  }

  /** Returns the datapath ID of a site's switch. */
  public long dpid(int site) {
    return topology.switches().get(site).datapathId();
  }

  /**
   * Returns the number of the first link between two sites.
   *
   * @throws IllegalArgumentException if there is none
   */
  public int linkBetween(int a, int b) {
    int link =
        Iterables.indexOf(
            topology.links(), each -> a != b && each.joins(dpid(a)) && each.joins(dpid(b)));
    checkArgument(link >= 0, "there is no link between %s and %s", label(a), label(b));
    return link;
  }

  /** Returns the links that can fail without splitting the network. */
  public List<SwitchLink> redundantLinks() {
    Pseudograph<Long, SwitchLink> graph = new Pseudograph<>(null, null, false);
    topology.switches().forEach(node -> graph.addVertex(node.datapathId()));
    topology
        .links()
        .forEach(link -> graph.addEdge(link.a().datapathId(), link.b().datapathId(), link));
    Set<SwitchLink> bridges = new BiconnectivityInspector<>(graph).getBridges();
    return topology.links().stream().filter(link -> !bridges.contains(link)).toList();
  }

  /**
   * Returns the sites as they are when some links have failed.
   *
   * @param failed the numbers of these links
   * @throws IllegalArgumentException if the network is then not connected
   */
  public Sites withoutLinks(Set<Integer> failed) {
    List<SwitchLink> left =
        IntStream.range(0, topology.links().size())
            .filter(i -> !failed.contains(i))
            .mapToObj(topology.links()::get)
            .toList();
    return new Sites(
        new TopologySpec(
            name() + " without the failed links",
            topology.switches(),
            left,
            topology.hosts(),
            List.of()));
  }

  /**
   * Returns the sites for the replicas.
   *
   * @param at the names of the sites, or one of the {@link #RULES}. An empty list means {@code
   *     auto}, which is the first choice of {@link SiteRanking}.
   * @throws IllegalArgumentException if a name is unknown, ambiguous or repeated, or if the number
   *     of names differs from the number of replicas
   */
  public int[] replicaSites(int replicas, List<String> at) {
    if (at.equals(List.of("k-median"))) {
      return median(replicas);
    }
    if (at.isEmpty() || at.equals(List.of("auto"))) {
      return new SiteRanking(this, replicas).best(1, /* afterFailure= */ false).get(0);
    }
    checkArgument(
        at.size() == replicas, "--at names %s sites for %s replicas", at.size(), replicas);
    return named(at);
  }

  /**
   * Returns the sites with the given names.
   *
   * @throws IllegalArgumentException if a name is unknown or ambiguous
   */
  public int[] named(List<String> names) {
    int[] found = names.stream().mapToInt(this::named).toArray();
    checkArgument(
        Arrays.stream(found).distinct().count() == found.length,
        "%s: two replicas at the same site",
        String.join(",", names));
    return found;
  }

  /**
   * Returns the site with this label or switch name.
   *
   * @throws IllegalArgumentException if the name is unknown or ambiguous
   */
  public int named(String name) {
    List<Integer> found = new ArrayList<>();
    for (int site = 0; site < size(); site++) {
      SwitchNode node = topology.switches().get(site);
      if (node.label().equalsIgnoreCase(name) || node.name().equalsIgnoreCase(name)) {
        found.add(site);
      }
    }
    checkArgument(
        found.size() == 1,
        "'%s': %s in %s. 'vantage sites %s' lists all sites, with unique names such as s1",
        name,
        found.isEmpty() ? "no site of that name" : "more than one such site",
        name(),
        name());
    return found.get(0);
  }

  /**
   * Returns the k-median of the network: the sites that minimise the sum of the delays from every
   * switch to its nearest site.
   *
   * <p>This is a heuristic. It tries many first sites. For each of them, it adds the other sites
   * greedily, and then swaps sites as long as that lowers the sum.
   */
  public int[] median(int replicas) {
    checkArgument(
        replicas <= size(), "--replicas %s: %s has only %s switches", replicas, name(), size());
    int starts = Math.max(1, Math.min(size(), MAX_SEARCH_EFFORT / (size() * size())));
    int[] best = medianFrom(0, replicas);
    for (int start = 1; start < starts; start++) {
      int[] other = medianFrom(start * size() / starts, replicas);
      if (cost(other) < cost(best) - 1e-9) {
        best = other;
      }
    }
    return best;
  }

  private int[] medianFrom(int first, int replicas) {
    int[] chosen = {first};
    while (chosen.length < replicas) {
      chosen = Arrays.copyOf(chosen, chosen.length + 1);
      improve(chosen, chosen.length - 1, Double.POSITIVE_INFINITY);
    }
    boolean better = true;
    while (better) {
      better = false;
      for (int index = 0; index < replicas; index++) {
        better |= improve(chosen, index, cost(chosen));
      }
    }
    Arrays.sort(chosen);
    return chosen;
  }

  /** Puts the best site at one index of {@code chosen}. Returns whether that site has changed. */
  private boolean improve(int[] chosen, int index, double cost) {
    int before = chosen[index];
    int best = before;
    double minCost = cost - 1e-9;
    for (int site = 0; site < size(); site++) {
      chosen[index] = site;
      double tried = cost(chosen);
      // Sites that are already chosen need not be skipped. Choosing one again gains nothing, so any
      // unused site has a lower cost.
      if (tried < minCost) {
        minCost = tried;
        best = site;
      }
    }
    chosen[index] = best;
    return best != before;
  }

  private double cost(int[] chosen) {
    double sum = 0;
    for (double[] from : delays) {
      double nearest = Double.POSITIVE_INFINITY;
      for (int site : chosen) {
        nearest = Math.min(nearest, from[site]);
      }
      sum += nearest;
    }
    return sum;
  }

  /**
   * Returns the one-way propagation delays in milliseconds. There is one column for each replica,
   * and one row for each replica followed by one for each switch.
   */
  public double[][] delaysTo(int[] replicaSites) {
    return IntStream.concat(Arrays.stream(replicaSites), IntStream.range(0, size()))
        .mapToObj(end -> Arrays.stream(replicaSites).mapToDouble(to -> delays[end][to]).toArray())
        .toArray(double[][]::new);
  }

  private static double[][] shortestPaths(TopologySpec topology) {
    Graph<Long, DefaultWeightedEdge> graph = new WeightedMultigraph<>(DefaultWeightedEdge.class);
    List<Long> sites = topology.switches().stream().map(SwitchNode::datapathId).toList();
    sites.forEach(graph::addVertex);
    for (SwitchLink link : topology.links()) {
      double millis = link.delay().toNanos() / 1e6 + HOP_MILLIS;
      Graphs.addEdge(graph, link.a().datapathId(), link.b().datapathId(), millis);
    }
    checkArgument(
        new ConnectivityInspector<>(graph).isConnected(),
        "topology '%s' is not connected",
        topology.name());
    DijkstraShortestPath<Long, DefaultWeightedEdge> search = new DijkstraShortestPath<>(graph);
    return sites.stream()
        .map(search::getPaths)
        .map(paths -> sites.stream().mapToDouble(paths::getWeight).toArray())
        .toArray(double[][]::new);
  }
}
