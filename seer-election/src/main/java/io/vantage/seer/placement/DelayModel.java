package io.vantage.seer.placement;

import com.google.common.collect.ImmutableMap;
import com.google.common.primitives.Doubles;
import io.vantage.cluster.PartitionId;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Predicts the duration of a commit from the Raft protocol. A commit takes one round trip from the
 * source (the replica at which the request enters the cluster) to the leader, one from the leader
 * to the follower that completes the majority, and a wait for the CPU on each of these replicas.
 *
 * <p>From measured delays, the model learns which leaders are slow for no visible reason. Replicas
 * are identified by their index.
 */
final class DelayModel {
  /** The CPU time of a command on a replica that does not lead. */
  private static final double SERVICE_MILLIS = 0.03;

  private static final double MAX_LOAD = 0.9;

  /** A predicted wait for the CPU may be wrong by this share. */
  private static final double LOAD_ERROR = 1 / 3.0;

  /** Unexplained delay that is normal even for a healthy leader. */
  private static final double NORMAL_UNEXPLAINED_MILLIS = 10;

  /**
   * The time constant with which a candidate's unexplained delay is forgotten, so that it gets
   * another chance.
   */
  private static final double CANDIDATE_MEMORY_MILLIS = 15 * 60_000;

  /**
   * The time constant with which the delays of earlier leaders are forgotten when a leader is
   * compared with them.
   */
  private static final double COMPARED_MEMORY_MILLIS = 12 * 3_600_000;

  private final ClusterMetrics metrics;
  private final UnexplainedDelay[] unexplainedDelays;
  private final CpuModel cpu;

  DelayModel(ClusterMetrics metrics, CpuModel cpu) {
    this.cpu = cpu;
    this.metrics = metrics;
    this.unexplainedDelays = new UnexplainedDelay[metrics.size()];
    Arrays.setAll(unexplainedDelays, i -> new UnexplainedDelay());
  }

  /**
   * The parts of a response time, in milliseconds. All are NaN until the paths are measured.
   *
   * @param switches the round trips of packet-ins
   * @param sources the round trips of commands to the leader
   * @param majority the round trip to the follower that completes the majority
   * @param load the waits for the CPU
   * @param unexplained the delay that the leader adds for no visible reason
   */
  record Response(
      double switches, double sources, double majority, double load, double unexplained) {
    static final Response UNKNOWN =
        new Response(Double.NaN, Double.NaN, Double.NaN, Double.NaN, Double.NaN);

    boolean isKnown() {
      return !Double.isNaN(millis());
    }

    double millis() {
      return explained() + unexplained;
    }

    double explained() {
      return paths() + load;
    }

    private double paths() {
      return switches + sources + majority;
    }

    /**
     * Returns how much of another leader's lower wait for the CPU may be an error of the two
     * predictions.
     */
    double doubt(Response other) {
      return Doubles.constrainToRange(load - other.load, 0, LOAD_ERROR * (load + other.load));
    }

    /** Returns the parts by name, in display order. */
    Map<String, Double> parts() {
      return ImmutableMap.of(
          "switches", switches,
          "sources", sources,
          "majority", majority,
          "load", load,
          "unexplained", unexplained);
    }
  }

  /**
   * Predicts the duration of a request, including all unexplained delay of its leader. It is NaN
   * until the paths are measured.
   */
  double commitMillis(PartitionId partition, int source, int leader, double nowMillis) {
    return commit(partition, source, leader, nowMillis).explained()
        + unexplainedDelays[leader].millis();
  }

  /** Learns from a request that entered at the leader itself. */
  void learn(PartitionId partition, int leader, double atMillis, double delayMillis) {
    Response expected = commit(partition, leader, leader, atMillis);
    // A lack of CPU time explains any delay, and says nothing about how the replica will lead
    // later.
    if (expected.isKnown() && !metrics.isBusy(leader)) {
      unexplainedDelays[leader].add(atMillis, delayMillis - expected.explained());
    }
  }

  /** Predicts one commit under a leader. */
  private Response commit(PartitionId partition, int source, int leader, double nowMillis) {
    double[] sources = new double[metrics.size()];
    sources[source] = 1;
    Demand one = new Demand(Set.of(), sources, new double[metrics.size()], 1, 0);
    return response(partition, one, leader, ClusterMetrics.NO_REPLICA, nowMillis);
  }

  /**
   * Predicts the mean response time of a partition under a leader.
   *
   * @param downReplica a replica that is assumed to be down. Its clients then use the nearest
   *     replica.
   */
  Response response(
      PartitionId partition, Demand demand, int leader, int downReplica, double nowMillis) {
    int majorityFollower = majorityFollower(leader, downReplica);
    double paths = 0;
    double load = cpu.waitMillis(partition, leader);
    for (int i = 0; i < metrics.size(); i++) {
      int source = i == downReplica ? nearest(downReplica) : i;
      double share = demand.sources()[i];
      if (source != leader && share > 0) {
        paths += share * metrics.rtt(source, leader);
        load += share * waitMillis(source);
      }
    }
    if (majorityFollower < 0 || Double.isNaN(paths)) {
      return Response.UNKNOWN;
    }
    if (majorityFollower != leader) {
      load += demand.commits() * waitMillis(majorityFollower);
    }
    double majority = demand.commits() * metrics.rtt(leader, majorityFollower);
    double extra = demand.commits() * excessDelay(leader, nowMillis);
    return new Response(demand.switchMillis()[leader], paths, majority, load, extra);
  }

  private int nearest(int replica) {
    return IntStream.range(0, metrics.size())
        .filter(i -> i != replica && !metrics.isSilent(i))
        .boxed()
        .min(Comparator.comparingDouble(i -> metrics.rtt(replica, i)))
        .orElse(replica);
  }

  /**
   * Returns how much more unexplained delay a leader has than the best other replica. Delay that
   * all leaders have is no reason for a transfer.
   *
   * <p>A replica that has never led counts as fast, so that each is tried once. A replica that was
   * slow gets another chance after some minutes. But if the current leader is no slower than the
   * other replicas were as leaders, those replicas are tried again only after hours.
   */
  private double excessDelay(int leader, double nowMillis) {
    UnexplainedDelay own = unexplainedDelays[leader];
    double least =
        Arrays.stream(unexplainedDelays)
            .filter(each -> each != own)
            .mapToDouble(each -> each.remembered(nowMillis, COMPARED_MEMORY_MILLIS))
            .min()
            .orElse(0);
    double more = own.remembered(nowMillis, CANDIDATE_MEMORY_MILLIS) - least;
    return Math.max(0, more - Math.max(NORMAL_UNEXPLAINED_MILLIS, least));
  }

  /**
   * Returns the replica whose response completes a majority, counting the leader, or -1 if that is
   * unknown.
   */
  private int majorityFollower(int leader, int downReplica) {
    int size = metrics.size();
    double[] answers = new double[size];
    for (int i = 0; i < size; i++) {
      double answer = metrics.rtt(leader, i) + waitMillis(i);
      answers[i] = i == leader ? -1 : i == downReplica || metrics.isSilent(i) ? Double.NaN : answer;
    }
    double[] sorted = answers.clone();
    Arrays.sort(sorted);
    for (int i = 0; i < size; i++) {
      if (answers[i] == sorted[size / 2]) {
        return i;
      }
    }
    return -1;
  }

  /**
   * Returns the expected wait for the CPU on a replica that does not lead, from a queueing model.
   */
  private double waitMillis(int replica) {
    double load = Math.min(MAX_LOAD, metrics.cpu(replica));
    return SERVICE_MILLIS * load / (1 - load);
  }
}
