package io.vantage.seer.placement;

import com.google.common.collect.ImmutableMap;
import io.vantage.cluster.PartitionId;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Predicts the duration of a commit from the Raft protocol. A commit takes one round trip from the
 * source (the replica at which the request enters the cluster) to the leader, one from the leader
 * to the follower that completes the majority, and a wait for the CPU of the leader. Replicas are
 * identified by their index.
 */
final class DelayModel {
  /** A predicted wait for the CPU may be wrong by this share. */
  private static final double LOAD_ERROR = 1 / 3.0;

  /** Each measured commit corrects the {@link #processingMillis} by this much. */
  private static final double CORRECTION_MILLIS = 0.05;

  private final ClusterMetrics metrics;
  private final CpuModel cpu;

  /** The median time that commits take beyond the model, whoever leads. It decides no move. */
  private double processingMillis;

  DelayModel(ClusterMetrics metrics, CpuModel cpu) {
    this.cpu = cpu;
    this.metrics = metrics;
  }

  /**
   * The parts of a response time, in milliseconds. All are NaN until the paths are measured.
   *
   * @param switches the round trips of packet-ins
   * @param sources the round trips of commands to the leader
   * @param majority the round trip to the follower that completes the majority
   * @param load the wait for the leader's CPU
   */
  record Response(double switches, double sources, double majority, double load) {
    static final Response UNKNOWN = new Response(Double.NaN, Double.NaN, Double.NaN, Double.NaN);

    boolean isKnown() {
      return !Double.isNaN(millis());
    }

    double millis() {
      return switches + sources + majority + load;
    }

    /**
     * Returns how much of another leader's lower wait for the CPU may be an error of the two
     * predictions.
     */
    double doubt(Response other) {
      return Math.clamp(load - other.load, 0, LOAD_ERROR * (load + other.load));
    }

    /** Returns the parts by name, in display order. */
    Map<String, Double> parts() {
      return ImmutableMap.of(
          "switches", switches,
          "sources", sources,
          "majority", majority,
          "load", load);
    }
  }

  /** Predicts the duration of one commit. It is NaN until the paths are measured. */
  double commitMillis(PartitionId partition, int source, int leader) {
    double[] sources = new double[metrics.size()];
    sources[source] = 1;
    Demand one = new Demand(Set.of(), sources, new double[metrics.size()], 1, 0);
    return response(partition, one, leader, ClusterMetrics.NO_REPLICA).millis() + processingMillis;
  }

  /** Learns from a request that entered at the leader itself. */
  void learn(PartitionId partition, int leader, double delayMillis) {
    double error = delayMillis - commitMillis(partition, leader, leader);
    if (!Double.isNaN(error)) {
      processingMillis = Math.max(0, processingMillis + Math.copySign(CORRECTION_MILLIS, error));
    }
  }

  /**
   * Predicts the mean response time of a partition under a leader.
   *
   * @param downReplica a replica that is assumed to be down. Its clients then use the nearest
   *     replica.
   */
  Response response(PartitionId partition, Demand demand, int leader, int downReplica) {
    double paths = 0;
    for (int i = 0; i < metrics.size(); i++) {
      if (demand.sources()[i] > 0) {
        paths +=
            demand.sources()[i] * metrics.rtt(i == downReplica ? nearest(downReplica) : i, leader);
      }
    }
    double majority = demand.commits() * majorityMillis(leader, downReplica);
    return Double.isNaN(paths + majority)
        ? Response.UNKNOWN
        : new Response(
            demand.switchMillis()[leader], paths, majority, cpu.waitMillis(partition, leader));
  }

  private int nearest(int replica) {
    return IntStream.range(0, metrics.size())
        .filter(i -> i != replica && !metrics.isSilent(i))
        .boxed()
        .min(Comparator.comparingDouble(i -> metrics.rtt(replica, i)))
        .orElse(replica);
  }

  /** Returns the time until the leader and a healthy majority have stored an entry, or NaN. */
  private double majorityMillis(int leader, int downReplica) {
    double[] rtts = new double[metrics.size()];
    Arrays.setAll(
        rtts,
        i ->
            i != leader && (i == downReplica || metrics.isSick(i))
                ? Double.NaN
                : metrics.rtt(leader, i) + metrics.slowFlushMillis(i));
    Arrays.sort(rtts);
    return Math.max(metrics.slowFlushMillis(leader), rtts[rtts.length / 2]);
  }
}
