package io.vantage.cluster;

import java.util.Map;

/**
 * The hashes of a partition's state that replicas had at the same log index.
 *
 * @param byReplica the hash of each replica. Replicas that are down or far behind are missing
 */
public record StateHashes(long index, Map<ReplicaId, String> byReplica) {
  public StateHashes {
    byReplica = Map.copyOf(byReplica);
  }

  public boolean areEqual() {
    return byReplica.values().stream().distinct().count() <= 1;
  }
}
