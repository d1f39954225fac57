package io.vantage.seer.placement;

import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Keeps the 99th percentile of the response time within a bound that the user has set, if any
 * leader can achieve that. It assumes that all requests on the same path take the same time.
 */
final class TailBound {
  private static final double PERCENTILE = 0.99;
  private static final double STRICT_BOUND_FACTOR = 0.95;

  /** For a strict check, the share of requests above the bound is reduced by this factor. */
  private static final double STRICT_SHARE_FACTOR = 0.25;

  /** The penalty for exceeding the bound. It outweighs any difference in the mean response time. */
  private static final double PENALTY_MILLIS = 1_000;

  /** If no leader meets the bound, differences below this share of the bound are noise. */
  private static final double NOISE_SHARE = 0.1;

  /** Each millisecond above the bound counts as this many milliseconds of the mean. */
  private static final double WEIGHT = 10;

  private final VantageSettings settings;
  private final ClusterMetrics metrics;
  private final DelayModel model;

  /** The requests that take the same path. */
  private record Path(double millis, double perSecond) {}

  TailBound(VantageSettings settings, ClusterMetrics metrics, DelayModel model) {
    this.settings = settings;
    this.metrics = metrics;
    this.model = model;
  }

  /**
   * Returns the penalty for exceeding the bound under a leader, in milliseconds per request.
   *
   * @param strict whether the leader must be clearly within the bound. This keeps leadership from
   *     oscillating between two replicas near the bound.
   */
  double excess(PartitionId partition, Demand demand, int leader, boolean strict) {
    if (settings.tailMillis() == Double.POSITIVE_INFINITY) {
      return 0;
    }
    double bound = settings.tailMillis() * (strict ? STRICT_BOUND_FACTOR : 1);
    double over = tailLatency(partition, demand, leader, strict) - bound;
    return over > 0 ? PENALTY_MILLIS + WEIGHT * over : 0;
  }

  /**
   * Returns how much lower another leader's penalty is. If both exceed the bound, a small
   * difference counts as noise.
   */
  double penaltyReduction(double excess, double other) {
    double reduction = excess - other;
    boolean noise = Math.abs(reduction) < WEIGHT * NOISE_SHARE * settings.tailMillis();
    return excess > 0 && other > 0 && noise ? 0 : reduction;
  }

  private double tailLatency(PartitionId partition, Demand demand, int leader, boolean strict) {
    List<Path> paths = new ArrayList<>();
    for (int source = 0; source < metrics.size(); source++) {
      double rate = metrics.commandRate(source, partition);
      double millis = model.commitMillis(partition, source, leader);
      if (!Double.isNaN(millis)) {
        paths.add(new Path(millis, rate));
      }
    }
    for (DatapathId dpid : demand.switches()) {
      paths.add(new Path(metrics.pathRtt(leader, dpid), metrics.packetInRate(dpid)));
    }
    double share = (1 - PERCENTILE) * (strict ? STRICT_SHARE_FACTOR : 1);
    double slower = share * paths.stream().mapToDouble(Path::perSecond).sum();
    paths.sort(Comparator.comparingDouble(Path::millis).reversed());
    for (Path path : paths) {
      slower -= path.perSecond;
      if (slower < 0) {
        return path.millis;
      }
    }
    return 0;
  }
}
