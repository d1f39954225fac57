package io.vantage.openflow.protocol;

import static io.vantage.openflow.protocol.UnsupportedFeatureException.FAIL_IF_UNSUPPORTED;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.Meter;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.Command;
import io.vantage.southbound.SwitchMessage.DeleteByCookie;
import io.vantage.southbound.SwitchMessage.FlowMod;
import io.vantage.southbound.SwitchMessage.GroupMod;
import io.vantage.southbound.SwitchMessage.MeterMod;
import io.vantage.southbound.SwitchMessage.PacketOut;
import io.vantage.southbound.SwitchMessage.PortMod;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the messages that change a switch. The controller writes them, and emulated
 * switches read them.
 */
public final class Commands {
  private static final int ADD = 0;
  private static final int DELETE = 3;
  private static final int DELETE_STRICT = 4;
  private static final int SEND_FLOW_REMOVED = 1;
  private static final int ALL_TABLES = 0xff;
  private static final int ANY_GROUP = -1;
  private static final int NO_PORT = 0xffff;
  private static final FlowRule ANY_RULE =
      FlowRule.on(new DatapathId(0)).table(0).priority(0).build();

  private static final int DROP_BAND = 1;
  private static final int KBPS = 1;
  private static final int PACKETS_PER_SECOND = 2;
  private static final int BURST = 4;
  private static final int STATISTICS = 8;
  private static final int PORT_DOWN = 1;

  private Commands() {}

  /**
   * Appends a message.
   *
   * @throws UnsupportedOperationException if the version cannot express the message. Nothing is
   *     appended then.
   */
  public static void write(OpenFlowVersion version, SwitchMessage message, int xid, ByteBuf out) {
    boolean v10 = version == OpenFlowVersion.OF_1_0;
    int start = out.writerIndex();
    try {
      switch (message) {
        case FlowMod mod -> {
          MessageType.begin(version, MessageType.FLOW_MOD, xid, out);
          write(mod, v10, out);
        }
        case PacketOut packet -> {
          MessageType.begin(version, MessageType.PACKET_OUT, xid, out);
          write(packet, v10, out);
        }
        case SwitchMessage.Resume resume ->
            Continuations.write(version, Continuations.RESUME, resume.packet(), xid, out);
        case DeleteByCookie clear -> {
          check(!v10 || clear.equals(DeleteByCookie.ALL), "OpenFlow 1.0 has no cookie masks");
          MessageType.begin(version, MessageType.FLOW_MOD, xid, out);
          write(clear, v10, out);
        }
        case GroupMod mod -> {
          check(!v10, "OpenFlow 1.0 has no groups");
          MessageType.begin(version, MessageType.GROUP_MOD, xid, out);
          write(mod, out);
        }
        case MeterMod mod -> {
          check(!v10, "OpenFlow 1.0 has no meters");
          MessageType.begin(version, MessageType.METER_MOD, xid, out);
          write(mod, out);
        }
        case PortMod mod -> {
          MessageType.begin(version, MessageType.PORT_MOD, xid, out);
          write(mod, version, out);
        }
      }
      MessageType.finish(start, out);
    } catch (RuntimeException e) {
      out.writerIndex(start);
      throw e;
    }
  }

  private static void check(boolean expressible, String errorMessage) {
    if (!expressible) {
      throw new UnsupportedOperationException(errorMessage);
    }
  }

  /**
   * Reads what {@link #write} has written.
   *
   * @throws UnsupportedFeatureException if Vantage does not send such messages
   * @throws RuntimeException if it is malformed
   */
  public static SwitchMessage read(ByteBuf message, DatapathId dpid) {
    ByteBuf in = MessageType.body(message);
    boolean v10 = MessageType.isVersion10(message);
    int type = MessageType.of(message);
    if (type == MessageType.FLOW_MOD) {
      return readFlowMod(in, v10, dpid);
    } else if (type == MessageType.PACKET_OUT) {
      return readPacketOut(in, v10);
    } else if (type == MessageType.GROUP_MOD && !v10) {
      return readGroupMod(in, dpid);
    } else if (type == MessageType.METER_MOD && !v10) {
      return readMeterMod(in, dpid);
    } else if (type == MessageType.PORT_MOD && !v10) {
      return readPortMod(in);
    } else if (Continuations.isResume(message)) {
      PacketIn packet = Continuations.read(message, dpid);
      if (packet.continuation().isEmpty()) {
        throw new MalformedMessageException("resumption without a continuation");
      }
      return new SwitchMessage.Resume(packet);
    }
    throw new UnsupportedFeatureException("message " + type);
  }

  // ---- flow-mod (OpenFlow 1.3, section A.3.4.1; 1.0, section 5.3.3)

  private static void write(FlowMod mod, boolean v10, ByteBuf out) {
    boolean add = mod.command() == FlowMod.Command.ADD;
    if (v10) {
      check(mod.rule().table() == 0, "OpenFlow 1.0 has only table 0");
      check(mod.rule().gotoTable().isEmpty(), "OpenFlow 1.0 has no goto_table");
      check(mod.rule().meter().isEmpty(), "OpenFlow 1.0 has no meters");
    }
    int command = mod.rule().table() << 8 | (add ? ADD : DELETE_STRICT);
    write(mod.rule(), /* mask= */ 0, command, mod.notifyRemoval(), v10, out);
    if (add) {
      Actions.writeInstructions(mod.rule(), v10, out);
    }
  }

  /** Writes the deletion of all rules whose cookie matches. */
  private static void write(DeleteByCookie clear, boolean v10, ByteBuf out) {
    FlowRule any = ANY_RULE.withCookie(clear.cookie());
    write(any, clear.mask(), ALL_TABLES << 8 | DELETE, /* notify= */ false, v10, out);
  }

  /**
   * Writes a flow-mod without its instructions.
   *
   * @param command the command in the low byte, and the table in the next byte. OpenFlow 1.0 has no
   *     table.
   */
  private static void write(
      FlowRule rule, long mask, int command, boolean notify, boolean v10, ByteBuf out) {
    if (v10) {
      Match10.write(rule.match(), out);
      out.writeLong(rule.cookie()).writeShort(command & 0xff);
    } else {
      out.writeLong(rule.cookie()).writeLong(mask).writeShort(command);
    }
    out.writeShort(rule.idleTimeoutSeconds()).writeShort(rule.hardTimeoutSeconds());
    out.writeShort(rule.priority()).writeInt(PacketIn.NO_BUFFER);
    if (v10) {
      out.writeShort(NO_PORT).writeShort(notify ? 1 : 0);
    } else {
      out.writeInt(PortNumbers.ANY).writeInt(PortNumbers.ANY);
      out.writeShort(notify ? 1 : 0).writeShort(0);
      Oxm.write(rule.match(), out);
    }
  }

  private static SwitchMessage readFlowMod(ByteBuf in, boolean v10, DatapathId dpid) {
    Match match = v10 ? Match10.read(in.readSlice(Match10.BYTES)) : Match.ANY;
    long cookie = in.readLong();
    long cookieMask = v10 ? 0 : in.readLong();
    int table = v10 ? 0 : in.readUnsignedByte();
    int command = v10 ? in.readUnsignedShort() : in.readUnsignedByte();
    FlowRule.Builder rule = FlowRule.on(dpid).table(0).cookie(cookie).owner("");
    rule.idleTimeoutSeconds(in.readUnsignedShort())
        .hardTimeoutSeconds(in.readUnsignedShort())
        .priority(in.readUnsignedShort());
    in.skipBytes(v10 ? 6 : 12); // the buffer, and the port and group that a deletion can name
    boolean reportsRemoval = (in.readUnsignedShort() & SEND_FLOW_REMOVED) != 0;
    if (!v10) {
      match = Oxm.readMatch(in.skipBytes(2));
    }
    if (command == DELETE && match.equals(Match.ANY)) {
      return new DeleteByCookie(cookie & cookieMask, cookieMask);
    } else if (command == ADD) {
      Actions.readInstructions(in, v10, match, rule, FAIL_IF_UNSUPPORTED);
    } else if (command != DELETE_STRICT) {
      throw new UnsupportedFeatureException("flow-mod command " + command);
    }
    return new FlowMod(
        command == ADD ? FlowMod.Command.ADD : FlowMod.Command.DELETE,
        rule.table(table).match(match).build(),
        reportsRemoval);
  }

  // ---- packet-out (OpenFlow 1.3, section A.3.7; 1.0, section 5.3.6)

  private static void write(PacketOut packet, boolean v10, ByteBuf out) {
    out.writeInt(packet.bufferId());
    if (v10) {
      out.writeShort(PortNumbers10.toWire(packet.inPort()));
    } else {
      out.writeInt(packet.inPort());
    }
    int lengthAt = out.writerIndex();
    out.writeZero(v10 ? 2 : 8);
    int start = out.writerIndex();
    Actions.write(packet.actions(), v10, out);
    out.setShort(lengthAt, out.writerIndex() - start);
    out.writeBytes(packet.data());
  }

  private static PacketOut readPacketOut(ByteBuf in, boolean v10) {
    int buffer = in.readInt();
    int inPort = v10 ? PortNumbers10.fromWire(in.readUnsignedShort()) : in.readInt();
    int length = in.readUnsignedShort();
    in.skipBytes(v10 ? 0 : 6);
    List<Action> actions =
        Actions.read(in.readSlice(length), v10, /* udp= */ false, FAIL_IF_UNSUPPORTED);
    return new PacketOut(buffer, inPort, actions, ByteBufUtil.getBytes(in));
  }

  // ---- group-mod (OpenFlow 1.3, section A.3.4.2)

  private static void write(GroupMod mod, ByteBuf out) {
    Group group = mod.group();
    out.writeShort(mod.command().ordinal()).writeByte(group.type().ordinal()).writeByte(0);
    out.writeInt(group.id());
    if (mod.command() == Command.DELETE) {
      return;
    }
    for (Group.Bucket bucket : group.buckets()) {
      int start = out.writerIndex();
      out.writeShort(0).writeShort(bucket.weight()).writeInt(bucket.watchPort());
      out.writeInt(PortNumbers.ANY).writeInt(0);
      Actions.write(bucket.actions(), /* v10= */ false, out);
      out.setShort(start, out.writerIndex() - start);
    }
  }

  private static GroupMod readGroupMod(ByteBuf in, DatapathId dpid) {
    Command command = Command.values()[in.readUnsignedShort()];
    Group.Type type = Group.Type.values()[in.readUnsignedByte()];
    int id = in.skipBytes(1).readInt();
    List<Group.Bucket> buckets = new ArrayList<>();
    while (in.isReadable()) {
      ByteBuf bucket = in.readSlice(in.getUnsignedShort(in.readerIndex())).skipBytes(2);
      int weight = bucket.readUnsignedShort();
      int watchPort = bucket.readInt();
      // Ryu's REST API puts 0 here in all groups, although only a fast-failover group watches
      // anything.
      if (bucket.readInt() != ANY_GROUP
          && type == Group.Type.FAST_FAILOVER
          && watchPort == PortNumbers.ANY) {
        throw new UnsupportedFeatureException("a bucket that watches a group");
      }
      List<Action> actions =
          Actions.read(
              bucket.skipBytes(4), /* v10= */ false, /* udp= */ false, FAIL_IF_UNSUPPORTED);
      buckets.add(new Group.Bucket(weight, watchPort, actions));
    }
    return new GroupMod(command, new Group(dpid, id, type, buckets, ""));
  }

  // ---- port-mod (OpenFlow 1.3, section A.3.4.3; 1.0, section 5.3.3)

  private static void write(PortMod mod, OpenFlowVersion version, ByteBuf out) {
    if (version == OpenFlowVersion.OF_1_0) {
      out.writeShort(PortNumbers10.toWire(mod.port())).writeBytes(mod.mac().toBytes());
    } else {
      out.writeInt(mod.port()).writeInt(0).writeBytes(mod.mac().toBytes()).writeShort(0);
    }
    out.writeInt(mod.enabled() ? 0 : PORT_DOWN).writeInt(PORT_DOWN);
    out.writeZero(version == OpenFlowVersion.OF_1_4 ? 0 : 8); // the features to advertise
  }

  private static PortMod readPortMod(ByteBuf in) {
    int port = in.readInt();
    MacAddress mac = new MacAddress(in.skipBytes(4).readLong() >>> Short.SIZE);
    int config = in.readInt();
    check(in.readInt() == PORT_DOWN, "a port-mod can only enable or disable a port");
    return new PortMod(port, mac, (config & PORT_DOWN) == 0);
  }

  // ---- meter-mod (OpenFlow 1.3, section A.3.4.4)

  private static void write(MeterMod mod, ByteBuf out) {
    Meter meter = mod.meter();
    check(
        meter.rate() >>> 32 == 0 && meter.burst() >>> 32 == 0,
        "OpenFlow has 32 bits for the rate and the burst of a meter");
    int unit = meter.unit() == Meter.Unit.KBPS ? KBPS : PACKETS_PER_SECOND;
    int flags = STATISTICS | unit | (meter.burst() == 0 ? 0 : BURST);
    out.writeShort(mod.command().ordinal()).writeShort(flags).writeInt(meter.id());
    if (mod.command() != Command.DELETE) {
      out.writeShort(DROP_BAND).writeShort(16);
      out.writeInt((int) meter.rate()).writeInt((int) meter.burst()).writeInt(0);
    }
  }

  private static MeterMod readMeterMod(ByteBuf in, DatapathId dpid) {
    Command command = Command.values()[in.readUnsignedShort()];
    int flags = in.readUnsignedShort();
    int id = in.readInt();
    boolean band = command != Command.DELETE;
    if (band && (in.readableBytes() != 16 || in.getShort(in.readerIndex()) != DROP_BAND)) {
      throw new UnsupportedFeatureException("a meter with other bands than one that drops");
    }
    long rate = band ? in.skipBytes(4).readUnsignedInt() : 0;
    long burst = band && (flags & BURST) != 0 ? in.readUnsignedInt() : 0;
    Meter.Unit unit =
        (flags & PACKETS_PER_SECOND) == 0 ? Meter.Unit.KBPS : Meter.Unit.PACKETS_PER_SECOND;
    return new MeterMod(command, new Meter(dpid, id, unit, rate, burst, ""));
  }
}
