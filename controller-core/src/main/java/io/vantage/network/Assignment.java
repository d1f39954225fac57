package io.vantage.network;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Chooses the partition for a new switch. The choice depends only on the arguments, so all replicas
 * make the same one.
 *
 * @param listed the fixed partitions of particular switches
 * @param regional whether a switch that is not listed goes to a partition of the replica that is
 *     nearest to it. If this is false, or no round-trip time is known, the partition is {@code p(1
 *     + dpid mod number of partitions)}.
 */
public record Assignment(Map<DatapathId, PartitionId> listed, boolean regional) {
  public static final Assignment REGIONAL = new Assignment(Map.of(), true);
  public static final Assignment HASH = new Assignment(Map.of(), false);

  /**
   * Round-trip times that differ by less than this count as equal. This is the round-trip time of
   * about 100 km of fibre.
   */
  private static final Duration MIN_TOLERANCE = Duration.ofMillis(1);

  /**
   * Round-trip times also count as equal if they differ by less than the shortest one divided by
   * this value.
   */
  private static final int TOLERANCE_DIVISOR = 10;

  public Assignment {
    listed = Map.copyOf(listed);
  }

  /** Returns whether the choice for a switch depends on round-trip times. */
  public boolean isRegional(DatapathId dpid) {
    return regional && !listed.containsKey(dpid);
  }

  /**
   * Returns the partition for a switch. For this choice, the partitions are assigned to the
   * replicas in turn: {@code p1} to the first replica, {@code p2} to the second, and so on. If
   * several replicas are equally near, as in one data centre, the datapath ID decides, which
   * spreads the switches evenly.
   *
   * @param replicas all replicas, in the order of the configuration
   * @param partitions all data partitions, in order. There must be at least one.
   * @param roundTrips the known round-trip times from replicas to the switch
   */
  public PartitionId choose(
      DatapathId dpid,
      List<ReplicaId> replicas,
      List<PartitionId> partitions,
      Map<ReplicaId, Duration> roundTrips) {
    int replicasWithPartition = Math.min(replicas.size(), partitions.size());
    Optional<Duration> nearest =
        replicas.subList(0, replicasWithPartition).stream()
            .filter(roundTrips::containsKey)
            .map(roundTrips::get)
            .min(Duration::compareTo);
    if (!isRegional(dpid) || nearest.isEmpty()) {
      return listed.getOrDefault(dpid, chooseByDpid(dpid, partitions));
    }
    Duration tolerance = nearest.get().dividedBy(TOLERANCE_DIVISOR);
    Duration limit =
        nearest.get().plus(tolerance.compareTo(MIN_TOLERANCE) > 0 ? tolerance : MIN_TOLERANCE);
    return chooseByDpid(
        dpid,
        IntStream.range(0, partitions.size())
            .filter(i -> isWithin(limit, roundTrips.get(replicas.get(i % replicasWithPartition))))
            .mapToObj(partitions::get)
            .toList());
  }

  private static boolean isWithin(Duration limit, Duration roundTrip) {
    return roundTrip != null && roundTrip.compareTo(limit) <= 0;
  }

  private static PartitionId chooseByDpid(DatapathId dpid, List<PartitionId> candidates) {
    return candidates.get((int) Long.remainderUnsigned(dpid.value(), candidates.size()));
  }
}
