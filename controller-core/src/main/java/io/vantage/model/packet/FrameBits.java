package io.vantage.model.packet;

import java.util.zip.CRC32C;

/** Reads and writes ranges of bits in a frame, and updates its checksums. */
final class FrameBits {

  private FrameBits() {}

  /** Reads bits that lie within eight bytes. */
  static long read(byte[] frame, int from, int width) {
    int end = from + width;
    long value = 0;
    for (int at = from / 8; 8 * at < end; at++) {
      value = value << 8 | frame[at] & 0xff;
    }
    return value >>> bitsToEndOfByte(end) & ones(width);
  }

  static void write(byte[] frame, int from, int width, long value) {
    int end = from + width;
    long left = value << bitsToEndOfByte(end);
    long mask = ones(width) << bitsToEndOfByte(end);
    for (int at = (end - 1) / 8; at >= from / 8; at--) {
      frame[at] = (byte) (frame[at] & ~mask | left & mask);
      left >>>= 8;
      mask >>>= 8;
    }
  }

  /** Returns the number of bits from a bit offset to the next byte boundary, from 0 to 7. */
  private static int bitsToEndOfByte(int bitOffset) {
    return -bitOffset & 7;
  }

  private static long ones(int width) {
    return -1L >>> (Long.SIZE - width);
  }

  /**
   * Updates an Internet checksum after the bytes from {@code from} to {@code to} have changed. The
   * update is incremental (RFC 1624), so a checksum that was wrong stays wrong.
   */
  static void updateChecksum(byte[] before, byte[] changed, int sumAt, int from, int to) {
    int rest =
        (~HeaderReader.unsignedShort(before, sumAt) & 0xffff)
            + (~Frames.onesComplementSum(before, from, to, 0) & 0xffff);
    int sum = Frames.onesComplementSum(changed, from, to, rest);
    // Both 0 and 0xffff are valid here, but in UDP, 0 means that there is no checksum.
    write(changed, 8 * sumAt, 16, sum == 0xffff ? 0xffff : ~sum);
  }

  /** Does the same for the checksum of an SCTP packet, which is a CRC (RFC 9260, appendix A). */
  static void updateSctpChecksum(byte[] before, byte[] changed, int start) {
    if (before.length >= start + 12) {
      int difference = Integer.reverseBytes(crc(before, start) ^ crc(changed, start));
      write(changed, 8 * (start + 8), 32, read(before, 8 * (start + 8), 32) ^ difference);
    }
  }

  private static int crc(byte[] frame, int start) {
    CRC32C crc = new CRC32C();
    crc.update(frame, start, frame.length - start);
    return (int) crc.getValue();
  }
}
