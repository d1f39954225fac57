package io.vantage.apps.policy;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.model.Field;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.MatchField;
import io.vantage.network.Topology;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One end of the traffic that a line selects: anybody, some addresses, or a host.
 *
 * @param prefix the addresses, or one address of the host
 * @param mac the host's MAC address, if it is named by that
 * @param isHost whether all addresses of the host are meant
 */
public record Endpoint(Optional<IpPrefix> prefix, Optional<MacAddress> mac, boolean isHost) {
  public static final Endpoint ANY = new Endpoint(Optional.empty(), Optional.empty(), false);

  private static final Pattern MAC = Pattern.compile("(\\p{XDigit}{1,2}[:-]){5}\\p{XDigit}{1,2}");

  private static final Pattern MININET = Pattern.compile("h([1-9]\\d{0,5})");

  /** 10.0.0.0. */
  private static final int MININET_BASE = 10 << 24;

  /** Returns the endpoint for exactly these addresses. */
  public static Endpoint of(IpPrefix prefix) {
    return new Endpoint(Optional.of(prefix), Optional.empty(), false);
  }

  /**
   * Parses a prefix such as {@code 10.0.0.1/32}, or a host: its IP address, its MAC address, or its
   * name in Mininet, where h5 has the address 10.0.0.5.
   *
   * @throws IllegalArgumentException if the text is none of these
   */
  public static Endpoint parse(String text) {
    Matcher name = MININET.matcher(text);
    if (name.matches()) {
      byte[] address =
          ByteBuffer.allocate(4).putInt(MININET_BASE + Integer.parseInt(name.group(1))).array();
      return parse(IpPrefix.address(address).getHostAddress());
    } else if (MAC.matcher(text).matches()) {
      MacAddress mac = MacAddress.parse(text);
      checkArgument(!mac.isMulticast(), "%s is a multicast address, not that of a host", text);
      return new Endpoint(Optional.empty(), Optional.of(mac), true);
    }
    IpPrefix prefix = IpPrefix.parse(text);
    boolean isHost = !text.contains("/") && !prefix.address().isMulticastAddress();
    return new Endpoint(Optional.of(prefix), Optional.empty(), isHost);
  }

  /**
   * Returns the name that {@link #parse} takes for a host, if the host looks like Mininet's: it is
   * in 10.0.0.0/24, or its MAC address is its number, as with {@code mn --mac}.
   */
  public static Optional<String> nameOf(Host host) {
    return host.addresses().stream()
        .filter(Inet4Address.class::isInstance)
        .map(address -> ByteBuffer.wrap(address.getAddress()).getInt() - MININET_BASE)
        .filter(number -> number < 256 || number == host.mac().value())
        .sorted()
        .map(number -> "h" + number)
        .filter(MININET.asMatchPredicate())
        .findFirst();
  }

  /** Returns the IP address by which a host is named. */
  public Optional<InetAddress> hostAddress() {
    return prefix.filter(any -> isHost).map(IpPrefix::address);
  }

  /** Returns the entries of the host in the topology; none unless this is a known host. */
  public List<Host> hosts(Topology topology) {
    return mac.map(topology::hostsWith)
        .or(() -> hostAddress().map(topology::hostsWith))
        .orElse(List.of());
  }

  /** Returns whether packets of an address family can have this end. */
  boolean admits(boolean v4) {
    return isHost || prefix.map(some -> some.isV4() == v4).orElse(true);
  }

  /**
   * Returns the alternative conditions for this end in packets of one address family. A host is
   * matched by the address that names it, and by its MAC address, which covers addresses that have
   * never been seen.
   *
   * @param eth {@link Field#ETH_SRC} or {@link Field#ETH_DST}
   * @param ip the IP address of the same end
   * @param exactly whether to cover nothing but confirmed addresses of one host, as an allow must:
   *     the host may be a router, or another one may claim its address
   */
  List<List<MatchField>> conditions(
      boolean v4, Field eth, Field ip, NamedHosts named, boolean exactly) {
    if (prefix.isEmpty()) {
      return List.of(mac.map(eth::is).stream().toList());
    }
    List<List<MatchField>> any = new ArrayList<>();
    if (prefix.get().isV4() == v4) {
      any.add(List.of(ip.is(prefix.get())));
    }
    List<Host> hosts = hosts(named.topology());
    if (isHost && !exactly) {
      named.macs(this).forEach(each -> any.add(List.of(eth.is(each))));
    } else if (hosts.stream().map(Host::mac).distinct().count() == 1) {
      hosts.stream()
          .flatMap(host -> host.addresses().stream())
          .map(IpPrefix::of)
          .filter(other -> other.isV4() == v4 && !other.equals(prefix.get()))
          .sorted(Comparator.comparing(IpPrefix::toString))
          .forEach(other -> any.add(List.of(eth.is(hosts.get(0).mac()), ip.is(other))));
    }
    return any;
  }

  @Override
  public String toString() {
    return mac.map(MacAddress::toString).or(() -> prefix.map(IpPrefix::toString)).orElse("any");
  }
}
