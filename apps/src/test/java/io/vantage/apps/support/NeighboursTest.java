package io.vantage.apps.support;

import static io.vantage.kit.Fabric.HOST_PORT;
import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.text.RuleText;
import io.vantage.model.text.TargetSwitch;
import io.vantage.network.NetworkCommand;
import io.vantage.network.TestNetwork;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.Switch;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What was learned of hosts holds for as long as they say so. */
class NeighboursTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Fabric fabric = new Fabric(new Forwarding());
  private final List<FakeHost> hosts = fabric.linear(4);
  private final FakeHost one = hosts.get(0);
  private final FakeHost two = hosts.get(1);
  private final FakeHost three = hosts.get(2);

  @AfterEach
  void close() {
    fabric.close();
  }

  @Test
  void shouldFindTheHostsOfTheNextNetworkUnderTheAddressesOfTheLast() {
    fabric.introduce(one, two);
    for (FakeHost host : hosts) {
      host.take(new MacAddress(0x100 + host.mac().value()));
    }

    one.askFor(two);
    fabric.rest();

    assertThat(one.neighbour(two.address())).contains(two.mac());
  }

  @Test
  void shouldFindAnAddressThatTwoHostsHaveExchanged() {
    fabric.introduce(one, two);
    fabric.introduce(three, one);
    InetAddress wanted = two.address();
    two.take(three.address());
    three.take(wanted);

    one.askFor(three);
    fabric.rest();

    assertThat(one.neighbour(wanted)).contains(three.mac());
    fabric.advance(MINUTE);
    assertThat(fabric.known(two).orElseThrow().addresses()).doesNotContain(wanted);
  }

  /** As routers do with link-local addresses; and a claim may be forged. */
  @Test
  void shouldLeaveAnAddressToAllHostsThatAnswerForIt() {
    InetAddress shared = InetAddresses.forString("fe80::1");
    two.take(shared);
    three.take(shared);
    claim(shared);
    fabric.advance(Duration.ofSeconds(2)); // The alarm needs a commit.
    long before = fabric.applied();

    for (int i = 0; i < 10; i++) {
      claim(shared);
    }

    assertThat(fabric.applied()).isEqualTo(before);
    assertThat(List.of(two, three))
        .allMatch(host -> fabric.known(host).orElseThrow().addresses().contains(shared));
  }

  /** As in a planned takeover of a virtual address. */
  @Test
  void shouldTakeAnAddressFromAnOwnerThatAnswersUntilItGivesItUp() {
    fabric.introduce(one, two);
    InetAddress virtual = two.address();
    three.take(virtual);
    three.send(Frames.announcement(three.mac(), virtual, 0));
    fabric.rest();

    two.take(InetAddresses.forString("10.0.0.200"));
    fabric.advance(Duration.ofSeconds(2));

    assertThat(fabric.known(two).orElseThrow().addresses()).doesNotContain(virtual);
  }

  private void claim(InetAddress address) {
    for (FakeHost host : List.of(two, three)) {
      host.send(Frames.announcement(host.mac(), address, 0));
      fabric.rest();
    }
  }

  @Test
  void shouldInformWhoeverTalksToAnAddressThatAnotherHostHasItNow() {
    fabric.introduce(one, two);
    InetAddress wanted = two.address();
    two.take(InetAddresses.forString("10.0.0.200"));
    three.take(wanted);

    fabric.advance(MINUTE);

    assertThat(one.neighbour(wanted)).contains(three.mac());
  }

  @Test
  void shouldFindAHostThatMovedWithoutAWord() {
    fabric.introduce(one, two);
    fabric.move(two, at(4, 5));

    fabric.advance(MINUTE);
    one.sendText(two, "found");
    fabric.rest();

    assertThat(two.heard("found")).isEqualTo(1);
  }

  @Test
  void shouldForgetHostsThatAreGone() {
    fabric.introduce(one, two);
    fabric.move(two, at(9, 9));

    fabric.advance(MINUTE);

    assertThat(fabric.known(two)).isEmpty();
    assertThat(fabric.known(one)).isPresent();
  }

  private void addRule(FakeHost at, String text) {
    DatapathId dpid = at.location().dpid();
    FlowRule rule = RuleText.parse(dpid, text, TargetSwitch.ANY).owner("cli").build();
    fabric.network().apply(new NetworkCommand.AddFlows(dpid, List.of(rule)));
    fabric.rest();
  }

  private static byte[] probeReply(MacAddress sender, InetAddress address) {
    return Frames.arpReply(sender, address, Frames.CONTROLLER, address, 0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "arp,actions=flood",
        "table=5,arp,actions=flood",
        "actions=output:1",
        "actions=drop"
      })
  void shouldKeepAHostWhateverAUsersRuleDoesWithItsArp(String rule) {
    fabric.introduce(one, two);
    addRule(two, rule);

    fabric.advance(MINUTE);

    assertThat(fabric.known(two).orElseThrow().addresses()).containsExactly(two.address());
  }

  @ParameterizedTest
  @ValueSource(strings = {"drop", "clear_actions", "goto_table:20"})
  void shouldNotLetAnIsolatedHostTakeOverAddressesWithProbeReplies(String actions) {
    fabric.introduce(one, two);
    addRule(three, "in_port=9,actions=" + actions);

    three.send(probeReply(two.mac(), two.address()));
    three.send(probeReply(three.mac(), two.address()));
    fabric.rest();

    assertThat(fabric.known(two).orElseThrow().location()).isEqualTo(two.location());
    assertThat(fabric.known(three)).isEmpty();
  }

  @Test
  void shouldForgetABlockedHostThatHasTheAddressOfAnother() {
    fabric.introduce(one, two);
    three.take(two.address());
    three.askFor(one);
    fabric.until("the second owner", () -> fabric.known(three).isPresent());
    addRule(three, "in_port=9,actions=drop");

    fabric.advance(MINUTE);

    assertThat(fabric.known(three)).isEmpty();
  }

  /** Fails on every frame that is to leave, also on questions to hosts. */
  private static final class Faulty implements InternalApp, PacketInterceptor {
    @Override
    public String name() {
      return "faulty";
    }

    @Override
    public void start(InternalContext context) {
      context.intercept(this);
    }

    @Override
    public boolean onPacketIn(PacketIn packet, Switch from) {
      return false;
    }

    @Override
    public List<Action> onPacketOut(
        DatapathId dpid, int inPort, byte[] frame, List<Action> actions) {
      throw new IllegalStateException("a test");
    }
  }

  @Test
  void shouldNotForgetHostsThatItCannotAsk() {
    try (Fabric silent = new Fabric(new Faulty())) {
      FakeHost host = silent.linear(2).get(0);
      Host seen = new Host(host.mac(), 0, Set.of(host.address()), host.location(), 1);
      silent.network().apply(new NetworkCommand.UpdateHost(seen));

      silent.advance(MINUTE);

      assertThat(silent.known(host)).isPresent();
    }
  }

  @Test
  void shouldCommitNothingForHostsThatAnswer() {
    fabric.introduce(one, two);
    fabric.advance(MINUTE);
    long before = fabric.applied();

    fabric.advance(MINUTE.multipliedBy(30));

    assertThat(fabric.applied()).isEqualTo(before);
    assertThat(fabric.known(two).orElseThrow().addresses()).containsExactly(two.address());
  }

  @Test
  void shouldKeepHostsWhoseAnswersTakeLong() {
    fabric.introduce(one, two);
    two.delay(Duration.ofMillis(150));
    fabric.advance(MINUTE);
    long before = fabric.applied();

    fabric.advance(MINUTE.multipliedBy(5));

    assertThat(fabric.known(two)).isPresent();
    assertThat(fabric.applied()).isEqualTo(before);
  }

  @Test
  void shouldKeepTheAddressOfAHostWhosePortIsAwayForAMoment() {
    fabric.introduce(one, two);
    var port = TestNetwork.port(at(2, HOST_PORT).dpid(), HOST_PORT, true);

    fabric.network().apply(TestNetwork.removePort(port.dpid(), HOST_PORT));
    fabric.advance(Duration.ofSeconds(20));
    fabric.network().apply(TestNetwork.updatePort(port));
    fabric.advance(MINUTE);

    assertThat(fabric.known(two).orElseThrow().addresses()).containsExactly(two.address());
  }

  @Test
  void shouldAnnounceWhoHasTheAddressOfAnUnpluggedHostNow() {
    fabric.introduce(one, two);
    fabric.network().apply(TestNetwork.removePort(at(2, HOST_PORT).dpid(), HOST_PORT));
    three.take(two.address());

    fabric.advance(Duration.ofSeconds(12)); // one round of probes

    assertThat(one.neighbour(two.address())).contains(three.mac());
    assertThat(fabric.known(two).orElseThrow().addresses()).isEmpty();
  }

  @Test
  void shouldLearnAddressesFromOrdinaryTraffic() {
    fabric
        .network()
        .apply(new NetworkCommand.UpdateHost(new Host(two.mac(), 0, Set.of(), two.location(), 1)));

    one.sendUdp(two, 53);
    fabric.rest();

    assertThat(two.heardUdp(one, 53)).isEqualTo(1);
    assertThat(fabric.known(one).orElseThrow().addresses()).containsExactly(one.address());
  }

  @Test
  void shouldNotTakeAddressesBehindARouterForItsOwn() {
    fabric.introduce(one, two);
    InetAddress own = one.address();
    one.take(InetAddresses.forString("192.0.2.7"));

    one.sendUdp(three, 53);
    one.take(own);
    fabric.rest();

    assertThat(fabric.known(one).orElseThrow().addresses()).containsExactly(own);
  }
}
