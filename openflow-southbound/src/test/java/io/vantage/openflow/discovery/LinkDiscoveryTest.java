package io.vantage.openflow.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.network.NetworkEvent;
import io.vantage.openflow.fake.Scenario;
import io.vantage.openflow.simulated.SimulatedSwitch;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LinkDiscoveryTest {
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
