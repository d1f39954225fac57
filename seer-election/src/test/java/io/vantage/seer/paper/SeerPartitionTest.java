package io.vantage.seer.paper;

import static io.vantage.seer.placement.TestCluster.P1;
import static io.vantage.seer.placement.TestCluster.replica;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.ReplicaId;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.Placement;
import io.vantage.seer.placement.Situation;
import io.vantage.seer.placement.TestCluster;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Exploration, step by step; the closed loop is in {@link SeerStrategyTest}. */
class SeerPartitionTest {
  private static final double TERM = SeerPartition.PERIOD_MILLIS;
  private static final int SAMPLES = SeerPartition.MIN_EXPLORATION_SAMPLES;

  private final TestCluster cluster = new TestCluster(3).rtts(10);
  private final SeerStrategy strategy =
      new SeerStrategy(
          cluster.replicas,
          new SeerStrategy.Parts(true, false),
          random -> new OrdinaryLeastSquares(),
          1);
  private final SeerPartition partition = new SeerPartition(P1, strategy);
  private double now;

  @BeforeEach
  void observe() {
    cluster.observations(0).forEach(strategy::observe);
  }

  @Test
  void shouldLetEveryNovelReplicaLeadForATermThePresentLeaderFirst() {
    explore(cluster.replicas, 2);

    assertThat(decide(2, 0)).isInstanceOf(Decision.Stay.class);
    report(2, SAMPLES);
    assertThat(target(decide(2, TERM))).isEqualTo(replica(1));
    assertThat(decide(1, TERM)).isInstanceOf(Decision.Stay.class);
    report(1, SAMPLES);
    assertThat(target(decide(1, 2 * TERM))).isEqualTo(replica(3));
  }

  @Test
  void shouldNotEndATermBeforeItsTime() {
    explore(List.of(replica(1), replica(2)), 1);
    decide(1, 0);
    report(1, 10 * SAMPLES);

    assertThat(decide(1, TERM - 1)).isInstanceOf(Decision.Stay.class);
  }

  @Test
  void shouldWaitForSamplesUpToThreeTerms() {
    explore(List.of(replica(1), replica(2)), 1);
    decide(1, 0);
    report(1, SAMPLES - 1);

    assertThat(decide(1, 2 * TERM)).isInstanceOf(Decision.Stay.class);
    assertThat(target(decide(1, 3 * TERM))).isEqualTo(replica(2));
  }

  @Test
  void shouldGiveUpAReplicaThatDoesNotBecomeLeader() {
    explore(List.of(replica(2), replica(3)), 1);
    assertThat(decide(1, -TERM)).isInstanceOf(Decision.Stay.class);

    assertThat(target(decide(1, 0))).isEqualTo(replica(2));
    assertThat(target(decide(1, 3 * TERM))).isEqualTo(replica(2));
    assertThat(target(decide(1, 3 * TERM + 1))).isEqualTo(replica(3));
  }

  @Test
  void shouldChooseAmongThoseThatMayLead() {
    explore(cluster.replicas, 1);
    for (int leader = 1; leader <= 3; leader++) {
      decide(leader, (leader - 1) * TERM);
      report(leader, SAMPLES, 40 - 10 * leader);
      decide(leader, leader * TERM);
    }

    assertThat(predicted(1, 1, 2, 3)).isEqualTo(replica(3));
    assertThat(predicted(1, 1, 2)).isEqualTo(replica(2));
    assertThat(predicted(3, 1, 2)).isNull();
  }

  private void explore(List<ReplicaId> novel, int leader) {
    partition.explore(
        novel, new Situation.Partition(Optional.of(replica(leader)), Set.of(), cluster.replicas));
  }

  private ReplicaId predicted(int leader, Integer... mayLead) {
    List<ReplicaId> others = Stream.of(mayLead).map(TestCluster::replica).toList();
    now += 10 * TERM;
    decide(leader, now);
    return target(partition.decide(replica(leader), now + TERM, others));
  }

  private Decision decide(int leader, double now) {
    return partition.decide(replica(leader), now, cluster.replicas);
  }

  private static ReplicaId target(Decision decision) {
    return Placement.targetOf(decision).orElse(null);
  }

  private void report(int leader, int samples) {
    report(leader, samples, 20);
  }

  private void report(int leader, int samples, double delay) {
    double[] features = strategy.features(replica(leader)).orElseThrow();
    for (int i = 0; i < samples; i++) {
      for (int source = 1; source <= 3; source++) {
        partition.report(replica(source), cluster.report(leader, 0, delay), features);
      }
    }
  }
}
