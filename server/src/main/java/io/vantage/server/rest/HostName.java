package io.vantage.server.rest;

import com.google.common.net.InetAddresses;
import io.vantage.apps.policy.Endpoint;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.network.Topology;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.Optional;

/** A host as a request names it: by its MAC address, one of its IP addresses, or as in Mininet. */
record HostName(String text, Optional<MacAddress> mac, Optional<InetAddress> address) {
  /**
   * @throws IllegalArgumentException if the text is neither address
   */
  static HostName parse(String text) {
    if (text.matches("h[1-9][0-9]{0,4}")) {
      return new HostName(
          text, Optional.empty(), Endpoint.parse(text).prefix().map(IpPrefix::address));
    } else if (InetAddresses.isInetAddress(text)) {
      InetAddress address = InetAddresses.forString(text);
      return new HostName(text, Optional.empty(), Optional.of(address));
    }
    try {
      return new HostName(text, Optional.of(MacAddress.parse(text)), Optional.empty());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("must be the MAC or IP address of a host, got " + text, e);
    }
  }

  /** Returns the host if it is known; if it is on several VLANs, as it was learned last. */
  Optional<Host> in(Topology topology) {
    return address.isPresent()
        ? topology.hostByAddress(address.get())
        : topology.hosts().stream()
            .filter(host -> mac.equals(Optional.of(host.mac())))
            .max(Comparator.comparingLong(Host::sinceMillis));
  }

  /** Lists the known hosts for an error: by IP address if this is one, else by MAC address. */
  String known(Topology topology) {
    if (address.isEmpty()) {
      return Problem.listed(topology.hosts().stream().map(Host::mac).toList());
    }
    return Problem.listed(
        topology.hosts().stream()
            .flatMap(host -> host.addresses().stream())
            .filter(address.get().getClass()::isInstance)
            .map(InetAddresses::toAddrString)
            .toList());
  }

  @Override
  public String toString() {
    return text;
  }
}
