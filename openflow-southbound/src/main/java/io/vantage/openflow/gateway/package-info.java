/**
 * Lets an external OpenFlow controller, such as Ryu, control the switches through the cluster (ADR
 * 54).
 *
 * <pre>{@code
 * controller <--OpenFlow--> vantage gateway <--WebSocket--> any replica <--> master <--> switch
 *                           (Python)                        Gateway          VirtualSwitch
 * }</pre>
 *
 * <p>The controller's rules, groups and meters become entries of the replicated state. Most other
 * requests go to the switch as they are.
 */
package io.vantage.openflow.gateway;
