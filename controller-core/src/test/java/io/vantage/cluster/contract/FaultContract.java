package io.vantage.cluster.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every acknowledged update is applied exactly once, despite lost messages, cuts and crashes. */
@InVirtualTime
public abstract class FaultContract extends Contract {
  protected static final PartitionId P1 = PartitionId.data(1);
  protected static final Duration SOON = Duration.ofSeconds(60);

  @TempDir protected Path directory;
  private final long seed = Long.getLong("seed", System.nanoTime());
  protected InMemoryNetwork network;
  private final List<Load> loads = new ArrayList<>();

  protected FaultContract(Engine engine) {
    super(engine);
  }

  @BeforeEach
  void open() {
    System.out.println("seed " + seed);
    network = new InMemoryNetwork(seed);
  }

  @AfterEach
  void close() {
    network.close();
  }

  private void load(TestCluster cluster, int window) {
    for (ReplicaId id : cluster.ids()) {
      Load load = new Load(id + "-", () -> cluster.log(id, P1), 0, true);
      loads.add(load.start(window));
    }
  }

  private void awaitProgress(int updates) {
    long target = acknowledged() + updates;
    Awaitility.await("progress").atMost(SOON).until(() -> acknowledged() >= target);
  }

  private long acknowledged() {
    return loads.stream().mapToLong(load -> load.acknowledged().size()).sum();
  }

  private void endAndCheck(TestCluster cluster, boolean noneMayFail) {
    loads.forEach(Load::stop);
    Awaitility.await("idle").atMost(SOON).until(() -> loads.stream().allMatch(Load::isIdle));
    List<String> applied = cluster.agreed(P1);
    for (Load load : loads) {
      assertThat(load.problemsIn(applied)).isEmpty();
      if (noneMayFail) {
        assertThat(load.failed()).isEmpty();
      }
    }
  }

  @Test
  void shouldCommitExactlyOnceWhenMessagesAreLostDoubledAndDelayed() {
    try (TestCluster cluster = inMemory(3, directory, network, 1).start()) {
      for (ReplicaId from : cluster.ids()) {
        for (ReplicaId to : cluster.ids()) {
          network.loss(from, to, 0.02);
          network.duplicates(from, to, 0.05);
          network.delay(from, to, Duration.ofMillis(1));
          network.jitter(from, to, Duration.ofMillis(10));
        }
      }
      load(cluster, 8);
      awaitProgress(1000);
      endAndCheck(cluster, true);
    }
  }

  @Test
  void shouldKeepEveryAcknowledgedUpdateWhenEachReplicaCrashesInTurn() {
    try (TestCluster cluster = inMemory(3, directory, network, 1).start()) {
      ReplicaId[] turn = {
        cluster.leader(P1), cluster.follower(P1), cluster.leader(P1), TestCluster.id(1)
      };
      for (ReplicaId victim : turn) {
        ReplicaId proposer =
            cluster.ids().stream().filter(id -> !id.equals(victim)).findFirst().orElseThrow();
        Load load =
            new Load(
                "before-" + loads.size() + victim + "-", () -> cluster.log(proposer, P1), 0, true);
        loads.add(load.start(16));
        awaitProgress(200);
        cluster.stop(victim);
        awaitProgress(200);
        cluster.launch(victim);
        awaitProgress(200);
        load.stop();
        Awaitility.await().atMost(SOON).until(load::isIdle);
      }
      endAndCheck(cluster, true);
    }
  }

  protected static void awaitLeader(TestCluster cluster, ReplicaId leader) {
    Awaitility.await()
        .atMost(SOON)
        .until(() -> cluster.log(leader, P1).leadership().isLedBy(leader));
  }

  @Test
  void shouldServeTheMajorityWhileALeaderIsCutOffAndTakeItBackAfterwards() {
    try (TestCluster cluster = inMemory(5, directory, network, 1).start()) {
      load(cluster, 4);
      for (int round = 0; round < 3; round++) {
        awaitProgress(200);
        ReplicaId leader = cluster.leader(P1);
        network.isolate(leader, cluster.ids());
        Awaitility.await("new leader")
            .atMost(SOON)
            .until(() ->
                cluster.ids().stream()
                    .anyMatch(id -> !id.equals(leader) && cluster.log(id, P1).isUpToDateLeader()));
        awaitProgress(200);
        network.heal();
      }
      awaitProgress(200);
      endAndCheck(cluster, false);
    }
  }

  @Test
  void shouldLoseNothingWhenAllReplicasRestart() {
    try (TestCluster cluster = inMemory(3, directory, network, 1).start()) {
      load(cluster, 4);
      awaitProgress(300);
      loads.forEach(Load::stop);
      Awaitility.await().atMost(SOON).until(() -> loads.stream().allMatch(Load::isIdle));
      cluster.ids().forEach(cluster::stop);
      cluster.start();
      cluster.log(TestCluster.id(1), P1).propose(RecordingMachine.update("again")).join();
      endAndCheck(cluster, true);
      assertThat(cluster.agreed(P1)).endsWith("again");
    }
  }

  @Test
  void shouldNotCommitAnUpdateThatWasGivenUpWhenThereIsALeaderAgain() {
    Duration timeout = Duration.ofSeconds(1);
    TestCluster started =
        engine.newCluster(
            3,
            directory,
            network,
            settings ->
                settings.withTiming(ClusterSettings.Timing.of(400, 80).withProposal(timeout)));
    try (TestCluster cluster = started.start()) {
      ReplicaId follower = cluster.follower(P1);
      PartitionLog away = cluster.log(follower, P1);
      network.isolate(follower, cluster.ids());
      var _ = away.propose(RecordingMachine.update("sent"));
      Awaitility.await().atMost(SOON).until(() -> away.leadership().leader().isEmpty());
      assertThatThrownBy(() -> away.propose(RecordingMachine.update("early")).join())
          .hasCauseInstanceOf(TimeoutException.class);
      Awaitility.await("longer than it is sent")
          .during(timeout.multipliedBy(4))
          .until(() -> away.leadership().leader().isEmpty());

      network.heal();
      // From the same thread, and so after the other one if that were still sent.
      Awaitility.await()
          .atMost(SOON)
          .ignoreExceptions()
          .untilAsserted(() -> away.propose(RecordingMachine.update("later")).join());

      assertThat(cluster.agreed(P1)).contains("later").doesNotContain("sent", "early");
    }
  }

  /** While nothing is written, its log is as good as any. */
  @Test
  void shouldKeepALeaderThatOnlyOneReplicaDoesNotHear() {
    try (TestCluster cluster = inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      Leadership before = cluster.log(leader, P1).leadership();
      network.cut(leader, cluster.follower(P1));
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(20));
      assertThat(cluster.log(leader, P1).leadership()).isEqualTo(before);
    }
  }
}
