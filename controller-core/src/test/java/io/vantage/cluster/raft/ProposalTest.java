package io.vantage.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.utils.serializer.Serializer;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.Committed;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.contract.Load;
import io.vantage.cluster.contract.ProposalContract;
import io.vantage.cluster.contract.RecordingMachine;
import io.vantage.cluster.raft.engine.RaftReplica;
import io.vantage.cluster.raft.storage.EngineField;
import io.vantage.simulator.junit.InVirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Runs the contract with Atomix, and adds tests that look inside the engine. */
@InVirtualTime
class ProposalTest extends ProposalContract {

  ProposalTest() {
    super(LocalCluster::new);
  }

  /** The engine stalls when a session has several commands; across a WAN it needs large entries. */
  @Test
  void shouldHaveOneBatchPerQueueUnderWayThatHoldsWhatHasWaited() {
    Serializer wire = Serializer.using(RaftNamespaces.RAFT_PROTOCOL);
    AtomicInteger underWay = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    Set<Long> batches = ConcurrentHashMap.newKeySet();
    network.filter(
        (from, to, subject, answer, payload) -> {
          if (subject.equals("raft/p1-command")) {
            if (answer) {
              underWay.decrementAndGet();
            } else {
              CommandRequest request = wire.decode(payload);
              if (batches.add(request.sequenceNumber())) { // else again, to a new leader
                most.accumulateAndGet(underWay.incrementAndGet(), Math::max);
              }
            }
          }
          return true;
        });
    // No batch is sent again, so that whatever is under way is a batch of its own.
    Duration never = Duration.ofSeconds(60);
    ClusterSettings.Timing patient =
        new ClusterSettings.Timing(
            Duration.ofMillis(500),
            Duration.ofMillis(80),
            Duration.ofMillis(250),
            never,
            never,
            never);
    try (LocalCluster cluster =
        (LocalCluster)
            cluster(
                    s ->
                        s.withLimits(new Limits(1, 20_000, 64 << 10, 256 << 10, 4 << 20))
                            .withTiming(patient))
                .start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId follower = cluster.follower(P1);
      network.delay(follower, leader, Duration.ofMillis(20));
      List<CompletableFuture<Committed>> all = new ArrayList<>();
      for (int i = 0; i < 3000; i++) {
        all.add(cluster.log(follower, P1).propose(RecordingMachine.update("u" + i)));
      }
      all.forEach(CompletableFuture::join);
      assertThat(most).hasValue(1);
      // More than the six that hold all if this thread is slower than the answers.
      assertThat(batches).as("batches of up to 512").hasSizeBetween(6, 200);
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
      List<ProposalQueue> queues = cluster.at(replica).engine(P1).queues.all;
      for (int i = 0; i < times; i++) {
        List<Object> old = queues.stream().map(numbers::get).toList();
        cluster.log(replica, P1).propose(RecordingMachine.update("before-" + i)).join();
        for (int queue = 0; queue < old.size(); queue++) {
          numbers.set(queues.get(queue), old.get(queue));
        }
        cluster.log(replica, P1).propose(RecordingMachine.update("after-" + i)).join();
      }

      assertThat(cluster.agreed(P1)).hasSize(2 * times).endsWith("after-" + (times - 1));
    }
  }

  @Test
  void shouldNotApplyTwiceWhatIsSentAgainInANewSession() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      for (ReplicaId from : cluster.ids()) {
        for (ReplicaId to : cluster.ids()) {
          network.delay(from, to, Duration.ofMillis(3));
        }
      }
      // Answers are lost until the session is, so that what was applied is sent again.
      AtomicBoolean losing = new AtomicBoolean();
      AtomicInteger lost = new AtomicInteger();
      network.filter(
          (from, to, subject, answer, payload) -> {
            boolean passes = !(answer && subject.equals("raft/p1-command") && losing.get());
            lost.addAndGet(passes ? 0 : 1);
            return passes;
          });
      ReplicaId follower = cluster.follower(P1);
      AtomixPartition partition = cluster.at(follower).engine(P1);
      Load load = new Load("a", () -> partition, 0, true).start(16);
      for (int i = 1; i <= 40; i++) {
        int reached = 16 * i;
        quickly().until(() -> load.completed() > reached);
        int before = lost.get();
        losing.set(true);
        quickly().until(() -> lost.get() > before);
        partition.thread.execute(() -> partition.queues.all.forEach(ProposalQueue::reopenSession));
        losing.set(false);
      }
      load.stop();
      Awaitility.await().atMost(SOON).until(load::isIdle);
      assertThat(load.failed()).isEmpty();
      List<String> problems = load.problemsIn(cluster.agreed(P1));
      assertThat(problems).isEmpty();
    }
  }

  @Test
  void shouldOpenANewSessionWhenTheOldOneHasExpired() {
    ClusterSettings.Timing shortSessions =
        new ClusterSettings.Timing(
            Duration.ofMillis(500),
            Duration.ofMillis(80),
            Duration.ofMillis(250),
            Duration.ofMillis(500),
            Duration.ofSeconds(10),
            Duration.ofSeconds(1));
    try (LocalCluster cluster = (LocalCluster) cluster(s -> s.withTiming(shortSessions)).start()) {
      ReplicaId away =
          cluster.ids().stream()
              .filter(id -> !id.equals(cluster.leader(P1)))
              .reduce((first, second) -> second)
              .orElseThrow();
      cluster.log(away, P1).propose(RecordingMachine.update("before")).join();
      List<Long> old =
          cluster.at(away).engine(P1).queues.all.stream()
              .map(queue -> queue.progress().map(QueueSession.Progress::id).orElse(0L))
              .toList();
      network.isolate(away, cluster.ids());
      CompletableFuture<Committed> waiting =
          cluster.log(away, P1).propose(RecordingMachine.update("during"));
      RaftReplica leader = cluster.at(cluster.leader(P1)).engine(P1).replica;
      Awaitility.await("sessions to expire")
          .atMost(SOON)
          .until(() -> old.stream().allMatch(id -> leader.getSessions().getSession(id) == null));
      network.heal();
      waiting.orTimeout(30, TimeUnit.SECONDS).join();
      assertThat(cluster.agreed(P1)).containsExactly("before", "during");
    }
  }
}
