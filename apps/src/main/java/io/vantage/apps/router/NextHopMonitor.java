package io.vantage.apps.router;

import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.network.NetworkView;
import io.vantage.network.StateKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.InternalContext;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Checks that the next hops of the routes answer ARP or neighbour discovery. The master of a next
 * hop's switch asks it once a second, and commits only a change. Thread-safe.
 */
public final class NextHopMonitor {
  static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The name of the app's map whose keys are the known next hops that do not answer. */
  private static final String SILENT = "silent-next-hops";

  // The values of that map. The master of the next hop's switch decides the first, and the leader
  // of the system partition the second.
  private static final String NO_ANSWER = "no answer";
  private static final String CUT_OFF = "cut off";

  private static final int MISSES = 3;

  /**
   * A disconnected switch may still forward, so it gets this many rounds to return. Open vSwitch
   * tries every 8 s.
   */
  private static final int ROUNDS_TO_RECONNECT = 15;

  /** The maximum number of broadcasts for unknown next hops in one round. */
  private static final int MAX_SEARCHES = 32;

  private final InternalContext context;
  private final NeighbourCache neighbours;
  private final AppMap<String> silent;

  /** The number of requests that each next hop has received since its last answer. */
  private final Map<InetAddress, AtomicInteger> misses = new ConcurrentHashMap<>();

  /** For how many rounds each next hop has been cut off. Used on the app's thread only. */
  private final Map<InetAddress, Integer> roundsCutOff = new HashMap<>();

  NextHopMonitor(InternalContext context, NeighbourCache neighbours, Runnable onChange) {
    this.context = context;
    this.neighbours = neighbours;
    silent = context.map(SILENT, Function.identity(), Function.identity());
    silent.onChange((address, reason) -> onChange.run());
  }

  /** Returns the next hops that are known, have a port that is up, and have not fallen silent. */
  public static Set<InetAddress> answering(RoutingTable table, NetworkView view) {
    Set<String> silent = view.states(RouterApp.NAME, StateKey.ofMap(SILENT)).keySet();
    return table.nextHops().stream()
        .filter(via ->
            !silent.contains(via.getHostAddress())
                && !table.claimants(via, view.topology()).isEmpty())
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Notes that a neighbour has sent the router ARP or neighbour discovery from an address. */
  void heard(InetAddress address) {
    if (misses.remove(address) != null) {
      unmark(address, NO_ANSWER);
    }
  }

  private void mark(InetAddress via, String reason) {
    if (silent.get(via.getHostAddress()).isEmpty()) {
      silent.put(via.getHostAddress(), reason);
    }
  }

  private void unmark(InetAddress via, String reason) {
    if (silent.get(via.getHostAddress()).equals(Optional.of(reason))) {
      silent.remove(via.getHostAddress());
    }
  }

  /** Runs one round. */
  void check(RoutingTable table) {
    Map<InetAddress, Host> known = new LinkedHashMap<>();
    List<InetAddress> unknown = new ArrayList<>();
    for (InetAddress via : table.nextHops()) {
      neighbours.ownerOf(via).ifPresentOrElse(host -> known.put(via, host), () -> unknown.add(via));
    }
    Map<InetAddress, Host> local =
        Maps.filterValues(known, host -> context.isMasterOf(host.location().dpid()));
    misses.keySet().retainAll(local.keySet());
    local.forEach((via, host) ->
        table.requestFor(via).ifPresent(request -> probe(via, host.location(), request)));
    roundsCutOff.keySet().retainAll(context.leadsCluster() ? known.keySet() : Set.of());
    if (context.leadsCluster()) {
      known.forEach((via, host) -> checkPath(via, host.location().dpid()));
      silent.all().keySet().stream()
          .filter(key -> !table.nextHops().contains(InetAddresses.forString(key)))
          .forEach(silent.asLeader()::remove);
      Collections.rotate(unknown, MAX_SEARCHES * (int) (context.nanoTime() / INTERVAL.toNanos()));
      unknown.stream()
          .limit(MAX_SEARCHES)
          .flatMap(via -> table.requestFor(via).stream())
          .forEach(request -> context.broadcast(request, ConnectPoint.NOWHERE));
    }
  }

  /** A next hop is cut off if its switch is disconnected, or has no path to half of the hosts. */
  private void checkPath(InetAddress via, DatapathId dpid) {
    Topology topology = context.network().topology();
    Set<DatapathId> apart =
        topology.connected().stream()
            .filter(other -> !topology.areJoined(dpid, other))
            .collect(Collectors.toSet());
    long hostsApart =
        apart.isEmpty()
            ? 0
            : topology.hosts().stream()
                .filter(host -> apart.contains(host.location().dpid()))
                .count();
    int limit =
        topology.connected().size() == topology.switches().size() ? MISSES : ROUNDS_TO_RECONNECT;
    if (topology.connected().contains(dpid) && 2 * hostsApart <= topology.hosts().size()) {
      roundsCutOff.remove(via);
      unmark(via, CUT_OFF);
    } else if (roundsCutOff.merge(via, 1, Integer::sum) >= limit) {
      mark(via, CUT_OFF);
    }
  }

  /**
   * A request counts only when the switch has answered a later message. Otherwise, a fault of the
   * control channel would move traffic away from a working next hop.
   */
  private void probe(InetAddress via, ConnectPoint port, byte[] request) {
    AtomicInteger unanswered = misses.computeIfAbsent(via, first -> new AtomicInteger());
    if (unanswered.get() >= MISSES) {
      mark(via, NO_ANSWER);
    }
    context.send(port, request);
    var _ = context.portCounters(port.dpid()).thenRun(unanswered::incrementAndGet);
  }
}
