package io.vantage.testbed.topology;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.stream.Collectors.joining;

import io.vantage.testbed.topology.TopologySpec.SwitchLink;
import io.vantage.testbed.topology.TopologySpec.SwitchNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jgrapht.Graph;
import org.jgrapht.Graphs;
import org.jgrapht.alg.connectivity.ConnectivityInspector;
import org.jgrapht.alg.shortestpath.DijkstraShortestPath;
import org.jgrapht.graph.DefaultWeightedEdge;
import org.jgrapht.graph.WeightedMultigraph;

/**
 * The places of a network, the delays of the shortest paths between them, and the placement of
 * replicas. Every link also costs a short time for the switch behind it, so that networks without
 * coordinates have distances, too.
 */
public final class Sites {
  private static final double HOP_MILLIS = 0.05;
  private static final int STARTS_TIMES_PAIRS = 1_000_000;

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

  /** Returns the name of a place for people. */
  public String label(int site) {
    return topology.switches().get(site).label();
  }

  /**
   * Returns the places of replicas: those named, or the {@link #median}.
   *
   * @param at names of places, or empty
   * @throws IllegalArgumentException naming the place and the rule
   */
  public int[] places(int replicas, List<String> at) {
    checkArgument(
        at.isEmpty() || at.size() == replicas,
        "--at names %s places for %s replicas",
        at.size(),
        replicas);
    return at.isEmpty() ? median(replicas) : named(at);
  }

  /**
   * Returns the places with the given names.
   *
   * @throws IllegalArgumentException if there is no such place, or more than one
   */
  public int[] named(List<String> names) {
    int[] found = names.stream().mapToInt(this::named).toArray();
    checkArgument(
        Arrays.stream(found).distinct().count() == found.length,
        "--at %s: two replicas at the same place",
        String.join(",", names));
    return found;
  }

  private int named(String name) {
    List<Integer> found = new ArrayList<>();
    for (int site = 0; site < size(); site++) {
      SwitchNode node = topology.switches().get(site);
      if (node.label().equalsIgnoreCase(name) || node.name().equalsIgnoreCase(name)) {
        found.add(site);
      }
    }
    checkArgument(
        found.size() == 1,
        "--at '%s': %s in %s; places are for example %s",
        name,
        found.isEmpty() ? "no place of that name" : "more than one such place",
        name(),
        topology.switches().stream().limit(6).map(SwitchNode::label).collect(joining(", ")));
    return found.get(0);
  }

  /**
   * Returns the places with the smallest sum of delays from every switch to the nearest of them
   * (k-median). Starts from each of many first places, adds the others one by one, and then
   * exchanges places as long as that helps.
   */
  public int[] median(int replicas) {
    checkArgument(
        replicas <= size(), "--replicas %s: %s has only %s switches", replicas, name(), size());
    int starts = Math.max(1, Math.min(size(), STARTS_TIMES_PAIRS / (size() * size())));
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
      for (int place = 0; place < replicas; place++) {
        better |= improve(chosen, place, cost(chosen));
      }
    }
    Arrays.sort(chosen);
    return chosen;
  }

  private boolean improve(int[] chosen, int place, double cost) {
    int before = chosen[place];
    int best = before;
    double least = cost - 1e-9;
    for (int site = 0; site < size(); site++) {
      chosen[place] = site;
      double tried = cost(chosen);
      // No place is taken twice: any other one is nearer to itself.
      if (tried < least) {
        least = tried;
        best = site;
      }
    }
    chosen[place] = best;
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
   * Returns the one-way propagation delays to replicas at the given places (columns) from each of
   * them and then from every switch (rows), in milliseconds.
   */
  public double[][] delaysTo(int[] places) {
    return IntStream.concat(Arrays.stream(places), IntStream.range(0, size()))
        .mapToObj(end -> Arrays.stream(places).mapToDouble(to -> delays[end][to]).toArray())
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
        "topology '%s' is not connected; every switch must reach every other",
        topology.name());
    DijkstraShortestPath<Long, DefaultWeightedEdge> search = new DijkstraShortestPath<>(graph);
    return sites.stream()
        .map(search::getPaths)
        .map(paths -> sites.stream().mapToDouble(paths::getWeight).toArray())
        .toArray(double[][]::new);
  }
}
