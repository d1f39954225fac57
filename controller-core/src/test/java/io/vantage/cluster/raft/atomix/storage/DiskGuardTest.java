package io.vantage.cluster.raft.atomix.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.RaftLogWriter;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotWriter;
import io.atomix.storage.StorageLevel;
import io.atomix.utils.concurrent.SingleThreadContext;
import io.atomix.utils.time.WallClockTimestamp;
import io.vantage.cluster.ReplicaId;
import io.vantage.simulator.Disk;
import io.vantage.simulator.Simulation;
import io.vantage.simulator.junit.InVirtualTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Disks that are full or fail. */
@InVirtualTime
class DiskGuardTest {
  /** Chance decides for each sector whether it survives, so that some must be lost. */
  private static final int ENTRIES = 100;

  @TempDir private Path directory;
  private final List<Throwable> failures = new ArrayList<>();
  private final DiskGuard guard = new DiskGuard(failures::add);
  private Disk disk;

  @BeforeEach
  void track() {
    disk = Simulation.current().orElseThrow().disk();
    disk.track();
  }

  private RaftLog open() {
    try {
      new LogFiles(directory, "p1", /* id= */ 1).clean();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return RaftLog.builder()
        .withName("p1")
        .withDirectory(directory.toFile())
        .withStorageLevel(StorageLevel.MAPPED)
        .withNamespace(RaftNamespaces.RAFT_STORAGE)
        .withMaxSegmentSize(4096)
        .withMaxEntrySize(1024)
        .build();
  }

  @Test
  void shouldEndTheReplicaWhoseLogCannotBeFlushed() {
    RaftLogWriter writer = new WipingLogWriter(open(), guard);
    writer.append(new InitializeEntry(1, 1));
    writer.flush();
    assertThat(failures).isEmpty();

    disk.fail(directory, 1);

    assertThatThrownBy(writer::flush).hasMessageContaining("Input/output error");
    assertThat(failures).hasSize(1);
  }

  @Test
  void shouldEndTheReplicaWhoseLogFindsNoSpace() {
    RaftLogWriter writer = new WipingLogWriter(open(), guard);
    disk.fill(directory);

    assertThatThrownBy(
            () -> {
              while (true) {
                writer.append(new InitializeEntry(1, 1));
              }
            })
        .hasMessageContaining("space");
    assertThat(failures).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"is gone", "was replaced"})
  void shouldEndTheReplicaWhoseFilesAreNoLongerInItsDirectory(String fate) throws IOException {
    try (VoteGuard votes = new VoteGuard(directory, new ReplicaId("r3"), guard)) {
      votes.claim(1, "r1");
      guard.checkFiles();
      assertThat(failures).isEmpty();

      Files.delete(directory.resolve("vote"));
      if (fate.equals("was replaced")) {
        Files.createFile(directory.resolve("vote"));
      }
      guard.checkFiles();

      assertThat(failures).singleElement().asString().endsWith("vote " + fate);
    }
  }

  @Test
  void shouldEndTheReplicaWhenATaskOfTheEngineFailsAtAFile() throws InterruptedException {
    RaftLogWriter writer = open().writer();
    EngineThread thread = new EngineThread(new SingleThreadContext("raft"), guard);
    thread.execute(() -> {
      throw new CompletionException(new ConnectException("Connection refused"));
    });
    Thread.sleep(1000);
    assertThat(failures).isEmpty();

    disk.fail(directory, 1);
    thread.execute(writer::flush);
    Thread.sleep(1000);
    assertThat(failures).hasSize(1);
  }

  /** It would read on in memory that is no longer mapped. */
  @Test
  void shouldEndTheReplicaWhoseDiskFailsUnderTheReaderOfAFollower() {
    RaftLog log = open();
    for (int i = 0; i < 4 * ENTRIES; i++) {
      log.writer().append(new InitializeEntry(1, 1_000_000 + i));
    }
    RaftLogReader reader = new ReopeningLogReader(log, guard, log.openReader(4 * ENTRIES));
    disk.fail(directory, 1);

    assertThatThrownBy(() -> reader.reset(1)).hasMessageContaining("Input/output error");
    assertThat(failures).hasSize(1);
  }

  /** The engine would keep what it has written, and write its end again when there is space. */
  @Test
  void shouldEndTheReplicaWhoseSnapshotFindsNoSpace() {
    RaftStorage storage =
        RaftStorage.builder().withPrefix("p1").withDirectory(directory.toFile()).build();
    SnapshotFiles snapshots = new SnapshotFiles(storage, guard);
    Snapshot received = snapshots.newTemporarySnapshot(7, new WallClockTimestamp());
    try (SnapshotWriter writer = received.openWriter()) {
      writer.writeInt(4).writeInt(1);
    }
    disk.fill(directory);

    assertThatThrownBy(received::persist).hasMessageContaining("cannot write a snapshot");
    assertThat(failures).hasSize(1);
  }

  @Test
  void shouldHaveOnTheDiskAfterARestartWhatItCouldNotFlushBefore() {
    RaftLogWriter writer = new WipingLogWriter(open(), guard);
    for (int i = 0; i < ENTRIES; i++) {
      writer.append(new InitializeEntry(1, 1_000_000 + i));
    }
    disk.fail(directory, 1);
    assertThatThrownBy(writer::flush).hasMessageContaining("Input/output error");
    writer.flush();

    open().writer().flush();
    disk.losePower(directory);

    assertThat(open().writer().getLastIndex()).isEqualTo(ENTRIES);
  }

  @Test
  void shouldNotForgetAVoteThatItFoundAfterARestart() throws IOException {
    for (int i = 0; i < 8; i++) {
      Path each = directory.resolve("p" + i);
      try (VoteGuard votes = new VoteGuard(each, new ReplicaId("r3"), guard)) {
        disk.fail(each, 1);
        assertThatThrownBy(() -> votes.claim(2, "r1")).hasMessageContaining("cannot store a vote");
      }
      try (VoteGuard votes = new VoteGuard(each, new ReplicaId("r3"), guard)) {
        assertThat(votes.claim(2, "r1")).isTrue();
      }
      disk.losePower(each);
      try (VoteGuard votes = new VoteGuard(each, new ReplicaId("r3"), guard)) {
        assertThat(votes.claim(2, "r2")).isFalse();
      }
    }
  }
}
