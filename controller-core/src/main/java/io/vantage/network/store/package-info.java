/**
 * Keeps the network state in Raft partitions. {@link io.vantage.network.store.ReplicatedNetwork}
 * submits commands, a deterministic {@link io.vantage.network.store.NetworkStateMachine} applies
 * them in each partition, and {@link io.vantage.network.store.LocalView} shows readers the
 * immutable images that these publish.
 */
package io.vantage.network.store;
