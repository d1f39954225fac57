package io.vantage.model;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Longs;
import io.vantage.annotation.PublicApi;
import java.util.Arrays;
import java.util.HexFormat;

/** An Ethernet address in the low 48 bits of {@code value}. */
@PublicApi
public record MacAddress(long value) implements Comparable<MacAddress> {
  public static final MacAddress BROADCAST = new MacAddress(0xffff_ffff_ffffL);
  public static final MacAddress ZERO = new MacAddress(0);

  private static final HexFormat OCTETS = HexFormat.ofDelimiter(":");

  public MacAddress {
    if (value >>> 48 != 0) {
      throw new IllegalArgumentException("a MAC address has 48 bits: " + Long.toHexString(value));
    }
  }

  /**
   * Parses {@code 00:11:22:33:44:55}.
   *
   * @throws IllegalArgumentException if the text is not a MAC address
   */
  public static MacAddress parse(String text) {
    long value = 0;
    int octets = 0;
    for (int from = 0, to; from <= text.length(); from = to + 1, octets++) {
      to = from;
      while (to < text.length() && HexFormat.isHexDigit(text.charAt(to))) {
        to++;
      }
      boolean ends = to == text.length();
      checkArgument(
          (to - from == 1 || to - from == 2)
              && ends == (octets == 5)
              && (ends || text.charAt(to) == ':' || text.charAt(to) == '-'),
          "'%s' is not a MAC address. Write 00:11:22:33:44:55",
          text);
      value = value << 8 | HexFormat.fromHexDigits(text, from, to);
    }
    return new MacAddress(value);
  }

  /** Reads six bytes from {@code offset}. */
  public static MacAddress of(byte[] bytes, int offset) {
    long value = 0;
    for (int i = 0; i < 6; i++) {
      value = value << 8 | bytes[offset + i] & 0xff;
    }
    return new MacAddress(value);
  }

  public byte[] toBytes() {
    return Arrays.copyOfRange(Longs.toByteArray(value), 2, 8);
  }

  public boolean isBroadcast() {
    return value == BROADCAST.value;
  }

  /** Returns whether this is a multicast or broadcast address. */
  public boolean isMulticast() {
    return (value >>> 40 & 1) == 1;
  }

  @Override
  public int compareTo(MacAddress other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return OCTETS.formatHex(toBytes());
  }
}
