/**
 * Implements {@link io.vantage.southbound.SwitchChannel} on TCP and TLS connections: framing,
 * handshake, liveness checks, the outbound queue, pending requests, and relays between replicas.
 *
 * <p>Each switch has one event loop. The memory, time and log space that a switch can use are
 * limited, whatever it sends or fails to read.
 */
package io.vantage.openflow.connection;
