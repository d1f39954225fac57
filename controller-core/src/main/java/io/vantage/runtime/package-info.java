/**
 * Connects switches and apps. {@link io.vantage.runtime.Dispatcher} is the entry point.
 *
 * <p>Packet-ins reach the apps on the replica that is master of their switch, without a lock or a
 * network hop. A packet that arrives at another replica, for example during a leadership transfer,
 * is forwarded once to the leader. While there is no leader, it waits for a limited time. Outgoing
 * frames also leave through the leader of their switch, wherever the app runs.
 */
package io.vantage.runtime;
