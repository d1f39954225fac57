package io.vantage.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.fake.VirtualTime;
import io.vantage.concurrent.TimeSource;
import io.vantage.kit.DefaultSettings;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkCommand;
import io.vantage.network.TestNetwork;
import io.vantage.northbound.App;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.Switch;
import io.vantage.path.Paths;
import io.vantage.runtime.delivery.ForwardedPacket;
import io.vantage.runtime.delivery.PacketRouter;
import io.vantage.runtime.delivery.SwitchHandle;
import io.vantage.runtime.flooding.DiscoveredPorts;
import io.vantage.runtime.hosts.HostLearning;
import io.vantage.southbound.SwitchMessage.PacketOut;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DispatcherTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final ReplicaId R1 = new ReplicaId("r1");
  private static final ReplicaId R2 = new ReplicaId("r2");
  private static final MacAddress B = new MacAddress(0xb);

  /** Nothing happens beside what a test does, unless it lets time pass. */
  private final VirtualTime time = new VirtualTime();

  private final TestNetwork network = TestNetwork.withPartitions(1, Optional.of(time));
  private final Paths paths = new Paths(() -> network.view().topology());
  private final List<byte[]> atR2 = new CopyOnWriteArrayList<>();
  private final AtomicLong nanos = new AtomicLong();
  private final Recorder recorder = new Recorder();
  private final Dispatcher dispatcher = dispatcher(network.cluster());
  private final DatapathId dpid = network.connect(1, P1, 4);
  private final RecordingChannel channel = RecordingChannel.to(dpid, OpenFlowVersion.OF_1_3);

  private final Set<ConnectPoint> undecided = new HashSet<>();
  private final Set<ConnectPoint> shared = new HashSet<>();

  private Dispatcher dispatcher(Cluster cluster) {
    return new Dispatcher(
        cluster,
        network.network(),
        paths,
        new DiscoveredPorts() {
          @Override
          public boolean isSettled(ConnectPoint port) {
            return !undecided.contains(port);
          }

          @Override
          public boolean isShared(ConnectPoint port) {
            return shared.contains(port);
          }

          @Override
          public long version() {
            return Objects.hash(undecided, shared);
          }
        },
        new DefaultSettings(),
        new TimeSource(time.clock(), nanos::get, factory -> time.another()));
  }

  /** Keeps the packets it sees. */
  private static final class Recorder implements InternalApp {
    private final List<PacketIn> seen = new CopyOnWriteArrayList<>();
    private InternalContext context;
    private Switch last;

    @Override
    public String name() {
      return "recorder";
    }

    @Override
    public void start(InternalContext given) {
      context = given;
      given.onPacketIn((packet, from) -> {
        last = from;
        return seen.add(packet);
      });
    }
  }

  @AfterEach
  void close() {
    dispatcher.close();
    network.close();
  }

  private PacketIn packet(int port, int number) {
    byte[] frame = Frames.ethernet(B, new MacAddress(number), 0, 0x88b5, new byte[0]);
    return new PacketIn(dpid, port, PacketIn.NO_BUFFER, PacketIn.NO_MATCH, 0, -1, frame);
  }

  private void answerAtR2(boolean accepts) {
    network
        .cluster()
        .answer(
            R2,
            "dispatch",
            (from, message) -> {
              atR2.add(message);
              return CompletableFuture.completedFuture(
                  ForwardedPacket.DELIVER.responseFormat().encode(accepts));
            });
  }

  @Test
  void shouldHandAPacketToTheAppsAtOnceOnTheMaster() {
    dispatcher.start(List.of(recorder));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));

    dispatcher.packetIn(channel.channel(), packet(1, 5));

    assertThat(recorder.seen).hasSize(1);
    assertThat(recorder.last.id()).isEqualTo(dpid);
  }

  @Test
  void shouldWithholdPacketsFromAnAppThatMayBeStopped() {
    dispatcher.start(List.of(recorder));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));

    dispatcher.apps().offerPacketsOnlyTo(_ -> false);
    dispatcher.packetIn(channel.channel(), packet(1, 5));
    assertThat(recorder.seen).isEmpty();

    dispatcher.apps().offerPacketsToAll();
    dispatcher.packetIn(channel.channel(), packet(1, 6));
    assertThat(recorder.seen).hasSize(1);
  }

  @Test
  void shouldHoldPacketsUntilMasterAndTakeCopiesOnce() {
    dispatcher.start(List.of(recorder));
    dispatcher.packetIn(channel.channel(), packet(1, 5));
    dispatcher.packetIn(channel.channel(), packet(1, 5));
    dispatcher.packetIn(channel.channel(), packet(1, 6));
    assertThat(recorder.seen).isEmpty();

    dispatcher.mastered(channel.channel(), network.leadership(dpid));

    assertThat(recorder.seen).hasSize(2);
  }

  /** The first frame of a new host comes twice: once to learn the host, and once to forward it. */
  @Test
  void shouldHoldBothPacketInsThatTwoRulesSendForOneFrame() {
    dispatcher.start(List.of(recorder));
    byte[] frame = packet(1, 5).data();
    for (int table : List.of(6, 7, 6, 7)) {
      dispatcher.packetIn(
          channel.channel(),
          new PacketIn(dpid, 1, PacketIn.NO_BUFFER, PacketIn.NO_MATCH, table, -1, frame));
    }

    dispatcher.mastered(channel.channel(), network.leadership(dpid));

    assertThat(recorder.seen).hasSize(2);
  }

  @Test
  void shouldTakeACopyOnceThatComesWhileOtherPacketsArePlaced() {
    DatapathId other = network.connect(2, P1, 4);
    RecordingChannel later = RecordingChannel.to(other, OpenFlowVersion.OF_1_3);
    PacketIn twice =
        new PacketIn(other, 1, PacketIn.NO_BUFFER, PacketIn.NO_MATCH, 0, -1, packet(1, 6).data());
    App meanwhile =
        new InternalApp() {
          @Override
          public String name() {
            return "meanwhile";
          }

          @Override
          public void start(InternalContext context) {
            context.onPacketIn((packet, from) -> {
              if (packet.dpid().equals(dpid)) {
                dispatcher.packetIn(later.channel(), twice);
                dispatcher.mastered(later.channel(), network.leadership(later.channel().dpid()));
              }
              return false;
            });
          }
        };
    dispatcher.start(List.of(meanwhile, recorder));
    dispatcher.packetIn(channel.channel(), packet(1, 5));
    dispatcher.packetIn(later.channel(), twice);

    dispatcher.mastered(channel.channel(), network.leadership(dpid));

    assertThat(recorder.seen).extracting(PacketIn::dpid).containsExactly(other, dpid);
  }

  @Test
  void shouldCarryPacketsOfAFormerMasterToTheLeaderOnce() {
    answerAtR2(true);
    dispatcher.start(List.of(recorder));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));
    network.cluster().lead(P1, Optional.of(R2));

    dispatcher.packetIn(channel.channel(), packet(1, 5));

    assertThat(recorder.seen).isEmpty();
    assertThat(atR2).hasSize(1);
    PacketIn carried =
        ((ForwardedPacket.Arrival) ForwardedPacket.DELIVER.requestFormat().decode(atR2.get(0)))
            .packet();
    assertThat(carried.receivedAt()).isEqualTo(new ConnectPoint(dpid, 1));
    assertThat(carried.data()).isEqualTo(packet(1, 5).data());
  }

  @Test
  void shouldHandRefusedFramesToTheNewMaster() {
    answerAtR2(true);
    dispatcher.start(List.of(recorder));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));
    network.cluster().lead(P1, Optional.of(R2));

    refuse(1, 2);
    refuse(PortNumbers.CONTROLLER, 3);
    refuse(4, PortNumbers.IN_PORT);
    refuse(1, PortNumbers.TABLE);

    assertThat(atR2)
        .map(message -> ForwardedPacket.DELIVER.requestFormat().decode(message))
        .map(packet -> packet.getClass().getSimpleName() + " at " + packet.port().port())
        .containsExactly("Arrival at 1", "Departure at 3", "Departure at 4");
  }

  private void refuse(int inPort, int outPort) {
    List<Action> output = List.of(new Action.Output(outPort));
    dispatcher.packetOutRefused(
        channel.channel(), new PacketOut(PacketIn.NO_BUFFER, inPort, output, packet(1, 5).data()));
  }

  @Test
  void shouldSplitAMessageThatNamesMoreThanAFewHundredPorts() {
    dispatcher.mastered(channel.channel(), network.leadership(dpid));
    List<Action> actions = new ArrayList<>();
    IntStream.rangeClosed(1, 800).forEach(port -> actions.add(new Action.Output(port)));
    actions.add(new Action.PopVlan());
    actions.add(new Action.Output(5_000));

    assertThat(dispatcher.switches.active(dpid).orElseThrow().packetOut(new byte[60], actions))
        .isTrue();

    List<PacketOut> sent =
        channel.sent().stream()
            .filter(PacketOut.class::isInstance)
            .map(PacketOut.class::cast)
            .toList();
    assertThat(sent).extracting(each -> each.actions().size()).containsExactly(500, 302);
    assertThat(sent.stream().flatMap(each -> each.actions().stream()))
        .containsExactlyElementsOf(actions);
  }

  /** Some hardware needs 20 ms for each, and does nothing else meanwhile. */
  @Test
  void shouldGiveASwitchNoMoreEphemeralRulesThanItCanConfirmInTime() {
    dispatcher.start(List.of(recorder));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));
    dispatcher.packetIn(channel.channel(), packet(1, 5));

    long taken =
        IntStream.range(0, 10_000)
            .mapToObj(priority -> FlowRule.on(dpid).table(0).priority(priority).build())
            .filter(recorder.last::installEphemeral)
            .count();

    assertThat(taken).isEqualTo(SwitchHandle.MAX_UNCONFIRMED);
    assertThat(channel.sent()).hasSize(SwitchHandle.MAX_UNCONFIRMED);
  }

  @Test
  void shouldCarryPacketsOfAFormerMasterOnlyForAWhile() {
    answerAtR2(true);
    dispatcher.start(List.of(recorder));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));
    network.cluster().lead(P1, Optional.of(R2));
    dispatcher.unmastered(channel.channel());

    nanos.addAndGet(SwitchHandle.HANDOVER_PERIOD.toNanos() - 1);
    dispatcher.unmastered(channel.channel());
    dispatcher.packetIn(channel.channel(), packet(1, 5));
    assertThat(atR2).hasSize(1);

    nanos.addAndGet(1);
    dispatcher.packetIn(channel.channel(), packet(1, 6));
    assertThat(atR2).hasSize(1);
  }

  @Test
  void shouldNotActInALaterTermThanTheSwitchHasConfirmed() {
    dispatcher.start(List.of(recorder));
    Leadership confirmed = network.leadership(dpid);
    network.cluster().lead(P1, Optional.of(R2));
    network.cluster().lead(P1, Optional.of(R1));

    dispatcher.mastered(channel.channel(), confirmed);
    dispatcher.packetIn(channel.channel(), packet(1, 5));
    assertThat(recorder.seen).isEmpty();

    dispatcher.mastered(channel.channel(), network.leadership(dpid));
    assertThat(recorder.seen).hasSize(1);
  }

  @Test
  void shouldLeavePacketsThatTheLeaderGetsItself() {
    answerAtR2(true);
    dispatcher.start(List.of(recorder));
    network.cluster().lead(P1, Optional.of(R2));

    dispatcher.packetIn(channel.channel(), packet(1, 5));

    assertThat(atR2).isEmpty();
  }

  @Test
  void shouldHandOnWhatWaitsAtAnUndecidedPortWhenAnotherReplicaTakesOver() {
    answerAtR2(true);
    undecided.add(new ConnectPoint(dpid, 1));
    dispatcher.start(List.of(recorder));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));
    byte[] frame = Frames.announcement(new MacAddress(5), InetAddresses.forString("10.0.0.1"), 0);
    dispatcher.packetIn(
        channel.channel(), new PacketIn(dpid, 1, PacketIn.NO_BUFFER, PacketIn.ACTION, 0, 0, frame));
    assertThat(recorder.seen).isEmpty();
    assertThat(atR2).isEmpty();

    network.cluster().lead(P1, Optional.of(R2));

    assertThat(atR2).hasSize(1);
  }

  @Test
  void shouldNeverActOnAnOpenFlow10SwitchThatOthersLead() {
    answerAtR2(true);
    RecordingChannel old = RecordingChannel.to(dpid, OpenFlowVersion.OF_1_0);
    dispatcher.start(List.of(recorder));
    dispatcher.mastered(old.channel(), network.leadership(dpid));
    dispatcher.packetIn(old.channel(), packet(1, 5));
    network.cluster().lead(P1, Optional.of(R2));

    dispatcher.packetIn(old.channel(), packet(1, 6));

    assertThat(recorder.seen).hasSize(1);
    assertThat(atR2).isEmpty();
    assertThat(recorder.last.packetOut(packet(1, 5), 2)).isFalse();
    assertThat(recorder.last.flood(packet(1, 5))).isFalse();
    assertThat(old.sent()).isEmpty();
  }

  @Test
  void shouldHoldAPacketWhileNobodyLeadsAndGiveItUpInTime() {
    dispatcher.start(List.of(recorder));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));
    network.cluster().lead(P1, Optional.empty());
    dispatcher.packetIn(channel.channel(), packet(1, 5));
    recorder.context.send(new ConnectPoint(dpid, 2), packet(1, 6).data());
    assertThat(recorder.seen).isEmpty();
    assertThat(channel.sent()).isEmpty();

    network.cluster().lead(P1, Optional.of(R1));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));
    assertThat(recorder.seen).hasSize(1);
    assertThat(channel.sent()).hasSize(1);

    network.cluster().lead(P1, Optional.empty());
    dispatcher.packetIn(channel.channel(), packet(1, 7));
    nanos.addAndGet(PacketRouter.MAX_WAIT.toNanos());
    network.cluster().lead(P1, Optional.of(R1));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));
    assertThat(recorder.seen).hasSize(1);
  }

  @Test
  void shouldTryAgainWhenTheLeaderHasMovedOn() {
    answerAtR2(false);
    dispatcher.start(List.of(recorder));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));
    network.cluster().lead(P1, Optional.of(R2));
    dispatcher.packetIn(channel.channel(), packet(1, 5));
    assertThat(atR2).isNotEmpty();

    network.cluster().lead(P1, Optional.of(R1));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));

    assertThat(recorder.seen).hasSize(1);
  }

  @Test
  void shouldRefuseWhatItDoesNotLeadAndTakeWhatItLeads() {
    dispatcher.start(List.of(recorder));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));
    ForwardedPacket message = new ForwardedPacket.Arrival(packet(3, 5));

    assertThat(request(message)).isTrue();
    assertThat(recorder.seen).hasSize(1);

    network.cluster().lead(P1, Optional.of(R2));
    assertThat(request(message)).isFalse();
    assertThat(recorder.seen).hasSize(1);
  }

  private boolean request(ForwardedPacket message) {
    return ForwardedPacket.DELIVER
        .call(network.cluster().messaging(), R1, message, PacketRouter.MAX_WAIT)
        .join();
  }

  @Test
  void shouldBroadcastAtSettledEdgePortsOfAllReplicas() {
    answerAtR2(true);
    network.cluster().addMember(R2);
    try (Dispatcher pair = dispatcher(network.cluster())) {
      pair.start(List.of(recorder));
      pair.mastered(channel.channel(), network.leadership(dpid));
      DatapathId other = network.connect(2, P1, 2);
      ConnectPoint near = new ConnectPoint(dpid, 1);
      ConnectPoint far = new ConnectPoint(other, 1);
      network.apply(
          new NetworkCommand.UpdateLink(new Link(near, far)),
          TestNetwork.updatePort(TestNetwork.port(dpid, 2, false)));
      byte[] frame = packet(3, 5).data();

      recorder.context.broadcast(frame, new ConnectPoint(dpid, 3));

      assertThat(channel.sent()).hasSize(1);
      assertThat(((PacketOut) channel.sent().get(0)).actions())
          .containsExactly(new Action.Output(4));
      ForwardedPacket.Broadcast broadcast =
          (ForwardedPacket.Broadcast) ForwardedPacket.DELIVER.requestFormat().decode(atR2.get(0));
      assertThat(broadcast.port()).isEqualTo(new ConnectPoint(dpid, 3));
      assertThat(broadcast.frame()).isEqualTo(frame);
    }
  }

  /** A new master takes each link for one that crosses a switch of others until it has a probe. */
  @Test
  void shouldSendNoBroadcastByALinkThatHasTurnedOutToBeDirect() {
    dispatcher.start(List.of(recorder));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));
    ConnectPoint near = new ConnectPoint(dpid, 1);
    ConnectPoint far = new ConnectPoint(network.connect(2, P1, 2), 1);
    network.apply(new NetworkCommand.UpdateLink(new Link(near, far)));
    byte[] frame = packet(3, 5).data();
    shared.add(near);
    recorder.context.broadcast(frame, new ConnectPoint(dpid, 3));

    shared.remove(near);
    recorder.context.broadcast(frame, new ConnectPoint(dpid, 3));

    assertThat(channel.sent()).hasSize(2);
    assertThat(((PacketOut) channel.sent().get(1)).actions())
        .containsExactly(new Action.Output(2), new Action.Output(4));
  }

  /** Otherwise a host there would hear a request only when it is repeated, a second later. */
  @Test
  void shouldBroadcastOnASwitchOnceItHasAMasterAgain() {
    dispatcher.start(List.of(recorder));
    network.cluster().lead(P1, Optional.empty());
    byte[] frame = packet(1, 5).data();
    recorder.context.broadcast(frame, ConnectPoint.NOWHERE);

    network.cluster().lead(P1, Optional.of(R1));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));

    assertThat(channel.sent())
        .singleElement()
        .satisfies(out -> assertThat(((PacketOut) out).data()).isEqualTo(frame))
        .satisfies(out -> assertThat(((PacketOut) out).actions()).hasSize(4));
  }

  @Test
  void shouldKeepRoomForPacketsWhileBroadcastsWaitForAMasterOfManySwitches() {
    dispatcher.start(List.of(recorder));
    for (int number = 2; number <= 100; number++) {
      network.connect(number, P1, 1);
    }
    network.cluster().lead(P1, Optional.empty());
    for (int number = 0; number < 50; number++) {
      recorder.context.broadcast(
          packet(1, number).data(), new ConnectPoint(new DatapathId(999), 1));
    }
    dispatcher.packetIn(channel.channel(), packet(1, 5));

    network.cluster().lead(P1, Optional.of(R1));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));

    assertThat(recorder.seen).hasSize(1);
  }

  @Test
  void shouldKeepRoomForOtherPortsWhileTheFloodOfOneWaitsForAMaster() {
    dispatcher.start(List.of(recorder));
    network.cluster().lead(P1, Optional.empty());
    for (int number = 1; number <= 5_000; number++) {
      dispatcher.packetIn(channel.channel(), from(1, number));
    }
    dispatcher.packetIn(channel.channel(), from(2, 1));

    network.cluster().lead(P1, Optional.of(R1));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));

    assertThat(recorder.seen).filteredOn(packet -> packet.inPort() == 2).hasSize(1);
  }

  @Test
  void shouldBroadcastForOtherPortsWhileAReplicaHasNotTakenTheStormOfOne() {
    network.cluster().addMember(R2);
    network
        .cluster()
        .answer(
            R2,
            "dispatch",
            (from, message) -> {
              atR2.add(message);
              return new CompletableFuture<>();
            });
    dispatcher.start(List.of(recorder));
    for (int number = 1; number <= 1_000; number++) {
      recorder.context.broadcast(from(1, number).data(), new ConnectPoint(dpid, 1));
    }
    assertThat(atR2).hasSizeBetween(1, 999);
    atR2.clear();

    recorder.context.broadcast(from(2, 1).data(), new ConnectPoint(dpid, 2));

    assertThat(atR2).hasSize(1);
  }

  @Test
  void shouldAdmitFewerNewSendersWhileTheyAreSlowToHandle() {
    dispatcher.start(List.of(recorder));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));
    dispatcher.interceptors.add(
        new PacketInterceptor() {
          @Override
          public boolean onPacketIn(PacketIn packet, Switch from) {
            nanos.addAndGet(Duration.ofMillis(5).toNanos());
            return false;
          }
        });

    for (int number = 1; number <= HostLearning.BURST; number++) {
      dispatcher.packetIn(channel.channel(), from(1, number));
    }

    assertThat(Duration.ofNanos(nanos.get()))
        .isBetween(Duration.ofMillis(400), Duration.ofMillis(600));
  }

  private PacketIn from(int port, int sender) {
    byte[] frame = Frames.ethernet(B, new MacAddress(0x100 + sender), 0, 0x88b5, new byte[0]);
    return new PacketIn(dpid, port, PacketIn.NO_BUFFER, PacketIn.NO_MATCH, 0, -1, frame);
  }

  @Test
  void shouldKeepFailuresOfAnAppFromOthers() {
    App broken =
        new InternalApp() {
          @Override
          public String name() {
            return "broken";
          }

          @Override
          public void start(InternalContext context) {
            context.onPacketIn((packet, from) -> {
              throw new IllegalStateException("a mistake");
            });
            context.onEvent((partition, index, event) -> {
              throw new IllegalStateException("another mistake");
            });
          }
        };
    dispatcher.start(List.of(broken, recorder));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));

    for (int i = 1; i <= 100; i++) {
      dispatcher.packetIn(channel.channel(), packet(1, i));
    }
    network.apply(TestNetwork.updatePort(TestNetwork.port(dpid, 2, false)));

    assertThat(recorder.seen).hasSize(100);
    assertThat(dispatcher.apps().statistics().get("broken").failures()).isGreaterThan(100);
  }

  @Test
  void shouldUseTheBufferOfThePacketIn() {
    dispatcher.start(List.of(recorder));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));
    PacketIn buffered = new PacketIn(dpid, 1, 77, PacketIn.NO_MATCH, 0, -1, packet(1, 5).data());
    dispatcher.packetIn(channel.channel(), buffered);

    recorder.last.packetOut(buffered, 2);
    recorder.last.flood(buffered);

    List<PacketOut> outs = new ArrayList<>();
    channel.sent().forEach(message -> outs.add((PacketOut) message));
    assertThat(outs).allMatch(out -> out.bufferId() == 77 && out.data().length == 0);
    assertThat(outs.get(1).actions())
        .containsExactly(new Action.Output(2), new Action.Output(3), new Action.Output(4));
  }
}
