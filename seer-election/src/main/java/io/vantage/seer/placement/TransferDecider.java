package io.vantage.seer.placement;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import com.google.common.primitives.Doubles;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides when a better leader is worth a transfer (ADR 31). For each other replica, it adds up the
 * time that requests lose because that replica does not lead. The leader moves when this loss
 * exceeds the cost of moving there and back, as in the ski rental problem, and the other replica's
 * {@link Advantage} is likely to last.
 *
 * <p>So a large difference moves a leader at once, a small one if it lasts, and a flapping one only
 * if the other replica is better on average. Losses and costs are in milliseconds times seconds.
 * For example, 5 ms that last for 2 s are a loss of 10.
 */
final class TransferDecider {
  /** The time that an election takes besides its round trips, mostly for flushes. */
  private static final double ELECTION_MILLIS = 20;

  /**
   * The work of a transfer besides its pause, as milliseconds that one request loses. Each switch
   * that gets a new master adds one more.
   */
  private static final double TRANSFER_WORK_MILLIS = 10;

  private final VantageSettings settings;
  private final Table<PartitionId, Set<ReplicaId>, Advantage> advantages = HashBasedTable.create();

  TransferDecider(VantageSettings settings) {
    this.settings = settings;
  }

  /** Records a new leader. */
  void moved(PartitionId partition, ReplicaId to) {
    advantages.row(partition).values().forEach(advantage -> advantage.moved(to));
  }

  /** Decides for a partition. Must be called several times a second. */
  Decision decide(PartitionId partition, TransferCandidates candidates, double nowMillis) {
    ReplicaId leader = candidates.leader();
    Map<ReplicaId, Double> progress = new TreeMap<>();
    candidates
        .others()
        .forEach((id, other) -> {
          double gain = other.totalMillis() - margin(candidates, other);
          Advantage advantage =
              advantages
                  .row(partition)
                  .computeIfAbsent(
                      Set.of(leader, id), pair -> new Advantage(leader, gain, nowMillis));
          advantage.add(leader, id, gain, nowMillis);
          if (gain > 0) {
            progress.put(
                id,
                advantage.isLikelyToLast()
                    ? Math.min(1, advantage.loss() / cost(candidates, other))
                    : 0);
          }
        });
    if (progress.isEmpty()) {
      return new Decision.Stay(partition, reasonToStay(candidates));
    }
    ReplicaId to =
        Collections.max(
            progress.keySet(),
            Comparator.<ReplicaId>comparingDouble(progress::get)
                .thenComparingDouble(id -> candidates.others().get(id).totalMillis()));
    TransferCandidates.Benefit other = candidates.others().get(to);
    String justification = justification(candidates, to, other);
    if (progress.get(to) == 0) {
      return new Decision.Stay(partition, justification + ", but that may soon be over");
    }
    return progress.get(to) < 1
        ? new Decision.Stay(
            partition,
            "%s. The loss so far is %.0f %% of what justifies a transfer"
                .formatted(justification, 100 * progress.get(to)))
        : new Decision.Move(partition, leader, to, other.meanGainMillis(), justification);
  }

  private String reasonToStay(TransferCandidates candidates) {
    return candidates.others().entrySet().stream()
        .filter(each -> each.getValue().meanGainMillis() > margin(candidates, each.getValue()))
        .findFirst()
        .map(each ->
            each.getKey()
                + " would answer sooner, but would gather too many leaders or exceed the tail latency")
        .orElse("no other replica would answer clearly sooner");
  }

  private static String justification(
      TransferCandidates candidates, ReplicaId to, TransferCandidates.Benefit other) {
    return other.settingsBonus() > Math.max(0, other.meanGainMillis())
        ? "%s %s, and requests take %.1f ms %s there"
            .formatted(
                to,
                other.siteBonusMillis() > other.tailBonusMillis()
                    ? "spreads the leaders more evenly"
                    : "has a lower tail latency",
                Math.abs(other.meanGainMillis()),
                other.meanGainMillis() < 0 ? "longer" : "less")
        : "%s saves %.1f ms of %.1f ms per request"
            .formatted(to, other.meanGainMillis(), candidates.leaderResponseMillis());
  }

  /** Returns the part of a gain that may be an error of the prediction. */
  private double margin(TransferCandidates candidates, TransferCandidates.Benefit other) {
    return other.settingsBonus() > 0
        ? Math.min(other.doubtMillis(), Math.max(0, other.meanGainMillis()))
        : Doubles.max(
            other.doubtMillis(),
            settings.marginMillis(),
            settings.marginShare() * candidates.leaderResponseMillis());
  }

  /**
   * Returns the cost of moving there and back. After the election, the new leader needs about one
   * response time for its first commit and its roles. Each move holds up the requests of that whole
   * period, on average for half of it.
   */
  private double cost(TransferCandidates candidates, TransferCandidates.Benefit other) {
    Demand demand = candidates.demand();
    double heldMillis =
        ELECTION_MILLIS + candidates.leaderResponseMillis() - other.meanGainMillis();
    return Advantage.SAFETY_FACTOR * heldMillis * heldMillis / 1_000
        + (TRANSFER_WORK_MILLIS + demand.switches().size())
            / (demand.perSecond() + Demand.EXPECTED_RATE);
  }
}
