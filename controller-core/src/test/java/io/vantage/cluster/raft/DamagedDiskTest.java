package io.vantage.cluster.raft;

import static com.google.common.util.concurrent.Uninterruptibles.sleepUninterruptibly;
import static io.vantage.cluster.contract.TestCluster.id;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import com.google.common.primitives.Bytes;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.contract.RecordingMachine;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.Disk;
import io.vantage.simulator.Simulation;
import io.vantage.simulator.junit.InVirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After damage to its files, a replica has every confirmed update, or says that it has not. */
@InVirtualTime
class DamagedDiskTest {
  private static final PartitionId P1 = PartitionId.data(1);

  @TempDir private Path directory;
  private final InMemoryNetwork network = new InMemoryNetwork(1);
  private LocalCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
    network.close();
  }

  private void start(int replicas) {
    cluster = LocalCluster.inMemory(replicas, directory, network, 1).start();
  }

  private void commit(String... updates) {
    for (String update : updates) {
      cluster.log(cluster.leader(P1), P1).propose(RecordingMachine.update(update)).join();
    }
  }

  private void stopAll() {
    List.copyOf(cluster.running()).forEach(cluster::stop);
  }

  private Path log(int replica) {
    return directory.resolve("r" + replica + "/p1/p1-1.log");
  }

  private static void flipBitIn(Path file, String text) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[Bytes.indexOf(bytes, text.getBytes(US_ASCII))] ^= 1;
    Files.write(file, bytes);
  }

  private void assertThatNobodyLeads() {
    sleepUninterruptibly(Duration.ofSeconds(10));
    assertThat(cluster.running())
        .allMatch(id -> !cluster.log(id, P1).isUpToDateLeader() && !cluster.at(id).isOperational());
  }

  /** Gives every other replica a copy of this one's data directory, as backup.md describes. */
  private void copyToOthers(ReplicaId survivor) {
    Disk disk = Simulation.current().orElseThrow().disk();
    Path from = directory.resolve(survivor.name());
    for (ReplicaId other : cluster.ids()) {
      Path to = directory.resolve(other.name());
      Map<Path, byte[]> files = new HashMap<>();
      disk.contents(from)
          .forEach((file, bytes) -> files.put(to.resolve(from.relativize(file)), bytes));
      disk.restore(to, files);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"first", "latest"})
  void shouldRefuseToStartAloneAndChangeNothing(String damaged) throws IOException {
    start(1);
    commit("first", "latest");
    stopAll();
    byte[] intact = Files.readAllBytes(log(1));
    flipBitIn(log(1), damaged);

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> cluster.launch(id(1)))
          .hasMessageContainingAll(log(1) + " is damaged", "a backup");
    }

    Files.write(log(1), intact);
    cluster.launch(id(1)).join();
    assertThat(cluster.agreed(P1)).containsExactly("first", "latest");
  }

  @Test
  void shouldRefuseToStartAloneWithoutTheSnapshotThatItNeeds() throws IOException {
    cluster =
        new LocalCluster(1, directory, network, settings -> settings.withCompactBytes(256 << 10))
            .start();
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          cluster.log(id(1), P1).propose(RecordingMachine.update("first", 30_000)).join();
          return !Files.exists(log(1));
        });
    stopAll();
    Path snapshot;
    try (Stream<Path> files = Files.list(log(1).getParent())) {
      snapshot =
          files.filter(file -> file.toString().endsWith(".snapshot")).findAny().orElseThrow();
    }
    flipBitIn(snapshot, "first");

    assertThatThrownBy(() -> cluster.launch(id(1))).hasMessageContaining(snapshot + " is damaged");
  }

  @Test
  void shouldWaitForTheIntactCopyEvenAfterAnotherRestart() throws IOException {
    start(3);
    cluster.stop(id(3));
    commit("first", "latest");
    stopAll();
    flipBitIn(log(2), "first");

    cluster.launch(id(2));
    cluster.launch(id(3));
    assertThatNobodyLeads();
    cluster.stop(id(2));
    cluster.launch(id(2));
    assertThatNobodyLeads();

    cluster.launch(id(1)).join();
    assertThat(cluster.agreed(P1)).containsExactly("first", "latest");
  }

  @Test
  void shouldNotFormANewClusterIfMostLogsAreDamaged() throws IOException {
    start(3);
    commit("first", "latest");
    cluster.agreed(P1);
    stopAll();
    flipBitIn(log(2), "first");
    flipBitIn(log(3), "first");

    cluster.launch(id(2));
    cluster.launch(id(3));

    assertThatNobodyLeads();
  }

  /** Deletes the files of a replica whose relative paths match. */
  private void delete(int replica, String pattern) {
    Disk disk = Simulation.current().orElseThrow().disk();
    Path data = directory.resolve("r" + replica);
    disk.restore(
        data,
        Maps.filterKeys(
            disk.contents(data), file -> !data.relativize(file).toString().matches(pattern)));
  }

  static Stream<String> deletions() {
    return Stream.of(
        "p1/.*",
        "system/.*",
        "p1/.*|partitions",
        "system/.*|partitions",
        "(p1|system)/.*",
        "p1/(?!vote).*",
        "p1/(?!vote|extent).*",
        ".*/members|.*log",
        "(?!.*vote).*",
        "(?!lock).*");
  }

  @ParameterizedTest
  @MethodSource("deletions")
  void shouldNotFoundAPartitionAgainThatMostReplicasHaveLost(String deleted) {
    start(3);
    commit("first");
    cluster.agreed(P1);
    stopAll();
    delete(1, deleted);
    delete(2, deleted);

    for (int replica = 1; replica <= 3; replica++) {
      cluster.launch(id(replica));
      sleepUninterruptibly(Duration.ofSeconds(10));
      assertThat(cluster.running()).noneMatch(id -> cluster.at(id).isOperational());
    }
    assertThat(cluster.at(id(1)).partitions().values())
        .anyMatch(log -> log.fault().orElse("").contains("If the majority is lost"));

    stopAll();
    copyToOthers(id(3));
    cluster.ids().forEach(cluster::launch);
    commit("latest");
    assertThat(cluster.agreed(P1)).containsExactly("first", "latest");
  }

  @ParameterizedTest
  @MethodSource("deletions")
  void shouldRepairAPartitionThatOneReplicaHasLost(String deleted) {
    start(3);
    commit("first");
    stopAll();
    delete(1, deleted);

    cluster.start();

    assertThat(cluster.agreed(P1)).containsExactly("first");
  }

  @ParameterizedTest
  @MethodSource("deletions")
  void shouldRefuseToStartAloneWithoutAPartition(String deleted) {
    start(1);
    commit("first");
    stopAll();
    delete(1, deleted);

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> cluster.launch(id(1))).hasMessageContainingAll("r1/", "a backup");
    }
  }

  @Test
  void shouldNotFoundAClusterWithAReplicaThatHasLostOnlyItsSystemPartition() {
    start(3);
    commit("first");
    stopAll();
    delete(1, "system/.*");
    delete(2, ".*");

    cluster.launch(id(1));
    cluster.launch(id(2));

    assertThatNobodyLeads();
  }

  @Test
  void shouldNotFoundAClusterAgainWhileTheOnlyReplicaWithDataIsOff() {
    start(3);
    commit("first");
    cluster.agreed(P1);
    stopAll();
    delete(1, ".*");
    delete(2, ".*");

    cluster.launch(id(1));
    cluster.launch(id(2));

    assertThatNobodyLeads();
    assertThat(cluster.log(id(1), PartitionId.SYSTEM).fault().orElseThrow())
        .contains("waits for r3");
    cluster.launch(id(3));
    assertThatNobodyLeads();
    assertThat(cluster.log(id(1), PartitionId.SYSTEM).fault().orElseThrow())
        .contains("If the majority is lost");
  }

  @Test
  void shouldFoundAClusterWhenItsLastReplicaStarts() {
    cluster = LocalCluster.inMemory(3, directory, network, 1);
    cluster.launch(id(1));
    cluster.launch(id(2));
    assertThatNobodyLeads();

    cluster.launch(id(3)).join();

    commit("first");
    assertThat(cluster.agreed(P1)).containsExactly("first");
  }

  @Test
  void shouldNameALogFileOfAnotherReplica() throws IOException {
    start(1);
    commit("of another cluster");
    stopAll();
    byte[] foreign = Files.readAllBytes(log(1));
    delete(1, ".*");
    cluster.launch(id(1)).join();
    commit("first");
    stopAll();
    Files.write(log(1), foreign);

    assertThatThrownBy(() -> cluster.launch(id(1)))
        .hasMessageContaining(log(1) + " belongs to another replica");
  }

  @Test
  void shouldRefuseTheFolderOfAnEarlierCluster() {
    start(1);
    commit("of another cluster");
    stopAll();
    Disk disk = Simulation.current().orElseThrow().disk();
    Path folder = directory.resolve("r1/p1");
    Map<Path, byte[]> foreign = disk.contents(folder);
    delete(1, ".*");
    cluster.launch(id(1)).join();
    commit("first");
    stopAll();
    disk.restore(folder, foreign);

    assertThatThrownBy(() -> cluster.launch(id(1)))
        .hasMessageContainingAll(folder.toString(), "belongs to another replica, cluster");
  }

  @Test
  void shouldNameTheLogFileOfAnotherPartition() throws IOException {
    start(1);
    stopAll();
    Path misplaced = Files.move(log(1), directory.resolve("r1/system/p1-1.log"));

    assertThatThrownBy(() -> cluster.launch(id(1)))
        .hasMessageContaining(misplaced + " belongs to another partition");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void shouldGoOnWhenAllReplicasHaveACopyOfTheSurvivingDisk(int replicas) {
    start(replicas);
    commit("first");
    cluster.agreed(P1);
    stopAll();

    copyToOthers(id(1));
    cluster.ids().forEach(cluster::launch);

    commit("latest");
    assertThat(cluster.agreed(P1)).containsExactly("first", "latest");
  }

  @Test
  void shouldNotVoteWithTheCopyOfADiskThatLags() {
    start(3);
    cluster.stop(id(1));
    commit("first");
    stopAll();
    Disk disk = Simulation.current().orElseThrow().disk();
    Map<Path, byte[]> intact = disk.contents(directory.resolve("r3"));
    copyToOthers(id(1));
    disk.restore(directory.resolve("r3"), intact);

    cluster.launch(id(1));
    cluster.launch(id(2));
    assertThatNobodyLeads();

    cluster.launch(id(3)).join();
    assertThat(cluster.agreed(P1)).containsExactly("first");
  }

  @Test
  void shouldNotBelieveAFlippedNumberOfPartitions() throws IOException {
    start(1);
    stopAll();
    Path file = directory.resolve("r1/partitions");
    Files.writeString(file, Files.readString(file).replace("1 1", "1 3"));

    assertThatThrownBy(() -> cluster.launch(id(1))).hasMessageContaining(file + " is damaged");
  }

  @Test
  void shouldStartAloneIfThePowerFailedWhileItBeganALogFile() throws IOException {
    start(1);
    commit("first");
    stopAll();
    Files.write(log(1).resolveSibling("p1-2.log"), new byte[10]);

    cluster.launch(id(1)).join();

    assertThat(cluster.agreed(P1)).containsExactly("first");
  }

  @Test
  void shouldNotRepeatATermWhenItsVoteFileIsGone() throws IOException {
    start(1);
    commit("first");
    long term = cluster.log(id(1), P1).leadership().term();
    stopAll();
    Files.delete(log(1).resolveSibling("vote"));

    cluster.launch(id(1)).join();

    assertThat(cluster.log(id(1), P1).leadership().term()).isGreaterThan(term);
  }
}
