package io.vantage.seer.measurement;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Maps;
import com.google.common.collect.Table;
import io.vantage.cluster.ReplicaId;
import io.vantage.seer.placement.Load;
import io.vantage.seer.placement.Waits;
import java.util.HashMap;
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
 * <p>Every replica has a detector, which reads the telemetry of all replicas. Times are in
 * milliseconds on any monotonic clock. Not thread-safe.
 */
public final class SicknessDetector {
  /** A sick replica is this many times as late as the others. */
  private static final double CONTRAST = 4;

  /** An accusation counts for this long, which covers the interval of an idle replica's reports. */
  public static final double VALID_MILLIS = 600;

  private record Report(Telemetry telemetry, double atMillis) {}

  private final Map<ReplicaId, Report> reports = new HashMap<>();

  /** The time of the latest accusation, by the accused replica and its accuser. */
  private final Table<ReplicaId, ReplicaId, Double> accusedAt = HashBasedTable.create();

  private List<ReplicaId> replicas = List.of();

  /** Sets the replicas of the cluster. Reports of others are ignored. */
  public void setReplicas(List<ReplicaId> current) {
    replicas = current;
    reports.keySet().retainAll(current);
    accusedAt.clear();
  }

  /** Reads a telemetry message, and returns whether its sender accuses any replica. */
  public boolean add(ReplicaId observer, Telemetry telemetry, double nowMillis) {
    if (!replicas.contains(observer)) {
      return false;
    }
    reports.put(observer, new Report(telemetry, nowMillis));
    boolean accuses = false;
    for (ReplicaId other : reports.keySet()) {
      if (!other.equals(observer) && isAccused(other, observer, nowMillis)) {
        accusedAt.put(other, observer, nowMillis);
        accuses = true;
      }
    }
    return accuses;
  }

  private boolean isAccused(ReplicaId other, ReplicaId observer, double nowMillis) {
    double excess = waitMillis(observer, other) - Waits.NORMAL_MILLIS;
    return excess > 0
        && excess
            > detourMillis(other)
                + CONTRAST * Math.max(majorityWaitMillis(observer), commonJitterMillis(nowMillis))
        && couldDoBetter(observer, other);
  }

  /**
   * Returns how long an observer would wait for a replica to store an entry, apart from distance.
   * The queues of an overloaded replica grow without limit, which is known before its responses
   * show it.
   */
  private double waitMillis(ReplicaId observer, ReplicaId other) {
    if (!reports.containsKey(other) || latest(other).load().isOverloaded()) {
      return Double.POSITIVE_INFINITY;
    }
    return latest(observer).waits().lateMillis().getOrDefault(other, 0.0)
        + latest(other).waits().flushMillis();
  }

  /** Returns how long an observer waits for the most punctual majority that includes itself. */
  private double majorityWaitMillis(ReplicaId observer) {
    double[] waits =
        replicas.stream().mapToDouble(id -> waitMillis(observer, id)).sorted().toArray();
    return Math.max(waitMillis(observer, observer), waits[waits.length / 2]);
  }

  /** If even the steadiest path of the cluster has jitter, any replica may be late by chance. */
  private double commonJitterMillis(double nowMillis) {
    return reports.values().stream()
        .filter(report -> nowMillis - report.atMillis <= VALID_MILLIS)
        .mapToDouble(report -> report.telemetry.waits().jitterMillis())
        .min()
        .orElse(0);
  }

  /** A short wait is better than the way to another leader, which may be on another continent. */
  private double detourMillis(ReplicaId replica) {
    return latest(replica).replicaRtts().values().stream().min(Double::compare).orElse(0.0);
  }

  /**
   * An observer may be punctual only because it does not lead. So it needs spare CPU time for all
   * work of the other replica, unless that one has clearly less CPU time, or waits for its disk.
   */
  private boolean couldDoBetter(ReplicaId observer, ReplicaId other) {
    Load own = latest(observer).load();
    return own.hasMoreCpuThan(latest(other).load())
        || (!own.isStarved()
            && (hasRoomFor(observer, other) || latest(other).waits().hasSlowDisk()));
  }

  /** Returns whether an accuser has the spare CPU time for all work of the accused replica. */
  public boolean hasRoomFor(ReplicaId accuser, ReplicaId accused) {
    return latest(accuser).load().spareCores() > latest(accused).load().usedCores();
  }

  private Telemetry latest(ReplicaId replica) {
    return reports.get(replica).telemetry;
  }

  /** Returns the replicas that a majority has lately accused, in order. */
  public Set<ReplicaId> sick(double nowMillis) {
    accusedAt.values().removeIf(at -> nowMillis - at > VALID_MILLIS);
    return new TreeSet<>(
        Maps.filterValues(accusedAt.rowMap(), accusers -> 2 * accusers.size() > replicas.size())
            .keySet());
  }

  /** Returns the replicas that accuse a replica in their latest report, in order. */
  public List<ReplicaId> accusers(ReplicaId accused) {
    return Maps.filterEntries(
            accusedAt.row(accused), each -> each.getValue() >= reports.get(each.getKey()).atMillis)
        .keySet()
        .stream()
        .sorted()
        .toList();
  }
}
