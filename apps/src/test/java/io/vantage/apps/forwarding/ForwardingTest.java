package io.vantage.apps.forwarding;

import static io.vantage.kit.Fabric.at;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.TaggedFrames;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkCommand;
import io.vantage.path.Paths;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ForwardingTest {
  private final Fabric fabric = new Fabric(new Forwarding());

  @AfterEach
  void close() {
    fabric.close();
  }

  @Test
  void shouldRerouteOnTheReplicaThatFollowsADeadLeader() {
    try (Fabric cluster = Fabric.cluster(3, () -> List.of(new Forwarding()))) {
      List<FakeHost> ring = cluster.ring(4);
      cluster.introduce(ring.get(0), ring.get(1));

      cluster.killLeader();
      cluster.cut(Fabric.at(1, 2), Fabric.at(2, 1));
      cluster.rest();
      ring.get(0).sendText(ring.get(1), "the long way");
      cluster.rest();

      assertThat(ring.get(1).heard("the long way")).isEqualTo(1);
      assertThat(cluster.rules(3)).isNotEmpty();
    }
  }

  @Test
  void shouldForwardFramesWithAPriorityTagByTheRulesForUntaggedOnes() {
    List<FakeHost> hosts = fabric.linear(3);
    fabric.introduce(hosts.get(0), hosts.get(2));
    long misses = fabric.misses();
    byte[] frame =
        Frames.ethernet(
            hosts.get(2).mac(), hosts.get(0).mac(), 0, 0x88b5, "urgent".getBytes(UTF_8));

    hosts.get(0).send(TaggedFrames.withPriorityTag(frame));
    fabric.rest();

    assertThat(hosts.get(2).heard("urgent")).isEqualTo(1);
    assertThat(fabric.misses()).isEqualTo(misses);
  }

  private static NetworkCommand known(FakeHost host) {
    return new NetworkCommand.UpdateHost(
        new Host(host.mac(), 0, Set.of(host.address()), host.location(), 1));
  }

  @Test
  void shouldKeepAPacketInTheMiddleOfItsWayUntilItsReceiverIsKnown() {
    List<FakeHost> hosts = fabric.linear(3);
    MacAddress receiver = hosts.get(2).mac();

    fabric.inject(
        at(2, 1),
        Frames.ethernet(receiver, hosts.get(0).mac(), 0, 0x88b5, "early".getBytes(UTF_8)));
    fabric.rest();
    assertThat(hosts).allMatch(host -> host.heard("early") == 0);

    fabric.network().apply(known(hosts.get(2)));
    fabric.until("the packet", () -> hosts.get(2).heard("early") == 1);
    assertThat(hosts.get(1).heard("early")).as("no broadcast").isZero();
  }

  @Test
  void shouldFollowAHostThatMoves() {
    List<FakeHost> hosts = fabric.ring(4);
    FakeHost mover = hosts.get(1);
    fabric.introduce(hosts.get(0), mover);

    fabric.move(mover, at(3, 8));
    mover.sendText(hosts.get(0), "I have moved");
    fabric.until(
        "the move to be known",
        () -> fabric.known(mover).filter(h -> h.location().equals(at(3, 8))).isPresent());
    fabric.rest();
    hosts.get(0).sendText(mover, "noted");
    fabric.rest();

    assertThat(hosts.get(0).heard("I have moved")).isEqualTo(1);
    assertThat(mover.heard("noted")).isEqualTo(1);
  }

  @Test
  void shouldKeepABroadcastUntilTheSendersPortHasSettled() {
    fabric.unsettle(at(1, Fabric.HOST_PORT));
    List<FakeHost> hosts = fabric.linear(2);

    hosts.get(0).askFor(hosts.get(1));
    fabric.rest();
    assertThat(fabric.known(hosts.get(0))).isEmpty();
    assertThat(hosts.get(1).received()).isEmpty();

    fabric.settle(at(1, Fabric.HOST_PORT));
    fabric.until("an answer", () -> hosts.get(0).heardArp(Arp.REPLY) == 1);
    assertThat(hosts.get(1).heardArp(Arp.REQUEST)).isEqualTo(1);
  }

  @Test
  void shouldSendNoBroadcastByAPortThatTurnedOutToBeALinks() {
    fabric.unsettle(at(1, 3));
    fabric.unsettle(at(2, 3));
    List<FakeHost> hosts = fabric.linear(2);
    fabric.wire(at(1, 3), at(2, 3));

    hosts.get(0).askFor(hosts.get(1));
    fabric.until("an answer", () -> hosts.get(0).heardArp(Arp.REPLY) == 1);
    fabric.connect(at(1, 3), at(2, 3));
    fabric.settle(at(1, 3));
    fabric.settle(at(2, 3));
    long misses = fabric.misses();
    fabric.rest();

    assertThat(fabric.misses()).isEqualTo(misses);
    assertThat(hosts.get(1).heardArp(Arp.REQUEST)).isEqualTo(1);
  }

  @Test
  void shouldLetNoFirstPacketAndNoBroadcastPassADropRuleOnTheWay() {
    List<FakeHost> hosts = fabric.linear(3);
    FakeHost sender = hosts.get(0);
    FlowRule drop =
        FlowRule.on(at(2, 1).dpid())
            .table(0)
            .priority(200)
            .match(Field.ETH_SRC.is(sender.mac()))
            .build();
    fabric.network().apply(new NetworkCommand.AddFlows(drop.dpid(), List.of(drop)));
    fabric.rest();

    sender.sendText(hosts.get(2), "hello");
    fabric.rest();
    fabric.network().apply(known(hosts.get(2)));
    sender.sendText(hosts.get(2), "hello");
    sender.broadcastText("hello");
    fabric.rest();

    assertThat(hosts).allMatch(host -> host.heard("hello") == 0);
  }

  @Test
  void shouldKeepNetworksWithoutACableApart() {
    fabric.addSwitch(1, 2);
    fabric.addSwitch(2, 2);
    FakeHost here = fabric.addHost(1, at(1, 1));
    FakeHost there = fabric.addHost(2, at(2, 1));
    fabric.network().apply(known(there));

    here.askFor(there);
    here.broadcastText("hello");
    here.sendText(there, "hello");
    fabric.rest();

    assertThat(there.received()).isEmpty();
    assertThat(here.received()).isEmpty();
  }

  @Test
  void shouldDeliverAFloodedPacketOnceThoughItsReceiverBecomesKnownOnTheWay() {
    fabric.configure(
        new Forwarding(), new Forwarding.Settings(true, "hops", 0, true)); // The controller floods.

    List<FakeHost> hosts = fabric.ring(5);
    FakeHost receiver = hosts.get(3);
    long misses = fabric.misses();

    hosts.get(1).sendText(receiver, "once");
    fabric.until("the flood to start", () -> fabric.misses() > misses);
    fabric.network().apply(known(receiver));
    fabric.rest();

    assertThat(receiver.heard("once")).isEqualTo(1);
  }

  @Test
  void shouldKeepVlansApart() {
    List<FakeHost> hosts = fabric.linear(2);
    fabric.introduce(hosts.get(0), hosts.get(1));
    var nobody = InetAddresses.forString("10.9.9.9");

    hosts.get(0).send(Frames.arpRequest(hosts.get(0).mac(), nobody, hosts.get(1).address(), 7));
    fabric.until("the request itself", () -> hosts.get(1).heardArp(Arp.REQUEST) == 2);
    fabric.rest();

    assertThat(fabric.network().view().topology().host(hosts.get(0).mac(), 7)).isPresent();
    assertThat(fabric.known(hosts.get(0)).orElseThrow().addresses())
        .containsExactly(hosts.get(0).address());
  }

  @Test
  void shouldBringBroadcastsToEveryHostOnceInAnyTopology() {
    long seed = System.nanoTime();
    Random random = new Random(seed);
    int switches = 12;
    List<FakeHost> hosts = new ArrayList<>();
    for (int i = 1; i <= switches; i++) {
      fabric.addSwitch(i, 16);
      hosts.add(fabric.addHost(i, at(i, 16)));
    }
    Set<String> linked = new HashSet<>();
    int[] nextPort = new int[switches + 1];
    for (int i = 0; i < 24; i++) {
      int a = 1 + random.nextInt(switches);
      int b = 1 + random.nextInt(switches);
      if (a != b && linked.add(Math.min(a, b) + "-" + Math.max(a, b))) {
        fabric.connect(at(a, ++nextPort[a]), at(b, ++nextPort[b]));
      }
    }

    fabric.awaitSpanningTree();
    for (FakeHost sender : hosts) {
      sender.send(
          Frames.ethernet(
              MacAddress.BROADCAST,
              sender.mac(),
              0,
              0x88b5,
              ("from " + sender.mac()).getBytes(UTF_8)));
    }
    fabric.rest();

    Paths paths = new Paths(fabric.network().view()::topology);
    for (FakeHost sender : hosts) {
      for (FakeHost receiver : hosts) {
        boolean isJoined = paths.shortest(sender.location(), receiver.location()).isPresent();
        assertThat(receiver.heard("from " + sender.mac()))
            .as("seed %d: %s to %s", seed, sender.mac(), receiver.mac())
            .isEqualTo(sender != receiver && isJoined ? 1 : 0);
      }
    }
  }
}
