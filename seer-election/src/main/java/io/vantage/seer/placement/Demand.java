package io.vantage.seer.placement;

import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import java.util.Arrays;
import java.util.Set;

/**
 * The requests of a partition, and where they come from.
 *
 * @param switches the switches of the partition
 * @param sources the share of all requests that enters at each replica
 * @param switchMillis for each possible leader, how much the round trips of packet-ins add to the
 *     mean response time
 * @param commits the share of the requests that wait for a commit
 * @param perSecond the measured rate of all requests, which is never quite 0
 */
public record Demand(
    Set<DatapathId> switches,
    double[] sources,
    double[] switchMillis,
    double commits,
    double perSecond) {
  /**
   * The requests per second that are added to the measured ones. They stand for the next failed
   * link or new host, which may come from any switch. So the leaders of a quiet network go to the
   * best place too, and a few requests do not outweigh all other switches.
   */
  static final double EXPECTED_RATE = 1;

  private static final double MIN_RATE = 0.1;

  /**
   * Returns the measured demand.
   *
   * @param leader the current leader. If a new switch has not connected to a replica yet, that
   *     counts against every replica except this leader.
   */
  public static Demand measured(
      ClusterMetrics metrics, PartitionId partition, Set<DatapathId> switches, int leader) {
    int size = metrics.size();
    double[] sources = new double[size];
    double[] millis = new double[size];
    double sum = 0;
    for (int i = 0; i < size; i++) {
      if (!metrics.isSilent(i)) {
        sources[i] =
            metrics.commandRate(i, partition) + (switches.isEmpty() ? EXPECTED_RATE / size : 0);
        sum += sources[i];
      }
    }
    for (DatapathId dpid : switches) {
      double rate = metrics.packetInRate(dpid) + EXPECTED_RATE / switches.size();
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
    double commitShare = Math.min(1, (metrics.commitRate(partition) + EXPECTED_RATE) / sum);
    return new Demand(
        switches, sources, millis, commitShare, Math.max(MIN_RATE, sum - EXPECTED_RATE));
  }

  /**
   * Returns the round-trip time from a switch to each replica. All are 0 if no replica is connected
   * to it.
   */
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
          && (metrics.isConnecting(dpid) || metrics.receivesPacketIns(leader, dpid))) {
        pathRtts[leader] = shortest;
      }
    }
    return pathRtts;
  }
}
