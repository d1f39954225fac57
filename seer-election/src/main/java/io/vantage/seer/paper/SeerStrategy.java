package io.vantage.seer.paper;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.seer.placement.Candidate;
import io.vantage.seer.placement.ClusterMetrics;
import io.vantage.seer.placement.CommitReport;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.Observation;
import io.vantage.seer.placement.Situation;
import io.vantage.seer.placement.Strategy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Implements SEER as the paper describes it. For each partition and replica, a regression predicts
 * the commit delay from the replica's observation. Every 2 seconds (T_P in the paper), leadership
 * is transferred to the replica with the lowest predicted mean. Every 20 seconds (T_N), the
 * strategy searches for replicas in a novel state, which is one that their model has not seen. Each
 * of them leads for a short time, so that its model can learn.
 */
public final class SeerStrategy implements Strategy {
  /** T_N, the interval between searches for novel states. */
  private static final double NOVELTY_MILLIS = 20_000;

  final List<ReplicaId> replicas;
  final Parts parts;
  private final Function<RandomGenerator, Predictor> predictor;
  private final SplittableRandom random;
  private final ClusterMetrics metrics;
  private final Map<ReplicaId, Observation> newest = new HashMap<>();

  /** The novelty detector of each replica (SSD in the paper, section III-D). */
  private final Map<ReplicaId, NoveltyDetector> noveltyDetectors = new HashMap<>();

  /** The features of each replica since the last search. */
  private final ListMultimap<ReplicaId, double[]> windows =
      MultimapBuilder.treeKeys().arrayListValues().build();

  private final Map<PartitionId, SeerPartition> partitions = new HashMap<>();
  private double searchedAt = Double.NaN;

  /**
   * The parts that the paper switches on and off (figure 7).
   *
   * @param predictions option P in the paper: whether to predict every 2 seconds, and not only
   *     after a search for novel states
   * @param rehearsal option H in the paper: whether to mix old training samples with new ones
   */
  public record Parts(boolean predictions, boolean rehearsal) {}

  /**
   * Creates the strategy.
   *
   * @param predictor creates an unfitted predictor
   */
  public SeerStrategy(
      List<ReplicaId> replicas,
      Parts parts,
      Function<RandomGenerator, Predictor> predictor,
      long seed) {
    this.replicas = List.copyOf(replicas);
    this.parts = parts;
    this.metrics = new ClusterMetrics(replicas);
    this.predictor = predictor;
    this.random = new SplittableRandom(seed);
  }

  @Override
  public void observe(Observation observation) {
    metrics.observe(observation);
    newest.put(observation.replica(), observation);
    features(observation.replica()).ifPresent(x -> windows.put(observation.replica(), x));
  }

  @Override
  public void report(ReplicaId source, CommitReport report) {
    features(report.leader())
        .ifPresent(x -> partition(report.partition()).report(source, report, x));
  }

  private SeerPartition partition(PartitionId id) {
    return partitions.computeIfAbsent(id, key -> new SeerPartition(key, this));
  }

  /** Returns an unfitted model. */
  LeaderModel newModel() {
    return new LeaderModel(
        predictor.apply(random.split()),
        new Rehearsal(parts.rehearsal ? LeaderModel.MAX_SAMPLES : 0, random.split()));
  }

  @Override
  public List<Decision> decide(Situation situation) {
    double now = situation.nowMillis();
    partitions.keySet().retainAll(situation.partitions().keySet());
    situation.partitions().forEach((id, state) -> partition(id).measure(metrics, state));
    searchForNovelStates(situation, now);
    return situation.decideEach((id, partitionState) ->
        partitionState
            .leader()
            .map(leader -> partition(id).decide(leader, now, partitionState.targets()))
            .orElseGet(() -> new Decision.Stay(id, "no leader is known")));
  }

  /**
   * Searches for novel states every T_N. The first search is T_P after the start, when every state
   * is new.
   */
  private void searchForNovelStates(Situation situation, double now) {
    if (Double.isNaN(searchedAt)) {
      searchedAt = now - NOVELTY_MILLIS + SeerPartition.PERIOD_MILLIS;
    }
    if (now - searchedAt >= NOVELTY_MILLIS) {
      searchedAt = now;
      List<ReplicaId> novel = windows.keySet().stream().filter(this::isNovel).toList();
      windows.clear();
      situation
          .partitions()
          .forEach((id, partitionState) -> partition(id).explore(novel, partitionState));
    }
  }

  private boolean isNovel(ReplicaId replica) {
    return noveltyDetectors
        .computeIfAbsent(replica, id -> new NoveltyDetector())
        .examine(windows.get(replica));
  }

  /** Returns the latest features of a replica, or empty until all are measured. */
  Optional<double[]> features(ReplicaId replica) {
    return Optional.ofNullable(newest.get(replica))
        .flatMap(observation -> SampleAssembly.features(replicas, observation));
  }

  /** Returns true, so that every replica fits its own models, and the next elector can use them. */
  @Override
  public boolean learns() {
    return true;
  }

  @Override
  public List<Candidate> candidates(PartitionId partition, Optional<ReplicaId> gone) {
    SeerPartition known = partition(partition);
    return replicas.stream().map(known::candidate).sorted(Candidate.BEST_FIRST).toList();
  }

  @Override
  public double commitDelay(PartitionId partition, ReplicaId source, ReplicaId leader) {
    int index = replicas.indexOf(source);
    return index < 0 || !replicas.contains(leader)
        ? Double.NaN
        : partition(partition).predict(leader).map(delays -> delays[index]).orElse(Double.NaN);
  }
}
