package io.vantage.seer.placement;

import io.vantage.annotation.PublicApi;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides which replica leads each partition. A strategy must be deterministic: time is passed as
 * an argument, and randomness to the constructor. It need not be thread-safe.
 *
 * <p>{@link Placement} checks the input, so all values are finite and not negative. Any value may
 * be missing.
 */
@PublicApi
public interface Strategy {

  /**
   * Returns a decision for every partition of the situation. It is called about every 100 ms, so a
   * strategy with a longer period must keep track of the time itself. Returning the same {@link
   * Decision.Move} again while its transfer is in progress is harmless.
   */
  List<Decision> decide(Situation situation);

  /**
   * Returns a switch that should move to another partition, if there is one. It is called after
   * {@link #decide}, unless a switch is moving.
   *
   * @param mayMove selects the switches that may move
   */
  default Optional<Reassignment> reassign(Situation situation, Predicate<DatapathId> mayMove) {
    return Optional.empty();
  }

  /** Returns how long a switch stays in its partition after a move, whoever has moved it. */
  default Duration minSwitchStay() {
    return Duration.ofSeconds(2);
  }

  /** Adds the latest observation of a replica. */
  default void observe(Observation observation) {}

  /** Adds the delay of a request that entered at a replica. */
  default void report(ReplicaId source, CommitReport report) {}

  /**
   * Called when a partition has a new leader, whatever the cause.
   *
   * @param pauseMillis how long new commands had to wait during the transfer, or NaN if that is
   *     unknown
   */
  default void moved(PartitionId partition, ReplicaId to, double nowMillis, double pauseMillis) {}

  /**
   * Returns all replicas as candidates to lead a partition, best first.
   *
   * @param gone a replica that should be assumed to be down, if any
   */
  default List<Candidate> candidates(PartitionId partition, Optional<ReplicaId> gone) {
    return List.of();
  }

  /**
   * Returns the expected duration of a commit in milliseconds, or NaN if there is no prediction.
   */
  default double commitDelay(PartitionId partition, ReplicaId source, ReplicaId leader) {
    return Double.NaN;
  }

  /**
   * Returns whether the strategy learns over a long time. It then runs on every replica, so that a
   * replica that takes over the decisions has already learned the same.
   */
  default boolean learns() {
    return false;
  }
}
