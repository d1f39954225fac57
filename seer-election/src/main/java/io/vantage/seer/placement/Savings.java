package io.vantage.seer.placement;

import com.google.common.collect.Maps;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Maintains the {@link TrackRecord}: once a second, adds up the response times that the strategy
 * expects under the current leaders and under those that would lead if SEER had not moved any.
 */
final class Savings {
  private static final double PERIOD_MILLIS = 1_000;

  /** A longer gap between two decisions means that another elector was deciding. */
  private static final double MAX_MILLIS = 20_000;

  private static final double MINUTE_MILLIS = 60_000;
  private static final double HOUR_MILLIS = 3_600_000;

  /** A replica silent for this long would have lost its partitions. */
  private static final double LOST_MILLIS = 60_000;

  private final double staleMillis;
  private final Map<PartitionId, ReplicaId> stayed = new HashMap<>();
  private final Map<PartitionId, Double> putAt = new HashMap<>();
  private final Map<PartitionId, Double> requestsPerSecond = new HashMap<>();
  private double since = Double.NaN;
  private double countedAt;
  private long moves;
  private long failedMoves;
  private double stayedMillis;
  private double savedMillis;
  private TrackRecord.Minutes minutes = TrackRecord.Minutes.NONE;
  private Mark minute;
  private Mark hour;

  /** End of the hour after one in which the moves cost more than they saved. */
  private double suspendedUntil;

  /** The sums at the beginning of a minute or an hour. */
  private record Mark(double atMillis, long moves, double stayedMillis, double savedMillis) {}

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
   * Continues another record, except for leaders that were elected or placed since then.
   *
   * @param atMillis when it was taken
   */
  void take(TrackRecord before, double atMillis) {
    since = atMillis - before.ageMillis();
    moves = before.moves();
    failedMoves = before.failedMoves();
    stayedMillis = before.stayedMillis();
    savedMillis = before.savedMillis();
    suspendedUntil = atMillis + before.restMillis();
    minutes = before.minutes();
    beginMinuteAndHour(countedAt);
    stayed.putAll(
        Maps.filterKeys(
            before.stayed(), id -> putAt.getOrDefault(id, Double.NEGATIVE_INFINITY) < atMillis));
  }

  /** Must be called at every decision. */
  void count(Situation situation, Strategy strategy, List<Observation> newest) {
    double now = situation.nowMillis();
    if (Double.isNaN(since)) {
      since = now;
      countedAt = now;
      beginMinuteAndHour(now);
    }
    Map<PartitionId, ReplicaId> leaders = situation.leaders();
    leaders.forEach(stayed::putIfAbsent);
    double millis = now - countedAt;
    if (millis < PERIOD_MILLIS) {
      return;
    }
    double seconds = millis > MAX_MILLIS ? 0 : millis / 1_000;
    if (seconds == 0) {
      hour = mark(now);
    }
    countedAt = now;
    List<Observation> heard =
        newest.stream().filter(each -> now - each.atMillis() < LOST_MILLIS).toList();
    stayed.keySet().retainAll(situation.partitions().keySet());
    leaders.forEach(
        (id, leader) -> {
          double requests = requests(id, situation.partitions().get(id), heard, now);
          requestsPerSecond.put(id, requests);
          if (!situation.replicas().contains(stayed.get(id))) {
            stayed.put(id, leader); // a drained one would have handed over
          }
          List<Candidate> candidates = strategy.candidates(id, Optional.empty());
          count(id, leader, requests * seconds, candidates, heard);
        });
    if (now - minute.atMillis >= MINUTE_MILLIS) {
      if (stayedMillis > minute.stayedMillis) {
        minutes = minutes.and(stayedMillis - minute.stayedMillis, savedMillis - minute.savedMillis);
      }
      minute = mark(now);
    }
    if (now - hour.atMillis >= HOUR_MILLIS) {
      // An hour that began during a rest tells nothing.
      if (hour.atMillis >= suspendedUntil && moves > hour.moves && savedMillis < hour.savedMillis) {
        suspendedUntil = now + HOUR_MILLIS;
      }
      hour = mark(now);
    }
  }

  /** Returns whether this is the hour after one in which the moves cost more than they saved. */
  boolean isSuspendedAt(double nowMillis) {
    return nowMillis < suspendedUntil;
  }

  private void beginMinuteAndHour(double now) {
    minute = mark(now);
    hour = minute;
  }

  private Mark mark(double now) {
    return new Mark(now, moves, stayedMillis, savedMillis);
  }

  private void count(
      PartitionId partition,
      ReplicaId leader,
      double requests,
      List<Candidate> candidates,
      List<Observation> heard) {
    ReplicaId other = stayed.get(partition);
    if (heard.stream().noneMatch(each -> each.replica().equals(other))) {
      stayed.put(partition, leader);
      return;
    }
    // The answers of a dead replica are overdue for ever longer, which is no response time.
    if (isSilent(leader, heard) || isSilent(other, heard)) {
      return;
    }
    double there = Candidate.scoreOf(candidates, Optional.of(other));
    double saved = there - Candidate.scoreOf(candidates, Optional.of(leader));
    if (!Double.isNaN(saved)) {
      stayedMillis += requests * there;
      savedMillis += requests * saved;
    }
  }

  private boolean isSilent(ReplicaId replica, List<Observation> heard) {
    return heard.stream()
        .filter(each -> each.replica().equals(replica))
        .allMatch(each -> countedAt - each.atMillis() > ClusterMetrics.SILENT_MILLIS);
  }

  private double requests(
      PartitionId id, Situation.Partition led, List<Observation> heard, double now) {
    double sum = 0;
    for (Observation observation : heard) {
      if (now - observation.atMillis() > staleMillis) {
        continue;
      }
      sum += observation.commitRates().getOrDefault(id, 0.0);
      for (var rate : observation.packetInRates().entrySet()) {
        sum += led.switches().contains(rate.getKey()) ? rate.getValue() : 0;
      }
    }
    return sum;
  }

  /** Records a completed move. On average, a request that is held waits for half the pause. */
  void moved(PartitionId partition, double pauseMillis) {
    moves++;
    if (pauseMillis > 0) {
      double held = requestsPerSecond.getOrDefault(partition, 0.0) * pauseMillis / 1_000;
      savedMillis -= held * pauseMillis / 2;
    }
  }

  void failed() {
    failedMoves++;
  }

  /** Records a leader chosen by an election or a person: without SEER, it would have stayed. */
  void put(PartitionId partition, ReplicaId leader, double nowMillis) {
    stayed.put(partition, leader);
    putAt.put(partition, nowMillis);
  }

  Optional<ReplicaId> stayed(PartitionId partition) {
    return Optional.ofNullable(stayed.get(partition));
  }

  TrackRecord record(double nowMillis) {
    double age = nowMillis - since;
    double suspended = Math.max(0, suspendedUntil - nowMillis);
    return new TrackRecord(
        age, moves, failedMoves, stayedMillis, savedMillis, suspended, minutes, stayed);
  }
}
