package io.vantage.network.names;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import com.google.common.net.InetAddresses;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.MatchField;
import io.vantage.network.NetworkView;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the address that the name of a host stands for. Its methods throw an {@link
 * IllegalArgumentException} if the name is unknown, or if the host has no such address or several.
 * Like {@link Names}, it is not thread-safe.
 */
public final class HostAddresses {
  private static final int IPV4_BITS = 32;

  private final NetworkView view;
  private final Names names;
  private final Map<InetAddress, String> used = new LinkedHashMap<>();

  public HostAddresses(NetworkView view, Names names) {
    this.view = view;
    this.names = names;
  }

  /**
   * Returns the IP addresses that {@link #parse} has put in place of names, with these names. A
   * host may have changed its address unnoticed, so a caller that can wait should confirm them.
   */
  public Map<InetAddress, String> used() {
    return Collections.unmodifiableMap(used);
  }

  /**
   * Returns 10.0.0.5 for h5 if no host has that name yet. This applies only to a plain Mininet,
   * which declares no hosts.
   */
  public Optional<InetAddress> assumedAddress(String name) {
    return NetworkNames.mininetAddress(name)
        .filter(any ->
            names.idsOf(Names.Kind.HOST, name).isEmpty() && DeclaredHost.all(view).isEmpty());
  }

  /**
   * Parses the value of a field. In a field that holds an address, it may be a name, as in {@code
   * ip_dst=web}.
   */
  public MatchField parse(Field field, String value) {
    if (field.isMacAddress() && Names.isName(value)) {
      return field.is(mac(value));
    } else if (field.isIpAddress() && Names.isName(value)) {
      InetAddress address = ip(value, field.width() == IPV4_BITS);
      used.put(address, value);
      return field.is(IpPrefix.of(address));
    }
    return field.parse(value);
  }

  /**
   * Returns the IPv4 or IPv6 address that a host has used, or else the one that was declared for
   * it. Link-local addresses do not count.
   */
  public InetAddress ip(String name, boolean isV4) {
    Optional<InetAddress> assumed = assumedAddress(name);
    if (isV4 && assumed.isPresent()) {
      return assumed.get();
    }
    MacAddress mac = mac(name);
    List<InetAddress> found =
        select(
            view.topology().hostsWith(mac).stream().flatMap(host -> host.addresses().stream()),
            isV4);
    if (found.isEmpty()) {
      found =
          select(
              DeclaredHost.all(view).stream()
                  .filter(host -> host.mac().equals(mac))
                  .flatMap(host -> host.address().stream()),
              isV4);
    }
    checkArgument(
        !found.isEmpty(),
        "no %s address of %s is known. Write the address itself",
        isV4 ? "IPv4" : "IPv6",
        name);
    checkArgument(
        found.size() == 1,
        "%s has the addresses %s. Write the one that you mean",
        name,
        Lists.transform(found, InetAddresses::toAddrString));
    return found.get(0);
  }

  private MacAddress mac(String name) {
    return MacAddress.parse(names.resolve(Names.Kind.HOST, name));
  }

  private static List<InetAddress> select(Stream<InetAddress> addresses, boolean isV4) {
    return addresses
        .filter(
            address -> (address instanceof Inet4Address) == isV4 && !address.isLinkLocalAddress())
        .distinct()
        .sorted(Comparator.comparing(InetAddress::getHostAddress))
        .toList();
  }
}
