package io.vantage.openflow;

import static io.vantage.openflow.fake.Scenario.BASE_RULES;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.datapath.simulated.SimulatedChannel;
import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.IpPrefix;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Meter;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.Report;
import io.vantage.openflow.fake.Scenario;
import io.vantage.openflow.flow.FlowReconciler;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchError.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FlowRepairTest {
  private final Scenario scenario = new Scenario(2, 1);
  private final SimulatedSwitch sw = scenario.settledSwitch(1, 4);

  @Test
  void shouldRecogniseARuleThatTheSwitchShowsInCanonicalForm() {
    FlowRule rule =
        FlowRule.on(sw.id())
            .table(0)
            .priority(7)
            .match(
                MatchField.IPV4,
                Field.IP_DST.is(IpPrefix.parse("10.1.2.3/8")),
                Field.IP_SRC.is(IpPrefix.parse("0.0.0.0/0")))
            .output(2)
            .build();
    scenario.desire(sw, rule);
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));
    scenario.pass(Duration.ofSeconds(20));

    List<String> requests = sw.requests();
    assertThat(requests).filteredOn("ADD 7"::equals).hasSize(1);
    assertThat(requests).doesNotContain("DELETE 7");

    sw.deleteAllFlows();
    assertThat(scenario.until(() -> sw.ruleCount() == 1 + BASE_RULES))
        .isLessThan(Duration.ofMillis(100));
  }

  @Test
  void shouldRefillASwitchWithinASecondHoweverOftenItIsEmptied() {
    scenario.desire(sw, FlowTest.rule(sw, 7));
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));

    for (int i = 0; i < 10; i++) {
      sw.deleteAllFlows();
      assertThat(scenario.until(() -> sw.ruleCount() == 1 + BASE_RULES))
          .isLessThan(Duration.ofSeconds(1));
      scenario.pass(Duration.ofMillis(50));
    }

    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));
  }

  @Test
  void shouldKeepARuleForGoodThoughTheSwitchSaysThatItHasExpired() {
    FlowRule rule = FlowTest.rule(sw, 7);
    scenario.desire(sw, rule);
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));

    sw.expire(rule.key());
    scenario.pass(Duration.ofSeconds(1));

    assertThat(sw.flows()).containsKey(rule.key());
    assertThat(scenario.allFlowsAdded(sw, 1 + BASE_RULES)).isTrue();
  }

  @Test
  void shouldNotReadAllRulesOnALeadershipChangeButRepairThemWithinAnInterval() {
    FlowRule rule = FlowTest.rule(sw, 7);
    scenario.desire(sw, rule);
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));
    scenario.pass(FlowReconciler.INTERVAL);
    scenario.cluster().elect(scenario.partitionOf(sw), 2);
    scenario.until(() -> scenario.masters(sw).equals(List.of(2)));
    scenario.pass(Duration.ofMillis(100));

    assertThat(scenario.replica(2).rulesOn(sw.id())).isEmpty();
    sw.loseFlow(rule.key());
    assertThat(scenario.until(() -> sw.ruleCount() == 1 + BASE_RULES))
        .isLessThan(FlowReconciler.INTERVAL);
  }

  @Test
  void shouldNotReadAllRulesOnALeadershipChangeBecauseAnotherSwitchHasNoMaster() {
    Scenario two = new Scenario(2, 2);
    SimulatedSwitch unserved = two.settledSwitch(7, 2);
    SimulatedSwitch served = two.settledSwitch(8, 2);
    two.cluster().depose(two.partitionOf(unserved));
    two.pass(FlowReconciler.INTERVAL);

    two.cluster().elect(two.partitionOf(served), 2);
    two.until(() -> two.masters(served).equals(List.of(2)));
    two.pass(Duration.ofMillis(100));

    assertThat(two.replica(2).rulesOn(served.id())).isEmpty();
  }

  @Test
  void shouldReadSwitchesLessOftenIfTheyHaveVeryManyRules() {
    for (int i = 0; i < FlowReconciler.RULES_PER_INTERVAL; i++) {
      sw.putForeign(FlowRule.on(sw.id()).table(0).match(Field.IN_PORT.is(100 + i)).build());
    }
    scenario.pass(FlowReconciler.INTERVAL.multipliedBy(2));
    Southbound master = scenario.replica(scenario.masters(sw).get(0));
    int reads = 0;

    for (int i = 0; i < 4; i++) {
      Object before = master.rulesOn(sw.id()).orElseThrow();
      scenario.pass(FlowReconciler.INTERVAL);
      reads += master.rulesOn(sw.id()).orElseThrow() == before ? 0 : 1;
    }

    assertThat(reads).isEqualTo(2);
  }

  /** After a power cut, say. */
  @Test
  void shouldWriteTheRulesOfAnEmptySwitchAsSoonAsThereIsALeader() {
    scenario.desire(sw, FlowTest.rule(sw, 7));
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));
    scenario.cluster().depose(scenario.partitionOf(sw));
    sw.restart();
    scenario.pass(Duration.ofSeconds(10));

    scenario.cluster().elect(scenario.partitionOf(sw), 1);

    assertThat(scenario.until(() -> sw.ruleCount() == 1 + BASE_RULES))
        .isLessThan(Duration.ofMillis(100));
  }

  @Test
  void shouldGiveARestartedSwitchItsDenialsBeforeItsTableMissRules() {
    FlowRule denial = FlowRule.on(sw.id()).table(0).priority(8).build();
    scenario.desire(sw, denial);
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));
    List<Integer> priorities = new ArrayList<>();
    sw.adapt(rule -> {
      priorities.add(rule.priority());
      return rule;
    });

    sw.restart();
    scenario.until(() -> sw.ruleCount() == 1 + BASE_RULES);

    assertThat(priorities.subList(0, priorities.indexOf(0))).contains(denial.priority());
  }

  @Test
  void shouldWriteTimedRulesAgainAfterARestartThoughAnotherRuleWasWrittenMeanwhile() {
    Group group = new Group(sw.id(), 1, Group.Type.ALL, List.of(), "test");
    Meter meter = new Meter(sw.id(), 5, Meter.Unit.PACKETS_PER_SECOND, 10, 0, "test");
    FlowRule timed =
        FlowRule.on(sw.id()).table(0).priority(8).output(2).idleTimeoutSeconds(60).build();
    scenario.submit(new NetworkCommand.PutGroup(group));
    scenario.submit(new NetworkCommand.PutMeter(meter));
    scenario.desire(sw, timed);
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));

    sw.restart();
    scenario.desire(sw, FlowTest.rule(sw, 7));
    scenario.pass(Duration.ofSeconds(1));

    assertThat(sw.flows()).containsKey(timed.key());
    assertThat(scenario.allFlowsAdded(sw, 2 + BASE_RULES)).isTrue();
  }

  @Test
  void shouldWriteTimedRulesAgainAfterARestartThoughTheFirstComparisonFailed() {
    FlowRule timed =
        FlowRule.on(sw.id()).table(0).priority(8).output(2).idleTimeoutSeconds(60).build();
    scenario.desire(sw, timed);
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));

    sw.listNothing(true);
    sw.restart();
    scenario.pass(Duration.ofMillis(100));
    scenario.desire(sw, FlowTest.rule(sw, 7));
    scenario.pass(Duration.ofMillis(100));
    sw.listNothing(false);
    scenario.pass(Duration.ofSeconds(6));

    assertThat(sw.flows()).containsKey(timed.key());
    assertThat(scenario.allFlowsAdded(sw, 2 + BASE_RULES)).isTrue();
  }

  @Test
  void shouldLetASwitchRestThatIsSlowToListItsRules() {
    SimulatedChannel master = (SimulatedChannel) scenario.replica(1).channel(sw.id()).orElseThrow();
    master.delayStatistics(FlowReconciler.INTERVAL.plusSeconds(1));
    Set<Object> readings = Collections.newSetFromMap(new IdentityHashMap<>());
    for (int second = 0; second < 120; second++) {
      scenario.pass(Duration.ofSeconds(1));
      scenario.replica(1).rulesOn(sw.id()).ifPresent(readings::add);
    }

    assertThat(readings).hasSizeBetween(5, 10);
  }

  @Test
  void shouldCompareSoonAsMasterAgainThoughTheLastMastershipEndedDuringAComparison() {
    Duration interval = FlowReconciler.INTERVAL;
    SimulatedChannel master = (SimulatedChannel) scenario.replica(1).channel(sw.id()).orElseThrow();
    master.delayStatistics(interval);
    scenario.pass(interval.plusSeconds(1));
    scenario.cluster().elect(scenario.partitionOf(sw), 2);
    scenario.pass(Duration.ofMinutes(10));
    master.delayStatistics(Duration.ZERO);
    scenario.cluster().elect(scenario.partitionOf(sw), 1);
    scenario.until(() -> scenario.masters(sw).equals(List.of(1)));

    scenario.pass(interval.multipliedBy(3));

    assertThat(scenario.replica(1).rulesOn(sw.id())).isPresent();
  }

  @Test
  void shouldTryAHopelessRepairEverMoreRarely() {
    scenario.desire(sw, FlowTest.rule(sw, 7));
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));
    sw.requests();
    sw.display(rule ->
        rule.priority() == 7
            ? FlowRule.on(rule.dpid())
                .table(0)
                .priority(7)
                .cookie(rule.cookie())
                .actions(new Action.Output(99))
                .build()
            : rule);

    scenario.pass(Duration.ofMinutes(10)); // 120 comparisons

    assertThat(sw.requests().stream().filter("ADD 7"::equals).count()).isBetween(3L, 9L);
  }

  @Test
  void shouldRepairRulesThoughTheSwitchDoesNotListGroupsAndMeters() {
    FlowRule rule = FlowTest.rule(sw, 7);
    scenario.submit(
        new NetworkCommand.PutGroup(new Group(sw.id(), 1, Group.Type.ALL, List.of(), "test")));
    scenario.submit(
        new NetworkCommand.PutMeter(
            new Meter(sw.id(), 5, Meter.Unit.PACKETS_PER_SECOND, 10, 0, "test")));
    scenario.desire(sw, rule);
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));
    sw.listRulesOnly();

    sw.loseFlow(rule.key());
    scenario.pass(Duration.ofSeconds(6));

    assertThat(sw.flows()).containsKey(rule.key());
  }

  @Test
  void shouldNotTakeAwayARuleThatTheSwitchHasAdapted() {
    sw.adapt(rule ->
        rule.priority() == 7
            ? FlowRule.on(rule.dpid())
                .table(0)
                .priority(8)
                .cookie(rule.cookie())
                .actions(rule.actions())
                .build()
            : rule);
    scenario.desire(sw, FlowTest.rule(sw, 7));
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));

    for (int comparison = 0; comparison < 30; comparison++) {
      scenario.pass(FlowReconciler.INTERVAL);
      assertThat(sw.flows()).as("comparison %s", comparison).hasSize(1 + BASE_RULES);
    }
  }

  @Test
  void shouldReportARuleThatTheProtocolVersionCannotExpressAndAddTheRest() {
    SwitchError error = new SwitchError(-1, 0, "no such field in this version", Kind.OTHER);
    sw.refuse(rule -> Optional.of(error).filter(unsent -> rule.priority() == 8));

    scenario.desire(sw, FlowTest.rule(sw, 7), FlowTest.rule(sw, 8), FlowTest.rule(sw, 9));
    scenario.pass(Duration.ofMillis(100));

    assertThat(scenario.state(FlowTest.rule(sw, 7).key())).contains(FlowState.ADDED);
    assertThat(scenario.state(FlowTest.rule(sw, 9).key())).contains(FlowState.ADDED);
    var refused = scenario.view(1).flow(FlowTest.rule(sw, 8).key()).orElseThrow();
    assertThat(refused.state()).isEqualTo(FlowState.FAILED);
    assertThat(refused.reason()).isEqualTo("no such field in this version");
  }

  @Test
  void shouldNotBelieveAFormerMasterThatSaysLateThatARuleWasRefused() {
    FlowRule rule = FlowTest.rule(sw, 7);
    scenario.desire(sw, rule);
    scenario.until(() -> scenario.state(rule.key()).equals(Optional.of(FlowState.ADDED)));
    long revision = scenario.view(1).flow(rule.key()).orElseThrow().revision();

    scenario.submit(
        new NetworkCommand.ReportFlows(
            sw.id(),
            List.of(Report.failed(rule.key(), revision, FailureCause.REJECTED, "no such group"))));
    assertThat(scenario.state(rule.key())).contains(FlowState.FAILED);

    scenario.time().until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES), Duration.ofSeconds(6));
  }

  @Test
  void shouldReportAfterAnOutageOfTheCluster() {
    FlowRule rule = FlowTest.rule(sw, 7);
    scenario.desire(sw, rule);
    scenario.cluster().cutOff(1);
    scenario.pass(Duration.ofSeconds(8));
    assertThat(sw.flows()).containsKey(rule.key());
    assertThat(scenario.state(rule.key())).isEqualTo(Optional.of(FlowState.PENDING_ADD));

    scenario.cluster().heal(1);

    scenario.until(() -> scenario.state(rule.key()).equals(Optional.of(FlowState.ADDED)));
  }

  @Test
  void shouldDeleteARuleThatItWroteAgainBeforeItsExpiryWasCommitted() {
    FlowRule timed =
        FlowRule.on(sw.id()).table(0).priority(8).output(2).idleTimeoutSeconds(1).build();
    scenario.desire(sw, timed);
    scenario.cluster().cutOff(1);
    scenario.pass(Duration.ofSeconds(1));
    sw.expire(timed.key());
    scenario.pass(Duration.ofSeconds(3));

    scenario.cluster().commitSlowly(Duration.ofMillis(100));
    scenario.pass(Duration.ofMillis(10));
    scenario.cluster().heal(1);
    scenario.cluster().elect(scenario.partitionOf(sw), 1);
    scenario.until(() -> sw.flows().containsKey(timed.key()));
    scenario.until(() -> scenario.state(timed.key()).isEmpty());
    scenario.pass(Duration.ofMillis(100));

    assertThat(sw.flows()).doesNotContainKey(timed.key());
  }

  @Test
  void shouldSendTheNewestOfManyChangesToARule() {
    for (int port = 1; port <= 50; port++) {
      scenario.desire(sw, FlowRule.on(sw.id()).table(0).priority(7).output(port).build());
    }
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));

    assertThat(sw.flows().get(FlowTest.rule(sw, 7).key()).actions())
        .extracting(action -> ((Action.Output) action).port())
        .containsExactly(50);
  }

  @Test
  void shouldEndWithAnAdditionThatFollowedARemovalClosely() {
    FlowRule rule = FlowTest.rule(sw, 7);
    for (int round = 0; round < 20; round++) {
      scenario.desire(sw, rule);
      scenario.undesire(sw, rule);
    }
    scenario.desire(sw, rule);
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));
    scenario.pass(Duration.ofSeconds(6));

    assertThat(scenario.allFlowsAdded(sw, 1 + BASE_RULES)).isTrue();
  }
}
