package io.vantage.seer.placement;

import com.google.common.collect.Maps;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Maintains the {@link TrackRecord}. Once a second, it adds up the response times that the strategy
 * predicts for the current leaders, and for the leaders that there would be without SEER.
 */
final class Savings {
  private static final double PERIOD_MILLIS = 1_000;

  /** A longer gap between two decisions means that another replica was the elector in between. */
  private static final double MAX_GAP_MILLIS = 20_000;

  private static final double MINUTE_MILLIS = 60_000;

  /**
   * A replica that has not reported for this long would have lost its leaderships in elections,
   * even without SEER.
   */
  private static final double LOST_MILLIS = 60_000;

  private final double staleMillis;

  /** The replica that would lead each partition if SEER had not transferred any leader. */
  private final Map<PartitionId, ReplicaId> baselineLeaders = new HashMap<>();

  private final Map<PartitionId, Double> chosenExternallyAt = new HashMap<>();
  private final Map<PartitionId, Double> requestsPerSecond = new HashMap<>();
  private double since = Double.NaN;
  private double countedAt;
  private long moves;
  private long failedMoves;

  /**
   * The total time that all requests would have taken under the leaders in {@link
   * #baselineLeaders}.
   */
  private double baselineMillis;

  private double savedMillis;
  private TrackRecord.Minutes minutes = TrackRecord.Minutes.NONE;
  private Totals atMinuteStart;

  /** The sums at the beginning of a minute. */
  private record Totals(double atMillis, double baselineMillis, double savedMillis) {}

  /**
   * Starts counting.
   *
   * @param staleMillis time after which the requests of a silent replica are assumed to enter
   *     elsewhere
   */
  Savings(double staleMillis) {
    this.staleMillis = staleMillis;
  }

  /**
   * Continues another elector's record, except for leaders that were elected or placed since.
   *
   * @param atMillis when the record was taken
   */
  void restore(TrackRecord before, double atMillis) {
    since = atMillis - before.ageMillis();
    moves = before.moves();
    failedMoves = before.failedMoves();
    baselineMillis = before.baselineMillis();
    savedMillis = before.savedMillis();
    minutes = before.minutes();
    atMinuteStart = totalsAt(countedAt);
    baselineLeaders.putAll(
        Maps.filterKeys(
            before.baselineLeaders(),
            id -> chosenExternallyAt.getOrDefault(id, Double.NEGATIVE_INFINITY) < atMillis));
  }

  /** Updates the sums. Call it after every decision. */
  void count(Situation situation, Strategy strategy, List<Observation> newest) {
    double now = situation.nowMillis();
    if (Double.isNaN(since)) {
      since = now;
      countedAt = now;
      atMinuteStart = totalsAt(now);
    }
    Map<PartitionId, ReplicaId> leaders = situation.leaders();
    leaders.forEach(baselineLeaders::putIfAbsent);
    double millis = now - countedAt;
    if (millis < PERIOD_MILLIS) {
      return;
    }
    double seconds = millis > MAX_GAP_MILLIS ? 0 : millis / 1_000;

    countedAt = now;
    List<Observation> recent =
        newest.stream().filter(each -> now - each.atMillis() < LOST_MILLIS).toList();
    baselineLeaders.keySet().retainAll(situation.partitions().keySet());
    leaders.forEach((id, leader) -> {
      double requests = requests(id, situation.partitions().get(id), recent, now);
      requestsPerSecond.put(id, requests);
      if (!situation.replicas().contains(baselineLeaders.get(id))) {
        // A drained replica would have transferred its leadership even without SEER.
        baselineLeaders.put(id, leader);
      }
      List<Candidate> candidates = strategy.candidates(id, Optional.empty());
      count(id, leader, requests * seconds, candidates, recent);
    });
    if (now - atMinuteStart.atMillis >= MINUTE_MILLIS) {
      if (baselineMillis > atMinuteStart.baselineMillis) {
        minutes =
            minutes.and(
                baselineMillis - atMinuteStart.baselineMillis,
                savedMillis - atMinuteStart.savedMillis);
      }
      atMinuteStart = totalsAt(now);
    }
  }

  private Totals totalsAt(double now) {
    return new Totals(now, baselineMillis, savedMillis);
  }

  private void count(
      PartitionId partition,
      ReplicaId leader,
      double requests,
      List<Candidate> candidates,
      List<Observation> recent) {
    ReplicaId other = baselineLeaders.get(partition);
    if (recent.stream().noneMatch(each -> each.replica().equals(other))) {
      baselineLeaders.put(partition, leader);
      return;
    }
    // The round-trip times of a dead replica keep growing, and are not real response times.
    if (isSilent(leader, recent) || isSilent(other, recent)) {
      return;
    }
    double millisWithoutSeer = Candidate.scoreOf(candidates, Optional.of(other));
    double saved = millisWithoutSeer - Candidate.scoreOf(candidates, Optional.of(leader));
    if (!Double.isNaN(saved)) {
      baselineMillis += requests * millisWithoutSeer;
      savedMillis += requests * saved;
    }
  }

  private boolean isSilent(ReplicaId replica, List<Observation> recent) {
    return recent.stream()
        .filter(each -> each.replica().equals(replica))
        .allMatch(each -> countedAt - each.atMillis() > ClusterMetrics.SILENT_MILLIS);
  }

  private double requests(
      PartitionId id, Situation.Partition partitionState, List<Observation> recent, double now) {
    double sum = 0;
    for (Observation observation : recent) {
      if (now - observation.atMillis() > staleMillis) {
        continue;
      }
      sum += observation.commitRates().getOrDefault(id, 0.0);
      for (var rate : observation.packetInRates().entrySet()) {
        sum += partitionState.switches().contains(rate.getKey()) ? rate.getValue() : 0;
      }
    }
    return sum;
  }

  /**
   * Records a completed transfer. On average, a request that arrives during the transfer waits for
   * half of {@code pauseMillis}, the time for which new commands were held back.
   */
  void moved(PartitionId partition, double pauseMillis) {
    moves++;
    if (pauseMillis > 0) {
      double delayedRequests = requestsPerSecond.getOrDefault(partition, 0.0) * pauseMillis / 1_000;
      savedMillis -= delayedRequests * pauseMillis / 2;
    }
  }

  void failed() {
    failedMoves++;
  }

  /**
   * Records a leader that an election or a user has chosen. Without SEER, that replica would stay
   * the leader.
   */
  void leaderChosenExternally(PartitionId partition, ReplicaId leader, double nowMillis) {
    baselineLeaders.put(partition, leader);
    chosenExternallyAt.put(partition, nowMillis);
  }

  Optional<ReplicaId> baselineLeader(PartitionId partition) {
    return Optional.ofNullable(baselineLeaders.get(partition));
  }

  TrackRecord record(double nowMillis) {
    double age = nowMillis - since;

    return new TrackRecord(
        age, moves, failedMoves, baselineMillis, savedMillis, minutes, baselineLeaders);
  }
}
