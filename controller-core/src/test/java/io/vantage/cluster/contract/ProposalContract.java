package io.vantage.cluster.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.Committed;
import io.vantage.cluster.OverloadedException;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.TestSettings;
import io.vantage.cluster.UpdateFailedException;
import io.vantage.cluster.raft.atomix.Batch;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code propose} and {@code awaitApplied} guarantee about order, limits and errors. */
@InVirtualTime
public abstract class ProposalContract extends Contract {
  protected static final PartitionId P1 = PartitionId.data(1);
  protected static final Duration SOON = Duration.ofSeconds(30);
  private static final Duration SHORT = Duration.ofMillis(2);

  @TempDir protected Path directory;
  protected final InMemoryNetwork network = new InMemoryNetwork(1);

  protected ProposalContract(Engine engine) {
    super(engine);
  }

  @AfterEach
  void close() {
    network.close();
  }

  protected TestCluster cluster(UnaryOperator<TestSettings> adjust) {
    return engine.newCluster(
        3,
        directory,
        network,
        settings ->
            adjust.apply(
                settings.withDataPartitions(1).withTiming(ClusterSettings.Timing.of(500, 80))));
  }

  /** For a wait that is one of many. */
  protected static ConditionFactory quickly() {
    return Awaitility.await().atMost(SOON).pollDelay(Duration.ZERO).pollInterval(SHORT);
  }

  @Test
  void shouldKeepTheOrderOfOneThread() {
    try (TestCluster cluster = cluster(s -> s).start()) {
      ReplicaId follower = cluster.follower(P1);
      List<CompletableFuture<Committed>> all = new ArrayList<>();
      List<String> proposed = new ArrayList<>();
      for (int i = 0; i < 3000; i++) {
        proposed.add("u" + i);
        all.add(cluster.log(follower, P1).propose(RecordingMachine.update("u" + i)));
        if (i % 1000 == 500) {
          cluster.log(follower, P1).transfer(follower, Duration.ofSeconds(1));
        }
      }
      all.forEach(CompletableFuture::join);
      assertThat(cluster.agreed(P1)).containsExactlyElementsOf(proposed);
    }
  }

  @Test
  void shouldReadOwnWriteAtAnyReplicaByItsIndex() {
    try (TestCluster cluster = cluster(s -> s).start()) {
      for (int i = 0; i < 20; i++) {
        ReplicaId writer = cluster.ids().get(i % 3);
        ReplicaId reader = cluster.ids().get((i + 1) % 3);
        String id = "u" + i;
        long index = cluster.log(writer, P1).propose(RecordingMachine.update(id)).join().index();
        cluster.log(reader, P1).awaitApplied(index, Duration.ofSeconds(20)).join();
        assertThat(cluster.machine(reader, P1).applied()).contains(id);
        assertThat(cluster.log(reader, P1).appliedIndex()).isGreaterThanOrEqualTo(index);
      }
      assertThatThrownBy(() ->
              cluster
                  .log(TestCluster.id(1), P1)
                  .awaitApplied(1_000_000, Duration.ofMillis(50))
                  .join())
          .hasCauseInstanceOf(TimeoutException.class);
    }
  }

  @Test
  void shouldRefuseAnUpdateThatDoesNotFitAnEntryAndTakeTheLargestThatDoes() {
    try (TestCluster cluster = cluster(s -> s).start()) {
      ReplicaId follower = cluster.follower(P1);
      int limit = ClusterSettings.Limits.defaults().updateBytes() - Batch.UPDATE_OVERHEAD;
      assertThatThrownBy(() ->
              cluster.log(follower, P1).propose(RecordingMachine.update("big", limit + 1)).join())
          .hasCauseInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("limit of " + limit);
      for (int i = 0; i < 40; i++) {
        cluster.log(follower, P1).propose(RecordingMachine.update("b" + i, limit)).join();
      }
      assertThat(cluster.agreed(P1)).hasSize(40);
    }
  }

  @Test
  void shouldTakeUpdatesOfAMegabyteIfConfigured() {
    try (TestCluster cluster =
        cluster(s -> s.withLimits(new Limits(20_000, 2 << 20, 8 << 20, 16 << 20))).start()) {
      ReplicaId follower = cluster.follower(P1);
      List<CompletableFuture<Committed>> all = new ArrayList<>();
      for (int i = 0; i < 12; i++) {
        all.add(cluster.log(follower, P1).propose(RecordingMachine.update("m" + i, 1_000_000)));
        all.add(cluster.log(follower, P1).propose(RecordingMachine.update("s" + i, 100)));
      }
      all.forEach(CompletableFuture::join);
      cluster.log(follower, P1).transfer(follower, Duration.ofSeconds(2)).join();
      cluster.log(follower, P1).propose(RecordingMachine.update("last", 1_000_000)).join();
      assertThat(cluster.agreed(P1)).hasSize(25).endsWith("last");
    }
  }

  @Test
  void shouldRefuseWhenTheQueueIsFullAndTimeOutWithoutALeader() {
    try (TestCluster cluster =
        cluster(s ->
                s.withLimits(new Limits(100, 64 << 10, 256 << 10, 4 << 20))
                    .withTiming(s.timing().withProposal(Duration.ofSeconds(3))))
            .start()) {
      ReplicaId alone = cluster.leader(P1);
      network.isolate(alone, cluster.ids());
      List<CompletableFuture<Committed>> taken = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        taken.add(cluster.log(alone, P1).propose(RecordingMachine.update("w" + i)));
      }
      assertThatThrownBy(
              () -> cluster.log(alone, P1).propose(RecordingMachine.update("over")).join())
          .hasCauseInstanceOf(OverloadedException.class);
      for (CompletableFuture<Committed> future : taken) {
        assertThatThrownBy(() -> future.orTimeout(20, TimeUnit.SECONDS).join())
            .hasCauseInstanceOf(TimeoutException.class)
            .hasMessageContaining("no answer within 3000 ms");
      }
      network.heal();
      cluster.leader(P1);
      AtomicInteger tries = new AtomicInteger(); // one that was given up may be committed as well
      Awaitility.await()
          .atMost(SOON)
          .ignoreExceptions()
          .untilAsserted(() ->
              cluster
                  .log(alone, P1)
                  .propose(RecordingMachine.update("after" + tries.incrementAndGet()))
                  .join());
      assertThat(cluster.agreed(P1)).doesNotContain("over").doesNotHaveDuplicates();
    }
  }

  @Test
  void shouldTellTheProposerWhenTheStateMachineThrows() {
    try (TestCluster cluster = cluster(s -> s).start()) {
      ReplicaId follower = cluster.follower(P1);
      assertThatThrownBy(
              () -> cluster.log(follower, P1).propose(RecordingMachine.update("fail1")).join())
          .hasCauseInstanceOf(UpdateFailedException.class)
          .hasMessageContaining("asked to fail");
      cluster.log(follower, P1).propose(RecordingMachine.update("ok")).join();
      assertThat(cluster.agreed(P1)).containsExactly("ok");
    }
  }

  @Test
  void shouldStopAReplicaThatDoesNotUnderstandAnUpdateAndGoOnWithTheOthers() {
    try (TestCluster cluster = cluster(s -> s).start()) {
      ReplicaId old = cluster.leader(P1);
      cluster.machine(old, P1).doesNotKnow("new");
      ReplicaId other = cluster.follower(P1);
      cluster.log(other, P1).propose(RecordingMachine.update("known")).join();
      cluster.log(other, P1).propose(RecordingMachine.update("new")).join();
      cluster.log(other, P1).propose(RecordingMachine.update("later")).join();
      assertThat(cluster.leader(P1)).isNotEqualTo(old);
      assertThat(cluster.machine(old, P1).applied()).containsExactly("known");
      assertThat(cluster.log(old, P1).isUpToDateLeader()).isFalse();
      assertThatThrownBy(() -> cluster.log(old, P1).propose(RecordingMachine.update("here")).join())
          .hasMessageContaining("p1 has stopped on " + old);
      cluster.stop(old);
      assertThat(cluster.agreed(P1)).containsExactly("known", "new", "later");
    }
  }

  @Test
  void shouldNotTakeForVisibleWhatAStoppedStateMachineLacks() {
    try (TestCluster cluster = cluster(s -> s).start()) {
      ReplicaId old = cluster.follower(P1);
      ReplicaId leader = cluster.leader(P1);
      long known = cluster.log(leader, P1).propose(RecordingMachine.update("known")).join().index();
      cluster.log(old, P1).awaitApplied(known, Duration.ofSeconds(5)).join();
      CompletableFuture<Void> waiting =
          cluster.log(old, P1).awaitApplied(known + 100_000, Duration.ofMinutes(5));
      cluster.machine(old, P1).doesNotKnow("new");
      long lacking = cluster.log(leader, P1).propose(RecordingMachine.update("new")).join().index();
      assertThatThrownBy(() -> waiting.orTimeout(10, TimeUnit.SECONDS).join())
          .hasMessageContaining("p1 has stopped on " + old);
      assertThatThrownBy(
              () -> cluster.log(old, P1).awaitApplied(lacking, Duration.ofMinutes(5)).getNow(null))
          .hasMessageContaining("p1 has stopped on " + old);
      cluster.log(old, P1).awaitApplied(known, Duration.ofSeconds(5)).join();
      assertThat(cluster.log(old, P1).appliedIndex()).isBetween(known, lacking - 1);
    }
  }
}
