package io.vantage.model.packet;

import java.util.Optional;

/**
 * The header of a TCP segment over IPv4 (RFC 9293, section 3.1), reduced to what connection setup
 * and teardown need.
 *
 * @param acknowledged number of the next expected byte
 * @param flags any of {@link #SYN}, {@link #RST}, {@link #ACK} and others
 */
public record TcpSegment(int srcPort, int dstPort, int sequence, int acknowledged, int flags) {
  public static final int SYN = 2;
  public static final int RST = 4;
  public static final int ACK = 16;

  /** Parses the TCP segment in a frame. Returns empty if there is none. */
  public static Optional<TcpSegment> parse(byte[] bytes, EthernetFrame frame) {
    return HeaderReader.segment(frame, bytes, HeaderReader.TCP, Frames.TCP_LENGTH)
        .map(header ->
            new TcpSegment(
                header.getShort(0) & 0xffff,
                header.getShort(2) & 0xffff,
                header.getInt(4),
                header.getInt(8),
                header.get(13) & 0xff));
  }

  /**
   * Returns whether the flags SYN, RST and ACK are exactly as expected. Other flags are ignored.
   */
  public boolean hasFlags(int expected) {
    return (flags & (SYN | RST | ACK)) == expected;
  }
}
