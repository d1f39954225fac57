package io.vantage.seer.measurement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.seer.measurement.Telemetry.SwitchReading;
import io.vantage.seer.placement.Load;
import java.util.List;
import java.util.Random;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class MeasurementsTest {
  private static final ReplicaId PEER = new ReplicaId("r2");
  private static final DatapathId SWITCH = new DatapathId(1);

  private final Measurements measurements = new Measurements(new RequestCounters(), led -> true);
  private final Random random = new Random(7);
  private double now;

  @Test
  void shouldKnowNothingAtFirst() {
    Telemetry first = measurements.take(0);

    assertThat(first.replicaRtts()).isEmpty();
    assertThat(first.commandRates()).isEmpty();
    assertThat(first.load().cpu()).isZero();
  }

  @Test
  void shouldTellItsOwnQueuesFromDistanceWhileItLacksCpuTime() {
    settleAt(20);
    measurements.load(now, new Load(0.99, 0, 0));
    for (int i = 0; i < 60; i++) {
      ping(20 + 40 * (i % 3));
    }
    assertThat(rtt()).isCloseTo(20, within(1.0));

    settleAt(120);
    assertThat(rtt()).isCloseTo(120, within(1.0));
  }

  @Test
  void shouldCallAReplicaLateAtTheThirdResponseThatIsLateOrMissing() {
    settleAt(20);
    ping(150);
    ping(50);
    assertThat(lateMillis()).isLessThan(1);

    measurements.replicaWaiting(PEER, now, List.of(100.0));
    assertThat(lateMillis()).isCloseTo(30, within(1.0));
  }

  @Test
  void shouldCallAReplicaLateAtItsThirdStallWithinTwoSecondsAndSoonForgiveIt() {
    settleAt(20);
    for (int stall = 1; stall <= 3; stall++) {
      DoubleStream.of(20, 20, 20, 20, 20, 120).forEach(this::ping);
      assertThat(lateMillis()).isCloseTo(stall == 3 ? 100 : 0, within(1.0));
    }

    DoubleStream.of(20, 20, 20, 20, 20).forEach(this::ping);
    assertThat(lateMillis()).isLessThan(1);
  }

  @Test
  void shouldNotTakeAChangeOfTheDistanceForLateness() {
    settleAt(20);
    for (double rtt : new double[] {90, 90, 90, 90, 90, 20, 20}) {
      ping(rtt);
      assertThat(lateMillis()).isLessThan(1);
    }
  }

  private double lateMillis() {
    return measurements.take(now).waits().lateMillis().get(PEER);
  }

  @Test
  void shouldCountRetransmissionsAndForgetThemWhenTheyEnd() {
    for (int i = 0; i < 200; i++) {
      ping(i % 5 == 0 ? 220 : 20);
    }
    assertThat(rtt()).as("the mean is 60").isBetween(55.0, 60.0);

    settleAt(20);
    settleAt(20);
    assertThat(rtt()).isCloseTo(20, within(1.0));
  }

  @Test
  void shouldNotTakeBroadNoiseForSteps() {
    int wrong = 0;
    for (int i = 0; i < 5_000; i++) {
      ping(5 - 5 * Math.log(1 - random.nextDouble()));
      wrong += i > 10 && rtt() > 12 ? 1 : 0;
    }
    assertThat(wrong).isLessThan(50);
  }

  @Test
  void shouldBelieveAnIncreaseAtTheSecondOfTwoSamplesThatAgree() {
    settleAt(20);

    ping(50);
    assertThat(rtt()).isCloseTo(20, within(1.0));
    ping(50.2);
    assertThat(rtt()).isCloseTo(50, within(1.0));
  }

  @Test
  void shouldNotBelieveTwoSamplesThatDisagree() {
    settleAt(20);

    ping(50);
    ping(90);
    assertThat(rtt()).isCloseTo(20, within(1.0));
  }

  @Test
  void shouldNotTakeAStallOfThisMachineForAStepOfItsAttachment() {
    settleFourPeers();

    for (int peer = 1; peer <= 4; peer++) {
      answer(peer, 120);
    }

    for (int peer = 1; peer <= 4; peer++) {
      assertThat(rtt(peer)).as("r%d", peer).isCloseTo(10 + 10 * peer, within(1.0));
    }
  }

  @Test
  void shouldBelieveADecreaseAtOnce() {
    settleAt(50);

    ping(20);

    assertThat(rtt()).isEqualTo(20);
  }

  @Test
  void shouldFollowASlowDrift() {
    settleAt(20);
    for (int i = 0; i < 1_000; i++) {
      ping(20 + i * 0.01 + 0.1 * random.nextDouble());
    }
    assertThat(rtt()).isCloseTo(30, within(1.0));
  }

  @Test
  void shouldSeeThatAnAnswerIsOverdueBeforeItComes() {
    settleAt(20);

    measurements.replicaWaiting(PEER, now, List.of(1_900.0));
    assertThat(rtt()).isCloseTo(20, within(1.0));
    measurements.replicaWaiting(PEER, now, List.of(2_100.0));
    assertThat(rtt()).isEqualTo(2_100);
    ping(850);
    assertThat(rtt()).isEqualTo(850);
    ping(20);
    ping(20);
    assertThat(rtt()).isEqualTo(20);
  }

  @Test
  void shouldReportAPeerThatHasNeverAnswered() {
    measurements.replicaWaiting(PEER, 0, List.of(3_000.0));

    assertThat(rtt()).isEqualTo(3_000);
  }

  @Test
  void shouldForgetAPathWithoutSamples() {
    settleAt(20);

    assertThat(measurements.take(now + 61_000).replicaRtts()).isEmpty();
  }

  @Test
  void shouldForgetASwitchThatDisconnects() {
    measurements.switchRtt(SWITCH, 0, 3);
    assertThat(measurements.take(1).switches()).containsExactly(new SwitchReading(SWITCH, 3, 0));

    measurements.forget(SWITCH);

    assertThat(measurements.take(2).switches()).isEmpty();
  }

  @Test
  void shouldNotReportErrorsOfMeasurement() {
    measurements.switchRtt(SWITCH, 0, 10_001);
    measurements.replicaRtt(PEER, 0, 10_001);

    Telemetry telemetry = measurements.take(1);

    assertThat(telemetry.switches()).isEmpty();
    assertThat(telemetry.replicaRtts()).isEmpty();
  }

  @Test
  void shouldAverageTheLoadOfTheLastSecond() {
    for (int i = 0; i < 100; i++) {
      measurements.load(i * 100, new Load(i < 50 ? 0.2 : 0.8, 0.1, 0.5));
    }

    assertThat(measurements.take(9_900).load().cpu()).isCloseTo(0.8, within(1e-9));
    assertThat(measurements.take(9_900).load().memory()).isCloseTo(0.5, within(1e-9));
  }

  @Test
  void shouldIgnoreOneStallThatHeldUpManyResponses() {
    settleAt(20);
    now += 1_000;

    for (int late = 1_000; late >= 0; late -= 100) {
      measurements.replicaRtt(PEER, now, 20 + late);
    }

    assertThat(rtt()).isCloseTo(20, within(1.0));
  }

  private void settleAt(double rtt) {
    for (int i = 0; i < 60; i++) {
      ping(rtt + 0.2 * random.nextDouble());
    }
  }

  /** Peers r1 to r4 at 20, 30, 40 and 50 ms. */
  private void settleFourPeers() {
    for (int i = 0; i < 60; i++) {
      for (int peer = 1; peer <= 4; peer++) {
        answer(peer, 10 + 10 * peer + 0.2 * random.nextDouble());
      }
      now += 100;
    }
  }

  private void answer(int peer, double rtt) {
    measurements.replicaRtt(new ReplicaId("r" + peer), now, rtt);
    now += 1;
  }

  private double rtt(int peer) {
    return measurements.take(now).replicaRtts().get(new ReplicaId("r" + peer));
  }

  private void ping(double rtt) {
    now += 100;
    measurements.replicaRtt(PEER, now, rtt);
  }

  private double rtt() {
    return measurements.take(now).replicaRtts().get(PEER);
  }
}
