package io.vantage.apps.traffic;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.forwarding.HostPair;
import io.vantage.apps.traffic.LinkLoad.PairLoad;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.FlowRule;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.network.StateKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * On a ring of four switches of which each link carries 1 Mbit/s: port 2 leads to port 1 of the
 * next. Two hosts at switch 1 talk to two at switch 2, so that all would take the one link between.
 */
class TrafficTest {
  private static final int SWITCHES = 4;
  private static final TrafficSettings NARROW = new TrafficSettings(10, 80, 20, 1);
  private static final Duration TICK = Duration.ofMillis(100);

  /** With its header, what fills a tenth of a link if it is said once every {@link #TICK}. */
  private static final String TENTH = "x".repeat(1250 - 14);

  private static final Duration SOON = Duration.ofMinutes(1);

  private final Traffic traffic = new Traffic();
  private final Fabric fabric = new Fabric(traffic, new Forwarding());
  private final List<FakeHost> senders = new ArrayList<>();
  private final List<FakeHost> receivers = new ArrayList<>();

  @BeforeEach
  void buildRing() {
    for (int i = 1; i <= SWITCHES; i++) {
      fabric.addSwitch(i, 9);
    }
    for (int i = 1; i <= SWITCHES; i++) {
      fabric.connect(at(i, 2), at(i % SWITCHES + 1, 1));
    }
    for (int i = 0; i < 2; i++) {
      FakeHost sender = fabric.addHost(1 + i, at(1, 8 + i));
      FakeHost receiver = fabric.addHost(11 + i, at(2, 8 + i));
      senders.add(sender);
      receivers.add(receiver);
      sender.askFor(receiver);
      fabric.until("an answer", () -> sender.heardArp(Arp.REPLY) == 1);
    }
    fabric.configure(traffic, NARROW);
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  /** Each sender uses so many tenths of a link; all that it says arrives. */
  private void talk(Duration time, int... tenths) {
    long ticks = time.dividedBy(TICK);
    List<Long> before = receivers.stream().map(receiver -> receiver.heard(TENTH)).toList();
    for (long tick = 0; tick < ticks; tick++) {
      for (int i = 0; i < tenths.length; i++) {
        for (int n = 0; n < tenths[i]; n++) {
          senders.get(i).tell(receivers.get(i), TENTH);
        }
      }
      fabric.advance(TICK);
    }
    for (int i = 0; i < tenths.length; i++) {
      assertThat(receivers.get(i).heard(TENTH) - before.get(i)).isEqualTo(ticks * tenths[i]);
    }
  }

  /** Rules of this app on a switch. */
  private List<FlowRule> moved(long dpid) {
    return fabric.rules(dpid).stream().filter(rule -> rule.owner().equals("traffic")).toList();
  }

  @Test
  void shouldPutPairsThatShareACongestedLinkOnPathsOfTheirOwn() {
    talk(SOON, 7, 6);

    for (long dpid : new long[] {1, 4, 3, 2}) {
      assertThat(moved(dpid)).as("the heavier pair, by switch %d", dpid).hasSize(1);
      assertThat(HostPair.of(moved(dpid).get(0)))
          .contains(new HostPair(senders.get(0).mac(), receivers.get(0).mac(), 0));
    }
    List<FlowRule> rules = moved(1);
    long misses = fabric.misses();
    talk(SOON.multipliedBy(5), 7, 6);
    assertThat(moved(1)).as("it stays").isEqualTo(rules);
    assertThat(fabric.misses()).isEqualTo(misses);

    fabric.advance(SOON);
    assertThat(fabric.rules(1)).as("nobody talks any more").isEmpty();
  }

  @Test
  void shouldKeepToANewPaceOfPollsAtOnce() {
    fabric.configure(traffic, new TrafficSettings(3600, 80, 20, 1));
    fabric.advance(SOON);

    fabric.configure(traffic, NARROW);
    talk(SOON, 7, 6);

    assertThat(moved(1)).hasSize(1);
  }

  @Test
  void shouldLeaveAPairThatFillsALinkByItself() {
    talk(SOON, 10, 1);

    assertThat(moved(1)).as("the light one makes room").hasSize(1);
    assertThat(HostPair.of(moved(1).get(0)).orElseThrow().src()).isEqualTo(senders.get(1).mac());
  }

  @Test
  void shouldLeaveLinksAloneThatAreNotCongested() {
    talk(SOON, 4, 3);

    assertThat(moved(1)).isEmpty();
  }

  @Test
  void shouldLeaveMovesToTheLeaderOfTheClusterWhoeverThatIs() {
    lead(new ReplicaId("r2"));
    talk(SOON, 7, 6);
    assertThat(moved(1)).isEmpty();

    lead(fabric.network().cluster().local());
    talk(Duration.ofSeconds(11), 7, 6);
    assertThat(moved(1)).as("from what was committed before").hasSize(1);
  }

  private void lead(ReplicaId leader) {
    fabric.network().cluster().lead(PartitionId.SYSTEM, Optional.of(leader));
  }

  @Test
  void shouldNotCountAgainWhatPassedWhileAnotherReplicaLedTheSwitch() {
    PartitionId partition = fabric.network().view().partitionOf(at(1, 1).dpid()).orElseThrow();
    lead(new ReplicaId("r2"));
    talk(SOON, 3, 7);
    fabric.network().cluster().lead(partition, Optional.of(new ReplicaId("r2")));
    talk(SOON, 9, 1);
    fabric.network().cluster().lead(partition, Optional.of(fabric.network().cluster().local()));
    fabric.master(1);
    fabric.master(3);

    for (int second = 0; second < 40; second++) {
      talk(Duration.ofSeconds(1), 3, 7);
      assertThat(heaviest()).as("after %d s", second).isEqualTo(senders.get(1).mac());
    }
  }

  /** Who sends most over the congested link of switch 1, by what was committed. */
  private MacAddress heaviest() {
    String text =
        fabric
            .network()
            .view()
            .states("traffic", StateKey.ofMap("loads"))
            .get(at(1, 1).dpid().toString())
            .value();
    return LinkLoad.parse(text).pairLoads().get(0).pair().src();
  }

  @Test
  void shouldBringAPairBackWhenItsNewPathBreaks() {
    talk(SOON, 7, 6);
    assertThat(moved(4)).hasSize(1);

    fabric.cut(at(3, 2), at(4, 1));
    fabric.rest();
    talk(TICK, 1, 1);

    assertThat(moved(4)).isEmpty();
  }

  /** Rerouting would take it back, and the pair would change paths forever. */
  @Test
  void shouldMoveNoPairThroughAnExternalSwitchThatWouldLearnItWhereOthersCannotReachIt() {
    fabric.cut(at(3, 2), at(4, 1));
    fabric.addSwitch(5, 9);
    fabric.addSwitch(6, 9);
    fabric.connect(at(4, 3), at(5, 1));
    fabric.join(100, 3, at(2, 3), at(5, 3), at(6, 3));

    for (int second = 0; second < 60; second++) {
      talk(Duration.ofSeconds(1), 7, 6);
      assertThat(moved(5)).isEmpty();
    }
  }

  @Test
  void shouldReadTheLoadThatItWrites() {
    HostPair pair = new HostPair(new MacAddress(1), new MacAddress(2), 7);
    LinkLoad load =
        new LinkLoad(Map.of(2, 950_000L, 3, 80_000L), List.of(new PairLoad(2, pair, 480_000)));

    assertThat(LinkLoad.parse(load.text())).isEqualTo(load);
    assertThat(LinkLoad.parse(LinkLoad.NONE.text())).isEqualTo(LinkLoad.NONE);
  }

  @Test
  void shouldSayWhatIsWrongWithSettings() {
    assertThatThrownBy(() -> new TrafficSettings(10, 80, 0, 0))
        .hasMessage("gainPercent must be from 1 to 100, got 0");
  }
}
