/**
 * The cluster ports of {@code io.vantage.cluster} on Atomix's Raft engine: one Raft group per
 * partition, with our own proposal path ({@link io.vantage.cluster.raft.ProposalQueues}) and
 * leadership transfer ({@link io.vantage.cluster.raft.LeadershipTransfer}). Below it, {@code
 * engine} has the embedded engine with workarounds for its defects, and {@code storage} its files.
 * No other code in Vantage knows Atomix.
 *
 * <p>Each partition has three threads, which interact only through tasks and volatile fields:
 *
 * <pre>{@code
 * callers ---> partition thread ---> Raft thread ---> apply thread
 *              queues, waiting       log, roles       state machine
 *              callers, listeners    (the engine's)
 * }</pre>
 */
package io.vantage.cluster.raft;
