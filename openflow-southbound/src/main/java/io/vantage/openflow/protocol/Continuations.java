package io.vantage.openflow.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.packet.Continuation;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Field;
import io.vantage.southbound.Cookies;
import java.util.Optional;

/**
 * Encodes and decodes the messages with which Open vSwitch pauses and resumes packets.
 * NXT_PACKET_IN2 and NXT_RESUME have the same layout, a list of properties, which is described in
 * {@code lib/ofp-packet.c} of Open vSwitch.
 */
public final class Continuations {
  static final int SET_PACKET_IN_FORMAT = 16;
  static final int RESUME = 28;
  static final int PACKET_IN2 = 30;

  /** The length of the OpenFlow header, the experimenter ID and the subtype. */
  private static final int HEADER_BYTES = 16;

  private static final int STANDARD_FORMAT = 0;
  private static final int FORMAT_2 = 2;

  // The types of properties.
  private static final int PACKET = 0;
  private static final int TABLE = 3;
  private static final int COOKIE = 4;
  private static final int REASON = 5;
  private static final int FIELDS = 6;
  private static final int PIPELINE = 8;

  private Continuations() {}

  /** Returns whether a message is a packet-in in the format that can have a continuation. */
  public static boolean isPacketIn(ByteBuf message) {
    return subtype(message) == PACKET_IN2;
  }

  /** Returns whether a message resumes a paused packet. */
  public static boolean isResume(ByteBuf message) {
    return subtype(message) == RESUME;
  }

  /** Returns the subtype of an extension of Open vSwitch, or -1 for any other message. */
  static int subtype(ByteBuf message) {
    int start = message.readerIndex();
    return MessageType.of(message) == MessageType.EXPERIMENTER
            && message.isReadable(HEADER_BYTES)
            && message.getInt(start + 8) == NiciraActions.NICIRA
        ? message.getInt(start + 12)
        : -1;
  }

  /** Appends the message that chooses the format of all packet-ins on a connection. */
  public static void writeSetFormat(
      OpenFlowVersion version, boolean withContinuations, int xid, ByteBuf out) {
    int start = begin(version, SET_PACKET_IN_FORMAT, xid, out);
    MessageType.finish(start, out.writeInt(withContinuations ? FORMAT_2 : STANDARD_FORMAT));
  }

  private static int begin(OpenFlowVersion version, int subtype, int xid, ByteBuf out) {
    int start = MessageType.begin(version, MessageType.EXPERIMENTER, xid, out);
    out.writeInt(NiciraActions.NICIRA).writeInt(subtype);
    return start;
  }

  /** Appends a {@link #PACKET_IN2} or a {@link #RESUME} for a packet that has a continuation. */
  static void write(OpenFlowVersion version, int subtype, PacketIn packet, int xid, ByteBuf out) {
    Continuation continuation = packet.continuation().orElseThrow();
    int start = begin(version, subtype, xid, out);
    finish(property(PACKET, out), out.writeBytes(packet.data()));
    finish(property(TABLE, out), out.writeByte(packet.table()));
    finish(property(REASON, out), out.writeByte(packet.reason()));
    int fields = property(FIELDS, out);
    if (continuation.fields().length == 0) {
      Oxm.write(Field.IN_PORT.is(packet.inPort()), out);
      packet.context().fields().forEach(each -> Oxm.write(each, out));
    } else {
      Oxm.writeWithRegisters(Unpooled.wrappedBuffer(continuation.fields()), packet.context(), out);
    }
    finish(fields, out);
    finish(property(PIPELINE, out), out.writeInt(0).writeBytes(continuation.pipeline()));
    MessageType.finish(start, out);
  }

  /** Begins a property, and returns its start. */
  private static int property(int type, ByteBuf out) {
    int start = out.writerIndex();
    out.writeShort(type).writeShort(0);
    return start;
  }

  /** The length of a property does not include its padding. */
  private static void finish(int start, ByteBuf out) {
    int length = out.writerIndex() - start;
    out.setShort(start + 2, length).writeZero(Oxm.padding(length));
  }

  /** Reads a {@link #PACKET_IN2} or a {@link #RESUME}. It allocates only the result. */
  static PacketIn read(ByteBuf message, DatapathId dpid) {
    byte[] data = null;
    byte[] pipeline = null;
    int table = 0;
    int reason = PacketIn.ACTION;
    long cookie = PacketIn.NO_COOKIE;
    int fields = 0;
    int fieldsEnd = 0;
    int at = message.readerIndex() + HEADER_BYTES;
    while (at + 4 <= message.writerIndex()) {
      int type = message.getUnsignedShort(at);
      int length = message.getUnsignedShort(at + 2);
      if (length < minimumLength(type) || at + length > message.writerIndex()) {
        throw new MalformedMessageException("property " + type + " of " + length + " bytes");
      }
      switch (type) {
        case PACKET -> data = ByteBufUtil.getBytes(message, at + 4, length - 4);
        case TABLE -> table = message.getUnsignedByte(at + 4);
        case COOKIE -> cookie = Cookies.withoutTag(message.getLong(at + 8));
        case REASON -> reason = Events.reason(message.getUnsignedByte(at + 4));
        case FIELDS -> {
          fields = at + 4;
          fieldsEnd = at + length;
        }
        case PIPELINE -> pipeline = ByteBufUtil.getBytes(message, at + 8, length - 8);
        default -> {}
      }
      at += length + Oxm.padding(length);
    }
    if (data == null) {
      throw new MalformedMessageException("packet-in without a packet");
    }
    return new PacketIn(
        dpid,
        Oxm.inPort(message, fields, fieldsEnd),
        PacketIn.NO_BUFFER,
        reason,
        table,
        cookie,
        Oxm.readPipelineFields(message, fields, fieldsEnd),
        data,
        pipeline == null
            ? Optional.empty()
            : Optional.of(
                new Continuation(
                    pipeline, ByteBufUtil.getBytes(message, fields, fieldsEnd - fields))));
  }

  private static int minimumLength(int type) {
    return switch (type) {
      case TABLE, REASON -> 5;
      case COOKIE -> 16;
      case PIPELINE -> 8;
      default -> 4;
    };
  }
}
