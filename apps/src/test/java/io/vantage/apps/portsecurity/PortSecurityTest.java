package io.vantage.apps.portsecurity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.TransportHeader;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.MatchField;
import io.vantage.network.NetworkCommand;
import io.vantage.network.PortAlarm;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PortSecurityTest {
  private final PortSecurity app = new PortSecurity();
  private final Fabric fabric = new Fabric(app, new Forwarding());
  private final List<FakeHost> hosts = fabric.ring(3);
  private final FakeHost victim = hosts.get(0);
  private final FakeHost forger = hosts.get(1);
  private final FakeHost witness = hosts.get(2);

  @AfterEach
  void close() {
    fabric.close();
  }

  private static InetAddress ip(String text) {
    return InetAddresses.forString(text);
  }

  private boolean passes(FakeHost sender, byte[] frame) {
    witness.received().clear();
    sender.send(frame);
    fabric.advance(Duration.ofSeconds(1));
    return witness.received().stream().anyMatch(got -> Arrays.equals(got, frame));
  }

  private boolean announces(FakeHost sender, String address) {
    return passes(sender, Frames.announcement(sender.mac(), ip(address), 0));
  }

  private void configure(String... lines) {
    fabric.configure(app, new PortSecurity.Settings(List.of(lines)));
    fabric.advance(Duration.ofSeconds(1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldDropEveryKindOfForgedAddress(boolean hasController) {
    for (String prefix : List.of("10.0.0.", "fd00::")) {
      assertThat(announces(victim, prefix + 1)).isTrue();
      assertThat(announces(forger, prefix + 2)).isTrue();
    }
    if (!hasController) {
      fabric.loseControllerAfter(0);
    }
    Map<String, byte[]> honest =
        Map.of(
            "arp",
            Frames.announcement(forger.mac(), ip("10.0.0.2"), 0),
            "advertisement",
            Frames.announcement(forger.mac(), ip("fd00::2"), 0),
            "solicitation",
            Frames.request(forger.mac(), ip("fd00::2"), ip("fd00::3"), 0),
            "ping",
            Frames.icmp(
                witness.mac(),
                forger.mac(),
                7,
                forger.address(),
                witness.address(),
                new TransportHeader.Icmp(8, 0),
                new byte[4]));
    List<MatchField> forgeries =
        List.of(
            Field.ETH_SRC.is(victim.mac()),
            Field.ETH_SRC.is(0x77),
            Field.ARP_SHA.is(victim.mac()),
            Field.ARP_SPA.parse("10.0.0.1"),
            Field.IP_SRC.parse("10.0.0.9"),
            Field.IPV6_SRC.parse("fd00::1"),
            Field.IPV6_ND_SLL.is(victim.mac()),
            Field.IPV6_ND_TLL.is(victim.mac()),
            Field.ICMPV6_TYPE.is(134));

    honest.forEach((kind, frame) -> {
      PacketFields fields = new PacketFields(0, 0, frame);
      assertThat(passes(forger, frame)).as(kind).isTrue();
      assertThat(forgeries)
          .as(kind)
          .noneMatch(
              forged -> fields.has(forged.field()) && passes(forger, fields.with(forged).frame()));
    });
    assertThat(
            passes(
                forger,
                new PacketFields(0, 0, honest.get("advertisement"))
                    .with(Field.IPV6_ND_TARGET.parse("fd00::1"))
                    .frame()))
        .isFalse();
  }

  @Test
  void shouldNotLetANewPortBeginWithAddressesOfAnother() {
    assertThat(announces(victim, "10.0.0.1")).isTrue();
    fabric.unplug(victim.location());

    assertThat(passes(forger, Frames.announcement(victim.mac(), forger.address(), 0))).isFalse();
    assertThat(announces(forger, "10.0.0.1")).isFalse();
    assertThat(announces(forger, "10.0.0.2")).isTrue();
  }

  @Test
  void shouldBindOnlyOneAddressOfABurst() {
    IntStream.range(10, 30)
        .forEach(i ->
            forger.send(Frames.announcement(new MacAddress(10 + i % 4), ip("10.0.0." + i), 0)));
    fabric.advance(Duration.ofSeconds(6));

    assertThat(witness.count("arp")).isEqualTo(1);
  }

  @Test
  void shouldPreferTheSettingsToWhatWasLearned() {
    assertThat(announces(victim, "10.0.0.1")).isTrue();

    configure("ports=2/9 mac=00:00:00:00:00:02 ip=10.0.0.1,10.1.0.0/16");
    assertThat(announces(victim, "10.0.0.1")).isFalse();
    assertThat(announces(forger, "10.1.2.3")).isTrue();
    assertThat(announces(forger, "10.0.0.2")).isFalse();

    configure("trusted ports=2/9");
    assertThat(passes(forger, Frames.announcement(new MacAddress(0x77), ip("10.9.9.9"), 0)))
        .isTrue();
  }

  @Test
  void shouldBindTheAddressThatAnotherAppGivesAHost() {
    assertThat(announces(victim, "10.0.0.1")).isTrue();

    fabric
        .network()
        .apply(
            new NetworkCommand.UpdateHost(
                fabric.known(victim).orElseThrow().withAddresses(Set.of(ip("10.0.0.50")))));
    fabric.rest();

    assertThat(announces(victim, "10.0.0.50")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ports=1/1",
        "trusted",
        "trusted ports=1/1 ip=10.0.0.1",
        "ports=1/1 mac=ff:ff:ff:ff:ff:ff"
      })
  void shouldRefuseAnIncompleteOrContradictoryLine(String line) {
    assertThatThrownBy(() -> configure(line)).hasMessageContaining(line);
  }

  @Test
  void shouldReportABlockedPortAndSeeOnlyFewOfItsFrames() {
    assertThat(announces(forger, "10.0.0.2")).isTrue();
    long before = fabric.packetIns();

    for (int i = 0; i < 5; i++) {
      assertThat(announces(forger, "10.0.0.9")).isFalse();
    }

    assertThat(fabric.packetIns()).isEqualTo(before + 1);
    assertThat(PortAlarm.stored(fabric.network().view()))
        .singleElement()
        .asString()
        .contains(forger.location().toString(), "ip=10.0.0.9");
  }

  @Test
  void shouldGiveADisputedAddressToItsEarlierOwner() {
    configure("trusted ports=1/9,2/9");
    assertThat(announces(victim, "10.0.0.1") && announces(forger, "10.0.0.1")).isTrue();
    fabric.advance(Duration.ofSeconds(1));

    configure();

    assertThat(announces(forger, "10.0.0.1")).isFalse();
    assertThat(announces(victim, "10.0.0.1")).isTrue();
  }

  @Test
  void shouldNotLetAHostDisputeAnAddressWithAProbeForDuplicates() {
    assertThat(announces(forger, "fd00::2")).isTrue();

    assertThat(passes(forger, Frames.request(forger.mac(), ip("::"), ip("fd00::1"), 0))).isFalse();
  }

  @Test
  void shouldNotLetAHostRelayTheProbesForLinks() {
    assertThat(announces(forger, "10.0.0.2")).isTrue();
    long before = fabric.packetIns();

    forger.send(
        Frames.ethernet(
            MacAddress.parse("01:80:c2:00:00:0e"), forger.mac(), 0, 0x88cc, new byte[46]));
    fabric.rest();

    assertThat(fabric.packetIns()).isEqualTo(before);
  }

  @Test
  void shouldKeepAConfiguredPrefixFromOtherPorts() {
    configure("ports=1/9 mac=00:00:00:00:00:01 ip=10.1.0.0/16");

    assertThat(announces(forger, "10.1.2.3")).isFalse();
    assertThat(announces(victim, "10.1.2.3")).isTrue();
  }
}
