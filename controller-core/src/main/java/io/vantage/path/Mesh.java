package io.vantage.path;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jgrapht.Graph;
import org.jgrapht.GraphPath;
import org.jgrapht.Graphs;
import org.jgrapht.alg.shortestpath.BellmanFordShortestPath;
import org.jgrapht.alg.shortestpath.YenKShortestPath;
import org.jgrapht.graph.DefaultWeightedEdge;
import org.jgrapht.graph.DirectedWeightedPseudograph;
import org.jgrapht.graph.SimpleDirectedWeightedGraph;

/**
 * The graph of the switches and links that paths may use. The shortest-path tree of a switch is
 * built on first use, and cached. Thread-safe.
 *
 * <p>Links are added in ascending order, and a breadth-first search visits them in that order. So
 * among the shortest paths, the search always finds the one whose links come first in that order.
 */
final class Mesh {
  private final Map<DatapathId, Integer> positions = new LinkedHashMap<>();

  /** The links that start at each switch, by the switch's position. */
  private final List<List<Edge>> edges = new ArrayList<>();

  private final ConcurrentHashMap<DatapathId, Link[]> trees = new ConcurrentHashMap<>();

  /** A link with the position of the switch where it ends, so that a search needs no hash table. */
  private record Edge(Link link, int target, long cost) {
    /**
     * Returns the cost with a tiny part that differs between links, so that the best path is
     * unique.
     */
    long tieBrokenCost() {
      return cost << 24 | (link.hashCode() * 0x9e37_79b1) >>> 16;
    }
  }

  /** A way to a switch in Dijkstra's algorithm. */
  private record Candidate(Edge last, long cost) {}

  private final ToLongFunction<Link> costs;
  private final boolean hasEqualCosts;

  /**
   * Creates a graph.
   *
   * @param links the links in ascending order. Links to or from other switches are left out.
   */
  Mesh(Collection<DatapathId> switches, Collection<Link> links) {
    this(switches, links, link -> 1);
  }

  /** Creates a graph whose links have positive costs, below 2^26. */
  Mesh(Collection<DatapathId> switches, Collection<Link> links, ToLongFunction<Link> costs) {
    this.costs = costs;
    for (DatapathId dpid : switches) {
      positions.put(dpid, positions.size());
      edges.add(new ArrayList<>());
    }
    for (Link link : links) {
      Integer source = positions.get(link.from().dpid());
      Integer target = positions.get(link.to().dpid());
      if (source != null && target != null) {
        edges.get(source).add(new Edge(link, target, costs.applyAsLong(link)));
      }
    }
    hasEqualCosts =
        edges.stream().flatMap(List::stream).mapToLong(Edge::cost).distinct().limit(2).count() < 2;
  }

  boolean has(Link link) {
    return has(link.from().dpid())
        && edges.get(positions.get(link.from().dpid())).stream()
            .anyMatch(edge -> edge.link.equals(link));
  }

  boolean has(DatapathId dpid) {
    return positions.containsKey(dpid);
  }

  /**
   * Returns the path with the lowest cost. Ties are always broken in the same way. So all paths
   * from one switch form a tree, and so do all paths to one switch.
   */
  Optional<Path> shortest(ConnectPoint from, ConnectPoint to) {
    DatapathId first = from.dpid();
    DatapathId current = to.dpid();
    if (!has(first) || !has(current)) {
      return Optional.empty();
    }
    Link[] lastLinks = trees.computeIfAbsent(first, this::tree);
    ArrayDeque<Link> links = new ArrayDeque<>();
    while (!current.equals(first)) {
      Link last = lastLinks[positions.get(current)];
      if (last == null) {
        return Optional.empty();
      }
      links.addFirst(last);
      current = last.from().dpid();
    }
    return Optional.of(new Path(from, to, List.copyOf(links)));
  }

  /**
   * Returns the best paths between two different switches, with Yen's algorithm. Each link is a
   * vertex too, because that algorithm allows no parallel edges.
   */
  List<Path> shortest(ConnectPoint from, ConnectPoint to, int count) {
    if (!has(from.dpid()) || !has(to.dpid())) {
      return List.of();
    }
    Graph<Object, DefaultWeightedEdge> graph =
        new SimpleDirectedWeightedGraph<>(DefaultWeightedEdge.class);
    positions.keySet().forEach(graph::addVertex);
    for (Edge edge : Iterables.concat(edges)) {
      Graphs.addEdgeWithVertices(graph, edge.link.from().dpid(), edge.link, (double) edge.cost);
      Graphs.addEdge(graph, edge.link, edge.link.to().dpid(), 0);
    }
    return new YenKShortestPath<>(graph)
        .getPaths(from.dpid(), to.dpid(), count).stream()
            .map(path ->
                new Path(
                    from,
                    to,
                    ImmutableList.copyOf(Iterables.filter(path.getVertexList(), Link.class))))
            .toList();
  }

  /**
   * Returns the last link of the path from the root to each switch, by switch position. An element
   * is null if there is no path.
   */
  private Link[] tree(DatapathId root) {
    Link[] lastLinks = new Link[positions.size()];
    if (hasEqualCosts) {
      search(positions.get(root), any -> true, new BitSet(), lastLinks);
    } else {
      searchByCost(positions.get(root), lastLinks);
    }
    return lastLinks;
  }

  /** Runs Dijkstra's algorithm, and stores the link to each switch in {@code lastLinks}. */
  private void searchByCost(int root, Link[] lastLinks) {
    Queue<Candidate> frontier = new PriorityQueue<>(Comparator.comparingLong(Candidate::cost));
    edges.get(root).forEach(edge -> frontier.add(new Candidate(edge, edge.tieBrokenCost())));
    while (!frontier.isEmpty()) {
      Candidate best = frontier.remove();
      if (best.last.target != root && lastLinks[best.last.target] == null) {
        lastLinks[best.last.target] = best.last.link;
        edges
            .get(best.last.target)
            .forEach(edge -> frontier.add(new Candidate(edge, best.cost + edge.tieBrokenCost())));
      }
    }
  }

  /**
   * Returns the links of a spanning tree of each connected component, built breadth first from its
   * first switch.
   */
  List<Link> spanningForest(Predicate<Link> isUsable) {
    Link[] lastLinks = new Link[positions.size()];
    BitSet reached = new BitSet();
    for (int root = 0; root < lastLinks.length; root = reached.nextClearBit(root)) {
      search(root, isUsable, reached, lastLinks);
    }
    return Arrays.stream(lastLinks).filter(Objects::nonNull).toList();
  }

  /**
   * Searches breadth first. Each switch that it reaches is added to {@code reached}, and the link
   * to it to {@code lastLinks}.
   */
  private void search(int root, Predicate<Link> isUsable, BitSet reached, Link[] lastLinks) {
    Queue<List<Edge>> frontier = new ArrayDeque<>(List.of(edges.get(root)));
    reached.set(root);
    while (!frontier.isEmpty()) {
      for (Edge edge : frontier.remove()) {
        if (!reached.get(edge.target) && isUsable.test(edge.link)) {
          reached.set(edge.target);
          lastLinks[edge.target] = edge.link;
          frontier.add(edges.get(edge.target));
        }
      }
    }
  }

  /**
   * A vertex of the search graph. For node-disjoint paths, each switch is split into an entering
   * and a leaving vertex.
   */
  private record Vertex(DatapathId dpid, boolean leaving) {}

  /**
   * Returns the best pair of paths that share no switch, and then the best pair that shares no
   * cable, as far as they exist.
   */
  Stream<PathPair> disjoint(ConnectPoint from, ConnectPoint to) {
    if (from.dpid().equals(to.dpid())) {
      return shortest(from, to).map(path -> new PathPair(path, path)).stream();
    }
    return Stream.of(true, false)
        .flatMap(nodeDisjoint -> disjoint(from, to, nodeDisjoint).stream());
  }

  /**
   * Finds two link-disjoint paths between two different switches, with the lowest total cost. It
   * uses Bhandari's form of Suurballe's algorithm, in which the second search may undo steps of the
   * first. The paths never use opposite directions of one cable, because swapping their tails at
   * that cable would give a shorter pair.
   *
   * @param nodeDisjoint whether the paths must not share any switch except the first and the last
   */
  private Optional<PathPair> disjoint(ConnectPoint from, ConnectPoint to, boolean nodeDisjoint) {
    if (!has(from.dpid()) || !has(to.dpid())) {
      return Optional.empty();
    }
    Map<DefaultWeightedEdge, Link> links = new HashMap<>();
    Graph<Vertex, DefaultWeightedEdge> steps = steps(nodeDisjoint, links);
    Set<Link> chosenLinks = new TreeSet<>();
    for (int search = 0; search < 2; search++) {
      GraphPath<Vertex, DefaultWeightedEdge> path =
          BellmanFordShortestPath.findPathBetween(
              steps, new Vertex(from.dpid(), nodeDisjoint), new Vertex(to.dpid(), false));
      if (path == null) {
        return Optional.empty();
      }
      for (DefaultWeightedEdge step : path.getEdgeList()) {
        Link link = links.get(step);
        if (link != null && !chosenLinks.remove(link)) { // null for a step within a switch
          chosenLinks.add(link);
        }
        Vertex start = steps.getEdgeSource(step);
        Vertex end = steps.getEdgeTarget(step);
        links.put(connect(steps, end, start, -steps.getEdgeWeight(step)), link);
        steps.removeEdge(step);
      }
    }
    return Optional.of(split(chosenLinks, from, to));
  }

  /** Returns the search graph, and records the link of each edge in {@code links}. */
  private Graph<Vertex, DefaultWeightedEdge> steps(
      boolean nodeDisjoint, Map<DefaultWeightedEdge, Link> links) {
    Graph<Vertex, DefaultWeightedEdge> steps =
        new DirectedWeightedPseudograph<>(DefaultWeightedEdge.class);
    for (DatapathId dpid : positions.keySet()) {
      steps.addVertex(new Vertex(dpid, false));
      if (nodeDisjoint) {
        steps.addVertex(new Vertex(dpid, true));
        connect(steps, new Vertex(dpid, false), new Vertex(dpid, true), 0);
      }
    }
    for (Edge edge : Iterables.concat(edges)) {
      Link link = edge.link;
      Vertex start = new Vertex(link.from().dpid(), nodeDisjoint);
      links.put(
          connect(steps, start, new Vertex(link.to().dpid(), false), (double) edge.cost), link);
    }
    return steps;
  }

  private static DefaultWeightedEdge connect(
      Graph<Vertex, DefaultWeightedEdge> steps, Vertex from, Vertex to, double cost) {
    DefaultWeightedEdge step = steps.addEdge(from, to);
    steps.setEdgeWeight(step, cost);
    return step;
  }

  /**
   * Splits the links of two disjoint paths into the best possible path and the rest. There is a
   * choice wherever the two paths meet in a switch.
   */
  private PathPair split(Set<Link> chosenLinks, ConnectPoint from, ConnectPoint to) {
    Path best = new Mesh(positions.keySet(), chosenLinks, costs).shortest(from, to).orElseThrow();
    best.links().forEach(chosenLinks::remove);
    Path other = new Mesh(positions.keySet(), chosenLinks, costs).shortest(from, to).orElseThrow();
    return new PathPair(best, other);
  }
}
