package io.vantage.seer.placement;

import com.google.common.collect.ImmutableMap;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A baseline strategy that places leaders by round-trip times alone. It adds the weighted round
 * trips to the sources of requests and the round trip to a majority. It decides as often as {@link
 * VantageStrategy}, but ignores load and learns nothing.
 */
public final class RttOnlyStrategy implements Strategy {

  private static final double MIN_GAIN_MILLIS = 0.5;

  private final ClusterMetrics metrics;
  private final Map<PartitionId, Demand> demands = new HashMap<>();

  public RttOnlyStrategy(List<ReplicaId> replicas) {
    this.metrics = new ClusterMetrics(replicas);
  }

  @Override
  public void observe(Observation observation) {
    metrics.observe(observation);
  }

  @Override
  public List<Decision> decide(Situation situation) {
    demands.keySet().retainAll(situation.partitions().keySet());
    return situation.decideEach(this::decide);
  }

  private Decision decide(PartitionId partition, Situation.Partition partitionState) {
    int leader = partitionState.leader().map(metrics::indexOf).orElse(ClusterMetrics.NO_REPLICA);
    demands.put(partition, Demand.measured(metrics, partition, partitionState.switches(), leader));
    List<Candidate> all = candidates(partition, Optional.empty());
    Optional<Candidate> best =
        all.stream().filter(each -> partitionState.targets().contains(each.replica())).findFirst();
    double gain =
        Candidate.scoreOf(all, partitionState.leader())
            - best.map(Candidate::score).orElse(Double.NaN);
    if (Double.isNaN(gain)) {
      return new Decision.Stay(partition, "there are not enough measurements yet");
    }
    ReplicaId to = best.get().replica();
    return gain > MIN_GAIN_MILLIS
        ? new Decision.Move(partition, partitionState.leader().get(), to, gain, to + " is nearer")
        : new Decision.Stay(partition, "no other replica is nearer by more than the margin");
  }

  @Override
  public List<Candidate> candidates(PartitionId partition, Optional<ReplicaId> gone) {
    Demand demand = demands.get(partition);
    return demand == null ? List.of() : metrics.candidates(leader -> parts(demand, leader));
  }

  private Map<String, Double> parts(Demand demand, int leader) {
    double sources = 0;
    for (int source = 0; source < metrics.size(); source++) {
      if (demand.sources()[source] > 0) { // the path of a dead replica is not known
        sources += demand.sources()[source] * metrics.rtt(source, leader);
      }
    }
    double switches = demand.switchMillis()[leader];
    double majority = demand.commits() * metrics.majorityRtt(leader);
    return ImmutableMap.of("switches", switches, "sources", sources, "majority", majority);
  }

  @Override
  public double commitDelay(PartitionId partition, ReplicaId source, ReplicaId leader) {
    int from = metrics.indexOf(source);
    int to = metrics.indexOf(leader);
    return from == ClusterMetrics.NO_REPLICA || to == ClusterMetrics.NO_REPLICA
        ? Double.NaN
        : metrics.rtt(from, to) + metrics.majorityRtt(to);
  }
}
