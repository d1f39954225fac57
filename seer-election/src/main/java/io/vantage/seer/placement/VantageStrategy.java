package io.vantage.seer.placement;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Places the leader of each partition where its requests, including packet-ins, are expected to be
 * answered soonest. {@link DelayModel} predicts the delays of all candidates from their measured
 * paths and loads, so that even a replica that never led can be judged at once. Leadership moves
 * when staying has cost as much as a transfer ({@link MoveDecider}).
 */
public final class VantageStrategy implements Strategy {
  private static final double MINUTE_MILLIS = 60_000;

  /** Smaller gains say nothing about places among near replicas without CPU time to spare. */
  private static final double CROWDED_MILLIS = 10;

  /** A leader that is gone for longer has not just stalled. */
  private static final double LONGEST_STALL_MILLIS = 3_000;

  private final VantageSettings settings;
  private final ClusterMetrics metrics;
  private final DelayModel model;
  private final MoveDecider decider;
  private final SiteSpread spread;
  private final TailBound tail;
  private final Map<PartitionId, Demand> demands = new HashMap<>();

  /** When each replica began its latest stall that was excused. */
  private final double[] excusedAt;

  private double now;

  public VantageStrategy(List<ReplicaId> replicas, VantageSettings settings) {
    this.settings = settings;
    this.metrics = new ClusterMetrics(replicas);
    this.model = new DelayModel(metrics);
    this.decider = new MoveDecider(settings);
    this.spread = new SiteSpread(settings);
    this.tail = new TailBound(settings, metrics, model);
    this.excusedAt = new double[replicas.size()];
    Arrays.fill(excusedAt, Double.NEGATIVE_INFINITY);
  }

  @Override
  public void observe(Observation observation) {
    metrics.observe(observation);
  }

  @Override
  public void report(ReplicaId source, CommitReport report) {
    if (source.equals(report.leader())) {
      int leader = metrics.place(report.leader());
      if (leader != ClusterMetrics.NOBODY) {
        double[] loads = metrics.loads(report.partition(), leader);
        model.learn(leader, loads, report.atMillis(), report.delayMillis());
      }
    }
  }

  @Override
  public List<Decision> decide(Situation situation) {
    now = situation.nowMillis();
    demands.keySet().retainAll(situation.partitions().keySet());
    spread.observe(situation);
    return situation.decideEach(this::decide);
  }

  private Decision decide(PartitionId partition, Situation.Partition led) {
    int leader = led.leader().map(metrics::place).orElse(ClusterMetrics.NOBODY);
    demands.put(partition, Demand.measured(metrics, partition, led.switches(), leader));
    if (leader == ClusterMetrics.NOBODY) {
      return new Decision.Stay(partition, "no leader is known");
    }
    if (isExcused(leader)) {
      return new Decision.Stay(partition, "its leader has stalled, for the first time in a minute");
    }
    DelayModel.Response present = response(partition, leader, ClusterMetrics.NOBODY);
    if (!present.isKnown()) {
      return new Decision.Stay(partition, "too little is measured yet");
    }
    Decision decision = decider.decide(partition, options(partition, leader, led, present), now);
    if (decision instanceof Decision.Move move) {
      spread.moving(partition, move.to(), now);
      metrics.moving(partition, leader, metrics.place(move.to()));
    }
    return decision;
  }

  /** A single stall is over before a transfer, which needs the leader, can even begin. */
  private boolean isExcused(int leader) {
    if (!metrics.isStalled(leader)) {
      return false;
    }
    if (now - excusedAt[leader] > MINUTE_MILLIS) {
      excusedAt[leader] = now;
    }
    return now - excusedAt[leader] < LONGEST_STALL_MILLIS;
  }

  private MoveOptions options(
      PartitionId partition, int leader, Situation.Partition led, DelayModel.Response present) {
    Demand demand = demands.get(partition);
    double excess = tail.excess(partition, demand, leader, false, now);
    // Others need not be clearly better than a leader that is not clearly within.
    boolean strict = tail.excess(partition, demand, leader, true, now) == 0;
    ReplicaId from = metrics.replicas().get(leader);
    Map<ReplicaId, MoveOptions.Other> others = new HashMap<>();
    for (ReplicaId id : led.targets()) {
      int place = metrics.place(id);
      DelayModel.Response other = response(partition, place, ClusterMetrics.NOBODY);
      if (place != leader && other.isKnown()) {
        double less = tail.relief(excess, tail.excess(partition, demand, place, strict, now));
        // A follower that stalls slows its leader down, and would itself be no faster one.
        double most = metrics.isSilent(place) ? 0 : Double.POSITIVE_INFINITY;
        double gain = present.gain(other);
        if (gain > 0 && gain < CROWDED_MILLIS && metrics.isCrowded() && !metrics.isFarApart()) {
          gain = 0;
        }
        others.put(
            id,
            new MoveOptions.Other(
                Math.min(most, gain),
                Math.min(most, spread.worth(from, id)),
                Math.min(most, less)));
      }
    }
    return new MoveOptions(from, present.millis(), demand, others);
  }

  private DelayModel.Response response(PartitionId partition, int leader, int gone) {
    return metrics.isKnown(leader)
        ? model.response(demands.get(partition), leader, gone, now)
        : DelayModel.Response.UNKNOWN;
  }

  @Override
  public void moved(PartitionId partition, ReplicaId to, double nowMillis, double pauseMillis) {
    decider.moved(partition, pauseMillis);
  }

  @Override
  public List<Candidate> candidates(PartitionId partition, Optional<ReplicaId> gone) {
    int ended = gone.map(metrics::place).orElse(ClusterMetrics.NOBODY);
    return demands.containsKey(partition)
        ? metrics.candidates(replica -> response(partition, replica, ended).parts())
        : List.of();
  }

  @Override
  public double commitDelay(PartitionId partition, ReplicaId source, ReplicaId leader) {
    int from = metrics.place(source);
    int to = metrics.place(leader);
    return from == ClusterMetrics.NOBODY || to == ClusterMetrics.NOBODY
        ? Double.NaN
        : model.commitMillis(from, to, metrics.loads(partition, to), now);
  }

  /** Sites and a bound for the slowest requests are worth moves that save no time. */
  @Override
  public boolean maySuspend() {
    return settings.sites().isEmpty() && settings.tailMillis() == Double.POSITIVE_INFINITY;
  }
}
