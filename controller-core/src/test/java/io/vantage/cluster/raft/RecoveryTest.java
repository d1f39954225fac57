package io.vantage.cluster.raft;

import static com.google.common.base.Preconditions.checkState;
import static io.vantage.cluster.raft.LocalCluster.onRaftThread;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.atomix.protocols.raft.RaftServer;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.UpdateFailedException;
import io.vantage.cluster.contract.RecordingMachine;
import io.vantage.cluster.raft.atomix.Batch;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.cluster.raft.atomix.ReplicatedService;
import io.vantage.cluster.raft.atomix.storage.LogFiles;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.Simulation;
import io.vantage.simulator.junit.InVirtualTime;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica whose state cannot follow the log says so, does not lead, and recovers. */
@InVirtualTime
class RecoveryTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final Duration AT_ONCE = Duration.ofSeconds(3);
  private static final Duration SOON = Duration.ofSeconds(40);

  @TempDir private Path directory;
  private final InMemoryNetwork network = new InMemoryNetwork(1);

  @AfterEach
  void close() {
    network.close();
  }

  private LocalCluster cluster() {
    return cluster(1 << 19);
  }

  private LocalCluster cluster(int compactBytes) {
    return new LocalCluster(
        3,
        directory,
        network,
        settings ->
            settings.withTiming(ClusterSettings.Timing.of(400, 80)).withCompactBytes(compactBytes));
  }

  /** Writes until every replica has a snapshot in place of the beginning of its log. */
  private static void compact(LocalCluster cluster) {
    write(cluster, cluster.leader(P1), "u", () -> isCompacted(cluster));
  }

  private static boolean isCompacted(LocalCluster cluster) {
    return cluster.running().stream().allMatch(id -> firstIndex(cluster, id) > 1);
  }

  private static long firstIndex(LocalCluster cluster, ReplicaId id) {
    return cluster.at(id).engine(P1).replica.getLogReader().getFirstIndex();
  }

  /** Writes until this is so, without haste: a replica looks at its log once a second. */
  private static void write(
      LocalCluster cluster, ReplicaId at, String prefix, BooleanSupplier until) {
    for (int i = 0; i < 10_000 && !until.getAsBoolean(); i++) {
      cluster.log(at, P1).propose(RecordingMachine.update(prefix + i, 20_000)).join();
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(10));
    }
  }

  private boolean hasSnapshot(ReplicaId id) {
    return !snapshots(id).isEmpty();
  }

  private List<Path> snapshots(ReplicaId id) {
    return files(id, ".snapshot");
  }

  private List<Path> files(ReplicaId id, String suffix) {
    try (Stream<Path> files = Files.list(directory.resolve(id.name()).resolve("p1"))) {
      return files.filter(file -> file.toString().endsWith(suffix)).toList();
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"deleted", "damaged inside", "cut short"})
  void shouldGetItsStateFromTheLeaderWhenItsSnapshotIs(String fate) throws IOException {
    try (LocalCluster cluster = cluster().start()) {
      compact(cluster);
      ReplicaId replica = cluster.follower(P1);
      cluster.stop(replica);
      for (Path snapshot : snapshots(replica)) {
        spoil(snapshot, fate);
      }
      cluster.launch(replica);
      // Though nobody writes meanwhile.
      Awaitility.await().atMost(AT_ONCE).until(() -> cluster.at(replica).isOperational());
      cluster.log(replica, P1).propose(RecordingMachine.update("alive")).join();
      assertThat(cluster.agreed(P1)).endsWith("alive").doesNotHaveDuplicates();
      cluster.move(P1, replica);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"entries", "a snapshot"})
  void shouldLagAfterADisconnectionUntilItHas(String missed) {
    try (LocalCluster cluster = cluster(missed.equals("entries") ? 1 << 26 : 1 << 19).start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId replica = cluster.follower(P1);
      network.filter((from, to, subject, answer, payload) -> !List.of(from, to).contains(replica));
      if (missed.equals("entries")) {
        for (int i = 0; i < PartitionLog.MAX_LAG + 100; i++) {
          cluster.log(leader, P1).propose(RecordingMachine.update("u" + i)).join();
        }
        assertThat(hasSnapshot(leader)).isFalse();
      } else {
        write(cluster, leader, "u", () -> firstIndex(cluster, leader) > 100);
        assertThat(cluster.log(leader, P1).appliedIndex()).isLessThan(PartitionLog.MAX_LAG);
      }
      Set<ReplicaId> lagged = ConcurrentHashMap.newKeySet();

      network.filter((from, to, subject, answer, payload) -> {
        cluster.running().stream().filter(id -> cluster.log(id, P1).lags()).forEach(lagged::add);
        return true;
      });
      cluster.agreed(P1);

      assertThat(lagged).containsExactly(replica);
      assertThat(cluster.log(replica, P1).lags()).isFalse();
    }
  }

  /** It was there when the replica looked for it. */
  @Test
  void shouldGetItsStateFromTheLeaderWhenItsSnapshotVanishesWhileItStarts() throws IOException {
    try (LocalCluster cluster = cluster().start()) {
      compact(cluster);
      ReplicaId replica = cluster.follower(P1);
      cluster.stop(replica);
      cluster.launch(replica);
      for (Path snapshot : snapshots(replica)) {
        Files.deleteIfExists(snapshot);
      }

      Awaitility.await().atMost(AT_ONCE).until(() -> cluster.at(replica).isOperational());
      cluster.log(replica, P1).propose(RecordingMachine.update("alive")).join();
      assertThat(cluster.agreed(P1)).endsWith("alive").doesNotHaveDuplicates();
    }
  }

  @Test
  void shouldServeNoReadFromASnapshotThatItCouldNotOpen() throws IOException {
    try (LocalCluster cluster = cluster().start()) {
      compact(cluster);
      ReplicaId replica = cluster.follower(P1);
      cluster.stop(replica);
      cluster.launch(replica);
      for (Path snapshot : snapshots(replica)) {
        Files.deleteIfExists(snapshot);
      }

      CompletableFuture<List<String>> read =
          cluster
              .log(replica, P1)
              .awaitApplied(10, SOON)
              .thenApply(done -> cluster.machine(replica, P1).applied());

      assertThat(read.join()).startsWith("u0");
    }
  }

  private static void spoil(Path snapshot, String fate) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(snapshot.toFile(), "rw")) {
      switch (fate) {
        case "deleted" -> Files.delete(snapshot);
        case "damaged inside" -> {
          file.seek(file.length() / 2);
          file.write(new byte[100]);
        }
        default -> file.setLength(file.length() / 2);
      }
    }
  }

  /** With its vote the one that is whole can lead; without, the partition would stay down. */
  @Test
  void shouldHelpToElectALeaderThoughItsStateIsLost() throws IOException {
    try (LocalCluster cluster = cluster().start()) {
      compact(cluster);
      List<String> before = cluster.agreed(P1);
      ReplicaId whole = cluster.ids().get(0);
      ReplicaId damaged = cluster.ids().get(1);
      cluster.ids().forEach(cluster::stop);
      for (Path snapshot : snapshots(damaged)) {
        Files.delete(snapshot);
      }
      cluster.launch(whole);
      cluster.launch(damaged);
      Awaitility.await().atMost(SOON).until(() -> cluster.at(damaged).isOperational());
      assertThat(cluster.agreed(P1)).isEqualTo(before);
    }
  }

  /** It would have the other one, which is behind, begin its log anew where its own begins. */
  @Test
  void shouldNotBeElectedAfterItsSnapshotWasLost() throws IOException {
    try (LocalCluster cluster = cluster().start()) {
      compact(cluster);
      ReplicaId whole = cluster.leader(P1);
      ReplicaId behind = cluster.follower(P1);
      ReplicaId damaged =
          cluster.ids().stream()
              .filter(id -> !id.equals(whole) && !id.equals(behind))
              .findAny()
              .get();
      long last = cluster.at(behind).engine(P1).replica.getLogWriter().getLastIndex();
      cluster.stop(behind);
      write(cluster, whole, "more", () -> firstIndex(cluster, damaged) > last + 1);
      List<String> before = cluster.agreed(P1);
      cluster.stop(whole);
      cluster.stop(damaged);
      for (Path snapshot : snapshots(damaged)) {
        Files.delete(snapshot);
      }

      cluster.launch(behind);
      cluster.launch(damaged);
      Simulation.current().orElseThrow().sleep(Duration.ofSeconds(5));
      cluster.launch(whole);

      Awaitility.await().atMost(SOON).until(() -> cluster.at(damaged).isOperational());
      assertThat(cluster.agreed(P1)).isEqualTo(before);
    }
  }

  /** It has stood for election in vain, before it was restarted. */
  @Test
  void shouldGetASnapshotThoughItKnowsOfALaterTerm() {
    try (LocalCluster cluster = cluster().start()) {
      compact(cluster);
      ReplicaId leader = cluster.leader(P1);
      ReplicaId late = cluster.follower(P1);
      RaftReplica replica = cluster.at(late).engine(P1).replica;
      long term = replica.getTerm();
      long last = replica.getLogWriter().getLastIndex();
      network.isolate(late, cluster.ids());
      cluster.stand(P1, late, leader);
      Awaitility.await().atMost(SOON).until(() -> replica.getTerm() > term);
      cluster.stop(late);
      write(cluster, leader, "more", () -> firstIndex(cluster, leader) > last + 1);

      network.heal();
      cluster.launch(late);

      Awaitility.await().atMost(SOON).until(() -> cluster.at(late).isOperational());
      assertThat(cluster.agreed(P1)).doesNotHaveDuplicates();
    }
  }

  @Test
  void shouldNotLeadAndSayWhyWhileItsStateIsLost() {
    try (LocalCluster cluster = cluster().start()) {
      ReplicaId old = cluster.leader(P1);
      AtomixPartition partition = cluster.at(old).engine(P1);
      RaftReplica replica = partition.replica;
      cluster.log(old, P1).propose(RecordingMachine.update("first")).join();
      network.isolate(old, cluster.ids());
      partition.stop(new OutOfMemoryError("a test"));
      assertThat(partition.isUpToDateLeader()).isFalse();
      assertThat(partition.fault().orElseThrow()).contains("a test");
      assertThat(cluster.at(old).isOperational()).isFalse();
      assertThat(onRaftThread(replica, replica::getRole)).isEqualTo(RaftServer.Role.FOLLOWER);
      network.heal();
      Awaitility.await().atMost(SOON).until(() -> cluster.at(old).isOperational());
      cluster.log(old, P1).propose(RecordingMachine.update("second")).join();
      assertThat(cluster.agreed(P1)).containsExactly("first", "second");
    }
  }

  /** A snapshot of a large state, taken or restored, keeps the apply thread busy. */
  @ParameterizedTest
  @CsvSource({"15, false", "200, true"})
  void shouldTakeTheStateForLostOnlyWhenOneStepTakesMinutes(int seconds, boolean lost) {
    try (LocalCluster cluster = cluster()) {
      cluster.services((id, onStop) ->
          new ReplicatedService(new RecordingMachine(), onStop) {
            @Override
            public Batch.Response apply(long index, long term, Batch batch) {
              if (id.equals(P1)) {
                Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(seconds));
              }
              return super.apply(index, term, batch);
            }
          });
      cluster.start();
      PartitionLog log = cluster.log(cluster.leader(P1), P1);
      log.propose(RecordingMachine.update("slow"));
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(seconds - 1));
      assertThat(log.fault().isPresent()).isEqualTo(lost);
      assertThat(log.isUpToDateLeader()).isNotEqualTo(lost);
    }
  }

  /** They all take their states for lost, and there is no leader to ask. */
  @Test
  void shouldGoOnAfterAStepThatTookMinutesOnEveryReplica() {
    try (LocalCluster cluster = cluster()) {
      cluster.services((id, onStop) ->
          new ReplicatedService(new RecordingMachine(), onStop) {
            private boolean slow = id.equals(P1);

            @Override
            public Batch.Response apply(long index, long term, Batch batch) {
              if (slow) {
                slow = false;
                Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(200));
              }
              return super.apply(index, term, batch);
            }
          });
      cluster.start();
      PartitionLog log = cluster.log(cluster.leader(P1), P1);
      var slow = log.propose(RecordingMachine.update("slow"));
      assertThatThrownBy(slow::join).hasCauseInstanceOf(TimeoutException.class);
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(200));
      log.propose(RecordingMachine.update("next")).join();
      assertThat(log.fault()).isEmpty();
    }
  }

  /** Another one, which the leader would send meanwhile, would take as long. */
  @Test
  void shouldRestoreASnapshotOnceThatTakesMinutes() {
    AtomicInteger restores = new AtomicInteger();
    try (LocalCluster cluster = cluster()) {
      cluster.services((id, onStop) ->
          new ReplicatedService(new RecordingMachine(), onStop) {
            @Override
            public void restore(byte[] input) {
              restores.incrementAndGet();
              Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(200));
              super.restore(input);
            }
          });
      cluster.start();
      compact(cluster);
      ReplicaId replica = cluster.follower(P1);
      cluster.stop(replica);
      restores.set(0);
      cluster.launch(replica).orTimeout(300, TimeUnit.SECONDS).join();
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(200));
      assertThat(cluster.at(replica).isOperational()).isTrue();
      assertThat(restores).hasValue(1);
    }
  }

  /** Else the log grows until the disk is full, and nobody gets a state from this replica. */
  @Test
  void shouldTakeASnapshotAfterOneThatFailed() {
    AtomicBoolean failed = new AtomicBoolean();
    try (LocalCluster cluster = cluster()) {
      cluster.services((id, onStop) ->
          new ReplicatedService(new RecordingMachine(), onStop) {
            @Override
            public Supplier<byte[]> capture() {
              if (id.equals(P1) && !failed.getAndSet(true)) {
                throw new StackOverflowError("a test");
              }
              return super.capture();
            }
          });
      PartitionLog log = cluster.start().log(cluster.leader(P1), P1);
      for (int i = 0; i < 100; i++) {
        log.propose(RecordingMachine.update("u" + i, 20_000)).join();
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(100));
      }
      assertThat(cluster.ids()).allMatch(this::hasSnapshot);
    }
  }

  /** They would all lose their states, and nobody could lead. */
  @Test
  void shouldGoOnAfterAnUpdateThatFailsOnEveryReplica() {
    try (LocalCluster cluster = cluster().start()) {
      PartitionLog log = cluster.log(cluster.leader(P1), P1);
      assertThatThrownBy(() -> log.propose(RecordingMachine.update("impossible")).join())
          .hasCauseInstanceOf(UpdateFailedException.class);
      log.propose(RecordingMachine.update("next")).join();
      assertThat(cluster.agreed(P1)).containsExactly("next");
    }
  }

  @Test
  void shouldGoOnAskingForItsStateAndItsPastAfterARequestThatFailed() {
    try (LocalCluster cluster = cluster().start()) {
      ReplicaId replica = cluster.follower(P1);
      cluster.log(replica, P1).propose(RecordingMachine.update("a")).join();
      failOnce("state/p1");
      cluster.at(replica).engine(P1).stop(new OutOfMemoryError("a test"));
      Awaitility.await().atMost(SOON).until(() -> cluster.at(replica).isOperational());

      cluster.stop(replica);
      failOnce("past/p1");
      cluster.launch(replica).orTimeout(40, TimeUnit.SECONDS).join();
    }
  }

  private void failOnce(String request) {
    AtomicBoolean failed = new AtomicBoolean();
    network.filter((from, to, subject, answer, payload) -> {
      checkState(!subject.equals(request) || failed.getAndSet(true), "fails once");
      return true;
    });
  }

  /** The log restarts behind a snapshot, and has no entry yet when the process ends. */
  @Test
  void shouldKeepItsVoteWhenItHasASnapshotAndNoEntries() throws IOException {
    try (LocalCluster cluster = cluster().start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId replica = cluster.follower(P1);
      cluster.log(leader, P1).propose(RecordingMachine.update("a")).join();
      Simulation.current().orElseThrow().sleep(Duration.ofSeconds(5)); // they tell what they have
      cluster.stop(replica);
      write(cluster, leader, "u", () -> isCompacted(cluster));
      network.filter((from, to, subject, answer, payload) ->
          !to.equals(replica) || !subject.equals("raft/p1-append") || payload.length < 10_000);
      cluster.launch(replica);
      Awaitility.await().atMost(SOON).until(() -> hasSnapshot(replica));
      cluster.stop(replica);
      // This leaves an empty log that is not damaged, as a power failure does just after a reset.
      Path folder = files(replica, ".log").get(0).getParent();
      new LogFiles(folder, "p1", LogFiles.storedId(folder).orElseThrow()).setAside();
      cluster.stop(leader);
      network.filter((from, to, subject, answer, payload) -> true);

      cluster.launch(replica);

      assertThat(cluster.leader(P1)).isNotEqualTo(replica);
    }
  }
}
