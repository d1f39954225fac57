package io.vantage.cluster;

import java.util.Optional;

/**
 * A partition's leader, as far as this replica knows.
 *
 * @param term the Raft term, which never decreases
 * @param leader empty while this replica knows no leader of {@code term}
 */
public record Leadership(PartitionId partition, long term, Optional<ReplicaId> leader) {
  public boolean isLedBy(ReplicaId replica) {
    return leader.isPresent() && leader.get().equals(replica);
  }
}
