package io.vantage.apps.portsecurity;

import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A MAC address that a port may use, with its IP addresses.
 *
 * @param mayLearn whether it gets further addresses without being configured
 */
record Sender(MacAddress mac, Set<IpPrefix> addresses, boolean mayLearn) {
  /** A sender may pick one address in each: IPv4, and link-local, global and unique local IPv6. */
  private static final List<IpPrefix> RANGES =
      Stream.of("0.0.0.0/0", "fe80::/10", "2000::/3", "fc00::/7").map(IpPrefix::parse).toList();

  /** Returns the ranges in which the first address that this sender uses becomes its own. */
  Stream<IpPrefix> openRanges() {
    return RANGES.stream()
        .filter(range ->
            mayLearn && addresses.stream().map(IpPrefix::address).noneMatch(range::contains));
  }

  boolean has(InetAddress address) {
    return addresses.stream().anyMatch(prefix -> prefix.contains(address));
  }

  String addressesText() {
    return addresses.isEmpty()
        ? "no IP address yet"
        : addresses.stream().map(IpPrefix::toString).sorted().collect(Collectors.joining(", "));
  }

  /**
   * Returns whether other ports must not learn an address. A router's permission for all addresses
   * reserves none.
   */
  boolean reserves(InetAddress address) {
    return addresses.stream().anyMatch(prefix -> prefix.length() > 0 && prefix.contains(address));
  }

  /**
   * The port of a switch that has not connected yet may send too, but only from a link-local
   * address.
   */
  boolean isSurelyAHost() {
    return addresses.stream().anyMatch(prefix -> !prefix.address().isLinkLocalAddress());
  }
}
