package io.vantage.cluster.raft;

import static com.google.common.base.Preconditions.checkState;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.TransferOutcome;
import io.vantage.cluster.TransferOutcome.Aborted;
import io.vantage.cluster.TransferOutcome.AlreadyThere;
import io.vantage.cluster.TransferOutcome.Moved;
import io.vantage.cluster.TransferOutcome.Reason;
import io.vantage.cluster.raft.engine.RaftReplica;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@InVirtualTime
class TransferTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final Duration LIMIT = Duration.ofSeconds(5);
  private static final Duration SOON = Duration.ofSeconds(30);

  @TempDir private Path directory;
  private final InMemoryNetwork network = new InMemoryNetwork(1);

  @AfterEach
  void close() {
    network.close();
  }

  private static ReplicaId next(LocalCluster cluster, ReplicaId after) {
    List<ReplicaId> ids = cluster.ids();
    return ids.get((ids.indexOf(after) + 1) % ids.size());
  }

  private static void settle(List<Load> loads) {
    loads.forEach(Load::stop);
    Awaitility.await().atMost(SOON).until(() -> loads.stream().allMatch(Load::isIdle));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void shouldNeitherFailNorLoseNorDoubleAnythingWhileLeadershipMoves(int size) {
    try (LocalCluster cluster = LocalCluster.inMemory(size, directory, network, 1).start()) {
      List<Load> loads = new ArrayList<>();
      for (ReplicaId id : cluster.ids()) {
        loads.add(new Load(id + "-", () -> cluster.log(id, P1), 0, true).start(64 / size));
      }
      int moved = 0;
      for (int i = 0; i < 30; i++) {
        ReplicaId leader = cluster.leader(P1);
        ReplicaId target = next(cluster, leader);
        ReplicaId caller = cluster.ids().get(i % size);
        TransferOutcome outcome = cluster.log(caller, P1).transfer(target, LIMIT).join();
        moved += outcome instanceof Moved ? 1 : 0;
      }
      settle(loads);
      List<String> applied = cluster.agreed(P1);
      for (Load load : loads) {
        assertThat(load.failed()).isEmpty();
        assertThat(load.problemsIn(applied)).isEmpty();
      }
      // An election of its own may come between on a busy machine.
      assertThat(moved).isGreaterThanOrEqualTo(25);
    }
  }

  @Test
  void shouldMoveAllPartitionsAtTheSameTime() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 7).start()) {
      List<Load> loads = new ArrayList<>();
      for (PartitionId id : cluster.at(1).partitions().keySet()) {
        loads.add(new Load(id + "-", () -> cluster.log(LocalCluster.id(1), id), 0, true).start(8));
      }
      List<CompletableFuture<TransferOutcome>> outcomes = new ArrayList<>();
      for (PartitionId id : cluster.at(1).partitions().keySet()) {
        ReplicaId target = next(cluster, cluster.leader(id));
        outcomes.add(cluster.at(1).partition(id).transfer(target, LIMIT));
      }
      assertThat(outcomes.stream().filter(outcome -> outcome.join() instanceof Moved).count())
          .isGreaterThanOrEqualTo(7);
      settle(loads);
      for (Load load : loads) {
        assertThat(load.failed()).isEmpty();
      }
    }
  }

  @Test
  void shouldStayWhenTheTargetIsDeadAndGoOnServing() {
    // Patient, so that a stall of this machine does not replace the leader that is to stay.
    LocalCluster patient =
        new LocalCluster(
            3,
            directory,
            network,
            settings -> settings.withTiming(ClusterSettings.Timing.of(2_000, 80)));
    try (LocalCluster cluster = patient.start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId dead = cluster.follower(P1);
      cluster.stop(dead);
      Load load = new Load("a", () -> cluster.log(leader, P1), 0, true).start(8);
      Awaitility.await().atMost(SOON).until(() -> load.completed() > 200);

      long before = load.completed();
      CompletableFuture<Long> served = new CompletableFuture<>();
      TransferOutcome outcome =
          cluster
              .log(leader, P1)
              .transfer(dead, Duration.ofSeconds(3))
              .whenComplete((end, error) -> served.complete(load.completed()))
              .join();

      assertThat(outcome)
          .isInstanceOfSatisfying(
              Aborted.class, a -> assertThat(a.reason()).isEqualTo(Reason.TARGET_UNREACHABLE));
      assertThat(served.join()).as("served meanwhile").isGreaterThan(before + 16);
      settle(List.of(load));
      assertThat(load.failed()).isEmpty();
      assertThat(cluster.leader(P1)).isEqualTo(leader);
    }
  }

  @Test
  void shouldGiveUpWhenTheTargetDiesDuringTheTransfer() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId target = cluster.follower(P1);
      Load load = new Load("a", () -> cluster.log(leader, P1), 0, true).start(8);
      Awaitility.await().atMost(SOON).until(() -> load.completed() > 200);
      network.cut(leader, target);

      TransferOutcome outcome =
          cluster.log(leader, P1).transfer(target, Duration.ofMillis(600)).join();

      assertThat(outcome).isInstanceOf(Aborted.class);
      network.heal();
      settle(List.of(load));
      assertThat(load.failed()).isEmpty();
      assertThat(load.problemsIn(cluster.agreed(P1))).isEmpty();
    }
  }

  @Test
  void shouldNotHoldRequestsForGoodWhenTheLeaderStallsDuringTheTransfer() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      RaftReplica replica = cluster.at(leader).engine(P1).replica;
      CountDownLatch stalled = new CountDownLatch(1);
      network.filter(
          (from, to, subject, answer, payload) -> {
            // Called by the sender, which is the thread of the leader's engine.
            return !subject.equals("elect/p1")
                || !Uninterruptibles.awaitUninterruptibly(stalled, SOON);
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
      Awaitility.await().atMost(SOON).until(() -> !replica.waitQueue.isHeldForTransfer());
    }
  }

  @Test
  void shouldSayWhyNothingMoved() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId follower = cluster.follower(P1);
      assertThat(cluster.log(follower, P1).transfer(leader, LIMIT).join())
          .isInstanceOfSatisfying(
              AlreadyThere.class, there -> assertThat(there.leader()).isEqualTo(leader));
      assertThat(cluster.log(follower, P1).transfer(new ReplicaId("nobody"), LIMIT).join())
          .isInstanceOfSatisfying(
              Aborted.class, a -> assertThat(a.reason()).isEqualTo(Reason.UNKNOWN_TARGET));
      cluster.ids().stream().filter(id -> !id.equals(leader)).forEach(cluster::stop);
      Awaitility.await()
          .atMost(SOON)
          .until(() -> cluster.log(leader, P1).leadership().leader().isEmpty());
      assertThat(cluster.log(leader, P1).transfer(leader, Duration.ofMillis(200)).join())
          .isInstanceOfSatisfying(
              Aborted.class, a -> assertThat(a.reason()).isEqualTo(Reason.NO_LEADER));
    }
  }

  @Test
  void shouldTellListenersOfEachLeaderInOrderAndOnceItHasSettled() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId target = cluster.follower(P1);
      Awaitility.await()
          .atMost(SOON)
          .until(() -> cluster.log(target, P1).leadership().isLedBy(leader));
      var seen = new ConcurrentLinkedQueue<Leadership>();
      var settled = new ConcurrentLinkedQueue<Long>();
      cluster
          .log(target, P1)
          .onLeadership(
              leadership -> {
                seen.add(leadership);
                if (cluster.log(target, P1).isUpToDateLeader()) {
                  settled.add(leadership.term());
                }
              });
      cluster.move(P1, target);
      Awaitility.await().atMost(SOON).until(() -> !settled.isEmpty());
      assertThat(seen).extracting(Leadership::term).isSorted();
      assertThat(seen).first().matches(leadership -> leadership.isLedBy(leader));
      assertThat(seen).last().matches(leadership -> leadership.isLedBy(target));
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
      assertThat(rejected(cluster)).isZero();
    }
  }

  private static long rejected(LocalCluster cluster) {
    return cluster.ids().stream()
        .mapToLong(id -> cluster.at(id).engine(P1).replica.waitQueue.rejected.sum())
        .sum();
  }

  /** What it had under way before must not count against what it may send now. */
  @Test
  void shouldServeAFollowerThatDidNotAnswerWhenTheLeadershipLeftAndCameBack() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId other = next(cluster, leader);
      ReplicaId silent = next(cluster, other);
      cluster.log(leader, P1).propose(RecordingMachine.update("a")).join();
      cluster.agreed(P1);
      network.isolate(silent, cluster.ids());
      cluster.log(leader, P1).propose(RecordingMachine.update("b")).join();
      cluster.move(P1, other);
      cluster.move(P1, leader);
      cluster.log(leader, P1).propose(RecordingMachine.update("c")).join();
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(5));
      network.heal();

      assertThat(cluster.agreed(P1)).containsExactly("a", "b", "c");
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

  /** A target that is away may come back late, and then have to catch up. */
  @Test
  void shouldTellEveryCallerThatItMovedHoweverLongItTook() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId target = next(cluster, leader);
      ReplicaId caller = next(cluster, target);
      network.isolate(target, cluster.ids());
      cluster.log(leader, P1).propose(RecordingMachine.update("large", 10_000)).join();
      network.filter(
          (from, to, subject, answer, payload) -> !to.equals(target) || payload.length < 10_000);
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1)); // until the leader has noticed
      CompletableFuture<TransferOutcome> outcome =
          cluster.log(caller, P1).transfer(target, Duration.ofSeconds(9));
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(1_500));
      network.heal(); // the leader waits for three seconds, and notices within one and a half
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(8_300));
      network.filter((from, to, subject, answer, payload) -> true);

      assertThat(outcome.join()).isInstanceOf(Moved.class);
    }
  }

  @Test
  void shouldNotHoldRequestsForGoodWhenTheTargetCannotBeAsked() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      RaftReplica replica = cluster.at(leader).engine(P1).replica;
      network.filter(
          (from, to, subject, answer, payload) -> {
            checkState(!subject.equals("elect/p1"), "fails");
            return true;
          });
      cluster.log(leader, P1).transfer(next(cluster, leader), Duration.ofMillis(300)).join();
      Awaitility.await().atMost(SOON).until(() -> !replica.waitQueue.isHeldForTransfer());
    }
  }
}
