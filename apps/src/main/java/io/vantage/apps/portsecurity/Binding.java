package io.vantage.apps.portsecurity;

import com.google.common.net.InetAddresses;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.ConnectPoint;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import java.net.InetAddress;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An address that a port has learned: an IP address of a sender, or else its MAC address.
 *
 * @param portMac the address of the port itself, which changes if the port is replaced
 */
record Binding(ConnectPoint port, MacAddress portMac, MacAddress mac, Optional<InetAddress> ip) {
  static Binding of(Port port, MacAddress mac, Optional<InetAddress> ip) {
    return new Binding(port.connectPoint(), port.mac(), mac, ip);
  }

  /** Returns the bound address, which is the key in the app's map. So only one port can have it. */
  String address() {
    return ip.map(InetAddresses::toAddrString).orElseGet(mac::toString);
  }

  String text() {
    return "0x%x/%d %s %s %s"
        .formatted(port.dpid().value(), port.port(), portMac, mac, ip.isPresent() ? address() : "")
        .strip();
  }

  /** Parses the result of {@link #text}. */
  static Binding parse(String text) {
    String[] words = text.split(" ", -1);
    return new Binding(
        SettingLine.parsePort(words[0]),
        MacAddress.parse(words[1]),
        MacAddress.parse(words[2]),
        Stream.of(words).skip(3).map(word -> IpPrefix.parse(word).address()).findFirst());
  }
}
