package io.vantage.seer.placement;

import com.google.common.collect.Maps;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import java.util.Map;

/**
 * The latest measurements of a replica: its load, its network paths and its work (the observation
 * vector of the paper, section IV, and the request rates that weight it).
 *
 * <p>The values come from another machine and may be NaN, negative or absurd. Such entries of the
 * maps are dropped.
 *
 * @param atMillis when it was taken, on the reader's clock
 * @param replicaRtts round-trip time in milliseconds to every other replica, over the channel that
 *     Raft uses
 * @param switchRtts round-trip time in milliseconds to every connected switch
 * @param commandRates commands per second that entered the cluster at this replica from outside, by
 *     partition
 * @param commitRates commits per second, whatever their source, by partition that this replica
 *     leads
 * @param packetInRates packet-ins per second, by switch whose master is this replica
 */
public record Observation(
    ReplicaId replica,
    double atMillis,
    Load load,
    Map<ReplicaId, Double> replicaRtts,
    Map<DatapathId, Double> switchRtts,
    Map<PartitionId, Double> commandRates,
    Map<PartitionId, Double> commitRates,
    Map<DatapathId, Double> packetInRates) {
  /** Longer delays are errors of measurement. */
  public static final double MAX_MILLIS = 10_000;

  private static final double MAX_RATE = 1e9;

  /** An answer that is overdue for this long will not come. */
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

  /** Returns whether the load and the time make sense; if not, nothing else should be trusted. */
  public boolean isValid() {
    double least = Math.min(load.cpu(), Math.min(load.ownCpu(), load.memory()));
    return least >= 0 && Double.isFinite(atMillis);
  }

  /** Returns whether another replica, to which there is a round-trip time, answers this one. */
  public boolean reaches(ReplicaId other) {
    return replicaRtts.get(other) < LOST_MILLIS;
  }
}
