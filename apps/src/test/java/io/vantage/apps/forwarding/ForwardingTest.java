package io.vantage.apps.forwarding;

import static io.vantage.kit.Fabric.at;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import io.vantage.cluster.OverloadedException;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.Field;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowRule;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.TaggedFrames;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TransportHeader.NeighbourAdvertisement;
import io.vantage.network.NetworkCommand;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.path.Paths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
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
      ring.get(0).tell(ring.get(1), "the long way");
      cluster.rest();

      assertThat(ring.get(1).heard("the long way")).isEqualTo(1);
      assertThat(cluster.rules(3)).isNotEmpty();
    }
  }

  @Test
  void shouldConnectHostsAcrossThreeSwitches() {
    List<FakeHost> hosts = fabric.linear(3);

    fabric.introduce(hosts.get(0), hosts.get(2));
    long misses = fabric.misses();
    hosts.get(0).tell(hosts.get(2), "hello");
    hosts.get(2).tell(hosts.get(0), "welcome");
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

  /** Such switches do not remove the tag before their rules for hosts see the frame. */
  @Test
  void shouldForwardFramesWithAPriorityTagByRulesOnSwitchesWithOneTable() {
    fabric.addSwitch(1, 3, OpenFlowVersion.OF_1_0);
    fabric.addSwitch(2, 3, OpenFlowVersion.OF_1_0);
    fabric.connect(at(1, 2), at(2, 2));
    fabric.connect(at(1, 3), at(2, 3));
    FakeHost phone = fabric.addHost(1, at(1, 1));
    FakeHost other = fabric.addHost(2, at(2, 1));
    fabric.introduce(phone, other);
    fabric.advance(Duration.ofSeconds(1)); // rules of a pair are not added again at once
    byte[] frame = Frames.ethernet(other.mac(), phone.mac(), 0, 0x88b5, "urgent".getBytes(UTF_8));
    byte[] tagged = TaggedFrames.withPriorityTag(frame);
    phone.send(tagged);
    fabric.rest();
    long misses = fabric.misses();

    phone.send(tagged);
    fabric.rest();
    assertThat(other.heard("urgent")).isEqualTo(1);
    assertThat(fabric.misses()).isEqualTo(misses);

    fabric.cut(at(1, 2), at(2, 2));
    fabric.rest();
    phone.send(tagged);
    fabric.rest();
    assertThat(other.received()).as("no rule into the cut link is left").endsWith(tagged);
  }

  @Test
  void shouldLeaveTheOtherRulesOfAPathAloneWhileOneSwitchHasNoRoomForItsRule() {
    List<FakeHost> hosts = fabric.linear(3);
    fabric.refuse(2, true);
    fabric.introduce(hosts.get(0), hosts.get(2));
    List<FlowEntry> before = fabric.network().view().flows(at(1, 1).dpid());

    for (int second = 0; second < 5; second++) {
      fabric.advance(Duration.ofSeconds(1));
      hosts.get(0).tell(hosts.get(2), "more");
      hosts.get(2).tell(hosts.get(0), "thanks");
    }
    fabric.rest();

    assertThat(hosts.get(2).heard("more")).isEqualTo(5);
    assertThat(before).hasSize(2);
    assertThat(fabric.network().view().flows(at(1, 1).dpid())).isEqualTo(before);
  }

  @Test
  void shouldDeliverThePacketThatAskedForTheRules() {
    List<FakeHost> hosts = fabric.linear(3);
    fabric.network().apply(known(hosts.get(2)));

    hosts.get(0).tell(hosts.get(2), "first");
    fabric.rest();

    assertThat(hosts.get(2).heard("first")).isEqualTo(1);
    assertThat(fabric.rules(2)).hasSize(2);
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
  void shouldKeepPacketsAgainAfterItHadTooManyTasks() {
    Forwarding forwarding = new Forwarding();
    AtomicReference<AppContext> context = new AtomicReference<>();
    App busy =
        new App() {
          @Override
          public String name() {
            return forwarding.name();
          }

          @Override
          public void start(AppContext given) {
            context.set(given);
            forwarding.start(given);
          }
        };
    try (Fabric crowded = new Fabric(busy)) {
      List<FakeHost> hosts = crowded.linear(3);
      byte[] early =
          Frames.ethernet(
              hosts.get(2).mac(), hosts.get(0).mac(), 0, 0x88b5, "early".getBytes(UTF_8));
      assertThatThrownBy(
              () -> {
                while (true) {
                  context.get().schedule(Duration.ofSeconds(1), () -> {});
                }
              })
          .isInstanceOf(OverloadedException.class);
      byte[] stray =
          Frames.ethernet(new MacAddress(99), hosts.get(0).mac(), 0, 0x88b5, new byte[0]);
      for (int i = 0; i < 1_000; i++) {
        crowded.inject(at(2, 1), stray);
      }
      crowded.advance(Duration.ofSeconds(2));

      crowded.inject(at(2, 1), early);
      crowded.advance(Duration.ofMillis(10));
      crowded.network().apply(known(hosts.get(2)));
      crowded.until("the last packet", () -> hosts.get(2).heard("early") == 1);
      assertThat(hosts.get(1).heard("early")).as("kept, and not flooded").isZero();
    }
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
  void shouldFollowAHostThatMoves() {
    List<FakeHost> hosts = fabric.ring(4);
    FakeHost mover = hosts.get(1);
    fabric.introduce(hosts.get(0), mover);

    fabric.move(mover, at(3, 8));
    mover.tell(hosts.get(0), "I have moved");
    fabric.until(
        "the move to be known",
        () -> fabric.known(mover).filter(h -> h.location().equals(at(3, 8))).isPresent());
    fabric.rest();
    hosts.get(0).tell(mover, "noted");
    fabric.rest();

    assertThat(hosts.get(0).heard("I have moved")).isEqualTo(1);
    assertThat(mover.heard("noted")).isEqualTo(1);
  }

  @Test
  void shouldCommitOnceForManyPacketsOfOnePair() {
    fabric.confirm(false);
    List<FakeHost> hosts = fabric.linear(3);
    fabric.network().apply(known(hosts.get(0)), known(hosts.get(2)));
    long before = fabric.applied();

    for (int i = 0; i < 100; i++) {
      hosts.get(0).tell(hosts.get(2), "burst");
    }
    fabric.rest();

    assertThat(hosts.get(2).heard("burst")).isEqualTo(100);
    assertThat(fabric.applied() - before).as("one command per switch").isEqualTo(3);
  }

  @Test
  void shouldKeepABroadcastUntilTheSendersPortHasSettled() {
    List<FakeHost> hosts = fabric.linear(2);
    fabric.unsettle(at(1, Fabric.HOST_PORT));

    hosts.get(0).askFor(hosts.get(1));
    fabric.rest();
    assertThat(fabric.known(hosts.get(0))).isEmpty();
    assertThat(hosts.get(1).received()).isEmpty();

    fabric.settle(at(1, Fabric.HOST_PORT));
    fabric.until("an answer", () -> hosts.get(0).heardArp(Arp.REPLY) == 1);
    assertThat(hosts.get(1).heardArp(Arp.REQUEST)).isEqualTo(1);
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
  void shouldSendNoBroadcastByAPortThatTurnedOutToBeALinks() {
    List<FakeHost> hosts = fabric.linear(2);
    fabric.wire(at(1, 3), at(2, 3));
    fabric.unsettle(at(1, 3));
    fabric.unsettle(at(2, 3));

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
  void shouldNotSendToAHostThatWasSeenWhereALinkIs() {
    List<FakeHost> hosts = fabric.linear(3);
    FakeHost other = hosts.get(2);
    Link back = new Link(at(2, 1), at(1, 2));
    fabric
        .network()
        .apply(
            new NetworkCommand.UpdateHost(
                new Host(other.mac(), 0, Set.of(other.address()), back.from(), 1)));

    hosts.get(0).tell(other, "hello");
    fabric.rest();

    assertThat(other.heard("hello")).isEqualTo(1);
    assertThat(fabric.rules(1)).isEmpty();
  }

  @Test
  void shouldLetNoFirstPacketAndNoBroadcastPassADropRuleOnTheWay() {
    List<FakeHost> hosts = fabric.linear(3);
    FakeHost sender = hosts.get(0);
    FlowRule drop =
        FlowRule.on(at(2, 1).dpid()).priority(200).match(Field.ETH_SRC.is(sender.mac())).build();
    fabric.network().apply(new NetworkCommand.AddFlows(drop.dpid(), List.of(drop)));
    fabric.rest();

    sender.tell(hosts.get(2), "hello");
    fabric.rest();
    fabric.network().apply(known(hosts.get(2)));
    sender.tell(hosts.get(2), "hello");
    sender.tellAll("hello");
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
    here.tellAll("hello");
    here.tell(there, "hello");
    fabric.rest();

    assertThat(there.received()).isEmpty();
    assertThat(here.received()).isEmpty();
  }

  @Test
  void shouldDeliverAFloodedPacketOnceThoughItsReceiverBecomesKnownOnTheWay() {
    List<FakeHost> hosts = fabric.ring(5);
    FakeHost receiver = hosts.get(3);
    long misses = fabric.misses();

    hosts.get(1).tell(receiver, "once");
    fabric.until("the flood to start", () -> fabric.misses() > misses);
    fabric.network().apply(known(receiver));
    fabric.rest();

    assertThat(receiver.heard("once")).isEqualTo(1);
  }

  @Test
  void shouldMoveAStreamIntoTheSwitchesAndOntoANewTreeAfterTheForwardDelay() {
    List<FakeHost> hosts = fabric.ring(4);
    FakeHost sender = hosts.get(0);
    for (String text : List.of("first", "second")) {
      sender.tellAll(text);
      fabric.advance(Duration.ofMillis(600));
    }
    long misses = fabric.misses();
    sender.tellAll("by rules");
    fabric.rest();
    assertThat(fabric.misses()).isEqualTo(misses);

    fabric.cut(at(1, 2), at(2, 1));
    fabric.advance(Duration.ofMillis(500));
    sender.tellAll("early");
    fabric.advance(Duration.ofMillis(800));
    sender.tellAll("late");
    fabric.rest();

    assertThat(hosts.get(1).heard("early")).as("behind the new link of the tree").isZero();
    assertThat(hosts.subList(1, 4))
        .allMatch(host -> host.heard("by rules") == 1 && host.heard("late") == 1);
  }

  @Test
  void shouldEndTheRulesOfAStreamWhenItStops() {
    List<FakeHost> hosts = fabric.linear(2);
    for (String text : List.of("first", "second")) {
      hosts.get(0).tellAll(text);
      fabric.advance(Duration.ofMillis(600));
    }

    fabric.stop(new Forwarding());
    fabric.advance(Duration.ofMillis(200));
    hosts.get(0).tellAll("stopped");
    fabric.rest();

    assertThat(hosts.get(1).heard("stopped")).isZero();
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
