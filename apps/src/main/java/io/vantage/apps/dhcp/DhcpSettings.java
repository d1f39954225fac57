package io.vantage.apps.dhcp;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.support.SettingLine;
import io.vantage.model.IpPrefix;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The settings of the server. All addresses are IPv4, and an empty string means none.
 *
 * @param subnet the subnet, such as {@code 10.0.0.0/24}. While it is empty, no addresses are
 *     assigned
 * @param first first address to assign
 * @param last last address to assign
 * @param server the address of the DHCP server itself. The server answers ARP requests for it, so
 *     no host may use this address. By default, it is that of the router
 * @param router the default gateway of the clients
 * @param dns name servers of the clients, separated by commas
 * @param leaseSeconds how long a client may keep an address without renewing its lease
 * @param pools further pools, each for the hosts of a VLAN or of some ports, such as {@code vlan=10
 *     subnet=10.0.1.0/24 first=10.0.1.100 last=10.0.1.199 router=10.0.1.254}. The other settings
 *     describe the pool for all remaining hosts
 */
public record DhcpSettings(
    String subnet,
    String first,
    String last,
    String server,
    String router,
    String dns,
    int leaseSeconds,
    List<String> pools) {
  public static final DhcpSettings DEFAULT =
      new DhcpSettings("", "", "", "", "", "", 3600, List.of());

  private static final int MAX_ADDRESSES = 16_384;
  private static final int MAX_POOLS = 256;
  private static final Set<String> POOL_KEYS =
      Set.of("vlan", "ports", "subnet", "first", "last", "server", "router", "dns");
  private static final int MAX_DNS = 8;
  private static final int MIN_LEASE_SECONDS = 10;
  private static final int MAX_LEASE_SECONDS = 31 * 24 * 3600;

  public DhcpSettings {
    checkArgument(
        !Arrays.asList(subnet, first, last, server, router, dns).contains(null),
        "subnet, first, last, server, router and dns must be strings, empty for none");
    SettingLine.requireWithin("leaseSeconds", leaseSeconds, MIN_LEASE_SECONDS, MAX_LEASE_SECONDS);
    var _ =
        scopes(
            pools, pool(subnet, first, last, server, router, dns, leaseSeconds), dns, leaseSeconds);
    pools = List.copyOf(pools);
  }

  /** Returns all pools with their clients. A client gets the first pool that serves it. */
  List<Scope> scopes() {
    return scopes(pools, pool(), dns, leaseSeconds);
  }

  private static List<Scope> scopes(
      List<String> lines, Optional<Pool> defaultPool, String dns, int leaseSeconds) {
    List<Pool> known = new ArrayList<>(defaultPool.stream().toList());
    List<Scope> scopes =
        SettingLine.parseAll(
            "pools",
            lines,
            MAX_POOLS,
            line -> {
              Scope scope =
                  scope(
                      SettingLine.parse(line, POOL_KEYS).requireOnlyKeyValuePairs(),
                      dns,
                      leaseSeconds);
              checkArgument(
                  known.stream().noneMatch(scope.pool()::overlaps),
                  "shares addresses with another pool");
              known.add(scope.pool());
              return scope;
            });
    return Stream.concat(
            scopes.stream(),
            defaultPool.map(pool -> new Scope(Optional.empty(), Set.of(), pool)).stream())
        .toList();
  }

  private static Scope scope(SettingLine line, String defaultDns, int leaseSeconds) {
    UnaryOperator<String> required =
        key ->
            line.value(key).filter(value -> !value.isEmpty()).orElseThrow(SettingLine.missing(key));
    Scope scope =
        new Scope(
            line.number("vlan", 1, 4094),
            line.set("ports", SettingLine::parsePortRef),
            pool(
                    required.apply("subnet"),
                    required.apply("first"),
                    required.apply("last"),
                    line.value("server").orElse(""),
                    line.value("router").orElse(""),
                    line.value("dns").orElse(defaultDns),
                    leaseSeconds)
                .orElseThrow());
    checkArgument(
        scope.vlan().isPresent() || !scope.ports().isEmpty(),
        "say whom the pool serves, for example with vlan=10 or ports=1/1,1/2");
    return scope;
  }

  /**
   * Returns the pool for the hosts that no line of {@code pools} serves, or empty while no subnet
   * is set.
   */
  Optional<Pool> pool() {
    return pool(subnet, first, last, server, router, dns, leaseSeconds);
  }

  private static Optional<Pool> pool(
      String subnet,
      String first,
      String last,
      String server,
      String router,
      String dns,
      int leaseSeconds) {
    if (subnet.isBlank()) {
      checkArgument(
          Stream.of(first, last, server, router).allMatch(String::isBlank),
          "first, last, server and router need a subnet, such as subnet=10.0.0.0/24");
      var _ = nameServers(dns);
      return Optional.empty();
    }
    IpPrefix prefix = parseSubnet(subnet);
    long low = parseHostAddress("first", first, prefix);
    long high = parseHostAddress("last", last, prefix);
    if (low > high || high - low >= MAX_ADDRESSES) {
      throw new IllegalArgumentException(
          "first to last must span 1 to %d addresses, got %s to %s"
              .formatted(MAX_ADDRESSES, first, last));
    }
    Optional<Long> gateway =
        Optional.of(router)
            .filter(text -> !text.isBlank())
            .map(text ->
                requireOutsidePool("router", parseHostAddress("router", text, prefix), low, high));
    long serverAddress =
        gateway
            .filter(any -> server.isBlank())
            .orElseGet(() ->
                requireOutsidePool(
                    "server", parseHostAddress("server", server, prefix), low, high));
    return Optional.of(
        new Pool(
            low, high, prefix.length(), serverAddress, gateway, nameServers(dns), leaseSeconds));
  }

  private static IpPrefix parseSubnet(String subnet) {
    return SettingLine.parse(
        subnet,
        IpPrefix::parse,
        prefix -> prefix.isV4() && prefix.length() >= 8 && prefix.length() <= 30,
        "subnet must be an IPv4 network with a prefix length of 8 to 30, such as 10.0.0.0/24, got '"
            + subnet
            + "'");
  }

  private static long parseHostAddress(String settingName, String text, IpPrefix subnet) {
    long address = Ipv4.parse(settingName, text);
    long from = Ipv4.number(subnet.address());
    long size = 1L << (32 - subnet.length());
    if (address <= from || address >= from + size - 1) {
      throw new IllegalArgumentException(
          settingName + " must be a host address in " + subnet + ", got " + text);
    }
    return address;
  }

  private static long requireOutsidePool(String settingName, long address, long low, long high) {
    if (address >= low && address <= high) {
      throw new IllegalArgumentException(
          settingName + " must not be between first and last, got " + Ipv4.text(address));
    }
    return address;
  }

  private static List<Long> nameServers(String dns) {
    List<Long> servers =
        Arrays.stream(dns.split(",", -1))
            .filter(text -> !text.isBlank())
            .map(text -> Ipv4.parse("dns", text))
            .toList();
    checkArgument(
        servers.size() <= MAX_DNS, "dns may name at most %s servers, got %s", MAX_DNS, dns);
    return servers;
  }
}
