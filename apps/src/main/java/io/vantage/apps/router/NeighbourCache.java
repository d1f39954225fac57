package io.vantage.apps.router;

import com.google.common.net.InetAddresses;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PortRateLimiter;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Finds the host that has an address. If several claim it, as the servers of a failover pair do,
 * the latest claim wins, as in an ARP cache. The winner is replicated, so that all switches agree.
 * Thread-safe.
 */
final class NeighbourCache {
  private static final Duration CLEANUP_INTERVAL = Duration.ofSeconds(30);

  private final InternalContext context;
  private final Supplier<RoutingTable> table;
  final AppMap<MacAddress> winners;
  private final PortRateLimiter rateLimiter;

  /**
   * The entries that the last clean-up found unneeded. Their rivals may not have been known yet.
   */
  private Set<String> uncontested = Set.of();

  NeighbourCache(InternalContext context, Supplier<RoutingTable> table) {
    this.context = context;
    this.table = table;
    winners = context.map("contested-addresses", MacAddress::toString, MacAddress::parse);
    rateLimiter =
        new PortRateLimiter(
            "claims of another host's address", 100, Duration.ofMillis(200), context::nanoTime);

    context.every(CLEANUP_INTERVAL, this::cleanUp);
  }

  /** Returns the host that has an address in one of the subnets. */
  Optional<Host> ownerOf(InetAddress address) {
    List<Host> claimants = claimants(address);
    Optional<MacAddress> winner =
        claimants.size() > 1 ? winners.get(address.getHostAddress()) : Optional.empty();
    return claimants.stream()
        .max(
            Comparator.comparing((Host host) -> winner.equals(Optional.of(host.mac())))
                .thenComparingLong(Host::sinceMillis));
  }

  /** Notes that a frame from an edge port claims an address. */
  void claimed(InetAddress address, MacAddress sender, ConnectPoint port) {
    String key = address.getHostAddress();
    if (isClaimedByOthers(address, sender)
        && !winners.get(key).equals(Optional.of(sender))
        && rateLimiter.tryAcquire(port)) {
      winners.put(key, sender);
    }
  }

  private boolean isClaimedByOthers(InetAddress address, MacAddress host) {
    return claimants(address).stream().anyMatch(other -> !other.mac().equals(host));
  }

  private List<Host> claimants(InetAddress address) {
    return table.get().claimants(address, context.network().topology());
  }

  private void cleanUp() {
    Set<String> before = uncontested;
    uncontested =
        winners.all().keySet().stream()
            .filter(key -> claimants(InetAddresses.forString(key)).size() < 2)
            .collect(Collectors.toSet());
    if (context.leadsCluster()) {
      uncontested.stream().filter(before::contains).forEach(winners.asLeader()::remove);
    }
  }
}
