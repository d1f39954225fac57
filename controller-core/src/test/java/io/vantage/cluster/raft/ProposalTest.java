package io.vantage.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.atomix.protocols.raft.RaftServer;
import io.vantage.cluster.Committed;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.contract.ProposalContract;
import io.vantage.cluster.contract.RecordingMachine;
import io.vantage.cluster.raft.atomix.storage.EngineField;
import io.vantage.simulator.junit.InVirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Runs the contract with Atomix, and adds tests that look inside the engine. */
@InVirtualTime
class ProposalTest extends ProposalContract {

  ProposalTest() {
    super(LocalCluster::new);
  }

  @Test
  void shouldSendFewLargeBatchesToANearLeader() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      PartitionLog log = cluster.log(cluster.follower(P1), P1);
      network.delay(cluster.follower(P1), cluster.leader(P1), Duration.ofMillis(1));
      List<CompletableFuture<Committed>> all = new ArrayList<>();
      for (int i = 0; i < 1000; i++) {
        all.add(log.propose(RecordingMachine.update("u" + i)));
        Uninterruptibles.sleepUninterruptibly(Duration.ofNanos(100_000));
      }

      assertThat(all.stream().map(each -> each.join().index()).distinct())
          .as("one batch for each round trip, in 100 ms")
          .hasSizeBetween(2, 101);
    }
  }

  @Test
  void shouldStayOutOfTheClusterAfterItsStateMachineHasStopped() {
    try (LocalCluster cluster = (LocalCluster) cluster(s -> s).start()) {
      ReplicaId old = cluster.leader(P1);
      ReplicaId other = cluster.follower(P1);
      cluster.log(other, P1).propose(RecordingMachine.update("known")).join();
      cluster.machine(old, P1).doesNotKnow("new");
      cluster.log(other, P1).propose(RecordingMachine.update("new")).join();
      cluster.log(other, P1).propose(RecordingMachine.update("later")).join();
      // Long enough for several heartbeats and configurations of the new leader.
      Awaitility.await()
          .atMost(SOON)
          .during(Duration.ofSeconds(1))
          .until(() -> cluster.at(old).engine(P1).replica.getRole() == RaftServer.Role.INACTIVE);
    }
  }

  /** As a virtual machine that is set back again and again, to a snapshot with its memory. */
  @Test
  void shouldApplyNewUpdatesAfterItWasSetBack() {
    int times = 100;
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      for (ReplicaId from : cluster.ids()) {
        for (ReplicaId to : cluster.ids()) {
          network.delay(from, to, Duration.ofNanos(50_000)); // several commits in a millisecond
        }
      }
      ReplicaId replica = cluster.leader(P1);
      EngineField numbers = EngineField.of(ProposalQueue.class, "batchSequence");
      ProposalQueue queue = cluster.at(replica).engine(P1).proposals;
      for (int i = 0; i < times; i++) {
        Object old = numbers.get(queue);
        cluster.log(replica, P1).propose(RecordingMachine.update("before-" + i)).join();
        numbers.set(queue, old);
        cluster.log(replica, P1).propose(RecordingMachine.update("after-" + i)).join();
      }

      assertThat(cluster.agreed(P1)).hasSize(2 * times).endsWith("after-" + (times - 1));
    }
  }
}
