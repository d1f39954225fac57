package io.vantage.openflow.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vantage.model.OpenFlowVersion;
import java.util.ArrayList;
import java.util.List;

/**
 * Defines the OpenFlow message types, and reads and writes message headers (OpenFlow 1.3, section
 * A.1). The numbers of version 1.3 are also used for 1.0, and translated on the wire.
 *
 * <p>A parameter named {@code message} is a buffer with one whole message. The methods that read
 * such a buffer do not change its indices, and keep no reference to it.
 */
public final class MessageType {
  public static final int HELLO = 0;
  public static final int ERROR = 1;
  public static final int ECHO_REQUEST = 2;
  public static final int ECHO_REPLY = 3;
  public static final int EXPERIMENTER = 4;
  public static final int FEATURES_REQUEST = 5;
  public static final int FEATURES_REPLY = 6;
  public static final int GET_CONFIG_REQUEST = 7;
  public static final int GET_CONFIG_REPLY = 8;
  public static final int SET_CONFIG = 9;
  public static final int PACKET_IN = 10;
  public static final int FLOW_REMOVED = 11;
  public static final int PORT_STATUS = 12;
  public static final int PACKET_OUT = 13;
  public static final int FLOW_MOD = 14;

  /** OpenFlow 1.0 has no groups, and uses this number for {@link #PORT_MOD}. */
  public static final int GROUP_MOD = 15;

  public static final int PORT_MOD = 16;

  /** Called OFPT_STATS_REQUEST in OpenFlow 1.0. */
  public static final int MULTIPART_REQUEST = 18;

  public static final int MULTIPART_REPLY = 19;
  public static final int BARRIER_REQUEST = 20;
  public static final int BARRIER_REPLY = 21;
  public static final int ROLE_REQUEST = 24;
  public static final int ROLE_REPLY = 25;
  public static final int SET_ASYNC = 28;
  public static final int METER_MOD = 29;

  /** Exists from OpenFlow 1.4 on. In 1.3, bundles are experimenter messages. */
  public static final int BUNDLE_CONTROL = 33;

  /** Length in bytes of the header that every message starts with. */
  public static final int HEADER_BYTES = 8;

  /** The position of the message type in the header. */
  public static final int TYPE_INDEX = 1;

  /** In OpenFlow 1.0, the types above {@link #PORT_MOD} are lower by this amount. */
  private static final int TYPE_OFFSET_10 = 2;

  private MessageType() {}

  /** Returns whether a switch sends this type only as a reply or in the handshake. */
  public static boolean isAnswer(int type) {
    return type != ECHO_REQUEST && type != PACKET_IN && type != FLOW_REMOVED && type != PORT_STATUS;
  }

  /**
   * Returns whether a switch has sent a message by itself. For an extension, the transaction ID 0
   * shows that.
   */
  public static boolean isEvent(ByteBuf message) {
    int type = of(message);
    return type == EXPERIMENTER ? xid(message) == 0 : type >= PACKET_IN && type <= PORT_STATUS;
  }

  /** Returns the version number of a message. */
  public static int version(ByteBuf message) {
    return message.getUnsignedByte(message.readerIndex());
  }

  /** Returns the version of a message from a connection that has negotiated one. */
  static OpenFlowVersion negotiatedVersion(ByteBuf message) {
    return OpenFlowVersion.fromWire(version(message))
        .orElseThrow(() -> new MalformedMessageException("wire version " + version(message)));
  }

  /** Returns the message type of a message, with its number in OpenFlow 1.3. */
  public static int of(ByteBuf message) {
    int type = message.getUnsignedByte(message.readerIndex() + TYPE_INDEX);
    if (type < GROUP_MOD || !isVersion10(message)) {
      return type;
    }
    return type == GROUP_MOD ? PORT_MOD : type + TYPE_OFFSET_10;
  }

  /** Returns the transaction ID of a message. */
  public static int xid(ByteBuf message) {
    return message.getInt(message.readerIndex() + 4);
  }

  /**
   * Changes the transaction ID of a message. It also changes that of the message that an error
   * quotes, or that is added to a bundle.
   */
  public static void setXid(ByteBuf message, int xid) {
    int inner = of(message) == ERROR ? Errors.QUOTE_OFFSET : Bundles.offsetOfAddedMessage(message);
    int innerXidAt = message.readerIndex() + inner + 4;
    if (message.isReadable(inner + HEADER_BYTES) && message.getInt(innerXidAt) == xid(message)) {
      message.setInt(innerXidAt, xid);
    }
    message.setInt(message.readerIndex() + 4, xid);
  }

  /**
   * Splits a sequence of whole messages.
   *
   * @throws MalformedMessageException if a length is wrong
   */
  public static List<byte[]> split(byte[] bytes) {
    ByteBuf all = Unpooled.wrappedBuffer(bytes);
    List<byte[]> messages = new ArrayList<>();
    while (all.isReadable()) {
      int length = all.isReadable(HEADER_BYTES) ? all.getUnsignedShort(all.readerIndex() + 2) : 0;
      if (length < HEADER_BYTES || !all.isReadable(length)) {
        throw new MalformedMessageException(
            "a message of " + length + " bytes, of which " + all.readableBytes() + " are there");
      }
      messages.add(ByteBufUtil.getBytes(all.readSlice(length)));
    }
    return messages;
  }

  /** Returns whether a message uses OpenFlow 1.0. */
  static boolean isVersion10(ByteBuf message) {
    return version(message) == OpenFlowVersion.OF_1_0.wire();
  }

  /** Returns the body of a message, with independent indices. */
  static ByteBuf body(ByteBuf message) {
    return message.slice().skipBytes(HEADER_BYTES);
  }

  /** Appends a message without a body. */
  public static void write(OpenFlowVersion version, int type, int xid, ByteBuf out) {
    finish(begin(version, type, xid, out), out);
  }

  /** Starts a message and returns its start index. {@link #finish} fills in the length. */
  static int begin(OpenFlowVersion version, int type, int xid, ByteBuf out) {
    int start = out.writerIndex();
    boolean isRenumbered = type > GROUP_MOD && version == OpenFlowVersion.OF_1_0;
    out.writeByte(version.wire())
        .writeByte(isRenumbered ? Math.max(GROUP_MOD, type - TYPE_OFFSET_10) : type);
    out.writeShort(0).writeInt(xid);
    return start;
  }

  /**
   * Fills in the length of a complete message.
   *
   * @throws UnsupportedOperationException if the message is too long for the 16-bit length field
   */
  static void finish(int start, ByteBuf out) {
    int length = out.writerIndex() - start;
    if (length > 0xffff) {
      throw new UnsupportedOperationException(
          "a message of " + length + " bytes. OpenFlow allows 65535");
    }
    out.setShort(start + 2, length);
  }
}
