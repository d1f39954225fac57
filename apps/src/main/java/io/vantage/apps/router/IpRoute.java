package io.vantage.apps.router;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.support.SettingLine;
import io.vantage.model.IpPrefix;
import java.net.InetAddress;
import java.util.Set;

/**
 * A route to addresses that are behind another router.
 *
 * @param via the address of that router, which is the next hop
 */
public record IpRoute(IpPrefix prefix, InetAddress via) {
  /**
   * Parses a prefix and a next hop.
   *
   * @throws IllegalArgumentException if either is invalid, or their families differ
   */
  public static IpRoute of(String prefix, String via) {
    IpPrefix destination = IpPrefix.parse(prefix);
    IpPrefix nextHop = IpPrefix.parse(via);
    checkArgument(nextHop.isHost(), "the next hop must be a single address, not %s", via);
    checkArgument(
        destination.isV4() == nextHop.isV4(),
        "the prefix and the next hop must both be IPv4 or both IPv6");
    return new IpRoute(destination, nextHop.address());
  }

  /** Parses a line such as {@code 0.0.0.0/0 via=10.0.3.1}. */
  static IpRoute parse(String text) {
    SettingLine line = SettingLine.parse(text, Set.of("via"));
    checkArgument(
        line.words().size() == 1 && line.value("via").isPresent(),
        "write a prefix and its next hop, such as 0.0.0.0/0 via=10.0.3.1");
    return of(line.words().get(0), line.values().get("via"));
  }

  /** Returns the form that {@link #parse} reads. */
  @Override
  public String toString() {
    return prefix + " via=" + IpPrefix.of(via);
  }
}
