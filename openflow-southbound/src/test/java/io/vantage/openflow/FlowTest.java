package io.vantage.openflow;

import static io.vantage.openflow.fake.Scenario.BASE_RULES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.vantage.datapath.simulated.SimulatedChannel;
import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.Stage;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.NetworkCommand;
import io.vantage.northbound.Step;
import io.vantage.openflow.fake.Scenario;
import io.vantage.openflow.flow.BaseRules;
import io.vantage.runtime.apps.Composer;
import io.vantage.runtime.composition.CompositionRules;
import io.vantage.southbound.Cookies;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FlowTest {
  private final Scenario scenario = new Scenario(3, 1);
  private final SimulatedSwitch sw = scenario.settledSwitch(1, 4);

  static FlowRule rule(SimulatedSwitch sw, int priority) {
    return FlowRule.on(sw.id()).table(0).priority(priority).output(2).owner("test").build();
  }

  private FlowRule timed(int priority) {
    return FlowRule.on(sw.id())
        .table(0)
        .priority(priority)
        .output(2)
        .idleTimeoutSeconds(60)
        .build();
  }

  @Test
  void shouldProgramWhatIsCommittedWithATaggedCookie() {
    FlowRule rule = FlowRule.on(sw.id()).table(0).priority(9).output(2).cookie(0xabc).build();

    scenario.desire(sw, rule);
    scenario.until(() -> scenario.state(rule.key()).equals(Optional.of(FlowState.ADDED)));

    assertThat(sw.flows().get(rule.key()).cookie()).isEqualTo(0x5641_0000_0000_0abcL);
  }

  @Test
  void shouldConfirmTheDenialOfAnAppOnlyOncePacketsGetToIt() {
    SimulatedSwitch ovs = scenario.newSwitch(2, OpenFlowVersion.OF_1_3, 4);
    ovs.haveExtensions();
    scenario.connectToAll(ovs);
    scenario.until(() -> scenario.allFlowsAdded(ovs, BASE_RULES));
    FlowRule denial =
        FlowRule.on(ovs.id()).table(AppStage.FIRST_OWN).priority(9).owner("guard").build();

    scenario.desire(ovs, denial);
    scenario.pass(Duration.ofSeconds(12));

    assertThat(ovs.flows()).containsKey(denial.key());
    assertThat(scenario.state(denial.key())).hasValue(FlowState.PENDING_ADD);

    List<Integer> tables = List.of(denial.table());
    CompositionRules composition =
        new CompositionRules(ovs.id(), tables, List.of(denial), List.of(), List.of());
    Map<FlowKey, FlowEntry> stored = new HashMap<>();
    Step<List<FlowRule>> step;
    do {
      step = composition.next(stored);
      step.value()
          .forEach(rule ->
              stored.put(
                  rule.key(), new FlowEntry(rule, FlowState.ADDED, FailureCause.NONE, "", 1)));
    } while (!step.waits().isEmpty());
    scenario.desire(
        ovs,
        step.value().stream()
            .map(rule -> rule.toBuilder().owner(Composer.OWNER).build())
            .toArray(FlowRule[]::new));
    scenario.pass(Duration.ofMillis(500));

    assertThat(scenario.state(denial.key())).hasValue(FlowState.ADDED);
  }

  /** Hardware often installs no more than 50 rules a second. */
  @Test
  void shouldGiveASlowSwitchNoMoreThanItInstallsInHalfASecond() {
    sw.installSlowly(Duration.ofMillis(20));
    SimulatedChannel master = (SimulatedChannel) scenario.replica(1).channel(sw.id()).orElseThrow();

    scenario.desire(
        sw, IntStream.range(0, 1000).mapToObj(i -> rule(sw, 1 + i)).toArray(FlowRule[]::new));
    scenario.pass(Duration.ofSeconds(10));
    int before = master.onTheWay();
    scenario.pass(Duration.ofSeconds(14));

    assertThat(before).isBetween(10, 30);
    assertThat(scenario.allFlowsAdded(sw, 1000 + BASE_RULES)).isTrue();
  }

  /** The first rules of an access list must be there first. */
  @Test
  void shouldWriteRulesInTheOrderOfTheirCommits() {
    sw.requests();
    List<FlowRule> rules = IntStream.range(0, 300).mapToObj(n -> rule(sw, 999 - n)).toList();

    scenario.desire(sw, rules.toArray(FlowRule[]::new));
    scenario.until(() -> scenario.allFlowsAdded(sw, 300 + BASE_RULES));

    assertThat(sw.requests())
        .filteredOn(request -> request.startsWith("ADD"))
        .isEqualTo(rules.stream().map(rule -> "ADD " + rule.priority()).toList());
  }

  @Test
  void shouldRemoveWhatIsNoLongerDesired() {
    FlowRule rule = rule(sw, 9);
    scenario.desire(sw, rule);
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));

    scenario.undesire(sw, rule);
    scenario.until(() -> scenario.state(rule.key()).isEmpty());

    assertThat(sw.flows()).doesNotContainKey(rule.key());
  }

  @Test
  void shouldRepairDeletionsBehindOurBackAtOnce() {
    scenario.desire(sw, rule(sw, 7), rule(sw, 8));
    scenario.until(() -> scenario.allFlowsAdded(sw, 2 + BASE_RULES));

    sw.deleteAllFlows();
    Duration took = scenario.until(() -> sw.ruleCount() == 2 + BASE_RULES);

    assertThat(took).isLessThan(Duration.ofMillis(100));
    assertThat(scenario.allFlowsAdded(sw, 2 + BASE_RULES)).isTrue();
  }

  @Test
  void shouldRepairWhatNobodyReportedWithinTheInterval() {
    FlowRule lost = rule(sw, 7);
    FlowRule changed = rule(sw, 8);
    scenario.desire(sw, lost, changed);
    scenario.until(() -> scenario.allFlowsAdded(sw, 2 + BASE_RULES));
    FlowRule other = FlowRule.on(sw.id()).table(0).priority(8).output(3).build();
    sw.loseFlow(lost.key());
    sw.putForeign(Cookies.replicated(other));

    scenario.time().until(() -> sw.ruleCount() == 2 + BASE_RULES, Duration.ofSeconds(6));
    scenario.pass(Duration.ofMillis(10));

    assertThat(sw.flows().get(changed.key()).actions())
        .extracting(action -> ((Action.Output) action).port())
        .containsExactly(2);
  }

  @Test
  void shouldRemoveRulesOfOursThatNobodyDesiresAndLeaveThoseOfOthers() {
    FlowRule ours = Cookies.replicated(rule(sw, 70));
    FlowRule ephemeral = Cookies.ephemeral(rule(sw, 71));
    FlowRule foreign = rule(sw, 72);
    List.of(ours, ephemeral, foreign).forEach(sw::putForeign);

    scenario.pass(Duration.ofSeconds(26));

    assertThat(sw.flows()).doesNotContainKey(ours.key());
    assertThat(sw.flows()).containsKeys(ephemeral.key(), foreign.key());
  }

  @Test
  void shouldNotRepairWhatWasProgrammedWhileStatisticsWereUnderWay() {
    SimulatedChannel master = (SimulatedChannel) scenario.replica(1).channel(sw.id()).orElseThrow();
    master.delayStatistics(Duration.ofMillis(300));
    for (int round = 0; round < 200; round++) {
      FlowRule rule = rule(sw, 1000 + round);
      scenario.desire(sw, rule);
      scenario.pass(Duration.ofMillis(50));
      if (round % 2 == 1) {
        scenario.undesire(sw, rule);
      }
    }
    scenario.pass(Duration.ofSeconds(6));

    List<String> requests = sw.requests();
    for (int round = 0; round < 200; round++) {
      String text = "ADD " + (1000 + round);
      assertThat(requests).filteredOn(text::equals).hasSize(1);
    }
    assertThat(scenario.allFlowsAdded(sw, 100 + BASE_RULES)).isTrue();
  }

  @Test
  void shouldReprogramASwitchThatWasRestarted() {
    scenario.desire(sw, rule(sw, 7), timed(8));
    scenario.until(() -> scenario.allFlowsAdded(sw, 2 + BASE_RULES));

    sw.restart();
    scenario.until(() -> scenario.masters(sw).size() == 1);

    scenario.until(() -> sw.ruleCount() == 2 + BASE_RULES);
    assertThat(scenario.allFlowsAdded(sw, 2 + BASE_RULES)).isTrue();
  }

  @Test
  void shouldLetOnlyTheReportsOfShortLivedRulesWaitForTheNextCommit() {
    scenario.pass(Duration.ofSeconds(4));
    int before = scenario.cluster().urgentUpdates();

    for (int i = 0; i < 25; i++) {
      scenario.desire(sw, timed(100 + i));
      scenario.pass(Duration.ofMillis(20));
    }
    scenario.until(() -> scenario.allFlowsAdded(sw, 25 + BASE_RULES));
    assertThat(scenario.cluster().urgentUpdates() - before)
        .as("25 rules and the first report")
        .isEqualTo(26);

    scenario.desire(sw, FlowRule.on(sw.id()).table(0).priority(8).output(2).build());
    scenario.until(() -> scenario.allFlowsAdded(sw, 26 + BASE_RULES));
    assertThat(scenario.cluster().urgentUpdates() - before).isEqualTo(28);
  }

  @Test
  void shouldForgetARuleThatExpired() {
    FlowRule rule = timed(8);
    scenario.desire(sw, rule);
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));

    scenario.pass(Duration.ofSeconds(rule.idleTimeoutSeconds()));
    sw.expire(rule.key());
    scenario.until(() -> scenario.state(rule.key()).isEmpty());
    scenario.pass(Duration.ofSeconds(6));

    assertThat(sw.flows()).doesNotContainKey(rule.key());
  }

  @Test
  void shouldKeepATimedRuleThatIsAskedForAgainJustAfterItExpired() {
    FlowRule rule = timed(8);
    scenario.desire(sw, rule);
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));

    scenario.pass(Duration.ofSeconds(rule.idleTimeoutSeconds()));
    var _ = scenario.network(1).submit(new NetworkCommand.AddFlows(sw.id(), List.of(rule)));
    sw.expire(rule.key()); // reported after the request is committed
    scenario.pass(Duration.ofSeconds(1));

    assertThat(scenario.allFlowsAdded(sw, 1 + BASE_RULES)).isTrue();
  }

  @Test
  void shouldForgetARuleThatExpiredUnseenDuringAHandOver() {
    FlowRule rule = timed(8);
    scenario.desire(sw, rule, rule(sw, 7));
    scenario.until(() -> scenario.allFlowsAdded(sw, 2 + BASE_RULES));

    sw.loseFlow(rule.key());
    scenario.cluster().elect(scenario.partitionOf(sw), 2);
    scenario.until(() -> scenario.state(rule.key()).isEmpty());

    assertThat(scenario.state(rule(sw, 7).key())).isEqualTo(added());
  }

  @Test
  void shouldCarryOnAfterAHandOverInTheMiddleOfProgramming() {
    FlowRule[] rules =
        IntStream.range(0, 3000).mapToObj(n -> rule(sw, 1000 + n)).toArray(FlowRule[]::new);
    scenario.desire(sw, rules);
    assertThat(sw.ruleCount()).as("still under way").isBetween(100, 2999 + BASE_RULES);

    scenario.cluster().elect(scenario.partitionOf(sw), 3);

    scenario.until(() -> scenario.allFlowsAdded(sw, 3000 + BASE_RULES));
    assertThat(sw.ruleCount()).isEqualTo(3000 + BASE_RULES);
  }

  @Test
  void shouldProgramTenThousandRulesWithinTheQueue() {
    SimulatedChannel master = (SimulatedChannel) scenario.replica(1).channel(sw.id()).orElseThrow();
    scenario.desire(
        sw, IntStream.range(0, 10_000).mapToObj(n -> rule(sw, 1000 + n)).toArray(FlowRule[]::new));
    scenario.until(() -> scenario.allFlowsAdded(sw, 10_000 + BASE_RULES));
    sw.deleteAllFlows();
    scenario.until(() -> sw.ruleCount() == 10_000 + BASE_RULES);

    assertThat(master.mostOnTheWay()).isLessThanOrEqualTo(SimulatedChannel.QUEUE);
    scenario.pass(Duration.ofSeconds(6));
    assertThat(scenario.replica(1).rulesOn(sw.id()).orElseThrow().items())
        .hasSize(10_000 + BASE_RULES);
  }

  @Test
  void shouldGiveEverySwitchItsBaseRules() {
    Action controller = new Action.Output(PortNumbers.CONTROLLER);
    assertThat(sw.flows().values())
        .extracting(FlowRule::table, FlowRule::priority, FlowRule::actions, FlowRule::gotoTable)
        .containsExactlyInAnyOrder(
            tuple(0, 40000, List.of(controller), OptionalInt.empty()),
            tuple(0, 40000, List.of(controller), OptionalInt.empty()),
            tuple(0, 40000, List.of(controller), OptionalInt.empty()),
            tuple(0, 0, List.of(), OptionalInt.of(1)),
            tuple(1, 0, List.of(), OptionalInt.of(2)),
            tuple(2, 0, List.of(), OptionalInt.of(3)),
            tuple(3, 1, List.of(new Action.PopVlan()), OptionalInt.of(4)),
            tuple(3, 0, List.of(), OptionalInt.of(4)),
            tuple(4, 0, List.of(), OptionalInt.of(5)),
            tuple(5, 0, List.of(), OptionalInt.of(6)),
            tuple(6, 0, List.of(), OptionalInt.of(7)),
            tuple(7, 0, List.of(controller), OptionalInt.empty()));

    SimulatedSwitch old = scenario.newSwitch(2, OpenFlowVersion.OF_1_0, 1);
    scenario.connectToAll(old);
    scenario.until(() -> scenario.allFlowsAdded(old, 3));
    assertThat(old.flows().keySet()).extracting(FlowKey::priority).containsOnly(40000);
  }

  @Test
  void shouldKeepOneTableWhereThereAreNotEnoughForAllStages() {
    SimulatedSwitch small = scenario.newSwitch(2, OpenFlowVersion.OF_1_3, 1);
    small.limitTables(Stage.FORWARDING.ordinal());
    scenario.connectToAll(small);
    scenario.until(() -> scenario.allFlowsAdded(small, 4));

    assertThat(small.flows().values())
        .allMatch(rule -> rule.table() == 0 && rule.gotoTable().isEmpty());
  }

  @Test
  void shouldKeepTheTableMissRuleOfAUser() {
    FlowRule drop = FlowRule.on(sw.id()).table(0).priority(0).owner("rest").build();

    scenario.desire(sw, drop);
    scenario.pass(Duration.ofSeconds(30));

    assertThat(sw.flows().get(drop.key()).gotoTable()).isEmpty();
  }

  @Test
  void shouldReplaceTheTableMissOfAnOlderRelease() {
    FlowRule miss =
        FlowRule.on(sw.id())
            .table(0)
            .priority(0)
            .output(PortNumbers.CONTROLLER)
            .owner(BaseRules.OWNER)
            .build();
    scenario.desire(sw, miss);
    scenario.until(() -> sw.flows().get(miss.key()).gotoTable().isEmpty());
    FlowRule nobodys = Cookies.replicated(rule(sw, 10));
    sw.putForeign(nobodys);

    scenario.pass(Duration.ofSeconds(26));

    assertThat(sw.flows()).hasSize(BASE_RULES).doesNotContainKey(nobodys.key());
    assertThat(sw.flows().get(miss.key()).gotoTable()).hasValue(1);
    assertThat(scenario.allFlowsAdded(sw, BASE_RULES)).isTrue();
  }

  @Test
  void shouldReadStatisticsOnTheMasterOnly() {
    scenario.pass(Duration.ofSeconds(6));

    var reading = scenario.replica(1).rulesOn(sw.id()).orElseThrow().items();
    assertThat(reading).hasSize(BASE_RULES).allMatch(flow -> flow.packets() == 7);
    assertThat(scenario.replica(2).rulesOn(sw.id())).isEmpty();
  }

  private static Optional<FlowState> added() {
    return Optional.of(FlowState.ADDED);
  }
}
