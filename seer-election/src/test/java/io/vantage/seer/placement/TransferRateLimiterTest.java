package io.vantage.seer.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import org.junit.jupiter.api.Test;

class TransferRateLimiterTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final ReplicaId R1 = new ReplicaId("r1");
  private static final PartitionId P2 = PartitionId.data(2);

  private final TransferRateLimiter budget =
      new TransferRateLimiter(new PlacementSettings(3, 500, 2_000));

  @Test
  void shouldAllowSoManyInAnyMinute() {
    budget.acquire(0);
    budget.acquire(10_000);
    budget.acquire(20_000);

    assertThat(budget.allows(P1, 59_999)).isFalse();
    assertThat(budget.allows(P1, 60_000)).isTrue();
    budget.acquire(60_000);
    assertThat(budget.allows(P1, 69_999)).isFalse();
    assertThat(budget.allows(P1, 70_000)).isTrue();
  }

  @Test
  void shouldCountTheTransfersOfAllPartitions() {
    for (int i = 0; i < 3; i++) {
      budget.acquire(i * 1_000);
    }

    assertThat(budget.allows(P2, 5_000)).isFalse();
  }

  @Test
  void shouldWaitLongerAfterEachTransferThatFails() {
    budget.failed(P1, R1, 0);
    assertThat(budget.allows(P1, 1_999)).isFalse();
    assertThat(budget.allows(P1, 2_000)).isTrue();
    assertThat(budget.allows(P2, 0)).isTrue();
    for (int i = 0; i < 20; i++) {
      budget.failed(P1, R1, 10_000);
    }
    assertThat(budget.allows(P1, 12_000)).isTrue();
    assertThat(budget.isBackingOff(P1, R1, 300_000)).isTrue();
    assertThat(budget.isBackingOff(P1, R1, 310_000)).isFalse();
    assertThat(budget.isBackingOff(P1, new ReplicaId("r2"), 10_000)).isFalse();

    budget.succeeded(P1, R1, 390_000);
    budget.failed(P1, R1, 400_000);
    assertThat(budget.isBackingOff(P1, R1, 402_000)).isFalse();
  }

  @Test
  void shouldStillAvoidAReplicaThatFailedWhenAnotherTakesOver() {
    budget.failed(P1, R1, 0);
    budget.failed(P1, R1, 10_000);

    budget.succeeded(P1, new ReplicaId("r2"), 11_000);

    assertThat(budget.isBackingOff(P1, R1, 13_000)).isTrue();
  }

  @Test
  void shouldForgetFailuresOfLongAgo() {
    budget.failed(P1, R1, 0);
    budget.failed(P1, R1, 10_000_000);

    assertThat(budget.isBackingOff(P1, R1, 10_002_000)).isFalse();
  }

  @Test
  void shouldKeepTheMinimumTerm() {
    budget.succeeded(P1, R1, 1_000);

    assertThat(budget.allows(P1, 1_499)).isFalse();
    assertThat(budget.allows(P1, 1_500)).isTrue();
  }

  @Test
  void shouldKeepAMinimumTermOfManyMinutes() {
    TransferRateLimiter slow = new TransferRateLimiter(new PlacementSettings(1, 600_000, 2_000));
    slow.succeeded(P1, R1, 0);

    assertThat(slow.allows(P1, 599_999)).isFalse();
    assertThat(slow.allows(P1, 600_000)).isTrue();
  }
}
