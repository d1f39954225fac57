/**
 * The OpenFlow side of a replica. It decides which switches this replica is master of, programs
 * them, and discovers their links. It uses the cluster only through the packages {@code network}
 * and {@code cluster}.
 *
 * <p>{@link io.vantage.openflow.Southbound} keeps a session for each connected switch, with parts
 * from three packages:
 *
 * <ul>
 *   <li>{@code role} makes the leader of a switch's partition its OpenFlow master.
 *   <li>{@code flow} installs and repairs rules, groups and meters.
 *   <li>{@code discovery} finds the links between switches.
 * </ul>
 *
 * <p>Below them, {@code connection} handles TCP connections, {@code protocol} encodes messages, and
 * {@code reachability} tracks which replicas each switch is connected to.
 */
package io.vantage.openflow;
