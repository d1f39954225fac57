package io.vantage.apps.forwarding;

import static io.vantage.apps.forwarding.FailStaticTest.announce;
import static io.vantage.apps.forwarding.FailStaticTest.assertAllTalk;
import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.vantage.apps.acl.Acl;
import io.vantage.apps.router.RouterApp;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.Host;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.PortAlarm;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two ports use one address, in separate LANs, in a failover, or by forgery (ADR 63). */
class SharedAddressesTest {
  private final Acl acl = new Acl();
  private final RouterApp router = new RouterApp();
  private final Fabric fabric = new Fabric(acl, router, new Forwarding());
  private final List<FakeHost> hosts = fabric.linear(4);
  private final FakeHost victim = hosts.get(0);
  private final FakeHost forger = hosts.get(1);

  @AfterEach
  void close() {
    fabric.close();
  }

  private List<String> alarms() {
    return PortAlarm.stored(fabric.network().view()).map(PortAlarm::message).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3}) // in the same partition, and in another one
  void shouldServeOneMacAddressInTwoLans(int twin) {
    fabric.cut(at(2, 2), at(3, 1));
    hosts.get(twin).take(victim.mac());
    announce(fabric, announce(fabric, hosts));
    long commits = fabric.applied();

    fabric.advance(Duration.ofMinutes(2));
    announce(fabric, hosts);

    assertThat(fabric.applied()).isEqualTo(commits);
    assertThat(alarms()).isEmpty();
    assertThat(fabric.network().view().topology().hostsWith(victim.mac()))
        .extracting(Host::location)
        .containsExactlyInAnyOrder(victim.location(), hosts.get(twin).location());
    fabric.loseControllerAfter(0);
    assertAllTalk(fabric, hosts.subList(0, 2));
    assertAllTalk(fabric, hosts.subList(2, 4));
  }

  @Test
  void shouldKeepHostsAndDenialsWhileALanIsSplit() {
    announce(fabric, hosts);
    deny("dst=10.0.0.1");
    List<Host> before = fabric.network().view().topology().hosts();
    Collection<FlowRule> rules = List.copyOf(fabric.rules(4));

    fabric.cut(at(2, 2), at(3, 1));
    fabric.advance(Duration.ofMinutes(10));

    assertThat(fabric.network().view().topology().hosts()).isEqualTo(before);
    assertThat(fabric.rules(4))
        .containsAll(rules.stream().filter(rule -> rule.table() == 0).toList());
  }

  private void deny(String traffic) {
    fabric.configure(acl, new Acl.Settings(List.of("deny " + traffic), "edge"));
    fabric.advance(Duration.ofSeconds(1));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 7})
  void shouldNotExtendADenialToAForgedMacAddress(int vlan) {
    announce(fabric, hosts);
    deny("src=10.0.0.2");

    for (int i = 0; i < 50; i++) {
      forger.send(Frames.announcement(victim.mac(), forger.address(), vlan));
      fabric.advance(Duration.ofMillis(300));
      assertThat(fabric.rules(1))
          .noneMatch(rule ->
              rule.drops() && rule.match().fields().contains(Field.ETH_SRC.is(victim.mac())));
    }
  }

  @Test
  void shouldNotExtendADenialToAForgedIpAddress() {
    fabric.configure(
        router, new RouterApp.Settings(List.of("10.0.0.254/24"), List.of(), List.of()));
    announce(fabric, hosts);
    deny("dst=10.0.0.2");

    forger.send(Frames.announcement(forger.mac(), victim.address(), 0));
    fabric.advance(Duration.ofSeconds(3));

    assertThat(fabric.rules(4))
        .noneMatch(
            rule -> rule.drops() && rule.match().fields().contains(Field.IP_DST.parse("10.0.0.1")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldNameBothPortsOfAConflict(boolean isMac) {
    announce(fabric, hosts);

    forger.send(Frames.announcement((isMac ? victim : forger).mac(), victim.address(), 0));
    fabric.advance(Duration.ofSeconds(3));

    assertThat(alarms())
        .singleElement()
        .asString()
        .contains(
            victim.location().toString(),
            forger.location().toString(),
            isMac ? victim.mac().toString() : "10.0.0.1");
    assertThat(fabric.known(victim)).map(Host::location).contains(victim.location());
    fabric.advance(Duration.ofMinutes(2));
    assertThat(alarms()).isEmpty();
  }

  @Test
  void shouldSeeNoConflictInAMoveOrAFailover() {
    announce(fabric, hosts);

    fabric.move(victim, at(4, 5));
    victim.take(InetAddresses.forString("10.0.0.77"));
    hosts.get(2).take(forger.address());
    forger.take(InetAddresses.forString("10.0.0.78"));
    announce(fabric, hosts);
    fabric.advance(Duration.ofSeconds(3));

    assertThat(alarms()).isEmpty();
    assertThat(fabric.known(victim).orElseThrow().addresses()).contains(victim.address());
  }

  @Test
  void shouldReportALoopThroughAnUnmanagedSwitch() {
    fabric.join(99, 2, at(1, 5), at(3, 5));
    fabric.advance(Duration.ofSeconds(3));

    assertThat(alarms())
        .singleElement()
        .asString()
        .contains("closes a loop", at(1, 5).toString(), at(3, 5).toString());
  }

  private void assertVictimStaysAllowed() {
    for (int i = 0; i < 150; i++) {
      fabric.advance(Duration.ofMillis(100));
      assertThat(fabric.rules(1))
          .noneMatch(rule ->
              rule.drops() && rule.match().fields().contains(Field.ETH_SRC.is(victim.mac())));
    }
    assertThat(fabric.known(victim)).map(Host::addresses).contains(Set.of(victim.address()));
  }

  @Test
  void shouldNotExtendADenialIfAForgerUsesTwoVlans() {
    announce(fabric, hosts);
    deny("src=10.0.0.2");

    forger.send(Frames.announcement(victim.mac(), forger.address(), 5));
    fabric.rest();
    forger.send(Frames.announcement(victim.mac(), forger.address(), 0));

    assertVictimStaysAllowed();
  }

  @Test
  void shouldNotExtendADenialWhenTheLansOfForgerAndVictimJoin() {
    announce(fabric, hosts);
    deny("src=10.0.0.2");
    fabric.cut(at(1, 2), at(2, 1));
    forger.send(Frames.announcement(victim.mac(), forger.address(), 0));
    fabric.rest();

    fabric.mend(at(1, 2), at(2, 1));

    assertVictimStaysAllowed();
  }

  @Test
  void shouldDropTheAddressesOfAnEarlierNetworkOnceAHostShowsItsOwn() {
    announce(fabric, hosts);
    fabric.unplug(victim.location());
    fabric.move(victim, at(4, 5));
    victim.take(InetAddresses.forString("10.0.0.77"));
    victim.broadcastText("no address");
    fabric.advance(Duration.ofSeconds(2));

    announce(fabric, List.of(victim));

    assertThat(fabric.known(victim)).map(Host::addresses).contains(Set.of(victim.address()));
  }
}
