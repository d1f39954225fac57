package io.vantage.apps.router;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.support.SettingLine;
import io.vantage.model.IpPrefix;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A route to addresses that are behind another router.
 *
 * @param nextHops the addresses of such routers. The first one that answers gets the packets
 */
public record IpRoute(IpPrefix prefix, List<InetAddress> nextHops) {
  private static final int MAX_NEXT_HOPS = 4;

  /**
   * Parses a prefix and its next hops, which are separated by commas.
   *
   * @throws IllegalArgumentException if one is invalid, or their families differ
   */
  public static IpRoute of(String prefix, String via) {
    IpPrefix destination = IpPrefix.parse(prefix);
    Set<InetAddress> nextHops = new LinkedHashSet<>();
    for (String text : via.split(",", -1)) {
      IpPrefix nextHop = IpPrefix.parse(text);
      checkArgument(nextHop.isHost(), "the next hop must be a single address, not %s", text);
      checkArgument(
          destination.isV4() == nextHop.isV4(),
          "the prefix and the next hop must both be IPv4 or both IPv6");
      checkArgument(nextHops.add(nextHop.address()), "the next hop %s is given twice", text);
    }
    checkArgument(
        nextHops.size() <= MAX_NEXT_HOPS, "a route can have at most %s next hops", MAX_NEXT_HOPS);
    return new IpRoute(destination, List.copyOf(nextHops));
  }

  /** Parses a line such as {@code 0.0.0.0/0 via=10.0.3.1,10.0.3.2}. */
  static IpRoute parse(String text) {
    SettingLine line = SettingLine.parse(text, Set.of("via"));
    checkArgument(
        line.words().size() == 1 && line.value("via").isPresent(),
        "write a prefix and its next hop, such as 0.0.0.0/0 via=10.0.3.1");
    return of(line.words().get(0), line.values().get("via"));
  }

  /**
   * Returns the next hop in use. If none answers, that is the first, so that senders get an error.
   */
  public InetAddress via(Set<InetAddress> answering) {
    return nextHops.stream().filter(answering::contains).findFirst().orElse(nextHops.get(0));
  }

  /** Returns the form that {@link #parse} reads. */
  @Override
  public String toString() {
    return prefix
        + " via="
        + nextHops.stream()
            .map(each -> IpPrefix.of(each).toString())
            .collect(Collectors.joining(","));
  }
}
