package io.vantage.apps.balancer;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import io.vantage.apps.acl.Acl;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.mirror.Mirror;
import io.vantage.apps.segments.Segments;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Frames.Endpoint;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TcpSegment;
import io.vantage.model.packet.TransportHeader.Ports;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.network.NetworkCommand;
import io.vantage.network.TestNetwork;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients are at switch 1, backends at switches 2 and 3, all in a row. */
class BalancerTest {
  private static final InetAddress SERVICE = InetAddresses.forString("10.0.0.100");
  private static final int NAMES = 53;
  private static final int WEB = 80;

  private final Balancer balancer = new Balancer();
  private final Segments segments = new Segments();
  private final Acl acl = new Acl();
  private final Mirror mirror = new Mirror();
  private final Fabric fabric = new Fabric(new Forwarding(), balancer, segments, acl, mirror);
  private FakeHost client;
  private FakeHost one;
  private FakeHost two;

  @AfterEach
  void close() {
    fabric.close();
  }

  private void build() {
    for (int dpid = 1; dpid <= 3; dpid++) {
      fabric.addSwitch(dpid, 4);
    }
    fabric.connect(at(1, 3), at(2, 4));
    fabric.connect(at(2, 3), at(3, 4));
    client = fabric.addHost(1, at(1, 1));
    one = fabric.addHost(2, at(2, 1));
    two = fabric.addHost(3, at(3, 1));
  }

  private void configure(String... services) {
    fabric.configure(balancer, new Balancer.Settings(List.of(services), 100, 2));
  }

  /** Backends, by their MAC addresses, that the group of a switch spreads connections over. */
  private long spreadOver(long dpid) {
    return fabric.groups(dpid).stream()
        .flatMap(group -> group.buckets().stream())
        .map(bucket -> bucket.actions().get(0))
        .distinct()
        .count();
  }

  private void sendFrom(int port) {
    client.send(
        Frames.udp(
            Balancer.MAC,
            client.mac(),
            0,
            new Endpoint(client.address(), port),
            new Endpoint(SERVICE, NAMES),
            new byte[0]));
  }

  /** IP packets that have reached a host from a port. */
  private static List<Ip> packets(FakeHost host, int srcPort) {
    return host.received().stream()
        .map(frame -> EthernetFrame.parse(frame).orElseThrow().payload())
        .flatMap(payload -> payload instanceof Ip ip ? Stream.of(ip) : Stream.empty())
        .filter(ip -> ip.transport() instanceof Ports ports && ports.src() == srcPort)
        .toList();
  }

  @Test
  void shouldSpreadConnectionsOverHostsThatItFindsByItself() {
    build();
    configure("dst=10.0.0.100 proto=udp dport=53 to=10.0.0.2,10.0.0.3");
    fabric.until("both to serve", () -> spreadOver(1) == 2);
    fabric.advance(Duration.ofMillis(10));
    client.send(Frames.arpRequest(client.mac(), client.address(), SERVICE, 0));
    fabric.until("an answer", () -> client.heardArp(Arp.REPLY) == 1);

    for (int round = 0; round < 3; round++) {
      IntStream.range(1000, 1040).forEach(this::sendFrom);
    }
    fabric.until("all to arrive", () -> requests(one) + requests(two) == 120);

    assertThat(requests(one)).isBetween(20L, 100L);
    assertThat(IntStream.range(1000, 1040).mapToObj(port -> packets(one, port).size()))
        .as("a connection stays with its host")
        .containsOnly(0, 3);
  }

  @Test
  void shouldServeFromSilentHostsAsSoonAsTheNetworkHasConverged() {
    build();
    fabric.advance(Duration.ofSeconds(5));
    String service = "dst=10.0.0.100 proto=udp to=10.0.0.2,10.0.0.3";
    fabric.configure(balancer, new Balancer.Settings(List.of(service), 10_000, 3));

    for (int i = 0; i < 100 && !fabric.pendingWork().isEmpty(); i++) {
      fabric.advance(Duration.ofMillis(20));
    }

    assertThat(spreadOver(1)).isEqualTo(2);
  }

  @Test
  void shouldNotConvergeBeforeTheSlowerServerHasAnsweredToo() {
    build();
    fabric.advance(Duration.ofSeconds(5));
    fabric.move(two, at(9, 9));
    String service = "dst=10.0.0.100 proto=udp to=10.0.0.2,10.0.0.3";
    fabric.configure(balancer, new Balancer.Settings(List.of(service), 10_000, 3));
    fabric.advance(Duration.ofMillis(500));
    assertThat(spreadOver(1)).as("the first server need not wait for the second").isOne();
    assertThat(fabric.pendingWork()).isNotEmpty();

    fabric.move(two, at(3, 1));
    two.send(Frames.arpRequest(two.mac(), two.address(), one.address(), 0));
    fabric.until("convergence", () -> fabric.pendingWork().isEmpty());

    assertThat(spreadOver(1)).isEqualTo(2);
  }

  private static long requests(FakeHost host) {
    return IntStream.range(1000, 1040).mapToLong(port -> packets(host, port).size()).sum();
  }

  @Test
  void shouldAnswerInTheNameOfTheVirtualAddress() {
    build();
    configure("dst=10.0.0.100 proto=udp dport=53 to=10.0.0.2");
    fabric.until("it to serve", () -> spreadOver(1) == 1);
    client.send(Frames.arpRequest(client.mac(), client.address(), SERVICE, 0));
    fabric.until("the client to be known", () -> fabric.known(client).isPresent());

    for (int port : new int[] {NAMES, WEB}) {
      one.send(
          Frames.udp(
              client.mac(),
              one.mac(),
              0,
              new Endpoint(one.address(), port),
              new Endpoint(client.address(), 1000),
              new byte[0]));
    }

    fabric.until(
        "both to arrive", () -> packets(client, WEB).size() + packets(client, NAMES).size() == 2);
    assertThat(packets(client, NAMES)).extracting(Ip::src).containsExactly(SERVICE);
    assertThat(packets(client, WEB)).extracting(Ip::src).containsExactly(one.address());
  }

  @Test
  void shouldLeaveOutAHostThatIsSilentAndFollowItToAnotherSwitch() {
    build();
    configure("dst=10.0.0.100 proto=udp to=10.0.0.2,10.0.0.3");
    fabric.until("both to serve", () -> spreadOver(1) == 2);
    List<Group.Bucket> before = fabric.groups(1).iterator().next().buckets();

    fabric.move(two, at(9, 9));
    fabric.until("one to serve", () -> spreadOver(1) == 1);
    assertThat(fabric.groups(1).iterator().next().buckets()).hasSameSizeAs(before);

    fabric.move(two, at(1, 2));
    fabric.until("both to serve again", () -> spreadOver(1) == 2);
    assertThat(fabric.known(two)).get().matches(host -> host.location().equals(at(1, 2)));
    fabric.until("its rule to follow", () -> answering(3).isEmpty() && answering(1).size() == 1);
  }

  private List<FlowRule> answering(long dpid) {
    return fabric.rules(dpid).stream()
        .filter(rule -> rule.table() == Stage.SERVICES.ordinal() && rule.gotoTable().isPresent())
        .toList();
  }

  /** Its port comes up before its program. */
  @Test
  void shouldWaitForAnAnswerOfAHostThatHasRestarted() {
    build();
    String service = "dst=10.0.0.100 proto=udp to=10.0.0.2,10.0.0.3";
    fabric.configure(balancer, new Balancer.Settings(List.of(service), 100, 100));
    fabric.until("both to serve", () -> spreadOver(1) == 2);

    fabric.move(two, at(9, 9));
    fabric.unplug(at(3, 1));
    fabric.until("one to serve", () -> spreadOver(1) == 1);
    fabric.advance(Duration.ofMillis(200));
    var port = TestNetwork.port(at(3, 1).dpid(), 1, true);
    fabric.network().apply(TestNetwork.updatePort(port));
    fabric.advance(Duration.ofSeconds(2));
    assertThat(spreadOver(1)).isOne();

    fabric.move(two, at(3, 1));
    fabric.until("both to serve again", () -> spreadOver(1) == 2);
  }

  @Test
  void shouldSeldomAskAllHostsForOneThatIsGone() {
    build();
    configure("dst=10.0.0.100 proto=udp to=10.0.0.9");

    fabric.advance(Duration.ofMinutes(1));

    assertThat(client.heardArp(Arp.REQUEST)).isBetween(10L, 20L);
  }

  @Test
  void shouldKeepToANewPaceOfChecksAtOnce() {
    build();
    String service = "dst=10.0.0.100 proto=udp to=10.0.0.2";
    fabric.configure(balancer, new Balancer.Settings(List.of(service), 3_600_000, 2));
    fabric.advance(Duration.ofSeconds(2));

    configure(service);

    fabric.until("it to serve", () -> spreadOver(1) == 1);
  }

  @Test
  void shouldBeNoWayAroundPoliciesForItsHosts() {
    build();
    FakeHost near = fabric.addHost(4, at(1, 2));
    FakeHost analyser = fabric.addHost(5, at(1, 4));
    configure("dst=10.0.0.100 proto=udp dport=53 to=10.0.0.4");
    fabric.configure(mirror, new Mirror.Settings(List.of("switch=1 host=10.0.0.4 to=4")));
    fabric.configure(
        acl, new Acl.Settings(List.of("deny dst=10.0.0.4 proto=udp sport=1000"), "edge"));
    fabric.advance(Duration.ofSeconds(3));

    sendFrom(1000);
    sendFrom(1001);
    fabric.advance(Duration.ofSeconds(1));

    assertThat(Stream.of(near, analyser))
        .allMatch(host -> packets(host, 1000).isEmpty() && packets(host, 1001).size() == 1);
  }

  /** Not even where the switch of a client sends packets straight to a host of its own. */
  @Test
  void shouldServeNobodyInASegment() {
    build();
    FakeHost near = fabric.addHost(4, at(1, 2));
    configure("dst=10.0.0.100 proto=udp dport=53 to=10.0.0.4");
    fabric.until("it to serve", () -> spreadOver(1) == 1);
    fabric.advance(Duration.ofSeconds(1));
    sendFrom(1000);
    fabric.until("a packet to arrive", () -> packets(near, 1000).size() == 1);

    fabric.configure(segments, new Segments.Settings(List.of("guests ports=1/1")));
    fabric.advance(Duration.ofSeconds(2));
    sendFrom(1001);
    fabric.advance(Duration.ofSeconds(2));

    assertThat(packets(near, 1001)).isEmpty();
  }

  @Test
  void shouldAskTcpServersForAConnectionAndGiveItUp() {
    build();
    configure("dst=10.0.0.100 proto=tcp dport=80 to=10.0.0.2");
    fabric.until("a question", () -> segment(one, TcpSegment.SYN).isPresent());
    assertThat(spreadOver(1)).as("a host that has not answered").isZero();
    fabric.until("the answers' rule", () -> answering(2).size() == 1);

    int number = segment(one, TcpSegment.SYN).orElseThrow().sequence();
    answer(new TcpSegment(WEB, HealthChecks.PORT, 7, number + 1, TcpSegment.SYN | TcpSegment.ACK));
    fabric.until("it to serve", () -> spreadOver(1) == 1);
    fabric.until("an end", () -> segment(one, TcpSegment.RST).isPresent());
    assertThat(segment(one, TcpSegment.RST).orElseThrow().sequence()).isEqualTo(number + 1);

    answer(new TcpSegment(WEB, HealthChecks.PORT, 0, number + 1, TcpSegment.RST | TcpSegment.ACK));
    fabric.until("it to serve no more", () -> spreadOver(1) == 0);
  }

  private void answer(TcpSegment segment) {
    one.send(Frames.tcp(Balancer.MAC, one.mac(), 0, one.address(), SERVICE, segment));
  }

  private static Optional<TcpSegment> segment(FakeHost host, int flags) {
    return host.received().stream()
        .flatMap(
            frame -> TcpSegment.parse(frame, EthernetFrame.parse(frame).orElseThrow()).stream())
        .filter(segment -> segment.hasFlags(flags))
        .findFirst();
  }

  @Test
  void shouldLeaveASwitchAsItIsWhileItIsAway() {
    build();
    configure("dst=10.0.0.100 to=10.0.0.2");
    fabric.until("it to serve", () -> spreadOver(1) == 1);

    fabric.network().apply(new NetworkCommand.DisconnectSwitch(at(1, 1).dpid()));
    configure("dst=10.0.0.100 to=10.0.0.2", "dst=10.0.0.101 to=10.0.0.3");

    fabric.until("the others to follow", () -> spreadOver(3) == 2);
    assertThat(fabric.groups(1)).hasSize(1);
    assertThat(spreadOver(1)).isOne();
  }

  @Test
  void shouldCleanUpWhenAServiceGoes() {
    build();
    configure("dst=10.0.0.100 to=10.0.0.2", "dst=10.0.0.101 to=10.0.0.3");
    fabric.until("both to serve", () -> spreadOver(1) == 2);
    Collection<Group> before = List.copyOf(fabric.groups(1));

    configure("dst=10.0.0.101 to=10.0.0.3");

    fabric.until("one group", () -> fabric.groups(1).size() == 1);
    assertThat(before).as("the other is not touched").containsAll(fabric.groups(1));
  }

  @Test
  void shouldLeaveASwitchWithOneTableAlone() {
    fabric.addSwitch(1, 2, OpenFlowVersion.OF_1_0);
    fabric.addHost(2, at(1, 1));

    configure("dst=10.0.0.100 to=10.0.0.2");
    fabric.advance(Duration.ofSeconds(3));

    assertThat(fabric.network().view().flows(at(1, 1).dpid()))
        .noneMatch(entry -> entry.rule().owner().equals("balancer"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "to=10.0.0.1                              | services[0]: 'to=10.0.0.1': dst must be an IPv4",
        "dst=10.0.0.0/24 to=10.0.0.1              | dst must be an IPv4 address",
        "dst=10.0.0.100                           | to is missing",
        "dst=10.0.0.100 to=10.0.0.1*0             | a weight must be from 1 to 64, not '0'",
        "dst=10.0.0.100 to=10.0.0.1*40,10.0.0.2*40 | the weights must add up to at most 64",
        "dst=10.0.0.100 to=10.0.0.1,10.0.0.1*2    | : 'to=' lists a host twice",
        "dst=10.0.0.100 to=::1                    | : 'to=' must list IPv4 addresses, not ::1",
        "dst=10.0.0.100 dport=80 to=10.0.0.1      | dport need proto=tcp or proto=udp",
        "dst=10.0.0.100 to=10.0.0.100             | : 'to=' must not contain a virtual address"
      })
  void shouldRefuseSettingsThatItCannotRead(String line, String reason) {
    assertThatThrownBy(() -> new Balancer.Settings(List.of(line), 1000, 3))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void shouldRefuseServicesThatCannotBeDistinguished() {
    String web = "dst=10.0.0.100 proto=tcp dport=80 to=10.0.0.1";
    for (String other :
        new String[] {"dst=10.0.0.100 to=10.0.0.2", "dst=10.0.0.101 proto=tcp to=10.0.0.1"}) {
      assertThatThrownBy(() -> new Balancer.Settings(List.of(web, other), 1000, 3))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("10.0.0.100/tcp/80");
    }
    String names = "dst=10.0.0.100 proto=udp dport=53 to=10.0.0.1";
    assertThat(new Balancer.Settings(List.of(web, names), 1000, 3).services()).hasSize(2);
  }
}
