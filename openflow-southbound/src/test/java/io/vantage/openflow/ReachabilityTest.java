package io.vantage.openflow;

import static io.vantage.openflow.fake.Scenario.BASE_RULES;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.datapath.simulated.SimulatedChannel;
import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.openflow.fake.Scenario;
import io.vantage.openflow.reachability.SwitchRelays;
import io.vantage.southbound.SwitchChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Switches that know one replica of three. */
class ReachabilityTest {
  private final Scenario scenario = new Scenario(3, 3);

  private SimulatedSwitch switchThatKnows(int replica, OpenFlowVersion version) {
    SimulatedSwitch sw = scenario.newSwitch(7, version, 2);
    sw.connect(scenario.replica(replica));
    return sw;
  }

  @Test
  void shouldJoinAPartitionThatIsLedByTheReplicaItKnows() {
    scenario.cluster().elect(PartitionId.data(3), 2);
    SimulatedSwitch sw = switchThatKnows(2, OpenFlowVersion.OF_1_3);

    Duration took = scenario.until(() -> scenario.masters(sw).equals(List.of(2)));

    assertThat(scenario.partitionOf(sw)).isEqualTo(PartitionId.data(3));
    assertThat(took).as("the first ping waits").isLessThan(Duration.ofMillis(400));
  }

  @ParameterizedTest
  @EnumSource(OpenFlowVersion.class)
  void shouldBeServedThroughTheReplicaItKnowsWhoeverLeads(OpenFlowVersion version) {
    SimulatedSwitch sw = switchThatKnows(2, version);

    Duration took = scenario.until(() -> scenario.masters(sw).equals(List.of(1)));
    assertThat(took).isLessThan(Duration.ofMillis(500));
    scenario.cluster().elect(scenario.partitionOf(sw), 3);
    took = scenario.until(() -> scenario.masters(sw).equals(List.of(3)));
    assertThat(took).isLessThan(Duration.ofMillis(100));

    scenario.pass(Duration.ofSeconds(20));
    assertThat(scenario.replica(1).reachability().relay(sw.id())).contains(new ReplicaId("r2"));
    assertThat(scenario.masters(sw)).containsExactly(3);
    assertThat(scenario.view(1).topology().switches().get(sw.id()).connected()).isTrue();
  }

  @Test
  void shouldNotBeRelayedForAWhileIfItMayBeInItsHandshakeWithTheLeader() {
    List<DatapathId> asked = new ArrayList<>();
    scenario
        .replica(1)
        .setRelays(
            new SwitchRelays() {
              @Override
              public boolean hasHandshakes() {
                return true;
              }

              @Override
              public CompletableFuture<Void> open(DatapathId dpid, ReplicaId relay) {
                asked.add(dpid);
                return new CompletableFuture<>();
              }
            });

    switchThatKnows(2, OpenFlowVersion.OF_1_3);

    assertThat(scenario.until(() -> !asked.isEmpty()))
        .isBetween(Duration.ofSeconds(4), Duration.ofSeconds(6));
  }

  @Test
  void shouldAskAnotherReplicaWhenARelayHasEnded() {
    List<ReplicaId> asked = new ArrayList<>();
    scenario
        .replica(1)
        .setRelays((dpid, relay) -> {
          asked.add(relay);
          return CompletableFuture.completedFuture(null);
        });

    switchThatKnows(2, OpenFlowVersion.OF_1_3).connect(scenario.replica(3));
    scenario.until(() -> asked.size() >= 4);

    assertThat(asked.get(3)).isNotEqualTo(asked.get(2));
  }

  @Test
  void shouldBeServedDirectlyOnceTheReplicaItKnowsLeads() {
    SimulatedSwitch sw = switchThatKnows(2, OpenFlowVersion.OF_1_3);
    scenario.until(() -> scenario.masters(sw).equals(List.of(1)));

    scenario.cluster().elect(scenario.partitionOf(sw), 2);
    scenario.until(() -> scenario.masters(sw).equals(List.of(2)));

    assertThat(scenario.replica(2).channel(sw.id()).orElseThrow().isRelayed()).isFalse();
    scenario.until(() -> scenario.replica(1).reachability().relay(sw.id()).isEmpty());
    scenario.until(() -> scenario.allFlowsAdded(sw, BASE_RULES));
  }

  @Test
  void shouldGiveTheConnectionBackWhenTheNextLeaderHasOneOfItsOwn() {
    SimulatedSwitch sw = switchThatKnows(2, OpenFlowVersion.OF_1_3);
    sw.connect(scenario.replica(3));
    scenario.until(() -> scenario.masters(sw).equals(List.of(1)));

    scenario.cluster().elect(scenario.partitionOf(sw), 3);
    scenario.pass(Duration.ofSeconds(5));

    assertThat(scenario.masters(sw)).containsExactly(3);
    assertThat(scenario.replica(1).channel(sw.id())).isEmpty();
    assertThat(scenario.replica(2).channel(sw.id())).isPresent();
  }

  @Test
  void shouldSoonBeServedByItsNewConnectionWhenTheOldOneIsDeadButNotClosed() {
    SimulatedSwitch sw = scenario.newSwitch(7, OpenFlowVersion.OF_1_3, 2);
    SimulatedChannel old = sw.connect(scenario.replica(1));
    scenario.until(() -> scenario.masters(sw).equals(List.of(1)));
    scenario.pass(Duration.ofSeconds(1));

    old.beAway(Duration.ofDays(1));
    sw.connect(scenario.replica(2));
    scenario.pass(Duration.ofSeconds(8));
    scenario.until(
        () -> scenario.replica(1).channel(sw.id()).filter(SwitchChannel::isRelayed).isPresent());
    scenario.until(() -> scenario.masters(sw).equals(List.of(1)));

    assertThat(old.isOpen()).isFalse();
  }

  @Test
  void shouldBeRelayedInAboutThreeSecondsWhenTheConnectionToItsMasterFallsSilent() {
    SimulatedSwitch sw = scenario.newSwitch(7, OpenFlowVersion.OF_1_3, 2);
    SimulatedChannel direct = sw.connect(scenario.replica(1));
    scenario.until(() -> scenario.masters(sw).equals(List.of(1)));
    sw.connect(scenario.replica(2));
    scenario.pass(Duration.ofSeconds(10));

    direct.beAway(Duration.ofDays(1));

    Duration took =
        scenario.until(() ->
            scenario.replica(1).channel(sw.id()).filter(SwitchChannel::isRelayed).isPresent());
    assertThat(took).isLessThan(Duration.ofMillis(3_500));
  }

  @Test
  void shouldMoveToAPartitionWhoseLeaderItKnowsOnceThatHasLasted() {
    SimulatedSwitch sw = switchThatKnows(2, OpenFlowVersion.OF_1_3);
    scenario.until(() -> scenario.masters(sw).equals(List.of(1)));

    scenario.cluster().elect(PartitionId.data(3), 2);
    scenario.pass(Duration.ofSeconds(9));
    assertThat(scenario.masters(sw)).containsExactly(1);
    scenario.until(() -> scenario.masters(sw).equals(List.of(2)));

    assertThat(scenario.partitionOf(sw)).isEqualTo(PartitionId.data(3));
    assertThat(scenario.replica(2).channel(sw.id()).orElseThrow().isRelayed()).isFalse();
  }

  @Test
  void shouldRememberWhatADeadReplicaReached() {
    SimulatedSwitch sw = switchThatKnows(2, OpenFlowVersion.OF_1_3);
    scenario.until(() -> scenario.masters(sw).equals(List.of(1)));

    scenario.cluster().cutOff(2);
    scenario.pass(Duration.ofSeconds(10));
    sw.disconnect(scenario.replica(1));
    scenario.pass(Duration.ofSeconds(10));

    assertThat(scenario.replica(1).reachability().of(sw.id())).containsExactly(new ReplicaId("r2"));
    assertThat(scenario.replica(1).reachability().isSilent(new ReplicaId("r2"))).isTrue();
    assertThat(scenario.view(1).topology().switches().get(sw.id()).connected()).isFalse();
  }
}
