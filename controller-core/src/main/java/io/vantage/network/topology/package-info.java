/**
 * Immutable snapshots of the switches, ports, links and hosts. Successive snapshots share most of
 * their memory, so a change is cheap even in a large network.
 */
package io.vantage.network.topology;
