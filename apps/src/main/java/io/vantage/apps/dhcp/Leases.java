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
 * The leases of all addresses. Each change is committed under its address, against the version on
 * which it is based: if two clients ask two replicas for the same address, one gets it. Offers are
 * known to this replica only, for {@link #OFFERED}. Memory is bounded by the pool. Thread-safe.
 */
final class Leases {
  static final Duration OFFERED = Duration.ofSeconds(10);

  /** How long an address stays reserved after its lease, because the clocks of replicas differ. */
  static final Duration GRACE = Duration.ofSeconds(60);

  /** How long a host that has released its address may still be known with it. */
  private static final Duration REMEMBERED = Duration.ofSeconds(60);

  /** A port may hold this many times the addresses that are free: four fifths of the pool. */
  private static final int SHARE = 4;

  private final AppMap<Lease> committed;
  private final Clock clock;
  private final ConcurrentMap<Long, Lease> leases = new ConcurrentHashMap<>();
  private final ConcurrentMap<Long, Lease> offers = new ConcurrentHashMap<>();

  /** Where this replica was last asked for each address, or has offered it. */
  private final ConcurrentMap<Long, ConnectPoint> ports = new ConcurrentHashMap<>();

  /**
   * @param committed leases by address, as text
   */
  Leases(AppMap<Lease> committed, Clock clock) {
    this.committed = committed;
    this.clock = clock;
    committed.onChange(
        (key, lease) -> {
          long address = Address.parse("a lease", key);
          lease.ifPresentOrElse(now -> leases.put(address, now), () -> leases.remove(address));
        });
  }

  /**
   * Selects an address for a client and reserves it briefly: the one that it has or had last, else
   * the one that it requests, else one never leased before, else one whose lease has ended.
   *
   * @param used whether a host has the address without a lease
   * @return empty if there is none
   */
  Optional<Long> offer(String client, Optional<Long> requested, Pool pool, LongPredicate used) {
    Optional<Long> known =
        leases.entrySet().stream()
            .filter(each -> each.getValue().isOf(client) && pool.contains(each.getKey()))
            .max(Comparator.comparingLong(each -> Math.abs(each.getValue().untilMillis())))
            .map(Map.Entry::getKey);
    for (Optional<Long> first : List.of(known, requested)) {
      if (first.filter(address -> offerTo(client, address, pool, used)).isPresent()) {
        return first;
      }
    }
    return search(client, pool, used, false).or(() -> search(client, pool, used, true));
  }

  private Optional<Long> search(String client, Pool pool, LongPredicate used, boolean again) {
    for (int distance = 0; distance < pool.size(); distance++) {
      long address = pool.candidate(client, distance);
      if ((again || !leases.containsKey(address)) && offerTo(client, address, pool, used)) {
        return Optional.of(address);
      }
    }
    return Optional.empty();
  }

  private boolean offerTo(String client, long address, Pool pool, LongPredicate used) {
    if (!isFor(client, address, pool, used)) {
      return false;
    }
    long now = clock.millis();
    Lease mine = new Lease(client, now + OFFERED.toMillis());
    return offers
        .merge(address, mine, (old, next) -> old.runs(now) && !old.isOf(client) ? old : next)
        .isOf(client);
  }

  private boolean isFor(String client, long address, Pool pool, LongPredicate used) {
    Lease lease = leases.get(address);
    if (lease != null && isKept(lease)) {
      return pool.contains(address) && lease.isOf(client);
    }
    boolean released = lease != null && isJustReleased(lease);
    return pool.contains(address) && (released || !used.test(address));
  }

  /** Counts an address towards the share of a port, for as long as it is offered or leased. */
  void charge(long address, ConnectPoint port, Pool pool) {
    if (pool.contains(address)) {
      ports.put(address, port);
    }
  }

  /** Returns whether a port has its share, so that the rest of the pool is for other ports. */
  boolean hasItsShare(ConnectPoint port, Pool pool) {
    long now = clock.millis();
    Set<Long> held = new HashSet<>();
    leases.forEach(
        (address, lease) -> {
          if (isKept(lease) || isJustReleased(lease)) {
            held.add(address);
          }
        });
    offers.entrySet().stream()
        .filter(it -> it.getValue().runs(now))
        .forEach(it -> held.add(it.getKey()));
    held.removeIf(address -> !pool.contains(address));
    long here = held.stream().filter(address -> port.equals(ports.get(address))).count();
    return held.size() < pool.size() && here > (long) SHARE * (pool.size() - held.size());
  }

  boolean isOfferedTo(String client, long address) {
    Lease offer = offers.get(address);
    return offer != null && offer.isOf(client) && offer.runs(clock.millis());
  }

  private boolean isJustReleased(Lease lease) {
    return lease.wasReleasedAfter(clock.millis() - REMEMBERED.toMillis());
  }

  private boolean isKept(Lease lease) {
    return lease.runs(clock.millis() - GRACE.toMillis());
  }

  /**
   * Leases an address to a client, or renews its lease.
   *
   * @param used whether a host has the address without a lease
   * @return completes with whether the client's lease is committed; fails if that is unknown
   */
  CompletableFuture<Boolean> take(String client, long address, Pool pool, LongPredicate used) {
    long now = clock.millis();
    if (!offerTo(client, address, pool, used)) {
      return CompletableFuture.completedFuture(false);
    }
    Lease lease = new Lease(client, now + pool.leaseSeconds() * 1000L);
    return commit(client, address, lease, Optional.empty())
        .whenComplete(
            (taken, error) ->
                offers.computeIfPresent(address, (a, given) -> given.isOf(client) ? null : given));
  }

  /** Ends a client's lease; the address remains the client's first choice. */
  CompletableFuture<Boolean> release(String client, long address) {
    return replace(client, address, Lease.released(client, clock.millis()));
  }

  /** Reserves an address for a while, because the client has found it in use. */
  CompletableFuture<Boolean> decline(String client, long address, Pool pool) {
    long until = clock.millis() + pool.leaseSeconds() * 1000L;
    return replace(client, address, new Lease(Lease.NOBODY, until));
  }

  private CompletableFuture<Boolean> replace(String client, long address, Lease next) {
    Lease present = leases.get(address);
    return present != null && present.isOf(client)
        ? commit(client, address, next, Optional.empty())
        : CompletableFuture.completedFuture(false);
  }

  /**
   * Commits a lease; completes with false if another client has a lease that has not ended.
   *
   * @param stale version on which an attempt was based that failed because there is a later one
   */
  private CompletableFuture<Boolean> commit(
      String client, long address, Lease next, Optional<Long> stale) {
    String key = Address.text(address);
    Optional<AppMap.Versioned<Lease>> before = committed.versioned(key);
    long version = before.map(AppMap.Versioned::version).orElse(0L);
    if (before.filter(entry -> !entry.value().isOf(client) && isKept(entry.value())).isPresent()) {
      return CompletableFuture.completedFuture(false);
    }
    if (stale.filter(known -> known == version).isPresent()) {
      // Refusing now could hit the rightful owner.
      return CompletableFuture.failedFuture(
          new IllegalStateException("this replica does not know yet which client has " + key));
    }
    return committed
        .putIf(key, next, version)
        .thenCompose(
            done ->
                done
                    ? CompletableFuture.completedFuture(true)
                    : commit(client, address, next, Optional.of(version)));
  }
}
