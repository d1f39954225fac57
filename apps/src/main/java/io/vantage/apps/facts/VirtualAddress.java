package io.vantage.apps.facts;

import io.vantage.model.MacAddress;
import java.net.InetAddress;

/**
 * An app answers for this address, which no host has.
 *
 * @param vlan the VLAN of the askers, or 0 for untagged frames
 */
public record VirtualAddress(MacAddress mac, InetAddress address, int vlan) {
  /**
   * The MAC address for apps that may answer for the same IP address, such as a gateway and its
   * DHCP server.
   */
  public static final MacAddress SHARED_MAC = MacAddress.parse("02:56:4e:52:54:52");
}
