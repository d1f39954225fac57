package io.vantage.openflow;

import static io.vantage.openflow.fake.Scenario.BASE_RULES;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.datapath.simulated.SimulatedChannel;
import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.OpenFlowVersion;
import io.vantage.openflow.fake.Scenario;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Two switches with one datapath ID at different replicas. */
class DuplicateDpidTest {
  private final Scenario scenario = new Scenario(3, 1);
  private final SimulatedSwitch first = scenario.newSwitch(1, OpenFlowVersion.OF_1_3, 4);

  private SimulatedChannel duplicateAtSecondReplica(int ports) {
    first.connect(scenario.replica(1)).comeFrom("10.0.0.1:1000");
    scenario.until(() -> scenario.allFlowsAdded(first, BASE_RULES));
    SimulatedChannel duplicate =
        new SimulatedSwitch(scenario.time(), 1, OpenFlowVersion.OF_1_3, ports)
            .connect(scenario.replica(2));
    duplicate.comeFrom("10.0.0.1:2000");
    scenario.pass(Duration.ofSeconds(12));
    return duplicate;
  }

  private List<String> alarms() {
    return IntStream.rangeClosed(1, 3)
        .mapToObj(replica -> scenario.replica(replica).duplicates.alarm(first.id()))
        .flatMap(Optional::stream)
        .toList();
  }

  private void requireAlarmEverywhere() {
    assertThat(alarms())
        .hasSize(3)
        .allMatch(text -> text.matches(".*:1000 is controlled.*:2000.*"));
    assertThat(scenario.masters(first)).containsExactly(1);
  }

  @Test
  void shouldRefuseTheSecondAndNameBothAtEveryReplica() {
    SimulatedChannel duplicate = duplicateAtSecondReplica(6);

    assertThat(duplicate.isOpen()).isFalse();
    requireAlarmEverywhere();
  }

  @Test
  void shouldWarnOfOneThatDiffersOnlyInItsRulesForAsLongAsItStays() {
    SimulatedChannel duplicate = duplicateAtSecondReplica(4);
    scenario.pass(Duration.ofSeconds(30));
    assertThat(duplicate.isOpen()).isTrue();
    requireAlarmEverywhere();

    duplicate.close("switched off");
    scenario.pass(Duration.ofSeconds(20));

    assertThat(alarms()).isEmpty();
  }

  @Test
  void shouldNotSuspectOneSwitchWithSeveralAddresses() {
    for (int replica = 1; replica <= 3; replica++) {
      first.connect(scenario.replica(replica)).comeFrom("10.0." + replica + ".1:1000");
    }

    scenario.pass(Duration.ofSeconds(12));

    assertThat(alarms()).isEmpty();
    assertThat(first.roles()).hasSize(3);
  }
}
