package io.vantage.openflow.protocol;

import io.netty.buffer.ByteBuf;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.southbound.Cookies;

/**
 * Encodes and decodes packet-in and flow-removed messages. The controller reads them, and emulated
 * switches write them.
 */
public final class Events {
  /** The offset of the packet data in a packet-in of OpenFlow 1.0. */
  private static final int DATA_OFFSET_10 = 18;

  /** The offset of the match in a packet-in of OpenFlow 1.3. */
  private static final int MATCH_OFFSET_13 = 24;

  private Events() {}

  // ---- packet-in (OpenFlow 1.3, section A.4.1; 1.0, section 5.4.1)

  public static void write(OpenFlowVersion version, PacketIn packet, ByteBuf out) {
    if (packet.continuation().isPresent()) {
      Continuations.write(version, Continuations.PACKET_IN2, packet, 0, out);
      return;
    }
    int start = MessageType.begin(version, MessageType.PACKET_IN, 0, out);
    out.writeInt(packet.bufferId()).writeShort(packet.data().length);
    if (version == OpenFlowVersion.OF_1_0) {
      out.writeShort(PortNumbers10.toWire(packet.inPort()));
      out.writeByte(packet.reason()).writeByte(0);
    } else {
      out.writeByte(packet.reason()).writeByte(packet.table()).writeLong(packet.cookie());
      Oxm.write(packet.context().and(Field.IN_PORT.is(packet.inPort())), out);
      out.writeShort(0);
    }
    MessageType.finish(start, out.writeBytes(packet.data()));
  }

  /** Reads a packet-in. It allocates only the result, because packet-ins are very frequent. */
  public static PacketIn packetIn(ByteBuf message, DatapathId dpid) {
    int start = message.readerIndex();
    if (message.getByte(start + MessageType.TYPE_INDEX) == MessageType.EXPERIMENTER) {
      return Continuations.read(message, dpid);
    } else if (MessageType.isVersion10(message)) {
      int inPort = PortNumbers10.fromWire(message.getUnsignedShort(start + 14));
      int reason = message.getUnsignedByte(start + 16);
      byte[] data = data(message, start + DATA_OFFSET_10);
      return new PacketIn(dpid, inPort, message.getInt(start + 8), reason, 0, -1, data);
    }
    int match = start + MATCH_OFFSET_13;
    int length = Oxm.length(message, match);
    byte[] data = data(message, match + length + Oxm.padding(length) + 2);

    return new PacketIn(
        dpid,
        Oxm.inPort(message, match + 4, match + length),
        message.getInt(start + 8),
        reason(message.getUnsignedByte(start + 14)),
        message.getUnsignedByte(start + 15),
        Cookies.withoutTag(message.getLong(start + 16)),
        Oxm.readPipelineFields(message, match + 4, match + length),
        data);
  }

  /** OpenFlow 1.4 has further reasons for actions in groups and elsewhere. */
  static int reason(int onWire) {
    return onWire > PacketIn.INVALID_TTL ? PacketIn.ACTION : onWire;
  }

  private static byte[] data(ByteBuf message, int from) {
    int length = message.writerIndex() - from;
    if (length < 0) {
      throw new MalformedMessageException("packet-in of " + message.readableBytes() + " bytes");
    }
    byte[] data = new byte[length];
    message.getBytes(from, data);
    return data;
  }

  // ---- flow-removed (OpenFlow 1.3, section A.4.2; 1.0, section 5.4.2)

  public static void write(OpenFlowVersion version, FlowRemoved removed, ByteBuf out) {
    boolean v10 = version == OpenFlowVersion.OF_1_0;
    FlowKey key = removed.key();
    int start = MessageType.begin(version, MessageType.FLOW_REMOVED, 0, out);
    if (v10) {
      Match10.write(key.match(), out);
    }
    out.writeLong(removed.cookie()).writeShort(key.priority());
    out.writeByte(removed.reason().ordinal()).writeByte(key.table());
    FlowCounters flow = removed.flow();
    MultipartType.writeDuration(flow.durationMillis(), out);
    out.writeShort(flow.rule().idleTimeoutSeconds())
        .writeShort(v10 ? 0 : flow.rule().hardTimeoutSeconds());
    out.writeLong(flow.packets()).writeLong(flow.bytes());
    if (!v10) {
      Oxm.write(key.match(), out);
    }
    MessageType.finish(start, out);
  }

  /**
   * Reads a flow-removed message.
   *
   * @throws UnsupportedFeatureException if the match has a field that Vantage does not know
   * @throws IllegalArgumentException if {@link Match} does not allow the combination of fields
   */
  public static FlowRemoved flowRemoved(ByteBuf message, DatapathId dpid) {
    ByteBuf in = MessageType.body(message);
    boolean v10 = MessageType.isVersion10(message);
    Match match = v10 ? Match10.read(in) : Match.ANY;
    long cookie = in.readLong();
    int priority = in.readUnsignedShort();
    int code = in.readUnsignedByte();
    // Later versions have more reasons.
    FlowRemoved.Reason[] known = FlowRemoved.Reason.values();
    FlowRemoved.Reason reason = code < known.length ? known[code] : FlowRemoved.Reason.DELETE;
    int table = in.readUnsignedByte();
    long durationMillis = MultipartType.readDuration(in);
    FlowRule.Builder rule =
        FlowRule.on(dpid).table(v10 ? 0 : table).priority(priority).cookie(cookie);
    rule.idleTimeoutSeconds(in.readUnsignedShort()).hardTimeoutSeconds(in.readUnsignedShort());
    long packets = in.readLong();
    long bytes = in.readLong();
    rule.match(v10 ? match : Oxm.readMatch(in));
    return new FlowRemoved(new FlowCounters(rule.build(), packets, bytes, durationMillis), reason);
  }
}
