package io.vantage.seer.placement;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Places the leader of each partition where its requests, including packet-ins, are expected to be
 * answered soonest. {@link DelayModel} predicts the delays of all candidates from their measured
 * paths and loads, so that even a replica that never led can be judged at once. A leader is
 * transferred when the difference has lasted long enough ({@link TransferDecider}). If no single
 * leader suits a partition, {@link SwitchBalancer} moves switches. A sick leader is not asked for a
 * transfer, because another replica takes over from it.
 */
public final class VantageStrategy implements Strategy {

  public static final String NAME = "vantage";

  /** Gains below this multiple of the jitter that all paths have are noise. */
  private static final double JITTER_FACTOR = 2;

  private final ClusterMetrics metrics;
  private final CpuModel cpu;
  private final DelayModel model;
  private final SwitchBalancer balancer;
  private final TransferDecider decider;
  private final SiteSpread spread;
  private final TailBound tail;
  private final Map<PartitionId, Demand> demands = new HashMap<>();

  private double lastDecisionMillis;

  public VantageStrategy(List<ReplicaId> replicas, VantageSettings settings) {
    this.metrics = new ClusterMetrics(replicas);
    this.cpu = new CpuModel(metrics);
    this.model = new DelayModel(metrics, cpu);
    this.balancer = new SwitchBalancer(metrics, cpu);
    this.decider = new TransferDecider(settings);
    this.spread = new SiteSpread(settings);
    this.tail = new TailBound(settings, metrics, model);
  }

  @Override
  public void observe(Observation observation) {
    metrics.observe(observation);
  }

  @Override
  public void report(ReplicaId source, CommitReport report) {
    if (source.equals(report.leader())) {
      int leader = metrics.indexOf(report.leader());
      if (leader != ClusterMetrics.NO_REPLICA) {
        model.learn(report.partition(), leader, report.delayMillis());
      }
    }
  }

  @Override
  public List<Decision> decide(Situation situation) {
    lastDecisionMillis = situation.nowMillis();
    metrics.setSick(situation.sick());
    demands.keySet().retainAll(situation.partitions().keySet());
    situation
        .partitions()
        .forEach((id, state) ->
            demands.put(id, Demand.measured(metrics, id, state.switches(), leaderOf(state))));
    cpu.update(situation, demands);
    spread.observe(situation);
    return situation.decideEach(this::decide);
  }

  @Override
  public Optional<Reassignment> reassign(Situation situation, Predicate<DatapathId> mayMove) {
    return balancer.choose(situation, demands, mayMove);
  }

  /**
   * This is long, so that SEER respects a user's choice, and never moves a switch quickly back and
   * forth.
   */
  @Override
  public Duration minSwitchStay() {
    return Duration.ofMinutes(10);
  }

  private int leaderOf(Situation.Partition partitionState) {
    return partitionState.leader().map(metrics::indexOf).orElse(ClusterMetrics.NO_REPLICA);
  }

  private Decision decide(PartitionId partition, Situation.Partition partitionState) {
    int leader = leaderOf(partitionState);
    if (leader == ClusterMetrics.NO_REPLICA) {
      return new Decision.Stay(partition, "no leader is known");
    }

    if (metrics.isSick(leader)) {
      return new Decision.Stay(partition, "its leader is sick, so another replica takes over");
    }
    DelayModel.Response present = response(partition, leader, ClusterMetrics.NO_REPLICA);
    if (!present.isKnown()) {
      return new Decision.Stay(partition, "there are not enough measurements yet");
    }
    Decision decision =
        decider.decide(
            partition,
            transferCandidates(partition, leader, partitionState, present),
            lastDecisionMillis);
    if (decision instanceof Decision.Move move) {
      spread.moving(partition, move.to(), lastDecisionMillis);
      cpu.workOf(partition)
          .ifPresent(work -> cpu.moving(partition, work, metrics.indexOf(move.to())));
    }
    return decision;
  }

  private TransferCandidates transferCandidates(
      PartitionId partition,
      int leader,
      Situation.Partition partitionState,
      DelayModel.Response present) {
    Demand demand = demands.get(partition);
    double excess = tail.excess(partition, demand, leader, false);
    // The strict check requires a replica to be clearly within the bound on the tail latency. Apply
    // it to other replicas only if the current leader passes it.
    boolean strict = tail.excess(partition, demand, leader, true) == 0;
    ReplicaId from = metrics.replicas().get(leader);
    Map<ReplicaId, TransferCandidates.Benefit> others = new HashMap<>();
    for (ReplicaId id : partitionState.targets()) {
      int index = metrics.indexOf(id);
      DelayModel.Response other = response(partition, index, ClusterMetrics.NO_REPLICA);
      if (index != leader && other.isKnown() && !metrics.mayShareNewLimit(leader, index)) {
        double tailBenefit =
            tail.penaltyReduction(excess, tail.excess(partition, demand, index, strict));
        others.put(
            id,
            new TransferCandidates.Benefit(
                present.millis() - other.millis(),
                present.doubt(other)
                    + metrics.outdatedGainMillis(leader, index)
                    + JITTER_FACTOR * metrics.commonJitterMillis(),
                spread.transferBonus(partition, from, id),
                tailBenefit));
      }
    }
    metrics.replicas().stream()
        .filter(id -> metrics.isSick(metrics.indexOf(id)))
        .forEach(id -> others.put(id, TransferCandidates.Benefit.SICK));
    return new TransferCandidates(from, present.millis(), demand, others);
  }

  private DelayModel.Response response(PartitionId partition, int leader, int gone) {
    return metrics.isKnown(leader)
        ? model.response(partition, demands.get(partition), leader, gone)
        : DelayModel.Response.UNKNOWN;
  }

  @Override
  public void moved(PartitionId partition, ReplicaId to, double nowMillis, double pauseMillis) {
    decider.moved(partition, to);
  }

  @Override
  public List<Candidate> candidates(PartitionId partition, Optional<ReplicaId> gone) {
    int downReplica = gone.map(metrics::indexOf).orElse(ClusterMetrics.NO_REPLICA);
    return demands.containsKey(partition)
        ? metrics.candidates(replica -> response(partition, replica, downReplica).parts())
        : List.of();
  }

  @Override
  public double commitDelay(PartitionId partition, ReplicaId source, ReplicaId leader) {
    int from = metrics.indexOf(source);
    int to = metrics.indexOf(leader);
    return from == ClusterMetrics.NO_REPLICA || to == ClusterMetrics.NO_REPLICA
        ? Double.NaN
        : model.commitMillis(partition, from, to);
  }
}
