package io.vantage.openflow;

import static io.vantage.openflow.fake.Scenario.BASE_RULES;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.rule.FlowRule;
import io.vantage.openflow.fake.Scenario;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchMessage.FlowMod;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class EphemeralRulesTest {
  private final Scenario scenario = new Scenario(2, 1);

  @ParameterizedTest
  @EnumSource(OpenFlowVersion.class)
  void shouldEndWithALeaderChange(OpenFlowVersion version) {
    SimulatedSwitch sw = settled(version);
    FlowRule old = Cookies.ephemeral(FlowTest.rule(sw, 71));
    FlowRule replicated = FlowTest.rule(sw, 72);
    FlowRule foreign = FlowTest.rule(sw, 73);
    install(sw, old);
    scenario.desire(sw, replicated);
    sw.putForeign(foreign);
    scenario.pass(Duration.ofSeconds(12));
    assertThat(sw.flows()).as("comparisons leave it").containsKey(old.key());

    changeLeader(sw);
    FlowRule young = Cookies.ephemeral(FlowTest.rule(sw, 74));
    install(sw, young);
    scenario.pass(Duration.ofMillis(100));

    assertThat(sw.flows()).doesNotContainKey(old.key());
    scenario.pass(Duration.ofSeconds(12));
    assertThat(sw.flows()).containsKeys(young.key(), replicated.key(), foreign.key());
  }

  @ParameterizedTest
  @EnumSource(OpenFlowVersion.class)
  void shouldEndWithAReconnection(OpenFlowVersion version) {
    SimulatedSwitch sw = settled(version);
    FlowRule old = Cookies.ephemeral(FlowTest.rule(sw, 71));
    install(sw, old);
    scenario.pass(Duration.ofMillis(100));
    assertThat(sw.flows()).containsKey(old.key());

    int master = scenario.masters(sw).get(0);
    sw.disconnect(scenario.replica(master));
    scenario.pass(Duration.ofMillis(100));
    sw.connect(scenario.replica(master));
    scenario.until(() -> scenario.masters(sw).equals(List.of(master)));
    scenario.pass(Duration.ofMillis(100));

    assertThat(sw.flows()).doesNotContainKey(old.key()).isNotEmpty();
  }

  private SimulatedSwitch settled(OpenFlowVersion version) {
    SimulatedSwitch sw = scenario.newSwitch(1, version, 4);
    scenario.connectToAll(sw);
    int base = version == OpenFlowVersion.OF_1_0 ? 3 : BASE_RULES;
    scenario.until(() -> scenario.masters(sw).size() == 1 && scenario.allFlowsAdded(sw, base));
    return sw;
  }

  private void changeLeader(SimulatedSwitch sw) {
    int next = 3 - scenario.masters(sw).get(0);
    scenario.cluster().elect(scenario.partitionOf(sw), next);
    scenario.until(() -> scenario.masters(sw).equals(List.of(next)));
  }

  /** As an app of the master does. */
  private void install(SimulatedSwitch sw, FlowRule rule) {
    int master = scenario.masters(sw).get(0);
    scenario
        .replica(master)
        .channel(sw.id())
        .orElseThrow()
        .send(new FlowMod(FlowMod.Command.ADD, rule, false));
  }
}
