package io.vantage.apps.router;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableSet;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.packet.Frames;
import io.vantage.network.topology.Topology;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The router's subnets and routes. The longest prefix wins. For the same prefix, a subnet wins over
 * a static route, and that over a dynamic one. Immutable.
 */
public final class RoutingTable {
  private final List<Subnet> subnets;
  private final Set<InetAddress> nextHops;
  private final Map<IpPrefix, IpRoute> routes = new LinkedHashMap<>();

  /**
   * Creates a table without the routes that are unusable, for example because their subnet was
   * removed.
   */
  RoutingTable(
      List<Subnet> subnets, Collection<IpRoute> staticRoutes, Collection<IpRoute> dynamicRoutes) {
    this.subnets = List.copyOf(subnets);
    Stream.concat(staticRoutes.stream(), dynamicRoutes.stream())
        .filter(
            route -> route.nextHops().stream().anyMatch(via -> subnetOfNeighbour(via).isPresent()))
        .forEach(route -> routes.putIfAbsent(route.prefix(), route));
    subnets.forEach(subnet -> routes.remove(subnet.prefix()));
    nextHops =
        routes.values().stream()
            .flatMap(route -> route.nextHops().stream())
            .collect(ImmutableSet.toImmutableSet());
  }

  public List<Subnet> subnets() {
    return subnets;
  }

  /** Returns the routes that are in use. */
  public Collection<IpRoute> routes() {
    return Collections.unmodifiableCollection(routes.values());
  }

  /**
   * Checks that a route's next hop can be reached.
   *
   * @throws IllegalArgumentException if it is not a host's address in one of the subnets
   */
  public void requireUsable(IpRoute route) {
    for (InetAddress via : route.nextHops()) {
      checkArgument(!isGateway(via), "the next hop %s is the router itself", IpPrefix.of(via));
      checkArgument(
          subnetOfNeighbour(via).isPresent(),
          "the next hop %s is unreachable, because it is not a host in one of the router's subnets",
          IpPrefix.of(via));
    }
  }

  /** Returns the next hops of all routes. */
  Set<InetAddress> nextHops() {
    return nextHops;
  }

  /** Returns the reachable hosts that claim an address in one of the subnets. */
  List<Host> claimants(InetAddress address, Topology topology) {
    return subnetOfNeighbour(address).stream()
        .flatMap(subnet ->
            topology.hostsWith(address).stream()
                .filter(host -> host.vlan() == subnet.vlan() && topology.isUp(host.location())))
        .toList();
  }

  /** Returns the ARP request or neighbour solicitation for an address in one of the subnets. */
  Optional<byte[]> requestFor(InetAddress address) {
    return subnetOfNeighbour(address)
        .map(subnet -> Frames.request(RouterApp.MAC, subnet.gateway(), address, subnet.vlan()));
  }

  /** Returns whether two hosts are in subnets of the router, but share none. */
  public boolean separates(Host a, Host b) {
    List<Subnet> ofA = subnetsOf(a);
    List<Subnet> ofB = subnetsOf(b);
    return !ofA.isEmpty() && !ofB.isEmpty() && Collections.disjoint(ofA, ofB);
  }

  private List<Subnet> subnetsOf(Host host) {
    return host.addresses().stream()
        .flatMap(address -> subnetOfNeighbour(address).stream())
        .toList();
  }

  /** Returns whether packets to or from an address may leave their subnet. */
  static boolean isRoutable(InetAddress address) {
    return !address.isAnyLocalAddress()
        && !address.isLoopbackAddress()
        && !address.isLinkLocalAddress()
        && !address.isMulticastAddress();
  }

  boolean isGateway(InetAddress address) {
    return subnets.stream().anyMatch(subnet -> subnet.ownAddresses().contains(address));
  }

  /** Returns the subnet in which a host other than the router can have this address. */
  Optional<Subnet> subnetOfNeighbour(InetAddress address) {
    return subnets.stream()
        .filter(subnet -> subnet.isHostAddress(address) && !subnet.gateway().equals(address))
        .findFirst();
  }

  /** Returns the neighbour that gets the packets for an address, or empty if there is no route. */
  Optional<InetAddress> nextHop(InetAddress destination, Set<InetAddress> answering) {
    int subnetLength =
        subnets.stream()
            .map(Subnet::prefix)
            .filter(prefix -> prefix.contains(destination))
            .mapToInt(IpPrefix::length)
            .findFirst()
            .orElse(-1);
    for (int length = IpPrefix.of(destination).length(); length > subnetLength; length--) {
      IpRoute route = routes.get(new IpPrefix(destination, length));
      if (route != null) {
        return Optional.of(route.via(answering));
      }
    }
    return subnetOfNeighbour(destination).map(subnet -> destination);
  }
}
