package io.vantage.testbed.emulation;

import static io.vantage.Timeouts.TIMEOUT_MILLIS;
import static io.vantage.Timeouts.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.vantage.datapath.Datapath;
import io.vantage.datapath.Frame;
import io.vantage.model.DatapathId;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Meter;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.Command;
import io.vantage.southbound.SwitchMessage.FlowMod;
import io.vantage.southbound.SwitchRefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Everything a channel can do, with an emulated switch of four ports. */
class EmulatedSwitchTest {
  private static final DatapathId DPID = new DatapathId(42);
  private static final byte[] FRAME = new byte[60];

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final BlockingQueue<Integer> sent = new LinkedBlockingQueue<>();
  private TestController controller;
  private EmulatedSwitch tested;
  private SwitchChannel channel;

  @BeforeEach
  void listen() throws Exception {
    controller = new TestController();
  }

  @AfterEach
  void hangUp() {
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    controller.close();
  }

  private void connect() throws Exception {
    List<Port> ports =
        IntStream.rangeClosed(1, 4)
            .mapToObj(port -> new Port(DPID, port, "eth" + port, new MacAddress(port), true, 9))
            .toList();
    tested =
        new EmulatedSwitch(
            DPID,
            "s42",
            Duration.ofMinutes(5),
            ports,
            loops.next(),
            (port, frame) -> sent.add(port));
    tested.connect(controller.addresses());
    channel = controller.next(SwitchChannel.class);
    assertThat(channel.dpid()).isEqualTo(DPID);
  }

  private void receive(int port) {
    loops.submit(() -> tested.datapath.receive(port, Frame.of(FRAME))).syncUninterruptibly();
  }

  private static FlowRule.Builder rule(int priority) {
    return FlowRule.on(DPID).table(0).priority(priority).cookie(priority);
  }

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return resultOf(future);
  }

  private String refusal(SwitchMessage message) throws Exception {
    SwitchError error = get(channel.sendAndConfirm(List.of(message))).get(0);
    return error == null ? "" : error.text();
  }

  private static FlowMod add(FlowRule rule) {
    return new FlowMod(FlowMod.Command.ADD, rule, false);
  }

  private List<FlowRule> rules() throws Exception {
    return get(channel.flowStatistics()).stream().map(FlowCounters::rule).toList();
  }

  @Test
  void shouldGiveBackRulesAsItGotThem() throws Exception {
    connect();
    Action setPort = new Action.SetField(Field.TCP_DST.is(8080));
    FlowRule web =
        rule(7)
            .match(
                Field.IN_PORT.is(1),
                MatchField.IPV4,
                Field.IP_SRC.is(IpPrefix.parse("10.0.0.0/8")),
                MatchField.TCP,
                Field.TCP_DST.is(80))
            .actions(setPort, new Action.Output(3))
            .idleTimeoutSeconds(300)
            .hardTimeoutSeconds(600)
            .build();
    List<FlowRule> expected = new ArrayList<>(List.of(web));
    // So many that they need several messages.
    IntStream.range(1000, 2000).forEach(priority -> expected.add(rule(priority).build()));

    TestController.install(channel, expected.toArray(FlowRule[]::new));

    assertThat(rules()).containsExactlyInAnyOrderElementsOf(expected);
    assertThat(refusal(new FlowMod(FlowMod.Command.DELETE, web, false))).isEmpty();
    assertThat(controller.next(FlowRemoved.class))
        .extracting(FlowRemoved::key, FlowRemoved::cookie, FlowRemoved::reason)
        .containsExactly(web.key(), 7L, FlowRemoved.Reason.DELETE);
    assertThat(refusal(SwitchMessage.DeleteByCookie.ALL)).isEmpty();
    assertThat(rules()).isEmpty();
  }

  @Test
  void shouldForwardAndCountPackets() throws Exception {
    connect();
    TestController.install(
        channel,
        rule(5).match(Field.IN_PORT.is(1)).output(2).build(),
        rule(0).output(PortNumbers.CONTROLLER).build());

    receive(1);
    receive(3);
    PacketIn packet = controller.next(PacketIn.class);
    channel.send(
        new SwitchMessage.PacketOut(
            PacketIn.NO_BUFFER, 3, List.of(new Action.Output(PortNumbers.FLOOD)), packet.data()));

    assertThat(packet.inPort()).isEqualTo(3);
    assertThat(packet.reason()).isEqualTo(PacketIn.NO_MATCH);
    assertThat(packet.data()).isEqualTo(FRAME);
    assertThat(get(channel.portStatistics()))
        .hasSize(4)
        .startsWith(new PortCounters(1, 1, 1, 60, 60, 0, 0, 0, 0));
    assertThat(get(channel.flowStatistics()).get(0).bytes()).isEqualTo(60);
    assertThat(sent).containsExactly(2, 1, 2, 4);
  }

  @Test
  void shouldHaveGroupsAndMeters() throws Exception {
    connect();
    Group group =
        new Group(
            DPID,
            9,
            Group.Type.FAST_FAILOVER,
            List.of(
                new Group.Bucket(0, 5, List.of(new Action.Output(1))),
                new Group.Bucket(0, 2, List.of(new Action.Output(2)))),
            "");
    Meter meter = new Meter(DPID, 3, Meter.Unit.KBPS, 1000, 100, "");
    FlowRule rule = rule(5).meter(3).actions(new Action.ToGroup(9)).build();
    assertThat(refusal(add(rule))).endsWith("UNKNOWN_METER");
    assertThat(refusal(new SwitchMessage.MeterMod(Command.MODIFY, meter)))
        .endsWith("UNKNOWN_METER");
    assertThat(refusal(new SwitchMessage.MeterMod(Command.ADD, meter))).isEmpty();
    assertThat(refusal(new SwitchMessage.MeterMod(Command.ADD, meter))).endsWith("METER_EXISTS");
    assertThat(refusal(add(rule))).endsWith("BAD_OUT_GROUP");
    assertThat(refusal(new SwitchMessage.GroupMod(Command.MODIFY, group)))
        .endsWith("UNKNOWN_GROUP");
    assertThat(refusal(new SwitchMessage.GroupMod(Command.ADD, group))).isEmpty();
    assertThat(refusal(new SwitchMessage.GroupMod(Command.ADD, group))).endsWith("GROUP_EXISTS");
    TestController.install(channel, rule);

    receive(3);
    assertThat(sent.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(2);

    assertThat(get(channel.groupStatistics())).extracting(EntryCounters::id).containsExactly(9);
    assertThat(get(channel.meterStatistics())).extracting(EntryCounters::id).containsExactly(3);
    assertThat(sent).isEmpty();
    assertThat(refusal(new SwitchMessage.GroupMod(Command.DELETE, group))).isEmpty();
    assertThat(controller.next(FlowRemoved.class).reason())
        .isEqualTo(FlowRemoved.Reason.GROUP_DELETE);
    assertThat(rules()).isEmpty();
  }

  @Test
  void shouldRefuseWhatASwitchCannotDo() throws Exception {
    connect();
    Action setAddress = new Action.SetField(Field.IP_DST.is(IpPrefix.parse("10.0.0.1")));

    assertThat(refusal(add(rule(1).table(Datapath.TABLES).build()))).endsWith("BAD_TABLE_ID");
    assertThat(refusal(add(rule(1).gotoTable(Datapath.TABLES).build()))).endsWith("BAD_TABLE_ID");
    assertThat(refusal(add(rule(1).output(PortNumbers.TABLE).build()))).endsWith("BAD_OUT_PORT");
    assertThat(refusal(add(rule(1).actions(setAddress).build()))).endsWith("MATCH_INCONSISTENT");
    assertThat(rules()).isEmpty();
  }

  @Test
  void shouldTakeOrdersFromTheNewestMasterAlone() throws Exception {
    connect();
    TestController.install(
        channel, rule(1).cookie(0x70005).build(), rule(2).cookie(0x60005).build());
    assertThat(get(channel.requestRole(Role.NO_CHANGE, 0)))
        .isEqualTo(new RoleReply(Role.EQUAL, -1));
    assertThat(get(channel.requestRole(Role.MASTER, 9))).isEqualTo(new RoleReply(Role.MASTER, 9));
    assertThat(refusal(new SwitchMessage.DeleteByCookie(0x70000, 0xf0000))).isEmpty();
    assertThat(rules()).extracting(FlowRule::priority).containsExactly(2);

    try (TestController other = new TestController()) {
      tested.connect(other.addresses());
      SwitchChannel second = other.next(SwitchChannel.class);
      assertThatThrownBy(() -> get(second.requestRole(Role.MASTER, 8)))
          .hasCauseInstanceOf(SwitchRefusedException.class);
      get(second.requestRole(Role.MASTER, 10));
      assertThat(get(channel.requestRole(Role.NO_CHANGE, 0)))
          .isEqualTo(new RoleReply(Role.SLAVE, 10));
      assertThat(refusal(add(rule(1).build()))).endsWith("IS_SLAVE");
    }
  }

  @Test
  void shouldComeBackWithItsRulesAndItsGeneration() throws Exception {
    connect();
    TestController.install(channel, rule(1).build());
    get(channel.requestRole(Role.MASTER, 9));

    channel.close("test");
    channel = controller.next(SwitchChannel.class);

    assertThat(get(channel.requestRole(Role.NO_CHANGE, 0))).isEqualTo(new RoleReply(Role.EQUAL, 9));
    assertThat(rules()).hasSize(1);
  }
}
