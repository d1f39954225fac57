package io.vantage.seer.placement;

import com.google.common.collect.Maps;
import io.vantage.cluster.PartitionId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Predicts how long requests wait for the CPU of their leader. Every request counts, including a
 * packet-in that commits nothing. Replicas are identified by their index.
 *
 * <p>The CPU time that a replica uses beyond that of a follower belongs to the partitions that it
 * leads, in proportion to their requests. This gives the CPU time of one request, and the load that
 * a partition would bring to another replica. The wait then follows from the formula of an M/D/1
 * queue, in which all requests take the same time.
 */
final class CpuModel {
  /**
   * The wait on a replica whose own work needs all of its CPU time. In truth, that wait grows
   * without limit.
   */
  private static final double OVERLOAD_MILLIS = 500;

  /**
   * Another replica must keep this share of its CPU time free, because a busy leader cannot show
   * how much it really needs. To relieve such a leader, it must be that share of a whole core, so
   * that no leader moves between replicas that all have small limits.
   */
  private static final double HEADROOM = 0.15;

  /**
   * Loads are capped at this value, because the formula has no limit. A lower cap would hide that
   * the queues of a leader on a full machine keep growing.
   */
  private static final double MAX_LOAD = 0.99;

  /**
   * The limits of the estimated CPU time of a request. They keep other work, such as compiling,
   * from distorting it.
   */
  private static final double MIN_REQUEST_MILLIS = 0.5;

  private static final double MAX_REQUEST_MILLIS = 10;

  /**
   * With fewer requests a second, the load is ignored, so that a quiet cluster never moves because
   * of it.
   */
  private static final double MIN_RATE = 1;

  /** The measured load lags behind the real load, with this time constant. */
  private static final double LAG_MILLIS = 500;

  private static final double MEAN_MEMORY_MILLIS = 3_000;

  /**
   * A strategy repeats a decision until its transfer is complete. After a pause this long, it is a
   * new one.
   */
  static final double MOVING_MILLIS = 1_000;

  /** A replica's load is that of a follower once it has led nothing for this long. */
  private static final double SETTLING_MILLIS = 1_500;

  /**
   * The work that a partition or a switch causes at its leader.
   *
   * @param leader the replica that does the work now
   * @param perSecond its requests per second
   * @param cores its CPU time, in cores
   */
  record Work(int leader, double perSecond, double cores) {
    /** Returns the part of this work that has the given rate. */
    Work part(double rate) {
      return new Work(leader, rate, cores * Math.min(1, rate / perSecond));
    }
  }

  private final ClusterMetrics metrics;
  private final Map<PartitionId, Work> work = new HashMap<>();
  private final Map<Object, Double> movedAt = new HashMap<>();

  /**
   * The cores that recent moves have added to each replica or removed from it, and that are not
   * measured yet.
   */
  private final double[] movedCores;

  /** When each replica last led a partition with requests. */
  private final double[] ledAt;

  /** The cores that a replica uses when it leads nothing. */
  private double followerCores = Double.POSITIVE_INFINITY;

  /**
   * The work and the requests of all partitions, as moving averages. Their ratio is the CPU time of
   * a request, which a single measurement would get wrong by half.
   */
  private double recentCores;

  private double recentRate;
  private double nowMillis = Double.NEGATIVE_INFINITY;

  CpuModel(ClusterMetrics metrics) {
    this.metrics = metrics;
    this.movedCores = new double[metrics.size()];
    this.ledAt = new double[metrics.size()];
    Arrays.fill(ledAt, Double.NEGATIVE_INFINITY);
  }

  /** Divides the measured load among the partitions. Call it before each round of decisions. */
  void update(Situation situation, Map<PartitionId, Demand> demands) {
    double decay = Math.exp((nowMillis - situation.nowMillis()) / LAG_MILLIS);
    double meanDecay = Math.exp((nowMillis - situation.nowMillis()) / MEAN_MEMORY_MILLIS);
    recentCores *= meanDecay;
    recentRate *= meanDecay;
    nowMillis = situation.nowMillis();
    Arrays.setAll(movedCores, i -> decay * movedCores[i]);
    movedAt.values().removeIf(at -> nowMillis - at > MOVING_MILLIS);

    Map<PartitionId, Integer> leaders =
        Maps.filterValues(
            Maps.transformValues(situation.leaders(), metrics::indexOf), metrics::isKnown);
    double[] rates = new double[metrics.size()];
    leaders.forEach((id, leader) -> rates[leader] += demands.get(id).perSecond());
    Arrays.setAll(ledAt, i -> rates[i] >= MIN_RATE ? nowMillis : ledAt[i]);
    followerCores =
        leastUsedCores(i -> nowMillis - ledAt[i] > SETTLING_MILLIS)
            .orElse(Math.min(followerCores, leastUsedCores(i -> true).orElse(followerCores)));

    work.clear();
    leaders.forEach((id, leader) -> {
      double rate = demands.get(id).perSecond();
      double leading =
          Math.max(0, metrics.load(leader).usedCores() + movedCores[leader] - followerCores);
      work.put(id, new Work(leader, rate, leading * rate / rates[leader]));
      recentCores += (1 - meanDecay) * work.get(id).cores;
      recentRate += (1 - meanDecay) * rate;
    });
  }

  private OptionalDouble leastUsedCores(IntPredicate among) {
    return IntStream.range(0, metrics.size())
        .filter(i -> !metrics.isSilent(i) && among.test(i))
        .mapToDouble(i -> metrics.load(i).usedCores())
        .min();
  }

  /** Returns whether a replica needs nearly all of its CPU time for its own work. */
  boolean isOverloaded(int replica) {
    return metrics.load(replica).isOverloaded();
  }

  /** Returns the work of a partition, or empty if its leader is unknown. */
  Optional<Work> workOf(PartitionId partition) {
    return Optional.ofNullable(work.get(partition));
  }

  /** Returns how long the requests of a partition would wait for the CPU of a replica. */
  double waitMillis(PartitionId partition, int replica) {
    return workOf(partition).map(known -> waitMillis(known, known, replica)).orElse(0.0);
  }

  /**
   * Returns how long requests would wait for the CPU if a part of a partition's work were at this
   * replica.
   */
  double waitMillis(Work partition, Work part, int replica) {
    if (partition.perSecond < MIN_RATE) {
      return 0;
    }
    // Moving work between replicas that share their CPU time changes nothing.
    boolean stays =
        replica == part.leader || metrics.load(replica).sharesCpuWith(metrics.load(part.leader));
    int at = stays ? part.leader : replica;
    Load load = metrics.load(at);
    double added = (movedCores[at] + (stays ? 0 : part.cores)) / load.cores();
    double headroom =
        HEADROOM / (metrics.load(part.leader).isStarved() ? Math.min(1, load.cores()) : 1);
    if (load.ownCpu() + added > (stays ? Load.FULL : 1 - headroom)) {
      return OVERLOAD_MILLIS;
    }
    double busy = Math.clamp(load.cpu() + added, 0, MAX_LOAD);
    double requestMillis = 1_000 * recentCores / recentRate;
    // Under a limit of less than one core, the queue drains more slowly.
    double wait =
        Math.clamp(requestMillis, MIN_REQUEST_MILLIS, MAX_REQUEST_MILLIS)
            / Math.min(1, load.cores())
            * busy
            / (2 * (1 - busy));
    return Math.min(wait, OVERLOAD_MILLIS);
  }

  /**
   * Shifts work to another replica, until the measurements show the change.
   *
   * @param what the partition or the switch. Repeated calls for the same move count once.
   */
  void moving(Object what, Work moved, int to) {
    if (movedAt.put(what, nowMillis) == null) {
      movedCores[moved.leader] -= moved.cores;
      movedCores[to] += moved.cores;
    }
  }
}
