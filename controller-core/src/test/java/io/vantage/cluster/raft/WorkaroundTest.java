package io.vantage.cluster.raft;

import static com.google.common.base.Preconditions.checkState;
import static io.vantage.cluster.raft.LocalCluster.onRaftThread;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.utils.serializer.Serializer;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.contract.RecordingMachine;
import io.vantage.cluster.raft.atomix.Compactor;
import io.vantage.cluster.raft.atomix.EngineMessages;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.cluster.raft.atomix.storage.ReopeningLogReader;
import io.vantage.cluster.raft.atomix.storage.SnapshotFiles;
import io.vantage.cluster.raft.atomix.storage.WipingLogWriter;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.Simulation;
import io.vantage.simulator.junit.InVirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the workarounds for defects of the engine. devtools/mutations puts each defect back. */
@InVirtualTime
class WorkaroundTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final Duration SOON = Duration.ofSeconds(30);

  private static final Serializer WIRE = new EngineMessages();

  @TempDir private Path directory;
  private final InMemoryNetwork network = new InMemoryNetwork(1);

  @AfterEach
  void close() {
    network.close();
  }

  private LocalCluster cluster() {
    return LocalCluster.inMemory(3, directory, network, 1);
  }

  private RaftReplica leaderOf(LocalCluster cluster) {
    return cluster.at(cluster.leader(P1)).engine(P1).replica;
  }

  @Test
  void shouldSettleWhenTheAnswersToTheFirstAppendAreLost() {
    // A follower's answers are lost from the first append with entries until the next without; in
    // every term, since another leader would settle.
    Set<ReplicaId> silent = ConcurrentHashMap.newKeySet();
    Set<String> wasSilent = ConcurrentHashMap.newKeySet();
    network.filter((from, to, subject, answer, payload) -> {
      if (!subject.equals("raft/p1-append")) {
        return true;
      }
      if (answer) {
        return !silent.contains(from);
      }
      AppendRequest request = WIRE.decode(payload);
      if (!request.entries().isEmpty() && wasSilent.add(to + " in " + request.term())) {
        silent.add(to);
      } else if (request.entries().isEmpty() && request.prevLogIndex() > 0) {
        silent.remove(to);
      }
      return true;
    });
    try (LocalCluster cluster = cluster()) {
      cluster.ids().forEach(cluster::launch);
      cluster.leader(P1);
    }
  }

  @Test
  void shouldNotLeadOnInACutBecauseItsClockWasSetBack() throws InterruptedException {
    try (LocalCluster cluster = cluster().start()) {
      cluster.leader(P1);
      TimeUnit.SECONDS.sleep(2);
      Simulation.current().orElseThrow().here().jump(Duration.ofHours(1));
      TimeUnit.SECONDS.sleep(5);
      Simulation.current().orElseThrow().here().jump(Duration.ofHours(-2));
      TimeUnit.SECONDS.sleep(5);
      ReplicaId old = cluster.leader(P1);
      network.isolate(old, cluster.ids());
      TimeUnit.SECONDS.sleep(10);

      assertThat(cluster.log(old, P1).isUpToDateLeader()).isFalse();
    }
  }

  @Test
  void shouldCloseTheReadersOfFollowersWhenALeadershipEnds() throws IOException {
    try (LocalCluster cluster = cluster().start()) {
      for (ReplicaId id : cluster.ids()) {
        cluster.log(cluster.leader(P1), P1).propose(RecordingMachine.update("u" + id)).join();
      }
      move(cluster, 3);
      int before = openReaders();
      move(cluster, 12);
      Awaitility.await().atMost(SOON).until(() -> openReaders() - before < 8);
    }
  }

  private static void move(LocalCluster cluster, int times) {
    for (int i = 0; i < times; i++) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId target = cluster.ids().get((cluster.ids().indexOf(leader) + 1) % 3);
      cluster.log(leader, P1).transfer(target, Duration.ofSeconds(2)).join();
      cluster.leader(P1);
    }
  }

  /** Counts open descriptors of log files of p1. */
  private int openReaders() throws IOException {
    int count = 0;
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      for (Path descriptor : (Iterable<Path>) descriptors::iterator) {
        try {
          Path file = Files.readSymbolicLink(descriptor);
          count += file.startsWith(directory) && file.toString().contains("p1") ? 1 : 0;
        } catch (IOException closedMeanwhile) {
          count += 0;
        }
      }
    }
    return count;
  }

  @Test
  void shouldKeepSnapshotsInOurOwnStore() {
    try (LocalCluster cluster = cluster().start()) {
      assertThat(leaderOf(cluster).getSnapshotStore()).isInstanceOf(SnapshotFiles.class);
    }
  }

  @Test
  void shouldWriteTheLogThroughTheWipingWriter() {
    try (LocalCluster cluster = cluster().start()) {
      assertThat(leaderOf(cluster).getLogWriter()).isInstanceOf(WipingLogWriter.class);
    }
  }

  @Test
  void shouldNotLeadInATermThatItHasLearntFromAnother() {
    Set<Long> termsItLedIn = ConcurrentHashMap.newKeySet();
    try (LocalCluster cluster = cluster().start()) {
      ReplicaId old = cluster.leader(P1);
      cluster.log(old, P1).propose(RecordingMachine.update("first")).join();
      cluster.agreed(P1);
      // It is cut off, but for the configuration that a new leader sends first of all.
      network.filter((from, to, subject, answer, payload) -> {
        if (!answer && from.equals(old) && subject.equals("raft/p1-append")) {
          AppendRequest request = WIRE.decode(payload);
          termsItLedIn.add(request.term());
        }
        boolean configuration = subject.endsWith("configure") && !answer && to.equals(old);
        return configuration || (!from.equals(old) && !to.equals(old));
      });
      orderElection(cluster, old);
      long later = cluster.log(anotherLeader(cluster, old), P1).leadership().term();
      RaftReplica replica = cluster.at(old).engine(P1).replica;
      Awaitility.await().atMost(SOON).until(() -> replica.getTerm() >= later);
      assertThat(onRaftThread(replica, replica::getRole)).isNotEqualTo(RaftServer.Role.LEADER);
      network.filter((from, to, subject, answer, payload) -> true);
      cluster.log(old, P1).propose(RecordingMachine.update("second")).join();
      assertThat(cluster.agreed(P1)).containsExactly("first", "second");
      assertThat(termsItLedIn).doesNotContain(later);
    }
  }

  /** Has another replica stand at once: the old leader steps down when nobody answers for long. */
  private static void orderElection(LocalCluster cluster, ReplicaId old) {
    cluster.stand(P1, cluster.ids().stream().filter(id -> !id.equals(old)).findFirst().get(), old);
  }

  private static ReplicaId anotherLeader(LocalCluster cluster, ReplicaId old) {
    return Awaitility.await()
        .atMost(SOON)
        .until(
            () ->
                cluster.ids().stream()
                    .filter(id -> !id.equals(old) && cluster.log(id, P1).isUpToDateLeader())
                    .findFirst()
                    .orElse(null),
            id -> id != null);
  }

  @Test
  void shouldReadTheLogThroughTheReopeningReader() {
    try (LocalCluster cluster = cluster().start()) {
      assertThat(leaderOf(cluster).getLogReader()).isInstanceOf(ReopeningLogReader.class);
    }
  }

  @Test
  void shouldNotLetAnOldFirstAppendWipeTheLog() {
    try (LocalCluster cluster = cluster().start()) {
      ReplicaId leader = cluster.leader(P1);
      for (int i = 0; i < 20; i++) {
        cluster.log(leader, P1).propose(RecordingMachine.update("u" + i)).join();
      }
      cluster.agreed(P1);
      ReplicaId follower = cluster.follower(P1);
      RaftReplica replica = cluster.at(follower).engine(P1).replica;
      // No heartbeat that would repair what the old message breaks.
      network.isolate(follower, cluster.ids());
      long last = onRaftThread(replica, () -> replica.getLogWriter().getLastIndex());
      // As from a leader whose log began there after a snapshot.
      AppendRequest old =
          AppendRequest.builder()
              .withTerm(replica.getTerm())
              .withLeader(MemberId.from(leader.name()))
              .withPrevLogIndex(10)
              .withPrevLogTerm(0)
              .withCommitIndex(0)
              .withEntries(new ArrayList<>(List.of(new InitializeEntry(replica.getTerm(), 1))))
              .build();
      cluster
          .at(follower)
          .messaging
          .receive(leader, "raft/p1-append", WIRE.encode(old))
          .orTimeout(5, TimeUnit.SECONDS)
          .join();
      long after = onRaftThread(replica, () -> replica.getLogWriter().getLastIndex());
      assertThat(after).isEqualTo(last);
    }
  }

  @Test
  void shouldNotTakeItselfForUpToDateByWhatAnOldLeaderKnows() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId late = cluster.leader(P1);
      cluster.log(late, P1).propose(RecordingMachine.update("first")).join();
      long oldTerm = term(cluster, late);
      ReplicaId other = cluster.follower(P1);
      cluster.move(P1, other);
      cluster.log(other, P1).propose(RecordingMachine.update("second")).join();
      cluster.agreed(P1);
      cluster.stop(late);
      network.filter((from, to, subject, answer, payload) ->
          subject.startsWith("members/") || !List.of(from, to).containsAll(List.of(late, other)));
      cluster.launch(late);

      // Not before the third one has told it of its past.
      Awaitility.await()
          .atMost(SOON)
          .ignoreExceptions()
          .until(() -> append(cluster, late, other, emptyFirstAppend(other, oldTerm, 1)) != null);

      append(cluster, late, other, emptyFirstAppend(other, term(cluster, other), 50));
      network.filter((from, to, subject, answer, payload) -> true);
      cluster.agreed(P1);
      RaftReplica replica = cluster.at(late).engine(P1).replica;
      assertThat(replica.isCaughtUp()).isFalse();
      for (int i = 0; i < 50; i++) {
        cluster.log(other, P1).propose(RecordingMachine.update("more" + i)).join();
      }
      Awaitility.await().atMost(SOON).until(replica::isCaughtUp);
    }
  }

  private static long term(LocalCluster cluster, ReplicaId leader) {
    return cluster.log(leader, P1).leadership().term();
  }

  private static AppendRequest emptyFirstAppend(ReplicaId leader, long term, long last) {
    return AppendRequest.builder()
        .withTerm(term)
        .withLeader(MemberId.from(leader.name()))
        .withPrevLogIndex(last)
        .withPrevLogTerm(0)
        .withCommitIndex(last)
        .withEntries(new ArrayList<>())
        .build();
  }

  private static AppendResponse append(
      LocalCluster cluster, ReplicaId to, ReplicaId from, AppendRequest request) {
    return WIRE.decode(
        cluster
            .at(to)
            .messaging
            .receive(from, "raft/p1-append", WIRE.encode(request))
            .orTimeout(5, TimeUnit.SECONDS)
            .join());
  }

  @Test
  void shouldNotCommitWhatTheClusterNeverAgreedOnBecauseOfAnEmptyFirstAppend() {
    try (LocalCluster cluster = cluster().start()) {
      ReplicaId old = cluster.leader(P1);
      cluster.log(old, P1).propose(RecordingMachine.update("first")).join();
      cluster.agreed(P1);
      network.isolate(old, cluster.ids());
      RaftReplica replica = cluster.at(old).engine(P1).replica;
      long before = onRaftThread(replica, () -> replica.getLogWriter().getLastIndex());
      CompletableFuture<?> phantom =
          cluster.log(old, P1).propose(RecordingMachine.update("phantom"));
      Awaitility.await()
          .atMost(SOON)
          .until(() -> onRaftThread(replica, () -> replica.getLogWriter().getLastIndex()) > before);
      ReplicaId other = anotherLeader(cluster, old);
      cluster.log(other, P1).propose(RecordingMachine.update("second")).join();

      long last = onRaftThread(replica, () -> replica.getLogWriter().getLastIndex());
      // As from a new leader whose log begins after a snapshot there.
      AppendRequest heartbeat = emptyFirstAppend(other, term(cluster, other), last);
      AppendResponse answer = append(cluster, old, other, heartbeat);
      assertThat(answer.succeeded()).isTrue();
      assertThat(replica.getCommitIndex()).isLessThan(last);
      network.heal();
      phantom.orTimeout(20, TimeUnit.SECONDS).join();
      assertThat(cluster.agreed(P1)).containsExactly("first", "second", "phantom");
    }
  }

  /**
   * Else a leader whose heartbeat fails once, as at a file that is being replaced, sends no more.
   */
  @Test
  void shouldGoOnWithATimerWhoseTaskHasFailed() {
    try (LocalCluster cluster = LocalCluster.inMemory(1, directory, network, 1).start()) {
      AtomicInteger runs = new AtomicInteger();
      Duration pause = Duration.ofMillis(10);
      leaderOf(cluster)
          .getThreadContext()
          .schedule(pause, pause, () -> checkState(runs.incrementAndGet() > 1, "fails once"));
      Awaitility.await().atMost(SOON).until(() -> runs.get() > 2);
    }
  }

  /** As when the network doubles the first one. */
  @Test
  void shouldNotRestartTheLogAfterTheNextAppend() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId follower = cluster.follower(P1);
      cluster.agreed(P1);
      RaftReplica replica = cluster.at(follower).engine(P1).replica;
      network.isolate(follower, cluster.ids());
      long term = replica.getTerm();
      long last = onRaftThread(replica, () -> replica.getLogWriter().getLastIndex());
      Runnable first = () -> send(cluster, follower, leader, oneEntry(leader, term, last, 0));
      Runnable second =
          () -> send(cluster, follower, leader, oneEntry(leader, term, last + 1, term));
      onRaftThread(
          replica,
          () -> {
            first.run();
            replica.getThreadContext().execute(second);
            first.run();
            return null;
          });
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(100));
      assertThat(onRaftThread(replica, () -> replica.getLogWriter().getLastIndex()))
          .isEqualTo(last + 2);
    }
  }

  /** It would store the entries under wrong indexes; right after its start, it knows no commit. */
  @Test
  void shouldNotRestartALogBeforeItsBeginning() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId follower = cluster.follower(P1);
      for (int i = 0; i < 20; i++) {
        cluster.log(leader, P1).propose(RecordingMachine.update("u" + i, 30_000)).join();
      }
      cluster.agreed(P1);
      RaftReplica before = cluster.at(follower).engine(P1).replica;
      long last =
          onRaftThread(
              before,
              () -> {
                long index = before.getLogWriter().getLastIndex();
                Compactor.compact(before.getLog(), index, List.of(before.getLogReader()));
                return index;
              });
      cluster.stop(follower);
      network.filter((from, to, subject, answer, payload) ->
          answer || !to.equals(follower) || !subject.equals("raft/p1-append"));
      cluster.launch(follower);
      RaftReplica replica = cluster.at(follower).engine(P1).replica;
      AppendRequest first = oneEntry(leader, term(cluster, leader), 0, 0);

      AppendResponse answer =
          Awaitility.await()
              .atMost(SOON)
              .ignoreExceptions()
              .until(() -> append(cluster, follower, leader, first), response -> response != null);

      assertThat(answer.succeeded()).isFalse();
      assertThat(onRaftThread(replica, () -> replica.getLogWriter().getLastIndex()))
          .isEqualTo(last);
    }
  }

  private static AppendRequest oneEntry(ReplicaId leader, long term, long before, long termBefore) {
    return AppendRequest.builder()
        .withTerm(term)
        .withLeader(MemberId.from(leader.name()))
        .withPrevLogIndex(before)
        .withPrevLogTerm(termBefore)
        .withCommitIndex(0)
        .withEntries(new ArrayList<>(List.of(new InitializeEntry(term, 1))))
        .build();
  }

  private static void send(
      LocalCluster cluster, ReplicaId to, ReplicaId from, AppendRequest request) {
    var _ = cluster.at(to).messaging.receive(from, "raft/p1-append", WIRE.encode(request));
  }

  @Test
  void shouldElectAgainWhenANewLeaderFailsToStart() {
    try (LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId old = cluster.leader(P1);
      ReplicaId next = cluster.follower(P1);
      RaftReplica replica = cluster.at(next).engine(P1).replica;
      AtomicBoolean hasFailed = new AtomicBoolean();
      replica.addLeaderElectionListener(leader -> {
        if (leader.memberId().id().equals(next.name()) && !hasFailed.getAndSet(true)) {
          throw new IllegalStateException("the leader fails before it has started its timers");
        }
      });

      cluster.stand(P1, next, old);
      Awaitility.await().untilTrue(hasFailed);

      assertThat(LocalCluster.onRaftThread(replica, replica::getRole))
          .isEqualTo(RaftServer.Role.FOLLOWER);
      cluster.log(next, P1).propose(RecordingMachine.update("after")).join();
      assertThat(cluster.agreed(P1)).containsExactly("after");
    }
  }
}
