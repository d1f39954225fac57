package io.vantage.seer.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransferRateLimiterTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final ReplicaId R1 = new ReplicaId("r1");
  private static final PartitionId P2 = PartitionId.data(2);

  private final TransferRateLimiter limiter =
      new TransferRateLimiter(new PlacementSettings(3, 500, 2_000));

  @Test
  void shouldAllowAShortBurstAndThenAnEvenRateInEachPartition() {
    List<Integer> seconds = new ArrayList<>();
    for (int second = 0; second <= 60; second++) {
      if (limiter.allows(P1, 1_000.0 * second)) {
        limiter.acquire(P1, 1_000.0 * second);
        seconds.add(second);
      }
    }

    assertThat(seconds).containsExactly(0, 1, 2, 20, 40, 60);
    assertThat(limiter.allows(P2, 60_000)).isTrue();
  }

  @Test
  void shouldWaitLongerAfterEachTransferThatFails() {
    limiter.failed(P1, R1, 0);
    assertThat(limiter.allows(P1, 1_999)).isFalse();
    assertThat(limiter.allows(P1, 2_000)).isTrue();
    assertThat(limiter.allows(P2, 0)).isTrue();
    for (int i = 0; i < 20; i++) {
      limiter.failed(P1, R1, 10_000);
    }
    assertThat(limiter.allows(P1, 12_000)).isTrue();
    assertThat(limiter.isBackingOff(P1, R1, 300_000)).isTrue();
    assertThat(limiter.isBackingOff(P1, R1, 310_000)).isFalse();
    assertThat(limiter.isBackingOff(P1, new ReplicaId("r2"), 10_000)).isFalse();

    limiter.succeeded(P1, R1, 390_000);
    limiter.failed(P1, R1, 400_000);
    assertThat(limiter.isBackingOff(P1, R1, 402_000)).isFalse();
  }

  @Test
  void shouldStillAvoidAReplicaThatFailedWhenAnotherTakesOver() {
    limiter.failed(P1, R1, 0);
    limiter.failed(P1, R1, 10_000);

    limiter.succeeded(P1, new ReplicaId("r2"), 11_000);

    assertThat(limiter.isBackingOff(P1, R1, 13_000)).isTrue();
  }

  @Test
  void shouldForgetFailuresOfLongAgo() {
    limiter.failed(P1, R1, 0);
    limiter.failed(P1, R1, 10_000_000);

    assertThat(limiter.isBackingOff(P1, R1, 10_002_000)).isFalse();
  }

  @Test
  void shouldKeepTheMinimumTerm() {
    limiter.succeeded(P1, R1, 1_000);

    assertThat(limiter.allows(P1, 1_499)).isFalse();
    assertThat(limiter.allows(P1, 1_500)).isTrue();
  }

  @Test
  void shouldKeepAMinimumTermOfManyMinutes() {
    TransferRateLimiter slow = new TransferRateLimiter(new PlacementSettings(1, 600_000, 2_000));
    slow.succeeded(P1, R1, 0);

    assertThat(slow.allows(P1, 599_999)).isFalse();
    assertThat(slow.allows(P1, 600_000)).isTrue();
  }
}
