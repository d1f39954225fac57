package io.vantage.apps.balancer;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.support.SettingLine;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.network.Topology;
import java.net.InetAddress;
import java.util.Optional;

/**
 * A host that serves connections.
 *
 * @param weight its share of the connections, relative to the other hosts
 */
record Backend(InetAddress address, int weight) {
  /**
   * Parses {@code 10.0.0.1}, or {@code 10.0.0.1*3} for a weight of 3.
   *
   * @throws IllegalArgumentException naming the invalid part
   */
  static Backend parse(String text) {
    int star = text.indexOf('*');
    return star < 0
        ? new Backend(address(text), 1)
        : new Backend(address(text.substring(0, star)), weight(text.substring(star + 1)));
  }

  /**
   * Returns the host, if it is known and untagged. Services do not work inside VLANs or segments.
   */
  Optional<Host> host(Topology topology) {
    return topology.hostByAddress(address).filter(host -> host.vlan() == 0);
  }

  /**
   * Returns a number that is unique to this backend. The hash code of an IPv4 address is the
   * address itself.
   */
  int number() {
    return address.hashCode();
  }

  private static int weight(String text) {
    String rule =
        "to: a weight must be from 1 to " + BucketAssignment.BUCKETS + ", not '" + text + "'";
    return SettingLine.number(text, 1, BucketAssignment.BUCKETS, rule);
  }

  private static InetAddress address(String text) {
    IpPrefix address = IpPrefix.parse(text);
    checkArgument(address.isV4() && address.isHost(), "to must have IPv4 addresses, not %s", text);
    return address.address();
  }
}
