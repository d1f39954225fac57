package io.vantage.model.rule;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.annotation.PublicApi;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;

/**
 * Network address translation, as a part of {@link Action.Conntrack}.
 *
 * @param addresses the new address, or the first and the last of a range. If it is empty, the
 *     address stays.
 * @param ports the same for TCP and UDP ports. If it is empty, a port changes only to avoid a
 *     collision.
 */
@PublicApi
public record Nat(
    Direction direction, List<InetAddress> addresses, List<Integer> ports, Set<Option> options) {

  /** Translates the packets of known connections, and leaves new connections unchanged. */
  public static final Nat EXISTING = new Nat(Direction.EXISTING, List.of(), List.of(), Set.of());

  /** What is translated for a new connection. The constants are in the order of their numbers. */
  public enum Direction {
    EXISTING,
    SOURCE,
    DESTINATION
  }

  /** How the switch chooses from a range. The constants are in the order of their bits. */
  public enum Option {
    PERSISTENT,
    HASH,
    RANDOM
  }

  public Nat {
    addresses = List.copyOf(addresses);
    ports = List.copyOf(ports);
    options = Set.copyOf(options);
    checkArgument(addresses.size() <= 2 && ports.size() <= 2, "a range has two ends");
    checkArgument(
        addresses.stream().map(Object::getClass).distinct().count() <= 1,
        "a range cannot mix IPv4 and IPv6");
    checkArgument(
        addresses.stream().noneMatch(InetAddress::isAnyLocalAddress), "an address cannot be zero");
    checkArgument(
        ports.stream().allMatch(port -> port > 0 && port <= 0xffff), "ports go from 1 to 65535");
    checkArgument(ports.isEmpty() || !addresses.isEmpty(), "ports need an address");
    checkArgument(
        direction != Direction.EXISTING || (addresses.isEmpty() && options.isEmpty()),
        "needs src or dst");
    checkArgument(
        !options.containsAll(Set.of(Option.HASH, Option.RANDOM)),
        "hash and random exclude each other");
  }

  /** Gives new connections this source address. */
  public static Nat source(InetAddress address) {
    return new Nat(Direction.SOURCE, List.of(address), List.of(), Set.of());
  }
}
