package io.vantage.cluster.contract;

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
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Leadership moves to a chosen replica without failing a request. */
@InVirtualTime
public abstract class TransferContract extends Contract {
  protected static final PartitionId P1 = PartitionId.data(1);
  protected static final Duration LIMIT = Duration.ofSeconds(5);
  protected static final Duration SOON = Duration.ofSeconds(30);

  @TempDir protected Path directory;
  protected final InMemoryNetwork network = new InMemoryNetwork(1);

  protected TransferContract(Engine engine) {
    super(engine);
  }

  @AfterEach
  void close() {
    network.close();
  }

  protected static ReplicaId next(TestCluster cluster, ReplicaId after) {
    List<ReplicaId> ids = cluster.ids();
    return ids.get((ids.indexOf(after) + 1) % ids.size());
  }

  protected static void settle(List<Load> loads) {
    loads.forEach(Load::stop);
    Awaitility.await().atMost(SOON).until(() -> loads.stream().allMatch(Load::isIdle));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void shouldNeitherFailNorLoseNorDoubleAnythingWhileLeadershipMoves(int size) {
    try (TestCluster cluster = inMemory(size, directory, network, 1).start()) {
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
      assertThat(moved).isEqualTo(30);
    }
  }

  /** The first successor is the last to get the leader's entries, so its log is always behind. */
  @ParameterizedTest
  @CsvSource({"3, 1", "3, 2", "5, 1", "5, 3"})
  void shouldTakeOverFromABusyLeaderLongBeforeTheElectionTimeout(int size, int successors) {
    TestCluster withLongTimeout =
        engine.newCluster(
            size,
            directory,
            network,
            settings -> settings.withTiming(ClusterSettings.Timing.of(2_000, 80)));
    try (TestCluster cluster = withLongTimeout.start()) {
      ReplicaId leader = cluster.leader(P1);
      List<ReplicaId> others = cluster.ids().stream().filter(id -> !id.equals(leader)).toList();
      network.delay(leader, others.get(0), Duration.ofMillis(50));
      Load load = new Load("a", () -> cluster.log(leader, P1), 0, true).start(8);
      Awaitility.await()
          .atMost(SOON)
          .until(() ->
              load.completed() > 200
                  && others.stream()
                      .allMatch(id -> cluster.log(id, P1).leadership().isLedBy(leader)));

      others
          .subList(0, successors)
          .forEach(id -> cluster.log(id, P1).takeOver(cluster.log(id, P1).leadership()));

      Awaitility.await()
          .atMost(Duration.ofMillis(500))
          .until(() -> others.stream().anyMatch(id -> cluster.log(id, P1).isUpToDateLeader()));
      settle(List.of(load));
      assertThat(load.failed()).isEmpty();
      assertThat(load.problemsIn(cluster.agreed(P1))).isEmpty();
    }
  }

  @Test
  void shouldMoveAllPartitionsAtTheSameTime() {
    try (TestCluster cluster = inMemory(3, directory, network, 7).start()) {
      List<Load> loads = new ArrayList<>();
      for (PartitionId id : cluster.at(1).partitions().keySet()) {
        loads.add(new Load(id + "-", () -> cluster.log(TestCluster.id(1), id), 0, true).start(8));
      }
      List<CompletableFuture<TransferOutcome>> outcomes = new ArrayList<>();
      for (PartitionId id : cluster.at(1).partitions().keySet()) {
        ReplicaId target = next(cluster, cluster.leader(id));
        outcomes.add(cluster.at(1).partition(id).transfer(target, LIMIT));
      }
      assertThat(outcomes.stream().filter(outcome -> outcome.join() instanceof Moved).count())
          .isEqualTo(outcomes.size());
      settle(loads);
      for (Load load : loads) {
        assertThat(load.failed()).isEmpty();
      }
    }
  }

  @Test
  void shouldStayWhenTheTargetIsDeadAndGoOnServing() {
    // Use a long timeout, so that a stall of this machine does not replace the leader.
    TestCluster withLongTimeout =
        engine.newCluster(
            3,
            directory,
            network,
            settings -> settings.withTiming(ClusterSettings.Timing.of(2_000, 80)));
    try (TestCluster cluster = withLongTimeout.start()) {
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
    try (TestCluster cluster = inMemory(3, directory, network, 1).start()) {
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
  void shouldSayWhyNothingMoved() {
    try (TestCluster cluster = inMemory(3, directory, network, 1).start()) {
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
  void shouldNotifyListenersOfEachLeaderInOrderAndOnceItHasSettled() {
    try (TestCluster cluster = inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId target = cluster.follower(P1);
      Awaitility.await()
          .atMost(SOON)
          .until(() -> cluster.log(target, P1).leadership().isLedBy(leader));
      var seen = new ConcurrentLinkedQueue<Leadership>();
      var settled = new ConcurrentLinkedQueue<Long>();
      cluster
          .log(target, P1)
          .onLeadership(leadership -> {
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

  /** What it had under way before must not count against what it may send now. */
  @Test
  void shouldServeAFollowerThatDidNotAnswerWhenTheLeadershipLeftAndCameBack() {
    try (TestCluster cluster = inMemory(3, directory, network, 1).start()) {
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

  /** A target that is away may come back late, and then have to catch up. */
  @Test
  void shouldTellEveryCallerThatItMovedHoweverLongItTook() {
    try (TestCluster cluster = inMemory(3, directory, network, 1).start()) {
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
}
