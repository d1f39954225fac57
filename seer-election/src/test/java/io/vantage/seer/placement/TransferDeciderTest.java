package io.vantage.seer.placement;

import static io.vantage.seer.placement.TestCluster.P1;
import static io.vantage.seer.placement.TestCluster.replica;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.ReplicaId;
import io.vantage.seer.DefaultSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransferDeciderTest {
  private static final double STEP = 100;

  private final TransferDecider decider = new TransferDecider(DefaultSettings.VANTAGE);
  private final List<Integer> moves = new ArrayList<>();
  private double perSecond = 100;
  private int leader = 1;
  private double now;

  @Test
  void shouldMoveToTheBestReplicaAtOnceForALargeDifference() {
    run(200, 130, 40, 30);

    assertThat(moves).containsExactly(3);
  }

  @Test
  void shouldMoveForASmallDifferenceOnlyIfItLasts() {
    run(3_000, 32, 30);
    assertThat(moves).isEmpty();

    run(1_000, 32, 30);
    assertThat(moves).containsExactly(2);
  }

  @Test
  void shouldStayWithinTheMargin() {
    run(600_000, 30.4, 30);

    assertThat(moves).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 500, 1_000, 2_000})
  void shouldSettleAtTheReplicaThatIsBetterOnAverageWhileAnotherFlaps(int millis) {
    flap(millis);

    assertThat(moves).containsExactly(2);
  }

  @Test
  void shouldStayAtAFlappingReplicaThatIsBetterOnAverage() {
    for (int i = 0; i < 100; i++) {
      run(500, 90, 50);
      run(2_000, 20, 50);
    }

    assertThat(moves).containsExactly(2, 1);
  }

  @Test
  void shouldLeaveABadReplicaWithinTwoSecondsEvenForOneThatHasFlapped() {
    flap(1_000);

    run(2_000, 20, 230);

    assertThat(leader).isEqualTo(1);
  }

  @Test
  void shouldMoveLessAndLessIfWhoeverLeadsSeemsSlower() {
    for (int i = 0; i < 6_000; i++) {
      run(STEP, leader == 1 ? 40 : 30, leader == 2 ? 40 : 30);
    }

    assertThat(moves).as("in ten minutes").hasSizeLessThan(40);
  }

  @Test
  void shouldNotMoveForNoise() {
    Random random = new Random(1);
    for (int i = 0; i < 36_000; i++) {
      run(STEP, 30 + 2 * random.nextGaussian(), 30);
    }

    assertThat(moves).as("in an hour").isEmpty();
  }

  @Test
  void shouldWaitLongerBetweenDistantReplicasBecauseTransfersAreSlow() {
    run(10_000, 430, 400);
    assertThat(moves).isEmpty();

    run(10_000, 430, 400);
    assertThat(moves).containsExactly(2);
  }

  @Test
  void shouldLeaveAnOverloadedReplicaAtOnceHoweverOftenOneWasOverloaded() {
    for (int i = 0; i < 10; i++) {
      run(2_000, 20, 520);
      run(500, 20, 19);
    }

    run(400, 520, 20);

    assertThat(moves).containsExactly(2);
  }

  @Test
  void shouldPlaceTheLeaderOfAQuietPartitionToo() {
    perSecond = 0;

    run(15_000, 32, 30);

    assertThat(moves).containsExactly(2);
  }

  @Test
  void shouldLeaveAReplicaThatTurnsBadJustAfterItsReturn() {
    run(3_600_000, 30, 80);
    leader = 2;
    decider.moved(P1, replica(2));
    run(500, 30, 80);

    run(2_000, 130, 80);

    assertThat(moves).containsExactly(1, 2);
  }

  private void flap(int millis) {
    for (int i = 0; i < 100; i++) {
      run(millis, 80, 30);
      run(millis, 20, 30);
    }
  }

  /**
   * Lets time pass with the given response times under r1, r2 and so on, and carries out the moves.
   */
  private void run(double millis, double... responses) {
    Demand demand = new Demand(Set.of(), new double[0], new double[0], 1, perSecond);
    for (double end = now + millis; now < end; now += STEP) {
      Map<ReplicaId, TransferCandidates.Benefit> others = new HashMap<>();
      for (int i = 0; i < responses.length; i++) {
        others.put(
            replica(i + 1),
            new TransferCandidates.Benefit(responses[leader - 1] - responses[i], 0, 0, 0));
      }
      others.remove(replica(leader));
      TransferCandidates candidates =
          new TransferCandidates(replica(leader), responses[leader - 1], demand, others);
      if (decider.decide(P1, candidates, now) instanceof Decision.Move move) {
        leader = Integer.parseInt(move.to().name().substring(1));
        moves.add(leader);
        decider.moved(P1, move.to());
      }
    }
  }
}
