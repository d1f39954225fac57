package io.vantage.seer.measurement;

import io.vantage.cluster.ReplicaId;
import io.vantage.seer.placement.Load;
import io.vantage.seer.placement.Waits;
import java.util.Set;

/**
 * The little that every replica must know about every other one in order to find the sick ones (ADR
 * 60). Its size does not grow with the cluster, unless replicas are accused. Any message may be
 * lost.
 *
 * @param waits how long the sender waits for its disk, and its jitter. It names no replicas
 * @param nearestMillis the round trip to the sender's nearest replica
 * @param accused the replicas for which the sender waits much longer than for a majority
 */
public record Vitals(Load load, Waits waits, double nearestMillis, Set<ReplicaId> accused) {
  /** Returns whether the sender may be sick even if its heartbeats are punctual. */
  boolean showsTrouble() {
    return load.isOverloaded() || waits.hasSlowDisk();
  }
}
