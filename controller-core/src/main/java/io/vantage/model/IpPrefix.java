package io.vantage.model;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.net.InetAddresses;
import io.vantage.annotation.PublicApi;
import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;

/**
 * An IPv4 or IPv6 address with a prefix length. A single address has the length 32 or 128.
 *
 * <p>Bits beyond the prefix are cleared, so that prefixes with the same addresses are equal. For
 * example, {@code 10.0.0.1/24} becomes {@code 10.0.0.0/24}.
 *
 * @param length the number of significant leading bits, from 0 to 32 or 128
 */
@PublicApi
public record IpPrefix(InetAddress address, int length) {
  public IpPrefix {
    int bits = address.getAddress().length * 8;
    if (length < 0 || length > bits) {
      throw new IllegalArgumentException(
          "prefix length " + length + " of " + address.getHostAddress() + " not in 0.." + bits);
    }
    if (length < bits) {
      address = masked(address, length);
    }
  }

  /**
   * Returns the address that these 4 or 16 bytes encode. An IPv4-mapped IPv6 address remains IPv6,
   * whereas {@link InetAddress#getByAddress(byte[])} would turn it into IPv4.
   */
  public static InetAddress address(byte[] bytes) {
    try {
      return bytes.length == 16
          ? Inet6Address.getByAddress(null, bytes, -1)
          : InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("an IP address has 4 or 16 bytes, not " + bytes.length, e);
    }
  }

  public static IpPrefix of(InetAddress address) {
    return new IpPrefix(address, address.getAddress().length * 8);
  }

  /**
   * Parses {@code 10.0.0.0/8}, {@code 10.0.0.0/255.0.0.0}, {@code 10.0.0.1} or the IPv6
   * equivalents. It never queries DNS.
   *
   * @throws IllegalArgumentException if the text is none of these
   */
  public static IpPrefix parse(String text) {
    String[] parts = text.split("/", 2);
    checkArgument(InetAddresses.isInetAddress(parts[0]), "'%s' is not an IP address", parts[0]);
    InetAddress address = parseAddress(parts[0]);
    if (parts.length == 1) {
      return of(address);
    }
    try {
      return new IpPrefix(
          address,
          InetAddresses.isInetAddress(parts[1])
              ? prefixLengthOf(parseAddress(parts[1]), address)
              : Integer.parseInt(parts[1]));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("'" + text + "' has no prefix length after the slash", e);
    }
  }

  /** Parses an address. Unlike Guava, it does not turn {@code ::ffff:10.0.0.1} into IPv4. */
  private static InetAddress parseAddress(String text) {
    InetAddress address = InetAddresses.forString(text);
    return address instanceof Inet4Address && text.contains(":")
        ? address(
            ByteBuffer.allocate(16).putLong(0).putInt(0xffff).put(address.getAddress()).array())
        : address;
  }

  private static int prefixLengthOf(InetAddress mask, InetAddress address) {
    checkArgument(
        mask.getAddress().length == address.getAddress().length,
        "the address and its mask must both be IPv4 or both IPv6");
    BigInteger bits = new BigInteger(1, mask.getAddress());
    int width = mask.getAddress().length * 8;
    int length = bits.bitCount();
    if (length > 0 && bits.getLowestSetBit() != width - length) {
      throw new IllegalArgumentException(
          "mask " + mask.getHostAddress() + " has ones after a zero. Only prefixes are possible");
    }
    return length;
  }

  public boolean isV4() {
    return address instanceof Inet4Address;
  }

  /** Returns whether an address of either family is within this prefix. */
  public boolean contains(InetAddress other) {
    return isV4() == other instanceof Inet4Address && masked(other, length).equals(address);
  }

  /** Returns whether the prefix is a single address. */
  public boolean isHost() {
    return length == address.getAddress().length * 8;
  }

  private static InetAddress masked(InetAddress address, int length) {
    byte[] bytes = address.getAddress();
    for (int i = length / 8; i < bytes.length; i++) {
      int keptBits = Math.max(0, length - 8 * i);
      bytes[i] &= (byte) (0xff00 >> keptBits);
    }
    return address(bytes);
  }

  @Override
  public String toString() {
    String text = InetAddresses.toAddrString(address);
    return isHost() ? text : text + "/" + length;
  }
}
