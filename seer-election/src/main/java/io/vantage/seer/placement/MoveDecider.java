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
 * the ski rental rule: whatever happens next, moving costs at most about as much as staying would
 * have.
 *
 * <p>Noise does not accumulate, and an idle partition moves late and only for a large gain.
 */
final class MoveDecider {
  private static final double PAUSE_MILLIS = 50;
  private static final double PAUSE_SMOOTHING = 0.2;

  /**
   * The fixed cost of a transfer besides its pause, in requests times milliseconds. Each switch
   * that gets a new master adds {@link #SWITCH_COST}.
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
   * The minimum request rate that is assumed for {@link MoveOptions.Other#merit}, so that the
   * user's settings also apply to an idle partition.
   */
  private static final double MERIT_PER_SECOND = 1;

  private final VantageSettings settings;
  private final Map<PartitionId, Balance> balances = new HashMap<>();
  private double pauseMillis = PAUSE_MILLIS;

  /**
   * The loss from not having moved to each of the other replicas, in requests times milliseconds.
   */
  private static final class Balance {
    private final Map<ReplicaId, Double> lost = new HashMap<>();
    private double at = Double.NaN;
  }

  MoveDecider(VantageSettings settings) {
    this.settings = settings;
  }

  /** Records a completed move. */
  void moved(PartitionId partition, double pause) {
    balances.remove(partition);
    if (pause >= 0) {
      pauseMillis += PAUSE_SMOOTHING * (pause - pauseMillis);
    }
  }

  /** Decides for a partition. Must be called several times a second. */
  Decision decide(PartitionId partition, MoveOptions options, double nowMillis) {
    Balance balance = balances.computeIfAbsent(partition, id -> new Balance());
    add(balance, options, nowMillis);
    Optional<ReplicaId> best =
        options.others().entrySet().stream()
            .filter(each -> each.getValue().value() > margin(options, each.getValue()))
            .max(Comparator.comparingDouble(each -> each.getValue().value()))
            .map(Map.Entry::getKey);
    if (best.isEmpty()) {
      return new Decision.Stay(partition, reasonToStay(options));
    }
    ReplicaId to = best.get();
    MoveOptions.Other other = options.others().get(to);
    String justification = justification(options, to, other);
    double share = balance.lost.get(to) / cost(options);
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

  private static String justification(MoveOptions options, ReplicaId to, MoveOptions.Other other) {
    return other.merit() > 0
        ? "%s %s, and requests take %.1f ms %s there"
            .formatted(
                to,
                other.spread() > other.tail()
                    ? "is at a site with fewer leaders"
                    : "has a lower tail latency",
                Math.abs(other.gain()),
                other.gain() < 0 ? "longer" : "less")
        : "%s saves %.1f ms of %.1f ms per request"
            .formatted(to, other.gain(), options.leadMillis());
  }

  private void add(Balance balance, MoveOptions options, double nowMillis) {
    double millis =
        Double.isNaN(balance.at) ? 0 : Math.min(MAX_STEP_MILLIS, nowMillis - balance.at);
    balance.at = nowMillis;
    balance.lost.keySet().retainAll(options.others().keySet());
    boolean merit = options.others().values().stream().anyMatch(other -> other.merit() > 0);
    double perSecond = Math.max(merit ? MERIT_PER_SECOND : 0, options.demand().perSecond());
    double requests = perSecond * millis / 1_000;
    double kept = Math.exp(-millis / MEMORY_MILLIS);
    options
        .others()
        .forEach(
            (id, other) -> {
              double value = other.value();
              double margin = margin(options, other);
              double more = value > margin ? Math.min(MAX_GAIN_MILLIS, value) : value - margin;
              double before = balance.lost.getOrDefault(id, 0.0);
              // A loss caused by the user's settings does not decay. Only measured delays may be
              // noise.
              double left = other.merit() > 0 && value > settings.marginMillis() ? 1 : kept;
              balance.lost.put(id, Math.max(0, left * before + more * requests));
            });
  }

  /** Returns the gain below which a move is not considered. */
  private double margin(MoveOptions options, MoveOptions.Other other) {
    return other.merit() > 0
        ? 0
        : Math.max(settings.marginMillis(), settings.marginShare() * options.leadMillis());
  }

  /**
   * Returns the cost of a transfer, in requests times milliseconds. Each request held waits for
   * half the pause.
   */
  private double cost(MoveOptions options) {
    Demand demand = options.demand();
    double held = demand.perSecond() * pauseMillis / 1_000;
    return held * pauseMillis / 2 + TRANSFER_COST + SWITCH_COST * demand.switches().size();
  }
}
