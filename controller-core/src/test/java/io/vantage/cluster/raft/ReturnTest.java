package io.vantage.cluster.raft;

import static com.google.common.util.concurrent.Uninterruptibles.sleepUninterruptibly;
import static io.vantage.cluster.raft.LocalCluster.onRaftThread;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.atomix.protocols.raft.protocol.InstallRequest;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.contract.RecordingMachine;
import io.vantage.cluster.raft.atomix.Compactor;
import io.vantage.cluster.raft.atomix.EngineMessages;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica that returns has little to apply, and soon gets what it lacks. */
@InVirtualTime
class ReturnTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final int BALLAST = 3_000_000;
  private static final int PIECES = BALLAST / (32 << 10) + 1;

  @TempDir private Path directory;
  private final InMemoryNetwork network = new InMemoryNetwork(1);
  private final List<InstallRequest> pieces = new ArrayList<>();
  private LocalCluster cluster;
  private ReplicaId leader;
  private ReplicaId late;
  private int updates;

  @BeforeEach
  void start() {
    cluster = LocalCluster.inMemory(3, directory, network, 1).start();
    leader = cluster.leader(P1);
    late = cluster.follower(P1);
    losePieces(piece -> false);
  }

  @AfterEach
  void close() {
    cluster.close();
    network.close();
  }

  private void losePieces(Predicate<InstallRequest> lost) {
    network.filter((from, to, subject, answer, payload) -> {
      if (answer || !subject.equals("raft/p1-install")) {
        return true;
      }
      InstallRequest piece = new EngineMessages().decode(payload);
      pieces.add(piece);
      return !lost.test(piece);
    });
  }

  private void write(int count, int bytes) {
    for (int i = 0; i < count; i++) {
      cluster.log(leader, P1).propose(RecordingMachine.update("u" + updates++, bytes)).join();
    }
  }

  private RaftReplica replica(ReplicaId id) {
    return cluster.at(id).engine(P1).replica;
  }

  private void beginSnapshot() {
    RaftReplica replica = replica(leader);
    onRaftThread(
        replica,
        () -> {
          replica.compactor.compactNow();
          return null;
        });
  }

  private void takeSnapshot() {
    long before = replica(leader).compactor.snapshots.sum();
    beginSnapshot();
    while (replica(leader).compactor.snapshots.sum() == before) {
      write(1, 100);
      sleepUninterruptibly(Duration.ofMillis(20));
    }
  }

  /** Starts a follower 50 ms away that needs a snapshot; returns when its first piece has left. */
  private void returnFromAfar() {
    cluster.stop(late);
    cluster.log(leader, P1).propose(RecordingMachine.update("ballast" + BALLAST)).join();
    write(12, 30_000);
    sleepUninterruptibly(Duration.ofSeconds(2));
    takeSnapshot();
    network.delay(leader, late, Duration.ofMillis(50));
    network.delay(late, leader, Duration.ofMillis(50));
    cluster.launch(late);
    await().atMost(SOON).pollInterval(Duration.ofMillis(10)).until(() -> !pieces.isEmpty());
  }

  private void awaitBallast(Duration within) {
    await().atMost(within).until(() -> cluster.machine(late, P1).ballastBytes() == BALLAST);
    cluster.agreed(P1);
  }

  @Test
  void shouldTakeASnapshotAfterAFewThousandSmallEntries() {
    write(4200, 10);

    await()
        .atMost(SOON)
        .until(() ->
            cluster.ids().stream().allMatch(id -> replica(id).compactor.snapshots.sum() == 1));
    assertThat(pieces).isEmpty();
  }

  @Test
  void shouldTakeASnapshotAtShutdownAndSendItToNobodyWhoHasTheEntries() {
    write(5, 30_000);
    List<String> before = cluster.agreed(P1);
    Path files = directory.resolve(leader.name()).resolve(P1.name());
    assertThat(Compactor.bytes(files, ".snapshot")).isZero();

    cluster.ids().forEach(cluster::stop);
    cluster.start();

    assertThat(cluster.agreed(P1)).isEqualTo(before);
    assertThat(cluster.machine(leader, P1).restores()).isEqualTo(1);
    assertThat(pieces).isEmpty();
  }

  @Test
  void shouldApplyUpdatesWhileASnapshotIsWrittenAndLeaveThemOutOfIt() {
    write(1, 100);
    cluster.machine(leader, P1).writing = Duration.ofSeconds(2);
    beginSnapshot();

    long begin = System.nanoTime();
    write(10, 100);

    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(1));
    await().atMost(SOON).until(() -> replica(leader).compactor.snapshots.sum() == 1);
    cluster.stop(leader);
    cluster.launch(leader);
    assertThat(cluster.agreed(P1)).hasSize(11);
    assertThat(cluster.machine(leader, P1).restores()).isEqualTo(1);
  }

  @Test
  void shouldSendManyPiecesOfASnapshotPerRoundTrip() {
    returnFromAfar();

    awaitBallast(Duration.ofSeconds(2)); // one at a time takes nine
  }

  @Test
  void shouldGoOnWithASnapshotDespiteALostPieceAndTheNextSnapshot() {
    losePieces(piece -> piece.chunkOffset() == PIECES / 2 && pieces.size() < PIECES * 3 / 4);
    returnFromAfar();

    write(12, 30_000);
    takeSnapshot();
    assertThat(pieces).noneMatch(InstallRequest::complete);

    awaitBallast(SOON);
    assertThat(pieces).filteredOn(piece -> piece.chunkOffset() == PIECES / 2).hasSize(2);
    assertThat(pieces).filteredOn(piece -> piece.chunkOffset() == 0).hasSize(1);
  }

  @Test
  void shouldBeginASnapshotAgainForAFollowerThatHasRestarted() {
    returnFromAfar();
    await().atMost(SOON).pollInterval(Duration.ofMillis(10)).until(() -> pieces.size() > 10);

    cluster.stop(late);
    cluster.launch(late);

    awaitBallast(SOON);
  }

  @Test
  void shouldSendTheNextSnapshotIfTheLogHasGrownTooLongToKeep() {
    losePieces(piece -> piece.complete() && updates < 600);
    returnFromAfar();

    write(600, 30_000);
    takeSnapshot();

    awaitBallast(SOON);
    assertThat(pieces.get(pieces.size() - 1).snapshotIndex()).isGreaterThan(600);
    assertThat(cluster.machine(late, P1).restores()).isBetween(1, 2);
  }
}
