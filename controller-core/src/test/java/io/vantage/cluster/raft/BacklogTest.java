package io.vantage.cluster.raft;

import static io.vantage.cluster.raft.LocalCluster.onRaftThread;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.TransferOutcome.Aborted;
import io.vantage.cluster.contract.RecordingMachine;
import io.vantage.cluster.raft.atomix.ApplyManager;
import io.vantage.cluster.raft.atomix.Batch;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.cluster.raft.atomix.ReplicatedService;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica that has come back and has much to apply. */
@InVirtualTime
class BacklogTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final Duration SOON = Duration.ofSeconds(30);

  @TempDir private Path directory;
  private final InMemoryNetwork network = new InMemoryNetwork(1);

  @AfterEach
  void close() {
    network.close();
  }

  private LocalCluster cluster() {
    return LocalCluster.inMemory(3, directory, network, 1);
  }

  private static RaftReplica relaunchStuck(
      LocalCluster cluster, ReplicaId replica, CountDownLatch free) {
    applyNothingUntil(free, cluster);
    var _ = cluster.launch(replica);
    return cluster.at(replica).engine(P1).replica;
  }

  /** Replicas that are launched from now on apply no update of P1 before. */
  private static void applyNothingUntil(CountDownLatch free, LocalCluster cluster) {
    cluster.services((id, onStop) ->
        new ReplicatedService(new RecordingMachine(), onStop) {
          @Override
          public Batch.Response apply(long index, long term, Batch batch) {
            if (id.equals(P1)) {
              assertThat(Uninterruptibles.awaitUninterruptibly(free, SOON)).isTrue();
            }
            return super.apply(index, term, batch);
          }
        });
  }

  @Test
  void shouldStandForElectionThoughMuchIsLeftToApply() {
    CountDownLatch free = new CountDownLatch(1);
    LongAdder polls = new LongAdder();
    try (LocalCluster cluster = cluster().start()) {
      ReplicaId late = cluster.follower(P1);
      cluster.stop(late);
      cluster.log(cluster.leader(P1), P1).propose(RecordingMachine.update("a")).join();
      RaftReplica replica = relaunchStuck(cluster, late, free);
      Awaitility.await().atMost(SOON).until(() -> replica.getCommitIndex() > 0);

      network.filter((from, to, subject, answer, payload) -> {
        if (from.equals(late) && !answer && subject.equals("raft/p1-poll")) {
          polls.increment();
        }
        return true;
      });
      network.isolate(late, cluster.ids());
      Awaitility.await().atMost(SOON).until(() -> polls.sum() >= 4);
      free.countDown();
    }
  }

  @Test
  void shouldHandABacklogToTheStateMachineInSlices() {
    CountDownLatch free = new CountDownLatch(1);
    int entries = 1500;
    try (LocalCluster cluster = cluster().start()) {
      ReplicaId late = cluster.follower(P1);
      cluster.stop(late);
      ReplicaId leader = cluster.leader(P1);
      for (int i = 0; i < entries; i++) {
        cluster.log(leader, P1).propose(RecordingMachine.update("u" + i)).join();
      }
      RaftReplica replica = relaunchStuck(cluster, late, free);
      Awaitility.await().atMost(SOON).until(() -> replica.getCommitIndex() > entries);
      ApplyManager manager = (ApplyManager) replica.getServiceManager();
      Awaitility.await()
          .during(Duration.ofMillis(500))
          .until(() -> onRaftThread(replica, manager::handedOver) < entries / 2);
      free.countDown();
      Awaitility.await().atMost(SOON).until(() -> replica.backlog() == 0);
    }
  }

  @Test
  void shouldTakeProposalsAsSoonAsItHasCaughtUp() {
    CountDownLatch free = new CountDownLatch(1);
    try (LocalCluster cluster = cluster().start()) {
      ReplicaId late = cluster.follower(P1);
      cluster.log(cluster.leader(P1), P1).propose(RecordingMachine.update("a")).join();
      cluster.stop(late);
      RaftReplica replica = relaunchStuck(cluster, late, free);
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(6));
      assertThat(replica.isCaughtUp()).isFalse();

      free.countDown();
      long start = System.nanoTime();
      cluster.log(late, P1).propose(RecordingMachine.update("b")).join();

      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofMillis(200));
    }
  }

  @Test
  void shouldNotLeadAtARequestWhileMuchIsLeftToApply() {
    CountDownLatch free = new CountDownLatch(1);
    try (LocalCluster cluster = cluster().start()) {
      ReplicaId late = cluster.follower(P1);
      ReplicaId leader = cluster.leader(P1);
      for (int i = 0; i < 300; i++) {
        cluster.log(leader, P1).propose(RecordingMachine.update("u" + i)).join();
      }
      cluster.stop(late);
      RaftReplica replica = relaunchStuck(cluster, late, free);
      Awaitility.await().atMost(SOON).until(() -> replica.getCommitIndex() > 300);

      assertThat(cluster.log(leader, P1).transfer(late, Duration.ofSeconds(3)).join())
          .isInstanceOf(Aborted.class);
      cluster.log(leader, P1).propose(RecordingMachine.update("after")).join();
      free.countDown();
    }
  }

  @Test
  void shouldHaveStartedOnlyWhenItsLogIsAppliedAlsoWhenAllComeBackAtOnce() {
    CountDownLatch free = new CountDownLatch(1);
    try (LocalCluster cluster = cluster().start()) {
      cluster.log(cluster.leader(P1), P1).propose(RecordingMachine.update("a")).join();
      cluster.ids().forEach(cluster::stop);
      applyNothingUntil(free, cluster);

      List<CompletableFuture<Void>> starts = cluster.ids().stream().map(cluster::launch).toList();

      Awaitility.await()
          .atMost(SOON)
          .until(() ->
              cluster.ids().stream()
                  .map(id -> cluster.at(id).engine(P1).replica)
                  .allMatch(replica -> replica.getCommitIndex() > 0));
      Awaitility.await()
          .during(Duration.ofMillis(500))
          .until(() -> starts.stream().noneMatch(CompletableFuture::isDone));
      free.countDown();
      starts.forEach(start -> start.orTimeout(20, TimeUnit.SECONDS).join());
    }
  }
}
