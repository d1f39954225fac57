package io.vantage.openflow.connection;

import static com.google.common.base.Verify.verify;
import static com.google.common.base.Verify.verifyNotNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CorruptedFrameException;
import io.vantage.fuzz.FuzzTarget;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.openflow.protocol.Commands;
import io.vantage.openflow.protocol.Errors;
import io.vantage.openflow.protocol.Events;
import io.vantage.openflow.protocol.Hello;
import io.vantage.openflow.protocol.MessageType;
import io.vantage.openflow.protocol.MultipartType;
import io.vantage.openflow.protocol.Setup;
import java.util.List;

/**
 * What a switch can send, in OpenFlow 1.0, 1.3 and 1.4. The first byte tells which. Any {@link
 * RuntimeException} of a reader is a refusal, as in {@link Connection}.
 */
class OpenFlowFuzzTest extends FuzzTarget {
  private static final DatapathId DPID = new DatapathId(1);
  private static final List<MultipartType<?>> REPLIES =
      List.of(
          MultipartType.DESCRIPTION,
          MultipartType.FLOWS,
          MultipartType.PORT_COUNTERS,
          MultipartType.TABLES,
          MultipartType.GROUPS,
          MultipartType.METERS,
          MultipartType.PORTS);

  OpenFlowFuzzTest() {
    Setup.load();
  }

  @Override
  protected boolean accepts(byte[] input) {
    if (input.length < MessageType.HEADER_BYTES) {
      return false;
    }
    OpenFlowVersion version =
        input[0] == 1
            ? OpenFlowVersion.OF_1_0
            : input[0] == 5 ? OpenFlowVersion.OF_1_4 : OpenFlowVersion.OF_1_3;
    split(input, version);
    // As one message too, because few mutations keep the length right.
    return accepts(Unpooled.wrappedBuffer(input).setShort(2, input.length), version);
  }

  /** Reads a stream that comes in two parts, with the version negotiated between them. */
  private static void split(byte[] stream, OpenFlowVersion version) {
    FrameDecoder decoder = new FrameDecoder();
    EmbeddedChannel channel = new EmbeddedChannel(decoder);
    int cut = Byte.toUnsignedInt(stream[7]) % stream.length;
    try {
      channel.writeInbound(Unpooled.copiedBuffer(stream, 0, cut));
      decoder.expect(version);
      channel.writeInbound(Unpooled.copiedBuffer(stream, cut, stream.length - cut));
    } catch (CorruptedFrameException e) {
      // The messages before it count.
    }
    channel.inboundMessages().forEach(frame -> accepts((ByteBuf) frame, version));
    channel.finishAndReleaseAll();
  }

  private static boolean accepts(ByteBuf frame, OpenFlowVersion version) {
    Object message;
    try {
      message = read(frame, version);
    } catch (RuntimeException e) {
      return false;
    } finally {
      verify(frame.readerIndex() == 0, "a reader has moved the index of its frame");
    }
    verifyNotNull(message.toString());
    return true;
  }

  private static Object read(ByteBuf frame, OpenFlowVersion version) {
    return switch (MessageType.of(frame)) {
      case MessageType.HELLO -> Hello.negotiate(frame) + Hello.offered(frame);
      case MessageType.ERROR -> Errors.read(frame, version);
      case MessageType.FEATURES_REPLY -> Setup.features(frame);
      case MessageType.PACKET_IN -> Events.packetIn(frame, DPID);
      case MessageType.FLOW_REMOVED -> Events.flowRemoved(frame, DPID);
      case MessageType.PORT_STATUS -> Setup.portStatus(frame, DPID);
      case MessageType.ROLE_REPLY -> Setup.role(frame);
      case MessageType.MULTIPART_REPLY ->
          REPLIES.stream()
              .filter(type -> type.number() == MultipartType.of(frame))
              .findFirst()
              .orElseThrow()
              .read(frame, DPID);
      default -> Commands.read(frame, DPID); // what emulated switches read
    };
  }
}
