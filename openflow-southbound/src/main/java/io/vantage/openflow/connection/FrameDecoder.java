package io.vantage.openflow.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.vantage.model.OpenFlowVersion;
import io.vantage.openflow.protocol.MessageType;
import java.util.List;

/**
 * Splits the byte stream into OpenFlow messages, using the length in each header (OpenFlow 1.3,
 * section A.1).
 *
 * <p>After a framing error, the rest of the stream is discarded, because message boundaries are
 * unknown. The last handler receives one {@link CorruptedFrameException}, and must close the
 * connection.
 */
final class FrameDecoder extends ByteToMessageDecoder {
  private static final int NEWEST_VERSION = 6;

  /** The negotiated wire version, or 0 while there is none yet. */
  private int version;

  private boolean hasFramingError;

  /** Accepts only messages of this version (and errors) from now on. */
  void expect(OpenFlowVersion negotiated) {
    version = negotiated.wire();
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (hasFramingError) {
      in.skipBytes(in.readableBytes());
      return;
    }
    int start = in.readerIndex();
    if (in.readableBytes() < MessageType.HEADER_BYTES) {
      if (in.getUnsignedByte(start) - 1 >= NEWEST_VERSION || in.getByte(start) == 0) {
        fail(in, "no OpenFlow: it starts with byte " + in.getUnsignedByte(start));
      }
      return;
    }
    int messageVersion = in.getUnsignedByte(start);
    int length = in.getUnsignedShort(start + 2);
    if (messageVersion != version && !isAcceptable(messageVersion, in.getUnsignedByte(start + 1))) {
      fail(in, "a message of OpenFlow wire version " + messageVersion);
    } else if (length < MessageType.HEADER_BYTES) {
      fail(in, "a message of " + length + " bytes, less than its header");
    } else if (in.readableBytes() >= length) {
      out.add(in.readRetainedSlice(length));
    }
  }

  private boolean isAcceptable(int messageVersion, int type) {
    boolean known = messageVersion >= 1 && messageVersion <= NEWEST_VERSION;
    return version == 0
        ? known || (messageVersion > 0 && type == MessageType.HELLO)
        : known && type == MessageType.ERROR;
  }

  private void fail(ByteBuf in, String reason) {
    hasFramingError = true;
    in.skipBytes(in.readableBytes());
    throw new CorruptedFrameException(reason);
  }
}
