/**
 * Which replica has its own connection to which switch, and at what round-trip time. A switch need
 * not know all replicas: one address is enough.
 */
package io.vantage.openflow.reachability;
