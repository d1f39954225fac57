/**
 * The app "forwarding", with which the switches carry the network without asking the controller
 * (ADR 57).
 *
 * <p>Start with {@code Forwarder}, which connects the parts. {@code SourceRules}, {@code
 * DestinationRules} and {@code FloodRules} compute the three tables from a {@code ForwardingGraph}.
 * {@code MissedPackets} handles the few packets that arrive before their rule.
 */
package io.vantage.apps.forwarding;
