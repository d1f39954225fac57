package io.vantage.cluster.contract;

import static com.google.common.util.concurrent.Uninterruptibles.sleepUninterruptibly;
import static io.vantage.cluster.contract.TestCluster.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.MemberChange;
import io.vantage.cluster.MemberChangeException;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.transport.InMemoryNetwork;
import io.vantage.simulator.Simulation;
import io.vantage.simulator.junit.InVirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
public abstract class MemberChangeContract extends Contract {
  protected static final PartitionId P1 = PartitionId.data(1);

  @TempDir protected Path directory;
  protected final InMemoryNetwork network = new InMemoryNetwork(1);
  protected TestCluster cluster;

  protected MemberChangeContract(Engine engine) {
    super(engine);
  }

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
        .hasMessageContaining("the newest log file in " + directory.resolve("r1/p1"));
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
  }

  /** A StatefulSet of Kubernetes does this when it shrinks and grows. */
  @Test
  void shouldGiveTheNameOfARemovedMemberToAnEmptyDiskOnly() throws IOException {
    start(3);
    for (int round = 0; round < 2; round++) {
      change(1, MemberChange.remove(id(3)));
      assertRefused(
          MemberChange.add(cluster.address(id(3))), "r3 has the data of a removed replica");
      cluster.stop(id(3));
      cluster.launch(id(3));
      assertRefused(
          MemberChange.add(cluster.address(id(3))), "r3 has the data of a removed replica");
      cluster.stop(id(3));
      delete(directory.resolve("r3"));
      add(3);
    }
    cluster.stop(id(3));
    cluster.launch(id(3)).join();
    cluster.stop(id(2));

    commit(3, "kept");

    assertThat(cluster.agreed(P1)).containsExactly("kept");
  }

  /** The old disk has not heard of its removal, and r2 does not know what the new r3 has stored. */
  @Test
  void shouldNotLetTheDiskOfARemovedMemberVoteForItsNamesake() throws IOException {
    start(3);
    cluster.stop(id(3));
    Files.move(directory.resolve("r3"), directory.resolve("old"));
    change(1, MemberChange.remove(id(3)));
    add(3);
    cluster.stop(id(2));
    commit(1, "kept");
    cluster.close();
    delete(directory.resolve("r3"));
    Files.move(directory.resolve("old"), directory.resolve("r3"));

    cluster.launch(id(2));
    cluster.launch(id(3));
    sleepUninterruptibly(Duration.ofSeconds(10));

    assertThat(cluster.log(id(2), P1).leadership().leader()).isEmpty();
    assertThat(cluster.at(3).exclusionReason().orElseThrow()).contains("r3 was removed");
    cluster.stop(id(3));
    cluster.launch(id(1)).join();
    assertThat(cluster.agreed(P1)).containsExactly("kept");
  }

  @Test
  void shouldNotReuseANameThatTheSettingsListAtAnotherAddress() {
    start(3);
    change(1, MemberChange.remove(id(3)));

    assertRefused(
        MemberChange.add(new Replica(id(3), "192.0.2.3", 5679)), "still lists the former r3");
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
  void shouldNotFormAClusterOfReplicasThatWaitToJoin() {
    start(1);
    cluster.stop(id(1));
    List<CompletableFuture<Void>> joined = List.of(cluster.launch(id(2)), cluster.launch(id(3)));

    sleepUninterruptibly(Duration.ofSeconds(10));

    assertThat(joined).noneMatch(CompletableFuture::isDone);
    assertThat(cluster.log(id(2), P1).leadership().term()).isZero();
    assertThat(cluster.at(2).exclusionReason().orElseThrow()).contains("not in the cluster yet");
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

  protected void start(int size) {
    cluster = inMemory(size, directory, network, 1).start();
  }

  protected void add(int number) {
    Cluster member = cluster.at(cluster.leader(PartitionId.SYSTEM));
    cluster.launch(id(number));
    member.changeMembers(MemberChange.add(cluster.address(id(number)))).join();
    await(
        () -> cluster.at(number).isOperational() && !cluster.at(number).membership().isChanging());
  }

  protected void change(int at, MemberChange change) {
    cluster.at(at).changeMembers(change).join();
    await(() ->
        cluster.at(at).membership().isInProgressOrDone(change)
            && !cluster.at(at).membership().isChanging());
  }

  protected void commit(int at, String update) {
    cluster.log(id(at), P1).propose(RecordingMachine.update(update)).join();
  }

  protected void assertRefused(MemberChange change, String reason) {
    assertThatThrownBy(() -> cluster.at(1).changeMembers(change).join())
        .hasCauseInstanceOf(MemberChangeException.class)
        .hasMessageContaining(reason);
  }

  protected static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofSeconds(30)).until(condition);
  }

  protected static void delete(Path path) throws IOException {
    MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
  }
}
