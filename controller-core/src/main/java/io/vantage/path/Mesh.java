package io.vantage.path;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jgrapht.Graph;
import org.jgrapht.GraphPath;
import org.jgrapht.alg.shortestpath.BellmanFordShortestPath;
import org.jgrapht.graph.DefaultWeightedEdge;
import org.jgrapht.graph.DirectedPseudograph;
import org.jgrapht.graph.DirectedWeightedPseudograph;
import org.jgrapht.traverse.BreadthFirstIterator;

/**
 * The switches and links that paths may use. The tree of shortest paths from a switch is built on
 * first use and kept. Thread-safe without locks.
 *
 * <p>Links are added in ascending order, so a breadth-first search visits them in that order, and
 * the path by which it first reaches a switch is the smallest of the shortest ones.
 */
final class Mesh {
  final Graph<DatapathId, Link> graph = new DirectedPseudograph<>(Link.class);
  private final Map<DatapathId, Integer> positions = new HashMap<>();
  private final ConcurrentHashMap<DatapathId, Link[]> trees = new ConcurrentHashMap<>();

  /**
   * @param links in ascending order; those that do not join two of the switches are left out
   */
  Mesh(Collection<DatapathId> switches, Collection<Link> links) {
    for (DatapathId dpid : switches) {
      positions.put(dpid, positions.size());
      graph.addVertex(dpid);
    }
    for (Link link : links) {
      if (has(link.from().dpid()) && has(link.to().dpid())) {
        graph.addEdge(link.from().dpid(), link.to().dpid(), link);
      }
    }
  }

  boolean has(DatapathId dpid) {
    return positions.containsKey(dpid);
  }

  /**
   * Returns the path with the fewest links; of several, the smallest sequence of links. Two such
   * paths that begin at one switch never meet again once they have parted; two that end at one
   * switch never part once they have met.
   */
  Optional<Path> shortest(ConnectPoint from, ConnectPoint to) {
    DatapathId first = from.dpid();
    DatapathId at = to.dpid();
    if (!has(first) || !has(at)) {
      return Optional.empty();
    }
    Link[] lastLinks = trees.computeIfAbsent(first, this::tree);
    ArrayDeque<Link> links = new ArrayDeque<>();
    while (!at.equals(first)) {
      Link last = lastLinks[positions.get(at)];
      if (last == null) {
        return Optional.empty();
      }
      links.addFirst(last);
      at = last.from().dpid();
    }
    return Optional.of(new Path(from, to, List.copyOf(links)));
  }

  /** Returns the last links of the paths from the root, by switch position; null if none. */
  private Link[] tree(DatapathId root) {
    Link[] lastLinks = new Link[positions.size()];
    BreadthFirstIterator<DatapathId, Link> search = new BreadthFirstIterator<>(graph, root);
    while (search.hasNext()) {
      DatapathId reached = search.next();
      lastLinks[positions.get(reached)] = search.getSpanningTreeEdge(reached);
    }
    return lastLinks;
  }

  /** Where a path enters a switch or, if no other path may cross the switch, leaves it. */
  private record Vertex(DatapathId dpid, boolean leaving) {}

  /**
   * Finds two paths with the fewest links in total between two different switches, without a common
   * cable, by Suurballe's algorithm in the form of Bhandari: the second search may undo steps of
   * the first. The paths never use the two directions of one cable, since both would be shorter
   * without it.
   *
   * @param nodeDisjoint whether they may have no switch in common except the first and the last
   */
  Optional<PathPair> disjoint(ConnectPoint from, ConnectPoint to, boolean nodeDisjoint) {
    if (!has(from.dpid()) || !has(to.dpid())) {
      return Optional.empty();
    }
    Map<DefaultWeightedEdge, Link> links = new HashMap<>();
    Graph<Vertex, DefaultWeightedEdge> steps = steps(nodeDisjoint, links);
    Set<Link> taken = new TreeSet<>();
    for (int search = 0; search < 2; search++) {
      GraphPath<Vertex, DefaultWeightedEdge> path =
          BellmanFordShortestPath.findPathBetween(
              steps, new Vertex(from.dpid(), nodeDisjoint), new Vertex(to.dpid(), false));
      if (path == null) {
        return Optional.empty();
      }
      for (DefaultWeightedEdge step : path.getEdgeList()) {
        Link link = links.get(step);
        if (link != null && !taken.remove(link)) { // null for a step within a switch
          taken.add(link);
        }
        Vertex start = steps.getEdgeSource(step);
        Vertex end = steps.getEdgeTarget(step);
        links.put(connect(steps, end, start, -steps.getEdgeWeight(step)), link);
        steps.removeEdge(step);
      }
    }
    return Optional.of(split(taken, from, to));
  }

  /** Returns the possible steps of a path, each to be used once, and adds the link of each. */
  private Graph<Vertex, DefaultWeightedEdge> steps(
      boolean nodeDisjoint, Map<DefaultWeightedEdge, Link> links) {
    Graph<Vertex, DefaultWeightedEdge> steps =
        new DirectedWeightedPseudograph<>(DefaultWeightedEdge.class);
    for (DatapathId dpid : graph.vertexSet()) {
      steps.addVertex(new Vertex(dpid, false));
      if (nodeDisjoint) {
        steps.addVertex(new Vertex(dpid, true));
        connect(steps, new Vertex(dpid, false), new Vertex(dpid, true), 0);
      }
    }
    for (Link link : graph.edgeSet()) {
      Vertex start = new Vertex(link.from().dpid(), nodeDisjoint);
      links.put(connect(steps, start, new Vertex(link.to().dpid(), false), 1), link);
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
   * Where the two paths meet in a switch, either may continue on either way. So the links are
   * redistributed: the best path among them, and the rest, which is the other path.
   */
  private PathPair split(Set<Link> taken, ConnectPoint from, ConnectPoint to) {
    Path best = new Mesh(positions.keySet(), taken).shortest(from, to).orElseThrow();
    best.links().forEach(taken::remove);
    Path other = new Mesh(positions.keySet(), taken).shortest(from, to).orElseThrow();
    return new PathPair(best, other);
  }
}
