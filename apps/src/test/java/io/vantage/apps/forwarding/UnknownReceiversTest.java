package io.vantage.apps.forwarding;

import static io.vantage.apps.forwarding.FailStaticTest.announce;
import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.acl.Acl;
import io.vantage.apps.segments.Segments;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.ConnectPoint;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.network.NetworkCommand;
import io.vantage.northbound.App;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The switches flood the frames for unknown hosts by themselves (ADR 63). */
class UnknownReceiversTest {
  private final Acl acl = new Acl();
  private final Segments segments = new Segments();
  private final Fabric fabric = new Fabric(acl, segments, new Forwarding());

  @AfterEach
  void close() {
    fabric.close();
  }

  @Test
  void shouldFloodOnceWithoutTheController() {
    List<FakeHost> hosts = fabric.ring(5);
    announce(fabric, hosts.subList(0, 1));
    long packetIns = fabric.packetIns();

    hosts.get(0).sendText(hosts.get(3), "hello");
    fabric.advance(Duration.ZERO);

    assertThat(hosts).extracting(host -> host.heard("hello")).containsExactly(0L, 1L, 1L, 1L, 1L);
    assertThat(fabric.packetIns()).isEqualTo(packetIns);
  }

  @Test
  void shouldKeepTheFloodInItsSegmentAndAwayFromDeniedHosts() {
    List<FakeHost> hosts = fabric.ring(5);
    fabric.configure(segments, new Segments.Settings(List.of("a ports=1/9,2/9,3/9,4/9")));
    fabric.configure(acl, new Acl.Settings(List.of("deny dst=10.0.0.2"), "edge"));
    fabric.advance(Duration.ofSeconds(3));
    announce(fabric, hosts.subList(0, 2));
    fabric.loseControllerAfter(0);

    hosts.get(0).sendUdp(hosts.get(3), 7);
    fabric.rest();

    assertThat(hosts)
        .extracting(host -> host.heardUdp(hosts.get(0), 7))
        .containsExactly(0L, 0L, 1L, 1L, 0L);
  }

  static IntStream seeds() {
    return IntStream.range(0, 40);
  }

  /**
   * Returns the hosts of a ring with two chords. Some switches have stopped taking rules, as if
   * their master had died.
   */
  private List<FakeHost> mesh(Random random, boolean isFirstKnown) {
    List<FakeHost> hosts = new ArrayList<>(fabric.ring(8));
    fabric.connect(at(2, 3), at(5 + random.nextInt(3), 3));
    fabric.connect(at(8, 4), at(3 + random.nextInt(3), 4));
    Collections.shuffle(hosts, random);
    fabric.awaitSpanningTree();
    announce(fabric, hosts.subList(0, isFirstKnown ? 1 : 0));
    random.ints(random.nextInt(5), 1, 9).forEach(fabric::stall);
    fabric.loseControllerAfter(random.nextInt(20));
    return hosts;
  }

  private void sendToFirst(List<FakeHost> hosts) {
    fabric.advance(Duration.ofSeconds(2));
    fabric.loseControllerAfter(0);
    hosts.subList(1, hosts.size()).forEach(sender -> sender.sendText(hosts.get(0), "hello"));
    fabric.advance(Duration.ofMillis(1));
  }

  @Test
  void shouldDeliverOnceInOneRandomMesh() {
    shouldDeliverOnceIfOnlySomeSwitchesHaveLearnedTheReceiver(/* seed= */ 40);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("seeds")
  void shouldDeliverOnceIfOnlySomeSwitchesHaveLearnedTheReceiver(int seed) {
    List<FakeHost> hosts = mesh(new Random(seed), /* isFirstKnown= */ false);

    hosts.get(0).broadcastText("here");
    sendToFirst(hosts);

    assertThat(hosts.get(0).heard("hello")).isEqualTo(7);
  }

  @Test
  void shouldNotLoopInOneRandomMesh() {
    shouldNotLoopIfOnlySomeSwitchesHaveForgottenTheReceiver(/* seed= */ 40);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("seeds")
  void shouldNotLoopIfOnlySomeSwitchesHaveForgottenTheReceiver(int seed) {
    List<FakeHost> hosts = mesh(new Random(seed), /* isFirstKnown= */ true);

    fabric.network().apply(new NetworkCommand.RemoveHost(fabric.known(hosts.get(0)).orElseThrow()));
    sendToFirst(hosts);

    assertThat(hosts).allMatch(host -> host.heard("hello") <= 7);
  }

  @Test
  void shouldOfferTheFramesToAnAppThatHandlesUnmatchedPackets() {
    List<ConnectPoint> seenAt = new ArrayList<>();
    App app =
        new InternalApp() {
          @Override
          public String name() {
            return "claims-the-second";
          }

          @Override
          public void start(InternalContext context) {
            context.onPacketIn(
                (packet, from) -> seenAt.add(packet.receivedAt()) && seenAt.size() == 2);
          }
        };
    try (Fabric withApp = new Fabric(app, new Forwarding())) {
      List<FakeHost> hosts = withApp.ring(4);

      hosts.get(0).sendText(hosts.get(2), "hello");
      hosts.get(0).sendText(hosts.get(2), "hello");
      withApp.rest();

      assertThat(seenAt).containsExactly(at(1, 9), at(1, 9));
      assertThat(hosts.get(2).heard("hello")).isEqualTo(1);
    }
  }

  @Test
  void shouldForwardBpdusButNoOtherLinkLocalFrames() {
    List<FakeHost> hosts = fabric.ring(3);
    fabric.loseControllerAfter(0);

    for (int last = 0; last < 16; last++) {
      hosts
          .get(0)
          .send(
              Frames.ethernet(
                  new MacAddress(0x0180_c200_0000L + last),
                  hosts.get(0).mac(),
                  0,
                  0x88b5,
                  new byte[0]));
    }
    fabric.rest();

    assertThat(hosts.get(1).received())
        .extracting(EthernetHeader::dst)
        .containsExactly(0x0180_c200_0000L);
  }
}
