package io.vantage.seer.placement;

import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import java.util.Arrays;
import java.util.Set;

/**
 * The requests of a partition and where they come from.
 *
 * @param switches switches of the partition
 * @param sources share of all requests that enter at each replica
 * @param switchMillis for each replica as leader, the contribution of packet-in paths to the mean
 *     response time of all requests
 * @param commits share of the requests that wait for a commit
 * @param perSecond rate of all requests
 * @param loads CPU load that each replica would have as the leader
 */
record Demand(
    Set<DatapathId> switches,
    double[] sources,
    double[] switchMillis,
    double commits,
    double perSecond,
    double[] loads) {
  /** Requests per second assumed in addition to those measured, so that idle counts as uniform. */
  private static final double ASSUMED = 0.05;

  /**
   * Returns the measured demand.
   *
   * @param leader current leader; a switch that may still be connecting does not count against it,
   *     but does count against other replicas that it has not reached
   */
  static Demand measured(
      ClusterMetrics metrics, PartitionId partition, Set<DatapathId> switches, int leader) {
    int size = metrics.size();
    double[] sources = new double[size];
    double[] millis = new double[size];
    double sum = 0;
    for (int i = 0; i < size; i++) {
      if (!metrics.isSilent(i)) {
        sources[i] = metrics.commandRate(i, partition) + ASSUMED / size;
        sum += sources[i];
      }
    }
    for (DatapathId dpid : switches) {
      double rate = metrics.packetInRate(dpid) + ASSUMED / switches.size();
      sum += rate;
      double[] pathRtts = pathRtts(metrics, dpid, leader);
      for (int i = 0; i < size; i++) {
        millis[i] += rate * pathRtts[i];
      }
    }
    for (int i = 0; i < size; i++) {
      sources[i] /= sum;
      millis[i] /= sum;
    }
    double commits = metrics.commitRate(partition);
    double answered = commits > 0 ? Math.min(1, commits / sum) : 1;
    double[] loads = metrics.loads(partition, leader);
    return new Demand(switches, sources, millis, answered, sum, loads);
  }

  /** Returns the round-trip time from a switch to each replica; 0 if none reaches it. */
  private static double[] pathRtts(ClusterMetrics metrics, DatapathId dpid, int leader) {
    double[] pathRtts = new double[metrics.size()];
    double shortest = Double.POSITIVE_INFINITY;
    for (int i = 0; i < pathRtts.length; i++) {
      double direct = metrics.rtt(i, dpid);
      shortest = direct < shortest ? direct : shortest; // false for NaN
    }
    if (shortest < Double.POSITIVE_INFINITY) {
      Arrays.setAll(pathRtts, i -> metrics.pathRtt(i, dpid));
      if (leader != ClusterMetrics.NO_REPLICA
          && Double.isNaN(metrics.rtt(leader, dpid))
          && (metrics.isConnecting(dpid) || metrics.isHeard(leader, dpid))) {
        pathRtts[leader] = shortest;
      }
    }
    return pathRtts;
  }
}
