package io.vantage.cluster.raft;

import static io.vantage.cluster.contract.TestCluster.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.MemberChange;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.contract.AddPartitionContract;
import io.vantage.simulator.junit.InVirtualTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Runs the contract with Atomix, and adds tests that look inside the engine. */
@InVirtualTime
class AddPartitionTest extends AddPartitionContract {

  AddPartitionTest() {
    super(LocalCluster::new);
  }

  @Test
  void shouldNotAddAPartitionAndChangeMembersAtOnce() {
    start(3);
    cluster.launch(id(4));
    MemberChange change = MemberChange.replace(id(3), cluster.address(id(4)));
    network.filter((from, to, subject, answer, payload) -> !subject.contains("p2"));
    CompletableFuture<Void> added = cluster.at(1).addPartition(P2);
    await(() -> cluster.ids().stream().allMatch(id -> cluster.at(id).partitions().containsKey(P2)));
    assertRefused(cluster.at(1).changeMembers(change), "partition p2 is being added");

    network.filter((from, to, subject, answer, payload) ->
        !subject.endsWith("p2-append") || !to.equals(id(4)));
    added.join();
    cluster.at(1).changeMembers(change).join();
    assertRefused(
        cluster.at(1).addPartition(P3), "another change is in progress (r4 joins and r3 leaves)");
    assertThat(cluster.at(1).membership().isChanging()).as("r4 lacks p2").isTrue();

    network.filter((from, to, subject, answer, payload) -> true);
    await(() -> !cluster.at(1).membership().isChanging());
    cluster.stop(id(3));
    cluster.at(4).addPartition(P3).join();
    for (PartitionId partition : List.of(P2, P3)) {
      assertThat(((AtomixCluster) cluster.at(4)).engine(partition).replica.voters.ids())
          .containsExactlyInAnyOrder(id(1), id(2), id(4));
    }
  }
}
