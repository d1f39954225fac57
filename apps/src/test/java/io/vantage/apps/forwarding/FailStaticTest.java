package io.vantage.apps.forwarding;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.packet.Frames;
import io.vantage.network.NetworkCommand;
import io.vantage.network.TestNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Pushes frames through the rules while the controller is gone, or dies in the middle of a change.
 */
class FailStaticTest {
  private final Fabric fabric = new Fabric(new Forwarding());

  @AfterEach
  void close() {
    fabric.close();
  }

  /** Makes hosts known without any conversation between them. */
  static List<FakeHost> announce(Fabric fabric, List<FakeHost> hosts) {
    hosts.forEach(host -> host.send(Frames.announcement(host.mac(), host.address(), 0)));
    fabric.advance(Duration.ofSeconds(2));
    return hosts;
  }

  static void assertAllTalk(Fabric fabric, List<FakeHost> hosts) {
    for (FakeHost sender : hosts) {
      hosts.forEach(host -> host.received().clear());
      List<FakeHost> others = hosts.stream().filter(host -> host != sender).toList();
      others.forEach(sender::askFor);
      others.forEach(other -> sender.sendText(other, "unicast"));
      sender.broadcastText("broadcast");
      fabric.advance(Duration.ofMillis(1));
      for (FakeHost other : others) {
        assertThat(sender.neighbour(other.address())).contains(other.mac());
        assertThat(other.heard("unicast")).as("%s to %s", sender.mac(), other.mac()).isEqualTo(1);
        assertThat(other.heard("broadcast")).isEqualTo(1);
      }
    }
  }

  @Test
  void shouldNeedNoPacketInAndNoCommitForKnownHosts() {
    List<FakeHost> hosts = announce(fabric, fabric.ring(6));
    long packetIns = fabric.packetIns();
    long commits = fabric.applied();

    fabric.advance(Duration.ofMinutes(10));
    assertAllTalk(fabric, hosts);

    assertThat(fabric.packetIns()).isEqualTo(packetIns);
    assertThat(fabric.applied()).isEqualTo(commits);
  }

  @Test
  void shouldConnectKnownHostsOverOpenFlow10WithoutTheController() {
    List<FakeHost> hosts = new ArrayList<>();
    for (int i = 1; i <= 4; i++) {
      fabric.addSwitch(i, 3, i == 2 ? OpenFlowVersion.OF_1_3 : OpenFlowVersion.OF_1_0);
      hosts.add(fabric.addHost(i, at(i, 3)));
    }
    IntStream.rangeClosed(1, 4).forEach(i -> fabric.connect(at(i, 2), at(i % 4 + 1, 1)));
    fabric.advance(Duration.ofSeconds(1));
    assertAllTalk(fabric, announce(fabric, hosts));

    fabric.loseControllerAfter(0);

    assertAllTalk(fabric, hosts);
  }

  @Test
  void shouldLeaveTheRulesUntouchedWhenTheMasterChanges() {
    try (Fabric cluster = Fabric.cluster(3, () -> List.of(new Forwarding()))) {
      announce(cluster, cluster.ring(4));
      long commits = cluster.applied();

      cluster.killLeader();
      cluster.advance(Duration.ofMinutes(1));

      assertThat(cluster.applied()).isEqualTo(commits);
    }
  }

  static IntStream changes() {
    return IntStream.range(0, 30).map(i -> 2 * i);
  }

  @Test
  void shouldNotLoopIfTheControllerDiesHalfwayThroughARepair() {
    shouldNotLoopIfTheControllerDiesAfterALinkFailsAndTheLinkReturns(/* changes= */ 15);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("changes")
  void shouldNotLoopIfTheControllerDiesAfterALinkFailsAndTheLinkReturns(int changes) {
    List<FakeHost> hosts = announce(fabric, fabric.ring(5));

    fabric.loseControllerAfter(changes);
    fabric.cut(at(1, 2), at(2, 1));
    fabric.advance(Duration.ofSeconds(2));
    fabric.loseControllerAfter(0);
    fabric.wire(at(1, 2), at(2, 1));

    assertNoLoop(hosts);
  }

  @Tag("slow")
  @Test
  void shouldOpenNoLinkUntilTheOldOneIsConfirmedAsClosed() {
    fabric.configure(new Forwarding(), new Forwarding.Settings(true, "hops", 1000, false));
    List<FakeHost> hosts = announce(fabric, fabric.ring(5));

    fabric.confirm(false);
    fabric.cut(at(2, 2), at(3, 1)); // The link that has closed the ring, from 5 to 1, is blocked.
    fabric.advance(Duration.ofMinutes(2));
    hosts.get(0).broadcastText("hello");
    fabric.rest();

    assertThat(hosts.get(1).heard("hello")).isEqualTo(1);
    assertThat(hosts.get(4).heard("hello")).isZero();
  }

  @Test
  void shouldNotLoopIfASilentLinkReturnsWithoutTheController() {
    List<FakeHost> hosts = announce(fabric, fabric.ring(5));
    Link silent = new Link(at(1, 2), at(2, 1));

    fabric
        .network()
        .apply(
            new NetworkCommand.RemoveLink(silent),
            new NetworkCommand.RemoveLink(silent.reversed()));
    fabric.advance(Duration.ofMinutes(3));
    fabric.loseControllerAfter(0);

    assertAllTalk(fabric, hosts);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 4})
  void shouldAvoidADisconnectedSwitchButReachItsHost(int dpid) {
    List<FakeHost> hosts = announce(fabric, fabric.ring(5));
    fabric.advance(Duration.ofSeconds(20));

    fabric.network().apply(new NetworkCommand.DisconnectSwitch(new DatapathId(dpid)));
    fabric.advance(Duration.ofSeconds(3));
    assertAllTalk(fabric, hosts);
    long sent = fabric.sent(at(dpid, 1)) + fabric.sent(at(dpid, 2));
    hosts.remove(dpid - 1);
    hosts.forEach(sender -> hosts.forEach(other -> sender.sendText(other, "around")));
    fabric.advance(Duration.ofMillis(1));

    assertThat(fabric.sent(at(dpid, 1)) + fabric.sent(at(dpid, 2))).isEqualTo(sent);
  }

  @Test
  void shouldNotLoopIfALinkReturnsWithCarrierFirstAndWithFramesLater() {
    List<FakeHost> hosts = announce(fabric, fabric.ring(4));
    fabric.cut(at(1, 2), at(2, 1));
    fabric.advance(Duration.ofSeconds(2));

    List.of(at(1, 2), at(2, 1))
        .forEach(end ->
            fabric
                .network()
                .apply(TestNetwork.updatePort(TestNetwork.port(end.dpid(), end.port(), true))));
    fabric.advance(Duration.ofSeconds(5));
    fabric.loseControllerAfter(0);
    fabric.wire(at(1, 2), at(2, 1));

    assertAllTalk(fabric, hosts);
  }

  @Test
  void shouldNotLoopIfASwitchDisconnectsBeforeItHasClosedItsPort() {
    List<FakeHost> hosts = announce(fabric, fabric.ring(7));
    fabric.advance(Duration.ofSeconds(20));
    fabric.stall(3);

    for (int dpid = 2; dpid <= 3; dpid++) {
      fabric.network().apply(new NetworkCommand.DisconnectSwitch(new DatapathId(dpid)));
      fabric.advance(Duration.ofSeconds(2));
    }

    assertNoLoop(hosts);
  }

  private void assertNoLoop(List<FakeHost> hosts) {
    hosts.forEach(sender -> sender.broadcastText("from " + sender.mac()));
    fabric.advance(Duration.ofMillis(1));
    for (FakeHost sender : hosts) {
      assertThat(hosts).allMatch(host -> host.heard("from " + sender.mac()) <= 1);
    }
  }
}
