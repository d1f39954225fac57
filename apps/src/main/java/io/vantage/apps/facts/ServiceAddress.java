package io.vantage.apps.facts;

import java.net.InetAddress;

/**
 * Packets to this IPv4 address get the address of a real host, and then take a second pass through
 * the tables.
 */
public record ServiceAddress(InetAddress address) {}
