package io.vantage.seer.placement;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.List;
import java.util.Optional;

/**
 * Decides where leaders sit. Pure: time is passed as an argument, randomness to the constructor.
 * Not thread-safe. {@link Placement} has checked the input: values are finite and not negative, but
 * any may be missing.
 */
public interface Strategy {

  /**
   * Returns a decision for every partition of the situation. Called about every 100 ms; strategies
   * with longer periods keep track of them themselves. Returning a move again while it is under way
   * is harmless.
   */
  List<Decision> decide(Situation situation);

  /** Adds the latest observation of a replica. */
  default void observe(Observation observation) {}

  /** Adds the delay of a request that entered at a replica. */
  default void report(ReplicaId source, CommitReport report) {}

  /**
   * Called when a partition has a new leader, whatever the cause.
   *
   * @param pauseMillis how long commands were held; NaN if unknown
   */
  default void moved(PartitionId partition, ReplicaId to, double nowMillis, double pauseMillis) {}

  /**
   * Returns all members as candidates to lead a partition, best first, by current knowledge.
   *
   * @param gone replica whose process will have ended by then, if any
   */
  default List<Candidate> candidates(PartitionId partition, Optional<ReplicaId> gone) {
    return List.of();
  }

  /** Returns the expected duration of a commit in milliseconds; NaN if not predicted. */
  default double commitDelay(PartitionId partition, ReplicaId source, ReplicaId leader) {
    return Double.NaN;
  }

  /**
   * Returns whether it learns for long, so that the next elector can only go on with it if it has
   * learned and decided all along.
   */
  default boolean learns() {
    return false;
  }

  /**
   * Returns whether its moves serve only to save time, so that it can rest while they save none.
   */
  default boolean maySuspend() {
    return false;
  }
}
