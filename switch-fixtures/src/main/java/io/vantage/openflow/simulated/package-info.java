/**
 * Simulated switches, without a network or OpenFlow: they implement the southbound interface. What
 * they know of their controllers, other switches in Java share.
 */
package io.vantage.openflow.simulated;
