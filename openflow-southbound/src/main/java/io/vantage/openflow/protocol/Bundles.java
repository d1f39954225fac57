package io.vantage.openflow.protocol;

import io.netty.buffer.ByteBuf;
import io.vantage.model.OpenFlowVersion;
import io.vantage.southbound.SwitchMessage;
import java.util.Optional;

/**
 * Encodes the messages of bundles for OpenFlow 1.3 (ONF extension 230, which became section 6.8 of
 * OpenFlow 1.4).
 */
public final class Bundles {
  private static final int ONF = 0x4f4e4600;
  private static final int CONTROL = 2300;
  private static final int ADD_MESSAGE = 2301;
  private static final int ATOMIC_AND_ORDERED = 3;

  /** The requests about a bundle. Each has a reply with the next number. */
  public enum Control {
    OPEN(0),
    COMMIT(4),
    DISCARD(6);

    private final int number;

    Control(int number) {
      this.number = number;
    }
  }

  private Bundles() {}

  /** Appends a request about a bundle. */
  public static void write(Control request, int bundle, int xid, ByteBuf out) {
    MessageType.finish(begin(CONTROL, bundle, request.number, xid, out), out);
  }

  /**
   * Appends the request to add a message to a bundle.
   *
   * @throws UnsupportedOperationException if OpenFlow 1.3 cannot express the message. Nothing is
   *     appended then.
   */
  public static void write(SwitchMessage message, int bundle, int xid, ByteBuf out) {
    int start = begin(ADD_MESSAGE, bundle, /* request= */ 0, xid, out);
    try {
      Commands.write(OpenFlowVersion.OF_1_3, message, xid, out);
      MessageType.finish(start, out);
    } catch (RuntimeException e) {
      out.writerIndex(start);
      throw e;
    }
  }

  private static int begin(int type, int bundle, int request, int xid, ByteBuf out) {
    int start = MessageType.begin(OpenFlowVersion.OF_1_3, MessageType.EXPERIMENTER, xid, out);
    out.writeInt(ONF)
        .writeInt(type)
        .writeInt(bundle)
        .writeShort(request)
        .writeShort(ATOMIC_AND_ORDERED);
    return start;
  }

  /**
   * Returns the position of the message that this message adds to a bundle, or 0 if it adds none.
   */
  static int offsetOfAddedMessage(ByteBuf message) {
    ByteBuf body = MessageType.body(message);
    if (MessageType.of(message) == MessageType.EXPERIMENTER) {
      return body.isReadable(Long.BYTES) && body.readInt() == ONF && body.readInt() == ADD_MESSAGE
          ? 24
          : 0;
    }
    return MessageType.of(message) == MessageType.BUNDLE_CONTROL + 1 ? 16 : 0;
  }

  /** Returns the number of the request or reply, if a message controls a bundle. */
  static Optional<Integer> step(ByteBuf message) {
    ByteBuf body = MessageType.body(message);
    boolean isControl =
        MessageType.of(message) == MessageType.EXPERIMENTER
            ? body.isReadable(Long.BYTES) && body.readInt() == ONF && body.readInt() == CONTROL
            : MessageType.of(message) == MessageType.BUNDLE_CONTROL;
    return isControl
        ? Optional.of(body.skipBytes(Integer.BYTES).readUnsignedShort())
        : Optional.empty();
  }
}
