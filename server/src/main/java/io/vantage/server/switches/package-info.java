/**
 * Sends requests of users directly to a switch, bypassing the replicated state. A request goes
 * through a replica that can reach the switch (ADR 46).
 */
package io.vantage.server.switches;
