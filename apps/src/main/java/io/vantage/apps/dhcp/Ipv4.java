package io.vantage.apps.dhcp;

import io.vantage.apps.support.SettingLine;
import io.vantage.model.IpPrefix;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/**
 * Converts IPv4 addresses to and from the numbers 0 to 2^32 - 1. A {@link Pool} stores addresses as
 * numbers, so that it can iterate over them.
 */
final class Ipv4 {
  private Ipv4() {}

  /**
   * Parses an address without using DNS.
   *
   * @param settingName the name of the value, for the error message
   * @throws IllegalArgumentException if the text is not an IPv4 address
   */
  static long parse(String settingName, String text) {
    String errorMessage = settingName + " must be an IPv4 address, got '" + text + "'";
    IpPrefix address =
        SettingLine.parse(
            text.strip(), IpPrefix::parse, found -> found.isV4() && found.isHost(), errorMessage);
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
