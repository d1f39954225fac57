package io.vantage.network.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.Fence;
import io.vantage.network.Fences;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.AddFlows;
import io.vantage.network.NetworkCommand.RemoveFlows;
import io.vantage.network.OutdatedDecisionException;
import io.vantage.network.StaleVersionException;
import io.vantage.network.StateKey;
import io.vantage.network.TestNetwork;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FencesTest {
  private static final PartitionId P1 = PartitionId.data(1);

  private final TestNetwork test = TestNetwork.withPartitions(1);
  private final Fences fences = new Fences(test.network());
  private final DatapathId dpid = test.connect(1, P1, 2);
  private final FlowRule denial = FlowRule.on(dpid).table(0).owner("firewall").build();
  private final NetworkCommand removal = new RemoveFlows(dpid, List.of(denial.key()));

  @BeforeEach
  void addADenial() {
    test.apply(new AddFlows(dpid, List.of(denial)));
  }

  @AfterEach
  void close() {
    test.close();
  }

  private Fence run() {
    return Fence.ofApp(test.view(), "firewall");
  }

  private Fence leaderOf(PartitionId partition) {
    return Fence.ofLeader(test.cluster().partition(partition));
  }

  private void assertRemovalIsRefused(Fence fence) {
    assertThatThrownBy(() -> test.network().change(() -> removal.fencedBy(List.of(fence))).join())
        .cause()
        .isInstanceOf(OutdatedDecisionException.class)
        .hasMessageStartingWith(fence.subject() + " has changed");
    assertThat(test.view().flow(denial.key()).orElseThrow().state())
        .isEqualTo(FlowState.PENDING_ADD);
  }

  @Test
  void shouldRefuseARemovalForAnEarlierRunEvenIfTheNewRunHasWrittenNothing() {
    Fence earlier = run();

    fences.raise(earlier.next(0)).join();

    assertRemovalIsRefused(earlier);
    test.apply(removal.fencedBy(List.of(run())));
    assertThat(test.view().flow(denial.key()).orElseThrow().state())
        .isEqualTo(FlowState.PENDING_REMOVE);
  }

  @Test
  void shouldLearnOfARunFromItsFirstChange() {
    Fence earlier = run();

    test.apply(new AddFlows(dpid, List.of(denial)).fencedBy(List.of(earlier.next(0))));

    assertRemovalIsRefused(earlier);
  }

  @Test
  void shouldNotBeginARunWithACommandThatFails() {
    Fence earlier = run();
    NetworkCommand start =
        new NetworkCommand.ReplaceConfiguration("app.firewall", "unknown", Optional.empty());

    assertThatThrownBy(() -> test.network().submit(start.fencedBy(List.of(earlier.next(0)))).join())
        .hasCauseInstanceOf(StaleVersionException.class);

    assertThat(run()).isEqualTo(earlier);
  }

  @Test
  void shouldRefuseTheDecisionOfAnEarlierTermOfTheSwitchsPartition() {
    Fence earlier = leaderOf(P1);

    test.cluster().elect(P1, 1);

    assertRemovalIsRefused(earlier);
  }

  @Test
  void shouldRefuseTheDecisionOfAFormerLeaderOfTheCluster() {
    Fence earlier = leaderOf(PartitionId.SYSTEM);

    test.cluster().elect(PartitionId.SYSTEM, 1);
    fences.raise(leaderOf(PartitionId.SYSTEM)).join();

    assertRemovalIsRefused(earlier);
  }

  @Test
  void shouldRefuseTheDecisionOfAReplicaThatKnowsThatItDoesNotLead() {
    test.cluster().depose(PartitionId.SYSTEM);

    assertRemovalIsRefused(leaderOf(PartitionId.SYSTEM));
  }

  @Test
  void shouldReturnTheValueOfAFencedCounter() {
    NetworkCommand add =
        new NetworkCommand.AddToCounter(P1, new StateKey("firewall", StateKey.COUNTERS, "n"), 3);

    assertThat(test.network().submit(add.fencedBy(List.of(run()))).join().value()).isEqualTo(3);
  }

  @Test
  void shouldKeepTheEpochsInSnapshots() throws IOException {
    fences.raise(run().next(42)).join();
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    test.view().stateMachine(P1).capture().writeTo(snapshot);

    LocalView copy = new LocalView(FakeCluster.partitionIds(1));
    copy.stateMachine(P1).restore(1, new ByteArrayInputStream(snapshot.toByteArray()));

    assertThat(copy.epoch(P1, run().subject())).isEqualTo(42);
  }
}
