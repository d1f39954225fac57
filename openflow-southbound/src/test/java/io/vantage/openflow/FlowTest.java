package io.vantage.openflow;

import static io.vantage.openflow.fake.Scenario.BASE_RULES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.vantage.cluster.PartitionLog;
import io.vantage.model.Action;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.Stage;
import io.vantage.network.NetworkCommand;
import io.vantage.openflow.fake.Scenario;
import io.vantage.openflow.flow.BaseRules;
import io.vantage.openflow.simulated.SimulatedChannel;
import io.vantage.openflow.simulated.SimulatedSwitch;
import io.vantage.southbound.Cookies;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FlowTest {
  private final Scenario scenario = new Scenario(3, 1);
  private final SimulatedSwitch device = scenario.settledSwitch(1, 4);

  static FlowRule rule(SimulatedSwitch device, int priority) {
    return FlowRule.on(device.id()).priority(priority).output(2).owner("test").build();
  }

  private FlowRule timed(int priority) {
    return FlowRule.on(device.id()).priority(priority).output(2).idleTimeoutSeconds(60).build();
  }

  @Test
  void shouldProgramWhatIsCommittedWithATaggedCookie() {
    FlowRule rule = FlowRule.on(device.id()).priority(9).output(2).cookie(0xabc).build();

    scenario.desire(device, rule);
    scenario.until(() -> scenario.state(rule.key()).equals(Optional.of(FlowState.ADDED)));

    assertThat(device.flows().get(rule.key()).cookie()).isEqualTo(0x5641_0000_0000_0abcL);
  }

  /** Hardware often installs no more than 50 rules a second. */
  @Test
  void shouldGiveASlowSwitchNoMoreThanItInstallsInHalfASecond() {
    device.installSlowly(Duration.ofMillis(20));
    SimulatedChannel master =
        (SimulatedChannel) scenario.replica(1).channel(device.id()).orElseThrow();

    scenario.desire(
        device,
        IntStream.range(0, 1000).mapToObj(i -> rule(device, 1 + i)).toArray(FlowRule[]::new));
    scenario.pass(Duration.ofSeconds(10));
    int before = master.onTheWay();
    scenario.pass(Duration.ofSeconds(14));

    assertThat(before).isBetween(10, 30);
    assertThat(scenario.allFlowsAdded(device, 1000 + BASE_RULES)).isTrue();
  }

  /** The first rules of an access list must be there first. */
  @Test
  void shouldWriteRulesInTheOrderOfTheirCommits() {
    device.requests();
    List<FlowRule> rules = IntStream.range(0, 300).mapToObj(n -> rule(device, 999 - n)).toList();

    scenario.desire(device, rules.toArray(FlowRule[]::new));
    scenario.until(() -> scenario.allFlowsAdded(device, 300 + BASE_RULES));

    assertThat(device.requests())
        .filteredOn(request -> request.startsWith("ADD"))
        .isEqualTo(rules.stream().map(rule -> "ADD " + rule.priority()).toList());
  }

  @Test
  void shouldRemoveWhatIsNoLongerDesired() {
    FlowRule rule = rule(device, 9);
    scenario.desire(device, rule);
    scenario.until(() -> scenario.allFlowsAdded(device, 1 + BASE_RULES));

    scenario.undesire(device, rule);
    scenario.until(() -> scenario.state(rule.key()).isEmpty());

    assertThat(device.flows()).doesNotContainKey(rule.key());
  }

  @Test
  void shouldRepairDeletionsBehindOurBackAtOnce() {
    scenario.desire(device, rule(device, 7), rule(device, 8));
    scenario.until(() -> scenario.allFlowsAdded(device, 2 + BASE_RULES));

    device.deleteAllFlows();
    Duration took = scenario.until(() -> device.flows().size() == 2 + BASE_RULES);

    assertThat(took).isLessThan(Duration.ofMillis(100));
    assertThat(scenario.allFlowsAdded(device, 2 + BASE_RULES)).isTrue();
  }

  @Test
  void shouldRepairWhatNobodyToldOfWithinTheInterval() {
    FlowRule lost = rule(device, 7);
    FlowRule changed = rule(device, 8);
    scenario.desire(device, lost, changed);
    scenario.until(() -> scenario.allFlowsAdded(device, 2 + BASE_RULES));
    FlowRule other = FlowRule.on(device.id()).priority(8).output(3).build();
    device.loseFlow(lost.key());
    device.putForeign(Cookies.replicated(other));

    scenario.time().until(() -> device.flows().size() == 2 + BASE_RULES, Duration.ofSeconds(6));
    scenario.pass(Duration.ofMillis(10));

    assertThat(device.flows().get(changed.key()).actions())
        .extracting(action -> ((Action.Output) action).port())
        .containsExactly(2);
  }

  @Test
  void shouldRemoveRulesOfOursThatNobodyDesiresAndLeaveThoseOfOthers() {
    FlowRule ours = Cookies.replicated(rule(device, 70));
    FlowRule ephemeral = Cookies.ephemeral(rule(device, 71));
    FlowRule foreign = rule(device, 72);
    List.of(ours, ephemeral, foreign).forEach(device::putForeign);

    scenario.pass(Duration.ofSeconds(26));

    assertThat(device.flows()).doesNotContainKey(ours.key());
    assertThat(device.flows()).containsKeys(ephemeral.key(), foreign.key());
  }

  @Test
  void shouldNotRepairWhatWasProgrammedWhileStatisticsWereUnderWay() {
    SimulatedChannel master =
        (SimulatedChannel) scenario.replica(1).channel(device.id()).orElseThrow();
    master.delayStatistics(Duration.ofMillis(300));
    for (int round = 0; round < 200; round++) {
      FlowRule rule = rule(device, 1000 + round);
      scenario.desire(device, rule);
      scenario.pass(Duration.ofMillis(50));
      if (round % 2 == 1) {
        scenario.undesire(device, rule);
      }
    }
    scenario.pass(Duration.ofSeconds(6));

    List<String> requests = device.requests();
    for (int round = 0; round < 200; round++) {
      String text = "ADD " + (1000 + round);
      assertThat(requests).filteredOn(text::equals).hasSize(1);
    }
    assertThat(scenario.allFlowsAdded(device, 100 + BASE_RULES)).isTrue();
  }

  @Test
  void shouldReprogramASwitchThatWasRestarted() {
    scenario.desire(device, rule(device, 7), timed(8));
    scenario.until(() -> scenario.allFlowsAdded(device, 2 + BASE_RULES));

    device.restart();
    scenario.until(() -> scenario.masters(device).size() == 1);

    scenario.until(() -> device.flows().size() == 2 + BASE_RULES);
    assertThat(scenario.allFlowsAdded(device, 2 + BASE_RULES)).isTrue();
  }

  @Test
  void shouldReportOneShortLivedRuleAtOnceAndManyTogether() {
    scenario.desire(device, timed(8));
    assertThat(scenario.until(() -> scenario.state(timed(8).key()).equals(added())))
        .isLessThan(Duration.ofMillis(50));

    PartitionLog log = scenario.cluster().member(1).partition(scenario.partitionOf(device));
    long before = log.appliedIndex();
    for (int i = 0; i < 25; i++) {
      scenario.desire(device, timed(100 + i));
      scenario.pass(Duration.ofMillis(20));
    }
    scenario.until(() -> scenario.allFlowsAdded(device, 26 + BASE_RULES));
    assertThat(log.appliedIndex() - before).as("25 rules and their reports").isBetween(27L, 29L);
  }

  @Test
  void shouldForgetARuleThatExpired() {
    FlowRule rule = timed(8);
    scenario.desire(device, rule);
    scenario.until(() -> scenario.allFlowsAdded(device, 1 + BASE_RULES));

    scenario.pass(Duration.ofSeconds(rule.idleTimeoutSeconds()));
    device.expire(rule.key());
    scenario.until(() -> scenario.state(rule.key()).isEmpty());
    scenario.pass(Duration.ofSeconds(6));

    assertThat(device.flows()).doesNotContainKey(rule.key());
  }

  @Test
  void shouldKeepATimedRuleThatIsAskedForAgainJustAfterItExpired() {
    FlowRule rule = timed(8);
    scenario.desire(device, rule);
    scenario.until(() -> scenario.allFlowsAdded(device, 1 + BASE_RULES));

    scenario.pass(Duration.ofSeconds(rule.idleTimeoutSeconds()));
    var unused =
        scenario
            .cluster()
            .member(1)
            .network()
            .submit(new NetworkCommand.AddFlows(device.id(), List.of(rule)));
    device.expire(rule.key()); // reported after the request is committed
    scenario.pass(Duration.ofSeconds(1));

    assertThat(scenario.allFlowsAdded(device, 1 + BASE_RULES)).isTrue();
  }

  @Test
  void shouldForgetARuleThatExpiredUnseenDuringAHandOver() {
    FlowRule rule = timed(8);
    scenario.desire(device, rule, rule(device, 7));
    scenario.until(() -> scenario.allFlowsAdded(device, 2 + BASE_RULES));

    device.loseFlow(rule.key());
    scenario.cluster().elect(scenario.partitionOf(device), 2);
    scenario.until(() -> scenario.state(rule.key()).isEmpty());

    assertThat(scenario.state(rule(device, 7).key())).isEqualTo(added());
  }

  @Test
  void shouldCarryOnAfterAHandOverInTheMiddleOfProgramming() {
    FlowRule[] rules =
        IntStream.range(0, 3000).mapToObj(n -> rule(device, 1000 + n)).toArray(FlowRule[]::new);
    scenario.desire(device, rules);
    assertThat(device.flows().size()).as("still under way").isBetween(100, 2999 + BASE_RULES);

    scenario.cluster().elect(scenario.partitionOf(device), 3);

    scenario.until(() -> scenario.allFlowsAdded(device, 3000 + BASE_RULES));
    assertThat(device.flows().size()).isEqualTo(3000 + BASE_RULES);
  }

  @Test
  void shouldProgramTenThousandRulesWithinTheQueue() {
    SimulatedChannel master =
        (SimulatedChannel) scenario.replica(1).channel(device.id()).orElseThrow();
    scenario.desire(
        device,
        IntStream.range(0, 10_000).mapToObj(n -> rule(device, 1000 + n)).toArray(FlowRule[]::new));
    scenario.until(() -> scenario.allFlowsAdded(device, 10_000 + BASE_RULES));
    device.deleteAllFlows();
    scenario.until(() -> device.flows().size() == 10_000 + BASE_RULES);

    assertThat(master.mostOnTheWay()).isLessThanOrEqualTo(SimulatedChannel.QUEUE);
    scenario.pass(Duration.ofSeconds(6));
    assertThat(scenario.replica(1).rulesOn(device.id()).orElseThrow()).hasSize(10_000 + BASE_RULES);
  }

  @Test
  void shouldGiveEverySwitchItsBaseRules() {
    Action controller = new Action.Output(PortNumbers.CONTROLLER);
    assertThat(device.flows().values())
        .extracting(FlowRule::table, FlowRule::priority, FlowRule::actions, FlowRule::gotoTable)
        .containsExactlyInAnyOrder(
            tuple(0, 40000, List.of(controller), OptionalInt.empty()),
            tuple(0, 40000, List.of(controller), OptionalInt.empty()),
            tuple(0, 0, List.of(), OptionalInt.of(1)),
            tuple(1, 0, List.of(), OptionalInt.of(2)),
            tuple(2, 0, List.of(), OptionalInt.of(3)),
            tuple(3, 1, List.of(new Action.PopVlan()), OptionalInt.of(4)),
            tuple(3, 0, List.of(), OptionalInt.of(4)),
            tuple(4, 0, List.of(), OptionalInt.of(5)),
            tuple(5, 0, List.of(controller), OptionalInt.empty()));

    SimulatedSwitch old = scenario.newSwitch(2, OpenFlowVersion.OF_1_0, 1);
    scenario.connectToAll(old);
    scenario.until(() -> scenario.allFlowsAdded(old, 2));
    assertThat(old.flows().keySet()).extracting(FlowKey::priority).containsOnly(40000);
  }

  @Test
  void shouldKeepOneTableWhereThereAreNotEnoughForAllStages() {
    SimulatedSwitch small = scenario.newSwitch(2, OpenFlowVersion.OF_1_3, 1);
    small.limitTables(Stage.values().length - 1);
    scenario.connectToAll(small);
    scenario.until(() -> scenario.allFlowsAdded(small, 3));

    assertThat(small.flows().values())
        .allMatch(rule -> rule.table() == 0 && rule.gotoTable().isEmpty());
  }

  @Test
  void shouldReplaceTheTableMissOfAnOlderRelease() {
    FlowRule miss =
        FlowRule.on(device.id())
            .priority(0)
            .output(PortNumbers.CONTROLLER)
            .owner(BaseRules.OWNER)
            .build();
    scenario.desire(device, miss);
    scenario.until(() -> device.flows().get(miss.key()).gotoTable().isEmpty());
    FlowRule nobodys = Cookies.replicated(rule(device, 10));
    device.putForeign(nobodys);

    scenario.pass(Duration.ofSeconds(26));

    assertThat(device.flows()).hasSize(BASE_RULES).doesNotContainKey(nobodys.key());
    assertThat(device.flows().get(miss.key()).gotoTable()).hasValue(1);
    assertThat(scenario.allFlowsAdded(device, BASE_RULES)).isTrue();
  }

  @Test
  void shouldReadStatisticsOnTheMasterOnly() {
    scenario.pass(Duration.ofSeconds(6));

    var reading = scenario.replica(1).rulesOn(device.id()).orElseThrow();
    assertThat(reading).hasSize(BASE_RULES).allMatch(flow -> flow.packets() == 7);
    assertThat(scenario.replica(2).rulesOn(device.id())).isEmpty();
  }

  private static Optional<FlowState> added() {
    return Optional.of(FlowState.ADDED);
  }
}
