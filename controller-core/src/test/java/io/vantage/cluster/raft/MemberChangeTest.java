package io.vantage.cluster.raft;

import static com.google.common.util.concurrent.Uninterruptibles.sleepUninterruptibly;
import static io.vantage.cluster.contract.TestCluster.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.cluster.MemberChange;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.contract.MemberChangeContract;
import io.vantage.cluster.raft.atomix.ForgedExchange;
import io.vantage.cluster.raft.atomix.Voters;
import io.vantage.simulator.Disk;
import io.vantage.simulator.Simulation;
import io.vantage.simulator.junit.InVirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the contract with Atomix, and adds tests that look inside the engine. */
@InVirtualTime
class MemberChangeTest extends MemberChangeContract {

  MemberChangeTest() {
    super(LocalCluster::new);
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
      Files.deleteIfExists(directory.resolve("r1/partitions")); // the second attempt lacks this too
    }

    Files.move(directory.resolve("aside"), partition);
    cluster.launch(id(1)).join();
    assertThat(cluster.agreed(P1)).containsExactly("kept");
  }

  @Test
  void shouldNotJoinWithTheDataOfAnotherReplica() throws IOException {
    start(2);
    cluster.stop(id(2));
    Files.move(directory.resolve("r2"), directory.resolve("r3"));

    assertThatThrownBy(() -> cluster.launch(id(3)))
        .hasMessageContaining("holds the data of another replica. Give r3 an empty data directory");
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
  void shouldNotBeginACancelledAdditionAgainWhenItsRequestIsRepeated() {
    start(3);
    cluster.move(PartitionId.SYSTEM, id(1));
    cluster.launch(id(4));
    network.filter((from, to, subject, isResponse, payload) ->
        !(to.equals(id(4)) && subject.endsWith("p1-append"))
            && !(isResponse && subject.endsWith("change-members")));
    var request = cluster.at(2).changeMembers(MemberChange.add(cluster.address(id(4))));
    while (!cluster.at(1).ids().contains(id(4))) {
      assertThat(request).isNotDone();
      sleepUninterruptibly(Duration.ofMillis(10));
    }

    cluster.at(1).changeMembers(MemberChange.NONE).join();
    request.exceptionally(refused -> null).join();

    assertThat(cluster.at(1).ids()).containsExactly(id(1), id(2), id(3));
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

    assertThat(((AtomixCluster) cluster.at(1)).engine(P1).replica.mayLead()).isFalse();
    joined.join();
    assertThat(cluster.agreed(P1)).containsExactly("kept");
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
    ForgedExchange.send(cluster.address(id(3)), ((AtomixCluster) cluster.at(1)).messaging);
    assertThat(cluster.at(1).membership().ids()).containsExactly(id(1), id(2));
    assertThat(cluster.log(id(1), P1).leadership().term()).isEqualTo(term);
  }

  @Test
  void shouldSendNothingAfterItHasLearnedOfItsRemoval() {
    start(3);
    change(1, MemberChange.remove(id(3)));
    sleepUninterruptibly(Duration.ofSeconds(5));
    List<ReplicaId> senders = new CopyOnWriteArrayList<>();

    network.filter((from, to, subject, answer, payload) -> senders.add(from));
    sleepUninterruptibly(Duration.ofSeconds(5));

    assertThat(senders).containsOnly(id(1), id(2));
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
    Voters voters = ((AtomixCluster) cluster.at(1)).engine(P1).replica.voters;
    network.filter((from, to, subject, answer, payload) ->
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
}
