package io.vantage.openflow;

import static io.vantage.openflow.FlowTest.rule;
import static io.vantage.openflow.fake.Scenario.BASE_RULES;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.datapath.simulated.SimulatedChannel;
import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import io.vantage.network.Egress;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.openflow.fake.Scenario;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups and meters, and the rules that use them. */
class GroupTest {
  private final Scenario scenario = new Scenario(3, 1);
  private final SimulatedSwitch sw = scenario.settledSwitch(1, 4);

  /** An echo request waits behind them, and silence ends the connection. */
  @Test
  void shouldGiveASlowSwitchFewGroupsAtATime() {
    sw.installSlowly(Duration.ofMillis(100));
    for (int id = 1; id <= 200; id++) {
      scenario.submit(new NetworkCommand.PutGroup(group(id, new Action.Output(3))));
    }
    scenario.pass(Duration.ofSeconds(25));

    SimulatedChannel master = (SimulatedChannel) scenario.replica(1).channel(sw.id()).orElseThrow();
    assertThat(master.mostOnTheWay()).isLessThan(50);
    assertThat(scenario.view(1).groups(sw.id())).allMatch(g -> g.state() == FlowState.ADDED);
  }

  /** A switch deletes rules along with their group. */
  @Test
  void shouldNotLoseARuleThatMovesToAnotherGroup() {
    sw.installSlowly(Duration.ofMillis(20));
    scenario.submit(new NetworkCommand.PutGroup(group(1, new Action.Output(3))));
    FlowRule.Builder rule = FlowRule.on(sw.id()).table(0).priority(9).owner("test");
    scenario.desire(sw, rule.actions(List.of(new Action.ToGroup(1))).build());
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));

    scenario.submit(new NetworkCommand.PutGroup(group(2, new Action.Output(3))));
    FlowRule moved = rule.actions(List.of(new Action.ToGroup(2))).build();
    scenario.desire(sw, moved);
    scenario.submit(new NetworkCommand.RemoveGroup(sw.id(), 1));

    for (int i = 0; i < 5_000; i++) {
      scenario.pass(Duration.ofNanos(100_000));
      assertThat(sw.flows()).containsKey(moved.key());
    }
    assertThat(sw.groups()).containsExactly(2);
  }

  @Test
  void shouldNotLoseARuleWhoseEgressGroupGoesBetweenTwoMasters() {
    Group egress = Egress.group(sw.id(), 3, "test");
    FlowKey entry = Egress.entry(sw.id());
    FlowRule rule = FlowRule.on(sw.id()).table(0).priority(9).output(3).build();
    scenario.desire(
        sw,
        rule,
        FlowRule.on(sw.id()).table(0).priority(entry.priority()).match(entry.match()).build());
    scenario.submit(new NetworkCommand.PutGroup(egress));
    scenario.pass(Duration.ofSeconds(1));
    assertThat(sw.flows().get(rule.key()).actions())
        .containsExactly(new Action.ToGroup(egress.id()));

    IntStream.rangeClosed(1, 3).forEach(replica -> sw.disconnect(scenario.replica(replica)));
    scenario.submit(new NetworkCommand.RemoveGroup(sw.id(), egress.id()));
    scenario.connectToAll(sw);

    for (int i = 0; i < 5_000; i++) {
      scenario.pass(Duration.ofNanos(100_000));
      assertThat(sw.flows()).containsKey(rule.key());
    }
    assertThat(sw.groups()).isEmpty();
    assertThat(sw.flows().get(rule.key()).actions()).isEqualTo(rule.actions());
  }

  @Test
  @Tag("slow")
  void shouldNotKeepRulesWaitingForGroupsThatTheSwitchHasNoRoomFor() {
    sw.limitGroups(0);
    sw.installSlowly(Duration.ofMillis(20));
    for (int id = 1; id <= 500; id++) {
      scenario.submit(new NetworkCommand.PutGroup(group(id, new Action.Output(3))));
    }
    scenario.pass(Duration.ofMinutes(8));

    for (int priority = 1; priority <= 10; priority++) {
      FlowRule rule = rule(sw, priority);
      scenario.desire(sw, rule);
      scenario.time().until(() -> sw.flows().containsKey(rule.key()), Duration.ofSeconds(1));
      scenario.pass(Duration.ofSeconds(3));
    }
  }

  @Test
  void shouldAddGroupsAndMetersBeforeTheRulesThatUseThem() {
    Group inner = group(2, new Action.Output(3));
    Group outer = group(1, new Action.ToGroup(2));
    FlowRule rule =
        FlowRule.on(sw.id()).table(0).priority(9).actions(new Action.ToGroup(1)).build();
    scenario.desire(sw, rule);
    scenario.until(() -> scenario.state(rule.key()).equals(Optional.of(FlowState.FAILED)));

    scenario.submit(new NetworkCommand.PutGroup(outer));
    scenario.submit(new NetworkCommand.PutGroup(inner));
    scenario.submit(
        new NetworkCommand.PutMeter(
            new Meter(sw.id(), 5, Meter.Unit.PACKETS_PER_SECOND, 10, 0, "test")));

    scenario.until(() -> scenario.state(rule.key()).equals(added()));
    assertThat(scenario.view(1).groups(sw.id())).allMatch(g -> g.state() == FlowState.ADDED);
    assertThat(scenario.view(1).meters(sw.id())).allMatch(m -> m.state() == FlowState.ADDED);
  }

  @Test
  void shouldNotReportARuleAsFailedThatComesWithItsGroup() {
    sw.installSlowly(Duration.ofMillis(5));
    FlowRule user =
        FlowRule.on(sw.id()).table(0).priority(9).actions(new Action.ToGroup(1)).build();
    Network network = scenario.network(1);
    network.submit(new NetworkCommand.PutGroup(group(1, new Action.Output(3))));
    network.submit(new NetworkCommand.AddFlows(sw.id(), List.of(user)));

    while (!scenario.state(user.key()).equals(added())) {
      scenario.pass(Duration.ofMillis(1));
      assertThat(scenario.state(user.key())).isNotEqualTo(Optional.of(FlowState.FAILED));
    }
  }

  @Test
  void shouldAddARuleWhoseGroupComesWhileItsRefusalIsBeingReported() {
    Network network = scenario.network(1);
    for (int id = 1; id <= 20; id++) {
      FlowRule user =
          FlowRule.on(sw.id()).table(0).priority(id).actions(new Action.ToGroup(id)).build();
      network.submit(new NetworkCommand.AddFlows(sw.id(), List.of(rule(sw, 100 + id))));
      scenario.pass(Duration.ofNanos(id % 5 * 500_000L));
      network.submit(new NetworkCommand.AddFlows(sw.id(), List.of(user)));
      scenario.pass(Duration.ofNanos(id / 5 * 500_000L));
      network.submit(new NetworkCommand.PutGroup(group(id, new Action.Output(3))));
      scenario.pass(Duration.ofSeconds(1));
    }

    assertThat(scenario.allFlowsAdded(sw, 40 + BASE_RULES)).isTrue();
  }

  @Test
  void shouldRepairAGroupThatWasDeletedWithItsRules() {
    scenario.submit(new NetworkCommand.PutGroup(group(1, new Action.Output(3))));
    FlowRule rule =
        FlowRule.on(sw.id()).table(0).priority(9).actions(new Action.ToGroup(1)).build();
    scenario.desire(sw, rule);
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));

    sw.deleteGroup(1);

    scenario.until(() -> sw.groups().contains(1) && sw.flows().containsKey(rule.key()));
    scenario.pass(Duration.ofSeconds(6));
    assertThat(scenario.state(rule.key())).isEqualTo(added());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 50})
  void shouldRepairARuleWhoseGroupWasDeletedDuringAComparison(int commitMillis) {
    scenario.submit(new NetworkCommand.PutGroup(group(1, new Action.Output(3))));
    FlowRule rule =
        FlowRule.on(sw.id()).table(0).priority(9).actions(new Action.ToGroup(1)).build();
    scenario.desire(sw, rule);
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));
    Object before = scenario.replica(1).rulesOn(sw.id()).orElseThrow();
    scenario
        .time()
        .until(
            () -> scenario.replica(1).rulesOn(sw.id()).orElseThrow() != before,
            Duration.ofSeconds(6));

    scenario.pass(Duration.ofMillis(4999)); // the groups are read, the rules not yet
    scenario.cluster().commitSlowly(Duration.ofMillis(commitMillis));
    sw.deleteGroup(1);
    scenario.pass(Duration.ofSeconds(20));

    assertThat(scenario.state(rule.key())).isEqualTo(added());
    assertThat(sw.flows()).containsKey(rule.key());
  }

  @Test
  void shouldWriteGroupsThatUseEachOtherAfterARestart() {
    scenario.submit(new NetworkCommand.PutGroup(group(4, new Action.Output(3))));
    for (int id = 3; id >= 1; id--) {
      scenario.submit(new NetworkCommand.PutGroup(group(id, new Action.ToGroup(id + 1))));
    }
    scenario.until(() -> sw.groups().size() == 4);

    sw.restart();

    assertThat(scenario.until(() -> sw.groups().size() == 4)).isLessThan(Duration.ofSeconds(1));
  }

  @Test
  void shouldRemoveAGroupThatIsNoLongerDesired() {
    scenario.submit(new NetworkCommand.PutGroup(group(1, new Action.Output(3))));
    scenario.until(() -> sw.groups().contains(1));

    scenario.submit(new NetworkCommand.RemoveGroup(sw.id(), 1));

    scenario.until(() -> scenario.view(1).groups(sw.id()).isEmpty());
    assertThat(sw.groups()).isEmpty();
  }

  @Test
  void shouldRemoveAGroupBeforeTheOneThatItUses() {
    scenario.submit(new NetworkCommand.PutGroup(group(2, new Action.Output(3))));
    scenario.submit(new NetworkCommand.PutGroup(group(1, new Action.ToGroup(2))));
    scenario.until(() -> sw.groups().size() == 2);

    for (int id = 1; id <= 2; id++) {
      var _ = scenario.network(1).submit(new NetworkCommand.RemoveGroup(sw.id(), id));
    }

    scenario.until(() -> scenario.view(1).groups(sw.id()).isEmpty());
    assertThat(sw.groups()).isEmpty();
  }

  @Test
  void shouldRemoveAGroupThatWasStillUsedWhenItsRemovalCame() {
    scenario.submit(new NetworkCommand.PutGroup(group(2, new Action.Output(3))));
    scenario.submit(new NetworkCommand.PutGroup(group(1, new Action.ToGroup(2))));
    scenario.until(() -> sw.groups().size() == 2);

    scenario.submit(new NetworkCommand.RemoveGroup(sw.id(), 2));
    scenario.pass(Duration.ofMillis(100));
    scenario.submit(new NetworkCommand.RemoveGroup(sw.id(), 1));
    scenario.pass(Duration.ofSeconds(6));

    assertThat(sw.groups()).isEmpty();
    assertThat(scenario.view(1).groups(sw.id())).isEmpty();
  }

  @Test
  void shouldAddAGroupOnceThereIsRoomForIt() {
    sw.limitGroups(1);
    scenario.submit(new NetworkCommand.PutGroup(group(1, new Action.Output(3))));
    scenario.submit(new NetworkCommand.PutGroup(group(2, new Action.Output(3))));
    scenario.pass(Duration.ofSeconds(10));
    assertThat(sw.groups()).containsExactly(1);

    scenario.submit(new NetworkCommand.RemoveGroup(sw.id(), 1));
    scenario.pass(Duration.ofSeconds(6));

    assertThat(sw.groups()).containsExactly(2);
    assertThat(scenario.view(1).groups(sw.id()).get(0).state()).isEqualTo(FlowState.ADDED);
  }

  private Group group(int id, Action action) {
    return new Group(
        sw.id(),
        id,
        Group.Type.INDIRECT,
        List.of(new Group.Bucket(0, PortNumbers.ANY, List.of(action))),
        "test");
  }

  private static Optional<FlowState> added() {
    return Optional.of(FlowState.ADDED);
  }
}
