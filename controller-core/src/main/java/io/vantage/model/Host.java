package io.vantage.model;

import com.google.common.collect.Sets;
import io.vantage.annotation.PublicApi;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An end system that was seen at an edge port.
 *
 * @param vlan the VLAN ID, or 0 if its frames are untagged
 * @param sinceMillis the wall-clock time at which it was learned at this location. If it is seen at
 *     several locations, the latest one wins.
 */
@PublicApi
public record Host(
    MacAddress mac, int vlan, Set<InetAddress> addresses, ConnectPoint location, long sinceMillis) {
  private static final int MAX_ADDRESSES = 32;

  public Host {
    addresses = Set.copyOf(addresses);
  }

  /**
   * Returns this host with additional addresses, up to 32 in total. All existing addresses are
   * kept. The result is the same on every replica.
   */
  public Host withAddedAddresses(Set<InetAddress> others) {
    if (addresses.containsAll(others)) {
      // This is the usual case, and must be fast because it runs on the apply thread.
      return this;
    }
    Stream<InetAddress> added =
        Sets.difference(others, addresses).stream()
            .sorted(Comparator.comparing(InetAddress::getHostAddress))
            .limit(Math.max(0, MAX_ADDRESSES - addresses.size()));
    return withAddresses(Stream.concat(addresses.stream(), added).collect(Collectors.toSet()));
  }

  /** Returns this host with these addresses only. */
  public Host withAddresses(Set<InetAddress> all) {
    return new Host(mac, vlan, all, location, sinceMillis);
  }

  /** Returns this host with a different {@code sinceMillis}. */
  public Host withSinceMillis(long millis) {
    return new Host(mac, vlan, addresses, location, millis);
  }
}
