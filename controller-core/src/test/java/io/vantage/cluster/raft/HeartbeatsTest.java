package io.vantage.cluster.raft;

import static io.vantage.cluster.contract.TestCluster.id;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.cluster.contract.RecordingMachine;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.Disk;
import io.vantage.simulator.Simulation;
import io.vantage.simulator.junit.InVirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the messages between replicas, and checks what heartbeats must not hide (ADR 66). */
@InVirtualTime
class HeartbeatsTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final PartitionId P2 = PartitionId.data(2);
  private static final Duration INTERVAL = Duration.ofMillis(80);
  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

  @TempDir private Path directory;
  private final InMemoryNetwork network = new InMemoryNetwork(1);

  @AfterEach
  void close() {
    network.close();
  }

  private LocalCluster settled(int replicas, int partitions) {
    LocalCluster cluster = LocalCluster.inMemory(replicas, directory, network, partitions).start();
    pause(Duration.ofSeconds(3));
    return cluster;
  }

  private static void pause(Duration time) {
    Uninterruptibles.sleepUninterruptibly(time);
  }

  /** Returns the subjects of the messages and responses that are sent during an activity. */
  private Multiset<String> messagesDuring(Runnable activity) {
    Multiset<String> subjects = ConcurrentHashMultiset.create();
    network.filter((from, to, subject, isResponse, payload) -> subjects.add(subject));
    activity.run();
    network.filter((from, to, subject, isResponse, payload) -> true);
    return subjects;
  }

  private Multiset<String> messagesIn(int intervals) {
    return messagesDuring(() -> pause(INTERVAL.multipliedBy(intervals)));
  }

  private static long write(LocalCluster cluster) {
    return cluster.log(cluster.leader(P1), P1).propose(RecordingMachine.update("u")).join().index();
  }

  @ParameterizedTest
  @CsvSource({"3, 1", "3, 12", "7, 7"})
  void shouldSendOnlyOneHeartbeatToEachOtherReplicaInAnInterval(int replicas, int partitions) {
    try (LocalCluster cluster = settled(replicas, partitions)) {
      Multiset<String> messages = messagesIn(50);

      assertThat(messages.elementSet()).containsExactly("heartbeat");
      assertThat(messages).hasSize(50 * replicas * (replicas - 1));
      assertThat(cluster.log(id(1), P1).leadership().term()).isOne();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 7})
  void shouldNeedAnAppendItsResponseAndANoticeForEachCopyOfAWrite(int replicas) {
    try (LocalCluster cluster = settled(replicas, 1)) {
      Multiset<String> messages =
          messagesDuring(() -> {
            write(cluster);
            pause(Duration.ofSeconds(2));
          });

      assertThat(messages.elementSet()).containsOnly("heartbeat", "raft/p1-append");
      assertThat(messages.count("raft/p1-append")).isEqualTo(3 * (replicas - 1));
    }
  }

  @Test
  void shouldSendNothingForAPartitionWhileAFollowerIsAwayOrAfterItHasCaughtUp() {
    try (LocalCluster cluster = settled(3, 1)) {
      ReplicaId away = cluster.follower(P1);
      network.isolate(away, cluster.ids());
      write(cluster);
      pause(Duration.ofSeconds(3));
      assertThat(messagesIn(50)).doesNotContain("raft/p1-append");

      network.heal();
      pause(Duration.ofSeconds(3));

      assertThat(cluster.agreed(P1)).hasSize(1);
      assertThat(messagesIn(50).elementSet()).containsExactly("heartbeat");
    }
  }

  @Test
  void shouldRepeatANoticeOfACommitThatWasLost() {
    try (LocalCluster cluster = settled(3, 1)) {
      ReplicaId follower = cluster.follower(P1);
      AtomicInteger appends = new AtomicInteger();
      network.filter((from, to, subject, isResponse, payload) ->
          !(to.equals(follower) && subject.endsWith("-append")) || appends.incrementAndGet() != 2);

      long index = write(cluster);

      pause(INTERVAL);
      assertThat(cluster.log(follower, P1).appliedIndex()).isLessThan(index);
      pause(INTERVAL.multipliedBy(3));
      assertThat(cluster.log(follower, P1).appliedIndex()).isEqualTo(index);
    }
  }

  /** Otherwise, a disk that is rolled back before its next heartbeat would go unnoticed. */
  @Test
  void shouldKnowWhichDiskHasAnEntryAsSoonAsItIsCommitted() {
    try (LocalCluster cluster = settled(3, 1)) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId follower = cluster.follower(P1);
      network.filter((from, to, subject, isResponse, payload) ->
          subject.endsWith("-append") && (to.equals(follower) || from.equals(follower)));

      long index = write(cluster);

      assertThat(cluster.at(leader).raft(P1).heartbeats.statusFor(follower).receiverCommitted())
          .isEqualTo(index);
    }
  }

  @Test
  void shouldNotVouchForAPartitionWhoseThreadHangs() {
    CountDownLatch free = new CountDownLatch(1);
    try (LocalCluster cluster = settled(3, 2)) {
      ReplicaId hung = cluster.leader(P1);
      cluster.move(P2, hung);
      ReplicaId follower = cluster.follower(P1);
      pause(Duration.ofSeconds(3));

      cluster
          .at(hung)
          .raft(P1)
          .getThreadContext()
          .execute(() -> Uninterruptibles.awaitUninterruptibly(free));
      pause(ELECTION_TIMEOUT.multipliedBy(2).plus(INTERVAL));
      Leadership ofHung = cluster.log(follower, P1).leadership();
      Leadership ofOther = cluster.log(follower, P2).leadership();
      free.countDown();

      assertThat(ofHung.leader()).isPresent().isNotEqualTo(Optional.of(hung));
      assertThat(ofOther.leader()).contains(hung);
    }
  }

  @Test
  void shouldElectInTheUsualTimeAfterSlowDisksHaveRecovered() {
    Simulation.current().orElseThrow().disk().track();
    try (LocalCluster cluster = settled(3, 2)) {
      ReplicaId leader = cluster.leader(P1);
      writeToSlowDisks(cluster);
      cluster.log(cluster.leader(P2), P2).propose(RecordingMachine.update("quick")).join();
      pause(INTERVAL.multipliedBy(2));

      network.isolate(leader, cluster.ids());
      pause(ELECTION_TIMEOUT.multipliedBy(5));

      assertThat(cluster.ids())
          .filteredOn(id -> !id.equals(leader))
          .anyMatch(id -> cluster.log(id, P1).leadership().isLedBy(id));
    }
  }

  @Test
  void shouldNotWaitForTheSlowDisksOfReplicasThatItNoLongerHears() {
    Simulation.current().orElseThrow().disk().track();
    try (LocalCluster cluster = settled(3, 1)) {
      writeToSlowDisks(cluster);
      ReplicaId leader = cluster.leader(P1);

      network.isolate(leader, cluster.ids());
      pause(Duration.ofSeconds(4));

      assertThat(cluster.log(leader, P1).leadership().isLedBy(leader)).isFalse();
    }
  }

  /** Lets each flush take 400 ms for some writes, so that the election timeout grows to 5 s. */
  private static void writeToSlowDisks(LocalCluster cluster) {
    Disk disk = Simulation.current().orElseThrow().disk();
    disk.onOperation(operation -> pause(Duration.ofMillis(400)));
    for (int i = 0; i < 6; i++) {
      write(cluster);
    }
    pause(Duration.ofMillis(500));
    assertThat(cluster.at(1).flushTime()).isEqualTo(Duration.ofMillis(400));
    disk.onOperation(operation -> {});
  }

  @Test
  void shouldStepDownWhenNoMajorityHearsTheLeaderAlthoughItStillHearsThem() {
    try (LocalCluster cluster = settled(3, 1)) {
      ReplicaId leader = cluster.leader(P1);

      network.filter((from, to, subject, isResponse, payload) ->
          !from.equals(leader) && subject.equals("heartbeat"));
      pause(ELECTION_TIMEOUT.multipliedBy(2).plus(INTERVAL.multipliedBy(2)));

      assertThat(cluster.log(leader, P1).isUpToDateLeader()).isFalse();
    }
  }

  @Test
  void shouldAskEachReplicaOneQuestionAtATimeWhileItStartsWithAnEmptyDisk() throws IOException {
    try (LocalCluster cluster = settled(3, 12)) {
      ReplicaId starting = cluster.follower(P1);
      cluster.stop(starting);
      MoreFiles.deleteRecursively(
          directory.resolve(starting.name()), RecursiveDeleteOption.ALLOW_INSECURE);
      pause(Duration.ofSeconds(3));
      cluster.ids().forEach(other -> network.delay(starting, other, Duration.ofMillis(20)));
      Multiset<ReplicaId> open = ConcurrentHashMultiset.create();
      Set<Integer> openAtOnce = ConcurrentHashMap.newKeySet();
      network.filter((from, to, subject, isResponse, payload) -> {
        if (subject.startsWith("members/") && isResponse && to.equals(starting)) {
          open.remove(from);
        } else if (subject.startsWith("members/") && !isResponse && from.equals(starting)) {
          openAtOnce.add(1 + open.add(to, 1));
        }
        return true;
      });

      cluster.launch(starting).orTimeout(10, TimeUnit.SECONDS).join();

      assertThat(openAtOnce).containsExactly(1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldMeasureRoundTripsEvenIfTheOtherReplicaCannotConnect(boolean isBlocked) {
    try (LocalCluster cluster = settled(3, 1)) {
      network.delay(id(1), id(2), Duration.ofMillis(10));
      network.delay(id(2), id(1), Duration.ofMillis(20));
      network.filter((from, to, subject, isResponse, payload) ->
          !(isBlocked && !isResponse && to.equals(id(1))));
      pause(Duration.ofSeconds(3));
      cluster.at(1).takeRoundTrips();

      pause(INTERVAL.multipliedBy(10));

      assertThat(cluster.at(1).takeRoundTrips().get(id(2)).measured())
          .hasSize(10)
          .allSatisfy(trip -> assertThat(trip.nanos() / 1e6).isBetween(30.0, 31.0));
      assertThat(cluster.at(1).reaches(id(2))).isTrue();
      assertThat(cluster.at(2).reaches(id(1))).isNotEqualTo(isBlocked);
    }
  }

  @Test
  void shouldCarryAttachmentsWithoutMessagesOfTheirOwn() {
    Rpc<String, Rpc.Empty> note = Rpc.of("note", String.class);
    List<String> received = new CopyOnWriteArrayList<>();
    try (LocalCluster cluster = settled(3, 1)) {
      note.serve(
          cluster.at(2).messaging(),
          (from, text) -> {
            received.add(from + ": " + text);
            return Rpc.acknowledge();
          });

      note.piggyback(cluster.at(1).messaging(), List.of(id(2)), "hello");

      assertThat(messagesIn(3).elementSet()).containsExactly("heartbeat");
      assertThat(received).containsExactly("r1: hello");
    }
  }
}
