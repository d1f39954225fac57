package io.vantage.server.admin;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The health of this replica.
 *
 * @param reasons the reasons why the replica is not ready, or an empty list if it is ready
 */
public record Health(List<String> reasons) {
  /**
   * Checks whether this replica is ready to take over from another one. It is ready if it knows the
   * leader of every partition, listens for switches, has applied everything that was committed
   * before it joined, and does not lag behind.
   */
  public static Health of(Cluster cluster, boolean listens) {
    // A replica is excluded from the cluster if, for example, it was removed as a member.
    Optional<String> whyExcluded = cluster.exclusionReason();
    if (whyExcluded.isPresent()) {
      return new Health(List.of(whyExcluded.get()));
    }
    List<String> reasons = new ArrayList<>();
    for (PartitionLog log : cluster.partitions().values()) {
      // A partition that was just added has no leader yet. Ignore that, because otherwise all
      // replicas would be unready at once.
      boolean isNew = cluster.isOperational() && log.appliedIndex() == 0;
      if (log.leadership().leader().isEmpty() && !isNew) {
        reasons.add("partition " + log.id() + " has no known leader");
      }
      log.leadership()
          .leader()
          .filter(leader -> cluster.connectivity().isCut(cluster.local(), leader))
          .ifPresent(leader ->
              reasons.add(
                  cluster.local()
                      + " cannot reach "
                      + leader
                      + ", the leader of partition "
                      + log.id()));
      log.fault().ifPresent(fault -> reasons.add("partition " + log.id() + ": " + fault));
      if (log.lags() && cluster.isOperational()) {
        reasons.add("partition " + log.id() + " is far behind its leader");
      }
    }
    if (reasons.isEmpty() && !cluster.isOperational()) {
      reasons.add("has not yet applied everything committed before it joined");
    }
    if (!listens) {
      reasons.add("not listening for switches");
    }
    return new Health(List.copyOf(reasons));
  }

  public boolean ready() {
    return reasons.isEmpty();
  }
}
