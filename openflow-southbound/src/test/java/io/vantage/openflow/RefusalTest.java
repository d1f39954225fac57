package io.vantage.openflow;

import static io.vantage.openflow.FlowTest.rule;
import static io.vantage.openflow.fake.Scenario.BASE_RULES;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.datapath.simulated.SimulatedChannel;
import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.openflow.fake.Scenario;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchError.Kind;
import io.vantage.southbound.SwitchMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rules that the switch refuses, for ever or for now. */
class RefusalTest {
  private static final SwitchError TABLE_FULL =
      new SwitchError(5, 1, "OFPET_FLOW_MOD_FAILED/OFPFMFC_TABLE_FULL", Kind.TABLE_FULL);

  private static final SwitchError BAD_PORT =
      new SwitchError(2, 4, "OFPET_BAD_ACTION/OFPBAC_BAD_OUT_PORT", Kind.BAD_PORT);

  private final Scenario scenario = new Scenario(3, 1);
  private final SimulatedSwitch sw = scenario.settledSwitch(1, 4);

  private FlowRule timed(int priority) {
    return FlowRule.on(sw.id())
        .table(0)
        .priority(priority)
        .output(2)
        .idleTimeoutSeconds(60)
        .build();
  }

  @Test
  void shouldReportARefusalWithTheSwitchsReasonAndAddTheRest() {
    sw.refuse(rule -> rule.priority() == 8 ? Optional.of(TABLE_FULL) : Optional.empty());

    scenario.desire(sw, rule(sw, 7), rule(sw, 8), rule(sw, 9));
    scenario.until(() -> scenario.state(rule(sw, 9).key()).equals(added()));

    var refused = scenario.view(2).flow(rule(sw, 8).key()).orElseThrow();
    assertThat(refused.state()).isEqualTo(FlowState.FAILED);
    assertThat(refused.reason()).isEqualTo("OFPET_FLOW_MOD_FAILED/OFPFMFC_TABLE_FULL");
    assertThat(scenario.state(rule(sw, 7).key())).isEqualTo(added());
  }

  @Test
  void shouldAddTheOtherRulesOfAFailedBundleInOrder() {
    SimulatedChannel channel =
        (SimulatedChannel) scenario.replica(1).channel(sw.id()).orElseThrow();
    channel.acceptBundles(
        message -> message instanceof SwitchMessage.FlowMod mod && mod.rule().priority() == 20);
    List<Integer> written = new ArrayList<>();
    sw.refuse(rule -> {
      written.add(rule.priority());
      return Optional.of(TABLE_FULL).filter(error -> rule.priority() == 20);
    });

    scenario.desire(
        sw, IntStream.range(10, 310).mapToObj(i -> rule(sw, i)).toArray(FlowRule[]::new));
    scenario.until(() -> scenario.state(rule(sw, 309).key()).equals(added()));

    assertThat(channel.bundles()).isGreaterThan(1);
    assertThat(written.stream().distinct()).hasSize(300).isSorted();
    assertThat(scenario.view(1).flows(sw.id(), entry -> entry.state() != FlowState.ADDED))
        .extracting(entry -> entry.rule().priority(), entry -> entry.reason())
        .containsExactly(Tuple.tuple(20, TABLE_FULL.text()));
  }

  @Test
  void shouldAddARuleOnceTheSwitchHasItsPort() {
    refuseAndRelent(BAD_PORT, Duration.ofMinutes(6));
  }

  @Test
  void shouldAddARuleOnceTheTableHasRoomForIt() {
    refuseAndRelent(TABLE_FULL, Duration.ofSeconds(30));
  }

  private void refuseAndRelent(SwitchError error, Duration timeout) {
    sw.refuse(rule -> rule.priority() == 8 ? Optional.of(error) : Optional.empty());
    scenario.desire(sw, rule(sw, 8));
    scenario.pass(Duration.ofSeconds(10));
    assertThat(scenario.state(rule(sw, 8).key())).contains(FlowState.FAILED);

    sw.refuse(rule -> Optional.empty());

    scenario.time().until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES), timeout);
  }

  @Test
  void shouldAddARuleWithinMinutesOfRoomHoweverLongTheTableWasFull() {
    sw.refuse(rule -> rule.priority() == 8 ? Optional.of(TABLE_FULL) : Optional.empty());
    scenario.desire(sw, rule(sw, 8));
    scenario.pass(Duration.ofMinutes(45));

    sw.refuse(rule -> Optional.empty());
    scenario.pass(Duration.ofMinutes(6));

    assertThat(scenario.state(rule(sw, 8).key())).isEqualTo(added());
  }

  /** The next comparison comes before a round of retries is over. */
  @Test
  @Tag("slow")
  void shouldBackOffOnASlowSwitchThatHasNoRoomForManyRules() {
    sw.installSlowly(Duration.ofMillis(20));
    sw.refuse(rule -> rule.priority() >= 8 ? Optional.of(TABLE_FULL) : Optional.empty());
    scenario.desire(
        sw, IntStream.range(0, 2000).mapToObj(i -> rule(sw, 8 + i)).toArray(FlowRule[]::new));
    scenario.pass(Duration.ofMinutes(10));
    sw.requests();

    scenario.pass(Duration.ofMinutes(10));

    assertThat(sw.requests()).filteredOn(r -> r.startsWith("ADD")).hasSizeLessThan(10_000);
  }

  @Test
  void shouldNotLeaveTheOldVersionOfARuleWhoseChangeIsRefused() {
    scenario.desire(sw, rule(sw, 8));
    scenario.until(() -> scenario.allFlowsAdded(sw, 1 + BASE_RULES));
    sw.refuse(rule -> rule.priority() == 8 ? Optional.of(BAD_PORT) : Optional.empty());

    scenario.desire(sw, FlowRule.on(sw.id()).table(0).priority(8).output(99).build());
    scenario.pass(Duration.ofSeconds(26));

    assertThat(scenario.state(rule(sw, 8).key())).contains(FlowState.FAILED);
    assertThat(sw.flows()).hasSize(BASE_RULES);
  }

  @Test
  void shouldForgetATimedRuleThatTheTableHasNoRoomFor() {
    sw.refuse(rule -> rule.priority() == 8 ? Optional.of(TABLE_FULL) : Optional.empty());
    scenario.desire(sw, timed(8));
    scenario.pass(Duration.ofSeconds(6));
    sw.refuse(rule -> Optional.empty());
    scenario.pass(Duration.ofSeconds(30));

    assertThat(sw.flows()).doesNotContainKey(timed(8).key());
    assertThat(scenario.state(timed(8).key())).isEmpty();
  }

  /** Hardware that cannot match what an app asks for would otherwise leave one for every flow. */
  @Test
  void shouldForgetATimedRuleThatTheSwitchRefuses() {
    SwitchError badField = new SwitchError(4, 6, "OFPET_BAD_MATCH/OFPBMC_BAD_FIELD", Kind.OTHER);
    sw.refuse(rule -> rule.priority() == 8 ? Optional.of(badField) : Optional.empty());
    scenario.desire(sw, timed(8));
    scenario.until(() -> scenario.state(timed(8).key()).equals(Optional.of(FlowState.FAILED)));
    scenario.pass(Duration.ofSeconds(6));

    assertThat(scenario.state(timed(8).key())).isEmpty();
  }

  @Test
  void shouldForgetARefusedRuleThatIsRemoved() {
    sw.refuse(rule -> rule.priority() == 8 ? Optional.of(TABLE_FULL) : Optional.empty());
    scenario.desire(sw, rule(sw, 8));
    scenario.pass(Duration.ofMillis(50));

    scenario.undesire(sw, rule(sw, 8));

    scenario.until(() -> scenario.state(rule(sw, 8).key()).isEmpty());
  }

  private static Optional<FlowState> added() {
    return Optional.of(FlowState.ADDED);
  }
}
