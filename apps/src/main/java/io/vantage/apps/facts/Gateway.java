package io.vantage.apps.facts;

import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import java.net.InetAddress;

/**
 * The hosts of a subnet reach other subnets through this address. Routed frames go to its MAC
 * address, and then come from it.
 */
public record Gateway(IpPrefix subnet, InetAddress address, MacAddress mac) {}
