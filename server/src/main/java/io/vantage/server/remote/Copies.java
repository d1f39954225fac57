package io.vantage.server.remote;

import io.vantage.cluster.ReplicaId;
import io.vantage.server.remote.RemoteCalls.Announcement;
import io.vantage.server.remote.RemoteCalls.Lease;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Knows which copies of the remote apps run or stand by in the cluster, and decides when a standby
 * takes over. Only the worker of {@link RemoteApps} changes it, but any thread may read it.
 */
final class Copies {
  private static final Duration LEASE_TIME = Duration.ofSeconds(4);

  /**
   * A former standby is replaced sooner, because it merely stands by again if it is still alive.
   */
  private static final Duration STANDBY_LEASE_TIME = Duration.ofMillis(1200);

  /**
   * Each replica waits this much longer than the one before it, so that only one standby takes
   * over.
   */
  private static final Duration TURN = Duration.ofMillis(300);

  private record Announced(ReplicaId from, Announcement content, long nanos) {
    boolean isYoungerThan(Duration age) {
      return System.nanoTime() - nanos < age.toNanos();
    }
  }

  /** The running copies whose home is this replica. */
  final Map<String, Subscriber> active = new ConcurrentHashMap<>();

  final List<Subscriber> standbys = new CopyOnWriteArrayList<>();
  private final Map<ReplicaId, Announced> announcements = new ConcurrentHashMap<>();
  private final Map<String, Long> vacantSinceNanos = new HashMap<>();

  Announcement announcement() {
    return new Announcement(
        active.values().stream().map(each -> each.lease).toList(),
        standbys.stream().map(each -> each.lease.app()).toList());
  }

  void record(ReplicaId from, Announcement announcement) {
    announcements.put(from, new Announced(from, announcement, System.nanoTime()));
  }

  void expire() {
    announcements.values().removeIf(each -> !each.isYoungerThan(LEASE_TIME));
  }

  boolean isEmpty() {
    return active.isEmpty() && standbys.isEmpty() && announcements.isEmpty();
  }

  private Stream<Announcement> all() {
    return Stream.concat(
        Stream.of(announcement()), announcements.values().stream().map(Announced::content));
  }

  /** Returns the newest lease of each app. */
  Map<String, Lease> newest() {
    return all()
        .flatMap(each -> each.leases().stream())
        .collect(
            Collectors.toMap(
                Lease::app, lease -> lease, BinaryOperator.maxBy(Lease.AGE), HashMap::new));
  }

  boolean hasStandby(String app) {
    return all().anyMatch(each -> each.standbys().contains(app));
  }

  /** Returns whether no copy of an app is known to run. */
  boolean isVacant(String app) {
    return !active.containsKey(app)
        && announcements.values().stream()
            .noneMatch(each ->
                each.content.leases().stream()
                    .anyMatch(lease ->
                        lease.app().equals(app)
                            && (!lease.subscription().standby()
                                || each.isYoungerThan(STANDBY_LEASE_TIME))));
  }

  /**
   * Returns a standby of this replica that must take over now, with a lease that is newer than all
   * others.
   */
  Optional<Subscriber> promote() {
    vacantSinceNanos.keySet().removeIf(app -> !isVacant(app));
    Optional<Subscriber> next =
        standbys.stream()
            .filter(each -> isVacant(each.lease.app()) && hasItsTurn(each.lease))
            .findFirst();
    next.ifPresent(standby -> {
      Lease lease = standby.lease;
      long previous = newest().getOrDefault(lease.app(), lease).subscription().started();
      standby.lease =
          new Lease(
              lease.subscription().startedAt(Math.max(previous + 1, System.currentTimeMillis())),
              lease.home());
      standbys.remove(standby);
    });
    return next;
  }

  private boolean hasItsTurn(Lease lease) {
    long earlier =
        announcements.values().stream()
            .filter(each ->
                each.from.compareTo(lease.home()) < 0
                    && each.isYoungerThan(STANDBY_LEASE_TIME)
                    && each.content.standbys().contains(lease.app()))
            .count();
    long since = vacantSinceNanos.computeIfAbsent(lease.app(), app -> System.nanoTime());
    return System.nanoTime() - since >= earlier * TURN.toNanos();
  }
}
