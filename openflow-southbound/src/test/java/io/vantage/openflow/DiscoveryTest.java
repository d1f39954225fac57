package io.vantage.openflow;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.packet.PacketIn;
import io.vantage.network.LinkMeasurement;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.openflow.discovery.LinkDiscovery;
import io.vantage.openflow.fake.Scenario;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiscoveryTest {
  private final Scenario scenario = new Scenario(3, 3);

  /** Two switches, port 1 to port 1, led by different replicas. */
  private List<SimulatedSwitch> pair() {
    SimulatedSwitch a = scenario.newSwitch(1, OpenFlowVersion.OF_1_3, 2);
    SimulatedSwitch b = scenario.newSwitch(2, OpenFlowVersion.OF_1_3, 2);
    a.wire(1, b, 1);
    scenario.connectToAll(a);
    scenario.connectToAll(b);
    scenario.until(() -> scenario.masters(b).size() == 1);
    scenario.cluster().elect(scenario.partitionOf(b), 2);
    scenario.until(() -> links(1).size() == 2);
    return List.of(a, b);
  }

  private Set<Link> links(int replica) {
    return scenario.view(replica).topology().links();
  }

  @Test
  void shouldFindBothDirectionsAcrossReplicas() {
    List<SimulatedSwitch> pair = pair();
    Link there = new Link(pair.get(0).at(1), pair.get(1).at(1));

    assertThat(scenario.masters(pair.get(0))).containsExactly(1);
    assertThat(scenario.masters(pair.get(1))).containsExactly(2);
    assertThat(links(3)).containsExactlyInAnyOrder(there, there.reversed());
  }

  @Test
  @Tag("slow")
  void shouldFindEveryLinkOfARandomNetworkWhileLeadershipMoves() {
    long seed = 7;
    Random random = new Random(seed);
    List<SimulatedSwitch> switches = new ArrayList<>();
    for (int id = 1; id <= 34; id++) {
      switches.add(scenario.newSwitch(id, OpenFlowVersion.OF_1_3, 40));
    }
    Set<Link> wired = new HashSet<>();
    int[] used = new int[34];
    for (int i = 0; i < 42; i++) {
      int a = random.nextInt(34);
      int b = (a + 1 + random.nextInt(33)) % 34;
      int portA = ++used[a];
      int portB = ++used[b];
      switches.get(a).wire(portA, switches.get(b), portB);
      Link link = new Link(switches.get(a).at(portA), switches.get(b).at(portB));
      wired.add(link);
      wired.add(link.reversed());
    }

    switches.forEach(scenario::connectToAll);
    for (int round = 0; round < 6; round++) {
      scenario.pass(Duration.ofMillis(300));
      scenario.cluster().elect(PartitionId.data(1 + round % 3), 1 + round % 2);
    }
    Duration took = scenario.time().until(() -> links(3).equals(wired), Duration.ofSeconds(8));

    assertThat(took.plusMillis(1800)).as("seed %d", seed).isLessThan(Duration.ofSeconds(10));
    scenario.cluster().elect(PartitionId.data(2), 3);
    for (int i = 0; i < 200; i++) {
      scenario.pass(Duration.ofMillis(100));
      Set<Link> missing = new HashSet<>(wired);
      missing.removeAll(links(1));
      Set<Link> surplus = new HashSet<>(links(1));
      surplus.removeAll(wired);
      assertThat(surplus).as("invented after %d ms, seed %d", 100 * i, seed).isEmpty();
      assertThat(missing).as("flapping after %d ms, seed %d", 100 * i, seed).isEmpty();
    }
  }

  @Test
  void shouldDropOneDirectionOnlyWhenOnlyThatIsLost() {
    List<SimulatedSwitch> pair = pair();
    Link there = new Link(pair.get(0).at(1), pair.get(1).at(1));

    pair.get(0).breakOutgoing(1);
    scenario.pass(Duration.ofSeconds(4));
    assertThat(links(1)).containsExactly(there.reversed());
    scenario.pass(Duration.ofSeconds(10));

    assertThat(links(1)).containsExactly(there.reversed());
  }

  @Test
  void shouldDropBothDirectionsAtOnceWhenAPortGoesDown() {
    List<SimulatedSwitch> pair = pair();

    pair.get(0).setPort(1, false);
    assertThat(scenario.until(() -> links(3).isEmpty())).isLessThan(Duration.ofMillis(50));

    pair.get(0).setPort(1, true);
    assertThat(scenario.until(() -> links(3).size() == 2)).isLessThan(Duration.ofMillis(2500));
  }

  /**
   * A port that is up without a link may be a host's port. The apps would not trust its detour, and
   * would change the routes in a hurry, which loses packets.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 30})
  void shouldReportThatAPortIsDownBeforeItsLinksAreGone(int commitMillis) {
    List<SimulatedSwitch> pair = pair();
    scenario.cluster().delay(Duration.ofMillis(commitMillis));
    List<Boolean> wasPortUp = new ArrayList<>();
    scenario
        .view(3)
        .subscribe((_, _, event) -> {
          if (event instanceof NetworkEvent.LinkChanged) {
            wasPortUp.add(scenario.view(3).topology().isUp(pair.get(0).at(1)));
          }
        });

    pair.get(0).setPort(1, false);
    scenario.pass(Duration.ofSeconds(1));

    assertThat(wasPortUp).containsExactly(false, false);
  }

  /**
   * The report of a port with a new address removes its links, including any that were found
   * meanwhile. If it then counted as a host's port, like the other end, broadcasts would loop.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 300, 600})
  void shouldNotSettleAPortWithANewAddressWithoutItsLink(int commitMillis) {
    SimulatedSwitch sw = pair().get(0);
    scenario.pass(Duration.ofSeconds(3));
    scenario.cluster().delay(Duration.ofMillis(commitMillis));

    for (int change = 1; change <= 3; change++) {
      sw.setPort(new Port(sw.at(1).dpid(), 1, "eth1", new MacAddress(change), true, 0));
      for (int step = 0; step < 110; step++) {
        scenario.pass(Duration.ofMillis(20));
        assertThat(
                scenario.replica(1).discovery.isSettled(sw.at(1))
                    && !scenario.view(1).topology().hasLink(sw.at(1)))
            .as("is a host's port %d ms after change %d", 20 * step, change)
            .isFalse();
      }
    }
    scenario.until(() -> links(1).size() == 2);
  }

  /** The link returns at each phase of a round of probes, and its commit may outlast the round. */
  @ParameterizedTest
  @ValueSource(ints = {0, 400, 800, 1200, 1600})
  void shouldMeasureTheMtuOfALinkThatReturns(int phaseMillis) {
    List<SimulatedSwitch> pair = pair();
    Link there = new Link(pair.get(0).at(1), pair.get(1).at(1));
    Supplier<Boolean> fitsTwoTags =
        () ->
            LinkMeasurement.endingAt(there.to().dpid(), scenario.view(1)).get(there).fitsTwoTags();
    scenario.pass(Duration.ofSeconds(15));
    assertThat(fitsTwoTags.get()).isTrue();

    pair.forEach(sw -> sw.setPort(1, false));
    scenario.pass(Duration.ofMillis(3000 + phaseMillis));
    pair.get(0).setMtu(1, 1500);
    scenario.cluster().commitSlowly(Duration.ofMillis(450));
    pair.forEach(sw -> sw.setPort(1, true));
    scenario.pass(Duration.ofSeconds(15));

    assertThat(fitsTwoTags.get()).isFalse();
  }

  @Test
  void shouldKeepTheLinksOfASwitchThatIsNotConnected() {
    List<SimulatedSwitch> pair = pair();
    Set<Link> before = links(1);
    SimulatedSwitch b = pair.get(1);

    for (int n = 1; n <= 3; n++) {
      b.disconnect(scenario.replica(n));
    }
    scenario.pass(Duration.ofSeconds(30));
    assertThat(List.copyOf(links(1))).isEqualTo(List.copyOf(before));

    scenario.connectToAll(b);
    scenario.pass(Duration.ofSeconds(10));
    assertThat(List.copyOf(links(1))).isEqualTo(List.copyOf(before));
  }

  /** Those of thousands of ports do not fit into the outbound queue at once. */
  @Test
  void shouldKeepTheLinkOfTheLastPortThoughTheQueueIsFullBeforeItsProbes() {
    SimulatedSwitch a = scenario.newSwitch(1, OpenFlowVersion.OF_1_3, 40);
    SimulatedSwitch b = scenario.newSwitch(2, OpenFlowVersion.OF_1_3, 1);
    a.wire(40, b, 1);
    a.connect(scenario.replica(1)).limitUnanswered(60);
    b.connect(scenario.replica(1));
    scenario.until(() -> links(1).size() == 2);

    scenario.pass(Duration.ofSeconds(20));

    assertThat(links(1)).hasSize(2);
  }

  /** After a restart that may take a while; a port without a link would be flooded. */
  @Test
  void shouldKeepLinksWhileItsMasterDoesNotKnowTheKeyOfProbes() {
    SimulatedSwitch a = scenario.newSwitch(1, OpenFlowVersion.OF_1_3, 2);
    SimulatedSwitch b = scenario.newSwitch(2, OpenFlowVersion.OF_1_3, 2);
    a.wire(1, b, 1);
    scenario.connectToAll(a);
    scenario.connectToAll(b);
    scenario.until(() -> scenario.view(3).assignments().size() == 2);
    scenario.cluster().cutOff(3, PartitionId.SYSTEM);
    scenario.until(() -> links(1).size() == 2);
    assertThat(scenario.view(3).configuration()).doesNotContainKey(LinkDiscovery.KEY);

    scenario.cluster().elect(scenario.partitionOf(a), 3);
    scenario.cluster().elect(scenario.partitionOf(b), 3);
    scenario.until(() -> scenario.masters(a).equals(List.of(3)));
    scenario.pass(Duration.ofSeconds(30));

    assertThat(links(1)).hasSize(2);
  }

  @Test
  void shouldSendOneProbePerIntervalOutOfEachPortOfAnIdleSwitch() {
    SimulatedSwitch sw = pair().get(0);
    scenario.pass(Duration.ofSeconds(10));
    List<byte[]> toHosts = new ArrayList<>();
    sw.tap(2, toHosts::add);

    scenario.pass(Duration.ofSeconds(20));

    assertThat(toHosts).hasSize(10);
  }

  @Test
  void shouldProposeALinkOnceAndNotPerProbe() {
    pair();
    scenario.pass(Duration.ofSeconds(20)); // until its latency is stored
    long[] before = indexes();

    scenario.pass(Duration.ofSeconds(30));

    assertThat(indexes()).isEqualTo(before);
  }

  private long[] indexes() {
    return scenario.cluster().member(1).partitions().values().stream()
        .mapToLong(log -> log.appliedIndex())
        .toArray();
  }

  @Test
  void shouldIgnoreForeignForgedOldAndEchoedProbes() {
    List<SimulatedSwitch> pair = pair();
    SimulatedSwitch a = pair.get(0);
    SimulatedSwitch b = pair.get(1);
    Tap tap = new Tap();
    byte[] genuine = tap.capture(a, 2);

    byte[] forged = genuine.clone();
    forged[forged.length - 3] ^= 1;
    b.receive(2, forged);
    byte[] moved = genuine.clone();
    replacePort(moved, 2, 1);
    b.receive(2, moved);
    b.receive(2, foreignLldp());
    b.receive(2, Arrays.copyOf(genuine, 30));
    scenario.pass(Duration.ofMillis(100));
    assertThat(links(1)).as("links after forged and foreign ones").hasSize(2);

    a.receive(2, genuine);
    scenario.pass(Duration.ofMillis(100));
    assertThat(links(1)).as("links after one that came back").hasSize(2);

    scenario.pass(Duration.ofSeconds(11));
    b.receive(2, genuine);
    scenario.pass(Duration.ofMillis(100));
    assertThat(links(1)).as("links after an old one").hasSize(2);
    assertThat(scenario.packets(2))
        .as("apps get only the frames that are not Vantage's probes")
        .extracting(PacketIn::data)
        .containsExactly(foreignLldp(), Arrays.copyOf(genuine, 30));
  }

  /** A port between two switches that counted as an edge would have broadcasts run in a loop. */
  @Test
  void shouldTakeNoPortOfALinkForAnEdgeWhenClocksAreFarApart() {
    SimulatedSwitch a = pair().get(0);
    LinkDiscovery discovery = scenario.replica(1).discovery;
    scenario.setClock(2, Duration.ofMinutes(1));
    scenario.pass(Duration.ofMinutes(1));
    assertThat(links(1)).hasSize(2);

    a.setPort(1, false);
    scenario.pass(Duration.ofSeconds(1));
    a.setPort(1, true);
    for (int i = 0; i < 600; i++) {
      scenario.pass(Duration.ofMillis(100));
      assertThat(discovery.isSettled(a.at(1))).isFalse();
    }
    assertThat(links(1)).isEmpty();

    scenario.setClock(2, Duration.ZERO);
    scenario.pass(Duration.ofSeconds(10));
    assertThat(links(1)).hasSize(2);
    assertThat(discovery.isSettled(a.at(1))).isTrue();
  }

  @Test
  void shouldIgnoreProbesOfAnotherCluster() {
    List<SimulatedSwitch> pair = pair();
    Scenario other = new Scenario(1, 1);
    SimulatedSwitch stranger = other.settledSwitch(1, 2);
    other.submit(new NetworkCommand.SetConfiguration(LinkDiscovery.KEY, "ab".repeat(32)));
    byte[] probe = new Tap().capture(other, stranger, 2);

    pair.get(1).receive(2, probe);
    scenario.pass(Duration.ofMillis(100));

    assertThat(links(1)).hasSize(2);
  }

  @Test
  void shouldFindALinkThatOnlyBddpCrossesButNotBesideADirectOne() {
    List<SimulatedSwitch> pair = pair();
    SimulatedSwitch a = pair.get(0);
    SimulatedSwitch b = pair.get(1);
    Bridge.between(scenario, a, 2, b, 2);
    scenario.time().until(() -> links(1).size() == 4, Duration.ofSeconds(10));

    byte[] bddp = new Tap().captureBddp(a, 2);
    b.receive(1, bddp);
    scenario.pass(Duration.ofSeconds(2));

    assertThat(links(1)).doesNotContain(new Link(a.at(2), b.at(1)));
  }

  /** Broadcasts would circle through the unmanaged switch. */
  @ParameterizedTest
  @ValueSource(ints = {0, 250, 500, 750, 1000, 1250, 1500, 1750})
  void shouldNeverTakeBothPortsOfAnUnmanagedSwitchForEdgesWhenOneComesLater(int offset) {
    List<SimulatedSwitch> pair = pair();
    SimulatedSwitch a = pair.get(0);
    SimulatedSwitch b = pair.get(1);
    b.setPort(2, false);
    Bridge.between(scenario, a, 2, b, 2);
    scenario.pass(Duration.ofMillis(5000 + offset));

    b.setPort(2, true);

    for (int i = 0; i < 600; i++) {
      scenario.pass(Duration.ofMillis(10));
      boolean both =
          scenario.replica(1).discovery.isSettled(a.at(2))
              && scenario.replica(2).discovery.isSettled(b.at(2));
      assertThat(both && links(1).size() == 2).as("after %d ms", 10 * i).isFalse();
    }
    assertThat(links(1)).hasSize(4);
  }

  @Test
  void shouldSettleAPortAboutASecondAfterItCameUp() {
    SimulatedSwitch sw = scenario.settledSwitch(1, 2);
    assertThat(scenario.replica(1).discovery.isSettled(sw.at(1))).isFalse();
    scenario.until(() -> scenario.replica(1).discovery.isSettled(sw.at(1)));

    sw.setPort(1, false);
    scenario.pass(Duration.ofMillis(10));
    assertThat(scenario.replica(1).discovery.isSettled(sw.at(1))).isFalse();
    assertThat(scenario.replica(2).discovery.isSettled(sw.at(2))).isFalse();

    scenario.cluster().elect(scenario.partitionOf(sw), 2);
    scenario.pass(Duration.ofMillis(10));
    assertThat(scenario.replica(2).discovery.isSettled(sw.at(2))).isTrue();
    assertThat(scenario.replica(1).discovery.isSettled(sw.at(2))).isFalse();
  }

  @Test
  void shouldNotTakeAPortForAnEdgeSoonerWhenLeadershipMovesMeanwhile() {
    SimulatedSwitch sw = scenario.settledSwitch(1, 2);
    scenario.pass(Duration.ofMillis(300));

    scenario.cluster().elect(scenario.partitionOf(sw), 2);
    scenario.pass(Duration.ofMillis(500));
    assertThat(scenario.masters(sw)).containsExactly(2);
    assertThat(scenario.replica(2).discovery.isSettled(sw.at(1))).isFalse();

    scenario.until(() -> scenario.replica(2).discovery.isSettled(sw.at(1)));
  }

  @Test
  void shouldCountTheTimeToSettleFromTheFirstProbeThatLeft() {
    SimulatedSwitch sw = scenario.newSwitch(1, OpenFlowVersion.OF_1_3, 2);
    scenario.submit(new NetworkCommand.AssignSwitch(sw.id(), PartitionId.data(1)));
    scenario.cluster().depose(PartitionId.SYSTEM); // no key for the probes before there is a leader
    List<byte[]> probes = new ArrayList<>();
    sw.tap(1, probes::add);
    scenario.connectToAll(sw);
    scenario.pass(Duration.ofMillis(1900));
    assertThat(probes).isEmpty();

    scenario.cluster().elect(PartitionId.SYSTEM, 1);
    scenario.until(() -> !probes.isEmpty());
    scenario.pass(Duration.ofMillis(990));
    assertThat(scenario.replica(1).discovery.isSettled(sw.at(1))).isFalse();

    scenario.until(() -> scenario.replica(1).discovery.isSettled(sw.at(1)));
  }

  @Test
  void shouldMeasureRoundTripTimesFromEveryReplica() {
    SimulatedSwitch sw = scenario.settledSwitch(1, 2);
    scenario.pass(Duration.ofSeconds(3));

    for (int n = 1; n <= 3; n++) {
      assertThat(scenario.replica(n).reachability().roundTrips(sw.id()))
          .containsKey(new ReplicaId("r" + n));
    }
    sw.disconnect(scenario.replica(3));
    scenario.pass(Duration.ofMillis(10));
    assertThat(scenario.replica(3).reachability().of(sw.id())).doesNotContain(new ReplicaId("r3"));
  }

  private static void replacePort(byte[] frame, int from, int to) {
    for (int i = 14; i + 4 <= frame.length; i++) {
      boolean dpid = i >= 8 && frame[i - 1] == 1 && frame[i - 8] == 0;
      if (dpid && frame[i] == 0 && frame[i + 1] == 0 && frame[i + 2] == 0 && frame[i + 3] == from) {
        frame[i + 3] = (byte) to;
        return;
      }
    }
    throw new AssertionError("no port found");
  }

  private static byte[] foreignLldp() {
    byte[] frame = new byte[60];
    frame[12] = (byte) 0x88;
    frame[13] = (byte) 0xcc;
    byte[] name = "\u0000some other controller".getBytes(StandardCharsets.US_ASCII);
    frame[14] = 1 << 1;
    frame[15] = (byte) name.length;
    System.arraycopy(name, 0, frame, 16, name.length);
    return frame;
  }

  /** Listens on a port that has no cable. */
  private final class Tap {
    byte[] capture(SimulatedSwitch sw, int port) {
      return capture(scenario, sw, port);
    }

    byte[] capture(Scenario where, SimulatedSwitch sw, int port) {
      return capture(where, sw, port, 0x88cc);
    }

    byte[] captureBddp(SimulatedSwitch sw, int port) {
      return capture(scenario, sw, port, 0x8942);
    }

    private byte[] capture(Scenario where, SimulatedSwitch sw, int port, int type) {
      List<byte[]> seen = new ArrayList<>();
      sw.tap(port, seen::add);
      where.until(() -> seen.stream().anyMatch(f -> type(f) == type));
      return seen.stream().filter(f -> type(f) == type).findFirst().orElseThrow();
    }
  }

  private static int type(byte[] frame) {
    return ((frame[12] & 0xff) << 8) | (frame[13] & 0xff);
  }

  /** A switch of others: passes broadcasts on, but not what is for the nearest bridge. */
  private static final class Bridge {
    static void between(
        Scenario scenario, SimulatedSwitch a, int portA, SimulatedSwitch b, int portB) {
      a.tap(portA, frame -> pass(scenario, frame, b, portB));
      b.tap(portB, frame -> pass(scenario, frame, a, portA));
    }

    private static void pass(Scenario scenario, byte[] frame, SimulatedSwitch to, int port) {
      if (frame[0] == (byte) 0xff) {
        scenario.time().execute(() -> to.receive(port, frame));
      }
    }
  }
}
