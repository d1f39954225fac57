package io.vantage.seer.measurement;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Maps;
import com.google.common.collect.Table;
import io.vantage.cluster.ReplicaId;
import io.vantage.seer.placement.Load;
import io.vantage.seer.placement.Waits;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the sick replicas (ADR 60). <b>A replica is sick if a majority waits much longer for it
 * than for each other.</b> The cause does not matter. It may lack CPU time, lose packets, have a
 * slow disk, or have stopped.
 *
 * <p>A replica that is late itself finds all others late. So it accuses nobody, as in Lifeguard
 * (Dadgar, Phillips and Currey, DSN 2018), and no replica is sick if all suffer alike.
 *
 * <p>Every replica has a detector. It decides whom this replica accuses, and counts the accusations
 * in the {@link Vitals} of all replicas. Times are in milliseconds on any monotonic clock.
 * Thread-safe.
 */
public final class SicknessDetector {
  /** A sick replica is this many times as late as the others. */
  private static final double CONTRAST = 4;

  /** An accusation counts for this long, which covers the interval of an idle replica's reports. */
  public static final double VALID_MILLIS = 600;

  private record Report(Vitals vitals, double atMillis) {}

  private final Map<ReplicaId, Report> reports = new HashMap<>();

  /** The time of the latest accusation, by the accused replica and its accuser. */
  private final Table<ReplicaId, ReplicaId, Double> accusedAt = HashBasedTable.create();

  private List<ReplicaId> replicas = List.of();
  private boolean hasNews;

  /** Sets the replicas of the cluster. Reports of others are ignored. */
  public synchronized void setReplicas(List<ReplicaId> current) {
    replicas = current;
    reports.keySet().retainAll(current);
    accusedAt.clear();
  }

  /**
   * Returns the vitals of the local replica, with its accusations.
   *
   * @param own what that replica has just measured
   */
  synchronized Vitals assess(ReplicaId local, Telemetry own, double nowMillis) {
    Waits waits = new Waits(Map.of(), own.waits().jitterMillis(), own.waits().flushMillis());
    double nearestMillis = own.replicaRtts().values().stream().min(Double::compare).orElse(0.0);
    add(local, new Vitals(own.load(), waits, nearestMillis, Set.of()), nowMillis);
    Set<ReplicaId> accused = new HashSet<>();
    for (ReplicaId other : reports.keySet()) {
      if (!other.equals(local) && isAccused(other, local, own, nowMillis)) {
        accused.add(other);
      }
    }
    Vitals vitals = new Vitals(own.load(), waits, nearestMillis, accused);
    add(local, vitals, nowMillis);
    hasNews = false;
    return vitals;
  }

  /**
   * Returns whether a replica has begun or ceased to report trouble since the last {@link #assess}.
   */
  synchronized boolean hasNews() {
    return hasNews;
  }

  /** Reads the vitals of any replica, including the local one. */
  public synchronized void add(ReplicaId observer, Vitals vitals, double nowMillis) {
    if (replicas.contains(observer)) {
      Report before = reports.put(observer, new Report(vitals, nowMillis));
      hasNews |= vitals.showsTrouble() != (before != null && before.vitals.showsTrouble());
      vitals.accused().stream()
          .filter(reports::containsKey)
          .forEach(other -> accusedAt.put(other, observer, nowMillis));
    }
  }

  private boolean isAccused(ReplicaId other, ReplicaId local, Telemetry own, double nowMillis) {
    double excess = waitMillis(own, other) - Waits.NORMAL_MILLIS;
    // A short wait is better than the way to another leader, which may be on another continent.
    return excess > 0
        && excess
            > latest(other).nearestMillis()
                + CONTRAST * Math.max(majorityWaitMillis(local, own), commonJitterMillis(nowMillis))
        && couldDoBetter(own.load(), other);
  }

  /**
   * Returns how long the local replica would wait for a replica to store an entry, apart from
   * distance. The queues of an overloaded replica grow without limit, which is known before its
   * heartbeats show it.
   */
  private double waitMillis(Telemetry own, ReplicaId other) {
    if (!reports.containsKey(other) || latest(other).load().isOverloaded()) {
      return Double.POSITIVE_INFINITY;
    }
    return own.waits().lateMillis().getOrDefault(other, 0.0) + latest(other).waits().flushMillis();
  }

  /** Returns how long the local replica waits for the most punctual majority that includes it. */
  private double majorityWaitMillis(ReplicaId local, Telemetry own) {
    double[] waits = replicas.stream().mapToDouble(id -> waitMillis(own, id)).sorted().toArray();
    return Math.max(waitMillis(own, local), waits[waits.length / 2]);
  }

  /** If even the steadiest path of the cluster has jitter, any replica may be late by chance. */
  private double commonJitterMillis(double nowMillis) {
    return reports.values().stream()
        .filter(report -> nowMillis - report.atMillis <= VALID_MILLIS)
        .mapToDouble(report -> report.vitals.waits().jitterMillis())
        .min()
        .orElse(0);
  }

  /**
   * A replica may be punctual only because it does not lead. So it needs spare CPU time for all
   * work of the other replica, unless that one has clearly less CPU time, or waits for its disk.
   */
  private boolean couldDoBetter(Load own, ReplicaId other) {
    return own.hasMoreCpuThan(latest(other).load())
        || (!own.isStarved() && (hasRoomFor(own, other) || latest(other).waits().hasSlowDisk()));
  }

  /** Returns whether an accuser has the spare CPU time for all work of the accused replica. */
  public synchronized boolean hasRoomFor(ReplicaId accuser, ReplicaId accused) {
    return hasRoomFor(latest(accuser).load(), accused);
  }

  private boolean hasRoomFor(Load load, ReplicaId accused) {
    return load.spareCores() > latest(accused).load().usedCores();
  }

  private Vitals latest(ReplicaId replica) {
    return reports.get(replica).vitals;
  }

  /** Returns the replicas that a majority has lately accused, in order. */
  public synchronized Set<ReplicaId> sick(double nowMillis) {
    accusedAt.values().removeIf(at -> nowMillis - at > VALID_MILLIS);
    return new TreeSet<>(
        Maps.filterValues(accusedAt.rowMap(), accusers -> 2 * accusers.size() > replicas.size())
            .keySet());
  }

  /** Returns the replicas that accuse a replica in their latest report, in order. */
  public synchronized List<ReplicaId> accusers(ReplicaId accused) {
    return Maps.filterValues(reports, report -> report.vitals.accused().contains(accused))
        .keySet()
        .stream()
        .filter(accusedAt.row(accused)::containsKey)
        .sorted()
        .toList();
  }
}
