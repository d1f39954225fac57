package io.vantage.seer.measurement;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.RoundTrips;
import io.vantage.model.DatapathId;
import io.vantage.seer.placement.Load;
import io.vantage.seer.placement.Observation;
import io.vantage.seer.placement.Waits;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Turns the samples that a replica measures into its {@link Telemetry}. Its memory is limited by
 * the number of paths, partitions and switches.
 *
 * <p>Times are in milliseconds on any monotonic clock of this replica. Not thread-safe.
 */
final class Measurements {
  /** The load is averaged over this time. The latest sample is always included. */
  private static final double LOAD_WINDOW_MILLIS = 500;

  /** A smaller change of the CPU load is noise. */
  private static final double LOAD_NOISE = 0.2;

  private static final int MAX_LOADS = 256;
  private static final int MAX_REPORTS = 128;

  private final Map<ReplicaId, PathRtt> replicaRtts = new HashMap<>();
  private final Map<DatapathId, PathRtt> switchRtts = new HashMap<>();
  private final Deque<LoadSample> loads = new ArrayDeque<>();
  private final RequestCounters requests;
  private final Predicate<PartitionId> isLedHere;
  final SwitchReportSelector switches = new SwitchReportSelector();

  private Load load = new Load(0, 0, 0);
  private double flushMillis;
  private boolean hasSwitchChanged;
  private double reportedFlushMillis;
  private Load reportedLoad = new Load(0, 0, 0);

  private record LoadSample(double atMillis, Load load) {}

  /**
   * Creates empty measurements.
   *
   * @param requests the request counters of this replica
   * @param isLedHere selects the partitions that this replica leads. Commits of other partitions
   *     are not counted.
   */
  Measurements(RequestCounters requests, Predicate<PartitionId> isLedHere) {
    this.requests = requests;
    this.isLedHere = isLedHere;
  }

  /** Records what the heartbeats have measured, and forgets the replicas that are missing. */
  void roundTrips(double nowMillis, Map<ReplicaId, RoundTrips> byReplica) {
    replicaRtts.keySet().retainAll(byReplica.keySet());
    byReplica.forEach((peer, trips) -> {
      trips.measured().forEach(it -> replicaRtt(peer, it.endNanos() / 1e6, it.nanos() / 1e6));
      // Cap the values for a dead replica, because larger ones would be dropped as invalid.
      replicaWaiting(
          peer,
          nowMillis,
          Lists.transform(
              trips.waitingNanos(), nanos -> Math.min(Observation.MAX_MILLIS, nanos / 1e6)));
    });
  }

  /** Records the round-trip time of a heartbeat. There should be one about every 100 ms. */
  void replicaRtt(ReplicaId peer, double nowMillis, double rttMillis) {
    rtt(replicaRtts, peer, nowMillis).sample(nowMillis, rttMillis, load.isStarved());
  }

  /**
   * Records how long the unanswered heartbeats to a replica have been waiting, oldest first, so
   * that a delay is noticed before the answers arrive. The answers themselves go to {@link
   * #replicaRtt}.
   */
  void replicaWaiting(ReplicaId peer, double nowMillis, List<Double> waitingMillis) {
    rtt(replicaRtts, peer, nowMillis).waiting(nowMillis, waitingMillis);
  }

  /** Records how long this replica's disk needs for a flush. */
  void flushTime(double millis) {
    flushMillis = millis;
  }

  /** Records the round-trip time of an echo request to a switch. */
  void switchRtt(DatapathId dpid, double nowMillis, double rttMillis) {
    PathRtt path = rtt(switchRtts, dpid, nowMillis);
    path.sample(nowMillis, rttMillis, load.isStarved());
    hasSwitchChanged |= path.hasChanged();
  }

  /** Forgets a switch that has disconnected. */
  void forget(DatapathId dpid) {
    switchRtts.remove(dpid);
    requests.packetIns.forget(dpid);
  }

  /** Records a sample of the load of this replica. */
  void load(double nowMillis, Load latest) {
    // Shares of different limits cannot be averaged.
    loads.removeIf(sample -> sample.load.cores() != latest.cores());
    loads.addLast(new LoadSample(nowMillis, latest));
    while (loads.size() > MAX_LOADS
        || nowMillis - loads.getFirst().atMillis >= LOAD_WINDOW_MILLIS) {
      loads.removeFirst();
    }
    load = meanLoad();
  }

  /** Returns the mean of the samples, of which there must be one. */
  private Load meanLoad() {
    double cpu = 0;
    double ownCpu = 0;
    double memory = 0;
    for (LoadSample sample : loads) {
      cpu += sample.load.cpu() / loads.size();
      ownCpu += sample.load.ownCpu() / loads.size();
      memory += sample.load.memory() / loads.size();
    }
    Load latest = loads.getLast().load;
    return new Load(cpu, ownCpu, memory, latest.cores(), latest.cpuPool());
  }

  /**
   * Returns whether anything has happened since the last {@link #take} that could call for another
   * leader. While this replica lacks CPU time, its round trips do not count, because they mostly
   * show its own queues. So a saturated machine reports no more often than a quiet one.
   */
  boolean hasNews() {
    if (load.cores() != reportedLoad.cores()
        || load.isOverloaded() != reportedLoad.isOverloaded()
        || Math.abs(load.cpu() - reportedLoad.cpu()) > LOAD_NOISE
        || (flushMillis > Waits.NORMAL_MILLIS) != (reportedFlushMillis > Waits.NORMAL_MILLIS)) {
      return true;
    }
    return !load.isStarved()
        && (hasSwitchChanged
            || Iterables.any(replicaRtts.values(), path -> path.hasChanged() || path.isLate()));
  }

  /**
   * Returns the next telemetry message. The rates cover the time between calls. The first call only
   * starts the clock for the rates.
   */
  Telemetry take(double nowMillis) {
    reportedLoad = load;
    reportedFlushMillis = flushMillis;
    hasSwitchChanged = false;
    Map<DatapathId, Double> switchRttMillis = values(switchRtts, nowMillis);
    return new Telemetry(
        load,
        waits(),
        values(replicaRtts, nowMillis),
        requests.commands.perSecond(nowMillis),
        requests.commits.perSecond(nowMillis, isLedHere),
        switches.of(switchRttMillis, requests.packetIns.perSecond(nowMillis)),
        requests.takeReports().stream()
            .limit(MAX_REPORTS)
            .map(report -> report.swapTimeAndAge(nowMillis))
            .toList());
  }

  private Waits waits() {
    double jitter =
        replicaRtts.values().stream()
            .mapToDouble(PathRtt::jitterMillis)
            .filter(Double::isFinite)
            .min()
            .orElse(0);
    return new Waits(Maps.transformValues(replicaRtts, PathRtt::lateMillis), jitter, flushMillis);
  }

  private <K> PathRtt rtt(Map<K, PathRtt> paths, K key, double nowMillis) {
    return paths.computeIfAbsent(key, id -> new PathRtt(nowMillis));
  }

  private static <K> Map<K, Double> values(Map<K, PathRtt> paths, double nowMillis) {
    paths.values().removeIf(path -> path.isExpired(nowMillis));
    return new HashMap<>(
        Maps.filterValues(
            Maps.transformValues(paths, PathRtt::report),
            millis -> millis <= Observation.MAX_MILLIS));
  }
}
