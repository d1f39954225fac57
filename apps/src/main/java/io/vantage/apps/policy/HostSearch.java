package io.vantage.apps.policy;

import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.packet.Frames;
import io.vantage.network.NetworkEvent;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.InternalContext;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks for the addresses that a policy names but no known host has, so that the policy also holds
 * for a host that stays silent. Confined to the app's thread.
 *
 * <p>The leader broadcasts each question once. Afterwards, the masters ask only where the host may
 * still be: at edge ports without a known host, and the hosts without an address of that IP
 * version. A further broadcast could make a client of DHCP give up the address that it is checking
 * (RFC 5227, section 2.1.1).
 */
final class HostSearch {
  private static final int MAX_BROADCASTS = 100;
  private static final int MAX_QUESTIONS = 500;
  private static final Duration DELAY = Duration.ofMillis(100);
  private static final long SHORTEST_PAUSE = Duration.ofSeconds(1).toNanos();
  private static final long LONGEST_PAUSE = Duration.ofSeconds(8).toNanos();

  private final InternalContext context;
  private final Supplier<Collection<InetAddress>> named;
  private final Set<InetAddress> broadcast = new HashSet<>();
  private final Map<Place, Pause> pauses = new HashMap<>();

  /** Where the addresses of one IP version are asked for. */
  private record Place(ConnectPoint port, MacAddress mac, int vlan, boolean isV4) {}

  /** The time between two questions at a place, in nanoseconds. It doubles each time. */
  private record Pause(long length, long end) {}

  /**
   * Creates the search, which runs when a port or a host is new. Also call {@link #run} regularly.
   */
  HostSearch(InternalContext context, Supplier<Collection<InetAddress>> named) {
    this.context = context;
    this.named = named;
    CoalescingTask soon = CoalescingTask.paced(context, DELAY, this::run);
    context.onSettled(_ -> {
      if (!named.get().isEmpty()) {
        soon.request();
      }
    });
    soon.runOn(event ->
        !named.get().isEmpty()
            && switch (event) {
              case NetworkEvent.HostChanged changed ->
                  lacksAddress(changed.host(), /* isV4= */ true);
              case NetworkEvent.PortChanged _ -> true;
              default -> false;
            });
  }

  void run() {
    Topology topology = context.network().topology();
    broadcast.retainAll(new HashSet<>(named.get()));
    List<InetAddress> unknown =
        named.get().stream().filter(address -> topology.hostsWith(address).isEmpty()).toList();
    if (context.leadsCluster()) {
      for (InetAddress address :
          unknown.stream()
              .filter(each -> !broadcast.contains(each))
              .limit(MAX_BROADCASTS)
              .toList()) {
        broadcast.add(address);
        context.broadcast(Frames.whoHas(MacAddress.BROADCAST, address, 0), ConnectPoint.NOWHERE);
      }
    }
    askWhereDue(
        unknown.stream().collect(Collectors.groupingBy(Inet4Address.class::isInstance)), topology);
  }

  private void askWhereDue(Map<Boolean, List<InetAddress>> byVersion, Topology topology) {
    long now = context.nanoTime();
    List<Place> places =
        byVersion.keySet().stream().flatMap(isV4 -> places(topology, isV4)).toList();
    pauses.keySet().retainAll(new HashSet<>(places));
    places.forEach(place -> pauses.putIfAbsent(place, new Pause(0, now)));
    List<Place> due =
        places.stream()
            .filter(place -> pauses.get(place).end - now <= 0)
            .sorted(
                Comparator.comparingLong((Place place) -> pauses.get(place).length)
                    .thenComparingLong(place -> pauses.get(place).end - now))
            .toList();
    int questions = 0;
    for (Place place : due) {
      if (questions >= MAX_QUESTIONS) {
        return;
      }
      for (InetAddress address : byVersion.get(place.isV4)) {
        context.send(place.port, Frames.whoHas(place.mac, address, place.vlan));
        questions++;
      }
      long length = Math.clamp(2 * pauses.get(place).length, SHORTEST_PAUSE, LONGEST_PAUSE);
      pauses.put(place, new Pause(length, now + length));
    }
  }

  private Stream<Place> places(Topology topology, boolean isV4) {
    return topology.switches().keySet().stream()
        .filter(context::leads)
        .flatMap(dpid -> topology.portsOf(dpid).stream().map(Port::connectPoint))
        .filter(context::isEdge)
        .flatMap(port ->
            topology.hostsAt(port).isEmpty()
                ? Stream.of(new Place(port, MacAddress.BROADCAST, 0, isV4))
                : topology.hostsAt(port).stream()
                    .filter(host -> lacksAddress(host, isV4))
                    .map(host -> new Place(port, host.mac(), host.vlan(), isV4)));
  }

  private static boolean lacksAddress(Host host, boolean isV4) {
    return host.addresses().stream()
        .noneMatch(address ->
            isV4
                ? address instanceof Inet4Address
                : !(address instanceof Inet4Address || address.isLinkLocalAddress()));
  }
}
