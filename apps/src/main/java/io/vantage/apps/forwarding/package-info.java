/**
 * The app "forwarding", with which the switches carry the network without asking the controller
 * (ADR 57).
 *
 * <p>Its decisions are the pure functions in the package {@code plan}, so start there. This package
 * connects them with the network:
 *
 * <ul>
 *   <li>{@code SnapshotReader} and {@code StoredRules} read their inputs.
 *   <li>{@code ForwardingRules} turns their results into flow rules, with {@code SourceRules},
 *       {@code DestinationRules} and {@code FloodRules} for the three tables.
 *   <li>{@code HostLearner} and {@code MissedPackets} handle the few packets that reach the
 *       controller.
 * </ul>
 */
package io.vantage.apps.forwarding;
