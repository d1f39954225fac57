package io.vantage.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.utils.serializer.Serializer;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Committed;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.contract.RecordingMachine;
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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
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
  private static final int TO_GET_USED_TO_IT = 12;
  private static final Serializer WIRE = Serializer.using(RaftNamespaces.RAFT_PROTOCOL);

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
    return cluster.log(follower, P1);
  }

  private static CompletableFuture<Committed> propose(PartitionLog log, String id) {
    return log.propose(RecordingMachine.update(id));
  }

  @Test
  void shouldCommitWhatAThreadProposesInOneGoAsOneEntry() {
    try (LocalCluster cluster = cluster()) {
      PartitionLog log = far(cluster);
      for (int i = 0; i < TO_GET_USED_TO_IT; i++) {
        propose(log, "first-" + i).join();
      }
      int rounds = 20;
      int together = 0;
      for (int round = 0; round < rounds; round++) {
        String name = "round-" + round + "-";
        List<CompletableFuture<Committed>> five =
            IntStream.range(0, 5).mapToObj(i -> propose(log, name + i)).toList();
        long entries = five.stream().map(each -> each.join().index()).distinct().count();
        together += entries == 1 ? 1 : 0;
      }
      assertThat(together).as("of %d rounds", rounds).isGreaterThan(rounds / 2);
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
    AtomicInteger heartbeat = new AtomicInteger();
    AtomicInteger mostBehindHeartbeat = new AtomicInteger();
    try (LocalCluster cluster = cluster()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId follower = cluster.follower(P1);
      cluster.ids().forEach(id -> network.delay(leader, id, Duration.ofMillis(20)));
      network.filter(
          (from, to, subject, answer, payload) -> {
            if (!subject.equals("raft/p1-append") || !(answer ? from : to).equals(follower)) {
              return true;
            }
            if (answer) {
              answered.incrementAndGet();
              return true;
            }
            int number = sent.incrementAndGet();
            AppendRequest request = WIRE.decode(payload);
            if (request.entries().isEmpty()) {
              heartbeat.set(number);
            } else if (answered.get() < heartbeat.get()) {
              mostBehindHeartbeat.accumulateAndGet(number - heartbeat.get(), Math::max);
            }
            return true;
          });
      PartitionLog log = cluster.log(leader, P1);
      ExecutorService callers = Executors.newFixedThreadPool(8);
      try {
        for (int caller = 0; caller < 8; caller++) {
          String name = caller + "-";
          callers.execute(() -> IntStream.range(0, 50).forEach(i -> propose(log, name + i).join()));
        }
        callers.shutdown();
        assertThat(callers.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      } finally {
        callers.shutdownNow();
      }
      assertThat(cluster.agreed(P1)).hasSize(8 * 50);
    }
    assertThat(mostBehindHeartbeat.get()).isGreaterThan(2);
  }

  /** Answers that come too late would open a session each time, until there are thousands. */
  @Test
  void shouldAskForASessionMoreAndMoreSeldom() {
    AtomicInteger asked = new AtomicInteger();
    AtomicBoolean lost = new AtomicBoolean(true);
    network.filter(
        (from, to, subject, answer, payload) -> {
          if (!subject.equals("raft/p1-open")) {
            return true;
          }
          if (!answer) {
            asked.incrementAndGet();
          }
          return !(answer && lost.get());
        });
    try (LocalCluster cluster =
        cluster(ClusterSettings.Timing.of(400, 80).withProposal(Duration.ofMinutes(2)))) {
      cluster.ids().forEach(cluster::launch);
      PartitionLog log = cluster.log(cluster.follower(P1), P1);
      CompletableFuture<Committed> waiting = propose(log, "patient");
      long term;
      do {
        term = log.leadership().term();
        assertUnanswered(waiting, Duration.ofSeconds(3));
        assertThat(asked.getAndSet(0)).isPositive();
        assertUnanswered(waiting, Duration.ofSeconds(2));
      } while (log.leadership().term() != term); // a new leader is asked often at first
      // Two followers with two queues each.
      assertThat(asked.get()).isLessThanOrEqualTo(4 * 3);
      lost.set(false);
      assertThat(waiting).succeedsWithin(Duration.ofSeconds(30));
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
      network.filter(
          (from, to, subject, answer, payload) -> {
            if (!answer && subject.equals("raft/p1-command")) {
              asked.incrementAndGet();
            }
            return true;
          });
      network.delay(follower, leader, Duration.ofMillis(1200));

      assertThat(propose(log, "second")).succeedsWithin(Duration.ofSeconds(3));
      assertThat(asked.get()).isEqualTo(2);
    }
  }

  private static void assertUnanswered(CompletableFuture<?> answer, Duration time) {
    assertThatThrownBy(() -> answer.get(time.toMillis(), TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
  }

  @Test
  void shouldKeepTheOrderOfEachThreadOnWhateverQueueItIs() {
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
            new Thread(
                () -> {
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
      proposed.forEach(
          (number, own) ->
              assertThat(applied.stream().filter(id -> id.startsWith(number + "-")))
                  .containsExactlyElementsOf(own));
    }
  }

  @Test
  void shouldNotOvertakeAnUpdateThatNobodyWaitsForButThatMayStillHappen() {
    AtomicBoolean lost = new AtomicBoolean();
    network.filter(
        (from, to, subject, answer, payload) ->
            answer || !subject.equals("raft/p1-command") || !lost.get());
    ClusterSettings.Timing timing = ClusterSettings.Timing.of(1_000, 100);
    try (LocalCluster cluster = cluster(timing.withProposal(Duration.ofMillis(2500))).start()) {
      PartitionLog log = far(cluster);
      for (int i = 0; i < TO_GET_USED_TO_IT; i++) {
        propose(log, "first-" + i).join();
      }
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
