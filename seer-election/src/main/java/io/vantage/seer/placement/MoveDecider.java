package io.vantage.seer.placement;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides when a better leader is worth the cost of a transfer. It adds up the time that requests
 * lose under the current leader, and moves when that loss reaches the cost of a transfer. This is
 * the break-even strategy for the ski rental problem. Whatever happens next, the total cost is at
 * most about twice that of the best decision in hindsight.
 *
 * <p>Gains below a margin are treated as noise and do not add up. An idle partition loses little
 * time, so its leader moves late and only for a large gain.
 */
final class MoveDecider {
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
   * The minimum request rate that is assumed for {@link MoveOptions.Benefit#settingsBonus}, so that
   * the user's settings also apply to an idle partition.
   */
  private static final double MIN_RATE_FOR_SETTINGS_BONUS = 1;

  private final VantageSettings settings;
  private final Map<PartitionId, Losses> lossesByPartition = new HashMap<>();
  private double pauseMillis = INITIAL_PAUSE_MILLIS;

  /**
   * The loss from not having moved to each of the other replicas, in requests times milliseconds.
   */
  private static final class Losses {
    private final Map<ReplicaId, Double> lost = new HashMap<>();
    private double at = Double.NaN;
  }

  MoveDecider(VantageSettings settings) {
    this.settings = settings;
  }

  /** Records a completed move. */
  void moved(PartitionId partition, double pause) {
    lossesByPartition.remove(partition);
    if (pause >= 0) {
      pauseMillis += PAUSE_SMOOTHING * (pause - pauseMillis);
    }
  }

  /** Decides for a partition. Must be called several times a second. */
  Decision decide(PartitionId partition, MoveOptions options, double nowMillis) {
    Losses losses = lossesByPartition.computeIfAbsent(partition, id -> new Losses());
    accumulateLosses(losses, options, nowMillis);
    Optional<ReplicaId> best =
        options.others().entrySet().stream()
            .filter(each -> each.getValue().value() > margin(options, each.getValue()))
            .max(Comparator.comparingDouble(each -> each.getValue().value()))
            .map(Map.Entry::getKey);
    if (best.isEmpty()) {
      return new Decision.Stay(partition, reasonToStay(options));
    }
    ReplicaId to = best.get();
    MoveOptions.Benefit other = options.others().get(to);
    String justification = justification(options, to, other);
    double share = losses.lost.get(to) / cost(options);
    return share < 1
        ? new Decision.Stay(
            partition,
            "%s; the loss so far is %.0f %% of the cost of a transfer"
                .formatted(justification, 100 * share))
        : new Decision.Move(partition, options.leader(), to, other.gain(), justification);
  }

  private String reasonToStay(MoveOptions options) {
    return options.others().entrySet().stream()
        .filter(each -> each.getValue().gain() > margin(options, each.getValue()))
        .findFirst()
        .map(
            each ->
                each.getKey()
                    + " would answer sooner, but would violate the site or tail latency settings")
        .orElse("no other replica would answer clearly sooner");
  }

  private static String justification(
      MoveOptions options, ReplicaId to, MoveOptions.Benefit other) {
    return other.settingsBonus() > 0
        ? "%s %s, and requests take %.1f ms %s there"
            .formatted(
                to,
                other.spread() > other.tail()
                    ? "is at a site with fewer leaders"
                    : "has a lower tail latency",
                Math.abs(other.gain()),
                other.gain() < 0 ? "longer" : "less")
        : "%s saves %.1f ms of %.1f ms per request"
            .formatted(to, other.gain(), options.leaderResponseMillis());
  }

  private void accumulateLosses(Losses losses, MoveOptions options, double nowMillis) {
    double millis = Double.isNaN(losses.at) ? 0 : Math.min(MAX_STEP_MILLIS, nowMillis - losses.at);
    losses.at = nowMillis;
    losses.lost.keySet().retainAll(options.others().keySet());
    boolean settingsBonus =
        options.others().values().stream().anyMatch(other -> other.settingsBonus() > 0);
    double perSecond =
        Math.max(settingsBonus ? MIN_RATE_FOR_SETTINGS_BONUS : 0, options.demand().perSecond());
    double requests = perSecond * millis / 1_000;
    double decay = Math.exp(-millis / MEMORY_MILLIS);
    options
        .others()
        .forEach(
            (id, other) -> {
              double value = other.value();
              double margin = margin(options, other);
              double more = value > margin ? Math.min(MAX_GAIN_MILLIS, value) : value - margin;
              double before = losses.lost.getOrDefault(id, 0.0);
              // A loss caused by the user's settings does not decay. Only measured delays may be
              // noise.
              double left =
                  other.settingsBonus() > 0 && value > settings.marginMillis() ? 1 : decay;
              losses.lost.put(id, Math.max(0, left * before + more * requests));
            });
  }

  /** Returns the gain below which a move is not considered. */
  private double margin(MoveOptions options, MoveOptions.Benefit other) {
    return other.settingsBonus() > 0
        ? 0
        : Math.max(
            settings.marginMillis(), settings.marginShare() * options.leaderResponseMillis());
  }

  /**
   * Returns the cost of a transfer, in requests times milliseconds. A request that arrives during
   * the transfer waits for half the pause on average.
   */
  private double cost(MoveOptions options) {
    Demand demand = options.demand();
    double delayedRequests = demand.perSecond() * pauseMillis / 1_000;
    return delayedRequests * pauseMillis / 2
        + TRANSFER_COST
        + SWITCH_COST * demand.switches().size();
  }
}
