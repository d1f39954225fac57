package io.vantage.apps.router;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Ints;
import io.vantage.apps.support.AddressResponder;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A subnet that the router is attached to.
 *
 * @param gateway the router's own address in it
 * @param vlan the VLAN of its hosts, or 0 if their frames are untagged
 * @param isOutside whether packets from the other subnets get the gateway's address as their source
 *     when they leave by this one (source NAT)
 * @param isAdvertised whether IPv6 hosts are told to choose an address in it (SLAAC, RFC 4862)
 */
public record Subnet(
    IpPrefix prefix, InetAddress gateway, int vlan, boolean isOutside, boolean isAdvertised) {
  /** Parses a line of the settings, such as {@code 10.0.1.254/24 vlan=10 nat}. */
  static Subnet parse(String text) {
    SettingLine line = SettingLine.parse(text, Set.of("vlan"));
    List<String> words = new ArrayList<>(line.words());
    boolean isOutside = words.remove("nat");
    boolean isAdvertised = words.remove("slaac");
    checkArgument(
        words.size() == 1 && words.get(0).contains("/"),
        "write the gateway's address with its prefix length, such as 10.0.1.254/24, and then optionally vlan=ID, nat or slaac");
    IpPrefix prefix = IpPrefix.parse(words.get(0));
    InetAddress gateway =
        IpPrefix.parse(words.get(0).substring(0, words.get(0).indexOf('/'))).address();
    Subnet subnet =
        new Subnet(
            prefix, gateway, line.number("vlan", 1, 4094).orElse(0), isOutside, isAdvertised);
    checkArgument(
        prefix.length() > 0 && !prefix.isHost(),
        "the prefix length must leave room for hosts, and cannot be 0");
    checkArgument(
        subnet.isHostAddress(gateway) && RoutingTable.isRoutable(gateway),
        "%s cannot be a gateway. Write the router's own address in the subnet, such as 10.0.1.254/24",
        IpPrefix.of(gateway));
    checkArgument(!isOutside || prefix.isV4(), "nat is only for IPv4");
    checkArgument(
        !isAdvertised || prefix.length() == 64,
        "slaac needs an IPv6 subnet with the prefix length 64");
    return subnet;
  }

  /** Returns this subnet, if it overlaps none of the others. */
  Subnet requireApartFrom(List<Subnet> others) {
    for (Subnet other : others) {
      checkArgument(
          !prefix.contains(other.gateway) && !other.prefix.contains(gateway),
          "overlaps the subnet %s",
          other.prefix);
    }
    return this;
  }

  /**
   * Returns whether a host can have this address. The first address and IPv4's broadcast address
   * are reserved, except in a subnet of two (RFC 3021).
   */
  boolean isHostAddress(InetAddress address) {
    boolean hasOnlyTwo = IpPrefix.of(gateway).length() - prefix.length() == 1;
    boolean isBroadcast =
        prefix.isV4()
            && (Ints.fromByteArray(address.getAddress()) | (-1 << (Integer.SIZE - prefix.length())))
                == -1;
    return prefix.contains(address)
        && (hasOnlyTwo || !(address.equals(prefix.address()) || isBroadcast));
  }

  /** Returns whether a host is in this subnet's VLAN, and has an address in it. */
  boolean contains(Host host) {
    return vlan == host.vlan() && host.addresses().stream().anyMatch(this::isHostAddress);
  }

  /** Returns the addresses for which the router answers in this subnet. */
  List<InetAddress> ownAddresses() {
    return isAdvertised ? List.of(gateway, RouterApp.LINK_LOCAL) : List.of(gateway);
  }

  Stream<AddressResponder> responders() {
    return ownAddresses().stream().map(own -> new AddressResponder(RouterApp.MAC, own, vlan));
  }
}
