package io.vantage.openflow.reachability;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.datapath.simulated.SimulatedChannel;
import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.openflow.fake.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SwitchRttTest {
  private static final long INTERVAL_MILLIS = Scenario.ECHO_INTERVAL.toMillis();

  /** Would be asked twice as often as is allowed in all. */
  private static final long SWITCHES = 100;

  private final Scenario scenario = new Scenario(1, 1);
  private final Samples samples = new Samples();

  @Test
  void shouldPassOnEverySampleUntilTheSwitchGoes() {
    SimulatedSwitch sw = scenario.settledSwitch(1, 1);
    scenario.replica(1).reachability().listen(samples::measured, samples.gone::add);

    scenario.time().advance(Duration.ofMillis(INTERVAL_MILLIS * 50));
    sw.disconnect(scenario.replica(1));
    scenario.until(() -> samples.gone.contains(sw.id()));

    assertThat(samples.measured).hasSizeBetween(40, 60).containsOnly(sw.id());
    assertThat(scenario.replica(1).reachability().roundTrips(sw.id())).isEmpty();
  }

  @Test
  void shouldAskAgainAtOnceWhenAnAnswerTookAnotherTimeThanTheOneBefore() {
    SimulatedSwitch sw = scenario.newSwitch(1, OpenFlowVersion.OF_1_3, 1);
    SimulatedChannel channel = sw.connect(scenario.replica(1));
    scenario.replica(1).reachability().listen(samples::measured, samples.gone::add);
    scenario.time().advance(Duration.ofMillis(2 * INTERVAL_MILLIS));
    assertThat(samples.rtts).isNotEmpty();

    samples.rtts.clear();
    channel.beAway(Duration.ofMillis(20));
    scenario.until(() -> !samples.rtts.isEmpty());
    scenario.time().advance(Duration.ofMillis(INTERVAL_MILLIS / 2));

    assertThat(samples.rtts).hasSize(3).containsOnly(Duration.ofMillis(21));
  }

  @Test
  void shouldSendNoMoreEchoesInAllHoweverManySwitchesThereAre() {
    for (long id = 1; id <= SWITCHES; id++) {
      scenario.connectToAll(scenario.newSwitch(id, OpenFlowVersion.OF_1_3, 1));
    }
    scenario.time().advance(Duration.ofSeconds(3));
    scenario.replica(1).reachability().listen(samples::measured, samples.gone::add);

    scenario.time().advance(Duration.ofSeconds(4));

    assertThat(samples.measured).hasSizeBetween(320, 480);
  }

  @Test
  void shouldAskTheSwitchesOfOtherMastersRarelyButNoticeACommonDelayQuickly() {
    Scenario three = new Scenario(3, 1);
    List<SimulatedChannel> toFollower = new ArrayList<>();
    for (long id = 1; id <= 40; id++) {
      SimulatedSwitch sw = three.newSwitch(id, OpenFlowVersion.OF_1_3, 1);
      sw.connect(three.replica(1));
      toFollower.add(sw.connect(three.replica(2)));
      three.until(() -> three.masters(sw).equals(List.of(1)));
    }
    three.time().advance(Duration.ofSeconds(5));
    Reachability follower = three.replica(2).reachability();
    follower.listen(samples::measured, samples.gone::add);

    three.time().advance(Duration.ofSeconds(10));
    assertThat(samples.measured).hasSizeBetween(160, 240);

    toFollower.forEach(channel -> channel.beAway(Duration.ofMillis(20)));
    samples.measured.clear();
    three.time().advance(Duration.ofMillis(INTERVAL_MILLIS));
    assertThat(Set.copyOf(samples.measured)).hasSize(40);
  }

  @Test
  void shouldCallASwitchUnresponsiveOnlyWhileItAnswersNoReplica() {
    Scenario three = new Scenario(3, 1);
    SimulatedSwitch sw = three.newSwitch(1, OpenFlowVersion.OF_1_3, 1);
    List<SimulatedChannel> channels =
        IntStream.rangeClosed(1, 3).mapToObj(number -> sw.connect(three.replica(number))).toList();
    Reachability observer = three.replica(2).reachability();
    three.time().advance(Duration.ofSeconds(2));

    channels.forEach(channel -> channel.beAway(Duration.ofSeconds(10)));
    three.time().advance(Duration.ofSeconds(2));
    assertThat(observer.isUnresponsive(sw.id())).isFalse();
    three.time().advance(Duration.ofSeconds(3));
    assertThat(observer.isUnresponsive(sw.id())).isTrue();

    channels.forEach(channel -> channel.beAway(Duration.ZERO));
    three.until(() -> !observer.isUnresponsive(sw.id()));
  }

  private static final class Samples {
    private final List<DatapathId> measured = new ArrayList<>();
    private final List<Duration> rtts = new ArrayList<>();
    private final List<DatapathId> gone = new ArrayList<>();

    void measured(DatapathId dpid, Duration rtt) {
      measured.add(dpid);
      rtts.add(rtt);
    }
  }
}
