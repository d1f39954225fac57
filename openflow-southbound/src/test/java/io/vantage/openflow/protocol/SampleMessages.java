package io.vantage.openflow.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchDescription;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.EntryCounters.Count;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.counters.TableCounters;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Meter;
import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.Command;
import io.vantage.southbound.SwitchMessage.FlowMod;
import io.vantage.southbound.SwitchMessage.GroupMod;
import io.vantage.southbound.SwitchMessage.MeterMod;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** One message of each kind, in both directions; no two numbers in a message are the same. */
final class SampleMessages {
  static final DatapathId DPID = new DatapathId(0x1234);
  static final Port PORT =
      new Port(DPID, 7, "eth7", new MacAddress(0x0200_0000_0007L), false, 10_000_000);
  static final PacketIn PACKET_IN =
      new PacketIn(DPID, 7, 258, PacketIn.ACTION, 5, 170, new byte[] {1, 2, 3});
  static final FlowRule RULE =
      FlowRule.on(DPID)
          .table(0)
          .priority(100)
          .match(Field.IN_PORT.is(7), MatchField.IPV4, MatchField.TCP, Field.TCP_DST.is(80))
          .actions(new Action.SetField(Field.TCP_DST.is(8080)), new Action.Output(2))
          .cookie(4660)
          .idleTimeoutSeconds(10)
          .hardTimeoutSeconds(20)
          .build();
  static final FlowRemoved REMOVED =
      new FlowRemoved(
          new FlowCounters(
              RULE.toBuilder().actions(List.of()).hardTimeoutSeconds(0).build(), 33, 44, 5_500),
          FlowRemoved.Reason.HARD_TIMEOUT);
  static final SwitchDescription DESCRIPTION =
      new SwitchDescription("maker", "hardware", "software", "serial", "datapath");
  static final FlowCounters FLOW = new FlowCounters(RULE, 11, 22, 3_500);
  static final EntryCounters ENTRY =
      new EntryCounters(1, new Count(5, 500), List.of(new Count(2, 200), new Count(3, 300)));
  static final PortCounters COUNTERS = new PortCounters(1, 2, 3, 4, 5, 6, 7, 8, 9);

  static final TableCounters TABLE = new TableCounters(5, 6, 70, 60);

  /** Lists of the actions and instructions that {@link SampleRules} lacks. */
  static final List<String> ACTIONS =
      List.of(
          "pop_vlan,mod_nw_ttl:9,copy_ttl_out,copy_ttl_in,push_pbb:0x88e7,pop_pbb",
          "push_mpls:0x8848,set_mpls_ttl:7,dec_mpls_ttl,pop_mpls:0x0800",
          "clear_actions,write_actions(dec_ttl,output:3),write_metadata:0x10/0xf0",
          "load:5->reg1[4..9],move:eth_src[0..15]->reg2[16..31],resubmit(3,7),resubmit:2,pop_queue",
          "bundle(symmetric_l3l4+udp,7,hrw,ofport,members:1,2,3)",
          "ct(commit,force,table=3,zone=9,exec(set_field:1->ct_mark)),ct_clear,ct(nat),push:reg0[],pop:reg1[],exit",
          "controller(pause),resubmit(,5)",
          "ct(commit,nat(src=10.0.0.1-10.0.0.9:100-200,random)),ct(commit,nat(dst=[fd00::1]:80))");

  private SampleMessages() {}

  /** What a controller sends. */
  static List<SwitchMessage> commands(OpenFlowVersion version) {
    List<SwitchMessage> commands =
        new ArrayList<>(
            List.of(
                new FlowMod(FlowMod.Command.ADD, RULE, true),
                new FlowMod(FlowMod.Command.DELETE, RULE, false),
                new SwitchMessage.PacketOut(
                    258, PortNumbers.CONTROLLER, List.of(new Action.Output(2)), new byte[0])));
    if (version != OpenFlowVersion.OF_1_0) {
      Group.Bucket bucket = new Group.Bucket(0, 7, List.of(new Action.Output(7)));
      Group group = new Group(DPID, 9, Group.Type.FAST_FAILOVER, List.of(bucket), "");
      Meter meter = new Meter(DPID, 3, Meter.Unit.PACKETS_PER_SECOND, 1000, 50, "");
      commands.add(new GroupMod(Command.MODIFY, group));
      commands.add(new MeterMod(Command.MODIFY, meter));
      commands.add(new SwitchMessage.DeleteByCookie(0x1200, 0xff00));
    }
    return commands;
  }

  static ByteBuf write(Consumer<ByteBuf> writer) {
    ByteBuf out = Unpooled.buffer();
    writer.accept(out);
    return out;
  }

  /** All messages, those of a controller first. */
  static List<ByteBuf> all(OpenFlowVersion version) {
    boolean old = version == OpenFlowVersion.OF_1_0;
    List<ByteBuf> all = new ArrayList<>();
    commands(version).forEach(each -> all.add(write(out -> Commands.write(version, each, 1, out))));
    all.add(write(out -> Setup.writeSetConfig(version, 1, out)));
    if (!old) {
      RoleReply role = new RoleReply(Role.SLAVE, 77);
      all.add(write(out -> Setup.write(version, MessageType.ROLE_REQUEST, role, 1, out)));
      all.add(write(out -> Setup.writeSetAsync(version, 1, out)));
      all.add(write(out -> Setup.write(version, MessageType.ROLE_REPLY, role, 1, out)));
    }
    Setup.Features features = new Setup.Features(DPID, 8, 0, old ? List.of(PORT) : List.of());
    all.add(write(out -> Setup.write(version, features, 1, out)));
    all.add(write(out -> Setup.writeChanged(version, PORT, out)));
    all.add(write(out -> Events.write(version, PACKET_IN, out)));
    all.add(write(out -> Events.write(version, REMOVED, out)));
    add(version, MultipartType.DESCRIPTION, DESCRIPTION, all);
    add(version, MultipartType.FLOWS, FLOW, all);
    add(version, MultipartType.PORT_COUNTERS, COUNTERS, all);
    add(version, MultipartType.TABLES, TABLE, all);
    if (!old) {
      add(version, MultipartType.GROUPS, ENTRY, all);
      add(version, MultipartType.METERS, ENTRY, all);
      add(version, MultipartType.PORTS, new Setup.PortStatus(PORT), all);
    }
    return all;
  }

  private static <T> void add(
      OpenFlowVersion version, MultipartType<T> type, T item, List<ByteBuf> all) {
    ByteBufAllocator alloc = UnpooledByteBufAllocator.DEFAULT;
    ByteBuf request = write(out -> type.writeRequest(version, 1, out));
    all.add(request);
    all.addAll(type.reply(request, List.of(item), alloc));
  }
}
