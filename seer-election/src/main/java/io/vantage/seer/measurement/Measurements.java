package io.vantage.seer.measurement;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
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
import java.util.function.ToDoubleFunction;

/**
 * Turns the samples that a replica measures into its {@link Telemetry}. Its memory is limited by
 * the number of paths, partitions and switches.
 *
 * <p>Times are in milliseconds on any monotonic clock of this replica. Not thread-safe.
 */
final class Measurements {
  /** The load is averaged over this time. The latest sample is always included. */
  private static final double LOAD_WINDOW_MILLIS = 500;

  private static final int MAX_LOADS = 256;
  private static final int MAX_REPORTS = 128;

  private final Map<ReplicaId, PathRtt> replicaRtts = new HashMap<>();
  private final Map<DatapathId, PathRtt> switchRtts = new HashMap<>();
  private final Deque<LoadSample> loads = new ArrayDeque<>();
  private final RequestCounters requests;
  private final Predicate<PartitionId> isLedHere;
  final SwitchReportSelector switches = new SwitchReportSelector();

  private boolean isStarved;
  private double flushMillis;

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

  /**
   * Records the round-trip time of a ping to a replica. Pings should be sent about every 100 ms.
   */
  void replicaRtt(ReplicaId peer, double nowMillis, double rttMillis) {
    rtt(replicaRtts, peer, nowMillis).sample(nowMillis, rttMillis, isStarved);
  }

  /**
   * Records how long the unanswered pings to a replica have been waiting, oldest first, so that a
   * delay is noticed before the answers arrive. The answers themselves go to {@link #replicaRtt}.
   */
  void replicaWaiting(ReplicaId peer, double nowMillis, List<Double> waitingMillis) {
    rtt(replicaRtts, peer, nowMillis).waiting(nowMillis, waitingMillis);
  }

  /** Records how long this replica's disk needs for a flush. */
  void flushTime(double millis) {
    flushMillis = millis;
  }

  /** Returns whether a replica has begun to answer late, so that more pings should follow soon. */
  boolean isAnyReplicaFaltering() {
    return Iterables.any(replicaRtts.values(), PathRtt::isFaltering);
  }

  /** Records the round-trip time of an echo request to a switch. */
  void switchRtt(DatapathId dpid, double nowMillis, double rttMillis) {
    rtt(switchRtts, dpid, nowMillis).sample(nowMillis, rttMillis, isStarved);
  }

  /** Forgets a switch that has disconnected. */
  void forget(DatapathId dpid) {
    switchRtts.remove(dpid);
    requests.packetIns.forget(dpid);
  }

  /** Forgets the round-trip times to all replicas except these. */
  void retain(List<ReplicaId> peers) {
    replicaRtts.keySet().retainAll(peers);
  }

  /** Records a sample of the load of this replica. */
  void load(double nowMillis, Load load) {
    // Shares of different limits cannot be averaged.
    loads.removeIf(sample -> sample.load.cores() != load.cores());
    loads.addLast(new LoadSample(nowMillis, load));
    while (loads.size() > MAX_LOADS
        || nowMillis - loads.getFirst().atMillis >= LOAD_WINDOW_MILLIS) {
      loads.removeFirst();
    }
    isStarved = load().isStarved();
  }

  /** Returns the mean load, or 0 if there are no samples. */
  Load load() {
    Load latest = loads.isEmpty() ? new Load(0, 0, 0) : loads.getLast().load;
    return new Load(
        mean(Load::cpu), mean(Load::ownCpu), mean(Load::memory), latest.cores(), latest.cpuPool());
  }

  private double mean(ToDoubleFunction<Load> share) {
    return loads.stream().map(LoadSample::load).mapToDouble(share).average().orElse(0);
  }

  /**
   * Returns the next telemetry message. Call it about every 100 ms, because the rates cover the
   * time between calls. The first call only starts the clock for the rates.
   */
  Telemetry take(double nowMillis) {
    Load load = load();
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
            Maps.transformValues(paths, PathRtt::millis),
            millis -> millis <= Observation.MAX_MILLIS));
  }
}
