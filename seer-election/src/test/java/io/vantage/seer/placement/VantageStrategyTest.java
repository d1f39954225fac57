package io.vantage.seer.placement;

import static io.vantage.seer.placement.TestCluster.P1;
import static io.vantage.seer.placement.TestCluster.dpid;
import static io.vantage.seer.placement.TestCluster.replica;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.seer.DefaultSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Closed loop: what the strategy decides is done, and delays follow a law of the test's own. */
class VantageStrategyTest {
  private static final PlacementSettings LIMITS = DefaultSettings.LIMITS;
  private static final double PAUSE = 30;
  private static final double SERVICE = 2;

  private final TestCluster cluster = new TestCluster(3).rtt(1, 2, 10).rtt(2, 3, 10).rtt(1, 3, 20);
  private final double[] service = {SERVICE, SERVICE, SERVICE};
  private final Random random = new Random(5);
  private final List<Integer> moves = new ArrayList<>();
  private DatapathId[] switches = {};
  private VantageStrategy strategy = new VantageStrategy(cluster.replicas, DefaultSettings.VANTAGE);
  private final Placement placement = new Placement(strategy, LIMITS);
  private int leader = 1;
  private int silent;
  private double now;

  @Test
  void shouldLeadFromTheMiddleWithinTwoSeconds() {
    run(2_000);

    assertThat(leader).isEqualTo(2);
    run(60_000);
    assertThat(moves).containsExactly(2);
  }

  @Test
  void shouldFollowAStepOfThePathsAndComeBack() {
    run(10_000);
    cluster.rtt(1, 2, 50).rtt(2, 3, 50);
    run(500);
    assertThat(leader).isNotEqualTo(2);
    cluster.rtt(1, 2, 10).rtt(2, 3, 10);
    run(2_000);
    assertThat(leader).as("the delay was short, and may come again").isNotEqualTo(2);
    run(10_000);

    assertThat(leader).isEqualTo(2);
    assertThat(moves).hasSize(3);
  }

  @Test
  void shouldFollowTheRequests() {
    run(10_000);
    cluster.commandRates.get(replica(3)).put(P1, 500.0);
    cluster.commitRates.get(replica(2)).put(P1, 500.0);
    run(1_000);

    assertThat(leader).isEqualTo(3);
  }

  @Test
  void shouldKeepTheSlowestRequestsWithinABound() {
    cluster.commandRates.get(replica(1)).put(P1, 95.0);
    cluster.commandRates.get(replica(3)).put(P1, 5.0);
    cluster.commitRates.get(replica(1)).put(P1, 100.0);
    run(5_000);
    assertThat(leader).isEqualTo(1);

    VantageSettings bound = new VantageSettings(1, 0.01, List.of(), 2, 25);
    placement.use(new VantageStrategy(cluster.replicas, bound));
    run(5_000);

    assertThat(leader).isEqualTo(2);
  }

  @Test
  void shouldKeepToABoundOfSecondsThatIsHardlyExceeded() {
    cluster.rtt(1, 2, 500).rtt(2, 3, 500).rtt(1, 3, 1_000);
    cluster.commandRates.get(replica(1)).put(P1, 95.0);
    cluster.commandRates.get(replica(3)).put(P1, 5.0);
    cluster.commitRates.get(replica(1)).put(P1, 100.0);
    run(5_000);
    assertThat(leader).isEqualTo(1);

    VantageSettings bound = new VantageSettings(1, 0.01, List.of(), 2, 1_480);
    placement.use(new VantageStrategy(cluster.replicas, bound));
    run(5_000);

    assertThat(leader).isEqualTo(2);
  }

  @Test
  void shouldLeadFromTheMiddleThoughOneSwitchIsFarFromEverybody() {
    switches = new DatapathId[] {dpid(1)};
    for (int i = 1; i <= 3; i++) {
      cluster.switchRtts.get(replica(i)).put(dpid(1), 200.0);
    }
    cluster.packetInRates.get(replica(1)).put(dpid(1), 0.5);
    VantageSettings bound = new VantageSettings(1, 0.01, List.of(), 2, 100);
    placement.use(new VantageStrategy(cluster.replicas, bound));

    run(5_000);

    assertThat(leader).isEqualTo(2);
  }

  @Test
  void shouldNotGoToAndFroWhereOneRequestInAHundredComesFromFarAway() {
    VantageSettings bound = new VantageSettings(1, 0.01, List.of(), 2, 25);
    placement.use(new VantageStrategy(cluster.replicas, bound));
    cluster.commandRates.get(replica(1)).put(P1, 99.0);
    cluster.commandRates.get(replica(2)).put(P1, 0.0);
    cluster.commitRates.get(replica(1)).put(P1, 100.0);

    for (int second = 0; second < 60; second++) {
      cluster.commandRates.get(replica(3)).put(P1, second % 2 == 0 ? 0.9 : 1.1);
      run(1_000);
    }

    assertThat(moves).hasSizeLessThanOrEqualTo(2);
  }

  /** Without it, the majority is far away; that does not make it a better leader. */
  @Test
  void shouldNotMoveToTheFollowerThatHasJustStalled() {
    cluster.rtt(1, 2, 1).rtt(1, 3, 80).rtt(2, 3, 80);
    run(5_000);
    moves.clear();
    int stalled = leader == 1 ? 2 : 1;

    cluster.sick.add(replica(stalled));
    run(900);

    assertThat(moves).doesNotContain(stalled);
  }

  @Test
  void shouldFollowThePacketIns() {
    switches = new DatapathId[] {dpid(1)};
    for (int i = 1; i <= 3; i++) {
      cluster.switchRtts.get(replica(i)).put(dpid(1), i == 1 ? 1.0 : 40.0);
    }
    cluster.packetInRates.get(replica(2)).put(dpid(1), 300.0);
    cluster.commitRates.get(replica(2)).put(P1, 300.0);
    run(1_000);

    assertThat(leader).isEqualTo(1);
  }

  @Test
  void shouldNotLeadFromAReplicaThatDoesNotReachTheSwitches() {
    switches = new DatapathId[] {dpid(1)};
    cluster.switchRtts.get(replica(1)).put(dpid(1), 40.0);
    cluster.packetInRates.get(replica(1)).put(dpid(1), 300.0);
    run(60_000);

    assertThat(leader).isEqualTo(1);
  }

  @Test
  void shouldNotCountOnTheWayToASwitchByADeadReplica() {
    cluster.rtts(1);
    switches = new DatapathId[] {dpid(1)};
    cluster.switchRtts.get(replica(1)).put(dpid(1), 40.0);
    cluster.switchRtts.get(replica(3)).put(dpid(1), 1.0);
    cluster.packetInRates.get(replica(1)).put(dpid(1), 300.0);
    cluster.observations(now).forEach(placement::observe);

    silent = 3;
    double overdue = 2 * Observation.MAX_MILLIS;
    cluster.rtts.get(replica(1)).put(replica(3), overdue);
    cluster.rtts.get(replica(2)).put(replica(3), overdue);
    now = 20_000;
    run(60_000);

    assertThat(moves).isEmpty();
  }

  @Test
  void shouldNotLeaveALeaderForASwitchThatMayJustBeConnecting() {
    cluster.rtts(10);
    run(5_000);
    int before = leader;
    int other = before == 3 ? 1 : 3;
    switches = new DatapathId[] {dpid(1)};
    cluster.switchRtts.get(replica(other)).put(dpid(1), 10.0);
    cluster.packetInRates.get(replica(other)).put(dpid(1), 100.0);
    moves.clear();

    run(4_500);
    assertThat(moves).isEmpty();
    run(2_500);
    assertThat(leader).isEqualTo(other);
  }

  @Test
  void shouldTakeTheNextBestWhileTheBestIsSilent() {
    cluster.rtt(1, 2, 30).rtt(2, 3, 8).rtt(1, 3, 10);
    cluster.commandRates.get(replica(2)).put(P1, 60.0);
    silent = 3;
    run(10_000);
    assertThat(moves).containsExactly(2);

    silent = 0;
    run(2_000);
    assertThat(leader).isEqualTo(3);
  }

  @Test
  void shouldNotCountTheRequestsOfADeadReplica() {
    cluster.rtt(1, 2, 20).rtt(1, 3, 30).rtt(2, 3, 2);
    cluster.commandRates.get(replica(1)).put(P1, 1_000.0);
    cluster.commandRates.get(replica(3)).put(P1, 800.0);
    run(10_000);
    assertThat(leader).isEqualTo(2);
    moves.clear();
    silent = 3;
    run(700);
    cluster.rtt(1, 3, 900).rtt(2, 3, 1);
    run(60_000);

    assertThat(moves).as("to where all requests are").containsExactly(1);
  }

  @Test
  void shouldLeaveAReplicaWhoseCpuIsBusy() {
    cluster.rtts(10);
    cluster.cpu.put(replica(1), 0.95);
    service[0] = 20;
    run(20_000);
    assertThat(leader).isNotEqualTo(1);
  }

  @Test
  void shouldLeaveAtOnceALeaderWhoseCpuOthersTake() {
    cluster.rtts(20);
    // Its 90 requests a second take 2 ms each.
    cluster.cpu.put(replica(1), 0.28);
    cluster.ownCpu.put(replica(1), 0.28);
    run(5_000);
    cluster.cpu.put(replica(1), 0.95);
    service[0] = 20;
    run(500);
    assertThat(leader).isNotEqualTo(1);
  }

  @Test
  void shouldStayPutWhereItsRequestsFillAnyLeader() {
    cluster.rtts(20);
    fillTheLeader(600);
    assertThat(moves).isEmpty();

    silent = 3;
    cluster.ownCpu.put(replica(3), 0.95);
    fillTheLeader(60);
    assertThat(moves).as("though a busy replica has ended").isEmpty();
  }

  @Test
  void shouldNotGoToAndFroForABoundThatNoLeaderKeepsUnderItsLoad() {
    VantageSettings bound = new VantageSettings(1, 0.01, List.of(), 2, 50);
    placement.use(new VantageStrategy(cluster.replicas, bound));
    cluster.rtts(20);
    fillTheLeader(600);
    assertThat(moves).hasSizeLessThanOrEqualTo(2);
  }

  private void fillTheLeader(int seconds) {
    for (int second = 0; second < seconds; second++) {
      for (int i = 1; i <= 3; i++) {
        double load = i == leader ? 0.95 : 0.3;
        cluster.cpu.put(replica(i), load);
        if (i != silent) {
          cluster.ownCpu.put(replica(i), load);
        }
        cluster.commitRates.get(replica(i)).put(P1, i == leader ? 90.0 : 0);
        service[i - 1] = 15 + random.nextInt(10);
      }
      run(1_000);
    }
  }

  @Test
  void shouldNotTakeAllPartitionsOffABusyLeaderAtOnce() {
    cluster.rtts(20);
    cluster.cpu.put(replica(1), 0.95);
    cluster.ownCpu.put(replica(1), 0.8);
    TreeMap<PartitionId, Situation.Partition> partitions = new TreeMap<>();
    for (int i = 1; i <= 4; i++) {
      cluster.commandRates.get(replica(2)).put(PartitionId.data(i), 30.0);
      cluster.commitRates.get(replica(1)).put(PartitionId.data(i), 30.0);
      partitions.put(
          PartitionId.data(i),
          new Situation.Partition(Optional.of(replica(1)), Set.of(), List.of(replica(3))));
    }
    Set<PartitionId> moved = new HashSet<>();
    for (int round = 0; round < 5; round++) {
      cluster.observations(round * 100).forEach(strategy::observe);
      for (Decision decision :
          strategy.decide(new Situation(round * 100, cluster.replicas, Set.of(), partitions))) {
        if (decision instanceof Decision.Move) {
          moved.add(decision.partition());
        }
      }
    }
    assertThat(moved).hasSizeBetween(1, 3);
  }

  @Test
  void shouldStayPutWhereAllAreOverloaded() {
    cluster.rtts(5).jitterMillis = 2;
    for (int i = 1; i <= 3; i++) {
      cluster.cpu.put(replica(i), 0.99);
    }
    for (int i = 0; i < 20; i++) {
      cluster.rtt(1, 2, 3 + random.nextInt(5)).rtt(2, 3, 3 + random.nextInt(5));
      run(3_000);
    }
    assertThat(moves).isEmpty();

    cluster.rtt(1, 2, 50).rtt(1, 3, 50);
    run(1_000);
    assertThat(leader).isNotEqualTo(1);
  }

  @Test
  void shouldLeaveADistantPlaceThoughAllAreOverloaded() {
    cluster.rtts(20).rtt(1, 2, 26).rtt(1, 3, 26);
    for (int i = 1; i <= 3; i++) {
      cluster.cpu.put(replica(i), 0.88);
    }
    run(20_000);
    assertThat(leader).isNotEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"0, true", "7, false"})
  void shouldLeaveABusyReplicaInADataCentreUnlessAllShareItsCpu(long cpuPool, boolean leaves) {
    cluster.rtts(0.2).cpuPool = cpuPool;
    cluster.cpu.put(replica(1), 0.9);
    cluster.commandRates.get(replica(1)).put(P1, 50.0);

    run(5_000);

    assertThat(leader != 1).isEqualTo(leaves);
  }

  @Test
  void shouldIgnoreDifferencesWithinTheJitterOfAllPaths() {
    cluster.rtts(0.3).rtt(1, 2, 5).rtt(1, 3, 5).jitterMillis = 5;

    run(20_000);

    assertThat(moves).isEmpty();
  }

  @Test
  void shouldStayPutAmongEquals() {
    cluster.rtts(10);
    for (int i = 0; i < 600; i++) {
      cluster.rtt(1, 2, noisy(10)).rtt(2, 3, noisy(10)).rtt(1, 3, noisy(10));
      run(100);
    }

    assertThat(moves).hasSizeLessThanOrEqualTo(1);
  }

  @Test
  void shouldNotFlapWhileThePathsDo() {
    for (int i = 0; i < 1_200; i++) {
      double swing = i % 2 == 0 ? 10 : 16;
      cluster.rtt(1, 2, swing).rtt(2, 3, swing).rtt(1, 3, 12);
      run(100);
    }

    assertThat(moves).hasSizeLessThanOrEqualTo(4);
  }

  @Test
  void shouldSurviveMissingAndImpossibleMeasurements() {
    for (int i = 0; i < 600; i++) {
      cluster.rtt(1, 2, absurd(10)).rtt(2, 3, absurd(10)).rtt(1, 3, absurd(20));
      cluster.cpu.put(replica(1), absurd(0.1));
      cluster.commandRates.get(replica(1)).put(P1, absurd(10));
      run(100);
    }

    assertThat(moves).hasSizeLessThan(LIMITS.transfersPerMinute() / 2);
  }

  @Test
  void shouldSayWhatItExpectsAndOfWhatItConsists() {
    service[1] = 7;
    run(30_000);

    List<Candidate> candidates = strategy.candidates(P1, Optional.empty());

    assertThat(candidates).hasSize(3);
    assertThat(candidates.get(0).replica()).isEqualTo(replica(leader));
    assertThat(candidates.get(0).parts())
        .containsOnlyKeys("switches", "sources", "majority", "load");
    double score = candidates.get(0).score();
    double sum = candidates.get(0).parts().values().stream().mapToDouble(v -> v).sum();
    assertThat(score).isCloseTo(sum, within(1e-6));
  }

  @Test
  void shouldPredictTheDelayOfEverySource() {
    run(30_000);

    for (int source = 1; source <= 3; source++) {
      double expected = strategy.commitDelay(P1, replica(source), replica(leader));
      assertThat(expected).isCloseTo(delay(source), within(SERVICE));
    }
  }

  private double noisy(double rtt) {
    return rtt + 0.5 * random.nextDouble();
  }

  private double absurd(double value) {
    double[] absurd = {Double.NaN, -1, 1e12, Double.POSITIVE_INFINITY};
    return random.nextInt(4) == 0 ? absurd[random.nextInt(absurd.length)] : value;
  }

  @BeforeEach
  void serveEveryReplica() {
    cluster.commandRates.values().forEach(rates -> rates.put(P1, 30.0));
    cluster.commitRates.get(replica(1)).put(P1, 90.0);
  }

  private void run(double millis) {
    for (double end = now + millis; now < end; ) {
      now += 100;
      cluster.observations(now).stream()
          .filter(each -> silent == 0 || !each.replica().equals(replica(silent)))
          .forEach(placement::observe);
      for (int source = 1; source <= 3; source++) {
        placement.report(
            replica(source), cluster.report(leader, now, delay(source) + random.nextDouble()));
      }
      for (Decision decision : placement.decide(cluster.ledBy(leader, now, switches))) {
        Placement.targetOf(decision).ifPresent(this::transfer);
      }
    }
  }

  private void transfer(ReplicaId to) {
    leader = cluster.replicas.indexOf(to) + 1;
    moves.add(leader);
    placement.moved(P1, to, now + PAUSE, PAUSE);
  }

  private double delay(int source) {
    double[] others =
        cluster.replicas.stream()
            .filter(id -> !id.equals(replica(leader)))
            .mapToDouble(id -> cluster.rtts.get(replica(leader)).get(id))
            .toArray();
    double path = source == leader ? 0 : cluster.rtts.get(replica(source)).get(replica(leader));
    return path + Arrays.stream(others).min().orElseThrow() + service[leader - 1];
  }

  /** Its queue grows without limit, which is worse than the longer paths of the others. */
  @Test
  void shouldLeaveAFullMachineAtOnceEvenForADistantReplica() {
    cluster.rtt(1, 2, 40).rtt(2, 3, 40).rtt(1, 3, 80);
    for (int i = 1; i <= 3; i++) {
      cluster.commandRates.get(replica(i)).put(P1, 20.0);
    }
    run(10_000);
    cluster.cpu.put(replica(2), 0.22);
    cluster.ownCpu.put(replica(2), 0.22);
    run(10_000);
    moves.clear();

    cluster.cpu.put(replica(2), 1.0);
    run(600);

    assertThat(moves).hasSize(1);
  }
}
