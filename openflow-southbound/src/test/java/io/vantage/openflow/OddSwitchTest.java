package io.vantage.openflow;

import static io.vantage.openflow.FlowTest.rule;
import static io.vantage.openflow.fake.Scenario.BASE_RULES;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.datapath.simulated.SimulatedChannel;
import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.counters.FlowRemoved.Reason;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.network.NetworkCommand;
import io.vantage.openflow.fake.Scenario;
import io.vantage.southbound.Cookies;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Switches that are slow, do not keep what they confirm, or leave requests unanswered. */
class OddSwitchTest {
  private final Scenario scenario = new Scenario(2, 1);
  private final SimulatedSwitch sw = scenario.settledSwitch(1, 4);
  private final FlowRule rule = rule(sw, 7);

  private FlowRule[] many(int count) {
    return IntStream.range(0, count).mapToObj(n -> rule(sw, 100 + n)).toArray(FlowRule[]::new);
  }

  private void install(FlowRule one) {
    scenario.desire(sw, one);
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));
    sw.requests();
  }

  /** Runs a task every 50 ms. */
  private void forMinutes(int minutes, Runnable task) {
    for (int step = 0; step < minutes * 1200; step++) {
      task.run();
      scenario.pass(Duration.ofMillis(50));
    }
  }

  private void untilAdded(int rules, Duration timeout) {
    scenario.time().until(() -> scenario.allFlowsAdded(sw, rules + BASE_RULES), timeout);
  }

  @Test
  void shouldNotKeepAFewRulesWaitingBehindAThousandOfAnotherOwner() {
    sw.installSlowly(Duration.ofMillis(20));
    scenario.desire(sw, many(1000));
    scenario.pass(Duration.ofSeconds(2));

    scenario.desire(sw, rule.toBuilder().owner("app").build(), rule(sw, 8));

    assertThat(scenario.until(() -> sw.flows().containsKey(rule.key())))
        .isLessThan(Duration.ofSeconds(1));
    scenario.pass(Duration.ofSeconds(2));
    assertThat(sw.flows()).as("one owner's order").doesNotContainKey(rule(sw, 8).key());
  }

  @Test
  void shouldNotFloodASwitchThatWasFastBefore() {
    FlowRule[] rules = many(1000);
    scenario.desire(sw, Arrays.copyOf(rules, 500));
    untilAdded(500, Duration.ofSeconds(5));
    scenario.pass(Duration.ofSeconds(2));
    sw.installSlowly(Duration.ofMillis(20));

    scenario.desire(sw, rules);
    scenario.pass(Duration.ofMillis(100));

    assertThat(master().onTheWay()).isBetween(1, 32);
  }

  private SimulatedChannel master() {
    return (SimulatedChannel) scenario.replica(1).channel(sw.id()).orElseThrow();
  }

  @Test
  void shouldNotWritePendingRulesThatTheSwitchHasAlready() {
    sw.installSlowly(Duration.ofMillis(20));
    Stream.of(many(1000)).map(Cookies::replicated).forEach(sw::putForeign);

    scenario.desire(sw, many(1000));
    scenario.pass(Duration.ofSeconds(8));

    assertThat(scenario.allFlowsAdded(sw, 1000 + BASE_RULES)).isTrue();
  }

  @Test
  void shouldServeASwitchThatIgnoresBarriers() {
    master().ignoreBarriers();
    sw.requests();

    scenario.desire(sw, many(500));
    scenario.pass(Duration.ofSeconds(8));

    assertThat(scenario.allFlowsAdded(sw, 500 + BASE_RULES)).isTrue();
    assertThat(sw.requests()).filteredOn(each -> each.startsWith("ADD")).hasSize(500);
  }

  @Test
  void shouldServeASwitchThatIgnoresRoleRequests() {
    SimulatedSwitch other = scenario.newSwitch(2, OpenFlowVersion.OF_1_3, 2);
    other.connect(scenario.replica(1)).failRoles(new TimeoutException());

    scenario.until(() -> scenario.allFlowsAdded(other, BASE_RULES));
  }

  @ParameterizedTest
  @CsvSource({
    "60, 0, HARD_TIMEOUT, 100",
    "0, 60, IDLE_TIMEOUT, 100",
    "60, 0, IDLE_TIMEOUT, 30",
    "10, 60, HARD_TIMEOUT, 30"
  })
  void shouldKeepARuleWhoseTimeoutCannotHavePassed(int idle, int hard, Reason said, int seconds) {
    install(rule.toBuilder().idleTimeoutSeconds(idle).hardTimeoutSeconds(hard).build());
    scenario.pass(Duration.ofSeconds(seconds));

    sw.remove(rule.key(), said);
    scenario.pass(Duration.ofSeconds(1));

    assertThat(scenario.allFlowsAdded(sw, 1 + BASE_RULES)).isTrue();
  }

  @Test
  void shouldRestoreARuleThatVanishesBeforeItsTimeout() {
    install(rule.toBuilder().hardTimeoutSeconds(600).build());
    scenario.pass(Duration.ofSeconds(10));

    sw.loseFlow(rule.key());
    scenario.pass(Duration.ofSeconds(6));

    assertThat(scenario.allFlowsAdded(sw, 1 + BASE_RULES)).isTrue();
  }

  @ParameterizedTest
  @EnumSource(Reason.class)
  void shouldRarelyWriteARuleThatIsThrownOutAndSayWhy(Reason said) {
    install(rule);

    forMinutes(2, () -> sw.remove(rule.key(), said));

    requireBackOffThenRestored();
  }

  @Test
  void shouldRarelyWriteARuleThatIsConfirmedButNotInstalledAndSayWhy() {
    install(rule);

    sw.display(any -> any.priority() == 7 ? rule(sw, 9) : any);
    scenario.pass(Duration.ofMinutes(2));
    sw.display(any -> any);

    requireBackOffThenRestored();
  }

  private void requireBackOffThenRestored() {
    assertThat(sw.requests()).filteredOn("ADD 7"::equals).hasSizeBetween(3, 6);
    FlowEntry entry = scenario.view(2).flow(rule.key()).orElseThrow();
    assertThat(entry.state()).isEqualTo(FlowState.FAILED);
    assertThat(entry.reason()).startsWith("the switch does not keep it");
    untilAdded(1, Duration.ofMinutes(6));
  }

  @Test
  void shouldRarelyWriteAGroupThatIsThrownOutAndSayWhy() {
    Group group = new Group(sw.id(), 1, Group.Type.ALL, List.of(), "test");
    scenario.submit(new NetworkCommand.PutGroup(group));
    install(rule.toBuilder().actions(new Action.ToGroup(1)).build());

    forMinutes(2, () -> sw.deleteGroup(1));

    assertThat(sw.requests()).filteredOn("group ADD 1"::equals).hasSizeBetween(3, 6);
    assertThat(scenario.view(2).groups(sw.id()).get(0).reason()).contains("does not keep");
    untilAdded(1, Duration.ofMinutes(6));
    scenario.pass(Duration.ofSeconds(6));
    assertThat(scenario.view(2).groups(sw.id()).get(0).state()).isEqualTo(FlowState.ADDED);
  }

  @Test
  void shouldRepairAtOnceHoweverOftenARuleIsDeletedNowAndThen() {
    install(rule);
    for (int round = 0; round < 10; round++) {
      scenario.pass(Duration.ofSeconds(11));
      sw.remove(rule.key(), Reason.DELETE);
      scenario.pass(Duration.ofMillis(100));

      assertThat(scenario.allFlowsAdded(sw, 1 + BASE_RULES)).isTrue();
    }
  }
}
