package io.vantage.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.storage.journal.Indexed;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.contract.Load;
import io.vantage.cluster.contract.RecordingMachine;
import io.vantage.cluster.raft.atomix.ApplyManager;
import io.vantage.cluster.raft.atomix.Compactor;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.junit.InVirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logs stay short, and what they held comes back from snapshots. */
@InVirtualTime
class CompactionTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final Duration SOON = Duration.ofSeconds(40);

  @TempDir private Path directory;
  private final InMemoryNetwork network = new InMemoryNetwork(1);

  @AfterEach
  void close() {
    network.close();
  }

  private LocalCluster cluster() {
    return new LocalCluster(
        3,
        directory,
        network,
        settings ->
            settings
                .withDataPartitions(1)
                .withTiming(ClusterSettings.Timing.of(400, 80))
                .withCompactBytes(1 << 20));
  }

  private long logBytes(ReplicaId id) {
    return Compactor.bytes(directory.resolve(id.name()).resolve("p1"), ".log");
  }

  /** Proposes about this much, in large updates. */
  private static void write(LocalCluster cluster, ReplicaId at, String prefix, long bytes) {
    Load load = new Load(prefix, () -> cluster.log(at, P1), 20_000, true).start(16);
    Awaitility.await().atMost(SOON).until(() -> load.completed() * 20_000 > bytes);
    load.stop();
    Awaitility.await().atMost(SOON).until(load::isIdle);
    assertThat(load.failed()).isEmpty();
  }

  @Test
  void shouldKeepTheLogShortUnderLoad() {
    try (LocalCluster cluster = cluster().start()) {
      ReplicaId at = cluster.follower(P1);
      for (int part = 0; part < 2; part++) {
        write(cluster, at, "part" + part + "-", 4 << 20);
        // The engine by itself would compact only after ten seconds.
        Awaitility.await()
            .atMost(Duration.ofSeconds(2))
            .until(() -> cluster.ids().stream().allMatch(id -> logBytes(id) < 3 << 20));
      }
      // A slow follower may have been sent a snapshot.
      assertThat(cluster.machine(cluster.leader(P1), P1).restores()).isZero();
    }
  }

  /** Whoever becomes leader reads the last segment once per follower, entry by entry. */
  @Test
  void shouldKeepSegmentsSmallSoThatANewLeaderHasLittleToRead() throws IOException {
    try (LocalCluster cluster = cluster().start()) {
      ReplicaId leader = cluster.leader(P1);
      write(cluster, leader, "u", 2 << 20);
      for (ReplicaId id : cluster.ids()) {
        // Not walked: a file may be compacted away between its listing and a look at it.
        try (Stream<Path> files = Files.list(directory.resolve(id.name()).resolve("p1"))) {
          List<Path> segments = files.filter(file -> file.toString().endsWith(".log")).toList();
          if (id.equals(leader)) { // a slow follower may have begun anew, behind a snapshot
            // Those before may have been compacted away: the number in the name includes them.
            assertThat(segments).anyMatch(file -> !file.endsWith("p1-1.log"));
          }
          assertThat(segments).allMatch(file -> file.toFile().length() <= 256 << 10);
        }
      }
    }
  }

  @Tag("slow")
  @Test
  void shouldBringALaggingAndAnEmptyReplicaUpToDateByALargeSnapshot() throws IOException {
    try (LocalCluster cluster = cluster().start()) {
      ReplicaId lagging = cluster.follower(P1);
      ReplicaId leader = cluster.leader(P1);
      cluster.log(leader, P1).propose(RecordingMachine.update("first")).join();
      cluster.agreed(P1);
      cluster.stop(lagging);
      compactWithBallast(cluster, leader, "ballast12000000");
      cluster.launch(lagging);
      Awaitility.await()
          .atMost(SOON)
          .until(() -> cluster.machine(lagging, P1).ballastBytes() == 12_000_000);
      assertThat(cluster.agreed(P1)).startsWith("first").contains("ballast12000000");

      cluster.stop(lagging);
      delete(directory.resolve(lagging.name()));
      cluster.launch(lagging);
      Awaitility.await()
          .atMost(SOON)
          .pollInterval(Duration.ofMillis(1))
          .failFast(
              "it got entries before the snapshot",
              () -> cluster.log(lagging, P1).fault().isPresent())
          .until(() -> cluster.machine(lagging, P1).ballastBytes() == 12_000_000);
      cluster.log(lagging, P1).propose(RecordingMachine.update("alive")).join();
      assertThat(cluster.agreed(P1)).endsWith("alive").doesNotHaveDuplicates();
      cluster.move(P1, lagging);
      assertThat(cluster.leader(P1)).isEqualTo(lagging);
    }
  }

  @Test
  void shouldStopRatherThanApplyBehindAGap() {
    try (LocalCluster cluster = cluster().start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId follower = cluster.follower(P1);
      cluster.log(leader, P1).propose(RecordingMachine.update("first")).join();
      cluster.agreed(P1);
      network.isolate(follower, cluster.ids());
      RaftReplica replica = cluster.at(follower).engine(P1).replica;
      Indexed<InitializeEntry> afterGap =
          new Indexed<>(
              replica.getCommitIndex() + 10, new InitializeEntry(replica.getTerm(), 1), 0);

      ApplyManager manager = (ApplyManager) replica.getServiceManager();
      manager.executor().execute(() -> manager.applyOrStop(afterGap));
      Awaitility.await().atMost(SOON).until(() -> cluster.log(follower, P1).fault().isPresent());
      assertThat(cluster.log(follower, P1).fault().get()).contains("is missing");
      cluster.log(leader, P1).propose(RecordingMachine.update("alive")).join();
      assertThat(cluster.machine(follower, P1).applied()).containsExactly("first");
    }
  }

  @Test
  void shouldComeBackFromItsOwnSnapshotWhenAllRestart() {
    try (LocalCluster cluster = cluster().start()) {
      ReplicaId leader = cluster.leader(P1);
      compactWithBallast(cluster, leader, "ballast3000000");
      cluster.log(leader, P1).propose(RecordingMachine.update("last")).join();
      int size = cluster.agreed(P1).size();
      cluster.ids().forEach(cluster::stop);
      cluster.start();
      cluster.log(leader, P1).propose(RecordingMachine.update("again")).join();
      assertThat(cluster.agreed(P1)).hasSize(size + 1).endsWith("last", "again");
      assertThat(cluster.machine(leader, P1).restores()).isEqualTo(1);
      assertThat(cluster.machine(leader, P1).ballastBytes()).isEqualTo(3_000_000);
    }
  }

  private void compactWithBallast(LocalCluster cluster, ReplicaId leader, String ballast) {
    cluster.log(leader, P1).propose(RecordingMachine.update(ballast)).join();
    write(cluster, leader, "fill-", 2 << 20);
    Awaitility.await()
        .atMost(SOON)
        .until(() -> cluster.at(leader).engine(P1).replica.compactor.snapshots.sum() > 0);
    write(cluster, leader, "more-", 1 << 20);
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Its link carries more than the load, but a snapshot takes longer than the log to grow. */
  @Tag("slow")
  @Test
  void shouldNotDropWhatADistantFollowerStillNeeds() {
    LocalCluster distant =
        new LocalCluster(
            3,
            directory,
            network,
            settings ->
                settings
                    .withTiming(ClusterSettings.Timing.of(4_000, 250))
                    .withCompactBytes(1 << 19));
    try (LocalCluster cluster = distant.start()) {
      ReplicaId late = cluster.follower(P1);
      ReplicaId leader = cluster.leader(P1);
      cluster.stop(late);
      compactWithBallast(cluster, leader, "ballast1200000");
      network.delay(leader, late, Duration.ofMillis(800));
      network.delay(late, leader, Duration.ofMillis(800));
      cluster.launch(late);
      int behind = Integer.MAX_VALUE;
      for (int second = 0; second < 400 && behind > 10; second++) {
        cluster.log(leader, P1).propose(RecordingMachine.update("s" + second, 20_000)).join();
        Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1));
        behind = cluster.machine(leader, P1).size() - cluster.machine(late, P1).size();
      }
      assertThat(behind).isLessThanOrEqualTo(10);
    }
  }
}
