package io.vantage.path;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;

/**
 * Finds the first links of all shortest paths to a destination, as a link-state router does. The
 * distances to a destination are computed on first use. Thread-safe.
 */
public final class NextHops {
  /** Limits the cache to 16 MB. */
  private static final int MAX_DISTANCES = 2_000_000;

  private static final long UNREACHABLE = Long.MAX_VALUE;

  private final Map<DatapathId, Node> nodes = new HashMap<>();
  private final Map<Set<DatapathId>, long[]> distances = new ConcurrentHashMap<>();

  private static final class Node {
    final int index;
    final List<Edge> outgoing = new ArrayList<>();
    final List<Edge> incoming = new ArrayList<>();

    Node(int index) {
      this.index = index;
    }
  }

  private record Edge(Node from, Node to, int port, long cost) {}

  private record Candidate(Node node, long distance) {}

  /** Creates the graph of some directed links, whose costs must be positive. */
  public NextHops(Collection<Link> links, ToLongFunction<Link> costs) {
    for (Link link : links) {
      Edge edge =
          new Edge(node(link.from()), node(link.to()), link.from().port(), costs.applyAsLong(link));
      edge.from.outgoing.add(edge);
      edge.to.incoming.add(edge);
    }
  }

  private Node node(ConnectPoint port) {
    return nodes.computeIfAbsent(port.dpid(), dpid -> new Node(nodes.size()));
  }

  /**
   * Returns the ports by which the shortest paths to the nearest target leave a switch, in the
   * order of the links. The list is empty if there is no path, or if the switch is a target.
   */
  public List<Integer> ports(DatapathId from, Set<DatapathId> targets) {
    Node node = nodes.get(from);
    if (node == null) {
      return List.of();
    }
    if (distances.size() > MAX_DISTANCES / nodes.size()) {
      distances.clear();
    }
    long[] distance = distances.computeIfAbsent(targets, this::distancesTo);
    return node.outgoing.stream()
        .filter(edge -> distance[node.index] - edge.cost == distance[edge.to.index])
        .map(Edge::port)
        .distinct()
        .toList();
  }

  /** Runs Dijkstra's algorithm against the direction of the links. */
  private long[] distancesTo(Set<DatapathId> targets) {
    long[] distance = new long[nodes.size()];
    Arrays.fill(distance, UNREACHABLE);
    Queue<Candidate> frontier = new PriorityQueue<>(Comparator.comparingLong(Candidate::distance));
    targets.stream()
        .filter(nodes::containsKey)
        .forEach(target -> frontier.add(new Candidate(nodes.get(target), 0)));
    while (!frontier.isEmpty()) {
      Candidate best = frontier.remove();
      if (distance[best.node.index] == UNREACHABLE) {
        distance[best.node.index] = best.distance;
        best.node.incoming.forEach(
            edge -> frontier.add(new Candidate(edge.from, best.distance + edge.cost)));
      }
    }
    return distance;
  }
}
