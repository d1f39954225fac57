package io.vantage.apps.forwarding;

import static io.vantage.apps.forwarding.FailStaticTest.announce;
import static io.vantage.apps.forwarding.FailStaticTest.assertAllTalk;
import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.TaggedFrames;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.network.NetworkCommand;
import io.vantage.network.TestNetwork;
import io.vantage.network.topology.HostKey;
import io.vantage.path.LinkMetrics;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The paths of unicast frames, and which switches get rules for which hosts. */
class DestinationsTest {
  private final Forwarding app = new Forwarding();
  private final Fabric fabric = new Fabric(app);

  @AfterEach
  void close() {
    fabric.close();
  }

  private List<MacAddress> destinationsOn(int dpid) {
    return fabric.rules(dpid).stream()
        .flatMap(rule -> ForwardingLayout.destinationOf(rule).stream())
        .map(HostKey::mac)
        .toList();
  }

  /**
   * Sends 40 UDP flows from the host at switch 1, and returns how many have left by its two links.
   */
  private List<Long> sharesOfFlows(FakeHost from, FakeHost to) {
    long first = fabric.sent(at(1, 1));
    long second = fabric.sent(at(1, 2));
    to.received().clear();
    IntStream.range(0, 40).forEach(port -> from.sendUdp(to, port));
    fabric.advance(Duration.ofMillis(1));
    assertThat(IntStream.range(0, 40)).allMatch(port -> to.heardUdp(from, port) == 1);
    return List.of(fabric.sent(at(1, 1)) - first, fabric.sent(at(1, 2)) - second);
  }

  @Test
  void shouldSpreadUdpAndLeaveADeadPortWithoutTheController() {
    List<FakeHost> hosts = announce(fabric, fabric.ring(4));
    assertThat(sharesOfFlows(hosts.get(0), hosts.get(2))).allMatch(flows -> flows >= 10);

    fabric.loseControllerAfter(0);
    fabric.cut(at(1, 2), at(2, 1));

    assertThat(sharesOfFlows(hosts.get(0), hosts.get(2))).containsExactly(40L, 0L);
  }

  @Test
  void shouldLeaveOneOfSeveralPathsWhenItsDistantLinkFails() {
    List<FakeHost> hosts = announce(fabric, fabric.ring(4));

    fabric.cut(at(2, 2), at(3, 1));
    fabric.advance(Duration.ofSeconds(3));

    assertThat(sharesOfFlows(hosts.get(0), hosts.get(2))).containsExactly(40L, 0L);
  }

  @Test
  void shouldUseOnePathWithoutMultipath() {
    List<FakeHost> hosts = announce(fabric, fabric.ring(4));

    fabric.configure(app, new Forwarding.Settings(false, "hops", 1000, true));
    fabric.rest();

    assertThat(sharesOfFlows(hosts.get(0), hosts.get(2))).containsExactly(40L, 0L);
  }

  @Test
  void shouldFollowTheCostsOfLinks() {
    List<FakeHost> hosts = announce(fabric, fabric.ring(3));
    fabric.configure(app, new Forwarding.Settings(true, "weight", 1000, true));

    fabric
        .network()
        .apply(
            new NetworkCommand.SetConfiguration(
                LinkMetrics.Setting.WEIGHT.key(new Link(at(1, 2), at(2, 1))), "5"));
    fabric.advance(Duration.ofSeconds(3));

    assertThat(sharesOfFlows(hosts.get(0), hosts.get(1))).containsExactly(40L, 0L);
  }

  @Tag("slow")
  @Test
  void shouldReturnToTheShortestPathWithoutABrokenStateInBetween() {
    List<FakeHost> hosts = announce(fabric, fabric.ring(9));
    fabric.cut(at(1, 2), at(2, 1));
    fabric.advance(Duration.ofMillis(1));
    assertThat(sharesOfFlows(hosts.get(0), hosts.get(1))).containsExactly(40L, 0L);

    // In a ring, a packet is lost only if two neighbours send it to each other.
    fabric.afterEachRule(() ->
        hosts.forEach(host ->
            assertThat(IntStream.rangeClosed(1, 9))
                .noneMatch(dpid -> sendsBy(dpid, 2, host) && sendsBy(dpid % 9 + 1, 1, host))));
    fabric.mend(at(1, 2), at(2, 1));
    fabric.advance(Duration.ofSeconds(3));

    assertThat(sharesOfFlows(hosts.get(7), hosts.get(1))).containsExactly(0L, 40L);
    assertAllTalk(fabric, hosts);
  }

  private boolean sendsBy(int dpid, int port, FakeHost host) {
    return fabric.rules(dpid).stream()
        .anyMatch(rule ->
            rule.match().fields().contains(Field.ETH_DST.is(host.mac()))
                && rule.actions().contains(new Action.Output(port)));
  }

  @Test
  void shouldFindASilentHostAtANewPortBeforeDiscoveryHasDecided() {
    List<FakeHost> hosts = announce(fabric, fabric.ring(4));
    fabric.unplug(at(3, 8));
    fabric.unsettle(at(3, 8));

    fabric.unplug(hosts.get(1).location());
    fabric.advance(Duration.ofMillis(1));
    fabric.move(hosts.get(1), at(3, 8));
    fabric.network().apply(TestNetwork.updatePort(TestNetwork.port(new DatapathId(3), 8, true)));
    fabric.advance(Duration.ofMillis(1));
    hosts.get(0).sendText(hosts.get(1), "hello");
    fabric.advance(Duration.ofMillis(1));

    assertThat(hosts.get(1).heard("hello")).isEqualTo(1);
  }

  @Test
  void shouldLearnTheAddressOfAKnownHostThatSendsNoArp() {
    List<FakeHost> hosts = fabric.linear(2);
    hosts.forEach(host -> host.broadcastText("no address yet"));
    fabric.advance(Duration.ofSeconds(2));

    hosts.get(0).sendUdp(hosts.get(1), 7);
    fabric.rest();

    assertThat(fabric.known(hosts.get(0)).orElseThrow().addresses())
        .containsExactly(hosts.get(0).address());
  }

  @Test
  void shouldKeepAHostWithoutAnAddressOnlyWhileItSends() {
    List<FakeHost> hosts = fabric.linear(2);
    for (int i = 0; i < 100; i++) {
      hosts.get(0).broadcastText("still here");
      fabric.advance(Duration.ofSeconds(5));
      assertThat(destinationsOn(2)).containsExactly(hosts.get(0).mac());
    }

    fabric.advance(Duration.ofMinutes(1));

    assertThat(destinationsOn(2)).isEmpty();
  }

  @Tag("slow")
  @Test
  void shouldGiveALargeNetworkOnlyTheRulesThatItNeeds() {
    fabric.configure(app, new Forwarding.Settings(true, "hops", 10, true));
    List<FakeHost> hosts = announce(fabric, fabric.ring(5));

    hosts.get(0).sendText(hosts.get(1), "hello");
    fabric.advance(Duration.ofSeconds(20));
    long packetIns = fabric.packetIns();
    hosts.get(0).sendText(hosts.get(1), "hello");
    fabric.rest();

    assertThat(hosts.get(1).heard("hello")).isEqualTo(2);
    assertThat(fabric.packetIns()).isEqualTo(packetIns);
    assertThat(destinationsOn(2)).containsExactly(hosts.get(1).mac());
    assertThat(destinationsOn(4)).isEmpty();
    fabric.cut(at(1, 2), at(2, 1));
    fabric.advance(Duration.ofSeconds(1));
    assertAllTalk(fabric, hosts);
    fabric.advance(Duration.ofMinutes(6));
    assertThat(destinationsOn(2)).isEmpty();
  }

  @Test
  void shouldGiveAFullSwitchOnlyTheRulesThatItNeeds() {
    List<FakeHost> hosts = fabric.linear(8);
    fabric.advance(Duration.ofSeconds(1));
    fabric.limitRules(2, fabric.rules(2).size() + 6);
    announce(fabric, hosts);

    hosts.get(0).sendText(hosts.get(7), "hello");
    fabric.rest();

    assertThat(destinationsOn(2)).containsExactly(hosts.get(7).mac());
    assertThat(destinationsOn(3)).hasSize(8);
    assertAllTalk(fabric, hosts);
  }

  /** Discovery still takes the links for cables when a switch has just lost its controller. */
  @Test
  void shouldNotMoveAHostToAPortThatOnlyHearsItsBroadcast() {
    List<FakeHost> hosts = announce(fabric, fabric.linear(3));
    FakeHost far = hosts.get(2);
    Link across = new Link(at(1, 2), at(3, 1));
    fabric
        .network()
        .apply(
            new NetworkCommand.DisconnectSwitch(new DatapathId(2)),
            new NetworkCommand.UpdateLink(across),
            new NetworkCommand.UpdateLink(across.reversed()));
    fabric.advance(Duration.ofSeconds(2));

    fabric.inject(at(1, 2), Frames.announcement(far.mac(), far.address(), 0));
    fabric.advance(Duration.ofMillis(10));

    assertThat(fabric.known(far).orElseThrow().location()).isEqualTo(far.location());
  }

  @Test
  void shouldDeliverFramesWithAPriorityTagOverSwitchesWithOneTable() {
    fabric.addSwitch(1, 3, OpenFlowVersion.OF_1_0);
    fabric.addSwitch(2, 3, OpenFlowVersion.OF_1_0);
    fabric.connect(at(1, 2), at(2, 2));
    FakeHost phone = fabric.addHost(1, at(1, 1));
    FakeHost other = fabric.addHost(2, at(2, 1));
    fabric.introduce(phone, other);
    other.received().clear();
    byte[] tagged =
        TaggedFrames.withPriorityTag(
            Frames.ethernet(other.mac(), phone.mac(), 0, 0x88b5, new byte[46]));

    phone.send(tagged);
    fabric.advance(Duration.ofMillis(1));

    assertThat(other.received()).hasSize(1);
  }

  @Test
  void shouldLeaveALinkAsSoonAsOneOfItsDirectionsIsGone() {
    List<FakeHost> hosts = announce(fabric, fabric.ring(5));

    fabric.network().apply(new NetworkCommand.RemoveLink(new Link(at(2, 1), at(1, 2))));
    fabric.advance(Duration.ofMillis(1));

    assertThat(sharesOfFlows(hosts.get(0), hosts.get(1))).containsExactly(40L, 0L);
  }

  /** A new master probes all ports again, while the switch goes on forwarding. */
  @Test
  void shouldLearnAHostThatSpeaksOnlyWhileItsPortIsProbed() {
    List<FakeHost> hosts = fabric.linear(2);
    announce(fabric, hosts.subList(0, 1));
    FakeHost late = hosts.get(1);
    fabric.unsettle(late.location());

    late.broadcastText("once");
    fabric.advance(Duration.ofSeconds(1));
    fabric.settle(late.location());
    fabric.rest();

    assertThat(destinationsOn(1)).contains(late.mac());
  }
}
