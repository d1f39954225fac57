/**
 * Sends requests of users directly to a switch, bypassing the replicated state. A request goes
 * through a replica that can reach the switch.
 */
package io.vantage.server.switches;
