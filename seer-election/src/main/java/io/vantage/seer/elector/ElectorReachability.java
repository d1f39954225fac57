package io.vantage.seer.elector;

import io.vantage.cluster.ReplicaId;
import io.vantage.seer.placement.Observation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides when another replica should be the elector, because it reaches more replicas than this
 * one. If the link between two replicas fails, only an elector that reaches both can move leaders
 * to a replica that all can reach. Not thread-safe.
 */
final class ElectorReachability {
  private static final double HEARD_MILLIS = 2_000;
  private static final double HANDOVER_DELAY_MILLIS = 5_000;

  private final ReplicaId local;

  /** The time at which a better elector was first seen, or infinity if there is none. */
  private double since = Double.POSITIVE_INFINITY;

  ElectorReachability(ReplicaId local) {
    this.local = local;
  }

  /**
   * Returns a replica that has reached all live replicas for some seconds, while this one has not.
   */
  Optional<ReplicaId> betterElector(
      List<Observation> newest, List<ReplicaId> mayLead, double nowMillis) {
    List<Observation> heard =
        newest.stream().filter(each -> nowMillis - each.atMillis() < HEARD_MILLIS).toList();
    Set<ReplicaId> alive =
        heard.stream()
            .flatMap(each -> each.replicaRtts().keySet().stream().filter(each::reaches))
            .collect(Collectors.toSet());
    boolean cutOff =
        heard.stream().anyMatch(each -> each.replica().equals(local) && !reaches(alive, each));
    Optional<ReplicaId> better =
        heard.stream()
            .filter(each -> cutOff && reaches(alive, each))
            .map(Observation::replica)
            .filter(mayLead::contains)
            .findFirst();
    since = better.isEmpty() ? Double.POSITIVE_INFINITY : Math.min(since, nowMillis);
    if (nowMillis - since < HANDOVER_DELAY_MILLIS) {
      return Optional.empty();
    }
    since = nowMillis;
    return better;
  }

  private static boolean reaches(Set<ReplicaId> alive, Observation observation) {
    return observation.replicaRtts().keySet().stream()
        .filter(alive::contains)
        .allMatch(observation::reaches);
  }
}
