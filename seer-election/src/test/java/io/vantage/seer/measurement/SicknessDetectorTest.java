package io.vantage.seer.measurement;

import static io.vantage.seer.placement.TestCluster.replica;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.vantage.cluster.ReplicaId;
import io.vantage.seer.placement.Load;
import io.vantage.seer.placement.Waits;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SicknessDetectorTest {
  private static final List<ReplicaId> ALL = List.of(replica(1), replica(2), replica(3));
  private static final Load LIGHT = new Load(0.2, 0.2, 0);

  private final SicknessDetector detector = new SicknessDetector();
  private final double[][] lateMillis = new double[3][3];
  private final double[] flushMillis = {1, 1, 1};
  private final Load[] loads = {LIGHT, LIGHT, LIGHT};
  private double rttMillis = 5;
  private double jitterMillis;
  private double now;

  SicknessDetectorTest() {
    detector.setReplicas(ALL);
    report(0, 1, 2);
  }

  @Test
  void shouldFindALateReplicaWithoutItsReportsAndSeeItRecover() {
    delayFirst(50);
    assertThat(report(1, 2)).containsExactly(replica(1));
    assertThat(detector.accusers(replica(1))).containsExactly(replica(2), replica(3));

    delayFirst(0);
    assertThat(report(0, 1, 2)).isEmpty();
  }

  @Test
  void shouldNotLetALateReplicaAccuseOthers() {
    delayFirst(50);
    report(0, 1, 2);

    assertThat(detector.accusers(replica(2))).isEmpty();
  }

  @Test
  void shouldBlameNobodyForOneBadPath() {
    lateMillis[0][1] = 500;
    lateMillis[1][0] = 500;

    assertThat(report(0, 1, 2)).isEmpty();
  }

  @Test
  void shouldFindASlowDiskUnlessAllAreSlow() {
    Arrays.fill(loads, new Load(0.7, 0.7, 0));
    flushMillis[0] = 40;
    assertThat(report(0, 1, 2)).containsExactly(replica(1));

    Arrays.fill(flushMillis, 1, 3, 15);
    assertThat(report(0, 1, 2)).isEmpty();
  }

  @Test
  void shouldPreferAShortWaitToADistantLeader() {
    rttMillis = 80;
    delayFirst(50);

    assertThat(report(0, 1, 2)).isEmpty();
  }

  @Test
  void shouldExpectLateResponsesWhereAllPathsHaveJitter() {
    jitterMillis = 15;
    delayFirst(50);

    assertThat(report(0, 1, 2)).isEmpty();
  }

  @Test
  void shouldCallAnOverloadedReplicaSickOnlyIfOthersCouldDoItsWork() {
    loads[0] = new Load(1, 1, 0);
    assertThat(report(0, 1, 2)).isEmpty();

    loads[0] = new Load(1, 1, 0, 0.2, 0);
    assertThat(report(0, 1, 2)).containsExactly(replica(1));
  }

  @Test
  void shouldAccuseNobodyOnASaturatedMachine() {
    Arrays.fill(loads, new Load(0.95, 0.02, 0));
    delayFirst(200);

    assertThat(report(0, 1, 2)).isEmpty();
  }

  @Test
  void shouldLetBusyReplicasAccuseOneThatGetsFarLessTimeOnOtherCores() {
    Arrays.fill(loads, new Load(0.95, 0.3, 0, 1, /* cpuPool= */ 1));
    delayFirst(200);

    loads[0] = new Load(1, 0.15, 0, 1, /* cpuPool= */ 1);
    assertThat(report(0, 1, 2)).isEmpty();

    loads[0] = new Load(1, 0.15, 0, 1, /* cpuPool= */ 2);
    assertThat(report(0, 1, 2)).containsExactly(replica(1));
  }

  private void delayFirst(double millis) {
    for (int other = 1; other < 3; other++) {
      lateMillis[0][other] = millis;
      lateMillis[other][0] = millis;
    }
  }

  /** Lets some replicas report for a second, and returns the sick ones. */
  private Set<ReplicaId> report(int... senders) {
    for (double end = now + 1_000; now < end; now += 100) {
      for (int i : senders) {
        Waits waits =
            new Waits(
                Maps.toMap(ALL, id -> lateMillis[i][ALL.indexOf(id)]),
                jitterMillis,
                flushMillis[i]);
        Map<ReplicaId, Double> rtts = Maps.toMap(ALL, id -> rttMillis);
        Telemetry telemetry =
            new Telemetry(loads[i], waits, rtts, Map.of(), Map.of(), List.of(), List.of());
        detector.assess(ALL.get(i), telemetry, now);
      }
    }
    return detector.sick(now);
  }
}
