package io.vantage.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.Uninterruptibles;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.utils.serializer.Serializer;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Committed;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.contract.RecordingMachine;
import io.vantage.cluster.raft.atomix.Batch;
import io.vantage.cluster.raft.atomix.EngineMessages;
import io.vantage.cluster.raft.atomix.RaftReplica;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.junit.InVirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Updates whose answers take long: a leader that is 20 ms away. */
@InVirtualTime
class FarProposalTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final Duration TO_NOTICE_THE_DISTANCE = Duration.ofSeconds(2);
  private static final Serializer WIRE = new EngineMessages();

  @TempDir private Path directory;
  private final InMemoryNetwork network = new InMemoryNetwork(1);

  @AfterEach
  void close() {
    network.close();
  }

  private LocalCluster cluster() {
    return cluster(ClusterSettings.Timing.of(1_000, 100)).start();
  }

  private LocalCluster cluster(ClusterSettings.Timing timing) {
    return new LocalCluster(3, directory, network, settings -> settings.withTiming(timing));
  }

  private PartitionLog far(LocalCluster cluster) {
    ReplicaId leader = cluster.leader(P1);
    ReplicaId follower = cluster.follower(P1);
    network.delay(follower, leader, Duration.ofMillis(20));
    Uninterruptibles.sleepUninterruptibly(TO_NOTICE_THE_DISTANCE);
    return cluster.log(follower, P1);
  }

  private static CompletableFuture<Committed> propose(PartitionLog log, String id) {
    return log.propose(RecordingMachine.update(id));
  }

  @Test
  void shouldCommitEachUpdateInOneRoundTripWhileOthersAreInFlight() {
    try (LocalCluster cluster = cluster()) {
      PartitionLog log = far(cluster);
      List<CompletableFuture<Long>> millis = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        long start = System.nanoTime();
        millis.add(
            propose(log, "u" + i).thenApply(done -> (System.nanoTime() - start) / 1_000_000));
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(3));
      }

      assertThat(millis).allSatisfy(each -> assertThat(each.join()).isBetween(20L, 22L));
    }
  }

  @Test
  void shouldLetALingeringUpdateShareTheNextEntryOrGoAloneSoon() {
    try (LocalCluster cluster = cluster()) {
      PartitionLog log = far(cluster);
      CompletableFuture<Committed> rider =
          log.propose(RecordingMachine.update("rider"), /* mayLinger= */ true);
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(90));
      assertThat(propose(log, "next").join().index()).isEqualTo(rider.join().index());

      long start = System.nanoTime();
      log.propose(RecordingMachine.update("alone"), /* mayLinger= */ true).join();
      assertThat((System.nanoTime() - start) / 1_000_000).isBetween(120L, 222L);
    }
  }

  /**
   * The engine alone has two appends under way to a follower, heartbeats among them, and lets what
   * comes in wait.
   */
  @Test
  void shouldNotHaveNewEntriesWaitForAnswersOfFarFollowers() {
    AtomicInteger sent = new AtomicInteger();
    AtomicInteger answered = new AtomicInteger();
    AtomicInteger mostInFlight = new AtomicInteger();
    try (LocalCluster cluster = cluster()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId follower = cluster.follower(P1);
      cluster.ids().forEach(id -> network.delay(leader, id, Duration.ofMillis(20)));
      network.filter((from, to, subject, answer, payload) -> {
        if (!subject.equals("raft/p1-append") || !(answer ? from : to).equals(follower)) {
          return true;
        }
        if (answer) {
          answered.incrementAndGet();
          return true;
        }
        AppendRequest request = WIRE.decode(payload);
        int inFlight = sent.incrementAndGet() - answered.get();
        if (!request.entries().isEmpty()) {
          mostInFlight.accumulateAndGet(inFlight, Math::max);
        }
        return true;
      });
      PartitionLog log = cluster.log(leader, P1);
      Uninterruptibles.sleepUninterruptibly(TO_NOTICE_THE_DISTANCE);
      for (int i = 0; i < 400; i++) {
        var _ = propose(log, "u" + i);
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(5));
      }
      propose(log, "last").join();
      assertThat(cluster.agreed(P1)).hasSize(401);
    }
    assertThat(mostInFlight.get()).isGreaterThan(3);
  }

  @Test
  void shouldApplyUpdatesOnceAndInOrderWhenBatchesAndResponsesAreLost() {
    Random random = new Random(1);
    try (LocalCluster cluster =
        cluster(ClusterSettings.Timing.of(1_000, 100).withProposal(Duration.ofMinutes(5)))
            .start()) {
      PartitionLog log = far(cluster);
      network.filter((from, to, subject, answer, payload) ->
          !subject.equals("raft/p1-batch") || random.nextInt(10) > 0);
      List<String> ids = IntStream.range(0, 500).mapToObj(i -> "u" + i).toList();
      List<CompletableFuture<Committed>> answers = new ArrayList<>();
      for (String id : ids) {
        answers.add(propose(log, id));
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(7));
      }

      assertThat(answers.stream().map(each -> Ints.fromByteArray(each.join().result())))
          .isSorted()
          .doesNotHaveDuplicates();
      assertThat(cluster.agreed(P1)).isEqualTo(ids);
    }
  }

  @Test
  void shouldNotAppendAResentBatchThatStillWaitsForItsCommit() {
    try (LocalCluster cluster = cluster()) {
      PartitionLog log = cluster.log(cluster.leader(P1), P1);
      RaftReplica leader = cluster.at(cluster.leader(P1)).engine(P1).replica;
      long before = propose(log, "before").join().index();
      Batch batch =
          new Batch("r9", 1, 1, Batch.NONE, 1, List.of(RecordingMachine.update("resent")));

      LocalCluster.onRaftThread(
              leader,
              () ->
                  CompletableFuture.allOf(
                      leader.appender.submit(batch), leader.appender.submit(batch)))
          .join();

      assertThat(propose(log, "after").join().index()).isEqualTo(before + 2);
    }
  }

  /** It would ask again and again, and give a leader that is slow already more to do. */
  @Test
  void shouldTakeAnAnswerThatComesAfterItHasAskedAgain() {
    AtomicInteger asked = new AtomicInteger();
    try (LocalCluster cluster = cluster()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId follower = cluster.follower(P1);
      PartitionLog log = cluster.log(follower, P1);
      propose(log, "first").join();
      network.filter((from, to, subject, answer, payload) -> {
        if (!answer && subject.equals("raft/p1-batch")) {
          asked.incrementAndGet();
        }
        return true;
      });
      network.delay(follower, leader, Duration.ofMillis(1200));

      assertThat(propose(log, "second")).succeedsWithin(Duration.ofSeconds(3));
      assertThat(asked.get()).isEqualTo(2);
    }
  }

  @Test
  void shouldKeepTheOrderOfEachThread() {
    try (LocalCluster cluster = cluster()) {
      PartitionLog log = far(cluster);
      int threads = 6;
      Map<Integer, List<String>> proposed = new ConcurrentHashMap<>();
      List<CompletableFuture<Void>> all = new ArrayList<>();
      for (int thread = 0; thread < threads; thread++) {
        int number = thread;
        CompletableFuture<Void> done = new CompletableFuture<>();
        all.add(done);
        Thread worker =
            new Thread(() -> {
              try {
                proposed.put(number, someBursts(log, number));
                done.complete(null);
              } catch (RuntimeException e) {
                done.completeExceptionally(e);
              }
            });
        worker.setDaemon(true);
        worker.start();
      }
      all.forEach(CompletableFuture::join);
      List<String> applied = cluster.agreed(P1);
      proposed.forEach((number, own) ->
          assertThat(applied.stream().filter(id -> id.startsWith(number + "-")))
              .containsExactlyElementsOf(own));
    }
  }

  @Test
  void shouldNotOvertakeAnUpdateThatNobodyWaitsForButThatMayStillHappen() {
    AtomicBoolean lost = new AtomicBoolean();
    network.filter((from, to, subject, answer, payload) ->
        answer || !subject.equals("raft/p1-batch") || !lost.get());
    ClusterSettings.Timing timing = ClusterSettings.Timing.of(1_000, 100);
    try (LocalCluster cluster = cluster(timing.withProposal(Duration.ofMillis(2500))).start()) {
      PartitionLog log = far(cluster);
      lost.set(true); // it is sent again after one second, and after three
      assertThatThrownBy(() -> propose(log, "late").join())
          .hasCauseInstanceOf(TimeoutException.class);
      lost.set(false);

      propose(log, "next").join();

      assertThat(cluster.agreed(P1)).containsSubsequence("late", "next");
    }
  }

  /** Some updates at once, then a pause until all or only the first is answered. */
  private static List<String> someBursts(PartitionLog log, int number) {
    Random random = new Random(number);
    List<String> own = new ArrayList<>();
    List<CompletableFuture<Committed>> answers = new ArrayList<>();
    while (own.size() < 150) {
      int first = answers.size();
      for (int i = random.nextInt(8); i >= 0; i--) {
        String id = number + "-" + own.size();
        own.add(id);
        answers.add(propose(log, id));
      }
      answers.get(random.nextBoolean() ? answers.size() - 1 : first).join();
    }
    answers.forEach(CompletableFuture::join);
    return own;
  }
}
