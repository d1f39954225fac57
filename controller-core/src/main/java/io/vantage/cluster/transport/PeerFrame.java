package io.vantage.cluster.transport;

import static com.google.common.base.Preconditions.checkArgument;
import static io.netty.buffer.ByteBufUtil.getBytes;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.nio.charset.StandardCharsets;

/**
 * A frame on a connection between replicas. Sizes are in bytes. Each name starts with one byte for
 * its length.
 *
 * <pre>{@code
 * length 4 | 'H' | magic 4 | version 1 | from | to     Hello
 * length 4 | 'R' | ID 8 | subject | payload            Request
 * length 4 | 'M' | subject | payload                   Message
 * length 4 | 'A' | ID 8 | payload                      Response
 * length 4 | 'F' | ID 8 | reason                       Failure
 * }</pre>
 */
sealed interface PeerFrame {
  /** The maximum size of a frame, in bytes. */
  int MAX_BYTES = 32 << 20;

  int MAGIC = 0x56414E54;

  /** The version of these frames and of all messages in them. */
  byte VERSION = 22;

  int MAX_NAME_BYTES = 255;

  /**
   * The first frame on every connection, from the replica that opened it. Its layout must never
   * change, so that each version can name the other.
   */
  record Hello(byte version, String from, String to) implements PeerFrame {
    Hello(String from, String to) {
      this(VERSION, from, to);
    }
  }

  record Request(long id, String subject, byte[] payload) implements PeerFrame {}

  /** Like a request, but without a response. */
  record Message(String subject, byte[] payload) implements PeerFrame {}

  record Response(long id, byte[] payload) implements PeerFrame {}

  /** The reply to a request that failed. */
  record Failure(long id, String reason) implements PeerFrame {}

  static ByteBuf encode(PeerFrame frame, ByteBufAllocator allocator) {
    ByteBuf out = allocator.buffer();
    out.writeInt(0);
    switch (frame) {
      case Hello hello -> {
        out.writeByte('H').writeInt(MAGIC).writeByte(hello.version());
        writeName(out, hello.from());
        writeName(out, hello.to());
      }
      case Request request -> {
        out.writeByte('R').writeLong(request.id());
        writeName(out, request.subject());
        out.writeBytes(request.payload());
      }
      case Message message -> {
        out.writeByte('M');
        writeName(out, message.subject());
        out.writeBytes(message.payload());
      }
      case Response response ->
          out.writeByte('A').writeLong(response.id()).writeBytes(response.payload());
      case Failure failure -> {
        out.writeByte('F').writeLong(failure.id());
        out.writeCharSequence(failure.reason(), StandardCharsets.UTF_8);
      }
    }
    return out.setInt(0, out.readableBytes() - Integer.BYTES);
  }

  private static void writeName(ByteBuf out, String name) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    checkArgument(bytes.length <= MAX_NAME_BYTES, "name of %s bytes: %s", bytes.length, name);
    out.writeByte(bytes.length).writeBytes(bytes);
  }

  /**
   * Decodes a frame whose length field has already been removed.
   *
   * @throws CorruptedFrameException if it is not a valid frame
   */
  static PeerFrame decode(ByteBuf in) {
    try {
      byte kind = in.readByte();
      return switch (kind) {
        case 'H' -> readHello(in);
        case 'R' -> new Request(in.readLong(), readName(in), getBytes(in));
        case 'M' -> new Message(readName(in), getBytes(in));
        case 'A' -> new Response(in.readLong(), getBytes(in));
        case 'F' -> new Failure(in.readLong(), new String(getBytes(in), StandardCharsets.UTF_8));
        default -> throw new CorruptedFrameException("frame of kind " + kind);
      };
    } catch (IndexOutOfBoundsException e) {
      throw new CorruptedFrameException("truncated frame", e);
    }
  }

  private static Hello readHello(ByteBuf in) {
    if (in.readInt() != MAGIC) {
      throw new CorruptedFrameException("not a replica");
    }
    return new Hello(in.readByte(), readName(in), readName(in));
  }

  private static String readName(ByteBuf in) {
    return in.readCharSequence(in.readUnsignedByte(), StandardCharsets.UTF_8).toString();
  }

  /** Returns a decoder that splits a byte stream into frames. */
  static LengthFieldBasedFrameDecoder splitter() {
    return new LengthFieldBasedFrameDecoder(MAX_BYTES, 0, Integer.BYTES, 0, Integer.BYTES);
  }
}
