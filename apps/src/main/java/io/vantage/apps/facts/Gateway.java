package io.vantage.apps.facts;

import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import java.net.InetAddress;

/**
 * The hosts of a subnet reach other subnets through this address. Routed frames go to its MAC
 * address, and then come from it.
 *
 * @param vlan the VLAN of the subnet, or 0 for untagged frames
 */
public record Gateway(IpPrefix subnet, InetAddress address, MacAddress mac, int vlan) {}
