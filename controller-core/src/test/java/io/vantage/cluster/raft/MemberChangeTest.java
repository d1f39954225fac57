package io.vantage.cluster.raft;

import static com.google.common.util.concurrent.Uninterruptibles.sleepUninterruptibly;
import static io.vantage.cluster.raft.LocalCluster.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vantage.cluster.MemberChange;
import io.vantage.cluster.MemberChangeException;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.engine.ForgedExchange;
import io.vantage.cluster.raft.engine.Voters;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.Disk;
import io.vantage.simulator.Simulation;
import io.vantage.simulator.junit.InVirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas join and leave a running cluster. */
@InVirtualTime
class MemberChangeTest {
  private static final PartitionId P1 = PartitionId.data(1);

  @TempDir private Path directory;
  private final InMemoryNetwork network = new InMemoryNetwork(1);
  private LocalCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
    network.close();
  }

  @Test
  void shouldGrowFromOneToThreeAndShrinkToAnotherOneWithoutAFailedUpdate() {
    start(1);
    add(2);
    Load load = new Load("u", () -> cluster.log(id(2), P1), 1000, true).start(8);
    add(3);
    cluster.move(P1, id(1));
    change(2, MemberChange.remove(id(1)));
    change(2, MemberChange.remove(id(3)));
    load.stop();
    await(load::isIdle);

    await(() -> cluster.at(1).exclusionReason().isPresent());
    assertThat(cluster.at(1).exclusionReason().orElseThrow()).contains("r1 was removed");
    cluster.stop(id(1));
    cluster.stop(id(3));
    cluster.stop(id(2));
    cluster.launch(id(2)).join();
    assertThat(load.failed()).isEmpty();
    assertThat(load.problemsIn(cluster.agreed(P1))).isEmpty();
    assertThat(load.quantileMillis(1)).isLessThan(100);
  }

  /** Found by fault injection. Only the leader that is cut off has heard of the first request. */
  @Test
  void shouldNotTakeUpAnUnconfirmedChangeOnceALaterLeaderHasRefusedOne() {
    start(3);
    Simulation time = Simulation.current().orElseThrow();
    time.sleep(Duration.ofSeconds(3));
    ReplicaId old = cluster.leader(PartitionId.SYSTEM);
    ReplicaId other = cluster.follower(PartitionId.SYSTEM);
    network.isolate(old, cluster.ids());
    var unconfirmed = cluster.at(old).changeMembers(MemberChange.remove(other));
    assertThatThrownBy(unconfirmed::join).hasMessageContaining("no majority has confirmed");
    assertThatThrownBy(() -> cluster.at(other).changeMembers(MemberChange.remove(other)).join())
        .hasMessageContaining("would have no majority");
    network.heal();
    time.sleep(Duration.ofSeconds(10));
    assertThat(cluster.at(old).ids()).contains(other);
  }

  @Test
  void shouldRepairAnAddedMemberWhoseStateDiffers() {
    start(1);
    add(2);
    add(3);
    cluster.machine(id(3), P1).diverge();
    assertThat(cluster.log(id(1), P1).compareStates().join().byReplica()).hasSize(3);
    assertThat(cluster.agreed(P1)).doesNotContain("only here");
  }

  @Test
  void shouldNeitherGoOnNorStartAloneWithoutItsLog() throws IOException {
    start(1);
    cluster.log(id(1), P1).propose(RecordingMachine.update("a")).join();
    Simulation.current().orElseThrow().sleep(Duration.ofSeconds(1));
    Files.delete(directory.resolve("r1/p1/p1-1.log"));
    await(() -> cluster.diskFailures.containsKey(id(1)));
    cluster.stop(id(1));
    assertThatThrownBy(() -> cluster.launch(id(1)))
        .hasMessageContaining("log of partition p1 is gone");
  }

  @ParameterizedTest
  @ValueSource(strings = {"system", "p1"})
  void shouldNotStartAloneWithoutAPartition(String name) throws IOException {
    start(1);
    commit(1, "kept");
    cluster.stop(id(1));
    Path partition = directory.resolve("r1").resolve(name);
    Files.move(partition, directory.resolve("aside"));

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> cluster.launch(id(1)))
          .hasMessageStartingWith(partition + " is missing or empty");
    }

    Files.move(directory.resolve("aside"), partition);
    cluster.launch(id(1)).join();
    assertThat(cluster.agreed(P1)).containsExactly("kept");
  }

  @Test
  void shouldNotStartWithTheDataOfAnotherReplica() throws IOException {
    start(3);
    cluster.stop(id(2));
    cluster.stop(id(3));
    Files.move(directory.resolve("r3"), directory.resolve("aside"));
    Files.move(directory.resolve("r2"), directory.resolve("r3"));

    assertThatThrownBy(() -> cluster.launch(id(3)))
        .hasMessageContaining("holds the data of another replica. Give r3 an empty data directory");
  }

  /** Whoever leads a partition at that moment dies, and returns a second later. */
  @ParameterizedTest
  @ValueSource(ints = {0, 150, 300, 450, 600, 750, 900, 1200, 1800})
  void shouldFinishAReplacementThatIsInterrupted(int millis) {
    start(3);
    commit(1, "before");
    cluster.launch(id(4));
    ReplicaId old = cluster.leader(P1);
    cluster.at(1).changeMembers(MemberChange.replace(old, cluster.address(id(4)))).join();

    sleepUninterruptibly(Duration.ofMillis(millis));
    ReplicaId victim = cluster.leader(millis % 300 == 0 ? PartitionId.SYSTEM : P1);
    cluster.stop(victim);
    sleepUninterruptibly(Duration.ofSeconds(1));
    cluster.launch(victim);

    await(() -> cluster.at(4).membership().removed().contains(old));
    cluster.stop(old);
    cluster.stop(cluster.at(4).ids().get(0));
    commit(4, "after");
    assertThat(cluster.agreed(P1)).containsExactly("before", "after");
  }

  @Test
  void shouldReplaceADeadMemberButNotRemoveALivingOneMeanwhile() {
    start(3);
    cluster.stop(id(3));
    assertRefused(MemberChange.remove(id(2)), "[r1, r3] would have no majority without [r3]");
    assertRefused(MemberChange.add(cluster.address(id(4))), "r4 does not answer at 127.0.0.14");

    cluster.launch(id(4));
    change(1, MemberChange.replace(id(3), cluster.address(id(4))));

    assertThat(cluster.at(1).ids()).containsExactly(id(1), id(2), id(4));
    assertRefused(
        MemberChange.add(cluster.address(id(3))), "r3 was removed, and its name cannot be reused");
  }

  @Test
  void shouldNotCountAMemberThatHasNotCaughtUpAndCancelItsAddition() {
    start(1);
    network.filter((from, to, subject, answer, payload) -> !subject.endsWith("p1-append"));
    cluster.launch(id(2));
    cluster.at(1).changeMembers(MemberChange.add(cluster.address(id(2)))).join();
    sleepUninterruptibly(Duration.ofSeconds(5));
    cluster.stop(id(2));

    commit(1, "alone");
    assertRefused(MemberChange.remove(id(1)), "another change is in progress (r2 joins)");
    change(1, MemberChange.NONE);
    assertThat(cluster.at(1).ids()).containsExactly(id(1));
    assertRefused(MemberChange.remove(id(1)), "r1 is the last replica");
  }

  @Test
  void shouldKeepTheOldMemberUntilTheNewOneHasAllThatItNeeds() {
    start(1);
    cluster.launch(id(2));
    cluster.at(2).joinOnlyIf(() -> false);

    cluster.at(1).changeMembers(MemberChange.replace(id(1), cluster.address(id(2)))).join();
    sleepUninterruptibly(Duration.ofSeconds(10));

    assertThat(cluster.at(2).ids()).contains(id(1));
    cluster.at(2).joinOnlyIf(() -> true);
    await(() -> cluster.at(2).ids().equals(List.of(id(2))));
  }

  @Test
  void shouldStartWithAMajorityThatIncludesTheFounder() {
    start(1);
    add(2);
    add(3);
    cluster.close();

    cluster.launch(id(1));
    cluster.launch(id(2));

    commit(1, "two of three");
  }

  @Test
  void shouldNotLeadAloneWithADiskFromBeforeTheOthersJoined() {
    Disk disk = Simulation.current().orElseThrow().disk();
    disk.track();
    start(1);
    Map<Path, byte[]> copy = disk.copy(directory.resolve("r1"));
    add(2);
    add(3);
    commit(1, "kept");
    cluster.agreed(P1);
    cluster.stop(id(1));
    disk.restore(directory.resolve("r1"), copy);
    cluster.listed.addAll(List.of(id(2), id(3)));

    CompletableFuture<Void> joined = cluster.launch(id(1));

    assertThat(cluster.at(1).engine(P1).replica.mayLead()).isFalse();
    joined.join();
    assertThat(cluster.agreed(P1)).containsExactly("kept");
  }

  @Test
  void shouldNotFormAClusterOfReplicasThatWaitToJoin() {
    start(1);
    cluster.stop(id(1));
    List<CompletableFuture<Void>> joined = List.of(cluster.launch(id(2)), cluster.launch(id(3)));

    sleepUninterruptibly(Duration.ofSeconds(10));

    assertThat(joined).noneMatch(CompletableFuture::isDone);
    assertThat(cluster.log(id(2), P1).leadership().term()).isZero();
    assertThat(cluster.at(2).exclusionReason().orElseThrow()).contains("not in the cluster yet");
  }

  @Test
  void shouldTellAReplicaThatWasRemovedWhileAwayAndNotBeDisturbedByIt() {
    start(3);
    cluster.stop(id(3));
    change(1, MemberChange.remove(id(3)));
    long term = cluster.log(cluster.leader(P1), P1).leadership().term();

    cluster.launch(id(3));
    sleepUninterruptibly(Duration.ofSeconds(5));

    assertThat(cluster.at(3).exclusionReason().orElseThrow()).contains("r3 was removed");
    await(() -> cluster.at(1).membership().removed().contains(id(3)));
    ForgedExchange.send(cluster.address(id(3)), cluster.at(1).messaging);
    assertThat(cluster.at(1).membership().ids()).containsExactly(id(1), id(2));
    assertThat(cluster.log(id(1), P1).leadership().term()).isEqualTo(term);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldTakeBackAMemberThatKnowsNoneOfTheOthers(boolean diskLost) throws IOException {
    start(3);
    cluster.stop(id(1));
    for (int old = 2; old <= 3; old++) {
      add(old + 2);
      change(4, MemberChange.remove(id(old)));
      cluster.stop(id(old));
    }
    commit(4, "meanwhile");
    if (diskLost) {
      delete(directory.resolve("r1"));
    }

    cluster.launch(id(1));

    assertThat(cluster.agreed(P1)).containsExactly("meanwhile");
    assertThat(cluster.at(1).ids()).containsExactly(id(1), id(4), id(5));
  }

  /**
   * A second step could otherwise lead to a majority that has no replica in common with the first.
   */
  @Test
  void shouldNotTakeASecondStepBeforeAnEntryAfterTheFirstIsCommitted() {
    start(3);
    add(4);
    cluster.move(P1, id(1));
    cluster.launch(id(5));
    Voters voters = cluster.at(1).engine(P1).replica.voters;
    network.filter(
        (from, to, subject, answer, payload) ->
            !subject.endsWith("p1-append") || !voters.ids().contains(id(5)));

    cluster.at(1).changeMembers(MemberChange.replace(id(2), cluster.address(id(5)))).join();
    sleepUninterruptibly(Duration.ofSeconds(10));

    assertThat(voters.ids()).contains(id(2), id(5));
    network.filter((from, to, subject, answer, payload) -> true);
    await(() -> !voters.ids().contains(id(2)));
  }

  @Test
  void shouldRefuseTheDirectoryOfAnotherCluster() throws IOException {
    start(3);
    commit(1, "other");
    cluster.agreed(P1);
    sleepUninterruptibly(Duration.ofSeconds(1));
    cluster.close();
    Path kept = Files.move(directory.resolve("r3"), directory.resolve("kept"));
    delete(directory.resolve("r1"));
    delete(directory.resolve("r2"));
    start(3);
    commit(1, "ours");
    sleepUninterruptibly(Duration.ofSeconds(1)); // a cluster is named at a leader's next heartbeat
    cluster.stop(id(3));
    delete(directory.resolve("r3"));
    Files.move(kept, directory.resolve("r3"));

    CompletableFuture<Void> joined = cluster.launch(id(3));
    sleepUninterruptibly(Duration.ofSeconds(5));

    assertThat(joined).isNotDone();
    assertThat(cluster.at(3).exclusionReason().orElseThrow()).contains("another cluster");
    commit(1, "still");
    cluster.stop(id(3));
    assertThat(cluster.agreed(P1)).containsExactly("ours", "still");
  }

  private void start(int size) {
    cluster = LocalCluster.inMemory(size, directory, network, 1).start();
  }

  private void add(int number) {
    AtomixCluster member = cluster.at(cluster.leader(PartitionId.SYSTEM));
    cluster.launch(id(number));
    member.changeMembers(MemberChange.add(cluster.address(id(number)))).join();
    await(
        () -> cluster.at(number).isOperational() && !cluster.at(number).membership().isChanging());
  }

  private void change(int at, MemberChange change) {
    cluster.at(at).changeMembers(change).join();
    await(
        () ->
            cluster.at(at).membership().isInProgressOrDone(change)
                && !cluster.at(at).membership().isChanging());
  }

  private void commit(int at, String update) {
    cluster.log(id(at), P1).propose(RecordingMachine.update(update)).join();
  }

  private void assertRefused(MemberChange change, String reason) {
    assertThatThrownBy(() -> cluster.at(1).changeMembers(change).join())
        .hasCauseInstanceOf(MemberChangeException.class)
        .hasMessageContaining(reason);
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofSeconds(30)).until(condition);
  }

  private static void delete(Path path) throws IOException {
    MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
  }
}
