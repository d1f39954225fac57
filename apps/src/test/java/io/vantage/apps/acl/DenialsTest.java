package io.vantage.apps.acl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.fragments.Fragments;
import io.vantage.apps.reactive.Reactive;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Fragmenter;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.TransportHeader;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.MatchField;
import io.vantage.model.text.RuleText;
import io.vantage.network.NetworkCommand;
import io.vantage.northbound.App;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A denial holds however its packets are addressed or split, and whenever their connection began.
 */
class DenialsTest {
  private final Acl acl = new Acl();
  private Fabric fabric;
  private FakeHost sender;
  private FakeHost denied;
  private FakeHost other;

  private void build(App forwarder, String... lines) {
    fabric = new Fabric(new Fragments(), acl, forwarder);
    List<FakeHost> hosts = fabric.linear(3);
    sender = hosts.get(0);
    denied = hosts.get(1);
    other = hosts.get(2);
    fabric.introduce(sender, denied);
    fabric.introduce(other, sender);
    configure(lines);
  }

  private void configure(String... lines) {
    fabric.configure(acl, new Acl.Settings(List.of(lines), "edge"));
    fabric.advance(Duration.ofSeconds(1));
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  private void send(FakeHost from, byte[] frame) {
    Fragmenter.split(frame).forEach(from::send);
    fabric.rest();
  }

  private void sendUdp(MacAddress mac, String address, int port, int size) {
    send(
        sender,
        Frames.udp(
            mac,
            sender.mac(),
            0,
            new Frames.Endpoint(sender.address(), 5000),
            new Frames.Endpoint(InetAddresses.forString(address), port),
            new byte[size]));
  }

  private void broadcast(int port) {
    sendUdp(MacAddress.BROADCAST, "255.255.255.255", port, 8);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "deny dst=h2",
        "deny dst=10.0.0.2/32",
        "deny host=00:00:00:00:00:02",
        "deny src=h1 dst=h2 proto=udp dport=7"
      })
  void shouldKeepBroadcastsOnlyFromTheDeniedHostWithoutTheController(String line) {
    build(new Forwarding(), "allow dst=h2 proto=udp dport=53", line);
    fabric.loseControllerAfter(0);

    broadcast(7);
    broadcast(53);
    sendUdp(denied.mac(), "224.0.0.1", 7, 8);
    sender.broadcastText("not IP");
    fabric.rest();

    assertThat(denied.count("udp")).isEqualTo(denied.count("udp,udp_dst=53")).isEqualTo(1);
    assertThat(denied.heard("not IP")).isEqualTo(1);
    assertThat(other.count("udp")).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"deny dst=h9", "deny dst=10.0.0.8/29", "deny dst=00:00:00:00:00:09"})
  void shouldKeepBroadcastsFromADeniedHostThatHasNeverSpoken(String line) {
    build(new Forwarding(), line);
    FakeHost silent = addSilentHost();

    broadcast(7);

    assertThat(silent.count("udp")).isZero();
    assertThat(other.count("udp")).isEqualTo(1);
  }

  @Test
  void shouldFindANamedHostThatComesLaterAndKeepFloodedFramesFromIt() {
    build(new Forwarding(), "deny dst=h9");
    FakeHost silent = addSilentHost();

    sendUdp(MacAddress.parse("02:00:00:00:00:77"), "10.0.0.77", 7, 8);
    fabric.advance(Duration.ofSeconds(1));

    assertThat(silent.count("udp")).isZero();
    assertThat(other.count("udp")).isEqualTo(1);
  }

  @Test
  void shouldAskAHostWithoutAnAddressAgainButNeverByBroadcast() {
    build(new Forwarding(), "deny dst=h8");
    FakeHost late = addSilentHost();
    late.broadcastText("not IP");
    fabric.rest();
    long broadcasts = late.count("arp,eth_dst=ff:ff:ff:ff:ff:ff");
    fabric.advance(Duration.ofSeconds(20));

    late.take(InetAddresses.forString("10.0.0.8"));
    fabric.advance(Duration.ofSeconds(15));

    assertThat(fabric.known(late).orElseThrow().addresses()).containsExactly(late.address());
    assertThat(late.count("arp,eth_dst=ff:ff:ff:ff:ff:ff")).isEqualTo(broadcasts);
  }

  private FakeHost addSilentHost() {
    fabric.addSwitch(4, 2);
    fabric.connect(Fabric.at(3, 2), Fabric.at(4, 1));
    FakeHost silent = fabric.addHost(9, Fabric.at(4, 2));
    fabric.awaitSpanningTree();
    fabric.advance(Duration.ofSeconds(3));
    return silent;
  }

  @Test
  void shouldLetUnknownHostsGetAnAddressButNoKnownOneThatIsDenied() {
    build(new Forwarding(), "deny dst=h2", "deny dst=10.7.0.0/16", "deny dst=fd07::/64");
    FakeHost silent = addSilentHost();

    send(
        sender,
        Frames.udp(
            MacAddress.BROADCAST,
            sender.mac(),
            0,
            new Frames.Endpoint(sender.address(), 67),
            new Frames.Endpoint(InetAddresses.forString("255.255.255.255"), 68),
            new byte[8]));
    for (int type : List.of(134, 128)) {
      send(
          sender,
          Frames.icmp(
              MacAddress.parse("33:33:00:00:00:01"),
              sender.mac(),
              0,
              InetAddresses.forString("fe80::1"),
              InetAddresses.forString("ff02::1"),
              new TransportHeader.Icmp(type, 0),
              new byte[16]));
    }

    assertThat(
            List.of(
                silent.count("udp"), silent.count("icmp6,icmpv6_type=134"), silent.count("icmp6")))
        .containsOnly(1L);
    assertThat(denied.count("ip") + denied.count("ipv6")).isZero();
  }

  private void addRule(int dpid, String text) {
    FlowRule rule = RuleText.parse(new DatapathId(dpid), text).owner("user").build();
    fabric.network().apply(new NetworkCommand.AddFlows(rule.dpid(), List.of(rule)));
    fabric.advance(Duration.ofSeconds(1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"deny dst=h2", "allow dst=h3;allow dst=239.1.1.1 proto=tcp;deny"})
  void shouldKeepACopyThatARuleSendsFromTheDeniedHost(String lines) {
    build(new Forwarding(), lines.split(";"));
    addRule(2, "udp,actions=all");

    sendUdp(other.mac(), "10.0.0.3", 7, 8);

    assertThat(denied.count("udp")).isZero();
    assertThat(other.count("udp")).isEqualTo(1);
  }

  @Test
  void shouldRunAnActionSetOnceAlthoughItsOutputsVisitTheConnectionTracker() {
    build(new Forwarding(), "allow reply", "deny dst=h2");
    addRule(2, "udp,actions=write_actions(all)");

    sendUdp(other.mac(), "10.0.0.3", 7, 8);

    assertThat(denied.count("udp")).isZero();
    assertThat(other.count("udp")).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"1,allow proto=tcp", "2,allow proto=tcp", "1,allow reply", "2,allow reply"})
  void shouldCheckTheDestinationThatARuleHasWritten(int dpid, String first) {
    build(new Forwarding(), first, "deny src=h1 dst=h2 proto=udp dport=7");
    addRule(
        dpid,
        "udp,ip_dst=10.0.0.3,actions=set_field:10.0.0.2->ip_dst,set_field:%s->eth_dst,goto_table:6"
            .formatted(denied.mac()));

    sendUdp(other.mac(), "10.0.0.3", 7, 8);
    sendUdp(other.mac(), "10.0.0.3", 8, 8);

    assertThat(denied.count("udp")).isEqualTo(denied.count("udp,udp_dst=8")).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "tcp,tcp_dst=2048,tcp_flags=+syn | 6 | 0",
        "tcp,ip_dst=10.0.0.3,tcp_flags=+syn | 6 | 1",
        "sctp,sctp_dst=2048 | 132 | 0",
        "icmp,icmp_type=8 | 1 | 0",
        "icmp,icmp_type=5 | 1 | 1"
      })
  void shouldApplyADropRuleOfAUserToTheFirstFragment(String match, int protocol, int arrivals) {
    build(new Forwarding());
    addRule(1, "icmp6,icmpv6_type=135,nd_target=fd00::1,actions=drop");
    addRule(1, match + ",actions=drop");
    ByteBuffer packet = Frames.ipv4(protocol, sender.address(), denied.address(), 2000);
    packet.putShort((short) 2048).putShort((short) 2048).putLong(0).putShort((short) 0x5002);

    send(
        sender, Frames.ethernet(denied.mac(), sender.mac(), 0, EthernetFrame.IPV4, packet.array()));

    assertThat(denied.count("ip,ip_frag=first")).isEqualTo(arrivals);
  }

  @Test
  void shouldKeepTheBroadcastOfALargerSubnetFromADeniedPrefix() {
    build(new Forwarding(), "deny dst=10.0.0.2/32");

    sendUdp(denied.mac(), "10.0.0.255", 7, 8);

    assertThat(denied.count("udp")).isZero();
  }

  @Test
  void shouldFilterTheFloodsOfTheControllerUntilTheDenialEnds() {
    build(new Reactive(), "deny dst=h2");
    broadcast(7);
    configure();
    broadcast(7);

    assertThat(denied.count("udp")).isEqualTo(1);
    assertThat(other.count("udp")).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"999,3", "1000,0", "1537,0", "2000,0", "2001,3"})
  void shouldDenyARangeOfPortsAlsoInFragments(int port, int frames) {
    build(new Forwarding(), "deny proto=udp dport=1000-2000");

    sendUdp(denied.mac(), "10.0.0.2", port, 8);
    sendUdp(denied.mac(), "10.0.0.2", port, 2000);

    assertThat(denied.count("udp")).isEqualTo(frames);
  }

  @ParameterizedTest
  @CsvSource({
    "icmp,10.0.0.,8,echo-request,0",
    "icmp,10.0.0.,8,echo-reply,3",
    "icmp,10.0.0.,0,0,0",
    "icmpv6,fd00::,128,echo-request,0",
    "icmpv6,fd00::,129,echo-request,3"
  })
  void shouldDenyAnIcmpTypeAlsoInFragments(
      String protocol, String subnet, int sent, String type, int frames) {
    build(new Forwarding(), "deny proto=" + protocol + " type=" + type);

    for (int size : List.of(8, 2000)) {
      send(
          sender,
          Frames.icmp(
              denied.mac(),
              sender.mac(),
              0,
              InetAddresses.forString(subnet + 1),
              InetAddresses.forString(subnet + 2),
              new TransportHeader.Icmp(sent, 0),
              new byte[size]));
    }

    assertThat(denied.count("ip") + denied.count("ipv6")).isEqualTo(frames);
  }

  @Test
  void shouldNotTakeTheMiddleOfAConnectionForItsStart() {
    build(new Forwarding(), "allow reply", "deny src=h2 dst=h1");

    sendTcp(sender, denied, "ack");
    sendTcp(denied, sender, "ack");
    assertThat(sender.count("tcp")).isZero();

    sendTcp(sender, denied, "syn");
    sendTcp(denied, sender, "syn|ack");
    assertThat(sender.count("tcp")).isEqualTo(1);
  }

  @Test
  void shouldPassTheReplyToARequestThatHasComeThroughATunnel() {
    build(new Forwarding(), "allow reply", "deny dst=h1");
    addRule(1, "tcp,in_port=9,actions=push_mpls:0x8847,output:2");
    addRule(2, "mpls,actions=pop_mpls:0x0800,output:9");

    sendTcp(denied, sender, "syn|ack");
    assertThat(sender.count("tcp")).isZero();

    sendTcp(sender, denied, "syn");
    sendTcp(denied, sender, "syn|ack");
    assertThat(sender.count("tcp")).isEqualTo(1);
  }

  private void sendTcp(FakeHost from, FakeHost to, String flags) {
    byte[] packet =
        Frames.ipv4(MatchField.TCP.number(), from.address(), to.address(), 20)
            .putShort((short) 23)
            .putShort((short) 23)
            .array();
    send(
        from,
        new PacketFields(0, 0, Frames.ethernet(to.mac(), from.mac(), 0, EthernetFrame.IPV4, packet))
            .with(Field.TCP_FLAGS.parse(flags))
            .frame());
  }

  @ParameterizedTest
  @CsvSource({
    "deny,allow reply,true",
    "allow reply,deny,false",
    "allow src=10.0.0.0/8,deny src=h1,true",
    "deny src=h1,allow src=10.0.0.0/8,false",
    "deny host=h1,allow dst=h1 proto=tcp,true",
    "deny src=h1,allow host=h1,false",
    "allow proto=tcp dport=1-1023,deny proto=tcp dport=22,true",
    "allow proto=tcp dport=22,deny proto=tcp dport=1-1023,false"
  })
  void shouldWarnOfALineThatNeverMatches(String first, String second, boolean isShadowed) {
    build(new Forwarding());

    String findings =
        new Acl.Settings(List.of(first, second), "edge").check(fabric.network().view()).toString();

    assertThat(findings.contains("'" + first + "' comes first")).as(findings).isEqualTo(isShadowed);
  }
}
