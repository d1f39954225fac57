package io.vantage.cluster.raft.atomix.storage;

import static com.google.common.util.concurrent.Uninterruptibles.sleepUninterruptibly;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.ReplicaId;
import io.vantage.simulator.junit.InVirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@InVirtualTime
class SlowDisksTest {
  @Test
  void shouldWaitForALostRequestOnlyWhileTheDiskIsSlow() {
    ReplicaId replica = new ReplicaId("r2");
    SlowDisks disks = new SlowDisks();
    disks.record(replica, 1_000);
    CompletableFuture<Void> lost =
        disks.request(
            replica,
            Duration.ofMillis(200),
            timeout ->
                new CompletableFuture<Void>().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS));
    sleepUninterruptibly(Duration.ofSeconds(2));
    assertThat(lost).isNotDone();

    disks.record(replica, 0);
    sleepUninterruptibly(Duration.ofMillis(500));

    assertThat(lost).isCompletedExceptionally();
  }
}
