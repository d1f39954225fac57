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
 * exceeds both
 *
 * <ul>
 *   <li>the cost of moving there and back, as in the ski rental problem, and
 *   <li>what short-lived differences between the two replicas have lately added up to, because up
 *       to that size, this difference is likely to pass too.
 * </ul>
 *
 * <p>So a large difference moves a leader at once, a small one if it lasts, and a flapping one only
 * if the other replica is better on average. Losses and costs are in milliseconds times seconds.
 * For example, 5 ms that last for 2 s are a loss of 10.
 */
final class TransferDecider {
  private static final double INITIAL_PAUSE_MILLIS = 20;
  private static final double PAUSE_SMOOTHING = 0.2;

  /**
   * The work of a transfer besides its pause, as milliseconds that one request loses. Each switch
   * that gets a new master adds one more.
   */
  private static final double TRANSFER_WORK_MILLIS = 10;

  /** A difference that ends within this time was not worth a transfer. */
  private static final double SHORT_LIVED_MILLIS = 3_000;

  /** The time constant with which short-lived differences are forgotten. */
  private static final double MEMORY_MILLIS = 30_000;

  /**
   * A loss must exceed the short-lived ones, and the delay that transfers cause, by this factor.
   */
  private static final double SAFETY_FACTOR = 2;

  /** A larger gain may come from a stall, so it counts fully only after {@link #STALL_MILLIS}. */
  private static final double MAX_GAIN_MILLIS = 100;

  private static final double STALL_MILLIS = 1_000;
  private static final double MAX_STEP_MILLIS = 500;

  private final VantageSettings settings;
  private final Table<PartitionId, Set<ReplicaId>, Comparison> comparisons =
      HashBasedTable.create();
  private double pauseMillis = INITIAL_PAUSE_MILLIS;

  /** The history of the difference between two replicas, while one of them leads. */
  private static final class Comparison {
    private double updatedAt;

    /**
     * What the leader has lost against the other replica. It shrinks while the leader is better.
     */
    private double loss;

    /** The largest sum of a short-lived advantage, which fades over time. */
    private double fluctuation;

    /**
     * The replica that has the current advantage, and the beginning and the sum of that advantage.
     */
    private ReplicaId better;

    private double advantageSince = Double.NEGATIVE_INFINITY;
    private double advantage;

    Comparison(ReplicaId leader, double nowMillis) {
      better = leader;
      updatedAt = nowMillis;
    }

    void add(ReplicaId leader, ReplicaId other, double gainMillis, double nowMillis) {
      double seconds = Math.min(MAX_STEP_MILLIS, nowMillis - updatedAt) / 1_000;
      fluctuation *= Math.exp((updatedAt - nowMillis) / MEMORY_MILLIS);
      updatedAt = nowMillis;
      ReplicaId betterNow = gainMillis > 0 ? other : leader;
      if (!betterNow.equals(better)) {
        if (nowMillis - advantageSince < SHORT_LIVED_MILLIS) {
          fluctuation = Math.max(fluctuation, advantage);
        }
        better = betterNow;
        advantageSince = nowMillis;
        advantage = 0;
      }
      double capped = Doubles.constrainToRange(gainMillis, -MAX_GAIN_MILLIS, MAX_GAIN_MILLIS);
      advantage += Math.abs(capped) * seconds;
      loss =
          Math.max(
              0,
              loss + (nowMillis - advantageSince < STALL_MILLIS ? capped : gainMillis) * seconds);
    }

    /**
     * An advantage that ends soon after its transfer was short-lived too, however long it lasted
     * before.
     */
    void moved(ReplicaId to) {
      if (to.equals(better)) {
        advantageSince = updatedAt;
        advantage = Math.min(loss, MAX_GAIN_MILLIS * SHORT_LIVED_MILLIS / 1_000);
      }
      loss = 0;
    }
  }

  TransferDecider(VantageSettings settings) {
    this.settings = settings;
  }

  /**
   * Records a new leader, and for how many milliseconds its transfer held up commands, which may be
   * NaN.
   */
  void moved(PartitionId partition, ReplicaId to, double pause) {
    comparisons.row(partition).values().forEach(comparison -> comparison.moved(to));
    if (pause >= 0) {
      pauseMillis += PAUSE_SMOOTHING * (pause - pauseMillis);
    }
  }

  /** Decides for a partition. Must be called several times a second. */
  Decision decide(PartitionId partition, TransferCandidates candidates, double nowMillis) {
    ReplicaId leader = candidates.leader();
    Map<ReplicaId, Double> progress = new TreeMap<>();
    candidates
        .others()
        .forEach(
            (id, other) -> {
              Comparison comparison =
                  comparisons
                      .row(partition)
                      .computeIfAbsent(
                          Set.of(leader, id), pair -> new Comparison(leader, nowMillis));
              double gain = other.totalMillis() - margin(candidates, other);
              comparison.add(leader, id, gain, nowMillis);
              if (gain > 0) {
                progress.put(
                    id,
                    comparison.loss
                        / Math.max(
                            cost(candidates, other), SAFETY_FACTOR * comparison.fluctuation));
              }
            });
    if (progress.isEmpty()) {
      return new Decision.Stay(partition, reasonToStay(candidates));
    }
    ReplicaId to =
        Collections.max(
            progress.keySet(),
            Comparator.<ReplicaId>comparingDouble(id -> Math.min(1, progress.get(id)))
                .thenComparingDouble(id -> candidates.others().get(id).totalMillis()));
    TransferCandidates.Benefit other = candidates.others().get(to);
    String justification = justification(candidates, to, other);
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
        .map(
            each ->
                each.getKey()
                    + " would answer sooner, but would violate the site or tail latency settings")
        .orElse("no other replica would answer clearly sooner");
  }

  private static String justification(
      TransferCandidates candidates, ReplicaId to, TransferCandidates.Benefit other) {
    return other.settingsBonus() > 0
        ? "%s %s, and requests take %.1f ms %s there"
            .formatted(
                to,
                other.siteBonusMillis() > other.tailBonusMillis()
                    ? "is at a site with fewer leaders"
                    : "has a lower tail latency",
                Math.abs(other.meanGainMillis()),
                other.meanGainMillis() < 0 ? "longer" : "less")
        : "%s saves %.1f ms of %.1f ms per request"
            .formatted(to, other.meanGainMillis(), candidates.leaderResponseMillis());
  }

  /** Returns the part of a gain that may be an error of the prediction. */
  private double margin(TransferCandidates candidates, TransferCandidates.Benefit other) {
    return other.settingsBonus() > 0
        ? 0
        : Doubles.max(
            other.doubtMillis(),
            settings.marginMillis(),
            settings.marginShare() * candidates.leaderResponseMillis());
  }

  /**
   * Returns the cost of moving there and back. After the pause, the new leader needs about one
   * response time for its first commit and its roles. Each move holds up the requests of that whole
   * period, on average for half of it.
   */
  private double cost(TransferCandidates candidates, TransferCandidates.Benefit other) {
    Demand demand = candidates.demand();
    double heldMillis = pauseMillis + candidates.leaderResponseMillis() - other.meanGainMillis();
    return SAFETY_FACTOR * heldMillis * heldMillis / 1_000
        + (TRANSFER_WORK_MILLIS + demand.switches().size())
            / (demand.perSecond() + Demand.EXPECTED_RATE);
  }
}
