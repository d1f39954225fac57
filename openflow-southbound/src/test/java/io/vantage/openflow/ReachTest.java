package io.vantage.openflow;

import static io.vantage.openflow.fake.Scenario.BASE_RULES;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.openflow.fake.Scenario;
import io.vantage.openflow.reach.SwitchLoans;
import io.vantage.openflow.simulated.SimulatedChannel;
import io.vantage.openflow.simulated.SimulatedSwitch;
import io.vantage.southbound.SwitchChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Switches that know one replica of three. */
class ReachTest {
  private final Scenario scenario = new Scenario(3, 3);

  private SimulatedSwitch switchThatKnows(int replica, OpenFlowVersion version) {
    SimulatedSwitch device = scenario.newSwitch(7, version, 2);
    device.connect(scenario.replica(replica));
    return device;
  }

  @Test
  void shouldJoinAPartitionThatIsLedByTheReplicaItKnows() {
    scenario.cluster().elect(PartitionId.data(3), 2);
    SimulatedSwitch device = switchThatKnows(2, OpenFlowVersion.OF_1_3);

    Duration took = scenario.until(() -> scenario.masters(device).equals(List.of(2)));

    assertThat(scenario.partitionOf(device)).isEqualTo(PartitionId.data(3));
    assertThat(took).as("the first ping waits").isLessThan(Duration.ofMillis(400));
  }

  @ParameterizedTest
  @EnumSource(OpenFlowVersion.class)
  void shouldBeServedThroughTheReplicaItKnowsWhoeverLeads(OpenFlowVersion version) {
    SimulatedSwitch device = switchThatKnows(2, version);

    Duration took = scenario.until(() -> scenario.masters(device).equals(List.of(1)));
    assertThat(took).isLessThan(Duration.ofMillis(500));
    scenario.cluster().elect(scenario.partitionOf(device), 3);
    took = scenario.until(() -> scenario.masters(device).equals(List.of(3)));
    assertThat(took).isLessThan(Duration.ofMillis(100));

    scenario.pass(Duration.ofSeconds(20));
    assertThat(scenario.replica(1).reach().lender(device.id())).contains(new ReplicaId("r2"));
    assertThat(scenario.masters(device)).containsExactly(3);
    assertThat(scenario.view(1).topology().devices().get(device.id()).connected()).isTrue();
  }

  @Test
  void shouldNotBeBorrowedForAWhileIfItMayBeInItsHandshakeWithTheLeader() {
    List<DatapathId> asked = new ArrayList<>();
    scenario
        .replica(1)
        .setLoans(
            new SwitchLoans() {
              @Override
              public boolean hasHandshakes() {
                return true;
              }

              @Override
              public CompletableFuture<Void> borrow(DatapathId device, ReplicaId lender) {
                asked.add(device);
                return new CompletableFuture<>();
              }
            });

    switchThatKnows(2, OpenFlowVersion.OF_1_3);

    assertThat(scenario.until(() -> !asked.isEmpty()))
        .isBetween(Duration.ofSeconds(4), Duration.ofSeconds(6));
  }

  @Test
  void shouldBeServedDirectlyOnceTheReplicaItKnowsLeads() {
    SimulatedSwitch device = switchThatKnows(2, OpenFlowVersion.OF_1_3);
    scenario.until(() -> scenario.masters(device).equals(List.of(1)));

    scenario.cluster().elect(scenario.partitionOf(device), 2);
    scenario.until(() -> scenario.masters(device).equals(List.of(2)));

    assertThat(scenario.replica(2).channel(device.id()).orElseThrow().isBorrowed()).isFalse();
    scenario.until(() -> scenario.replica(1).reach().lender(device.id()).isEmpty());
    scenario.until(() -> scenario.allFlowsAdded(device, BASE_RULES));
  }

  @Test
  void shouldGiveTheConnectionBackWhenTheNextLeaderHasOneOfItsOwn() {
    SimulatedSwitch device = switchThatKnows(2, OpenFlowVersion.OF_1_3);
    device.connect(scenario.replica(3));
    scenario.until(() -> scenario.masters(device).equals(List.of(1)));

    scenario.cluster().elect(scenario.partitionOf(device), 3);
    scenario.pass(Duration.ofSeconds(5));

    assertThat(scenario.masters(device)).containsExactly(3);
    assertThat(scenario.replica(1).channel(device.id())).isEmpty();
    assertThat(scenario.replica(2).channel(device.id())).isPresent();
  }

  @Test
  void shouldSoonBeServedByItsNewConnectionWhenTheOldOneIsDeadButNotClosed() {
    SimulatedSwitch device = scenario.newSwitch(7, OpenFlowVersion.OF_1_3, 2);
    SimulatedChannel old = device.connect(scenario.replica(1));
    scenario.until(() -> scenario.masters(device).equals(List.of(1)));
    scenario.pass(Duration.ofSeconds(1));

    old.beAway(Duration.ofDays(1));
    device.connect(scenario.replica(2));
    scenario.pass(Duration.ofSeconds(8));
    scenario.until(
        () ->
            scenario.replica(1).channel(device.id()).filter(SwitchChannel::isBorrowed).isPresent());
    scenario.until(() -> scenario.masters(device).equals(List.of(1)));

    assertThat(old.isOpen()).isFalse();
  }

  @Test
  void shouldMoveToAPartitionWhoseLeaderItKnowsOnceThatHasLasted() {
    SimulatedSwitch device = switchThatKnows(2, OpenFlowVersion.OF_1_3);
    scenario.until(() -> scenario.masters(device).equals(List.of(1)));

    scenario.cluster().elect(PartitionId.data(3), 2);
    scenario.pass(Duration.ofSeconds(9));
    assertThat(scenario.masters(device)).containsExactly(1);
    scenario.until(() -> scenario.masters(device).equals(List.of(2)));

    assertThat(scenario.partitionOf(device)).isEqualTo(PartitionId.data(3));
    assertThat(scenario.replica(2).channel(device.id()).orElseThrow().isBorrowed()).isFalse();
  }

  @Test
  void shouldRememberWhatADeadReplicaReached() {
    SimulatedSwitch device = switchThatKnows(2, OpenFlowVersion.OF_1_3);
    scenario.until(() -> scenario.masters(device).equals(List.of(1)));

    scenario.cluster().cutOff(2);
    scenario.pass(Duration.ofSeconds(10));
    device.disconnect(scenario.replica(1));
    scenario.pass(Duration.ofSeconds(10));

    assertThat(scenario.replica(1).reach().of(device.id())).containsExactly(new ReplicaId("r2"));
    assertThat(scenario.replica(1).reach().isSilent(new ReplicaId("r2"))).isTrue();
    assertThat(scenario.view(1).topology().devices().get(device.id()).connected()).isFalse();
  }
}
