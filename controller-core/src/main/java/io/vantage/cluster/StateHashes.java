package io.vantage.cluster;

import java.util.Map;

/**
 * The hashes of a partition's state that replicas had at the same log index.
 *
 * @param byReplica without those that gave none: they are down, far behind, or of an old release
 */
public record StateHashes(long index, Map<ReplicaId, String> byReplica) {
  public StateHashes {
    byReplica = Map.copyOf(byReplica);
  }

  public boolean areEqual() {
    return byReplica.values().stream().distinct().count() <= 1;
  }
}
