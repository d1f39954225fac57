package io.vantage.apps.router;

import com.google.common.hash.Hashing;
import io.vantage.model.Action;
import io.vantage.model.DatapathId;
import io.vantage.model.Group;
import io.vantage.model.Link;
import io.vantage.model.TableLayout;
import io.vantage.network.Topology;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Computes the select groups that spread flows over all shortest paths to a switch (ECMP), for one
 * topology. Not thread-safe.
 */
final class EqualPaths {
  /**
   * All switches compute the same hash of a flow. So each one shuffles this many buckets in its own
   * way, or a flow would make the same choice everywhere.
   */
  private static final int BUCKETS = 16;

  private final Topology topology;
  private final Map<DatapathId, Integer> groupIds = new HashMap<>();
  private final Map<DatapathId, Map<DatapathId, Integer>> distances = new HashMap<>();

  EqualPaths(Topology topology) {
    this.topology = topology;
    Set<Integer> taken = new HashSet<>();
    for (DatapathId dpid : topology.switches().keySet()) {
      int id = TableLayout.ROUTER_GROUPS | (Long.hashCode(dpid.value()) & 0x07ff_ffff);
      while (!taken.add(id)) {
        id++;
      }
      groupIds.put(dpid, id);
    }
  }

  /** Returns whether another topology has the same switches and links. */
  boolean isValidFor(Topology other) {
    return topology.links() == other.links() && topology.switches() == other.switches();
  }

  /**
   * Returns the group on one switch that leads to another, or empty if there is no path. Each
   * bucket watches its port, so the switch stops using a dead link by itself.
   */
  Optional<Group> group(DatapathId from, DatapathId to) {
    Map<DatapathId, Integer> distance = distances.computeIfAbsent(to, this::distancesTo);
    List<Integer> ports =
        topology.linksFrom(from).stream()
            .filter(
                link ->
                    isUsable(link)
                        && Objects.equals(
                            distance.get(link.to().dpid()), distance.getOrDefault(from, 0) - 1))
            .map(link -> link.from().port())
            .distinct()
            .toList();
    if (ports.isEmpty()) {
      return Optional.empty();
    }
    List<Group.Bucket> buckets = new ArrayList<>();
    for (int i = 0; i < (ports.size() == 1 ? 1 : Math.max(BUCKETS, ports.size())); i++) {
      int port = ports.get(i % ports.size());
      buckets.add(new Group.Bucket(1, port, List.of(new Action.Output(port))));
    }
    Collections.shuffle(buckets, new Random(Hashing.murmur3_128().hashLong(from.value()).asLong()));
    return Optional.of(
        new Group(from, groupIds.get(to), Group.Type.SELECT, buckets, RouterApp.NAME));
  }

  /**
   * Returns the number of links from each switch to this one. Disconnected switches count, because
   * they keep forwarding while they wait for a new master.
   */
  private Map<DatapathId, Integer> distancesTo(DatapathId target) {
    Map<DatapathId, Integer> distance = new HashMap<>(Map.of(target, 0));
    Queue<DatapathId> frontier = new ArrayDeque<>(List.of(target));
    while (!frontier.isEmpty()) {
      DatapathId next = frontier.remove();
      for (Link link : topology.linksTo(next)) {
        if (isUsable(link)
            && distance.putIfAbsent(link.from().dpid(), distance.get(next) + 1) == null) {
          frontier.add(link.from().dpid());
        }
      }
    }
    return distance;
  }

  /**
   * An unmanaged switch with more than two of our ports is avoided, because it would see the
   * router's one MAC address on all of them.
   */
  private boolean isUsable(Link link) {
    return topology.portAndNeighbours(link.from()).size() == 2
        && Stream.of(link.from(), link.to())
            .map(end -> topology.switches().get(end.dpid()))
            .allMatch(sw -> sw != null && sw.canResubmit());
  }
}
