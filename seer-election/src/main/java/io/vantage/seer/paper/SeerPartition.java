package io.vantage.seer.paper;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.seer.placement.Candidate;
import io.vantage.seer.placement.ClusterMetrics;
import io.vantage.seer.placement.CommitReport;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.Demand;
import io.vantage.seer.placement.Situation;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds the models of one partition for {@link SeerStrategy}, and decides which replica should lead
 * it. To <em>explore</em> a replica means to make it the leader for a short time, so that its model
 * gets training samples.
 */
final class SeerPartition {
  /**
   * The period of the predictions (T_P in the SEER paper). It is also the shortest time for which a
   * replica stays the leader.
   */
  static final double PERIOD_MILLIS = 2_000;

  /** The number of samples that a replica must provide while it is explored. */
  static final int MIN_EXPLORATION_SAMPLES = 3;

  /** The number of periods after which an exploration ends even without enough samples. */
  private static final int MAX_EXPLORATION_PERIODS = 3;

  private final PartitionId id;
  private final SeerStrategy strategy;
  private final Map<ReplicaId, LeaderModel> models = new HashMap<>();
  private final SampleAssembly assembly;
  private final Deque<ReplicaId> unexplored = new ArrayDeque<>();
  private Optional<ReplicaId> lastLeader = Optional.empty();
  private Optional<Demand> switchDemand = Optional.empty();
  private double leaderSinceMillis;
  private double requestedAt = Double.NaN;
  private double predictedAt = Double.NEGATIVE_INFINITY;
  private boolean isPredictionDue;

  SeerPartition(PartitionId id, SeerStrategy strategy) {
    this.id = id;
    this.strategy = strategy;
    this.assembly = new SampleAssembly(strategy.replicas);
    strategy.replicas.forEach(replica -> models.put(replica, strategy.newModel()));
  }

  /**
   * Adds a commit report.
   *
   * @param leaderFeatures the features of the leader at that time
   */
  void report(ReplicaId source, CommitReport report, double[] leaderFeatures) {
    assembly.add(source, report, leaderFeatures).ifPresent(models.get(report.leader())::add);
  }

  /**
   * Queues replicas for exploration. A replica is queued if it may lead, and if it is in a state
   * that its model has not seen. The current leader is explored first.
   */
  void explore(List<ReplicaId> novel, Situation.Partition present) {
    novel.stream()
        .filter(each -> present.targets().contains(each) && !unexplored.contains(each))
        .forEach(unexplored::addLast);
    present.leader().filter(unexplored::remove).ifPresent(unexplored::addFirst);
    requestedAt = Double.NaN;
    isPredictionDue = true;
  }

  /**
   * Decides for the partition.
   *
   * @param mayLead the replicas that may lead
   */
  Decision decide(ReplicaId leader, double now, List<ReplicaId> mayLead) {
    if (!lastLeader.equals(Optional.of(leader))) {
      lastLeader = Optional.of(leader);
      leaderSinceMillis = now;
      models.get(leader).onBecameLeader();
    }
    double millisAsLeader = now - leaderSinceMillis;
    if (millisAsLeader < PERIOD_MILLIS) {
      return new Decision.Stay(id, leader + " has only just become the leader");
    }
    if (leader.equals(unexplored.peekFirst())) {
      if (models.get(leader).samplesSinceFit() < MIN_EXPLORATION_SAMPLES
          && millisAsLeader < MAX_EXPLORATION_PERIODS * PERIOD_MILLIS) {
        return new Decision.Stay(id, leader + " is being explored");
      }
      finishExploration();
    }
    if (now - requestedAt > MAX_EXPLORATION_PERIODS * PERIOD_MILLIS) {
      // The replica did not become the leader in time.
      finishExploration();
    }
    if (!unexplored.isEmpty()) {
      requestedAt = Double.isNaN(requestedAt) ? now : requestedAt;
      ReplicaId next = unexplored.getFirst();
      return new Decision.Explore(
          id, leader, next, next + " is in a state that was not seen before");
    }
    if (!isPredictionDue && !(strategy.parts.predictions() && now - predictedAt >= PERIOD_MILLIS)) {
      return new Decision.Stay(id, "the next prediction is not due yet");
    }
    isPredictionDue = false;
    predictedAt = now;
    models.values().forEach(LeaderModel::fit);
    return best(leader, mayLead);
  }

  private void finishExploration() {
    unexplored.removeFirst();
    requestedAt = Double.NaN;
    isPredictionDue = true;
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
   * Returns the mean predicted commit delay under a leader (f(r) in the paper), or NaN if there is
   * no model.
   */
  private double score(ReplicaId replica) {
    return candidate(replica).score();
  }

  /**
   * Scores a replica as the leader. Without switches, the score is the mean predicted commit delay
   * (f(r) in the paper). A packet-in takes the round trip to its switch, and then commits at the
   * leader itself.
   */
  Candidate candidate(ReplicaId replica) {
    Optional<double[]> delays = predict(replica);
    if (delays.isEmpty()) {
      return new Candidate(replica, Double.NaN, Map.of(), "it has no fitted model yet");
    }
    int leader = strategy.replicas.indexOf(replica);
    double clientShare =
        switchDemand.map(demand -> Arrays.stream(demand.sources()).sum()).orElse(1.0);
    Map<String, Double> parts = new LinkedHashMap<>();
    for (int i = 0; i < strategy.replicas.size(); i++) {
      parts.put(
          "from " + strategy.replicas.get(i),
          clientShare * delays.get()[i] / strategy.replicas.size());
    }
    switchDemand.ifPresent(demand -> {
      parts.merge(
          "from " + replica,
          Math.max(0, demand.commits() - clientShare) * delays.get()[leader],
          Double::sum);
      parts.put("switches", demand.switchMillis()[leader]);
    });
    return Candidate.of(replica, parts);
  }

  /** Records where the requests come from. Call it before each decision. */
  void measure(ClusterMetrics metrics, Situation.Partition state) {
    switchDemand =
        state
            .leader()
            .filter(any -> !state.switches().isEmpty())
            .map(leader ->
                Demand.measured(metrics, id, state.switches(), strategy.replicas.indexOf(leader)));
    assembly.await(
        strategy.replicas.stream()
            .filter(each ->
                switchDemand.isEmpty()
                    || switchDemand.get().sources()[strategy.replicas.indexOf(each)] > 0)
            .toList());
  }

  /** Predicts the delay for requests from each replica. */
  Optional<double[]> predict(ReplicaId replica) {
    return strategy.features(replica).flatMap(models.get(replica)::predict);
  }
}
