package io.vantage.apps.fragments;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.vantage.apps.acl.Acl;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.text.MatchText;
import io.vantage.network.NetworkCommand;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FragmentsTest {
  private static final int DENIED = 5000;
  private static final int ALLOWED = 5001;
  private static final int DESTINATION_OPTIONS = 60;

  private final Acl acl = new Acl();
  private final Fragments fragments = new Fragments();
  private final Fabric fabric = new Fabric(fragments, acl, new Forwarding());
  private FakeHost client;
  private FakeHost server;
  private int packets;

  /** How a packet is sent. */
  private enum Kind {
    UDP(17, true),
    TCP(6, true),
    UDP_ON_IPV6(17, false),
    TCP_ON_IPV6(6, false),
    UDP_BEHIND_OPTIONS(17, false),
    PING_ON_IPV6(58, false);

    private final int protocol;
    private final boolean v4;

    Kind(int protocol, boolean v4) {
      this.protocol = protocol;
      this.v4 = v4;
    }

    String proto() {
      return "proto=" + protocol;
    }
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  private void build(OpenFlowVersion version, String... rules) {
    fabric.addSwitch(1, 2, version);
    client = fabric.addHost(1, at(1, 1));
    server = fabric.addHost(2, at(1, 2));
    fabric.introduce(client, server);
    fabric.configure(acl, new Acl.Settings(List.of(rules), "edge"));
    fabric.rest();
  }

  /** Frames of a packet to a port of the server that reach it. */
  private int onPacketIn(List<byte[]> fragments) {
    int before = server.received().size();
    fragments.forEach(client::send);
    fabric.rest();
    return server.received().size() - before;
  }

  /** A packet in three fragments, of which the first has little more than the ports. */
  private List<byte[]> packet(Kind kind, int port) {
    packets++;
    ByteBuffer packet = ByteBuffer.allocate(32).putShort((short) 4000).putShort((short) port);
    int next = kind.protocol;
    if (kind == Kind.UDP_BEHIND_OPTIONS) {
      next = DESTINATION_OPTIONS;
      packet.clear().put((byte) kind.protocol).put((byte) 0).putShort((short) 0x0104).putInt(0);
      packet.putShort((short) 4000).putShort((short) port);
    }
    return List.of(
        fragment(kind.v4, next, packet.array(), 0, 16),
        fragment(kind.v4, next, packet.array(), 16, 24),
        fragment(kind.v4, next, packet.array(), 24, 32));
  }

  private byte[] fragment(boolean v4, int protocol, byte[] packet, int from, int to) {
    int more = to < packet.length ? 1 : 0;
    ByteBuffer fragment = ByteBuffer.allocate((v4 ? 20 : 48) + to - from);
    if (v4) {
      fragment.putShort((short) 0x4500).putShort((short) fragment.capacity());
      fragment.putShort((short) packets).putShort((short) (more << 13 | from / 8));
      fragment.put((byte) 64).put((byte) protocol).putShort((short) 0);
      fragment.put(client.address().getAddress()).put(server.address().getAddress());
    } else {
      fragment.putInt(0x6000_0000).putShort((short) (fragment.capacity() - 40));
      fragment.put((byte) 44).put((byte) 64).put(ipv6(client)).put(ipv6(server));
      fragment.putShort((short) (protocol << 8)).putShort((short) (from | more)).putInt(packets);
    }
    fragment.put(packet, from, to - from);
    int type = v4 ? EthernetFrame.IPV4 : EthernetFrame.IPV6;
    return Frames.ethernet(server.mac(), client.mac(), 0, type, fragment.array());
  }

  private static byte[] ipv6(FakeHost host) {
    return InetAddresses.forString("fd00::" + host.mac().value()).getAddress();
  }

  @ParameterizedTest
  @EnumSource(names = "PING_ON_IPV6", mode = EnumSource.Mode.EXCLUDE)
  void shouldDenyAllFragmentsOfAPacketToADeniedPortAndNoOthers(Kind kind) {
    build(OpenFlowVersion.OF_1_3, "deny dport=5000 " + kind.proto());

    assertThat(onPacketIn(packet(kind, DENIED))).isZero();
    assertThat(onPacketIn(packet(kind, ALLOWED))).isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource
  void shouldAllowAPacketWhoseFragmentsComeInAnyOrder(Kind kind) {
    boolean ping = kind == Kind.PING_ON_IPV6;
    build(OpenFlowVersion.OF_1_3, "allow " + kind.proto() + (ping ? "" : " dport=5001"), "deny");
    List<byte[]> fragments = new ArrayList<>(packet(kind, ALLOWED));

    Collections.reverse(fragments);

    assertThat(onPacketIn(fragments)).isEqualTo(3);
    assertThat(onPacketIn(packet(kind, DENIED))).isEqualTo(ping ? 3 : 0);
  }

  @Test
  void shouldGiveUpFragmentsWhoseFirstOneComesTooLate() {
    build(OpenFlowVersion.OF_1_3, "deny proto=udp dport=5000");
    List<byte[]> fragments = packet(Kind.UDP, ALLOWED);

    assertThat(onPacketIn(fragments.subList(1, 3))).isZero();
    fabric.advance(Duration.ofSeconds(5));

    assertThat(onPacketIn(fragments.subList(0, 1))).isOne();
  }

  @Test
  void shouldDenyAllFragmentsWhereTheSwitchCannotBeConfigured() {
    build(OpenFlowVersion.OF_1_0);
    FlowRule denial =
        FlowRule.on(client.location().dpid())
            .table(0)
            .match(MatchText.parse("udp,udp_dst=5000"))
            .owner("cli")
            .build();
    fabric.network().apply(new NetworkCommand.AddFlows(denial.dpid(), List.of(denial)));
    fabric.rest();

    assertThat(onPacketIn(packet(Kind.UDP, DENIED))).isZero();
    assertThat(onPacketIn(packet(Kind.UDP, ALLOWED))).isZero();
    assertThat(onPacketIn(packet(Kind.TCP, DENIED))).isEqualTo(3);
  }

  @Test
  void shouldDenyFragmentsAlsoWhileItIsStopped() {
    build(OpenFlowVersion.OF_1_3, "deny proto=udp dport=5000");
    fabric.stop(fragments);

    assertThat(onPacketIn(packet(Kind.UDP, DENIED))).isZero();

    fabric.configure(acl, new Acl.Settings(List.of("deny dport=5000 proto=tcp"), "edge"));
    fabric.rest();
    assertThat(onPacketIn(packet(Kind.TCP, DENIED))).isZero();
    assertThat(onPacketIn(packet(Kind.TCP_ON_IPV6, DENIED))).isLessThan(3);
  }

  /** It may have left no rules, or none yet. */
  @Test
  void shouldNotBeNeededToDenyFragments() {
    fabric.stop(fragments);
    build(OpenFlowVersion.OF_1_3, "deny proto=udp dport=5000");

    assertThat(onPacketIn(packet(Kind.UDP, DENIED))).isZero();
    assertThat(onPacketIn(packet(Kind.TCP, DENIED))).isEqualTo(3);
  }

  @Test
  void shouldLeaveNothingBehind() {
    build(OpenFlowVersion.OF_1_3, "deny proto=udp dport=5000");
    fabric.configure(acl, new Acl.Settings(List.of(), "edge"));
    fabric.rest();

    assertThat(fabric.rules(1)).noneMatch(rule -> rule.owner().equals(Fragments.NAME));
  }
}
