package io.vantage.network.names;

import com.google.common.net.InetAddresses;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.Topology;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A host as Mininet or another inventory describes it. It may not have sent a packet yet, and its
 * address and port may have changed since.
 */
public record DeclaredHost(
    String name, MacAddress mac, Optional<InetAddress> address, ConnectPoint port) {
  /** The prefix of the configuration keys that hold the declared hosts. */
  public static final String KEY_PREFIX = "declared-host.";

  public static List<DeclaredHost> all(NetworkView view) {
    return view.configuration().entrySet().stream()
        .filter(entry -> entry.getKey().startsWith(KEY_PREFIX))
        .map(entry -> parse(entry.getValue()))
        .toList();
  }

  private static DeclaredHost parse(String value) {
    String[] words = value.split("[ /]", -1);
    return new DeclaredHost(
        words[0],
        MacAddress.parse(words[1]),
        Optional.of(words[4]).filter(InetAddresses::isInetAddress).map(InetAddresses::forString),
        new ConnectPoint(DatapathId.parse(words[2]), PortNumbers.parse(words[3])));
  }

  public String key() {
    return KEY_PREFIX + name;
  }

  public String value() {
    return "%s %s %s %s"
        .formatted(name, mac, port, address.map(InetAddresses::toAddrString).orElse("-"));
  }

  /** Returns the host's MAC address now, because scripts often change it after the start. */
  public MacAddress currentMac(Topology topology) {
    return address.stream()
        .flatMap(own -> topology.hostsWith(own).stream())
        .filter(host -> host.location().equals(port))
        .max(Comparator.comparingLong(Host::sinceMillis))
        .map(Host::mac)
        .orElse(mac);
  }
}
