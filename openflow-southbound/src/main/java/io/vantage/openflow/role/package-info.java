/**
 * Makes the leader of a switch's partition, and no other replica, the switch's OpenFlow master.
 * This package also assigns new switches to partitions, reports switches and ports to the
 * replicated state, and keeps the leader connected to its switches.
 */
package io.vantage.openflow.role;
