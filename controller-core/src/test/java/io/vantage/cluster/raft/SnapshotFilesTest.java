package io.vantage.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotDescriptor;
import io.atomix.protocols.raft.storage.snapshot.SnapshotReader;
import io.atomix.protocols.raft.storage.snapshot.SnapshotStore;
import io.atomix.protocols.raft.storage.snapshot.SnapshotWriter;
import io.atomix.storage.StorageLevel;
import io.atomix.utils.serializer.Serializer;
import io.atomix.utils.time.WallClockTimestamp;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.atomix.EngineMessages;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.cluster.raft.atomix.storage.DiskGuard;
import io.vantage.cluster.raft.atomix.storage.SnapshotFiles;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.Simulation;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshots that are under way at the same time. */
class SnapshotFilesTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final Serializer WIRE = new EngineMessages();

  @TempDir private Path directory;
  private final List<Throwable> failures = new ArrayList<>();

  private RaftStorage storage() {
    return RaftStorage.builder()
        .withPrefix("p1")
        .withDirectory(directory.toFile())
        .withStorageLevel(StorageLevel.MAPPED)
        .withNamespace(RaftNamespaces.RAFT_STORAGE)
        .build();
  }

  private SnapshotStore open() {
    try {
      SnapshotFiles.clean(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new SnapshotFiles(storage(), new DiskGuard(failures::add));
  }

  private static Snapshot write(SnapshotStore store, long index, String content) {
    Snapshot snapshot = store.newTemporarySnapshot(index, new WallClockTimestamp());
    try (SnapshotWriter writer = snapshot.openWriter()) {
      byte[] service = content.getBytes(StandardCharsets.UTF_8);
      writer.writeInt(service.length).writeBytes(service);
    }
    return snapshot.persist();
  }

  private static String read(SnapshotStore store) {
    try (SnapshotReader reader = store.getCurrentSnapshot().openReader()) {
      return new String(
          reader.skip(Integer.BYTES).readBytes(reader.remaining()), StandardCharsets.UTF_8);
    }
  }

  /** The log is compacted as soon as a snapshot is complete, so nothing else has its entries. */
  @Test
  void shouldKeepACompletedSnapshotWhenThePowerFails() throws Exception {
    try (Simulation simulation = new Simulation(1)) {
      simulation.run(() -> {
        simulation.disk().track();
        for (int index = 1; index <= 20; index++) { // a rename is undone only sometimes
          write(open(), index, "state " + index).complete();
          simulation.disk().losePower(directory);
          assertThat(open().getCurrentSnapshot())
              .extracting(Snapshot::index)
              .isEqualTo((long) index);
        }
        return null;
      });
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldKeepTheLeadersSnapshotWhenItsOwnOfTheSameIndexIsUnderWay(boolean enabled) {
    SnapshotStore store = enabled ? open() : new SnapshotStore(storage());
    Snapshot own = write(store, 240, "own");
    write(store, 240, "leader's").complete();
    assertThat(read(store).equals("leader's")).isEqualTo(enabled);
    own.complete();

    SnapshotStore afterRestart = new SnapshotStore(storage());
    if (enabled) {
      assertThat(read(store)).isEqualTo(read(afterRestart)).isEqualTo("leader's");
    } else {
      assertThat(afterRestart.getCurrentSnapshot()).isNull();
    }
  }

  @Test
  void shouldKeepTheNewerSnapshotWhenAnOlderOneIsCompletedLate() {
    SnapshotStore store = open();
    Snapshot late = write(store, 239, "older");
    write(store, 100, "first").complete();
    write(store, 240, "newer").complete();
    late.complete();
    assertThat(read(store)).isEqualTo("newer");
    assertThat(read(open())).isEqualTo("newer");
  }

  @ParameterizedTest
  @ValueSource(ints = {6, SnapshotDescriptor.BYTES + 9})
  void shouldLayAsideASnapshotWhoseIndexOrContentIsDamaged(int place) throws IOException {
    write(open(), 1433, "state").complete();
    assertThat(read(open())).isEqualTo("state");
    try (RandomAccessFile file =
        new RandomAccessFile(directory.resolve("p1-1433.snapshot").toFile(), "rw")) {
      file.seek(place);
      int before = file.read();
      file.seek(place);
      file.write(before ^ 2);
    }
    assertThat(open().getCurrentSnapshot()).isNull();
    assertThat(directory.resolve("p1-1433.snapshot.damaged")).exists();
  }

  @Test
  void shouldForgetWhatWasNotCompleteWhenTheReplicaEnded() throws IOException {
    SnapshotStore store = open();
    write(store, 100, "whole").complete();
    write(store, 240, "not completed");
    assertThat(read(open())).isEqualTo("whole");
    try (Stream<Path> files = Files.list(directory)) {
      assertThat(files).hasSize(1);
    }
  }

  @Test
  void shouldLayAsideWhatTheEngineHasWrittenTwice() {
    SnapshotStore engine = new SnapshotStore(storage());
    write(engine, 240, "own");
    write(engine, 240, "leader's").complete();
    assertThat(open().getCurrentSnapshot()).isNull();
    assertThat(directory.resolve("p1-240.snapshot.damaged")).exists();
  }

  @Test
  void shouldTakeTheWholeSnapshotOfANewLeaderWhenThatOfTheOldOneBrokeOff() {
    try (InMemoryNetwork network = new InMemoryNetwork(1);
        LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId follower = cluster.follower(P1);
      RaftReplica replica = cluster.at(follower).engine(P1).replica;
      network.isolate(follower, cluster.ids());
      long term = replica.getTerm();
      send(cluster, follower, term + 1, 0, "sizeold ");
      send(cluster, follower, term + 2, 0, "sizenew ");
      send(cluster, follower, term + 2, 1, "leader");
      assertThat(read(replica.getSnapshotStore())).isEqualTo("new leader");
    }
  }

  /** Sends the first or the last part of a snapshot. */
  private static void send(LocalCluster cluster, ReplicaId to, long term, int part, String data) {
    ReplicaId leader =
        cluster.ids().stream().filter(id -> !id.equals(to)).findFirst().orElseThrow();
    InstallRequest request =
        InstallRequest.builder()
            .withTerm(term)
            .withLeader(MemberId.from(leader.name()))
            .withIndex(1000)
            .withTimestamp(1)
            .withVersion(1)
            .withOffset(part)
            .withData(data.getBytes(StandardCharsets.UTF_8))
            .withComplete(part == 1)
            .build();
    cluster
        .at(to)
        .messaging
        .receive(leader, "raft/p1-install", WIRE.encode(request))
        .orTimeout(5, TimeUnit.SECONDS)
        .join();
  }
}
