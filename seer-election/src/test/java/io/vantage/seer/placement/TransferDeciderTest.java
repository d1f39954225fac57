package io.vantage.seer.placement;

import static io.vantage.seer.placement.TestCluster.P1;
import static io.vantage.seer.placement.TestCluster.replica;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.ReplicaId;
import io.vantage.seer.DefaultSettings;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class TransferDeciderTest {
  private static final double STEP = 100;

  private final TransferDecider deliberation = new TransferDecider(DefaultSettings.VANTAGE);
  private double now;

  @Test
  void shouldMoveToTheBestPlaceAsSoonAsStayingHasCostATransfer() {
    // Of 100 requests a second, a pause of 50 ms holds 5 for 25 ms each.
    assertThat(movesWithin(300, 100, Map.of(replica(2), 2.0, replica(3), 5.3))).isEmpty();

    assertThat(movesWithin(STEP, 100, Map.of(replica(2), 2.0, replica(3), 5.3)))
        .hasValueSatisfying(move -> assertThat(move.to()).isEqualTo(replica(3)));
  }

  @Test
  void shouldForgetWhatStayingCostOnceItIsBetter() {
    for (int i = 0; i < 100; i++) {
      assertThat(movesWithin(200, 100, Map.of(replica(2), 5.0))).isEmpty();
      assertThat(movesWithin(200, 100, Map.of(replica(2), -5.0))).isEmpty();
    }
  }

  @Test
  void shouldStayWithinTheMargin() {
    assertThat(movesWithin(600_000, 100, Map.of(replica(2), 0.2))).isEmpty();
  }

  @Test
  void shouldHardlyMoveForNoise() {
    Random random = new Random(1);
    int moves = 0;
    for (int i = 0; i < 36_000; i++) {
      if (movesWithin(STEP, 100, Map.of(replica(2), 0.5 * random.nextGaussian())).isPresent()) {
        deliberation.moved(P1, Double.NaN);
        moves++;
      }
    }

    assertThat(moves).as("in an hour").isLessThan(10);
  }

  @Test
  void shouldWaitLongerWhereTransfersAreDear() {
    for (int i = 0; i < 50; i++) {
      deliberation.moved(P1, 400);
    }

    assertThat(movesWithin(5_000, 100, Map.of(replica(2), 5.3))).isEmpty();
    assertThat(movesWithin(20_000, 100, Map.of(replica(2), 5.3))).isPresent();
  }

  @Test
  void shouldMoveAnIdlePartitionOnlyForMuchThatLasts() {
    assertThat(movesWithin(900, 0.1, Map.of(replica(2), 1_000.0))).isEmpty();
    deliberation.moved(P1, Double.NaN);
    assertThat(movesWithin(20 * 60_000, 0.1, Map.of(replica(2), 1.5))).isEmpty();
    assertThat(movesWithin(60_000, 0.1, Map.of(replica(2), 5.0))).isPresent();
  }

  @Test
  void shouldBeginAnewAfterAMove() {
    movesWithin(300, 100, Map.of(replica(2), 5.0));
    deliberation.moved(P1, Double.NaN);

    assertThat(movesWithin(200, 100, Map.of(replica(2), 5.0))).isEmpty();
  }

  private Optional<Decision.Move> movesWithin(
      double millis, double perSecond, Map<ReplicaId, Double> gains) {
    Map<ReplicaId, TransferCandidates.Benefit> others =
        gains.entrySet().stream()
            .collect(
                Collectors.toMap(
                    Map.Entry::getKey,
                    each -> new TransferCandidates.Benefit(each.getValue(), 0, 0)));
    double[] none = {};
    Demand demand = new Demand(Set.of(), none, none, 1, perSecond);
    for (double end = now + millis; now < end; ) {
      TransferCandidates prospect = new TransferCandidates(replica(1), 30, demand, others);
      if (deliberation.decide(P1, prospect, now += STEP) instanceof Decision.Move move) {
        return Optional.of(move);
      }
    }
    return Optional.empty();
  }
}
