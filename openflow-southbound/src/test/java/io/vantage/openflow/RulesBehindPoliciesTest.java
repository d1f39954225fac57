package io.vantage.openflow;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.layout.Stage;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.text.RuleText;
import io.vantage.model.text.TargetSwitch;
import io.vantage.network.ClosedSwitch;
import io.vantage.network.FactStore;
import io.vantage.network.UserTables;
import io.vantage.openflow.fake.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The rules of users in the first tables make way for the policies, and a new switch waits for
 * these.
 */
class RulesBehindPoliciesTest {
  private final Scenario scenario = new Scenario(3, 1);
  private final SimulatedSwitch sw = scenario.newSwitch(1, OpenFlowVersion.OF_1_3, 4);
  private final FlowRule denial = rule("acl", "priority=29000,ip,actions=drop");
  private final FlowRule forward = rule("cli", "in_port=1,actions=output:2");
  private final FlowRule drop = rule("cli", "priority=40000,udp,actions=drop");

  private FlowRule rule(String owner, String text) {
    return RuleText.parse(sw.id(), text, TargetSwitch.ANY).owner(owner).build();
  }

  private void connect() {
    sw.haveExtensions();
    scenario.connectToAll(sw);
    scenario.until(() -> scenario.allFlowsAdded(sw, Scenario.BASE_RULES));
  }

  private void desire(FlowRule... rules) {
    scenario.desire(sw, rules);
    scenario.until(() -> scenario.state(rules[0].key()).equals(Optional.of(FlowState.ADDED)));
  }

  private void assertMoved(FlowRule rule) {
    assertThat(sw.flows())
        .containsKey(UserTables.movedKey(rule.key()))
        .doesNotContainKey(rule.key());
  }

  @Test
  void shouldMoveARuleBeforeALaterPolicyIsConfirmedAndBackWhenItGoes() {
    connect();
    desire(forward);
    Map<FlowKey, FlowRule> withoutPolicy = Map.copyOf(sw.flows());

    desire(denial);
    assertMoved(forward);

    scenario.undesire(sw, denial);
    scenario.pass(Duration.ofSeconds(1));
    assertThat(sw.flows()).isEqualTo(withoutPolicy);
  }

  @Test
  void shouldNeverPutALaterRuleBeforeThePolicy() {
    connect();
    desire(denial);
    Map<FlowKey, FlowRule> withoutRule = Map.copyOf(sw.flows());
    sw.refuse(rule -> {
      assertThat(rule.key()).isNotEqualTo(forward.key());
      return Optional.empty();
    });

    desire(forward);
    scenario.pass(Duration.ofMinutes(1));
    assertMoved(forward);

    scenario.undesire(sw, forward);
    scenario.pass(Duration.ofSeconds(1));
    assertThat(sw.flows()).isEqualTo(withoutRule);
    assertThat(scenario.state(forward.key())).isEmpty();
  }

  @Test
  void shouldMoveARuleThatDropsAfterTheOnesThatItOverrides() {
    connect();
    desire(drop, forward);
    sw.installSlowly(Duration.ofMillis(5));

    scenario.desire(sw, denial);
    for (int i = 0; i < 500; i++) {
      scenario.pass(Duration.ofMillis(1));
      assertThat(sw.flows().containsKey(drop.key()) || !sw.flows().containsKey(forward.key()))
          .isTrue();
    }

    assertMoved(drop);
  }

  @Test
  void shouldMoveRulesIfThePolicyCameWhileTheSwitchHadNoMaster() {
    connect();
    desire(forward, drop.toBuilder().hardTimeoutSeconds(3000).build());
    IntStream.rangeClosed(1, 3).forEach(replica -> sw.disconnect(scenario.replica(replica)));
    scenario.desire(sw, denial);

    scenario.connectToAll(sw);
    scenario.pass(Duration.ofSeconds(1));

    assertMoved(forward);
    assertMoved(drop);
  }

  @Test
  void shouldRemoveARuleThatTheLastReleaseHasStoredInOneOfTheMovedTables() {
    connect();
    FlowRule old = forward.toBuilder().table(55).build();
    desire(old, denial, drop);

    scenario.undesire(sw, old);

    scenario.until(() -> scenario.state(old.key()).isEmpty());
    assertThat(sw.flows()).doesNotContainKey(old.key());
  }

  @Test
  void shouldRepairAndExpireAMovedRule() {
    connect();
    FlowRule brief = forward.toBuilder().idleTimeoutSeconds(30).build();
    desire(brief, denial);
    Map<FlowKey, FlowRule> complete = Map.copyOf(sw.flows());

    sw.deleteAllFlows();
    scenario.until(() -> sw.flows().equals(complete));
    scenario.pass(Duration.ofSeconds(30));
    sw.expire(UserTables.movedKey(brief.key()));

    scenario.until(() -> scenario.state(brief.key()).isEmpty());
  }

  @Test
  void shouldLetNoRuleForwardOnASwitchThatCannotEnforceADenial() {
    scenario.connectToAll(sw);
    scenario.until(() -> scenario.allFlowsAdded(sw, Scenario.BASE_RULES));
    FlowRule high = forward.toBuilder().priority(50_000).build();

    desire(ClosedSwitch.rule(sw.id(), 0, "acl", "needs another switch"), high);

    assertThat(sw.flows().get(high.key()).drops()).isTrue();
  }

  @Test
  void shouldCloseANewSwitchBeforeItGetsATableMissRule() {
    FactStore.nextChanges(scenario.view(1), "acl", List.of(new ClosedSwitch.Denials(Stage.ACCESS)))
        .forEach(scenario::submit);
    List<FlowRule> sent = new ArrayList<>();
    sw.refuse(rule -> {
      sent.add(rule);
      return Optional.empty();
    });

    scenario.connectToAll(sw);
    scenario.until(() -> scenario.allFlowsAdded(sw, Scenario.BASE_RULES + 1));

    assertThat(sent)
        .filteredOn(rule -> rule.match().equals(Match.ANY))
        .first()
        .matches(rule -> rule.table() == 0 && rule.drops());
  }
}
