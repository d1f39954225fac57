package io.vantage.apps.reactive;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TransportHeader.NeighbourAdvertisement;
import io.vantage.network.NetworkCommand;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReactiveTest {
  private final Fabric fabric = new Fabric(new Reactive());

  @AfterEach
  void close() {
    fabric.close();
  }

  private static NetworkCommand known(FakeHost host) {
    return new NetworkCommand.UpdateHost(
        new Host(host.mac(), 0, Set.of(host.address()), host.location(), 1));
  }

  @Test
  void shouldFollowAFailedLinkAndAMovedHost() {
    List<FakeHost> hosts = fabric.ring(5);
    fabric.introduce(hosts.get(0), hosts.get(2));

    fabric.cut(at(2, 2), at(3, 1));
    fabric.advance(Duration.ofSeconds(2));
    hosts.get(0).sendText(hosts.get(2), "hello");
    fabric.advance(Duration.ofSeconds(2));
    fabric.move(hosts.get(2), at(4, 8));
    hosts.get(2).broadcastText("I have moved");
    fabric.rest();
    hosts.get(0).sendText(hosts.get(2), "hello");
    fabric.rest();

    assertThat(hosts.get(2).heard("hello")).isEqualTo(2);
  }

  @Test
  void shouldConnectHostsAcrossThreeSwitches() {
    List<FakeHost> hosts = fabric.linear(3);

    fabric.introduce(hosts.get(0), hosts.get(2));
    long misses = fabric.misses();
    hosts.get(0).sendText(hosts.get(2), "hello");
    hosts.get(2).sendText(hosts.get(0), "welcome");
    fabric.rest();

    assertThat(hosts.get(1).heardArp(Arp.REQUEST)).isEqualTo(1);
    assertThat(hosts.get(2).heard("hello")).isEqualTo(1);
    assertThat(hosts.get(0).heard("welcome")).isEqualTo(1);
    assertThat(fabric.misses()).as("rules of both directions carry all").isEqualTo(misses);
    for (int i = 1; i <= 3; i++) {
      assertThat(fabric.rules(i)).hasSize(2);
    }
  }

  @Test
  void shouldDeliverThePacketThatAskedForTheRules() {
    List<FakeHost> hosts = fabric.linear(3);
    fabric.network().apply(known(hosts.get(2)));

    hosts.get(0).sendText(hosts.get(2), "first");
    fabric.rest();

    assertThat(hosts.get(2).heard("first")).isEqualTo(1);
    assertThat(fabric.rules(2)).hasSize(2);
  }

  @Test
  void shouldAnswerForAHostThatConfirmsThatItIsThere() {
    List<FakeHost> hosts = fabric.linear(3);
    fabric.introduce(hosts.get(0), hosts.get(2));

    int before = hosts.get(2).received().size();
    hosts.get(1).askFor(hosts.get(0));
    fabric.rest();

    assertThat(hosts.get(0).heardArp(Arp.REQUEST)).as("it alone is asked").isEqualTo(1);
    assertThat(hosts.get(2).received()).hasSize(before);
    EthernetFrame answer =
        EthernetFrame.parse(hosts.get(1).received().get(hosts.get(1).received().size() - 1))
            .orElseThrow();
    assertThat(answer.payload())
        .isEqualTo(
            new Arp(
                Arp.REPLY,
                hosts.get(0).mac(),
                hosts.get(0).address(),
                hosts.get(1).mac(),
                hosts.get(1).address()));
  }

  @Test
  void shouldProbeAHostOnceASecondHoweverManyAskForIt() {
    List<FakeHost> hosts = fabric.linear(3);
    fabric.introduce(hosts.get(0), hosts.get(2));

    for (int pause : List.of(400, 700, 0)) {
      hosts.get(1).askFor(hosts.get(0));
      fabric.advance(Duration.ofMillis(pause));
    }
    fabric.rest();

    assertThat(hosts.get(1).heardArp(Arp.REPLY)).isEqualTo(3);
    assertThat(hosts.get(0).heardArp(Arp.REQUEST)).isEqualTo(2);
  }

  @Test
  void shouldAnswerNeighbourSolicitationForKnownHost() {
    List<FakeHost> hosts = fabric.linear(2);
    FakeHost asker = hosts.get(0);
    var target = InetAddresses.forString("fe80::2");
    fabric
        .network()
        .apply(
            new NetworkCommand.UpdateHost(
                new Host(hosts.get(1).mac(), 0, Set.of(target), hosts.get(1).location(), 1)));

    hosts.get(1).take(target);

    byte[] solicitation =
        java.util.HexFormat.of()
            .parseHex(
                "3333ff000002000000000001" // ethernet
                    + "86dd6000000000203aff"
                    + "fe800000000000000000000000000001ff0200000000000000000001ff000002"
                    + "8700000000000000fe8000000000000000000000000000020101000000000001");
    asker.send(solicitation);
    fabric.until("an answer", () -> asker.received().size() == 1);

    Ip answer = (Ip) EthernetFrame.parse(asker.received().get(0)).orElseThrow().payload();
    assertThat(answer.src()).isEqualTo(target);
    assertThat(answer.transport())
        .isEqualTo(new NeighbourAdvertisement(target, Optional.of(hosts.get(1).mac())));
    fabric.rest();
    assertThat(fabric.known(asker).orElseThrow().addresses())
        .containsExactly(InetAddresses.forString("fe80::1"));
  }

  @Test
  void shouldCommitOnceForManyPacketsOfOnePair() {
    fabric.confirm(false);
    List<FakeHost> hosts = fabric.linear(3);
    fabric.network().apply(known(hosts.get(0)), known(hosts.get(2)));
    fabric.rest();
    long before = fabric.applied();

    for (int i = 0; i < 100; i++) {
      hosts.get(0).sendText(hosts.get(2), "burst");
    }
    fabric.rest();

    assertThat(hosts.get(2).heard("burst")).isEqualTo(100);
    assertThat(fabric.applied() - before).as("one command per switch").isEqualTo(3);
  }

  @Test
  void shouldKeepABroadcastUntilTheReceiversPortHasSettled() {
    List<FakeHost> hosts = fabric.linear(3);
    fabric.unsettle(at(2, Fabric.HOST_PORT));

    hosts.get(0).askFor(hosts.get(1));
    fabric.until("the others", () -> hosts.get(2).heardArp(Arp.REQUEST) == 1);
    fabric.rest();
    assertThat(hosts.get(1).received()).isEmpty();

    fabric.settle(at(2, Fabric.HOST_PORT));
    fabric.until("an answer", () -> hosts.get(0).heardArp(Arp.REPLY) == 1);
    fabric.rest();
    assertThat(hosts.get(1).heardArp(Arp.REQUEST)).isEqualTo(1);
    assertThat(hosts.get(2).heardArp(Arp.REQUEST)).isEqualTo(1);
  }

  @Test
  void shouldNotTakeALinkOfALostSwitchForAnEdge() {
    List<FakeHost> hosts = fabric.linear(2);
    fabric.introduce(hosts.get(0), hosts.get(1));
    fabric.network().apply(new NetworkCommand.DisconnectSwitch(at(1, 1).dpid()));

    long misses = fabric.misses();
    fabric.inject(
        at(2, 1),
        Frames.ethernet(MacAddress.BROADCAST, hosts.get(0).mac(), 0, 0x88b5, new byte[0]));
    fabric.rest();

    assertThat(fabric.misses()).isEqualTo(misses + 1);
    assertThat(fabric.known(hosts.get(0)).orElseThrow().location())
        .isEqualTo(hosts.get(0).location());
  }

  @Test
  void shouldNotSendToAHostThatWasSeenWhereALinkIs() {
    List<FakeHost> hosts = fabric.linear(3);
    FakeHost other = hosts.get(2);
    Link back = new Link(at(2, 1), at(1, 2));
    fabric
        .network()
        .apply(
            new NetworkCommand.UpdateHost(
                new Host(other.mac(), 0, Set.of(other.address()), back.from(), 1)));

    hosts.get(0).sendText(other, "hello");
    fabric.advance(Duration.ofSeconds(2));
    assertThat(other.heard("hello")).isEqualTo(1);
    assertThat(fabric.rules(1)).isEmpty();
  }

  @Test
  void shouldDropPacketsOnlyWhileAQueueStands() {
    List<FakeHost> hosts = fabric.linear(2);
    fabric.refuse(1, true);
    fabric.network().apply(known(hosts.get(0)), known(hosts.get(1)));

    sendBehindEcho(hosts, /* port= */ 1, Duration.ZERO);
    sendBehindEcho(hosts, /* port= */ 2, Duration.ofSeconds(1));
    sendBehindEcho(hosts, /* port= */ 3, Duration.ofSeconds(1));
    fabric.advance(Duration.ofSeconds(1));
    sendBehindEcho(hosts, /* port= */ 4, Duration.ZERO);

    assertThat(hosts.get(1).heardUdp(hosts.get(0), 2)).as("after a pause").isEqualTo(100);
    assertThat(hosts.get(1).heardUdp(hosts.get(0), 3)).as("overload").isEqualTo(16);
    assertThat(hosts.get(1).heardUdp(hosts.get(0), 4)).as("later").isEqualTo(100);
  }

  private void sendBehindEcho(List<FakeHost> hosts, int port, Duration roundTrip) {
    CompletableFuture<Duration> echo = new CompletableFuture<>();
    fabric.delayEchoes(echo);
    sendUdp(hosts, port, 1);
    fabric.advance(roundTrip);
    sendUdp(hosts, port, 99);
    echo.complete(roundTrip);
  }

  private void sendUdp(List<FakeHost> hosts, int port, int times) {
    for (int i = 0; i < times; i++) {
      hosts.get(0).sendUdp(hosts.get(1), port);
    }
    fabric.rest();
  }
}
