package io.vantage.apps.dhcp;

import io.vantage.model.ConnectPoint;
import io.vantage.northbound.AppMap;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongPredicate;

/**
 * Manages the leases of all addresses. Each change is a compare-and-set on the entry of its
 * address, so if two clients ask two replicas for the same address, only one gets it. Offers are
 * not replicated, and last for {@link #OFFER_LIFETIME}. The size of the pool bounds the memory.
 * Thread-safe.
 */
final class Leases {
  static final Duration OFFER_LIFETIME = Duration.ofSeconds(10);

  /**
   * How long an address stays reserved after its lease has expired, because the clocks of replicas
   * differ.
   */
  static final Duration GRACE = Duration.ofSeconds(60);

  /** How long the topology may still show a host with an address that it has released. */
  private static final Duration RELEASE_GRACE = Duration.ofSeconds(60);

  /**
   * The clients at one switch port may hold up to this many times as many addresses as are still
   * free. So a single port reaches its limit when it holds four fifths of the pool, and one fifth
   * is free.
   */
  private static final int PORT_LIMIT_FACTOR = 4;

  private final AppMap<Lease> storedLeases;
  private final Clock clock;
  private final ConcurrentMap<Long, Lease> leases = new ConcurrentHashMap<>();
  private final ConcurrentMap<Long, Lease> offers = new ConcurrentHashMap<>();

  /** The switch port at which each address was last requested or offered on this replica. */
  private final ConcurrentMap<Long, ConnectPoint> portByAddress = new ConcurrentHashMap<>();

  /**
   * Creates the lease table, and keeps it in sync with the replicated state.
   *
   * @param storedLeases the leases, with the address as their key
   */
  Leases(AppMap<Lease> storedLeases, Clock clock) {
    this.storedLeases = storedLeases;
    this.clock = clock;
    storedLeases.onChange((key, lease) -> {
      long address = Ipv4.parse("a lease", key);
      lease.ifPresentOrElse(value -> leases.put(address, value), () -> leases.remove(address));
    });
  }

  /**
   * Selects an address for a client, and reserves it briefly. In order of preference, it is the
   * client's current or last address, the address that it requests, an address that was never
   * leased, or an address whose lease has expired.
   *
   * @param isUsedByHost whether a host has the address without a lease
   * @return empty if there is none
   */
  Optional<Long> offer(
      String client, Optional<Long> requested, Pool pool, LongPredicate isUsedByHost) {
    Optional<Long> previousAddress =
        leases.entrySet().stream()
            .filter(each -> each.getValue().belongsTo(client) && pool.contains(each.getKey()))
            .max(Comparator.comparingLong(each -> Math.abs(each.getValue().untilMillis())))
            .map(Map.Entry::getKey);
    for (Optional<Long> first : List.of(previousAddress, requested)) {
      if (first.filter(address -> offerTo(client, address, pool, isUsedByHost)).isPresent()) {
        return first;
      }
    }
    return search(client, pool, isUsedByHost, /* reuseExpired= */ false)
        .or(() -> search(client, pool, isUsedByHost, /* reuseExpired= */ true));
  }

  private Optional<Long> search(
      String client, Pool pool, LongPredicate isUsedByHost, boolean reuseExpired) {
    for (int distance = 0; distance < pool.size(); distance++) {
      long address = pool.candidate(client, distance);
      if ((reuseExpired || !leases.containsKey(address))
          && offerTo(client, address, pool, isUsedByHost)) {
        return Optional.of(address);
      }
    }
    return Optional.empty();
  }

  private boolean offerTo(String client, long address, Pool pool, LongPredicate isUsedByHost) {
    if (!isAvailableTo(client, address, pool, isUsedByHost)) {
      return false;
    }
    long now = clock.millis();
    Lease offer = new Lease(client, now + OFFER_LIFETIME.toMillis());
    return offers
        .merge(
            address, offer, (old, next) -> old.isActive(now) && !old.belongsTo(client) ? old : next)
        .belongsTo(client);
  }

  private boolean isAvailableTo(
      String client, long address, Pool pool, LongPredicate isUsedByHost) {
    Lease lease = leases.get(address);
    if (lease != null && isReserved(lease)) {
      return pool.contains(address) && lease.belongsTo(client);
    }
    boolean released = lease != null && isJustReleased(lease);
    return pool.contains(address) && (released || !isUsedByHost.test(address));
  }

  /** Counts an address towards the limit of a port, for as long as it is offered or leased. */
  void assignToPort(long address, ConnectPoint port, Pool pool) {
    if (pool.contains(address)) {
      portByAddress.put(address, port);
    }
  }

  /**
   * Returns whether a port holds so many addresses that the rest of the pool is reserved for other
   * ports.
   */
  boolean hasReachedLimit(ConnectPoint port, Pool pool) {
    long now = clock.millis();
    Set<Long> held = new HashSet<>();
    leases.forEach((address, lease) -> {
      if (isReserved(lease) || isJustReleased(lease)) {
        held.add(address);
      }
    });
    offers.entrySet().stream()
        .filter(it -> it.getValue().isActive(now))
        .forEach(it -> held.add(it.getKey()));
    held.removeIf(address -> !pool.contains(address));
    long atPort = held.stream().filter(address -> port.equals(portByAddress.get(address))).count();
    return held.size() < pool.size()
        && atPort > (long) PORT_LIMIT_FACTOR * (pool.size() - held.size());
  }

  boolean isOfferedTo(String client, long address) {
    Lease offer = offers.get(address);
    return offer != null && offer.belongsTo(client) && offer.isActive(clock.millis());
  }

  private boolean isJustReleased(Lease lease) {
    return lease.wasReleasedAfter(clock.millis() - RELEASE_GRACE.toMillis());
  }

  private boolean isReserved(Lease lease) {
    return lease.isActive(clock.millis() - GRACE.toMillis());
  }

  /**
   * Leases an address to a client, or renews its lease.
   *
   * @param isUsedByHost whether a host has the address without a lease
   * @return whether the client got the lease. The future fails if the outcome is unknown
   */
  CompletableFuture<Boolean> acquire(
      String client, long address, Pool pool, LongPredicate isUsedByHost) {
    long now = clock.millis();
    if (!offerTo(client, address, pool, isUsedByHost)) {
      return CompletableFuture.completedFuture(false);
    }
    Lease lease = new Lease(client, now + pool.leaseSeconds() * 1000L);
    return commit(client, address, lease, Optional.empty())
        .whenComplete((taken, error) ->
            offers.computeIfPresent(address, (a, given) -> given.belongsTo(client) ? null : given));
  }

  /** Ends a client's lease. The address remains the client's first choice. */
  CompletableFuture<Boolean> release(String client, long address) {
    return replace(client, address, Lease.released(client, clock.millis()));
  }

  /** Blocks an address for one lease time, because the client has found it in use. */
  CompletableFuture<Boolean> decline(String client, long address, Pool pool) {
    long until = clock.millis() + pool.leaseSeconds() * 1000L;
    return replace(client, address, new Lease(Lease.NOBODY, until));
  }

  private CompletableFuture<Boolean> replace(String client, long address, Lease next) {
    Lease present = leases.get(address);
    return present != null && present.belongsTo(client)
        ? commit(client, address, next, Optional.empty())
        : CompletableFuture.completedFuture(false);
  }

  /**
   * Commits a lease. Completes with false if another client still holds the address.
   *
   * @param failedVersion the version of the entry that the previous compare-and-set expected, or
   *     empty on the first attempt
   */
  private CompletableFuture<Boolean> commit(
      String client, long address, Lease next, Optional<Long> failedVersion) {
    String key = Ipv4.text(address);
    Optional<AppMap.Versioned<Lease>> before = storedLeases.versioned(key);
    long version = before.map(AppMap.Versioned::version).orElse(0L);
    if (before
        .filter(entry -> !entry.value().belongsTo(client) && isReserved(entry.value()))
        .isPresent()) {
      return CompletableFuture.completedFuture(false);
    }
    if (failedVersion.filter(known -> known == version).isPresent()) {
      // Another replica has committed a newer lease, which this replica's view does not show yet.
      // Do not refuse the request with a DHCPNAK, because that lease may belong to this client.
      return CompletableFuture.failedFuture(
          new IllegalStateException("this replica does not know yet which client has " + key));
    }
    return storedLeases
        .putIf(key, next, version)
        .thenCompose(done ->
            done
                ? CompletableFuture.completedFuture(true)
                : commit(client, address, next, Optional.of(version)));
  }
}
