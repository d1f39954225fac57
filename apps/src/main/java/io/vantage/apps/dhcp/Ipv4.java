package io.vantage.apps.dhcp;

import io.vantage.apps.support.SettingLine;
import io.vantage.model.IpPrefix;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/** Converts IPv4 addresses to and from the numbers 0 to 2^32 - 1, which a pool uses. */
final class Ipv4 {
  private Ipv4() {}

  /**
   * Parses an address without using DNS.
   *
   * @throws IllegalArgumentException naming {@code what}
   */
  static long parse(String what, String text) {
    String rule = what + " must be an IPv4 address, got '" + text + "'";
    IpPrefix address =
        SettingLine.parse(
            text.strip(), IpPrefix::parse, found -> found.isV4() && found.isHost(), rule);
    return number(address.address());
  }

  static long number(InetAddress address) {
    return ByteBuffer.wrap(address.getAddress()).getInt() & 0xffff_ffffL;
  }

  /**
   * Returns the lowest four bytes of a number in network byte order, as DHCP encodes addresses and
   * times.
   */
  static byte[] bytes(long number) {
    return ByteBuffer.allocate(4).putInt((int) number).array();
  }

  static InetAddress of(long number) {
    return IpPrefix.address(bytes(number));
  }

  static String text(long number) {
    return of(number).getHostAddress();
  }
}
