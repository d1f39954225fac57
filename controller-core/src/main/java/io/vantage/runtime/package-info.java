/**
 * Connects switches and apps. Packet-ins reach the apps on the replica that is master of their
 * switch, without a lock or a hop. Packets that arrive elsewhere, as during a leadership transfer,
 * are forwarded once to the leader, or held for a bounded time while there is none. The way out is
 * the same: frames leave through the leader of their switch, wherever the app runs.
 */
package io.vantage.runtime;
