package io.vantage.apps;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.learningswitch.LearningSwitch;
import io.vantage.apps.reactive.Reactive;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.ConnectPoint;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Purpose;
import io.vantage.northbound.App;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SpoofedAddressesTest {
  private static final int BURST = 2_000;
  private static final ConnectPoint FLOODED = Fabric.at(1, 5);

  static Stream<Named<App>> apps() {
    return Stream.of(new Reactive(), new LearningSwitch()).map(app -> Named.of(app.name(), app));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("apps")
  void shouldServeOtherPortsAndEarlierHostsWhileAPortExceedsItsRateLimit(App app) {
    try (Fabric fabric = new Fabric(app)) {
      List<FakeHost> hosts = fabric.linear(2);
      FakeHost earlier = fabric.addHost(3, FLOODED);
      FakeHost later = fabric.addHost(4, Fabric.at(1, 6));
      fabric.introduce(earlier, hosts.get(1));

      for (int i = 0; i < 2 * BURST; i++) {
        fabric.inject(FLOODED, frame(hosts.get(1).mac(), i, "made up"));
      }
      earlier.sendText(hosts.get(0), "earlier");
      later.sendText(hosts.get(1), "later");
      fabric.advance(Duration.ofSeconds(1));

      assertThat(hosts.get(0).heard("earlier")).isEqualTo(1);
      assertThat(hosts.get(1).heard("later")).isEqualTo(1);
      assertThat(hosts.get(1).heard("made up")).isBetween(BURST - 10L, (long) BURST);

      fabric.inject(FLOODED, frame(hosts.get(1).mac(), 2 * BURST, "afterwards"));
      fabric.rest();
      assertThat(hosts.get(1).heard("afterwards")).isEqualTo(1);
    }
  }

  @Test
  void shouldStopAHostThatAnnouncesEverNewAddresses() {
    try (Fabric fabric = new Fabric(new Reactive())) {
      List<FakeHost> hosts = fabric.linear(2);

      for (int i = 1; i <= 2 * BURST; i++) {
        hosts.get(0).send(Frames.announcement(hosts.get(0).mac(), InetAddresses.fromInteger(i), 0));
      }
      fabric.rest();

      assertThat(hosts.get(1).received()).hasSize(BURST);
    }
  }

  @Test
  void shouldLearnAndServeHundredsOfHostsAtOnePortWithFewRulesAtFirst() {
    try (Fabric fabric = new Fabric(new Reactive())) {
      List<FakeHost> hosts = fabric.linear(2);
      fabric.introduce(hosts.get(1), hosts.get(0));

      for (int i = 0; i < 500; i++) {
        fabric.inject(FLOODED, frame(hosts.get(1).mac(), i, "hello"));
      }
      fabric.rest();

      assertThat(hosts.get(1).heard("hello")).isEqualTo(500);
      assertThat(fabric.network().view().topology().hostsAt(FLOODED)).hasSize(500);
      assertThat(fabric.rules(1))
          .filteredOn(rule -> rule.match().fields().contains(Field.IN_PORT.is(FLOODED.port())))
          .hasSizeBetween(200, 210);
    }
  }

  @Test
  void shouldKeepSpoofedHostsOutOfTheTablesOfForwarding() {
    try (Fabric fabric = new Fabric(new Forwarding())) {
      List<FakeHost> hosts = fabric.linear(2);
      fabric.introduce(hosts.get(0), hosts.get(1));
      Collection<FlowRule> before = fabric.rules(2);

      for (int i = 0; i < 2 * BURST; i++) {
        fabric.inject(FLOODED, frame(hosts.get(1).mac(), i, "spoofed"));
      }
      fabric.advance(Duration.ofSeconds(3));

      assertThat(fabric.network().view().topology().hostsAt(FLOODED)).hasSize(BURST);
      assertThat(fabric.rules(2))
          .isSubsetOf(before)
          .containsAll(
              before.stream()
                  .filter(rule -> rule.purpose().kind() != Purpose.Kind.PLUMBING)
                  .toList());
    }
  }

  private static MacAddress spoofedMac(int number) {
    return new MacAddress(0x0200_0000_0000L + number);
  }

  private static byte[] frame(MacAddress to, int sender, String text) {
    return Frames.ethernet(
        to, spoofedMac(sender), 0, 0x88b5, text.getBytes(StandardCharsets.UTF_8));
  }
}
