package io.vantage.apps;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.mirror.Mirror;
import io.vantage.apps.portsecurity.PortSecurity;
import io.vantage.apps.segments.Segments;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.network.TestNetwork;
import io.vantage.northbound.App;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The port s1-eth2 returns with the number 5, and another port takes the number 2. */
class NamedPortsTest {
  private static final DatapathId S1 = new DatapathId(1);

  private Fabric fabric;
  private FakeHost outsider;
  private FakeHost heir;
  private FakeHost partner;
  private FakeHost returned;
  private int words;

  @AfterEach
  void close() {
    fabric.close();
  }

  private void run(App app, Record settings) {
    fabric = new Fabric(new Forwarding(), app);
    fabric.addSwitch(1, 5);
    outsider = fabric.addHost(1, at(1, 1));
    heir = fabric.addHost(2, at(1, 2));
    partner = fabric.addHost(3, at(1, 3));
    returned = fabric.addHost(5, at(1, 5));
    fabric.network().apply(TestNetwork.removePort(S1, 5));
    fabric.configure(app, settings);
    fabric.advance(Duration.ofSeconds(3));
  }

  private void renumber() {
    fabric
        .network()
        .apply(
            TestNetwork.removePort(S1, 2),
            TestNetwork.updatePort(port(5, "s1-eth2")),
            TestNetwork.updatePort(port(2, "other")));
    fabric.advance(Duration.ofSeconds(3));
  }

  private static Port port(int number, String name) {
    return new Port(S1, number, name, TestNetwork.port(S1, 10 + number, true).mac(), true, 0);
  }

  private boolean reaches(FakeHost from, FakeHost to) {
    return isHeardBy(to, from, to);
  }

  private boolean isHeardBy(FakeHost listener, FakeHost from, FakeHost to) {
    from.askFor(to);
    fabric.advance(Duration.ofSeconds(1));
    String word = "word " + ++words;
    from.sendText(to, word);
    fabric.advance(Duration.ofSeconds(1));
    return listener.heard(word) > 0;
  }

  @Test
  void shouldKeepAPortInItsSegment() {
    run(new Segments(), new Segments.Settings(List.of("guests ports=1/s1-eth2,1/3")));
    assertThat(reaches(heir, partner)).isTrue();

    renumber();

    assertThat(reaches(returned, partner)).isTrue();
    assertThat(reaches(returned, outsider)).isFalse();
    assertThat(reaches(heir, partner)).isFalse();
    assertThat(reaches(heir, outsider)).isTrue();
  }

  @Test
  void shouldLetNothingOutOfAPortThatTheControllerHasNotSeenYet() {
    run(new Segments(), new Segments.Settings(List.of("guests ports=1/s1-eth2,1/3")));
    assertThat(reaches(fabric.addHost(4, at(1, 4)), outsider)).isTrue();
    fabric.loseControllerAfter(0);

    assertThat(reaches(returned, outsider)).isFalse();
  }

  @Test
  void shouldNotInterruptAPortWhoseNumberIsReplacedByItsName() {
    Segments segments = new Segments();
    run(segments, new Segments.Settings(List.of("guests ports=1/2,1/3")));
    assertThat(reaches(heir, partner)).isTrue();

    fabric.configure(segments, new Segments.Settings(List.of("guests ports=1/s1-eth2,1/3")));
    for (int i = 0; i < 100; i++) {
      heir.sendText(partner, "during");
      fabric.advance(Duration.ofMillis(20));
    }

    assertThat(partner.heard("during")).isEqualTo(100);
  }

  @Test
  void shouldKeepTheAddressesOfAPort() {
    PortSecurity app = new PortSecurity();
    run(app, PortSecurity.Settings.DEFAULT);
    fabric.configure(
        app, new PortSecurity.Settings(List.of("ports=1/s1-eth2 mac=02:00:00:00:00:77")));

    renumber();

    assertThat(reaches(returned, outsider)).isFalse();
    assertThat(reaches(heir, outsider)).isTrue();
  }

  @Test
  void shouldKeepSendingCopiesToAPort() {
    run(new Mirror(), new Mirror.Settings(List.of("switch=1 port=1 to=s1-eth2")));

    renumber();

    assertThat(isHeardBy(returned, outsider, partner)).isTrue();
    assertThat(isHeardBy(heir, outsider, partner)).isFalse();
  }
}
