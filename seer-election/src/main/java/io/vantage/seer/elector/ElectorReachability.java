package io.vantage.seer.elector;

import io.vantage.cluster.ReplicaId;
import io.vantage.seer.placement.Observation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides when another replica should become the elector, which is the replica that chooses the
 * leaders of all partitions. A replica is a better elector if it can reach more replicas than this
 * one. If the link between two replicas fails, the elector must be able to reach both, so that it
 * can transfer leaders to a replica that all others can reach. Not thread-safe.
 */
final class ElectorReachability {
  private static final double MAX_OBSERVATION_AGE_MILLIS = 2_000;
  private static final double HANDOVER_DELAY_MILLIS = 5_000;

  private final ReplicaId local;

  /** The time at which a better elector was first seen, or infinity if there is none. */
  private double betterSinceMillis = Double.POSITIVE_INFINITY;

  ElectorReachability(ReplicaId local) {
    this.local = local;
  }

  /**
   * Returns a replica that has reached all live replicas for some seconds, while this one has not.
   */
  Optional<ReplicaId> betterElector(
      List<Observation> newest, List<ReplicaId> mayLead, double nowMillis) {
    List<Observation> recent =
        newest.stream()
            .filter(each -> nowMillis - each.atMillis() < MAX_OBSERVATION_AGE_MILLIS)
            .toList();
    Set<ReplicaId> alive =
        recent.stream()
            .flatMap(each -> each.replicaRtts().keySet().stream().filter(each::reaches))
            .collect(Collectors.toSet());
    boolean cutOff =
        recent.stream().anyMatch(each -> each.replica().equals(local) && !reachesAll(alive, each));
    Optional<ReplicaId> better =
        recent.stream()
            .filter(each -> cutOff && reachesAll(alive, each))
            .map(Observation::replica)
            .filter(mayLead::contains)
            .findFirst();
    betterSinceMillis =
        better.isEmpty() ? Double.POSITIVE_INFINITY : Math.min(betterSinceMillis, nowMillis);
    if (nowMillis - betterSinceMillis < HANDOVER_DELAY_MILLIS) {
      return Optional.empty();
    }
    betterSinceMillis = nowMillis;
    return better;
  }

  private static boolean reachesAll(Set<ReplicaId> alive, Observation observation) {
    return observation.replicaRtts().keySet().stream()
        .filter(alive::contains)
        .allMatch(observation::reaches);
  }
}
