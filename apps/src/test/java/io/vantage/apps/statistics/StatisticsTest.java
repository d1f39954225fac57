package io.vantage.apps.statistics;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.apps.support.PortRates;
import io.vantage.kit.Fabric;
import io.vantage.model.counters.PortCounters;
import io.vantage.network.NetworkCommand;
import io.vantage.network.StateEntry;
import io.vantage.network.TestNetwork;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StatisticsTest {
  private static final StatisticsSettings QUICK = new StatisticsSettings(1, 50, 10, 4, 60);
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  /** A little more than the app takes from one question to the next. */
  private static final Duration POLL = Duration.ofMillis(1001);

  private final Statistics statistics = new Statistics();
  private final Fabric fabric = new Fabric(statistics);

  @BeforeEach
  void configure() {
    fabric.configure(statistics, QUICK);
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  private static PortCounters counters(int port, long receivedBytes, long errors) {
    return new PortCounters(port, 0, 0, receivedBytes, 0, 0, -1, errors, -1);
  }

  private SortedMap<String, StateEntry> alarms() {
    return fabric.network().view().states("statistics", "map.alarms");
  }

  @Test
  void shouldRaiseAnAlarmWhileErrorsGrowAndEndItAfterwards() {
    fabric.addSwitch(1, 2);
    fabric.count(1, counters(1, 0, 7));
    fabric.count(1, counters(2, 0, 1000));
    fabric.advance(POLL);
    assertThat(alarms()).as("one answer makes no rate").isEmpty();

    fabric.count(1, counters(2, 0, 2000));
    fabric.advance(POLL);
    assertThat(alarms()).containsOnlyKeys("0000000000000001/2/errors");

    fabric.advance(POLL);
    assertThat(alarms()).isEmpty();
  }

  @Test
  void shouldRaiseAnAlarmForAPortThatFlapsAndForgetItWithTheSwitch() {
    fabric.addSwitch(1, 2);
    fabric.count(1, counters(2, 0, 0));
    for (int i = 0; i < 4; i++) {
      fabric
          .network()
          .apply(TestNetwork.updatePort(TestNetwork.port(at(1, 2).dpid(), 2, i % 2 == 1)));
    }

    fabric.advance(POLL);
    assertThat(Alarm.parse(alarms().get("0000000000000001/2/flaps").value()).what())
        .isEqualTo("4 changes within 60 s");
    fabric.advance(Duration.ofSeconds(58));
    assertThat(alarms()).hasSize(1);

    fabric
        .network()
        .apply(
            new NetworkCommand.DisconnectSwitch(at(1, 2).dpid()),
            new NetworkCommand.RemoveSwitch(at(1, 2).dpid()));
    fabric.advance(Duration.ofSeconds(10));
    assertThat(alarms()).isEmpty();
  }

  @Test
  void shouldNotTakeChangesFromBeforeAStartForNewOnes() {
    fabric.addSwitch(1, 2);
    fabric.count(1, counters(2, 0, 0));
    fabric.network().cluster().comeBack(false);
    for (int i = 0; i < 8; i++) {
      fabric
          .network()
          .apply(TestNetwork.updatePort(TestNetwork.port(at(1, 2).dpid(), 2, i % 2 == 1)));
    }
    fabric.network().cluster().comeBack(true);

    fabric.advance(POLL);

    assertThat(alarms()).isEmpty();
  }

  @Test
  void shouldReportRatesOfTheBusierDirectionAndOfAllErrors() {
    PortCounters before = new PortCounters(1, 0, 0, 1_000, 5_000, 1, 2, 3, 4);
    PortCounters after = new PortCounters(1, 0, 0, 126_000, 255_000, 2, 3, 4, 5);

    PortRates rates = PortRates.between(before, after, 2 * SECOND).orElseThrow();

    assertThat(rates).isEqualTo(new PortRates(500_000, 1_000_000, 120));
    assertThat(rates.utilisationPercent(10_000)).isEqualTo(10);
    assertThat(rates.utilisationPercent(0)).as("unknown speed").isZero();
  }

  @Test
  void shouldReportNoRateWhenASwitchCountsAnew() {
    assertThat(PortRates.between(counters(1, 100, 0), counters(1, 99, 0), SECOND)).isEmpty();
    assertThat(PortRates.between(counters(1, 0, 9), counters(1, 0, 8), SECOND)).isEmpty();
    assertThat(PortRates.between(counters(1, 0, 0), counters(1, 8, 0), 0)).isEmpty();
  }

  @Test
  void shouldCountChangesWithinTheWindowOnly() {
    FlapCounter flaps = new FlapCounter();
    for (int i = 0; i < 300; i++) {
      flaps.observe(TestNetwork.port(at(1, 1).dpid(), 1, i % 2 == 0), i);
    }

    assertThat(flaps.since(at(1, 1), 290)).isEqualTo(10);
    assertThat(flaps.since(at(1, 1), 0)).as("bounded").isEqualTo(StatisticsSettings.MAX_FLAPS);
    assertThat(flaps.since(at(1, 2), 0)).isZero();
    flaps.forget(at(1, 1));
    assertThat(flaps.since(at(1, 1), 0)).isZero();
  }

  @Test
  void shouldSayWhatIsWrongWithSettings() {
    assertThatThrownBy(() -> new StatisticsSettings(0, 1, 1, 1, 1))
        .hasMessage("pollSeconds: must be from 1 to 3600, got 0");
    assertThatThrownBy(() -> new StatisticsSettings(1, 101, 1, 1, 1))
        .hasMessage("utilisationPercent: must be from 0 to 100, got 101");
    assertThatThrownBy(() -> new StatisticsSettings(1, 1, 1, 101, 1))
        .hasMessage("flaps: must be from 0 to 100, got 101");
  }
}
