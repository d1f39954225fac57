package io.vantage.cluster.raft;

import static io.vantage.Timeouts.TIMEOUT;
import static io.vantage.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.utils.serializer.Serializer;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.TestSettings;
import io.vantage.cluster.contract.LifecycleContract;
import io.vantage.cluster.contract.RecordingMachine;
import io.vantage.cluster.contract.TestCluster;
import io.vantage.cluster.raft.atomix.EngineMessages;
import io.vantage.cluster.raft.atomix.storage.FoundingMark;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.cluster.transport.TcpTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Runs the contract with Atomix, and adds tests that look inside the engine. */
class LifecycleTest extends LifecycleContract {

  LifecycleTest() {
    super(LocalCluster::new);
  }

  @Test
  void shouldLeaveNeitherThreadsNorOpenFilesBehind() {
    startAndStop();
    Set<String> threads = threads();
    startAndStop();
    Awaitility.await("threads to end")
        .untilAsserted(() -> assertThat(threads()).isSubsetOf(threads));
    // Threads have the same names each time: some of the last ones may still be ending.
    Awaitility.await("files to be closed").untilAsserted(() -> assertThat(openFiles()).isEmpty());
  }

  private void startAndStop() {
    try (LocalCluster cluster = (LocalCluster) cluster().start()) {
      cluster.log(TestCluster.id(1), P1).propose(RecordingMachine.update("a")).join();
      ReplicaId follower = cluster.follower(P1);
      cluster.log(follower, P1).transfer(follower, Duration.ofSeconds(2)).join();
    }
  }

  @Test
  void shouldHaveStartedOnlyWhenItHasAppliedWhatWasCommittedBefore() {
    Serializer wire = new EngineMessages();
    try (InMemoryNetwork network = new InMemoryNetwork(1);
        LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId late = cluster.follower(P1);
      ReplicaId leader = cluster.leader(P1);
      cluster.stop(late);
      for (int i = 0; i < 20; i++) {
        cluster.log(leader, P1).propose(RecordingMachine.update("u" + i)).join();
      }

      // It hears of its leader, but gets no entries yet.
      network.filter((from, to, subject, answer, payload) -> {
        if (answer || !to.equals(late) || !subject.equals("raft/p1-append")) {
          return true;
        }
        AppendRequest request = wire.decode(payload);
        return request.entries().isEmpty();
      });
      CompletableFuture<Void> started = cluster.launch(late);
      Awaitility.await().until(() -> cluster.log(late, P1).leadership().leader().isPresent());
      Awaitility.await().during(Duration.ofMillis(300)).until(() -> !started.isDone());

      network.filter((from, to, subject, answer, payload) -> true);
      started.orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join();
      assertThat(cluster.machine(late, P1).applied()).contains("u19");
    }
  }

  /** Or one that comes up then would take itself for up to date. */
  @Test
  void shouldReportNoCommitIndexOfAnEarlierTermAsANewLeader() {
    Serializer wire = new EngineMessages();
    try (InMemoryNetwork network = new InMemoryNetwork(1);
        LocalCluster cluster = LocalCluster.inMemory(3, directory, network, 1).start()) {
      ReplicaId next = cluster.follower(P1);
      cluster.log(next, P1).propose(RecordingMachine.update("a")).join();
      long before = cluster.log(cluster.leader(P1), P1).appliedIndex();
      Set<Long> sentCommitIndexes = ConcurrentHashMap.newKeySet();
      network.filter((from, to, subject, answer, payload) -> {
        if (!answer && from.equals(next) && subject.equals("raft/p1-append")) {
          AppendRequest request = wire.decode(payload);
          sentCommitIndexes.add(request.commitIndex());
        }
        return true;
      });

      cluster.move(P1, next);
      cluster.log(next, P1).propose(RecordingMachine.update("b")).join();

      assertThat(sentCommitIndexes).contains(0L).noneMatch(index -> index > 0 && index <= before);
    }
  }

  private static Set<String> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.matches("(raft|partition|replica-net).*"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private List<Path> openFiles() throws IOException {
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      return descriptors.map(LifecycleTest::target).filter(f -> f.startsWith(directory)).toList();
    }
  }

  private static Path target(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor);
    } catch (IOException closedMeanwhile) {
      return descriptor;
    }
  }

  @Test
  void shouldRefuseADirectoryThatIsInUse() {
    List<Replica> members = List.of(new Replica(TestCluster.id(1), "127.0.0.1", 1));
    ClusterSettings settings =
        TestSettings.lan(TestCluster.id(1), members, directory).withDataPartitions(0).given();
    try (InMemoryNetwork network = new InMemoryNetwork(1);
        AtomixCluster first =
            new AtomixCluster(settings, network, id -> new RecordingMachine(), failure -> {})) {
      assertThat(first.partitions()).containsOnlyKeys(PartitionId.SYSTEM);
      assertThatThrownBy(() ->
              new AtomixCluster(settings, network, id -> new RecordingMachine(), failure -> {}))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("is used by another process");
      assertThatThrownBy(() -> first.partition(P1))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage("no partition p1, only [system]");
    }
  }

  /** As if the power had failed while the engine created the file. */
  @Test
  void shouldStartWithAnEmptyLockOfTheEngine() throws IOException {
    new FoundingMark(directory).writeIfUnused();
    Path system = Files.createDirectory(directory.resolve("system"));
    Files.createFile(system.resolve(".system.lock"));
    try (InMemoryNetwork network = new InMemoryNetwork(1);
        AtomixCluster cluster =
            open(List.of(new Replica(TestCluster.id(1), "127.0.0.1", 1)), network)) {
      assertThat(cluster.start()).succeedsWithin(TIMEOUT);
    }
  }

  private AtomixCluster open(List<Replica> members, InMemoryNetwork network) {
    return new AtomixCluster(
        TestSettings.lan(TestCluster.id(1), members, directory).withDataPartitions(0).given(),
        network,
        id -> new RecordingMachine(),
        failure -> {});
  }

  @Test
  void shouldSayWhichPortIsTaken() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<Replica> members =
          List.of(new Replica(TestCluster.id(1), "127.0.0.1", taken.getLocalPort()));
      ClusterSettings settings =
          TestSettings.lan(TestCluster.id(1), members, directory).withDataPartitions(0).given();
      try (AtomixCluster cluster =
          new AtomixCluster(
              settings, new TcpTransport(), id -> new RecordingMachine(), failure -> {})) {
        assertThatThrownBy(cluster::start)
            .isInstanceOf(UncheckedIOException.class)
            .hasMessageContaining("replica r1 cannot listen on 127.0.0.1:" + taken.getLocalPort())
            .hasMessageContaining("Address already in use");
      }
    }
  }

  @Test
  void shouldKeepItsStoredMembersWhenOthersAreConfigured() {
    Replica one = new Replica(TestCluster.id(1), "127.0.0.1", 1);
    Replica two = new Replica(TestCluster.id(2), "127.0.0.1", 2);
    try (InMemoryNetwork network = new InMemoryNetwork(1)) {
      for (List<Replica> configured : List.of(List.of(one), List.of(one, two))) {
        try (Cluster cluster = open(configured, network)) {
          cluster.start().orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join();
          assertThat(cluster.members()).containsExactly(one);
        }
      }
    }
  }
}
