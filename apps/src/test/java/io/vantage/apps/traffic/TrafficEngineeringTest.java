package io.vantage.apps.traffic;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.fragments.Fragments;
import io.vantage.apps.portsecurity.PortSecurity;
import io.vantage.apps.segments.Segments;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.layout.AppStage;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.text.RuleText;
import io.vantage.model.text.TargetSwitch;
import io.vantage.network.NetworkCommand;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.path.LinkMetrics;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two UDP flows from h1 to h2 in a ring of five switches each fill the direct link. */
class TrafficEngineeringTest {
  private static final int PACKETS_PER_SECOND = 50;
  private static final List<Integer> LARGE = List.of(80, 81);
  private static final ConnectPoint LONG_WAY = at(4, 1);

  private final Fabric fabric =
      Fabric.cluster(3, () -> List.of(new Fragments(), new Segments(), new Forwarding()));
  private final List<FakeHost> hosts = fabric.ring(5);
  private final FakeHost sender = hosts.get(0);
  private final FakeHost receiver = hosts.get(1);
  private FlowPlacement placement = new Annealing();
  private final App app =
      new TrafficEngineering("te", (flows, capacities) -> placement.place(flows, capacities));
  private int sent;

  @BeforeEach
  void start() {
    fabric.network().view().topology().links().forEach(link -> declare(link.from(), 17));
    fabric.introduce(sender, receiver);
    fabric.install(app);
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  private void declare(ConnectPoint port, int kbps) {
    String key = "bandwidth-kbps." + port.dpid() + "." + port.port();
    fabric.network().apply(new NetworkCommand.SetConfiguration(key, String.valueOf(kbps)));
  }

  /** Returns how many packets have taken the long way meanwhile. */
  private long send(int seconds) {
    long before = fabric.sent(LONG_WAY);
    for (int i = 0; i < seconds * PACKETS_PER_SECOND; i++, sent++) {
      LARGE.forEach(port -> sender.sendUdp(receiver, port));
      fabric.advance(Duration.ofSeconds(1).dividedBy(PACKETS_PER_SECOND));
    }
    return fabric.sent(LONG_WAY) - before;
  }

  private List<FlowRule> rulesOfApp() {
    return LongStream.rangeClosed(1, 5)
        .boxed()
        .flatMap(dpid -> fabric.rules(dpid).stream())
        .filter(rule -> AppStage.yields(rule.table()) && !rule.isTableMiss())
        .toList();
  }

  private void assertEachPacketHasArrivedOnce() {
    LARGE.forEach(port -> assertThat(receiver.heardUdp(sender, port)).isEqualTo(sent));
  }

  private String listed() {
    return fabric.request(app, "GET", "large-flows", "").body().toString();
  }

  @Test
  void shouldMoveOneFlowToTheLongWayAndCleanUpWhenItEnds() {
    send(5);

    assertThat(send(10)).isEqualTo(10 * PACKETS_PER_SECOND);
    assertEachPacketHasArrivedOnce();
    assertThat(listed()).contains("10.0.0.2:80", "10.0.0.2:81", "it has become large");
    fabric.advance(Duration.ofSeconds(12));
    assertThat(rulesOfApp()).isEmpty();
    assertThat(listed()).isEqualTo("[]");
  }

  @Test
  void shouldSayThatNoOtherPathHelpsIfTheLinkOfTheSenderIsFull() {
    declare(fabric.network().view().topology().host(sender.mac(), 0).orElseThrow().location(), 17);

    assertThat(send(10)).isZero();
    assertThat(listed()).contains("all that its hosts can send").doesNotContain("Mbit/s");
  }

  @Test
  void shouldLeaveSmallFlowsToForwarding() {
    for (int i = 0; i < 2_000; i++) {
      sender.sendUdp(receiver, 1_000 + i);
      fabric.advance(Duration.ofMillis(4));
    }

    assertThat(receiver.count("udp")).isEqualTo(2_000);
    assertThat(listed()).isEqualTo("[]");
    assertThat(rulesOfApp()).hasSizeLessThan(200);
  }

  @Test
  void shouldLoseNothingWhenALinkOrTheLeaderFails() {
    send(5);
    fabric.killLeader();
    assertThat(send(5)).isEqualTo(5 * PACKETS_PER_SECOND);

    fabric.cut(at(3, 2), at(4, 1));
    send(5);

    assertEachPacketHasArrivedOnce();
    assertThat(listed()).contains("its path is gone");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void shouldDeliverEachPacketOnceWheneverTheControllerDiesDuringAMove(int changes) {
    send(5);
    fabric.loseControllerAfter(changes);

    declare(at(1, 2), 1); // Both flows must now take the long way.
    send(5);

    assertEachPacketHasArrivedOnce();
  }

  /** The names lie on both sides of the app's name, and the priority 1 makes a table-miss rule. */
  @ParameterizedTest
  @ValueSource(
      strings = {"a priority=1 actions=drop", "z udp actions=drop", "z udp actions=output:2"})
  void shouldYieldAtOnceToAnyOtherApp(String nameAndRule) {
    send(5);
    String[] parts = nameAndRule.split(" ", 2);
    FlowRule rule =
        RuleText.parse(FlowRule.on(new DatapathId(1)), parts[1], TargetSwitch.ANY).build();
    fabric.install(
        new App() {
          @Override
          public String name() {
            return parts[0];
          }

          @Override
          public void start(AppContext context) {
            var _ = context.addFlows(List.of(rule));
          }
        });
    fabric.rest();
    int arrivedBefore = sent;

    assertThat(send(5)).isZero();
    assertThat(receiver.heardUdp(sender, 80)).isEqualTo(rule.drops() ? arrivedBefore : sent);
    assertThat(listed()).isEqualTo("[]");
  }

  @Test
  void shouldRemoveItsRulesWhenItStops() {
    send(5);

    fabric.stop(app);
    fabric.rest();

    assertThat(rulesOfApp()).isEmpty();
    assertThat(send(1)).isZero();
  }

  private void addRule(int dpid, String text) {
    FlowRule rule = RuleText.parse(new DatapathId(dpid), text).owner("user").build();
    fabric.network().apply(new NetworkCommand.AddFlows(rule.dpid(), List.of(rule)));
    fabric.advance(Duration.ofSeconds(1));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"table=0,udp,actions=drop", "table=5,ip,ip_dst=10.0.0.2,actions=output:1"})
  void shouldMoveNoFlowIntoARuleOfOthers(String rule) {
    send(5);

    addRule(4, rule);

    assertThat(send(5)).isZero();
    assertEachPacketHasArrivedOnce();
  }

  @Test
  void shouldMoveAFlowThroughAFirewallThatAllowsIt() {
    addRule(4, "table=5,priority=20,udp,actions=goto_table:6");
    addRule(4, "table=5,priority=10,ip,actions=drop");
    send(5);

    assertThat(send(5)).isEqualTo(5 * PACKETS_PER_SECOND);
    assertEachPacketHasArrivedOnce();
  }

  @Test
  void shouldMoveNoFlowAroundADropRule() {
    send(5);
    int arrivedBefore = sent;

    addRule(2, "table=5,udp,in_port=1,actions=drop");

    assertThat(send(5)).isZero();
    LARGE.forEach(port -> assertThat(receiver.heardUdp(sender, port)).isEqualTo(arrivedBefore));
  }

  @Test
  void shouldMoveNoFlowAroundADropRuleOnAUsualPathThatIsNotTheShortest() {
    addRule(4, "table=5,udp,actions=drop");
    String weight = LinkMetrics.Setting.WEIGHT.key(new Link(at(1, 2), at(2, 1)));
    fabric.network().apply(new NetworkCommand.SetConfiguration(weight, "100"));
    fabric.configure(new Forwarding(), new Forwarding.Settings(true, "weight", 1000, true));
    fabric.advance(Duration.ofSeconds(5));

    send(10);

    LARGE.forEach(port -> assertThat(receiver.heardUdp(sender, port)).isZero());
    assertThat(listed()).contains("a rule on switch 0000000000000004");
  }

  @Test
  void shouldMoveAFlowBesideTheFragmentRulesOfAnotherPort() {
    addRule(4, "table=5,udp,udp_dst=22,actions=drop");
    send(5);

    assertThat(send(5)).isEqualTo(5 * PACKETS_PER_SECOND);
    assertEachPacketHasArrivedOnce();
  }

  @ParameterizedTest
  @ValueSource(strings = {"3/9", "1/9,2/9"})
  void shouldMoveAFlowBesideSegments(String ports) {
    fabric.configure(new Segments(), new Segments.Settings(List.of("one ports=" + ports)));
    fabric.advance(Duration.ofSeconds(5));
    fabric.introduce(sender, receiver);
    send(5);

    assertThat(send(5)).isEqualTo(5 * PACKETS_PER_SECOND);
    assertEachPacketHasArrivedOnce();
  }

  @Test
  void shouldMoveAFlowBesidePortSecurity() {
    fabric.install(new PortSecurity());
    fabric.rest();
    fabric.introduce(sender, receiver);
    send(5);

    assertThat(send(5)).isEqualTo(5 * PACKETS_PER_SECOND);
  }

  @Test
  void shouldReturnAllFlowsToTheirUsualPathsIfThePlacementFails() {
    send(5);
    placement =
        (_, _) -> {
          throw new ArithmeticException("a mistake");
        };

    declare(LONG_WAY, 18);
    declare(at(4, 2), 18);

    assertThatThrownBy(() -> fabric.advance(Duration.ofSeconds(2)))
        .hasMessageContaining("a mistake");
    assertThat(rulesOfApp()).noneMatch(rule -> rule.dpid().equals(LONG_WAY.dpid()));
  }

  @Test
  void shouldKeepAPathWhileItsFirstSwitchHasNoController() {
    send(5);

    for (int dpid : List.of(1, 3)) {
      fabric.stall(dpid);
      fabric.network().apply(new NetworkCommand.DisconnectSwitch(new DatapathId(dpid)));
    }

    assertThat(send(30)).isEqualTo(30 * PACKETS_PER_SECOND);
    assertEachPacketHasArrivedOnce();
  }
}
