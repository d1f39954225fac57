package io.vantage.cluster.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.Disk;
import io.vantage.simulator.Simulation;
import io.vantage.simulator.junit.InVirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica whose disk was lost or rolled back does not endanger committed updates. */
@InVirtualTime
public abstract class RejoinContract extends Contract {
  protected static final PartitionId P1 = PartitionId.data(1);

  @TempDir protected Path directory;
  protected final InMemoryNetwork network = new InMemoryNetwork(1);

  protected RejoinContract(Engine engine) {
    super(engine);
  }

  @AfterEach
  void close() {
    network.close();
  }

  /** The update is on two of three disks; one of them is lost, the other cannot be reached. */
  @Test
  void shouldNotElectALeaderThatLacksWhatWasOnTheLostDisk() throws IOException {
    try (TestCluster cluster = inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId replaced = cluster.follower(P1);
      ReplicaId behind = other(cluster, leader, replaced);
      cluster.log(leader, P1).propose(RecordingMachine.update("before")).join();
      cluster.agreed(P1);
      network.isolate(behind, cluster.ids());
      cluster.log(leader, P1).propose(RecordingMachine.update("kept")).join();
      cluster.stop(replaced);
      delete(directory.resolve(replaced.name()));
      cluster.stop(leader);
      network.heal();

      cluster.launch(replaced);

      shouldWaitForTheLeaderThatHasAll(cluster, leader);
    }
  }

  /** The other one has all that was committed, and needs its vote to lead. */
  @Test
  void shouldComeBackWhenOneOfTwoDisksIsReplaced() throws IOException {
    try (TestCluster cluster = inMemory(2, directory, network, 1).start()) {
      cluster.log(cluster.leader(P1), P1).propose(RecordingMachine.update("kept")).join();
      ReplicaId replaced = cluster.follower(P1);
      cluster.stop(replaced);
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(5));
      delete(directory.resolve(replaced.name()));

      cluster.launch(replaced);

      cluster.leader(P1);
      assertThat(cluster.agreed(P1)).containsExactly("kept");
    }
  }

  private static void shouldWaitForTheLeaderThatHasAll(TestCluster cluster, ReplicaId leader) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(10))
        .during(Duration.ofSeconds(2))
        .until(() ->
            cluster.ids().stream()
                .filter(id -> !id.equals(leader))
                .noneMatch(id -> cluster.log(id, P1).isUpToDateLeader()));
    cluster.launch(leader);
    assertThat(cluster.agreed(P1)).containsExactly("before", "kept");
  }

  /** A virtual machine goes back to a snapshot, or somebody restores a copy of its disk. */
  @Test
  void shouldNotElectALeaderThatLacksWhatADiskHeldBeforeItWasSetBack() throws InterruptedException {
    Disk disk = Simulation.current().orElseThrow().disk();
    disk.track();
    try (TestCluster cluster = inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId setBack = cluster.follower(P1);
      ReplicaId behind = other(cluster, leader, setBack);
      cluster.log(leader, P1).propose(RecordingMachine.update("before")).join();
      cluster.agreed(P1);
      Map<Path, byte[]> copy = disk.copy(directory.resolve(setBack.name()));
      network.cut(leader, behind);
      cluster.log(leader, P1).propose(RecordingMachine.update("kept")).join();
      Thread.sleep(5000); // until the others have heard what it has
      cluster.stop(setBack);
      disk.restore(directory.resolve(setBack.name()), copy);
      cluster.stop(leader);
      network.heal();

      cluster.launch(setBack);

      shouldWaitForTheLeaderThatHasAll(cluster, leader);
    }
  }

  /** Nothing can save the update then, but the replica that has it must not seem healthy. */
  @Test
  void shouldReportAFaultWhenAMajorityOfOldDisksContradictsItsLog() throws InterruptedException {
    Disk disk = Simulation.current().orElseThrow().disk();
    disk.track();
    try (TestCluster cluster = inMemory(3, directory, network, 1).start()) {
      ReplicaId intact = cluster.leader(P1);
      List<ReplicaId> setBack = cluster.ids().stream().filter(id -> !id.equals(intact)).toList();
      cluster.agreed(P1);
      Map<ReplicaId, Map<Path, byte[]>> copies =
          Maps.toMap(setBack, id -> disk.copy(directory.resolve(id.name())));
      cluster.log(intact, P1).propose(RecordingMachine.update("lost")).join();
      network.isolate(intact, cluster.ids());
      setBack.forEach(cluster::stop);
      copies.forEach((id, copy) -> disk.restore(directory.resolve(id.name()), copy));
      setBack.stream().map(cluster::launch).toList().forEach(CompletableFuture::join);
      Thread.sleep(5000);
      cluster.log(setBack.get(0), P1).propose(RecordingMachine.update("instead")).join();

      network.heal();
      Thread.sleep(5000);

      assertThat(cluster.log(intact, P1).fault().orElseThrow()).contains("the leader lacks");
      assertThat(cluster.at(intact).isOperational()).isFalse();
    }
  }

  @Test
  void shouldVoteAgainOnceItHasStarted() throws IOException {
    try (TestCluster cluster = inMemory(3, directory, network, 1).start()) {
      ReplicaId leader = cluster.leader(P1);
      ReplicaId replaced = cluster.follower(P1);
      cluster.log(leader, P1).propose(RecordingMachine.update("kept")).join();
      cluster.stop(replaced);
      delete(directory.resolve(replaced.name()));

      cluster.launch(replaced).orTimeout(20, TimeUnit.SECONDS).join();
      cluster.stop(leader);

      cluster.leader(P1);
      assertThat(cluster.agreed(P1)).containsExactly("kept");
    }
  }

  /** Two of three disks are lost at once; who has the third one is the last to answer. */
  @Test
  void shouldNotTakeTheClusterForNewWhileOneWithDataAnswers() throws IOException {
    try (TestCluster cluster = inMemory(3, directory, network, 1).start()) {
      ReplicaId kept = cluster.leader(P1);
      cluster.log(kept, P1).propose(RecordingMachine.update("kept")).join();
      List<ReplicaId> replaced = cluster.ids().stream().filter(id -> !id.equals(kept)).toList();
      for (ReplicaId id : replaced) {
        cluster.stop(id);
        delete(directory.resolve(id.name()));
        network.delay(kept, id, Duration.ofMillis(200));
      }

      replaced.forEach(cluster::launch);

      Awaitility.await()
          .atMost(Duration.ofSeconds(10))
          .during(Duration.ofSeconds(2))
          .until(() -> replaced.stream().noneMatch(id -> cluster.log(id, P1).isUpToDateLeader()));
      assertThat(cluster.machine(kept, P1).applied()).containsExactly("kept");
    }
  }

  protected static ReplicaId other(TestCluster cluster, ReplicaId one, ReplicaId two) {
    return cluster.ids().stream()
        .filter(id -> !id.equals(one) && !id.equals(two))
        .findFirst()
        .orElseThrow();
  }

  protected static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
