package io.vantage.apps.portsecurity;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Sets;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.Frames;
import io.vantage.network.names.PortRef;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One line of the settings.
 *
 * @param sender who may send at the ports, or empty if they are trusted
 */
record PortLine(Set<PortRef> ports, Optional<Sender> sender) {
  private static final int MAX_ADDRESSES = 32;

  static PortLine parse(String text) {
    SettingLine line = SettingLine.parse(text, Set.of("ports", "mac", "ip"));
    Set<PortRef> ports = line.set("ports", SettingLine::parsePortRef);
    checkArgument(!ports.isEmpty(), "ports is missing");
    if (!line.words().isEmpty()) {
      checkArgument(
          line.words().equals(List.of("trusted")) && line.values().size() == 1,
          "write either 'trusted ports=1/4' or 'ports=1/3 mac=00:00:00:00:00:01 ip=10.0.0.1'");
      return new PortLine(ports, Optional.empty());
    }
    MacAddress mac = line.value("mac", MacAddress::parse).orElseThrow(SettingLine.missing("mac"));
    checkArgument(!mac.isMulticast(), "%s is a multicast address, not that of a host", mac);
    Set<IpPrefix> addresses = line.set("ip", IpPrefix::parse);
    checkArgument(
        addresses.size() <= MAX_ADDRESSES,
        "ip can have at most %s addresses. Use a prefix for more",
        MAX_ADDRESSES);
    return new PortLine(
        ports,
        Optional.of(
            addresses.isEmpty()
                ? new Sender(mac, Set.of(), /* mayLearn= */ true)
                : new Sender(
                    mac,
                    Sets.union(addresses, Set.of(IpPrefix.of(Frames.linkLocal(mac)))),
                    /* mayLearn= */ false)));
  }
}
