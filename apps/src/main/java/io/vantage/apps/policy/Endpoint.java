package io.vantage.apps.policy;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.facts.VirtualAddress;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.MatchField;
import io.vantage.network.names.NetworkNames;
import io.vantage.network.topology.Topology;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The source or the destination of the traffic that a {@link TrafficSelector} selects: any address,
 * an IP prefix, or a host.
 *
 * @param prefix the IP prefix, or the IP address that names the host
 * @param mac the MAC address that names the host
 * @param isHost whether this endpoint stands for a host with all its addresses, and not only for
 *     the given prefix
 */
public record Endpoint(Optional<IpPrefix> prefix, Optional<MacAddress> mac, boolean isHost) {
  public static final Endpoint ANY = new Endpoint(Optional.empty(), Optional.empty(), false);

  /** All multicast addresses, and the two broadcast addresses of IPv4. */
  public static final List<IpPrefix> GROUPS =
      List.of(IpPrefix.parse("224.0.0.0/3"), IpPrefix.parse("0.0.0.0"), IpPrefix.parse("ff00::/8"));

  private static final Pattern MAC = Pattern.compile("(\\p{XDigit}{1,2}[:-]){5}\\p{XDigit}{1,2}");

  /** Returns the endpoint for exactly these addresses. */
  public static Endpoint of(IpPrefix prefix) {
    return new Endpoint(Optional.of(prefix), Optional.empty(), false);
  }

  /**
   * Returns the endpoint for one address of one host, even if other hosts have the same address.
   */
  public static Endpoint of(Host host, InetAddress address) {
    return new Endpoint(Optional.of(IpPrefix.of(address)), Optional.of(host.mac()), false);
  }

  /**
   * Parses a prefix such as {@code 10.0.0.1/32}, or a host: its IP address, its MAC address, or its
   * name in Mininet, where h5 has the address 10.0.0.5.
   *
   * @throws IllegalArgumentException if the text is none of these
   */
  public static Endpoint parse(String text) {
    Optional<InetAddress> inMininet = NetworkNames.mininetAddress(text);
    if (inMininet.isPresent()) {
      return parse(inMininet.get().getHostAddress());
    } else if (MAC.matcher(text).matches()) {
      MacAddress mac = MacAddress.parse(text);
      checkArgument(!mac.isMulticast(), "%s is a multicast address, not that of a host", text);
      return new Endpoint(Optional.empty(), Optional.of(mac), true);
    }
    checkArgument(
        text.contains(".") || text.contains(":"),
        "'%s' is not a host. Write its name, or its IP or MAC address",
        text);
    IpPrefix prefix = IpPrefix.parse(text);
    boolean isHost = !text.contains("/") && !prefix.address().isMulticastAddress();
    return new Endpoint(Optional.of(prefix), Optional.empty(), isHost);
  }

  /** Returns the IP address that names the host, or empty if this is a prefix or a MAC address. */
  public Optional<InetAddress> hostAddress() {
    return prefix.filter(address -> isHost).map(IpPrefix::address);
  }

  /**
   * Returns the entries of the host in the topology. The list is empty unless this endpoint is a
   * known host.
   */
  public List<Host> hosts(Topology topology) {
    return mac.map(topology::hostsWith)
        .or(() -> hostAddress().map(topology::hostsWith))
        .orElse(List.of());
  }

  /** Returns whether this endpoint includes the prefix or the address that names another one. */
  boolean covers(Endpoint other) {
    return equals(ANY)
        || equals(other)
        || (prefix.isPresent()
            && other
                .prefix
                .filter(theirs ->
                    theirs.length() >= prefix.get().length()
                        && prefix.get().contains(theirs.address()))
                .isPresent());
  }

  /** Returns whether this endpoint names a host, or includes one of its addresses. */
  public boolean includes(Host host) {
    return equals(ANY)
        || mac.equals(Optional.of(host.mac()))
        || prefix.filter(some -> host.addresses().stream().anyMatch(some::contains)).isPresent();
  }

  /** Returns whether this endpoint has only multicast or broadcast addresses. */
  public boolean isGroup() {
    return GROUPS.stream().anyMatch(groups -> of(groups).covers(this));
  }

  /** Returns the endpoint for all addresses of the families that this one can match. */
  public Endpoint anyAddressOfSameVersion() {
    return isHost ? ANY : prefix.map(some -> of(new IpPrefix(some.address(), 0))).orElse(ANY);
  }

  /**
   * Returns whether this endpoint can match IPv4 packets, or IPv6 packets if the argument is false.
   */
  boolean allowsFamily(boolean v4) {
    return isHost || prefix.map(some -> some.isV4() == v4).orElse(true);
  }

  /**
   * Returns the alternative conditions that match this endpoint in packets of one address family. A
   * host is matched by the IP address that names it, and also by its MAC address, which covers IP
   * addresses that have not been seen yet.
   *
   * @param eth {@link Field#ETH_SRC} or {@link Field#ETH_DST}
   * @param ip {@link Field#IP_SRC} or {@link Field#IP_DST}, for the same direction
   * @param strict whether to match only the confirmed addresses of a single host. An allow rule
   *     needs this, because the host may be a router, or another host may claim its address
   */
  List<List<MatchField>> conditions(
      boolean v4, Field eth, Field ip, NamedHosts namedHosts, boolean strict) {
    List<List<MatchField>> alternatives = new ArrayList<>();
    List<Host> hosts =
        hosts(namedHosts.topology()).stream()
            .filter(host -> mac.isPresent() || namedHosts.macs(this).contains(host.mac()))
            .toList();
    // A denied receiver must be protected before a gateway is known, because the rules of a new
    // router may arrive first. A sender still has its own MAC address at the first switch.
    Optional<MacAddress> gateway =
        strict || eth == Field.ETH_SRC
            ? namedHosts.gatewayMac()
            : Optional.of(VirtualAddress.SHARED_MAC);
    if (!hosts.isEmpty() && gateway.isPresent()) {
      // In another subnet, the router's MAC address stands in for that of the host.
      otherAddresses(hosts, v4)
          .filter(other -> !other.address().isLinkLocalAddress())
          .filter(other -> hosts.stream().anyMatch(host -> namedHosts.owns(host, other.address())))
          .forEach(other -> alternatives.add(List.of(eth.is(gateway.get()), ip.is(other))));
    }
    if (prefix.isEmpty()) {
      alternatives.add(mac.map(eth::is).stream().toList());
      return alternatives;
    }
    if (prefix.get().isV4() == v4) {
      alternatives.add(List.of(ip.is(prefix.get())));
    }
    if (isHost && !strict) {
      namedHosts.macs(this).forEach(each -> alternatives.add(List.of(eth.is(each))));
    } else if (hosts.stream().map(Host::mac).distinct().count() == 1) {
      otherAddresses(hosts, v4)
          .forEach(other -> alternatives.add(List.of(eth.is(hosts.get(0).mac()), ip.is(other))));
    }
    return alternatives;
  }

  private Stream<IpPrefix> otherAddresses(List<Host> hosts, boolean v4) {
    return hosts.stream()
        .flatMap(host -> host.addresses().stream())
        .map(IpPrefix::of)
        .filter(other -> other.isV4() == v4 && !prefix.equals(Optional.of(other)))
        .distinct()
        .sorted(Comparator.comparing(IpPrefix::toString));
  }

  @Override
  public String toString() {
    return mac.map(MacAddress::toString).or(() -> prefix.map(IpPrefix::toString)).orElse("any");
  }
}
