package io.vantage.seer.placement;

import com.google.common.collect.Maps;
import io.vantage.annotation.PublicApi;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import java.util.Map;

/**
 * The latest measurements of a replica: its load, its round-trip times and its request rates. It
 * contains the observation vector of the paper (section III-B).
 *
 * <p>The values come from another machine, so map entries that are NaN, negative or too large are
 * dropped.
 *
 * @param atMillis when it was taken, on the reader's clock
 * @param replicaRtts the round-trip time in milliseconds to every other replica
 * @param switchRtts the round-trip time in milliseconds to every connected switch
 * @param commandRates the commands per second that entered the cluster at this replica, by
 *     partition
 * @param commitRates the commits per second from any source, for each partition that this replica
 *     leads
 * @param packetInRates the packet-ins per second, for each switch whose master is this replica
 */
@PublicApi
public record Observation(
    ReplicaId replica,
    double atMillis,
    Load load,
    Waits waits,
    Map<ReplicaId, Double> replicaRtts,
    Map<DatapathId, Double> switchRtts,
    Map<PartitionId, Double> commandRates,
    Map<PartitionId, Double> commitRates,
    Map<DatapathId, Double> packetInRates) {
  /** Longer delays are errors of measurement. */
  public static final double MAX_MILLIS = 10_000;

  private static final double MAX_RATE = 1e9;

  /** A response that is overdue for this long counts as lost. */
  private static final double LOST_MILLIS = 1_000;

  public Observation {
    replicaRtts = upTo(MAX_MILLIS, replicaRtts);
    switchRtts = upTo(MAX_MILLIS, switchRtts);
    commandRates = upTo(MAX_RATE, commandRates);
    commitRates = upTo(MAX_RATE, commitRates);
    packetInRates = upTo(MAX_RATE, packetInRates);
  }

  private static <K> Map<K, Double> upTo(double largest, Map<K, Double> values) {
    return Map.copyOf(Maps.filterValues(values, value -> value >= 0 && value <= largest));
  }

  /**
   * Returns whether the load and the time are plausible. If not, the whole observation should be
   * ignored.
   */
  public boolean isValid() {
    double least = Math.min(load.cpu(), Math.min(load.ownCpu(), load.memory()));
    return least >= 0
        && load.cores() > 0
        && Double.isFinite(load.cores())
        && Double.isFinite(atMillis);
  }

  /**
   * Returns whether the other replica answers this replica. The other replica must be a key of
   * {@link #replicaRtts}.
   */
  public boolean reaches(ReplicaId other) {
    return replicaRtts.get(other) < LOST_MILLIS;
  }
}
