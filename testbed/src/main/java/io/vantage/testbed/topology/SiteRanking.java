package io.vantage.testbed.topology;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import com.google.common.math.LongMath;
import com.google.common.primitives.Doubles;
import com.google.common.primitives.Ints;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.apache.commons.math3.util.Combinations;

/**
 * Ranks the possible sites of the replicas by the predicted time to set up a flow. That time is the
 * round trip from a switch to its leader, plus the round trip from the leader to a majority of the
 * replicas.
 *
 * <p>As in a real cluster, each switch belongs to the partition of its nearest replica, and each
 * partition has the leader that serves it best. All switches with hosts count equally. A placement
 * is an array with the site of each replica, in ascending order.
 */
public final class SiteRanking {
  /** If there are more placements than this, a local search takes the place of trying them all. */
  private static final long MAX_EXHAUSTIVE = 100_000;

  /**
   * Limits the local search: (sites at which it starts) x (sites) x (switches with hosts) is at
   * most this.
   */
  private static final int MAX_SEARCH_EFFORT = 300_000;

  /** Predictions that round to the same multiple of this are equal. */
  private static final double TIE_MILLIS = 1e-6;

  private static final int NO_FAILURE = -1;

  private final Sites sites;
  private final int replicas;
  private final int[] sources;

  /**
   * Prepares the ranking.
   *
   * @throws IllegalArgumentException if there are fewer sites than replicas
   */
  public SiteRanking(Sites sites, int replicas) {
    checkArgument(
        replicas <= sites.size(),
        "%s replicas need a site each, but %s has only %s switches",
        replicas,
        sites.name(),
        sites.size());
    this.sites = sites;
    this.replicas = replicas;
    this.sources = sites.withHosts();
  }

  /** Returns whether {@link #best} tries every placement. Otherwise, it may miss the best one. */
  public boolean isExhaustive() {
    return LongMath.binomial(sites.size(), replicas) <= MAX_EXHAUSTIVE;
  }

  /** Returns the predicted mean response time in milliseconds. */
  public double millis(int[] placement) {
    return millis(placement, NO_FAILURE);
  }

  private double millis(int[] placement, int failed) {
    double[] majority = new double[replicas];
    Arrays.setAll(majority, leader -> majorityMillis(placement, leader, failed));
    double[][] sumsByPartitionAndLeader = new double[replicas][replicas];
    for (int source : sources) {
      int nearest = 0;
      for (int replica = 1; replica < replicas; replica++) {
        nearest =
            sites.delay(source, placement[replica]) < sites.delay(source, placement[nearest])
                ? replica
                : nearest;
      }
      for (int leader = 0; leader < replicas; leader++) {
        sumsByPartitionAndLeader[nearest][leader] +=
            2 * sites.delay(source, placement[leader]) + majority[leader];
      }
    }
    return Arrays.stream(sumsByPartitionAndLeader).mapToDouble(Doubles::min).sum() / sources.length;
  }

  /**
   * Returns the prediction after the failure of the replica that hurts most. It is infinite if no
   * majority is left.
   */
  public double millisAfterFailure(int[] placement) {
    return IntStream.range(0, replicas)
        .mapToDouble(failed -> millis(placement, failed))
        .max()
        .orElseThrow();
  }

  private double majorityMillis(int[] placement, int leader, int failed) {
    double[] roundTrips = new double[replicas];
    Arrays.setAll(
        roundTrips,
        other ->
            other == failed || leader == failed
                ? Double.POSITIVE_INFINITY
                : 2 * sites.delay(placement[leader], placement[other]));
    Arrays.sort(roundTrips);
    return roundTrips[replicas / 2];
  }

  /**
   * Returns the best placements, best first. Of equal ones, that with the lowest time after a
   * failure comes first.
   *
   * @param afterFailure whether to rank by {@link #millisAfterFailure}
   */
  public List<int[]> best(int count, boolean afterFailure) {
    Map<List<Integer>, Double> scores = new LinkedHashMap<>();
    ToDoubleFunction<int[]> score =
        placement -> {
          int[] sorted = Arrays.stream(placement).sorted().toArray();
          return scores.computeIfAbsent(
              ImmutableList.copyOf(Ints.asList(sorted)),
              key -> afterFailure ? millisAfterFailure(sorted) : millis(sorted));
        };
    if (isExhaustive()) {
      for (int[] placement : new Combinations(sites.size(), replicas)) {
        var _ = score.applyAsDouble(placement);
      }
    } else {
      improve(sites.median(replicas), score);
      int starts = Math.clamp(MAX_SEARCH_EFFORT / (sites.size() * sources.length), 1, sites.size());
      IntStream.range(0, starts)
          .forEach(start -> improve(around(start * sites.size() / starts), score));
    }
    return scores.entrySet().stream()
        .sorted(
            Comparator.<Map.Entry<List<Integer>, Double>>comparingLong(
                    each -> Math.round(each.getValue() / TIE_MILLIS))
                .thenComparingDouble(each -> millisAfterFailure(Ints.toArray(each.getKey()))))
        .limit(count)
        .map(each -> Ints.toArray(each.getKey()))
        .toList();
  }

  private int[] around(int site) {
    return IntStream.range(0, sites.size())
        .boxed()
        .sorted(Comparator.comparingDouble(other -> sites.delay(site, other)))
        .limit(replicas)
        .mapToInt(Integer::intValue)
        .toArray();
  }

  /** Replaces one site at a time, as long as that lowers the score. */
  private void improve(int[] start, ToDoubleFunction<int[]> score) {
    int[] best = start;
    double bestScore = score.applyAsDouble(best);
    double before;
    do {
      before = bestScore;
      for (int replica = 0; replica < replicas; replica++) {
        for (int site = 0; site < sites.size(); site++) {
          int[] tried = best.clone();
          tried[replica] = site;
          double triedScore = Ints.contains(best, site) ? bestScore : score.applyAsDouble(tried);
          if (triedScore < bestScore) {
            best = tried;
            bestScore = triedScore;
          }
        }
      }
    } while (bestScore < before);
  }
}
