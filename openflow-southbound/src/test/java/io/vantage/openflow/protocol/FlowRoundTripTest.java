package io.vantage.openflow.protocol;

import static io.vantage.openflow.protocol.SampleMessages.PORT;
import static io.vantage.openflow.protocol.SampleMessages.REMOVED;
import static io.vantage.openflow.protocol.SampleMessages.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.vantage.model.DatapathId;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.SampleMatch;
import io.vantage.model.text.RuleText;
import io.vantage.model.text.TargetSwitch;
import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.FlowMod;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class FlowRoundTripTest {
  private static final DatapathId DPID = new DatapathId(1);

  static List<FlowRule> rulesOfVersion13() {
    List<FlowRule> rules = new ArrayList<>(SampleRules.ofVersion13(DPID));
    Stream.of(Field.values())
        .forEach(
            field -> rules.add(FlowRule.on(DPID).table(0).match(SampleMatch.on(field)).build()));
    SampleMessages.ACTIONS.forEach(
        actions -> rules.add(RuleText.parse(DPID, "actions=" + actions, TargetSwitch.ANY).build()));
    return rules;
  }

  static List<FlowRule> rulesOfVersion10() {
    return SampleRules.ofVersion10(DPID);
  }

  @ParameterizedTest
  @MethodSource("rulesOfVersion13")
  void shouldReadBackInStatisticsWhatWasSentInVersion13(FlowRule rule) {
    ByteBuf sent = flowMod(OpenFlowVersion.OF_1_3, rule);
    ByteBuf entry = Unpooled.buffer();
    entry.writeByte(sent.getByte(24)).writeByte(0).writeInt(3).writeInt(500_000_000);
    entry.writeShort(sent.getShort(30)).writeInt(sent.getInt(26)).writeShort(0).writeInt(0);
    entry
        .writeLong(sent.getLong(8))
        .writeLong(11)
        .writeLong(22)
        .writeBytes(sent, 48, sent.readableBytes() - 48);
    ByteBuf reply =
        Unpooled.buffer().writeInt(0x04130000).writeInt(1).writeInt(0x00010000).writeInt(0);
    reply.writeShort(entry.readableBytes() + 2).writeBytes(entry);
    assertThat(MultipartType.FLOWS.read(reply, DPID))
        .containsExactly(new FlowCounters(rule.withoutOwner(), 11, 22, 3_500));
  }

  @ParameterizedTest
  @MethodSource("rulesOfVersion10")
  void shouldReadBackInStatisticsWhatWasSentInVersion10(FlowRule rule) {
    ByteBuf sent = flowMod(OpenFlowVersion.OF_1_0, rule);
    ByteBuf entry = Unpooled.buffer();
    int hardwareTable = 100; // as some switches report, though no flow-mod can name it
    entry.writeByte(hardwareTable).writeByte(0).writeBytes(sent, 8, 40);
    entry.writeInt(3).writeInt(500_000_000);
    entry.writeShort(sent.getShort(62)).writeInt(sent.getInt(58)).writeZero(6);
    entry
        .writeLong(sent.getLong(48))
        .writeLong(11)
        .writeLong(22)
        .writeBytes(sent, 72, sent.readableBytes() - 72);
    ByteBuf reply = Unpooled.buffer().writeInt(0x01110000).writeInt(1).writeInt(0x00010000);
    reply.writeShort(entry.readableBytes() + 2).writeBytes(entry);
    assertThat(MultipartType.FLOWS.read(reply, DPID))
        .containsExactly(new FlowCounters(rule.withoutOwner(), 11, 22, 3_500));
  }

  @Test
  void shouldHaveSamplesOfEveryFieldAndAction() {
    List<FlowRule> rules = rulesOfVersion13();
    Set<Field> fields =
        rules.stream()
            .flatMap(r -> r.match().fields().stream())
            .map(MatchField::field)
            .collect(Collectors.toSet());
    Set<Class<?>> actions =
        rules.stream()
            .flatMap(r -> r.actions().stream())
            .map(Object::getClass)
            .collect(Collectors.toSet());

    assertThat(fields).containsExactlyInAnyOrder(Field.values());
    assertThat(actions).containsExactlyInAnyOrder(Action.class.getPermittedSubclasses());
  }

  @Test
  void shouldWriteAndReadThePoppingOfATag() {
    FlowRule rule =
        FlowRule.on(DPID)
            .table(0)
            .owner("")
            .match(Field.VLAN_VID.is(5))
            .actions(new Action.PopVlan(), new Action.Output(1))
            .build();
    shouldReadBackInStatisticsWhatWasSentInVersion13(rule);
    shouldReadBackInStatisticsWhatWasSentInVersion10(rule);
  }

  @ParameterizedTest
  @MethodSource("rulesOfVersion13")
  void shouldReadTheRuleInAFlowRemovedOfVersion13(FlowRule rule) {
    ByteBuf sent = flowMod(OpenFlowVersion.OF_1_3, rule);
    ByteBuf frame = Unpooled.buffer().writeInt(0x040b0000).writeInt(0).writeLong(rule.cookie());
    frame.writeShort(rule.priority()).writeByte(1).writeByte(rule.table()).writeZero(12);
    frame.writeLong(11).writeLong(22).writeBytes(sent, 48, sent.readableBytes() - 48);
    FlowRule reported =
        FlowRule.on(DPID)
            .table(rule.table())
            .priority(rule.priority())
            .match(rule.match())
            .cookie(rule.cookie())
            .build();
    assertThat(Events.flowRemoved(frame, DPID))
        .isEqualTo(
            new FlowRemoved(
                new FlowCounters(reported, 11, 22, 0), FlowRemoved.Reason.HARD_TIMEOUT));
  }

  static Stream<FlowRule> rulesBeyondVersion10() {
    FlowRule.Builder base = FlowRule.on(DPID).table(0);
    MacAddress mac = new MacAddress(1);
    Stream<FlowRule> matches =
        Stream.of(
                Match.of(Field.IN_PORT.is(0xff01)),
                Match.of(Field.METADATA.is(1, 1)),
                Match.of(Field.ETH_DST.is(mac, mac)),
                Match.of(Field.ETH_SRC.is(mac, mac)),
                Match.of(MatchField.TAGGED),
                Match.of(MatchField.IPV6, Field.IP_DST.is(IpPrefix.parse("::1"))),
                Match.of(MatchField.IPV6, Field.IP_PROTO.is(6)),
                Match.of(MatchField.ARP, Field.ARP_SHA.is(mac)))
            .map(match -> FlowRule.on(DPID).table(0).match(match).build());
    Stream<FlowRule> actions =
        Stream.of(
                new Action.Output(0xff01),
                new Action.ToGroup(1),
                new Action.SetQueue(1),
                new Action.PushVlan(0x8100),
                new Action.DecrementTtl(),
                new Action.SetField(Field.IP_SRC.is(IpPrefix.parse("::1"))),
                new Action.SetField(Field.ARP_OP.is(1)))
            .map(action -> FlowRule.on(DPID).table(0).actions(action).build());
    Stream<FlowRule> others =
        Stream.of(
            FlowRule.on(DPID).table(1).build(),
            FlowRule.on(DPID).table(0).meter(1).build(),
            base.gotoTable(1).build());
    return Stream.of(matches, actions, others).flatMap(s -> s);
  }

  @ParameterizedTest
  @MethodSource("rulesBeyondVersion10")
  void shouldRefuseInVersion10WhatItCannotExpressAndWriteNothing(FlowRule rule) {
    ByteBuf out = Unpooled.buffer();
    assertThatThrownBy(() ->
            Commands.write(
                OpenFlowVersion.OF_1_0, new FlowMod(FlowMod.Command.ADD, rule, false), 1, out))
        .isInstanceOf(UnsupportedOperationException.class)
        .hasMessageContaining("OpenFlow 1.0");
    assertThat(out.readableBytes()).isZero();
  }

  @Test
  void shouldNameWhatItLeavesOutOfRulesWithExtensions() {
    String plain = flowEntry("0001 000c 80000004 00000001 00000000", "");
    String mark = flowEntry("0001 000c 00014204 00000001 00000000", "");
    String note =
        flowEntry(
            "0001 000c 80000004 00000002 00000000",
            "0004 0018 00000000 ffff 0010 00002320 0008 fff8 00000000");
    String unknown = flowEntry("0001 000c 80000004 00000003 00000000", "0009 0008 00000000");
    ByteBuf reply = frame("04 13 0000 00000001 0001 0000 00000000" + mark + note + plain + unknown);
    assertThat(MultipartType.FLOWS.read(reply, DPID))
        .extracting(
            flow -> flow.rule().match(), FlowCounters::unknownFields, FlowCounters::unknownActions)
        .containsExactly(
            tuple(Match.ANY, List.of("field 33 of OXM class 1"), List.of()),
            tuple(Match.of(Field.IN_PORT.is(2)), List.of(), List.of("action 8 of Open vSwitch")),
            tuple(Match.of(Field.IN_PORT.is(1)), List.of(), List.of()),
            tuple(Match.of(Field.IN_PORT.is(3)), List.of(), List.of("instruction 9")));
  }

  @Test
  void shouldRefuseMessagesLongerThanTheLengthFieldCanSay() {
    ByteBuf out = Unpooled.buffer();
    SwitchMessage large =
        new SwitchMessage.PacketOut(
            -1, PortNumbers.CONTROLLER, List.of(new Action.Output(1)), new byte[65_500]);
    assertThatThrownBy(() -> Commands.write(OpenFlowVersion.OF_1_3, large, 1, out))
        .isInstanceOf(UnsupportedOperationException.class);
    assertThat(out.readableBytes()).isZero();
  }

  private static String flowEntry(String match, String instructions) {
    String body =
        "00 00 00000000 00000000 0064 0000 0000 0000 00000000"
            + "00".repeat(24)
            + match
            + instructions;
    return "%04x".formatted(body.replace(" ", "").length() / 2 + 2) + body;
  }

  static ByteBuf frame(String hex) {
    return Unpooled.wrappedBuffer(java.util.HexFormat.of().parseHex(hex.replace(" ", "")));
  }

  static ByteBuf flowMod(OpenFlowVersion version, FlowRule rule) {
    ByteBuf out = Unpooled.buffer();
    Commands.write(version, new FlowMod(FlowMod.Command.ADD, rule, false), 1, out);
    assertThat(out.getUnsignedShort(2)).isEqualTo(out.readableBytes());
    return out;
  }

  /** {@link OpenFlowJavaTest} checks what it writes. */
  @ParameterizedTest
  @EnumSource(OpenFlowVersion.class)
  void shouldReadWhatItWrites(OpenFlowVersion version) {
    for (SwitchMessage command : SampleMessages.commands(version)) {
      ByteBuf sent = write(out -> Commands.write(version, command, 1, out));
      SwitchMessage read = Commands.read(sent, SampleMessages.DPID);
      assertThat(write(out -> Commands.write(version, read, 1, out)))
          .as("%s", read)
          .isEqualTo(sent);
    }
    RoleReply role = new RoleReply(Role.SLAVE, 77);
    assertThat(
            Setup.role(
                write(out ->
                    Setup.write(OpenFlowVersion.OF_1_3, MessageType.ROLE_REPLY, role, 1, out))))
        .isEqualTo(role);
    assertThat(Setup.portStatus(write(out -> Setup.writeChanged(version, PORT, out)), PORT.dpid()))
        .isEqualTo(new Setup.PortStatus(PORT));
    assertThat(Events.flowRemoved(write(out -> Events.write(version, REMOVED, out)), PORT.dpid()))
        .isEqualTo(REMOVED);
    shouldReadWhatItWrites(version, MultipartType.DESCRIPTION, SampleMessages.DESCRIPTION);
    shouldReadWhatItWrites(version, MultipartType.FLOWS, SampleMessages.FLOW);
    shouldReadWhatItWrites(version, MultipartType.PORT_COUNTERS, SampleMessages.COUNTERS);
    shouldReadWhatItWrites(version, MultipartType.TABLES, SampleMessages.TABLE);
    if (version != OpenFlowVersion.OF_1_0) {
      shouldReadWhatItWrites(version, MultipartType.GROUPS, SampleMessages.ENTRY);
      shouldReadWhatItWrites(version, MultipartType.METERS, SampleMessages.ENTRY);
      shouldReadWhatItWrites(version, MultipartType.PORTS, new Setup.PortStatus(PORT));
    }
  }

  private static <T> void shouldReadWhatItWrites(
      OpenFlowVersion version, MultipartType<T> type, T item) {
    List<T> items = Collections.nCopies(type == MultipartType.DESCRIPTION ? 1 : 2, item);
    ByteBuf request = write(out -> type.writeRequest(version, 1, out));
    List<ByteBuf> parts = type.reply(request, items, UnpooledByteBufAllocator.DEFAULT);
    assertThat(parts).hasSize(1);
    assertThat(type.read(parts.get(0), PORT.dpid())).isEqualTo(items);
  }
}
