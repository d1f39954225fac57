package io.vantage.openflow;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.openflow.fake.Scenario;
import io.vantage.southbound.Cookies;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A switch that comes from another cluster, or from this one before it lost its data. */
class LeftoversTest {
  private static final int HOST = 1;
  private static final int LINK = 2;

  private final Scenario scenario = new Scenario(2, 2);
  private final SimulatedSwitch sw = scenario.newSwitch(1, OpenFlowVersion.OF_1_3, 2);
  private final SimulatedSwitch next = scenario.newSwitch(2, OpenFlowVersion.OF_1_3, 2);
  private final FlowKey fromHost = leave(HOST, LINK);
  private final FlowKey fromNext = leave(LINK, HOST);

  private FlowKey leave(int in, int out) {
    FlowRule rule =
        FlowRule.on(sw.id()).table(0).priority(10).match(Field.IN_PORT.is(in)).output(out).build();
    sw.putForeign(Cookies.replicated(rule));
    return rule.key();
  }

  private Set<FlowKey> leftAfter(int seconds) {
    scenario.pass(Duration.ofSeconds(seconds).minusNanos(scenario.time().nanoTime()));
    Set<FlowKey> left = new HashSet<>(sw.flows().keySet());
    left.retainAll(List.of(fromHost, fromNext));
    return left;
  }

  @Test
  void shouldCarryTrafficUntilTheClusterCanAndGiveWayFromTheEntranceOn() {
    sw.wire(LINK, next, LINK);
    List.of(sw, next).forEach(scenario::connectToAll);

    assertThat(leftAfter(9)).containsExactlyInAnyOrder(fromHost, fromNext);
    assertThat(leftAfter(12)).containsExactly(fromNext);
    assertThat(leftAfter(19)).containsExactly(fromNext);
    assertThat(leftAfter(22)).isEmpty();
  }

  @Test
  void shouldCarryTrafficWhileAPartOfTheNetworkHasNoLeader() {
    scenario.connectToAll(sw);
    scenario.until(() -> scenario.masters(sw).size() == 1);
    PartitionId other =
        scenario.view(1).dataPartitions().stream()
            .filter(id -> !id.equals(scenario.partitionOf(sw)))
            .findFirst()
            .orElseThrow();
    scenario.cluster().depose(other);

    assertThat(leftAfter(60)).containsExactlyInAnyOrder(fromHost, fromNext);
    scenario.cluster().elect(other, 2);
    assertThat(leftAfter(90)).isEmpty();
  }

  @Test
  void shouldGiveWayToTheRulesOfTheClusterAtOnce() {
    FlowRule wanted =
        FlowRule.on(sw.id())
            .table(0)
            .priority(10)
            .match(Field.IN_PORT.is(HOST))
            .output(HOST)
            .build();
    scenario.connectToAll(sw);
    scenario.until(() -> scenario.masters(sw).size() == 1);

    scenario.desire(sw, wanted);

    scenario.until(() -> sw.flows().get(fromHost).actions().equals(wanted.actions()));
    assertThat(sw.flows()).containsKey(fromNext);
  }
}
