package io.vantage.apps.router;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.Bytes;
import io.vantage.apps.acl.Acl;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.Fragmenter;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.TransportHeader;
import io.vantage.model.rule.Field;
import io.vantage.model.text.MatchText;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RouterTest {
  private static final String SUBNETS = "10.0.1.254/24;10.0.2.254/24";
  private static final String DEFAULT_ROUTE = "0.0.0.0/0 via=10.0.2.1";
  private static final InetAddress GATEWAY = InetAddresses.forString("10.0.1.254");

  private final RouterApp router = new RouterApp();
  private final Forwarding forwarding = new Forwarding();
  private final Acl acl = new Acl();
  private final Fabric fabric = new Fabric(router, acl, forwarding);
  private final List<FakeHost> hosts = fabric.ring(4);
  private final FakeHost client = hosts.get(0);
  private final FakeHost server = hosts.get(2);
  private final FakeHost standby = hosts.get(3);
  private RouterApp.Settings settings;

  @BeforeEach
  void configure() {
    client.take(InetAddresses.forString("10.0.1.1"));
    server.take(InetAddresses.forString("10.0.2.1"));
    standby.take(ip("10.0.2.2"));
    configure("10.0.1.254/24;10.0.2.254/24;fd00:1::fe/64", "", "");
  }

  private void configure(String subnets, String routes, String forwards) {
    Splitter lines = Splitter.on(';').omitEmptyStrings();
    settings =
        new RouterApp.Settings(
            lines.splitToList(subnets), lines.splitToList(routes), lines.splitToList(forwards));
    fabric.configure(router, settings);
    fabric.advance(Duration.ofSeconds(2));
  }

  private static InetAddress ip(String text) {
    return InetAddresses.forString(text);
  }

  private static byte[] datagram(
      FakeHost from, String source, int sourcePort, String target, int port, int size) {
    return Frames.udp(
        RouterApp.MAC,
        from.mac(),
        0,
        new Frames.Endpoint(ip(source), sourcePort),
        new Frames.Endpoint(ip(target), port),
        new byte[size]);
  }

  private void send(FakeHost from, String source, String target) {
    send(from, datagram(from, source, 5000, target, 7, 8));
  }

  private void send(FakeHost from, byte[] frame) {
    from.send(frame);
    fabric.rest();
  }

  private Set<InetAddress> answering() {
    return NextHopMonitor.answering(settings.table(List.of()), fabric.network().view());
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  private void route(FakeHost from, FakeHost to) {
    send(from, from.address().getHostAddress(), to.address().getHostAddress());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1000})
  void shouldFindASilentReceiverAndThenRouteWithoutTheController(int maxRules) {
    fabric.configure(forwarding, new Forwarding.Settings(true, "hops", maxRules, true));
    route(client, server);
    route(client, server);
    fabric.advance(Duration.ofSeconds(30));

    fabric.loseControllerAfter(0);
    route(client, server);

    assertThat(server.heardUdp(client, 7)).isEqualTo(3);
  }

  @Test
  void shouldAnswerForTheGatewaysWithoutTheController() {
    InetAddress gateway6 = InetAddresses.forString("fd00:1::fe");
    fabric.loseControllerAfter(0);

    client.send(Frames.request(client.mac(), client.address(), GATEWAY, 0));
    client.send(Frames.request(client.mac(), InetAddresses.forString("fd00:1::1"), gateway6, 0));
    fabric.rest();

    assertThat(client.neighbour(GATEWAY)).contains(RouterApp.MAC);
    PacketFields answer = new PacketFields(0, 0, Iterables.getLast(client.received()));
    assertThat(answer.get(Field.IPV6_SRC).address()).isEqualTo(gateway6);
    assertThat(answer.get(Field.IPV6_ND_SLL).mac()).isEqualTo(RouterApp.MAC);
  }

  @Test
  void shouldNoticeTheMoveOfAHostThatOnlyTalksToItsGateway() {
    route(client, server);

    fabric.move(client, at(2, 8));
    route(client, server);
    route(server, client);

    assertThat(client.heardUdp(server, 7)).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.2.77", "192.0.2.1", "169.254.1.1", "127.0.0.1", "10.0.1.254"})
  void shouldDropASpoofedSource(String source) {
    configure(SUBNETS, DEFAULT_ROUTE, "");
    route(client, server);

    send(client, source, "10.0.2.1");
    fabric.advance(Duration.ofSeconds(10));

    assertThat(server.count("udp")).isEqualTo(1);
  }

  @Test
  void shouldAcceptSourcesBehindANextHopButNoInsideOnes() {
    configure(SUBNETS, DEFAULT_ROUTE + ";10.8.0.0/16 via=10.0.1.1", "");

    Stream.of("192.0.2.1", "10.0.1.9", "10.8.0.1")
        .forEach(source -> send(server, source, "10.0.1.1"));

    assertThat(client.count("udp")).isEqualTo(client.count("udp,ip_src=192.0.2.1")).isEqualTo(1);
  }

  @Test
  void shouldFollowTheLastAnnouncementOfASharedAddress() {
    standby.take(server.address());
    for (FakeHost owner : List.of(server, standby, server, standby)) {
      long before = owner.count("udp");
      send(
          owner,
          Frames.arpReply(owner.mac(), owner.address(), MacAddress.BROADCAST, owner.address(), 0));

      route(client, owner);

      assertThat(owner.count("udp")).isEqualTo(before + 1);
    }
  }

  @Test
  void shouldUseTheStandbyWhileTheFirstNextHopIsSilent() {
    configure(SUBNETS, "0.0.0.0/0 via=10.0.2.9,10.0.2.1,10.0.2.2", "");
    assertThat(answering()).containsOnly(ip("10.0.2.1"), ip("10.0.2.2"));
    send(client, "10.0.1.1", "192.0.2.1");

    server.take(ip("10.9.9.9"));
    fabric.advance(Duration.ofSeconds(5));
    assertThat(answering()).containsOnly(ip("10.0.2.2"));
    send(client, "10.0.1.1", "192.0.2.2");

    server.take(ip("10.0.2.1"));
    fabric.advance(Duration.ofSeconds(2));
    send(client, "10.0.1.1", "192.0.2.1");

    assertThat(server.count("udp,ip_dst=192.0.2.1")).isEqualTo(2);
    assertThat(standby.count("udp,ip_dst=192.0.2.2")).isEqualTo(1);
  }

  @Test
  void shouldKeepANextHopThatIsFarAway() {
    server.delay(Duration.ofMillis(600));
    configure(SUBNETS, DEFAULT_ROUTE, "");
    fabric.advance(Duration.ofSeconds(10));

    assertThat(answering()).containsOnly(server.address());
  }

  /** The model of a switch cannot translate fragments, as Open vSwitch cannot if they are small. */
  @Test
  void shouldDropWhatItCannotTranslate() {
    configure(SUBNETS + " nat", DEFAULT_ROUTE, "");
    route(client, server);

    Fragmenter.split(datagram(client, "10.0.1.1", 5000, "10.0.2.1", 7, 2000))
        .forEach(fragment -> send(client, fragment));

    assertThat(server.count("ip")).isEqualTo(server.count("ip,ip_src=10.0.2.254")).isEqualTo(1);
  }

  @Test
  void shouldForwardAPortAndTranslateTheReply() {
    configure(SUBNETS + " nat", DEFAULT_ROUTE, "proto=udp dport=7 to=10.0.1.1:77");

    send(server, "192.0.2.1", "10.0.2.254");
    send(client, datagram(client, "10.0.1.1", 77, "192.0.2.1", 5000, 8));

    assertThat(client.count("udp,ip_src=192.0.2.1,ip_dst=10.0.1.1,udp_dst=77")).isEqualTo(1);
    assertThat(server.count("udp,ip_src=10.0.2.254,udp_src=7")).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"allow proto=icmp", "allow reply"})
  void shouldPassTransitTrafficToANextHopThatIsDenied(String otherLine) {
    fabric.configure(acl, new Acl.Settings(List.of(otherLine, "deny dst=10.0.2.1"), "edge"));
    configure(SUBNETS, DEFAULT_ROUTE, "");

    send(client, "10.0.1.1", "192.0.2.1");
    route(client, server);

    assertThat(server.count("udp")).isEqualTo(server.count("udp,ip_dst=192.0.2.1")).isEqualTo(1);
  }

  @Test
  void shouldAnswerARouterSolicitationOnlyWithSlaac() {
    String advertisement = "icmp6,icmpv6_type=134,nw_ttl=255";
    byte[] solicitation =
        Frames.icmp(
            MacAddress.parse("33:33:00:00:00:02"),
            client.mac(),
            0,
            ip("fe80::1"),
            ip("ff02::2"),
            new TransportHeader.Icmp(133, 0),
            new byte[4]);
    send(client, solicitation);
    assertThat(client.count(advertisement)).isZero();
    configure("fd00:1::fe/64 slaac", "", "");

    send(client, solicitation);

    assertThat(server.count(advertisement)).isPositive();
    assertThat(client.count(advertisement)).isEqualTo(server.count(advertisement) + 1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          fd00::1/80 slaac | '' | '' | prefix length 64
          10.0.1.254/24 | 0.0.0.0/0 via=10.0.1.1,10.0.7.1 | '' | 10.0.7.1 is unreachable
          10.0.1.254/24 | '' | proto=tcp dport=80 to=10.0.1.1 | marked with nat
          10.0.1.254/24 nat | '' | proto=tcp dport=80 to=10.0.1.1 | inside subnets
          10.0.1.254/24 nat | '' | dport=80 to=10.0.1.1 | proto=tcp
          """)
  void shouldRefuseWrongSettingsWithTheLine(
      String subnets, String routes, String forwards, String reason) {
    assertThatThrownBy(() -> configure(subnets, routes, forwards))
        .hasMessageContainingAll("[0]: '", reason);
  }

  @Test
  void shouldUseTheStandbyWhileTheFirstNextHopIsCutOff() {
    configure(SUBNETS, "0.0.0.0/0 via=10.0.2.1,10.0.2.2", "");
    route(client, server);

    fabric.cut(at(2, 2), at(3, 1));
    fabric.cut(at(3, 2), at(4, 1));
    fabric.advance(Duration.ofSeconds(4));
    send(client, "10.0.1.1", "192.0.2.1");
    assertThat(standby.count("udp")).isEqualTo(1);

    fabric.mend(at(2, 2), at(3, 1));
    fabric.advance(Duration.ofSeconds(2));
    assertThat(answering()).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "eth_dst=02:56:4e:52:54:52",
        "eth_dst=ff:ff:ff:ff:ff:ff",
        "eth_src=02:56:4e:52:54:52"
      })
  void shouldNotLetASpoofedRequestOpenTheFirewall(String header) {
    fabric.configure(
        acl, new Acl.Settings(List.of("allow reply", "allow src=10.0.1.0/24", "deny"), "edge"));
    configure(SUBNETS, DEFAULT_ROUTE, "");
    PacketFields spoofed =
        new PacketFields(0, 0, datagram(server, "10.0.1.1", 7, "10.0.2.1", 5000, 8));

    send(server, spoofed.with(MatchText.parse(header).fields().get(0)).frame());
    route(server, client);
    assertThat(client.heardUdp(server, 7)).isZero();

    send(client, datagram(client, "10.0.1.1", 7, "10.0.2.1", 5000, 8));
    route(server, client);
    assertThat(client.heardUdp(server, 7)).isEqualTo(1);
  }

  @Test
  void shouldNotNameADeadInsideServerToTheOutside() {
    configure(SUBNETS + " nat", DEFAULT_ROUTE, "proto=udp dport=7 to=10.0.1.77");

    send(server, "192.0.2.1", "10.0.2.254");
    send(client, "10.0.1.1", "10.0.2.77");
    fabric.advance(Duration.ofSeconds(4));

    assertThat(server.count("icmp")).isZero();
    assertThat(client.count("icmp,icmp_type=3,icmp_code=1")).isEqualTo(1);
  }

  @Test
  void shouldTranslateFromTheOutsideToTheOutsideInBothDirections() {
    fabric.move(standby, at(3, 8));
    configure(SUBNETS + " nat", DEFAULT_ROUTE, "");

    send(standby, Frames.announcement(standby.mac(), standby.address(), 0));
    send(standby, "10.0.2.2", "192.0.2.1");
    send(server, datagram(server, "192.0.2.1", 7, "10.0.2.254", 5000, 8));

    assertThat(server.count("udp,ip_src=10.0.2.254,ip_dst=192.0.2.1")).isEqualTo(1);
    assertThat(standby.count("udp,ip_src=192.0.2.1,ip_dst=10.0.2.2")).isEqualTo(1);
  }

  @Test
  void shouldKeepTranslatingAFlowWhoseInsideAddressTheOutsideHasGuessed() {
    configure(SUBNETS + " nat", DEFAULT_ROUTE, "");
    route(client, server);

    send(server, datagram(server, "10.0.2.1", 7, "10.0.1.1", 5000, 8));
    route(client, server);

    assertThat(server.count("udp,ip_src=10.0.2.254")).isEqualTo(2);
  }

  /** Path MTU discovery needs these errors, which travel in the direction of the request. */
  @Test
  void shouldPassAnIcmpErrorAboutAReply() {
    fabric.configure(
        acl, new Acl.Settings(List.of("allow reply", "allow proto=udp dport=7", "deny"), "edge"));
    configure(SUBNETS, "", "");
    route(client, server);
    byte[] reply = datagram(server, "10.0.2.1", 7, "10.0.1.1", 5000, 8);
    send(server, reply);

    for (byte[] quoted : List.of(reply, datagram(server, "10.0.2.1", 8, "10.0.1.1", 5000, 8))) {
      sendIcmp(
          "10.0.1.1",
          "10.0.2.1",
          3,
          4,
          Bytes.concat(new byte[4], Arrays.copyOfRange(quoted, 14, 42)));
    }

    assertThat(server.count("icmp,icmp_type=3,icmp_code=4")).isEqualTo(1);
  }

  @Test
  void shouldNotRouteNeighbourDiscovery() {
    configure("fd00:1::fe/64;fd00:2::fe/64", "", "");
    send(client, Frames.announcement(client.mac(), ip("fd00:1::1"), 0));
    send(server, Frames.announcement(server.mac(), ip("fd00:2::1"), 0));

    for (int type : List.of(128, 135, 136)) {
      sendIcmp("fd00:1::1", "fd00:2::1", type, 0, new byte[20]);
    }

    assertThat(server.count("icmp6,ipv6_src=fd00:1::1,ipv6_dst=fd00:2::1"))
        .isEqualTo(server.count("icmp6,icmpv6_type=128"))
        .isEqualTo(1);
  }

  private void sendIcmp(String source, String target, int type, int code, byte[] body) {
    send(
        client,
        Frames.icmp(
            RouterApp.MAC,
            client.mac(),
            0,
            ip(source),
            ip(target),
            new TransportHeader.Icmp(type, code),
            body));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNeverShowAnInsideAddressToAnOutsideHostThatMoves(boolean isRouterStopped) {
    configure(SUBNETS + " nat", DEFAULT_ROUTE, "");
    route(client, server);
    if (isRouterStopped) {
      fabric.stop(router);
    }
    fabric.afterEachRule(() -> client.send(datagram(client, "10.0.1.1", 5000, "10.0.2.1", 7, 8)));

    fabric.unplug(server.location());
    fabric.move(server, at(2, 8));
    send(server, Frames.announcement(server.mac(), server.address(), 0));
    fabric.advance(Duration.ofSeconds(1));
    route(client, server);

    assertThat(server.count("udp,ip_src=10.0.1.1")).isZero();
    assertThat(server.count("udp") > 1).isEqualTo(!isRouterStopped);
  }
}
