package io.vantage.seer.placement;

import static io.vantage.seer.placement.TestCluster.P1;
import static io.vantage.seer.placement.TestCluster.replica;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlacementTest {
  private static final PlacementSettings SETTINGS = new PlacementSettings(6, 500, 2_000);

  private final TestCluster cluster = new TestCluster(3).rtts(10);
  private final Scripted strategy = new Scripted();
  private final Placement placement = new Placement(strategy, SETTINGS);

  @Test
  void shouldCarryAWishThrough() {
    observeAll(0);
    strategy.proposal = move(1, 2);

    assertThat(placement.decide(cluster.ledBy(1, 0))).containsExactly(move(1, 2));
  }

  @Test
  void shouldNotMoveTwiceAtATime() {
    observeAll(0);
    strategy.proposal = move(1, 2);
    placement.decide(cluster.ledBy(1, 0));

    assertThat(reasonAt(1_000, 1)).contains("in progress");
    placement.failed(P1, replica(2));
    assertThat(reasonAt(2_000, 1)).contains("failed");
    observeAll(3_500);
    assertThat(placement.decide(cluster.ledBy(1, 3_500))).containsExactly(move(1, 2));
  }

  @Test
  void shouldKeepTheMinimumTerm() {
    observeAll(0);
    strategy.proposal = move(1, 2);
    placement.decide(cluster.ledBy(1, 0));
    placement.moved(P1, replica(2), 30, 30);
    strategy.proposal = move(2, 1);

    assertThat(reasonAt(529, 2)).contains("minimum term");
    assertThat(placement.decide(cluster.ledBy(2, 530))).containsExactly(move(2, 1));
  }

  @Test
  void shouldNotMoveToASilentReplica() {
    observeAll(0);
    placement.observe(cluster.observation(1, 5_000));
    strategy.proposal = move(1, 2);

    assertThat(reasonAt(5_000, 1)).contains("r2").contains("no recent measurements");
    placement.observe(cluster.observation(2, 5_000));
    assertThat(placement.decide(cluster.ledBy(1, 5_000))).containsExactly(move(1, 2));
  }

  @Test
  void shouldHideSilentReplicasFromTheChoice() {
    observeAll(0);
    placement.observe(cluster.observation(1, 5_000));
    placement.observe(cluster.observation(3, 5_000));

    placement.decide(cluster.ledBy(1, 5_000));

    assertThat(strategy.mayLead).containsExactly(replica(1), replica(3));
  }

  @Test
  void shouldOfferTheOthersAfterAMoveHasFailed() {
    observeAll(0);
    strategy.proposal = move(1, 2);
    placement.decide(cluster.ledBy(1, 0));
    placement.failed(P1, replica(2));
    placement.decide(cluster.ledBy(1, 100));
    placement.failed(P1, replica(2));

    observeAll(2_500);
    strategy.proposal = move(1, 3);

    assertThat(placement.decide(cluster.ledBy(1, 2_500))).containsExactly(move(1, 3));
    assertThat(strategy.mayLead).containsExactly(replica(1), replica(3));
  }

  @Test
  void shouldLeaveALeaderThatAPersonChose() {
    observeAll(0);
    strategy.proposal = move(1, 2);
    TreeMap<PartitionId, Situation.Partition> led = new TreeMap<>();
    led.put(P1, new Situation.Partition(Optional.of(replica(1)), Set.of(), List.of()));

    assertThat(placement.decide(new Situation(0, cluster.replicas, Set.of(), led)))
        .singleElement()
        .isInstanceOf(Decision.Stay.class)
        .matches(decision -> decision.reason().startsWith("moved here manually"));
  }

  @Test
  void shouldBlameNobodyWhenAllReplicasAreDrained() {
    observeAll(0);
    TreeMap<PartitionId, Situation.Partition> led = new TreeMap<>();
    led.put(P1, new Situation.Partition(Optional.of(replica(1)), Set.of(), List.of()));

    assertThat(placement.decide(new Situation(0, List.of(), Set.of(), led)))
        .containsExactly(new Decision.Stay(P1, "all replicas are drained"));
  }

  @Test
  void shouldLeaveADrainedReplicaAlone() {
    observeAll(0);
    strategy.proposal = move(1, 2);
    List<ReplicaId> mayLead = List.of(replica(1), replica(3));
    TreeMap<PartitionId, Situation.Partition> led = new TreeMap<>();
    led.put(P1, new Situation.Partition(Optional.of(replica(1)), Set.of(), mayLead));

    assertThat(placement.decide(new Situation(0, mayLead, Set.of(), led)))
        .containsExactly(new Decision.Stay(P1, "r2 is drained"));
  }

  @Test
  void shouldNotMoveWhatHasNoLeaderOrIsUnknown() {
    observeAll(0);
    strategy.proposal = move(1, 2);

    assertThat(placement.decide(cluster.situation(0, Optional.empty())))
        .allMatch(Decision.Stay.class::isInstance);
    assertThat(placement.decide(new Situation(0, cluster.replicas, Set.of(), new TreeMap<>())))
        .isEmpty();
    assertThat(placement.decide(cluster.ledBy(2, 0))).allMatch(Decision.Stay.class::isInstance);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void shouldNeverExceedTheBoundWhateverTheStrategyWants(long seed) {
    Random random = new Random(seed);
    Placement restless = new Placement(new Restless(cluster.replicas, random), SETTINGS);
    Map<PartitionId, ReplicaId> leaders = new TreeMap<>();
    Map<PartitionId, Deque<Double>> moves = new HashMap<>();
    Map<PartitionId, Double> latest = new HashMap<>();
    for (int p = 1; p <= 4; p++) {
      leaders.put(PartitionId.data(p), replica(1));
    }
    double now = 0;
    int all = 0;
    for (int step = 0; step < 15_000; step++) {
      now += 200 * random.nextDouble();
      for (int i = 1; i <= 3; i++) {
        restless.observe(cluster.observation(i, now));
      }
      for (Decision decision : restless.decide(situation(now, leaders))) {
        Optional<ReplicaId> to = Placement.targetOf(decision);
        if (to.isEmpty()) {
          continue;
        }
        all++;
        assertBound(moves.computeIfAbsent(decision.partition(), id -> new ArrayDeque<>()), now);
        Double before = latest.put(decision.partition(), now);
        assertThat(before == null ? 500 : now - before).isGreaterThanOrEqualTo(500);
        if (random.nextBoolean()) {
          leaders.put(decision.partition(), to.get());
          restless.moved(decision.partition(), to.get(), now, 20);
        } else {
          restless.failed(decision.partition(), to.get());
        }
      }
    }
    assertThat(all).as("seed %d", seed).isGreaterThan(100);
  }

  private static void assertBound(Deque<Double> moves, double now) {
    while (!moves.isEmpty() && now - moves.getFirst() >= 60_000) {
      moves.removeFirst();
    }
    moves.addLast(now);
    assertThat(moves)
        .as("a burst of three, and then one every ten seconds")
        .hasSizeLessThanOrEqualTo(8);
  }

  @Test
  void shouldHideImpossibleValuesFromTheStrategy() {
    cluster.rtt(1, 2, Double.NaN).rtt(1, 3, -4);
    cluster.switchRtts.get(replica(1)).put(TestCluster.dpid(1), 1e9);
    cluster.commandRates.get(replica(1)).put(P1, Double.NEGATIVE_INFINITY);

    placement.observe(cluster.observation(1, 0));

    assertThat(strategy.observed).hasSize(1);
    Observation seen = strategy.observed.get(0);
    assertThat(seen.replicaRtts()).isEmpty();
    assertThat(seen.switchRtts()).isEmpty();
    assertThat(seen.commandRates()).isEmpty();
  }

  @Test
  void shouldHideAnOldObservationFromTheStrategy() {
    placement.observe(cluster.observation(1, 100));
    placement.observe(cluster.observation(1, 50));

    assertThat(strategy.observed).extracting(Observation::atMillis).containsExactly(100.0);
  }

  @Test
  void shouldHideImpossibleReportsFromTheStrategy() {
    observeAll(0);
    for (double delay : new double[] {Double.NaN, -1, 1e9, Double.POSITIVE_INFINITY}) {
      placement.report(replica(1), cluster.report(2, 0, delay));
    }
    placement.report(replica(1), cluster.report(2, Double.NaN, 5));
    placement.report(replica(1), cluster.report(2, 0, 5));

    assertThat(strategy.reported).extracting(CommitReport::delayMillis).containsExactly(5.0);
  }

  @Test
  void shouldLayThePredictedBesideTheMeasured() {
    observeAll(0);
    strategy.predicted = 12;
    placement.decide(cluster.ledBy(1, 0));
    for (int i = 0; i < 100; i++) {
      placement.report(replica(2), cluster.report(1, i, 10));
    }

    Explanation explanation = placement.explain(id -> List.of()).get(P1);

    assertThat(explanation.measuredMillis()).isCloseTo(10, within(1e-9));
    assertThat(explanation.predictedMillis()).isCloseTo(12, within(1e-9));
    assertThat(explanation.medianErrorPercent()).isCloseTo(20, within(1e-9));
  }

  @Test
  void shouldReportWhatItsMovesSave() {
    cluster.commitRates.get(replica(1)).put(P1, 100.0);
    strategy.candidates = List.of(candidate(1, 10), candidate(2, 4), candidate(3, 7));
    decideAt(0, 1);
    decideAt(1_000, 1);
    strategy.proposal = move(1, 2);
    decideAt(1_000, 1);
    placement.moved(P1, replica(2), 1_000, 20);
    strategy.proposal = new Decision.Stay(P1, "well placed");
    decideAt(2_000, 2);
    decideAt(3_000, 2);

    TrackRecord record = placement.trackRecord(0);
    assertThat(record.moves()).isEqualTo(1);
    assertThat(record.baselineMillis()).isCloseTo(3 * 100 * 10, within(1e-9));
    // Two requests came during the pause and waited for half of it.
    assertThat(record.savedMillis()).isCloseTo(2 * 100 * (10 - 4) - 2 * 10, within(1e-9));
    assertThat(placement.explain(id -> List.of()).get(P1).baselineLeader()).contains(replica(1));

    placement.moved(P1, replica(3), 3_500, Double.NaN);
    decideAt(4_000, 3);
    assertThat(placement.trackRecord(0).savedMillis()).isEqualTo(record.savedMillis());
    assertThat(placement.explain(id -> List.of()).get(P1).baselineLeader()).contains(replica(3));
  }

  /** Without SEER, it would have handed over too. */
  @Test
  void shouldClaimNoSavingsAgainstADrainedReplica() {
    cluster.commitRates.get(replica(1)).put(P1, 100.0);
    strategy.candidates = List.of(candidate(1, 10), candidate(2, 4));
    decideAt(0, 1);
    strategy.proposal = move(1, 2);
    decideAt(1_000, 1);
    placement.moved(P1, replica(2), 1_000, 20);
    double before = placement.trackRecord(0).savedMillis();

    observeAll(2_000);
    List<ReplicaId> mayLead = List.of(replica(2), replica(3));
    placement.decide(new Situation(2_000, mayLead, Set.of(), cluster.ledBy(2, 2_000).partitions()));

    assertThat(placement.trackRecord(0).savedMillis()).isEqualTo(before);
  }

  @Test
  void shouldReportHowSureTheSavingsAre() {
    TrackRecord.Minutes minutes = TrackRecord.Minutes.NONE;
    double saved = 0;
    for (double each : new double[] {10, 20, 30, 20, 10, 30}) {
      minutes = minutes.and(100, each);
      saved += each;
    }
    TrackRecord record = new TrackRecord(0, 1, 0, 600, saved, minutes, Map.of());

    // The mean of six values with a standard deviation of 8.94.
    assertThat(record.savedPercent()).isCloseTo(20, within(1e-9));
    assertThat(record.savedPercentError()).isCloseTo(1.96 * 8.944 / Math.sqrt(6), within(0.01));
  }

  @Test
  void shouldNotBeSurerOfTheSavingsAfterMinutesWithoutRequests() {
    strategy.candidates = List.of(candidate(1, 10));
    for (int second = 0; second < 400; second++) {
      decideAt(second * 1_000, 1);
    }
    cluster.commitRates.get(replica(1)).put(P1, 100.0);
    decideAt(400_000, 1);

    assertThat(placement.trackRecord(0).savedPercent()).isZero();
    assertThat(placement.trackRecord(0).savedPercentError()).isNaN();
  }

  @Test
  void shouldGiveNoScoreToAReplicaThatIsSilent() {
    strategy.candidates = List.of(candidate(1, 10), candidate(2, 20_000));
    observeAll(0);
    placement.observe(cluster.observations(10_000).get(0));

    placement.decide(cluster.ledBy(1, 10_000));

    assertThat(placement.explain(id -> List.of()).get(P1).candidates())
        .extracting(each -> Double.isNaN(each.score()))
        .containsExactly(false, true);
  }

  @Test
  void shouldNameTheSuccessorsOfALeaderThatMayLeadTheBestFirst() {
    strategy.candidates = List.of(candidate(3, 4), candidate(1, 7), candidate(2, 10));
    decideAt(1_000, 1);

    assertThat(placement.successors(replica(2)))
        .isEqualTo(Map.of(P1, List.of(replica(3), replica(1), replica(2))));
  }

  @Test
  void shouldGoOnWithTheTrackRecordOfThePredecessorButNotWithALeaderThatHasDied() {
    TrackRecord inherited =
        new TrackRecord(
            -5_000,
            7,
            1,
            900,
            90,
            TrackRecord.Minutes.NONE,
            Map.of(P1, replica(1), PartitionId.data(2), replica(1)));
    observeAll(0);
    placement.moved(P1, replica(2), 1_500, Double.NaN);

    placement.continueRecord(inherited, 1_000);

    TrackRecord record = placement.trackRecord(0);
    assertThat(record.moves()).isEqualTo(7);
    assertThat(record.savedPercent()).isEqualTo(10);
    assertThat(record.baselineLeaders())
        .isEqualTo(Map.of(P1, replica(2), PartitionId.data(2), replica(1)));
  }

  @Test
  void shouldNotCountAgainWhatThePredecessorCounted() {
    cluster.commitRates.get(replica(1)).put(P1, 100.0);
    strategy.candidates = List.of(candidate(1, 10));
    placement.continueRecord(
        new TrackRecord(0, 7, 1, 900, 90, TrackRecord.Minutes.NONE, Map.of()), 99_000);

    decideAt(100_000, 1);
    assertThat(placement.trackRecord(0).baselineMillis()).isEqualTo(900);

    decideAt(101_000, 1);
    assertThat(placement.trackRecord(0).baselineMillis()).isCloseTo(900 + 100 * 10, within(1e-9));
  }

  private void decideAt(double now, int leader) {
    observeAll(now);
    placement.decide(cluster.ledBy(leader, now));
  }

  private static Candidate candidate(int replica, double millis) {
    return new Candidate(replica(replica), millis, Map.of(), "");
  }

  private void observeAll(double now) {
    cluster.observations(now).forEach(placement::observe);
  }

  private String reasonAt(double now, int leader) {
    List<Decision> decisions = placement.decide(cluster.ledBy(leader, now));
    assertThat(decisions).hasSize(1).allMatch(Decision.Stay.class::isInstance);
    return decisions.get(0).reason();
  }

  private static Decision move(int from, int to) {
    return new Decision.Move(P1, replica(from), replica(to), 1, "because");
  }

  private Situation situation(double now, Map<PartitionId, ReplicaId> leaders) {
    TreeMap<PartitionId, Situation.Partition> led = new TreeMap<>();
    leaders.forEach((id, leader) ->
        led.put(id, new Situation.Partition(Optional.of(leader), Set.of(), cluster.replicas)));
    return new Situation(now, cluster.replicas, Set.of(), led);
  }

  /** Wants what it is told to. */
  private static class Scripted implements Strategy {
    final List<Observation> observed = new ArrayList<>();
    final List<CommitReport> reported = new ArrayList<>();
    Decision proposal = new Decision.Stay(P1, "nothing to do");
    double predicted = Double.NaN;
    List<ReplicaId> mayLead = List.of();
    List<Candidate> candidates = List.of();

    @Override
    public void observe(Observation observation) {
      observed.add(observation);
    }

    @Override
    public void report(ReplicaId source, CommitReport report) {
      reported.add(report);
    }

    @Override
    public List<Decision> decide(Situation situation) {
      situation.partitions().values().forEach(led -> mayLead = led.targets());
      return List.of(proposal);
    }

    @Override
    public List<Candidate> candidates(PartitionId partition, Optional<ReplicaId> gone) {
      return candidates;
    }

    @Override
    public double commitDelay(PartitionId partition, ReplicaId source, ReplicaId leader) {
      return predicted;
    }
  }

  /** Wants to be elsewhere at every opportunity. */
  private static final class Restless extends Scripted {
    private final List<ReplicaId> replicas;
    private final Random random;

    Restless(List<ReplicaId> replicas, Random random) {
      this.replicas = replicas;
      this.random = random;
    }

    @Override
    public List<Decision> decide(Situation situation) {
      List<Decision> wishes = new ArrayList<>();
      situation
          .partitions()
          .forEach((id, led) -> {
            ReplicaId from = led.leader().orElseThrow();
            ReplicaId to = replicas.get(random.nextInt(replicas.size()));
            wishes.add(
                random.nextBoolean()
                    ? new Decision.Move(id, from, to, 1, "restless")
                    : new Decision.Explore(id, from, to, "restless"));
          });
      return wishes;
    }
  }
}
