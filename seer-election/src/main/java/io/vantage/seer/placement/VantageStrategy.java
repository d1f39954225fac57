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
 * leader suits a partition, {@link SwitchBalancer} moves switches.
 */
public final class VantageStrategy implements Strategy {

  /** Smaller gains are ignored between replicas on one busy machine, because they are noise. */
  private static final double MIN_GAIN_IF_BUSY_MILLIS = 10;

  private static final double LOOPBACK_RTT_MILLIS = 1;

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
        model.learn(report.partition(), leader, report.atMillis(), report.delayMillis());
      }
    }
  }

  @Override
  public List<Decision> decide(Situation situation) {
    lastDecisionMillis = situation.nowMillis();
    demands.keySet().retainAll(situation.partitions().keySet());
    situation
        .partitions()
        .forEach(
            (id, state) ->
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

    if (metrics.isSilent(leader)) {
      return new Decision.Stay(partition, "its leader is silent, and a move needs the leader");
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
    double excess = tail.excess(partition, demand, leader, false, lastDecisionMillis);
    // The strict check requires a replica to be clearly within the bound on the tail latency. Apply
    // it to other replicas only if the current leader passes it.
    boolean strict = tail.excess(partition, demand, leader, true, lastDecisionMillis) == 0;
    ReplicaId from = metrics.replicas().get(leader);
    Map<ReplicaId, TransferCandidates.Benefit> others = new HashMap<>();
    for (ReplicaId id : partitionState.targets()) {
      int index = metrics.indexOf(id);
      DelayModel.Response other = response(partition, index, ClusterMetrics.NO_REPLICA);
      if (index != leader && other.isKnown()) {
        double tailBenefit =
            tail.penaltyReduction(
                excess, tail.excess(partition, demand, index, strict, lastDecisionMillis));
        // A stalled follower slows its leader down, but would not be a faster leader itself.
        double maxGain = metrics.isSilent(index) ? 0 : Double.POSITIVE_INFINITY;
        double gain = present.millis() - other.millis();
        double doubt =
            Math.max(
                present.doubt(other),
                mayShareNoisyMachine(leader, index) ? MIN_GAIN_IF_BUSY_MILLIS : 0);
        others.put(
            id,
            new TransferCandidates.Benefit(
                Math.min(maxGain, gain),
                doubt,
                Math.min(maxGain, spread.transferBonus(from, id)),
                Math.min(maxGain, tailBenefit)));
      }
    }
    return new TransferCandidates(from, present.millis(), demand, others);
  }

  /**
   * Virtual machines cannot see that they share a host. So busy replicas count as sharing one if
   * their round trips are as short as the noise.
   */
  private boolean mayShareNoisyMachine(int leader, int other) {
    boolean sharesCpu = metrics.load(leader).sharesCpuWith(metrics.load(other));
    // On a laptop, the spikes of a busy moment stay in the round trips for some seconds.
    return metrics.areAllBusy()
        ? sharesCpu || metrics.majorityRtt(leader) <= MIN_GAIN_IF_BUSY_MILLIS
        : sharesCpu && metrics.majorityRtt(other) < LOOPBACK_RTT_MILLIS;
  }

  private DelayModel.Response response(PartitionId partition, int leader, int gone) {
    return metrics.isKnown(leader)
        ? model.response(partition, demands.get(partition), leader, gone, lastDecisionMillis)
        : DelayModel.Response.UNKNOWN;
  }

  @Override
  public void moved(PartitionId partition, ReplicaId to, double nowMillis, double pauseMillis) {
    decider.moved(partition, to, pauseMillis);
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
        : model.commitMillis(partition, from, to, lastDecisionMillis);
  }
}
