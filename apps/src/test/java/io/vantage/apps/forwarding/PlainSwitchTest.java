package io.vantage.apps.forwarding;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.network.NetworkCommand;
import io.vantage.network.TestNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Hosts on a switch of others that stands between ours. */
class PlainSwitchTest {
  private static final int PLAIN = 100;

  private final Fabric fabric = new Fabric(new Forwarding());
  private final List<FakeHost> hosts = new ArrayList<>();

  @AfterEach
  void close() {
    fabric.close();
  }

  /** Switches with a host each, all on a plain switch, which has two hosts. */
  private void build(int switches) {
    var joined = new ConnectPoint[switches];
    for (int i = 1; i <= switches; i++) {
      fabric.addSwitch(i, 4);
      hosts.add(fabric.addHost(i, at(i, 1)));
      joined[i - 1] = at(i, 2);
    }
    fabric.join(PLAIN, switches + 2, joined);
    hosts.add(fabric.addHost(50, at(PLAIN, switches + 1)));
    hosts.add(fabric.addHost(51, at(PLAIN, switches + 2)));
    fabric.advance(Duration.ofSeconds(5));
  }

  private void shouldConnectAll() {
    for (FakeHost asker : hosts) {
      for (FakeHost other : hosts) {
        if (other != asker) {
          long requests = other.heardArp(Arp.REQUEST);
          asker.askFor(other);
          fabric.rest();
          assertThat(asker.neighbour(other.address())).contains(other.mac());
          assertThat(other.heardArp(Arp.REQUEST) - requests).isBetween(0L, 2L);
          String text = asker.mac() + " to " + other.mac();
          asker.sendText(other, text);
          fabric.rest();
          other.sendText(asker, "back " + text);
          fabric.rest();
          assertThat(other.heard(text)).as(text).isEqualTo(1);
          assertThat(asker.heard("back " + text)).as("back " + text).isEqualTo(1);
        }
      }
    }
  }

  @Test
  void shouldReachHostsOnBothSidesAndOnTheSwitchItself() {
    build(2);
    shouldConnectAll();
  }

  @Test
  void shouldReachThemBesideADirectLinkToo() {
    build(2);
    fabric.connect(at(1, 3), at(2, 3));
    shouldConnectAll();
  }

  @Test
  void shouldReachThemOnASwitchWithThreeNeighbours() {
    build(3);
    fabric.connect(at(1, 3), at(3, 3));
    shouldConnectAll();
  }

  @Test
  void shouldBringBroadcastsToEveryHostOnce() {
    build(3);
    fabric.connect(at(1, 3), at(2, 3));
    for (FakeHost sender : hosts) {
      String text = "from " + sender.mac();
      sender.broadcastText(text);
      fabric.rest();
      assertThat(hosts)
          .filteredOn(host -> host != sender)
          .allSatisfy(host -> assertThat(host.heard(text)).as(text).isEqualTo(1));
    }
  }

  /** The rules of a pair would go on to send to the switch, which knows no way there any more. */
  @Test
  void shouldFindAnotherWayWhenOneNeighbourLosesTheSwitch() {
    build(3);
    fabric.connect(at(1, 3), at(2, 3));
    FakeHost first = hosts.get(0);
    FakeHost second = hosts.get(1);
    FakeHost onSwitch = hosts.get(3);
    fabric.introduce(second, first);
    fabric.introduce(first, onSwitch);

    unplug(at(1, 2), at(2, 2), at(3, 2));
    fabric.advance(Duration.ofSeconds(6));
    first.sendText(onSwitch, "by the other way");
    second.sendText(first, "hello");
    fabric.rest();

    assertThat(onSwitch.heard("by the other way")).isEqualTo(1);
    assertThat(first.heard("hello")).isEqualTo(1);
  }

  private void unplug(ConnectPoint port, ConnectPoint... others) {
    fabric.unplug(port);
    for (ConnectPoint other : others) {
      fabric.network().apply(new NetworkCommand.RemoveLink(new Link(other, port)));
    }
  }

  @Test
  void shouldReachAHostThatHasLeftTheSwitch() {
    build(2);
    FakeHost mobile = hosts.get(2);
    fabric.addSwitch(3, 4);
    fabric.connect(at(2, 3), at(3, 3));
    FakeHost far = fabric.addHost(60, at(3, 1));
    fabric.introduce(far, mobile);

    fabric.move(mobile, at(3, 2));
    mobile.sendText(hosts.get(0), "here I am");
    fabric.advance(Duration.ofSeconds(6));
    far.sendText(mobile, "hello");
    fabric.rest();

    assertThat(mobile.heard("hello")).isEqualTo(1);
  }

  @Test
  void shouldFindASilentHostThatHasComeBackToTheSwitch() {
    build(2);
    FakeHost mobile = hosts.get(2);
    ConnectPoint home = mobile.location();
    fabric.addSwitch(3, 4);
    fabric.connect(at(2, 3), at(3, 3));
    fabric.move(mobile, at(3, 2));
    fabric.introduce(mobile, hosts.get(0));

    fabric.unplug(at(3, 2));
    fabric.move(mobile, home);
    fabric.advance(Duration.ofSeconds(15));

    assertThat(fabric.known(mobile).orElseThrow().location()).isEqualTo(at(1, 2));
    hosts.get(1).sendText(mobile, "hello");
    fabric.rest();
    assertThat(mobile.heard("hello")).isEqualTo(1);
  }

  /** What it sends comes by a link; rules for the answers would lead to the port that is gone. */
  @Test
  void shouldMakeNoRulesToAPortThatIsGone() {
    build(2);
    FakeHost mobile = hosts.get(2);
    ConnectPoint home = mobile.location();
    fabric.addSwitch(3, 4);
    fabric.connect(at(2, 3), at(3, 3));
    FakeHost far = fabric.addHost(60, at(3, 1));
    fabric.move(mobile, at(3, 2));
    fabric.introduce(mobile, far);

    fabric.unplug(at(3, 2));
    fabric.move(mobile, home);
    fabric.advance(Duration.ofSeconds(1));
    far.sendText(mobile, "where are you");
    fabric.rest();
    mobile.sendText(far, "here");
    fabric.rest();
    far.sendText(mobile, "hello");
    fabric.rest();

    assertThat(mobile.heard("hello")).isEqualTo(1);
  }

  /** Its own packets still take the detour, so the switch sends there what is for it. */
  @Test
  void shouldReachAHostWhosePacketsStillTakeADetour() {
    takeDetour();
    FakeHost first = hosts.get(0);
    FakeHost third = hosts.get(2);
    FakeHost onSwitch = hosts.get(3);

    for (int second = 1; second <= 20; second++) {
      first.sendText(onSwitch, "still " + second);
      fabric.rest();
      third.sendText(first, "hello " + second);
      fabric.advance(Duration.ofSeconds(1));
      assertThat(onSwitch.heard("still " + second)).as("still %d", second).isEqualTo(1);
      assertThat(first.heard("hello " + second)).as("hello %d", second).isEqualTo(1);
    }
  }

  /** Has the switch learn the first host behind the second of ours, where it no more is. */
  private void takeDetour() {
    build(3);
    fabric.connect(at(1, 3), at(2, 3));
    FakeHost first = hosts.get(0);
    FakeHost onSwitch = hosts.get(3);
    hosts.get(2).broadcastText("here I am");
    unplug(at(1, 2), at(2, 2), at(3, 2));
    fabric.introduce(first, onSwitch);
    onSwitch.sendText(first, "by the detour");
    fabric.rest();
    plugIn(at(1, 2), 1, at(2, 2), at(3, 2));
  }

  /** It is silent now, so the switch does not learn better by itself. */
  @Test
  void shouldReachAHostWhosePacketsHaveTakenADetour() {
    takeDetour();
    FakeHost first = hosts.get(0);
    FakeHost third = hosts.get(2);
    fabric.advance(Duration.ofSeconds(15));

    third.sendText(first, "by the controller");
    fabric.rest();
    third.sendText(first, "lost");
    fabric.rest();
    for (int second = 1; second <= 20; second++) {
      third.sendText(first, "hello " + second);
      fabric.advance(Duration.ofSeconds(1));
      assertThat(first.heard("hello " + second)).as("hello %d", second).isEqualTo(1);
    }
  }

  @Test
  void shouldLoseNoAnswerToAHostWhosePacketsHaveTakenADetour() {
    takeDetour();
    FakeHost first = hosts.get(0);
    FakeHost third = hosts.get(2);
    fabric.advance(Duration.ofSeconds(15));

    first.sendText(third, "question");
    fabric.rest();
    third.sendText(first, "answer");
    fabric.rest();

    assertThat(third.heard("question")).isEqualTo(1);
    assertThat(first.heard("answer")).isEqualTo(1);
  }

  /**
   * The switch learns it where the detour comes in, and drops what others send to it from there.
   */
  @Test
  void shouldEndADetourThatIsNoLongerNeeded() {
    takeLongDetour();
    FakeHost first = hosts.get(0);
    FakeHost third = hosts.get(2);

    for (int second = 1; second <= 20; second++) {
      third.sendText(hosts.get(3), "still " + second);
      fabric.rest();
      first.sendText(third, "hello " + second);
      fabric.advance(Duration.ofSeconds(1));
    }

    assertThat(third.heard("hello 19")).isEqualTo(1);
    assertThat(third.heard("hello 20")).isEqualTo(1);
  }

  @Test
  void shouldReachASilentHostFromWhereItsDetourCameIn() {
    takeLongDetour();
    FakeHost third = hosts.get(2);
    fabric.advance(Duration.ofSeconds(15));

    for (int second = 1; second <= 5; second++) {
      hosts.get(0).sendText(third, "hello " + second);
      fabric.advance(Duration.ofSeconds(1));
      assertThat(third.heard("hello " + second)).as("hello %d", second).isEqualTo(1);
    }
  }

  /** Has the switch learn the third host behind the first of ours. */
  private void takeLongDetour() {
    build(3);
    fabric.addSwitch(4, 4);
    fabric.connect(at(1, 3), at(4, 1));
    fabric.connect(at(4, 2), at(3, 3));
    unplug(at(3, 2), at(1, 2), at(2, 2));
    fabric.introduce(hosts.get(2), hosts.get(3));
    hosts.get(2).sendText(hosts.get(3), "by the detour");
    fabric.rest();
    plugIn(at(3, 2), 3, at(1, 2), at(2, 2));
  }

  private void plugIn(ConnectPoint port, int portOfSwitch, ConnectPoint... others) {
    fabric.wire(port, at(PLAIN, portOfSwitch));
    fabric
        .network()
        .apply(TestNetwork.updatePort(TestNetwork.port(port.dpid(), port.port(), true)));
    for (ConnectPoint other : others) {
      fabric
          .network()
          .apply(
              new NetworkCommand.UpdateLink(new Link(other, port)),
              new NetworkCommand.UpdateLink(new Link(port, other)));
    }
    fabric.advance(Duration.ofMillis(1200));
  }
}
