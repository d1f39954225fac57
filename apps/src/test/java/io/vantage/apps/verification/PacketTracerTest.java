package io.vantage.apps.verification;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.apps.acl.Acl;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.policy.Endpoint;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.DatapathId;
import io.vantage.model.IpPrefix;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.store.NetworkCommands;
import io.vantage.northbound.DesiredRules;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A ring of three switches with one host each, broken in various ways. */
class PacketTracerTest {
  private final Acl acl = new Acl();
  private final Fabric fabric = new Fabric(acl, new Forwarding());
  private final NetworkView view = fabric.network().view();

  @BeforeEach
  void build() {
    for (FakeHost host : fabric.ring(3)) {
      host.send(Frames.announcement(host.mac(), host.address(), 0));
    }
    fabric.rest();
    fabric.desireTableMissRules();
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  private static FlowRule.Builder on(long dpid) {
    return FlowRule.on(new DatapathId(dpid)).table(0).match(MatchField.IPV4).owner("user");
  }

  private void add(FlowRule.Builder builder) {
    FlowRule rule = builder.build();
    fabric.network().apply(new NetworkCommand.AddFlows(rule.dpid(), List.of(rule)));
    fabric.rest();
  }

  private Trace trace(PacketTracer tracer) {
    return TestTraffic.parse("h1", "h2", "tcp,80").trace(tracer, false).get(0);
  }

  private Trace trace() {
    return trace(PacketTracer.ofDesiredRules(view, true));
  }

  private String reason() {
    return trace().reason().replace("000000000000000", "");
  }

  @Test
  void shouldTellOnlyTheRulesThatDoSomething() {
    assertThat(reason()).isEqualTo("10.0.0.1 to 10.0.0.2: arrives at 2/9");
    assertThat(trace().steps()).extracting(Trace.Step::at).containsExactly(at(1, 9), at(2, 1));
    assertThat(trace().hops()).containsExactly(at(1, 9), at(2, 1));
  }

  @Test
  void shouldNameTheLineOfAnAccessListAndTheOneThatItShadows() {
    fabric.configure(
        acl, new Acl.Settings(List.of("deny proto=tcp", "allow proto=tcp dport=80"), "edge"));
    fabric.rest();

    assertThat(reason()).contains("a rule of acl on switch 1", "drops it");
    assertThat(trace().steps().get(0).shadowed())
        .singleElement()
        .matches(rule -> rule.match().get(Field.TCP_DST).isPresent());
  }

  @Test
  void shouldSayThatTheSwitchChoosesBetweenEqualPriorities() {
    add(on(1));
    assertThat(reason()).doesNotContain("priorities");

    add(on(1).match(Match.ANY).output(1));

    assertThat(reason()).contains("the switch may choose a rule of user", "priorities are equal");
  }

  @Test
  void shouldNameARuleThatTheSwitchHasRefused() {
    fabric.refuse(1, true);

    add(on(1).output(2));

    assertThat(trace().steps().get(0).refused())
        .extracting(FlowEntry::reason)
        .containsExactly("table full");
  }

  @Test
  void shouldRefuseAMulticastAddressInsteadOfCallingItUnreachable() {
    assertThatThrownBy(
            () -> TestTraffic.of(Endpoint.parse("h1"), Endpoint.parse("239.1.1.1"), "udp/5001"))
        .hasMessageContaining("is a multicast address");
  }

  @Test
  void shouldNameARuleThatSendsItAstray() {
    add(on(1).output(5));
    assertThat(reason())
        .contains("a rule of user on switch 1", "out of 1/5, where the receiver is not");

    add(on(1).output(55));
    assertThat(reason()).contains("port 1/55, which does not exist");

    add(
        on(1)
            .actions(
                new Action.SetField(Field.ETH_DST.parse("00:00:00:00:00:99")),
                new Action.Output(5)));
    assertThat(reason())
        .contains("with the destination 00:00:00:00:00:99, which no known host has");
  }

  @Test
  void shouldNotTakeAPacketWithOtherAddressesForArrived() {
    IpPrefix other = IpPrefix.parse("10.0.0.99");

    add(on(1).actions(new Action.SetField(Field.IP_SRC.is(other))).gotoTable(1));
    assertThat(reason()).contains("changes its source address to 10.0.0.99");

    add(on(1).actions(new Action.SetField(Field.IP_DST.is(other))).gotoTable(1));
    assertThat(reason()).contains("changes its destination address to 10.0.0.99");
  }

  @Test
  void shouldFindALoop() {
    Stream.of(1, 2, 3).forEach(dpid -> add(on(dpid).output(2)));

    assertThat(reason()).contains("in a loop, back to 2/1");
  }

  @Test
  void shouldNameWhatIsDown() {
    fabric.unplug(at(2, 9));
    assertThat(reason()).contains("port 2/9, which is down");

    fabric.cut(at(1, 2), at(2, 1));
    fabric.cut(at(3, 2), at(1, 1));
    assertThat(reason()).contains("no links lead from switch 1 to switch 2");

    fabric.network().apply(new NetworkCommand.DisconnectSwitch(new DatapathId(2)));
    assertThat(reason()).contains("switch 2 is not connected");

    fabric.unplug(at(1, 9));
    assertThat(reason()).contains("the sender's port 1/9 is down");
  }

  @Test
  void shouldSayThatNoAppForwards() {
    fabric.stop(new Forwarding());
    view.topology()
        .switches()
        .keySet()
        .forEach(dpid ->
            NetworkCommands.removeFlows(
                    DesiredRules.requestedBy(view, dpid, Forwarding.NAME).rules().stream()
                        .map(FlowRule::key)
                        .toList())
                .forEach(fabric.network()::apply));

    assertThat(trace(PacketTracer.ofDesiredRules(view, false)).reason())
        .contains("no app forwards");
  }

  @Test
  void shouldNameARuleThatIsOnlyOnTheSwitch() {
    PacketTracer tracer =
        PacketTracer.ofSwitches(
            view,
            true,
            dpid ->
                Stream.concat(
                    view.flows(dpid).stream().map(FlowEntry::rule),
                    Stream.of(on(dpid.value()).build())));

    assertThat(trace(tracer).reason()).contains("a rule of an unknown owner", "drops it");
  }
}
