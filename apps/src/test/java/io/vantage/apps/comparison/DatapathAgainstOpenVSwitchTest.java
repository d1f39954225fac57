package io.vantage.apps.comparison;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.vantage.apps.acl.Acl;
import io.vantage.apps.balancer.Balancer;
import io.vantage.apps.comparison.RandomTraffic.Station;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.fragments.Fragments;
import io.vantage.apps.limits.Limits;
import io.vantage.apps.mirror.Mirror;
import io.vantage.apps.router.RouterApp;
import io.vantage.apps.segments.Segments;
import io.vantage.datapath.Datapath;
import io.vantage.datapath.Frame;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.southbound.SwitchMessage;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives the rules of the built-in apps to a {@link Datapath} and to Open vSwitch, and sends the
 * same random frames through both. Each port must send the same bytes in the same order. The
 * network has no equal paths and one backend, because the two switches have different hash
 * functions. {@code -Dseed=N} tries other frames.
 */
@Tag("openvswitch")
class DatapathAgainstOpenVSwitchTest implements Datapath.Outlet {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int CONVERSATIONS = 1500;
  private static final int LINK_PORT = 5;
  private static final int MIRROR_PORT = 6;
  private static final int CONTROLLER_PORT = 7;

  private final RouterApp router = new RouterApp();
  private final Acl acl = new Acl();
  private final Limits limits = new Limits();
  private final Mirror mirror = new Mirror();
  private final Balancer balancer = new Balancer();
  private final Segments segments = new Segments();
  private final Fabric fabric =
      new Fabric(
          new Fragments(), router, acl, limits, mirror, balancer, segments, new Forwarding());
  private final List<Station> hosts = new ArrayList<>();
  private final List<FrameAtPort> sent = new ArrayList<>();

  @TempDir Path directory;

  @BeforeEach
  void build() {
    fabric.addSwitch(1, MIRROR_PORT);
    fabric.addSwitch(2, MIRROR_PORT);
    fabric.connect(at(1, LINK_PORT), at(2, LINK_PORT));
    fabric.awaitSpanningTree();
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  private void addHost(int dpid, int port, int vlan, String... addresses) {
    FakeHost host = fabric.addHost(10 * dpid + port, at(dpid, port));
    for (String text : addresses) {
      InetAddress address = InetAddresses.forString(text);
      host.take(address);
      host.send(Frames.announcement(host.mac(), address, vlan));
      hosts.add(new Station(dpid == 1 ? port : LINK_PORT, host.mac(), vlan, address));
    }
  }

  @Test
  void shouldRouteTranslateAndFilterAlike() throws Exception {
    addHost(1, 1, 0, "10.0.1.1", "fd00:1::1");
    addHost(1, 2, 0, "10.0.1.2", "fd00:1::2");
    addHost(1, 3, 20, "10.0.2.1", "fd00:2::1");
    addHost(1, 4, 0, "10.0.3.1");
    addHost(2, 1, 0, "10.0.1.3", "fd00:1::3");
    fabric.configure(
        router,
        new RouterApp.Settings(
            List.of(
                "10.0.1.254/24",
                "fd00:1::fe/64",
                "10.0.2.254/24 vlan=20",
                "fd00:2::fe/64 vlan=20",
                "10.0.3.254/24 nat"),
            List.of("0.0.0.0/0 via=10.0.3.1"),
            List.of("proto=udp dport=53 to=10.0.1.1:5353")));
    fabric.configure(
        acl,
        new Acl.Settings(
            List.of(
                "allow reply",
                "deny dst=10.0.1.2",
                "deny dst=fd00:1::2",
                "deny proto=tcp dport=22"),
            "edge"));
    Stream<String> routed =
        Stream.concat(
            hosts.stream().map(host -> host.address().getHostAddress()),
            Stream.of("10.0.1.254", "10.0.3.254", "fd00:1::fe", "192.0.2.1", "10.0.2.77"));

    List<FlowRule> used = compare(routed.map(address -> behind(RouterApp.MAC, address)));

    assertThat(used).extracting(FlowRule::owner).contains("router", "acl", "forwarding");
    assertThat(used.stream().flatMap(FlowRule::allActions))
        .anyMatch(action -> action instanceof Action.Conntrack ct && ct.nat().isPresent());
  }

  @Test
  void shouldSeparateBalanceLimitAndMirrorAlike() throws Exception {
    fabric.configure(
        segments,
        new Segments.Settings(
            List.of("staff ports=1/1,1/2,2/1 vlan=10", "guests ports=1/3,1/4 vlan=20")));
    fabric.advance(Duration.ofSeconds(5));
    for (int port = 1; port <= 4; port++) {
      addHost(1, port, 0, "10.0.0." + port, "fd00::" + port);
    }
    addHost(2, 1, 0, "10.0.0.5");
    fabric.configure(limits, new Limits.Settings(List.of("src=10.0.0.1 kbps=1000000")));
    fabric.configure(
        mirror, new Mirror.Settings(List.of("host=10.0.0.2 switch=1 to=" + MIRROR_PORT)));
    fabric.configure(
        balancer,
        new Balancer.Settings(List.of("dst=10.0.0.100 proto=udp dport=53 to=10.0.0.2"), 1000, 3));

    List<FlowRule> used =
        compare(Stream.of(behind(MacAddress.parse("02:00:00:00:00:64"), "10.0.0.100")));

    assertThat(used)
        .extracting(FlowRule::owner)
        .contains("segments", "limits", "mirror", "balancer", "forwarding");
  }

  private static Station behind(MacAddress mac, String address) {
    return new Station(0, mac, 0, InetAddresses.forString(address));
  }

  /** Compares switch 1 with Open vSwitch, and returns the rules that the frames have matched. */
  private List<FlowRule> compare(Stream<Station> otherReceivers) throws Exception {
    fabric.advance(Duration.ofSeconds(5));
    Datapath model = copyOf(fabric.datapath(1));
    List<FrameAtPort> received =
        converse(
            model,
            new RandomTraffic(
                new Random(SEED), hosts, Stream.concat(hosts.stream(), otherReceivers).toList()));
    try (DummyBridge bridge = new DummyBridge(directory, CONTROLLER_PORT)) {
      bridge.startAsCopyOf(model);
      bridge.receive(received);
      for (int port = 1; port <= CONTROLLER_PORT; port++) {
        assertSameFrames(port, bridge.sent(port));
      }
    }
    return model.flowStatistics().stream()
        .filter(counters -> counters.packets() > 0)
        .map(FlowCounters::rule)
        .toList();
  }

  /** Returns a switch with the same rules, but without connections and counters. */
  private Datapath copyOf(Datapath original) {
    Datapath copy =
        new Datapath(
            new DatapathId(1), original.tableStatistics().size(), original.ports(), () -> 0, this);
    SwitchMessage.Command add = SwitchMessage.Command.ADD;
    original
        .meters()
        .values()
        .forEach(meter -> copy.execute(new SwitchMessage.MeterMod(add, meter)));
    original
        .groups()
        .values()
        .forEach(group -> copy.execute(new SwitchMessage.GroupMod(add, group)));
    original
        .rules()
        .forEach(rule ->
            copy.execute(
                new SwitchMessage.FlowMod(SwitchMessage.FlowMod.Command.ADD, rule, false)));
    return copy;
  }

  /** Sends frames and the answers to them through a switch, and returns all of them. */
  private List<FrameAtPort> converse(Datapath model, RandomTraffic traffic) {
    List<FrameAtPort> received = new ArrayList<>();
    for (int i = 0; i < CONVERSATIONS; i++) {
      int before = sent.size();
      receive(model, traffic.next(), received);
      List.copyOf(sent.subList(before, sent.size())).stream()
          .filter(frame -> frame.port() <= LINK_PORT)
          .flatMap(frame -> traffic.answer(frame).stream())
          .forEach(answer -> receive(model, answer, received));
    }
    return received;
  }

  private static void receive(Datapath model, FrameAtPort frame, List<FrameAtPort> received) {
    received.add(frame);
    model.receive(frame.port(), Frame.of(frame.fields().frame()));
  }

  private void assertSameFrames(int port, List<FrameAtPort> theirs) {
    List<FrameAtPort> ours = sent.stream().filter(frame -> frame.port() == port).toList();
    for (int i = 0; i < Math.min(ours.size(), theirs.size()); i++) {
      assertThat(ours.get(i)).as("frame %d, with seed %d", i, SEED).isEqualTo(theirs.get(i));
    }
    assertThat(ours.size())
        .as("frames at port %d, with seed %d", port, SEED)
        .isEqualTo(theirs.size());
  }

  @Override
  public void transmit(int port, Frame frame) {
    sent.add(new FrameAtPort(port, frame.bytes()));
  }

  @Override
  public void packetIn(PacketIn packet) {
    sent.add(new FrameAtPort(CONTROLLER_PORT, packet.data()));
  }

  @Override
  public void flowRemoved(FlowRemoved removed) {}
}
