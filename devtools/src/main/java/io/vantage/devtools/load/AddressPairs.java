package io.vantage.devtools.load;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.packet.PacketIn;
import io.vantage.openflow.protocol.Events;
import java.nio.ByteBuffer;

/**
 * Builds the packet-ins of one switch, and matches the controller's responses to them.
 *
 * <p>Each packet has a pair of MAC addresses. Pair i of switch s has the source address
 * 02:00:ss:ss:ii:ii and the destination 06:00:ss:ss:ii:ii, so a response shows which packet-in it
 * answers. The class uses plain buffers, because it must be faster than the controller.
 */
final class AddressPairs {
  private static final int FRAME_BYTES = 60;
  private static final int TEST_ETHER_TYPE = 0x88b5;

  private final boolean isVersion10;

  /** The first four bytes of all source addresses, and of all destination addresses. */
  private final int sources;

  private final int destinations;

  /** The packet-in of a packet from the source of pair 0 to its destination, received on port 1. */
  final byte[] request;

  /**
   * The packet-in of a packet in the opposite direction, received on port 2. The controller learns
   * the destination from it.
   */
  final byte[] announcement;

  AddressPairs(OpenFlowVersion version, int switchIndex) {
    isVersion10 = version == OpenFlowVersion.OF_1_0;
    sources = 0x0200_0000 | switchIndex;
    destinations = 0x0600_0000 | switchIndex;
    request = packetIn(version, 1, destinations, sources);
    announcement = packetIn(version, 2, sources, destinations);
  }

  private static byte[] packetIn(OpenFlowVersion version, int inPort, int to, int from) {
    ByteBuffer frame = ByteBuffer.allocate(FRAME_BYTES);
    frame.putInt(to).putShort((short) 0).putInt(from).putShort((short) 0);
    frame.putShort((short) TEST_ETHER_TYPE);
    while (frame.hasRemaining()) {
      frame.put((byte) frame.position());
    }
    DatapathId dpid = new DatapathId(0); // not part of the message
    PacketIn packet =
        new PacketIn(dpid, inPort, PacketIn.NO_BUFFER, PacketIn.NO_MATCH, 0, 0, frame.array());
    ByteBuf message = Unpooled.buffer();
    Events.write(version, packet, message);
    return ByteBufUtil.getBytes(message);
  }

  /** Copies one of the two packet-ins into the buffer, with the addresses of the given pair. */
  static void write(byte[] packetIn, ByteBuffer out, int pair, int xid) {
    int start = out.position();
    int frame = start + packetIn.length - FRAME_BYTES;
    out.put(packetIn).putInt(start + 4, xid);
    out.putShort(frame + 4, (short) pair).putShort(frame + 10, (short) pair);
  }

  // ---- responses, which are read without changing the position of the buffer

  /** Returns the pair that a flow-mod concerns, or a negative number. */
  int pairInFlowMod(ByteBuffer in, int at, int length) {
    // The byte range of the flow-mod in which the match has its MAC addresses.
    int match = isVersion10 ? 14 : 52;
    int end = isVersion10 ? 26 : 48 + (in.getShort(at + 50) & 0xffff);
    return find(in, at + match, at + Math.min(length, end));
  }

  /** Returns the pair of the packet in a packet-out, or a negative number. */
  int pairInPacketOut(ByteBuffer in, int at, int length) {
    int actionsLength = in.getShort(at + (isVersion10 ? 14 : 16)) & 0xffff;
    int frame = (isVersion10 ? 16 : 24) + actionsLength;
    return find(in, at + frame, at + Math.min(length, frame + 12));
  }

  /**
   * Returns the pair of the first generated address in a range, or -1. Addresses are always at even
   * offsets.
   */
  private int find(ByteBuffer in, int from, int to) {
    for (int at = from; at + 6 <= to; at += 2) {
      int start = in.getInt(at);
      if (start == sources || start == destinations) {
        return in.getShort(at + 4) & 0xffff;
      }
    }
    return -1;
  }
}
