/**
 * Immutable values that describe the network: switches, ports, links, hosts and their addresses.
 * The subpackages add rules, counters and packets. All are independent of any protocol library.
 * They use the numbers of OpenFlow 1.3, which the codec translates for OpenFlow 1.0.
 */
package io.vantage.model;
