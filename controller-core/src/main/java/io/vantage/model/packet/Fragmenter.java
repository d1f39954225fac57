package io.vantage.model.packet;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Splits an IP datagram into fragments that fit Ethernet (RFC 791, section 3.2, and RFC 8200,
 * section 4.5).
 */
public final class Fragmenter {
  /** The size of the largest IP packet in an ordinary Ethernet frame, in bytes. */
  public static final int MTU = 1500;

  private static final int IPV6_LENGTH = 40;
  private static final int FRAGMENT_HEADER_LENGTH = 8;
  private static final int MORE_FRAGMENTS_V4 = 0x2000;

  private Fragmenter() {}

  /**
   * Returns the frames with the fragments of a datagram. It returns the frame itself if it fits, is
   * not IP, is a fragment already, or has options or extension headers.
   */
  public static List<byte[]> split(byte[] frame) {
    return EthernetFrame.parse(frame)
        .filter(header -> frame.length - header.payloadOffset() > MTU)
        .flatMap(header ->
            HeaderReader.IpHeader.of(frame, header.payloadOffset(), header.ethType())
                .filter(ip ->
                    ip.fragment().isEmpty()
                        && ip.end() - header.payloadOffset()
                            == (ip.isV4() ? HeaderReader.IPV4_LENGTH : IPV6_LENGTH))
                .map(ip -> split(frame, header.payloadOffset(), ip)))
        .orElse(List.of(frame));
  }

  private static List<byte[]> split(byte[] frame, int ipStart, HeaderReader.IpHeader ip) {
    int headers = ip.end() + (ip.isV4() ? 0 : FRAGMENT_HEADER_LENGTH);
    int room = (ipStart + MTU - headers) & ~7;
    int total = frame.length - ip.end();
    int id = Arrays.hashCode(frame);
    List<byte[]> fragments = new ArrayList<>();
    for (int offset = 0; offset < total; offset += room) {
      int length = Math.min(room, total - offset);
      boolean hasMore = offset + length < total;
      ByteBuffer fragment = ByteBuffer.allocate(headers + length).put(frame, 0, ip.end());
      if (ip.isV4()) {
        fragment.putShort(ipStart + 2, (short) (HeaderReader.IPV4_LENGTH + length));
        fragment.putShort(ipStart + 6, (short) (offset / 8 | (hasMore ? MORE_FRAGMENTS_V4 : 0)));
        FrameBits.updateChecksum(frame, fragment.array(), ipStart + 10, ipStart + 2, ipStart + 8);
      } else {
        fragment.putShort(ipStart + 4, (short) (FRAGMENT_HEADER_LENGTH + length));
        fragment.put(ip.protocolAt(), (byte) Fragment.HEADER);
        fragment
            .put(frame[ip.protocolAt()])
            .put((byte) 0)
            .putShort((short) (offset | (hasMore ? 1 : 0)))
            .putInt(id);
      }
      fragments.add(fragment.put(frame, ip.end() + offset, length).array());
    }
    return fragments;
  }
}
