/**
 * Tracks which replicas are directly connected to which switches, and measures the round-trip
 * times. A switch needs a connection to only one replica, because that replica can relay it.
 */
package io.vantage.openflow.reachability;
