package io.vantage.testbed.load;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PacketIn;
import io.vantage.openflow.protocol.Events;
import java.nio.ByteBuffer;

/**
 * The packet-ins of one switch, and the search for their answers. Pair i of switch s is the source
 * address 02:00:ss:ss:ii:ii and the destination 06:00:ss:ss:ii:ii, so that a response shows which
 * packet-in it answers. Uses plain buffers, because it must be faster than the controller.
 */
final class AddressPairs {
  private static final int FRAME = 60;
  private static final int TEST_ETHER_TYPE = 0x88b5;

  private final boolean old;

  /** What all source addresses begin with, and all destinations. */
  private final int sources;

  private final int destinations;

  /** A packet from the source of pair 0 to its destination, received at port 1. */
  final byte[] request;

  /** A packet from the destination to the source, received at port 2: it announces the former. */
  final byte[] announcement;

  AddressPairs(OpenFlowVersion version, int switchIndex) {
    old = version == OpenFlowVersion.OF_1_0;
    sources = 0x0200_0000 | switchIndex;
    destinations = 0x0600_0000 | switchIndex;
    request = packetIn(version, 1, destinations, sources);
    announcement = packetIn(version, 2, sources, destinations);
  }

  private static byte[] packetIn(OpenFlowVersion version, int inPort, int to, int from) {
    ByteBuffer frame = ByteBuffer.allocate(FRAME);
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

  /** Writes one of these packet-ins for another pair. */
  static void write(byte[] packetIn, ByteBuffer out, int pair, int xid) {
    int start = out.position();
    int frame = start + packetIn.length - FRAME;
    out.put(packetIn).putInt(start + 4, xid);
    out.putShort(frame + 4, (short) pair).putShort(frame + 10, (short) pair);
  }

  // ---- answers; reading them does not move the buffer

  /** Returns the pair that a flow-mod concerns, or a negative number. */
  int ofFlowMod(ByteBuffer in, int at, int length) {
    int match = old ? 14 : 52;
    int end = old ? 26 : 48 + (in.getShort(at + 50) & 0xffff);
    return find(in, at + match, at + Math.min(length, end));
  }

  /** Returns the pair of the packet in a packet-out, or a negative number. */
  int ofPacketOut(ByteBuffer in, int at, int length) {
    int actionsLength = in.getShort(at + (old ? 14 : 16)) & 0xffff;
    int frame = (old ? 16 : 24) + actionsLength;
    return find(in, at + frame, at + Math.min(length, frame + 12));
  }

  /** Returns the pair of the first of our addresses, which are all at even offsets. */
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
