package io.vantage.apps.facts;

import io.vantage.model.MacAddress;
import java.net.InetAddress;

/**
 * An app answers for this address, which no host has.
 *
 * @param vlan the VLAN of the askers, or 0 for untagged frames
 */
public record VirtualAddress(MacAddress mac, InetAddress address, int vlan) {}
