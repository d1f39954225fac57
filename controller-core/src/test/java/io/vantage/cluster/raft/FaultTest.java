package io.vantage.cluster.raft;

import static io.vantage.cluster.raft.LocalCluster.onRaftThread;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.utils.serializer.Serializer;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.TransferOutcome.Aborted;
import io.vantage.cluster.TransferOutcome.Reason;
import io.vantage.cluster.contract.FaultContract;
import io.vantage.cluster.contract.RecordingMachine;
import io.vantage.cluster.raft.atomix.EngineMessages;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.simulator.junit.InVirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the contract with Atomix, and adds tests that look inside the engine. */
@InVirtualTime
class FaultTest extends FaultContract {
  private static final Serializer WIRE = new EngineMessages();

  FaultTest() {
    super(LocalCluster::new);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldFindWhereALogDiffersInFewRoundTrips(boolean behindSnapshot) {
    int entries = 300;
    AtomicInteger refused = new AtomicInteger();
    AtomicInteger installed = new AtomicInteger();
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId old = cluster.leader(P1);
      cluster.log(old, P1).propose(RecordingMachine.update("common")).join();
      network.isolate(old, cluster.ids());
      RaftReplica deposed = cluster.at(old).engine(P1).replica;
      for (int i = 0; i < entries; i++) {
        onRaftThread(
            deposed,
            () -> {
              deposed.appender.appendEmpty();
              return null;
            });
      }
      List<ReplicaId> others = cluster.ids().stream().filter(id -> !id.equals(old)).toList();
      ReplicaId other = others.get(0);
      Awaitility.await()
          .atMost(SOON)
          .until(() -> !cluster.log(other, P1).leadership().leader().equals(Optional.of(old)));
      for (int i = 0; i < 2 * entries; i++) {
        cluster.log(other, P1).propose(RecordingMachine.update("new-" + i)).join();
      }
      // A new leader knows nothing of the others' logs.
      others.forEach(id -> cluster.move(P1, id));
      if (behindSnapshot) {
        others.forEach(id -> takeSnapshot(cluster.at(id).engine(P1)));
      }
      network.filter((from, to, subject, answer, payload) -> {
        if (answer && from.equals(old) && subject.equals("raft/p1-append")) {
          AppendResponse response = WIRE.decode(payload);
          refused.addAndGet(response.succeeded() ? 0 : 1);
        }
        if (!answer && subject.equals("raft/p1-install")) {
          installed.incrementAndGet();
        }
        return true;
      });
      // Until the leader has no configuration under way, which would let the search begin before.
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(5));
      network.heal();
      Awaitility.await().atMost(SOON).until(() -> cluster.agreed(P1).size() > 2 * entries);
    }
    assertThat(refused.get()).isBetween(1, 20);
    assertThat(installed.get()).as("the log has all that it needs").isZero();
  }

  private static void takeSnapshot(AtomixPartition partition) {
    onRaftThread(
        partition.replica,
        () -> {
          partition.replica.compactor.compactNow();
          return null;
        });
    Awaitility.await()
        .atMost(SOON)
        .until(() -> {
          partition.propose(RecordingMachine.update("next")).join();
          return partition.replica.compactor.snapshots.sum() > 0;
        });
  }

  /** Where logs differ, the leader goes back too far, and its own may begin behind that. */
  @Test
  void shouldKeepWhatItHoldsWhenTheLeaderSendsItsLogFromTheBeginning() {
    List<String> kept = List.of("a", "b", "c");
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId old = cluster.leader(P1);
      List<ReplicaId> others = cluster.ids().stream().filter(id -> !id.equals(old)).toList();
      ReplicaId leader = others.get(0);
      ReplicaId behind = others.get(1);
      for (int i = 0; i < 10; i++) {
        cluster.log(old, P1).propose(RecordingMachine.update("first", 30_000)).join();
      }
      takeSnapshot(cluster.at(leader).engine(P1));
      RaftReplica next = cluster.at(leader).engine(P1).replica;
      assertThat(onRaftThread(next, () -> next.getLogReader().getFirstIndex())).isGreaterThan(1);
      network.isolate(behind, cluster.ids());
      kept.forEach(id -> cluster.log(old, P1).propose(RecordingMachine.update(id, 20_000)).join());
      network.isolate(old, cluster.ids());
      RaftReplica deposed = cluster.at(old).engine(P1).replica;
      for (int i = 0; i < 100; i++) {
        onRaftThread(
            deposed,
            () -> {
              deposed.appender.appendEmpty();
              return null;
            });
      }
      cluster.stop(old);
      // The third one gets no large entry, and the old leader one append of them.
      AtomicInteger large = new AtomicInteger();
      network.filter((from, to, subject, answer, payload) ->
          payload.length < 20_000 || (to.equals(old) && large.incrementAndGet() == 1));
      network.heal();
      awaitLeader(cluster, leader);
      cluster.stop(leader);
      cluster.launch(leader);
      awaitLeader(cluster, leader);
      cluster.launch(old);
      Awaitility.await().atMost(SOON).until(() -> large.get() > 1);

      cluster.stop(leader);

      network.filter((from, to, subject, answer, payload) -> true);
      cluster.leader(P1);
      assertThat(cluster.agreed(P1)).endsWith(kept.toArray(String[]::new));
    }
  }

  /** The engine's leader tries more and more seldom to reach one that does not answer. */
  @Test
  void shouldServeAReplicaThatWasAwayForLongSoonAfterItsReturn() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId away = cluster.follower(P1);
      RaftReplica replica = cluster.at(leader).engine(P1).replica;
      RaftMemberContext member = replica.getCluster().getMemberState(MemberId.from(away.name()));
      network.isolate(away, cluster.ids());
      Awaitility.await()
          .atMost(SOON)
          .until(() -> onRaftThread(replica, member::getFailureCount) > 0);
      // As many as in a minute.
      onRaftThread(
          replica, () -> IntStream.range(0, 10).map(i -> member.incrementFailureCount()).sum());

      network.heal();

      cluster.log(leader, P1).propose(RecordingMachine.update("a")).join();
      Awaitility.await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> cluster.machine(away, P1).size() == 1);
    }
  }

  /** One that the majority has deposed, without being able to tell it. */
  @Test
  void shouldNotTakeItselfForUpToDateByWhatADeposedLeaderKnows() {
    LocalCluster withLongTimeout =
        new LocalCluster(
            5,
            directory,
            network,
            settings -> settings.withTiming(ClusterSettings.Timing.of(4_000, 80)));
    try (LocalCluster cluster = withLongTimeout.start()) {
      ReplicaId old = cluster.leader(P1);
      ReplicaId late = cluster.follower(P1);
      cluster.log(old, P1).propose(RecordingMachine.update("first")).join();
      cluster.agreed(P1);
      cluster.stop(late);
      ReplicaId next = cluster.follower(P1);
      network.isolate(old, cluster.running());
      cluster.stand(P1, next, old);
      Awaitility.await().atMost(SOON).until(() -> cluster.log(next, P1).isUpToDateLeader());
      cluster.log(next, P1).propose(RecordingMachine.update("second")).join();
      network.cut(next, late);

      cluster.launch(late);
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(5));

      RaftReplica replica = cluster.at(late).engine(P1).replica;
      assertThat(replica.isCaughtUp()).isFalse();
      network.heal();
      Awaitility.await().atMost(SOON).until(replica::isCaughtUp);
      assertThat(cluster.machine(late, P1).applied()).containsExactly("first", "second");
    }
  }

  /** A connection that was reset looks as if its process had ended. */
  @Test
  void shouldNotReplaceALeaderAgainThatHasComeBack() {
    LocalCluster withLongTimeout =
        new LocalCluster(
            3,
            directory,
            network,
            settings -> settings.withTiming(ClusterSettings.Timing.of(8_000, 250)));
    try (LocalCluster cluster = withLongTimeout.start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId other = cluster.follower(P1);
      RaftReplica replica = cluster.at(leader).engine(P1).replica;
      long term = replica.getTerm();
      network.filter((from, to, subject, answer, payload) ->
          !subject.equals("raft/p1-vote") || !(from.equals(other) || to.equals(other)));
      cluster.at(other).messaging.processEnded(leader);
      Awaitility.await().atMost(SOON).until(() -> replica.getTerm() > term);
      cluster.stand(P1, leader, leader);
      assertThat(cluster.leader(P1)).isEqualTo(leader);
      Leadership back = cluster.log(leader, P1).leadership();
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(8));
      assertThat(cluster.log(leader, P1).leadership()).isEqualTo(back);
    }
  }

  /** Restarts a follower that then receives a snapshot for half a minute. */
  private ReplicaId receiver(LocalCluster cluster, ReplicaId leader) {
    ReplicaId late = cluster.follower(P1);
    cluster.stop(late);
    cluster.log(leader, P1).propose(RecordingMachine.update("ballast3000000")).join();
    for (int i = 0; i < 20; i++) {
      cluster.log(leader, P1).propose(RecordingMachine.update("u" + i, 30_000)).join();
    }
    takeSnapshot(cluster.at(leader).engine(P1));
    network.bandwidth(leader, late, 100_000);
    cluster.launch(late);
    RaftReplica replica = cluster.at(leader).engine(P1).replica;
    RaftMemberContext member = replica.getCluster().getMemberState(MemberId.from(late.name()));
    Awaitility.await().atMost(SOON).until(() -> !onRaftThread(replica, member::canInstall));
    Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(2));
    return late;
  }

  /** The engine sends no heartbeats with a snapshot. */
  @Test
  void shouldKeepALeaderThatOneReplicaDoesNotHearWhileTheOtherReceivesASnapshot() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId late = receiver(cluster, leader);
      Leadership before = cluster.log(leader, P1).leadership();
      cluster.ids().stream()
          .filter(id -> !id.equals(leader) && !id.equals(late))
          .forEach(other -> network.cut(leader, other));
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(10));
      assertThat(cluster.log(leader, P1).leadership()).isEqualTo(before);
    }
  }

  @Test
  void shouldNotHoldRequestsForATargetThatReceivesASnapshot() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId late = receiver(cluster, leader);
      var outcome = cluster.log(leader, P1).transfer(late, Duration.ofSeconds(6));
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1));
      assertThat(cluster.at(leader).engine(P1).replica.appender.isHeldForTransfer).isFalse();
      assertThat(outcome.join())
          .isInstanceOfSatisfying(
              Aborted.class, end -> assertThat(end.reason()).isEqualTo(Reason.TARGET_LAGS));
    }
  }
}
