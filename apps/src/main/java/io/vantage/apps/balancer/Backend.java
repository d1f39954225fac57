package io.vantage.apps.balancer;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.support.SettingLine;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.network.topology.Topology;
import java.net.InetAddress;
import java.util.Optional;

/**
 * A host to which the load balancer sends connections. The key {@code to=} of a {@link Service}
 * lists its backends.
 *
 * @param weight its share of the connections, relative to the other hosts
 */
record Backend(InetAddress address, int weight) {
  /**
   * Parses {@code 10.0.0.1}, or {@code 10.0.0.1*3} for a weight of 3.
   *
   * @throws IllegalArgumentException if the text is invalid. The message says which part is wrong
   */
  static Backend parse(String text) {
    int star = text.indexOf('*');
    return star < 0
        ? new Backend(parseAddress(text), 1)
        : new Backend(parseAddress(text.substring(0, star)), parseWeight(text.substring(star + 1)));
  }

  /**
   * Returns the host, if it is known and its frames have no VLAN tag. The balancer does not support
   * hosts in a VLAN, or in a virtual network of the {@link io.vantage.apps.segments.Segments} app.
   */
  Optional<Host> host(Topology topology) {
    return topology.hostByAddress(address).filter(host -> host.vlan() == 0);
  }

  /**
   * Returns the backend's IPv4 address as a number, which is unique to this backend. It relies on
   * the hash code of an IPv4 address being the address itself.
   */
  int number() {
    return address.hashCode();
  }

  private static int parseWeight(String text) {
    String errorMessage =
        "'to=': a weight must be from 1 to " + BucketAssignment.BUCKETS + ", not '" + text + "'";
    return SettingLine.number(text, 1, BucketAssignment.BUCKETS, errorMessage);
  }

  private static InetAddress parseAddress(String text) {
    IpPrefix address = IpPrefix.parse(text);
    checkArgument(
        address.isV4() && address.isHost(), "'to=' must list IPv4 addresses, not %s", text);
    return address.address();
  }
}
