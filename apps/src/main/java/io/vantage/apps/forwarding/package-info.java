/**
 * Implements reactive forwarding over shortest paths. The first packet of a pair of hosts goes from
 * switch to switch through the controller, while rules for its path are committed. Address requests
 * are answered from the known hosts, and broadcasts follow the spanning tree (ADR 7).
 */
package io.vantage.apps.forwarding;
