package io.vantage.openflow.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.ConnectPoint;
import io.vantage.model.LinkMedium;
import io.vantage.network.NetworkEvent;
import io.vantage.openflow.fake.Scenario;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LinkDiscoveryTest {
  @Test
  void shouldNotTakeAPortForSharedWithoutEvidence() {
    Scenario scenario = new Scenario(1, 1);
    ConnectPoint port = scenario.settledSwitch(1, 2).at(1);
    LinkDiscovery discovery = scenario.replica(1).discovery;
    scenario.pass(Duration.ofSeconds(10));
    assertThat(discovery.medium(port)).isEqualTo(LinkMedium.UNKNOWN);

    IntStream.range(0, 3).forEach(probe -> discovery.heard(port, Probe.Kind.BDDP));

    assertThat(discovery.medium(port)).isEqualTo(LinkMedium.UNMANAGED_SWITCH);
  }

  @Test
  void shouldNotKnowAfterASnapshotHowLongAPortHasBeenUp() {
    Scenario scenario = new Scenario(2, 1);
    SimulatedSwitch sw = scenario.settledSwitch(1, 2);
    LinkDiscovery discovery = scenario.replica(2).discovery;
    scenario.pass(Duration.ofSeconds(2));
    assertThat(discovery.hasBeenUpLongEnough(sw.at(1))).isTrue();

    discovery.onEvent(new NetworkEvent.PartitionRestored(scenario.partitionOf(sw)));

    assertThat(discovery.hasBeenUpLongEnough(sw.at(1))).isFalse();
    scenario.pass(Duration.ofSeconds(2));
    assertThat(discovery.hasBeenUpLongEnough(sw.at(1))).isTrue();
  }
}
