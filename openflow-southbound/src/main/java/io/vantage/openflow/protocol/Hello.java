package io.vantage.openflow.protocol;

import io.netty.buffer.ByteBuf;
import io.vantage.model.OpenFlowVersion;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Negotiates the OpenFlow version (OpenFlow 1.3, section 6.3.1). The peer is still unknown at this
 * point, so it may use any version and send anything.
 */
public final class Hello {
  private static final int BITMAP = 1;

  private Hello() {}

  /**
   * Returns the newest version that both sides support, or empty if there is none. It uses the
   * peer's version bitmap. Without a bitmap, it takes the lower of our newest version and the
   * version in the header.
   */
  public static Optional<OpenFlowVersion> negotiate(ByteBuf message) {
    int bitmap = bitmap(message);
    int lowerVersion = Math.min(MessageType.version(message), OpenFlowVersion.OF_1_3.wire());
    int offered = bitmap != 0 ? bitmap : 1 << lowerVersion;
    return Stream.of(OpenFlowVersion.OF_1_3, OpenFlowVersion.OF_1_0)
        .filter(version -> (offered & bit(version)) != 0)
        .findFirst();
  }

  private static int bit(OpenFlowVersion version) {
    return 1 << version.wire();
  }

  /** Returns the first word of the version bitmap element, or 0 if there is none. */
  private static int bitmap(ByteBuf message) {
    int end = message.writerIndex();
    int at = message.readerIndex() + MessageType.HEADER_BYTES;
    while (at + 4 <= end) {
      int type = message.getUnsignedShort(at);
      int length = message.getUnsignedShort(at + 2);
      if (length < 4) {
        // The body has no elements. OpenFlow 1.0 allows any content there.
        return 0;
      }
      if (type == BITMAP && length >= 8 && at + 8 <= end) {
        return message.getInt(at + 4);
      }
      at += length + Oxm.padding(length);
    }
    return 0;
  }

  /** Appends OFPT_HELLO of version 1.3 with a bitmap of 1.0 and 1.3. */
  public static void write(int xid, ByteBuf out) {
    int start = MessageType.begin(OpenFlowVersion.OF_1_3, MessageType.HELLO, xid, out);
    out.writeShort(BITMAP).writeShort(8);
    out.writeInt(bit(OpenFlowVersion.OF_1_0) | bit(OpenFlowVersion.OF_1_3));
    MessageType.finish(start, out);
  }
}
