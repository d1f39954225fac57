package io.vantage.apps.proxyarp;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.vantage.apps.learningswitch.LearningSwitch;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TransportHeader.NeighbourAdvertisement;
import io.vantage.network.NetworkCommand;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ProxyArpTest {
  /** fe80::1, at address 1, asks who has fe80::b (RFC 4861, section 4.3). */
  private static final String SOLICITATION =
      "3333ff00000b00000000000186dd6000000000203afffe800000000000000000000000000001ff0200000000"
          + "000000000001ff00000b8700000000000000fe80000000000000000000000000000b0101000000000001";

  private final Fabric fabric = new Fabric(new ProxyArp(), new LearningSwitch());

  @AfterEach
  void close() {
    fabric.close();
  }

  /** Two switches with two hosts each, numbered from 1, all of whom are still unknown. */
  private List<FakeHost> hosts() {
    fabric.addSwitch(1, 3);
    fabric.addSwitch(2, 3);
    fabric.connect(at(1, 3), at(2, 3));
    return List.of(
        fabric.addHost(1, at(1, 1)),
        fabric.addHost(2, at(1, 2)),
        fabric.addHost(3, at(2, 1)),
        fabric.addHost(4, at(2, 2)));
  }

  private void know(FakeHost host, InetAddress... addresses) {
    fabric
        .network()
        .apply(
            new NetworkCommand.UpdateHost(
                new Host(host.mac(), 0, Set.of(addresses), host.location(), 1)));
  }

  @Test
  void shouldAnswerForAHostThatItHasHeardOf() {
    List<FakeHost> hosts = hosts();
    hosts.get(2).askFor(hosts.get(3));
    fabric.until("host 3 to be known", () -> fabric.known(hosts.get(2)).isPresent());
    fabric.rest();
    long before = hosts.get(1).received().size();

    hosts.get(0).askFor(hosts.get(2));
    fabric.until("an answer", () -> hosts.get(0).heardArp(Arp.REPLY) == 1);
    fabric.rest();

    EthernetFrame answer = last(hosts.get(0));
    assertThat(answer.payload())
        .isEqualTo(
            new Arp(
                Arp.REPLY,
                hosts.get(2).mac(),
                hosts.get(2).address(),
                hosts.get(0).mac(),
                hosts.get(0).address()));
    assertThat(hosts.get(2).heardArp(Arp.REQUEST)).as("the host itself is asked").isEqualTo(1);
    assertThat(hosts.get(1).received()).as("and nobody else").hasSize((int) before);
  }

  private static EthernetFrame last(FakeHost host) {
    return EthernetFrame.parse(host.received().get(host.received().size() - 1)).orElseThrow();
  }

  @Test
  void shouldLeaveARequestForAnUnknownHostToTheNextApp() {
    List<FakeHost> hosts = hosts();

    hosts.get(0).askFor(hosts.get(2));
    fabric.until("the host's own answer", () -> hosts.get(0).heardArp(Arp.REPLY) == 1);

    assertThat(hosts.get(1).heardArp(Arp.REQUEST)).as("it is flooded").isEqualTo(1);
    assertThat(hosts.get(3).heardArp(Arp.REQUEST)).isEqualTo(1);
  }

  @Test
  void shouldNotAnswerForAHostWhosePortIsDown() {
    List<FakeHost> hosts = hosts();
    know(hosts.get(2), hosts.get(2).address());
    fabric.cut(at(2, 1), at(2, 1));

    hosts.get(0).askFor(hosts.get(2));
    fabric.rest();

    assertThat(hosts.get(3).heardArp(Arp.REQUEST)).isEqualTo(1);
  }

  @Test
  void shouldNotFloodWhileASlowConnectionMayHoldTheReplyToAProbe() {
    List<FakeHost> hosts = hosts();
    InetAddress silent = InetAddresses.forString("10.9.9.9");
    know(hosts.get(2), silent);
    CompletableFuture<Duration> echoes = new CompletableFuture<>();
    fabric.delayEchoes(echoes);

    hosts.get(0).send(Frames.arpRequest(hosts.get(0).mac(), hosts.get(0).address(), silent, 0));
    fabric.advance(Duration.ofMillis(500));
    assertThat(hosts.get(3).heardArp(Arp.REQUEST)).isZero();

    echoes.complete(Duration.ofMillis(500));
    fabric.until("the flood", () -> hosts.get(3).heardArp(Arp.REQUEST) > 0);
  }

  @Test
  void shouldLetAHostAnnounceOrProbeItsAddress() {
    List<FakeHost> hosts = hosts();
    know(hosts.get(2), hosts.get(0).address());

    hosts.get(0).askFor(hosts.get(0));
    fabric.rest();

    assertThat(hosts.get(0).heardArp(Arp.REPLY)).isZero();
    assertThat(hosts.get(2).heardArp(Arp.REQUEST)).isPositive();
  }

  @Test
  void shouldAnswerSolicitationsOfIpv6() {
    List<FakeHost> hosts = hosts();
    InetAddress wanted = InetAddresses.forString("fe80::b");
    know(hosts.get(2), wanted);
    hosts.get(2).take(wanted);

    hosts.get(0).send(HexFormat.of().parseHex(SOLICITATION));
    fabric.rest();

    assertThat(((Ip) last(hosts.get(0)).payload()).transport())
        .isEqualTo(new NeighbourAdvertisement(wanted, Optional.of(hosts.get(2).mac())));
    assertThat(hosts.get(1).received()).isEmpty();
    assertThat(fabric.known(hosts.get(0)))
        .hasValueSatisfying(
            host -> assertThat(host.addresses()).contains(InetAddresses.forString("fe80::1")));
  }

  @Test
  void shouldLeaveEverythingElseAlone() {
    List<FakeHost> hosts = hosts();

    hosts.get(0).sendText(hosts.get(2), "hello");
    hosts
        .get(0)
        .send(Frames.ethernet(MacAddress.BROADCAST, hosts.get(0).mac(), 0, 0x0806, new byte[9]));
    fabric.until("the next app's delivery", () -> hosts.get(2).heard("hello") == 1);

    assertThat(fabric.known(hosts.get(0))).isEmpty();
  }
}
