package io.vantage.apps.forwarding;

import static io.vantage.apps.forwarding.FailStaticTest.announce;
import static io.vantage.apps.forwarding.FailStaticTest.assertAllTalk;
import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.facts.Detour;
import io.vantage.apps.segments.Segments;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.network.FactStore;
import io.vantage.network.NetworkCommand;
import io.vantage.network.ProtectedPorts;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.App;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What broadcasts and hosts see when the link between the first two switches of a ring changes. */
class LinkChangesTest {
  private static final Link LINK = new Link(at(1, 2), at(2, 1));

  private final AtomicInteger requested = new AtomicInteger();
  private final App counter =
      new InternalApp() {
        @Override
        public String name() {
          return "counter";
        }

        @Override
        public void start(InternalContext context) {
          context.onPacketIn(
              Match.of(Field.ETH_TYPE.is(0x88b6)),
              (packet, from) -> requested.incrementAndGet() < 0);
        }
      };
  private final Segments segments = new Segments();
  private final Forwarding forwarding = new Forwarding();
  private final Fabric fabric = new Fabric(counter, segments, forwarding);
  private final List<FakeHost> hosts = announce(fabric, fabric.ring(5));

  @AfterEach
  void close() {
    fabric.close();
  }

  private Topology topology() {
    return fabric.network().view().topology();
  }

  /** Returns how many copies of a broadcast the second host gets, in steps of 50 ms. */
  private List<Long> broadcastsDuring(Duration time) {
    List<Long> copies = new ArrayList<>();
    for (int step = 0; step < time.toMillis() / 50; step++) {
      hosts.get(1).received().clear();
      hosts.get(0).broadcastText("all");
      fabric.advance(Duration.ofMillis(50));
      copies.add(hosts.get(1).heard("all"));
    }
    return copies;
  }

  private void cut() {
    fabric.cut(LINK.from(), LINK.to());
    fabric.advance(Duration.ofSeconds(2));
  }

  @Test
  void shouldLoseNoBroadcastWhenTheLinkFailsOrReturns() {
    fabric.cut(LINK.from(), LINK.to());
    assertThat(broadcastsDuring(Duration.ofSeconds(6))).containsOnly(1L);
    assertThat(fabric.pendingWork()).isEmpty();

    fabric.plugIn(LINK.from());
    fabric.plugIn(LINK.to());
    assertThat(broadcastsDuring(Duration.ofMillis(1200))).as("only a carrier").containsOnly(1L);

    fabric.connect(LINK.from(), LINK.to());
    assertThat(broadcastsDuring(Duration.ofSeconds(4))).containsOnly(1L);
  }

  @Test
  void shouldLeaveTheTreeAloneWhenALinkComesUp() {
    fabric.configure(forwarding, new Forwarding.Settings(true, "hops", 1000, false));
    cut();

    fabric.mend(LINK.from(), LINK.to());

    assertThat(broadcastsDuring(Duration.ofSeconds(2))).containsOnly(1L);
  }

  @Test
  void shouldChangeTheTreeWhenTheDetourFailsToo() {
    fabric.connect(at(1, 3), at(3, 3));
    fabric.connect(at(2, 4), at(5, 4));
    fabric.advance(Duration.ofSeconds(2));
    cut();
    Link onDetour =
        FactStore.read(fabric.network().view(), Detour.class).keySet().stream()
            .filter(detour -> detour.link().equals(LINK))
            .findFirst()
            .orElseThrow()
            .path()
            .get(1);

    fabric.cut(onDetour.from(), onDetour.to());

    assertThat(broadcastsDuring(Duration.ofMillis(300))).isSubsetOf(0L, 1L);
    assertThat(broadcastsDuring(Duration.ofSeconds(2))).containsOnly(1L);
  }

  @Test
  void shouldLeaveADetourThatWouldLoseTheLargeFramesOfASegment() {
    fabric.configure(segments, new Segments.Settings(List.of("all ports=1/9,2/9")));
    fabric.advance(Duration.ofSeconds(3));

    cut();

    assertThat(fabric.rules(1))
        .noneMatch(rule -> rule.actions().contains(ProtectedPorts.output(2)));
    assertThat(broadcastsDuring(Duration.ofMillis(100))).containsOnly(1L);
  }

  @Test
  void shouldOfferABroadcastOnTheDetourToAppsOnlyOnce() {
    cut();
    hosts.get(1).received().clear();

    FakeHost sender = hosts.get(0);
    sender.send(Frames.ethernet(MacAddress.BROADCAST, sender.mac(), 0, 0x88b6, new byte[46]));
    fabric.rest();

    assertThat(requested).hasValue(1);
    assertThat(hosts.get(1).count("eth_type=0x88b6")).isOne();
  }

  @Test
  void shouldFloodFromTheControllerOverTheDetour() {
    fabric.configure(forwarding, new Forwarding.Settings(true, "hops", 0, true));
    cut();
    FakeHost silent = fabric.addHost(50, at(2, 5));

    hosts.get(0).sendText(silent, "hello");
    fabric.advance(Duration.ofSeconds(3));

    assertThat(silent.heard("hello")).isOne();
  }

  @Test
  void shouldNotTakeAReturningLinkForHostsBecauseOfSomeFrames() {
    cut();
    fabric.plugIn(LINK.from());
    fabric.plugIn(LINK.to());
    fabric.advance(Duration.ofSeconds(4));

    for (Link link : List.of(LINK, LINK.reversed())) {
      fabric.inject(link.to(), noiseFrom(new MacAddress(0x0200_0000_0077L)));
      for (int second = 0; second < 5; second++) {
        fabric.inject(link.to(), noiseFrom(topology().ports().get(link.from()).mac()));
        fabric.advance(Duration.ofSeconds(1));
      }
    }
    fabric.loseControllerAfter(0);
    fabric.wire(LINK.from(), LINK.to());

    assertThat(topology().hosts()).hasSameSizeAs(hosts);
    assertAllTalk(fabric, hosts);
  }

  private static byte[] noiseFrom(MacAddress sender) {
    return Frames.ethernet(MacAddress.BROADCAST, sender, 0, 0x88b5, new byte[46]);
  }

  /** Plugs a host into the first switch in place of the link. */
  private FakeHost replaceLinkByHost() {
    cut();
    FakeHost host = fabric.addHost(50, LINK.from());
    fabric.plugIn(LINK.from());
    fabric.advance(Duration.ofSeconds(4));
    return host;
  }

  @Test
  void shouldFindASilentHostAtThePortOfADeadSwitch() {
    fabric.network().apply(new NetworkCommand.DisconnectSwitch(LINK.to().dpid()));
    FakeHost printer = replaceLinkByHost();
    fabric.advance(Duration.ofSeconds(15));
    FakeHost asker = hosts.get(3);

    for (int attempt = 0; attempt < 2; attempt++) {
      asker.askFor(printer);
      fabric.advance(Duration.ofSeconds(1));
    }

    assertThat(asker.neighbour(printer.address())).contains(printer.mac());
    assertThat(topology().failedLinks()).isEmpty();
  }

  @Test
  void shouldAcceptAHostWithoutAnAddressThatKeepsSending() {
    FakeHost client = replaceLinkByHost();

    for (int attempt = 0; attempt < 3; attempt++) {
      client.broadcastText("discover");
      fabric.advance(Duration.ofSeconds(4));
    }

    assertThat(hosts.get(3).heard("discover")).isOne();
  }

  @Test
  void shouldRememberAFailedLinkUntilItReturnsOrIsReplaced() {
    cut();
    assertThat(topology().failedLinks()).containsExactly(LINK, LINK.reversed());

    fabric.mend(LINK.from(), LINK.to());
    assertThat(topology().failedLinks()).isEmpty();

    cut();
    fabric.mend(LINK.from(), at(3, 5));
    fabric.advance(Duration.ofSeconds(1));
    assertThat(topology().failedLinks()).isEmpty();
    assertAllTalk(fabric, hosts);
  }

  @Test
  void shouldForgetAFailedLinkOnlyWithBothItsPorts() {
    fabric.unwire(LINK.from());
    delete(LINK.to());
    hosts.get(1).sendText(hosts.get(0), "by the detour");
    fabric.advance(Duration.ofSeconds(2));
    assertThat(hosts.get(0).heard("by the detour")).isOne();
    assertThat(topology().failedLinks()).hasSize(2);
    assertThat(fabric.pendingWork()).isEmpty();
    assertAllTalk(fabric, hosts);

    delete(LINK.from());
    fabric.advance(Duration.ofSeconds(1));

    assertThat(topology().failedLinks()).isEmpty();
    assertAllTalk(fabric, hosts);
  }

  private void delete(ConnectPoint port) {
    fabric
        .network()
        .apply(new NetworkCommand.UpdatePorts(port.dpid(), List.of(), List.of(port.port())));
  }
}
