package io.vantage.seer.placement;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides when a better leader is worth the cost of a transfer. It adds up the time that requests
 * lose under the current leader, and decides on a transfer when that loss reaches the cost of a
 * transfer. This is the break-even strategy for the ski rental problem. Whatever happens next, the
 * total cost is at most about twice that of the best decision in hindsight.
 *
 * <p>Gains below a margin are treated as noise and do not add up. An idle partition loses little
 * time, so its leader is transferred late and only for a large gain.
 */
final class TransferDecider {
  private static final double INITIAL_PAUSE_MILLIS = 50;
  private static final double PAUSE_SMOOTHING = 0.2;

  /**
   * The fixed cost of a transfer besides the pause during which new commands wait, in requests
   * times milliseconds. Each switch that gets a new master adds {@link #SWITCH_COST}.
   */
  private static final double TRANSFER_COST = 10;

  private static final double SWITCH_COST = 1;

  /**
   * Gains are capped at this value, because a larger one may come from a stall that is about to
   * end.
   */
  private static final double MAX_GAIN_MILLIS = 100;

  /** Time constant with which losses are forgotten. */
  private static final double MEMORY_MILLIS = 60_000;

  private static final double MAX_STEP_MILLIS = 1_000;

  /**
   * The minimum request rate that is assumed for {@link TransferCandidates.Benefit#settingsBonus},
   * so that the user's settings also apply to an idle partition.
   */
  private static final double MIN_RATE_FOR_SETTINGS_BONUS = 1;

  private final VantageSettings settings;
  private final Map<PartitionId, Losses> lossesByPartition = new HashMap<>();
  private double pauseMillis = INITIAL_PAUSE_MILLIS;

  /**
   * The loss from not having transferred the leader to each of the other replicas, in requests
   * times milliseconds.
   */
  private static final class Losses {
    private final Map<ReplicaId, Double> lost = new HashMap<>();
    private double at = Double.NaN;
  }

  TransferDecider(VantageSettings settings) {
    this.settings = settings;
  }

  /** Records a completed transfer. */
  void moved(PartitionId partition, double pause) {
    lossesByPartition.remove(partition);
    if (pause >= 0) {
      pauseMillis += PAUSE_SMOOTHING * (pause - pauseMillis);
    }
  }

  /** Decides for a partition. Must be called several times a second. */
  Decision decide(PartitionId partition, TransferCandidates candidates, double nowMillis) {
    Losses losses = lossesByPartition.computeIfAbsent(partition, id -> new Losses());
    accumulateLosses(losses, candidates, nowMillis);
    Optional<ReplicaId> best =
        candidates.others().entrySet().stream()
            .filter(each -> each.getValue().totalMillis() > margin(candidates, each.getValue()))
            .max(Comparator.comparingDouble(each -> each.getValue().totalMillis()))
            .map(Map.Entry::getKey);
    if (best.isEmpty()) {
      return new Decision.Stay(partition, reasonToStay(candidates));
    }
    ReplicaId to = best.get();
    TransferCandidates.Benefit other = candidates.others().get(to);
    String justification = justification(candidates, to, other);
    double share = losses.lost.get(to) / cost(candidates);
    return share < 1
        ? new Decision.Stay(
            partition,
            "%s. The loss so far is %.0f %% of the cost of a transfer"
                .formatted(justification, 100 * share))
        : new Decision.Move(
            partition, candidates.leader(), to, other.meanGainMillis(), justification);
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

  private void accumulateLosses(Losses losses, TransferCandidates candidates, double nowMillis) {
    double millis = Double.isNaN(losses.at) ? 0 : Math.min(MAX_STEP_MILLIS, nowMillis - losses.at);
    losses.at = nowMillis;
    losses.lost.keySet().retainAll(candidates.others().keySet());
    boolean settingsBonus =
        candidates.others().values().stream().anyMatch(other -> other.settingsBonus() > 0);
    double perSecond =
        Math.max(settingsBonus ? MIN_RATE_FOR_SETTINGS_BONUS : 0, candidates.demand().perSecond());
    double requests = perSecond * millis / 1_000;
    double decay = Math.exp(-millis / MEMORY_MILLIS);
    candidates
        .others()
        .forEach(
            (id, other) -> {
              double value = other.totalMillis();
              double margin = margin(candidates, other);
              double more = value > margin ? Math.min(MAX_GAIN_MILLIS, value) : value - margin;
              double before = losses.lost.getOrDefault(id, 0.0);
              // Losses decay, because measured delays may be noise. A loss caused by the user's
              // settings is not noise, so it does not decay.
              double left =
                  other.settingsBonus() > 0 && value > settings.marginMillis() ? 1 : decay;
              losses.lost.put(id, Math.max(0, left * before + more * requests));
            });
  }

  /** Returns the gain below which a transfer is not considered. */
  private double margin(TransferCandidates candidates, TransferCandidates.Benefit other) {
    return other.settingsBonus() > 0
        ? 0
        : Math.max(
            settings.marginMillis(), settings.marginShare() * candidates.leaderResponseMillis());
  }

  /**
   * Returns the cost of a transfer, in requests times milliseconds. A request that arrives during
   * the transfer waits for half of the transfer's duration on average.
   */
  private double cost(TransferCandidates candidates) {
    Demand demand = candidates.demand();
    double delayedRequests = demand.perSecond() * pauseMillis / 1_000;
    return delayedRequests * pauseMillis / 2
        + TRANSFER_COST
        + SWITCH_COST * demand.switches().size();
  }
}
