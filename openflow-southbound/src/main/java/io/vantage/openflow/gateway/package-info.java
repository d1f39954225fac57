/**
 * Lets an external OpenFlow controller, such as Ryu, control the switches through the cluster (ADR
 * 54).
 *
 * <pre>{@code
 * controller <--OpenFlow--> vantage gateway <--WebSocket--> master <--OpenFlow--> switch
 *                           (Python)                        GatewaySwitch
 * }</pre>
 *
 * <p>Messages pass unchanged. The switch's tables are the truth, and the cluster keeps a copy of
 * them for the case that the switch restarts.
 */
package io.vantage.openflow.gateway;
