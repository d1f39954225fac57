package io.vantage.seer.paper;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.seer.placement.CommitReport;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.Situation;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds the models of one partition for {@link SeerStrategy}, and decides where its leader goes.
 */
final class SeerPartition {
  /** T_P: the interval between predictions, and the shortest term of a leader. */
  static final double TERM_MILLIS = 2_000;

  /** The number of samples that a replica must provide while it is explored. */
  static final int TERM_SAMPLES = 3;

  /** Number of terms after which an exploration ends even without enough samples. */
  private static final int MAX_EXPLORATION_TERMS = 3;

  private final PartitionId id;
  private final SeerStrategy strategy;
  private final Map<ReplicaId, LeaderModel> models = new HashMap<>();
  private final SampleAssembly assembly;
  private final Deque<ReplicaId> unexplored = new ArrayDeque<>();
  private Optional<ReplicaId> led = Optional.empty();
  private double termBegan;
  private double requestedAt = Double.NaN;
  private double predictedAt = Double.NEGATIVE_INFINITY;
  private boolean due;

  SeerPartition(PartitionId id, SeerStrategy strategy) {
    this.id = id;
    this.strategy = strategy;
    this.assembly = new SampleAssembly(strategy.replicas);
    strategy.replicas.forEach(replica -> models.put(replica, strategy.newModel()));
  }

  /**
   * Adds a commit report.
   *
   * @param atLeader the features of the leader at that time
   */
  void report(ReplicaId source, CommitReport report, double[] atLeader) {
    assembly.add(source, report, atLeader).ifPresent(models.get(report.leader())::add);
  }

  /** Plans a term as leader for each target in a novel state, starting with the current leader. */
  void explore(List<ReplicaId> novel, Situation.Partition present) {
    novel.stream()
        .filter(each -> present.targets().contains(each) && !unexplored.contains(each))
        .forEach(unexplored::addLast);
    present.leader().filter(unexplored::remove).ifPresent(unexplored::addFirst);
    requestedAt = Double.NaN;
    due = true;
  }

  /**
   * Decides for the partition.
   *
   * @param mayLead the replicas that may lead
   */
  Decision decide(ReplicaId leader, double now, List<ReplicaId> mayLead) {
    if (!led.equals(Optional.of(leader))) {
      led = Optional.of(leader);
      termBegan = now;
      models.get(leader).begin();
    }
    double term = now - termBegan;
    if (term < TERM_MILLIS) {
      return new Decision.Stay(id, "the term of " + leader + " has just begun");
    }
    if (leader.equals(unexplored.peekFirst())) {
      if (models.get(leader).fresh() < TERM_SAMPLES && term < MAX_EXPLORATION_TERMS * TERM_MILLIS) {
        return new Decision.Stay(id, leader + " is being explored");
      }
      explored();
    }
    if (now - requestedAt > MAX_EXPLORATION_TERMS * TERM_MILLIS) {
      // The replica did not become the leader in time.
      explored();
    }
    if (!unexplored.isEmpty()) {
      requestedAt = Double.isNaN(requestedAt) ? now : requestedAt;
      ReplicaId next = unexplored.getFirst();
      return new Decision.Explore(
          id, leader, next, next + " is in a state that was not seen before");
    }
    if (!due && !(strategy.parts.predictions() && now - predictedAt >= TERM_MILLIS)) {
      return new Decision.Stay(id, "the next prediction is not due yet");
    }
    due = false;
    predictedAt = now;
    models.values().forEach(LeaderModel::fit);
    return best(leader, mayLead);
  }

  private void explored() {
    unexplored.removeFirst();
    requestedAt = Double.NaN;
    due = true;
  }

  private Decision best(ReplicaId leader, List<ReplicaId> mayLead) {
    double present = score(leader);
    if (Double.isNaN(present)) {
      return new Decision.Stay(id, leader + " has no model yet");
    }
    ReplicaId best = leader;
    double bestScore = present;
    for (ReplicaId replica : mayLead) {
      double score = score(replica);
      if (score < bestScore) { // false for NaN
        bestScore = score;
        best = replica;
      }
    }
    if (best.equals(leader)) {
      return new Decision.Stay(id, leader + " has the least predicted delay");
    }
    double gain = present - bestScore;
    return new Decision.Move(
        id, leader, best, gain, "%s is predicted to save %.1f ms".formatted(best, gain));
  }

  /**
   * Returns f(r), the mean of the delays predicted for the sources, or NaN if there is no model.
   */
  private double score(ReplicaId replica) {
    return predict(replica)
        .map(delays -> Arrays.stream(delays).average().orElseThrow())
        .orElse(Double.NaN);
  }

  /** Predicts the delay for each source. */
  Optional<double[]> predict(ReplicaId replica) {
    return strategy.features(replica).flatMap(models.get(replica)::predict);
  }
}
