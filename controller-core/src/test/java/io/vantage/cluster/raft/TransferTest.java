package io.vantage.cluster.raft;

import static com.google.common.base.Preconditions.checkState;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.TransferOutcome;
import io.vantage.cluster.TransferOutcome.Aborted;
import io.vantage.cluster.TransferOutcome.Moved;
import io.vantage.cluster.TransferOutcome.Reason;
import io.vantage.cluster.contract.Load;
import io.vantage.cluster.contract.TransferContract;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.simulator.junit.InVirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Runs the contract with Atomix, and adds tests that look inside the engine. */
@InVirtualTime
class TransferTest extends TransferContract {

  TransferTest() {
    super(LocalCluster::new);
  }

  @Test
  void shouldNotHoldRequestsForGoodWhenTheLeaderStallsDuringTheTransfer() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      RaftReplica replica = cluster.at(leader).engine(P1).replica;
      CountDownLatch stalled = new CountDownLatch(1);
      network.filter((from, to, subject, answer, payload) -> {
        // Called by the sender, which is the thread of the leader's engine.
        return !subject.equals("elect/p1") || !Uninterruptibles.awaitUninterruptibly(stalled, SOON);
      });

      TransferOutcome outcome =
          cluster
              .log(leader, P1)
              .transfer(cluster.follower(P1), Duration.ofMillis(300))
              .whenComplete((end, error) -> stalled.countDown())
              .join();

      assertThat(outcome)
          .isInstanceOfSatisfying(
              Aborted.class, a -> assertThat(a.reason()).isEqualTo(Reason.TIMEOUT));
      Awaitility.await().atMost(SOON).until(() -> !replica.appender.isHeldForTransfer);
    }
  }

  @Test
  void shouldHoldRequestsInsteadOfRejectingThem() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      List<Load> loads = new ArrayList<>();
      for (ReplicaId id : cluster.ids()) {
        loads.add(new Load(id + "-", () -> cluster.log(id, P1), 0, true).start(16));
      }
      for (int transfers = 0; transfers < 10; transfers++) {
        ReplicaId leader = cluster.leader(P1);
        cluster.log(leader, P1).transfer(next(cluster, leader), LIMIT).join();
      }
      settle(loads);
      loads.forEach(load -> assertThat(load.failed()).isEmpty());
    }
  }

  @Test
  void shouldNotWaitForRequestsThatALostLeadershipLeftWithoutAnAnswer() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      List<Load> loads = new ArrayList<>();
      for (ReplicaId id : cluster.ids()) {
        loads.add(new Load(id + "-", () -> cluster.log(id, P1), 0, true).start(16));
      }
      for (int i = 0; i < 10; i++) {
        ReplicaId leader = cluster.leader(P1);
        cluster.stand(P1, next(cluster, leader), leader);
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(300));
      }
      settle(loads);
      for (ReplicaId id : cluster.ids()) {
        cluster.move(P1, id);
        assertThat(cluster.log(id, P1).transfer(next(cluster, id), LIMIT).join())
            .isInstanceOfSatisfying(
                Moved.class, moved -> assertThat(moved.pauseNanos()).isLessThan(1_000_000_000));
      }
    }
  }

  @Test
  void shouldNotHoldRequestsForGoodWhenTheTargetCannotBeAsked() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      RaftReplica replica = cluster.at(leader).engine(P1).replica;
      network.filter((from, to, subject, answer, payload) -> {
        checkState(!subject.equals("elect/p1"), "fails");
        return true;
      });
      cluster.log(leader, P1).transfer(next(cluster, leader), Duration.ofMillis(300)).join();
      Awaitility.await().atMost(SOON).until(() -> !replica.appender.isHeldForTransfer);
    }
  }
}
