package io.vantage.openflow.protocol;

import io.netty.buffer.ByteBuf;
import io.vantage.model.OpenFlowVersion;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Negotiates the OpenFlow version (OpenFlow 1.3, section 6.3.1). The peer is still unknown at this
 * point, so it may use any version and send anything.
 */
public final class Hello {
  private static final int BITMAP = 1;

  /** The versions, best first. OpenFlow 1.3 is first, because switches support it best. */
  private static final List<OpenFlowVersion> PREFERENCE =
      List.of(OpenFlowVersion.OF_1_3, OpenFlowVersion.OF_1_4, OpenFlowVersion.OF_1_0);

  private Hello() {}

  /**
   * Returns the best version that both sides support, or empty if there is none. It uses the peer's
   * version bitmap. Without a bitmap, it takes the lower of 1.3 and the version in the header.
   */
  public static Optional<OpenFlowVersion> negotiate(ByteBuf message) {
    int bitmap = bitmap(message);
    int lowerVersion = Math.min(MessageType.version(message), OpenFlowVersion.OF_1_3.wire());
    int offered = bitmap != 0 ? bitmap : 1 << lowerVersion;
    return PREFERENCE.stream().filter(version -> (offered & bit(version)) != 0).findFirst();
  }

  /**
   * Returns whether a peer offers a version. Without a bitmap, it offers all up to the one in its
   * header.
   */
  public static boolean offers(ByteBuf message, OpenFlowVersion version) {
    int bitmap = bitmap(message);
    return bitmap == 0
        ? MessageType.version(message) >= version.wire()
        : (bitmap & bit(version)) != 0;
  }

  /** Returns the versions that a peer offers, as text such as {@code 1.1 and 1.5}. */
  public static String offered(ByteBuf message) {
    int bitmap = bitmap(message);
    return (bitmap == 0
            ? IntStream.of(MessageType.version(message))
            : IntStream.range(1, 32).filter(wire -> (bitmap >> wire & 1) == 1))
        .mapToObj(wire -> "1." + (wire - 1))
        .collect(Collectors.joining(" and "));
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

  /**
   * Appends OFPT_HELLO. Both sides take the newest version that they share, so it offers none above
   * the chosen one.
   */
  public static void write(OpenFlowVersion chosen, int xid, ByteBuf out) {
    int start = MessageType.begin(chosen, MessageType.HELLO, xid, out);
    if (chosen != OpenFlowVersion.OF_1_0) {
      out.writeShort(BITMAP).writeShort(8);
      out.writeInt(bit(OpenFlowVersion.OF_1_0) | bit(OpenFlowVersion.OF_1_3) | bit(chosen));
    }
    MessageType.finish(start, out);
  }
}
